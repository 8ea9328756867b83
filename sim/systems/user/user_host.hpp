// The protocol::Host that a user's Raft calls. It validates each call, and turns it into an effect
// or a write.
#pragma once

#include <string>
#include <utility>

#include "sim/base/violation.hpp"
#include "sim/systems/in_memory/in_memory_step.hpp"
#include "sim/systems/user/partial_step.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {

class UserHost final : public protocol::Host {
 public:
  /// The state that persists between steps.
  struct State {
    Instant now;
    Instant deadline = kNever;
    Prng random;
    SNOWFLK_STATE(now, deadline, random);
  };

  UserHost(const AnyProtocol& code, const node::Options& options, u64 entropy);

  /// Attaches the current step. While it is null, sends and writes have no effect. `partial` is
  /// null if no crash can interrupt the step.
  void attach_step(const InMemoryStep* step, PartialStep* partial = nullptr);
  void clear_deadline() { state_.deadline = kNever; }
  void rewind(const State& earlier) { state_ = earlier; }
  /// A transcript of the sends and writes since attach_step(), each followed by "; ".
  [[nodiscard]] const std::string& answer() const { return transcript_; }
  /// Returns and resets the lowest log index written since the last call, or 0 if there is none.
  LogIndex take_first_written_index() { return std::exchange(first_written_index_, {}); }
  /// The first invalid call. The caller prefixes its message with "node N".
  [[nodiscard]] const std::optional<Violation>& first_violation() const { return first_violation_; }
  [[nodiscard]] const State& state() const { return state_; }
  /// Records a timer for longest_timer(), unless it is so long that it means "never".
  void track_longest_timer(Duration delay);
  [[nodiscard]] Duration longest_timer() const { return longest_timer_; }

  [[nodiscard]] const protocol::Settings& settings() const override { return settings_; }
  [[nodiscard]] protocol::Time now() const override { return protocol::Time{state_.now.value}; }
  u64 random(u64 bound) override;
  void wake_at(protocol::Time deadline) override;
  void send(u32 to, std::string_view name, std::string_view bytes) override;
  void store_vote(u64 term, u32 vote) override;
  void store_entries(u64 first, std::span<const protocol::Entry> entries) override;
  u64 write_vote(u64 term, u32 vote) override;
  u64 write_entries(u64 first, std::span<const protocol::Entry> entries) override;

  // Used by StoreServer to implement stores::Host.
  /// Counts a call. Returns false if it must be ignored: outside a step, or after a violation or a
  /// crash.
  [[nodiscard]] bool try_begin_host_call(HostCall call = HostCall::local);
  /// The number for an ignored write. The node's code may rely on consecutive numbers.
  u64 next_ignored_write();
  /// REQUIRES: a step is attached.
  [[nodiscard]] const InMemoryStep& step() const { return *step_; }
  /// Appends a call to the transcript that answer() returns.
  void append_to_transcript(std::string_view call, std::string_view word,
                            std::string_view bytes = {});
  /// Records a violation. Does not throw, because the caller may be a C library.
  void report_violation(std::string description);
  void report_violation(Violation violation);
  /// The index of a message type. Records a violation if the name was not declared.
  std::optional<u32> message_index(std::string_view name);
  [[nodiscard]] bool allows_any_message() const;

 private:
  std::optional<StableStorage::Write> make_log_write(HostCall call, u64 first,
                                                     std::span<const protocol::Entry> entries);

  const AnyProtocol* user_code_;
  protocol::Settings settings_;
  State state_;
  const InMemoryStep* step_ = nullptr;
  PartialStep* partial_step_ = nullptr;
  u64 ignored_writes_ = 0;
  u64 calls_in_step_ = 0;  // Host calls made in the current step
  LogIndex first_written_index_;
  Duration longest_timer_;
  std::optional<Violation> first_violation_;
  std::string transcript_;
};

}  // namespace snowflk::sim
