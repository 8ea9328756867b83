// The state machine of an in-memory node, and its pending client requests. It supports only GET
// and a plain SET, which is enough to decide whether a history is linearizable.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/machine/reply.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/systems/in_memory/in_memory_step.hpp"

namespace snowflk::sim {

/// A decoded GET or SET. Its views point into the command's bytes.
struct RegisterCall {
  std::string_view key;
  std::optional<std::string_view> value;  // nullopt for a GET
};
/// Returns nullopt unless `command` is a GET or a plain SET.
std::optional<RegisterCall> parse_register_call(Bytes command);

class RegisterStateMachine {
 public:
  struct Requester {
    node::ClientId client;
    node::RequestId request;
    SNOWFLK_STATE(client, request);
  };
  struct Proposal {
    Requester reply_target;
    std::string command;
    Term term;
    LogIndex last_index_before_proposal;
    bool was_appended = false;  // A user's Raft may append the command later, or never.
    SNOWFLK_STATE(reply_target, command, term, last_index_before_proposal, was_appended);
  };
  struct Read {
    Requester reply_target;
    std::string key;
    raft::ReadId id;
    Instant deadline;
    std::optional<LogIndex> index{};  // the read index, once Raft has confirmed it
    SNOWFLK_STATE(reply_target, key, id, deadline, index);
  };

  static void refuse(const InMemoryStep& step, Requester reply_target, std::string_view text,
                     machine::ErrorKind kind = machine::ErrorKind::refused);
  void wait(Proposal proposal) { proposals_.push_back(std::move(proposal)); }
  void wait(Read read) { reads_.push_back(std::move(read)); }
  void on_read_outcome(const InMemoryStep& step, const raft::ReadOutcome& outcome);
  /// Applies all committed entries, and replies to the requests that are now complete.
  void advance(const InMemoryStep& step, const RaftView& raft) {
    while (applied_ < raft.commit) apply_next(step, *raft.log);
    if (!reads_.empty()) answer_reads(step);
  }

  [[nodiscard]] Instant deadline() const { return reads_.empty() ? kNever : reads_[0].deadline; }
  [[nodiscard]] LogIndex applied() const { return applied_; }
  /// A hash of all applied commands.
  [[nodiscard]] u64 digest() const { return digest_; }
  [[nodiscard]] const auto& values() const { return values_; }

 private:
  void apply_next(const InMemoryStep& step, const raft::Log& log);
  void answer_reads(const InMemoryStep& step);

  LogIndex applied_;
  u64 digest_ = 0;
  std::map<std::string, std::string> values_;
  std::vector<Proposal> proposals_;  // the oldest first
  std::vector<Read> reads_;          // oldest first
  SNOWFLK_STATE(applied_, digest_, values_, proposals_, reads_);
};

}  // namespace snowflk::sim
