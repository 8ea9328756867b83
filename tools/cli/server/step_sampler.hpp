// Streams a node's activity to `snowflk demo`: every notable step, a sample of incoming messages,
// and up to a thousand state changes a second. A sample is sent before the step's messages, so the
// demo never sees an effect before its cause.
//
// A sample is one packet on a socket that the node inherits from the demo. The node never waits for
// the demo: if the socket is full, the sample is dropped. Each sample has the whole state, so the
// next one makes up for it.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <tuple>
#include <type_traits>

#include "real/server/step_observer.hpp"
#include "sim/report/page/page_data.hpp"

namespace snowflk::host::cli {

/// The hidden `serve` option with which the demo passes each node the file descriptor of the socket
/// to send samples to.
inline constexpr const char* kSamplesFlag = "--samples-fd";

/// The first log index of a run of entries with the same term.
struct TermStart {
  u32 first = 0;
  u32 term = 0;
  friend bool operator==(const TermStart&, const TermStart&) = default;
};

/// A node's state after a step. Sent as raw bytes, because both ends run the same binary.
struct Sample {
  using Text = std::array<char, 240>;  // NUL-terminated

  Instant at;
  Instant election_deadline = kNever;
  Instant lease = kDistantPast;  // when the leader lease expires
  sim::page::NodeDisplayState row;
  u8 node = 0;
  // Copied from sim::page::Event.
  u8 peer = 0;
  u8 message = 0;
  sim::page::Answer answer = sim::page::Answer::none;
  u8 entries = 0;
  sim::page::EventImportance weight = sim::page::EventImportance::routine;
  Text text{};
  Text banner_text{};  // banner text, if the step involved corruption, repair or a snapshot install
  u8 term_count = 0;
  u8 file_count = 0;
  std::array<TermStart, 16> terms{};  // the log's most recent terms, newest first
  std::array<bitcask::FileId, 32> files{};
};
static_assert(std::is_trivially_copyable_v<Sample>);

class StepSampler final : public real::StepObserver {
 public:
  /// Forwards all calls to `next`, unless it is null.
  StepSampler(int socket, std::unique_ptr<real::StepObserver> next)
      : socket_(socket), next_(std::move(next)) {}

  real::Result<void> open() override;
  void before(const node::Node& node, const node::Now& now, const node::Input& input) override;
  void after_step(const node::Node& node, const node::Effects& effects) override;

 private:
  /// Rate limiter: true if no similar message was sampled recently.
  bool should_sample_frame(const sim::page::Event& event, bool had_effect);
  /// Rate limiter for samples that carry only a state change.
  bool should_sample_state();

  int socket_;
  std::unique_ptr<real::StepObserver> next_;
  Instant now_;
  node::FrameReceived frame_;  // the message received in this step; its sender is 0 if none
  /// The earliest time of the next sample, keyed by peer, message type, response type, whether it
  /// carries entries, and whether the response had an effect.
  std::map<std::tuple<u8, u8, sim::page::Answer, bool, bool>, Instant> next_frame_at_;
  Instant budget_resets_at_ = kDistantPast;
  u32 budget_ = 0;  // state-only samples left in the current interval
  Sample last_sample_;
};

}  // namespace snowflk::host::cli
