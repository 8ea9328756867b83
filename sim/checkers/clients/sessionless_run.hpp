// Rewrites a run's history and committed log to remove client sessions and admin commands, which
// the history and state checkers do not understand.
//
// A reference model of sessions decides which session entries were executed. Those become plain
// commands, and the rest (e.g. deduplicated retries) become no-ops.
#pragma once

#include <optional>

#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/checkers/clients/committed_log.hpp"

namespace snowflk::sim {

/// The history and the log must outlive this object.
class SessionlessRun {
 public:
  /// `preloaded_entry_count` is the number of log entries preloaded by the scenario.
  SessionlessRun(const History& history, const CommittedLog& log, const WorldOptions& options,
                 u64 preloaded_entry_count);

  [[nodiscard]] const History& history() const { return history_ ? *history_ : original_history_; }
  [[nodiscard]] const CommittedLog& log() const { return log_ ? *log_ : original_log_; }
  /// An `exactly_once` violation, if retries of the same session call got different replies.
  [[nodiscard]] const Finding& finding() const { return finding_; }
  /// The number of open sessions and the total size in bytes of their cached replies.
  using SessionCount = std::pair<u64, u64>;
  [[nodiscard]] SessionCount session_count_at_index(u64 entries) const {
    return session_counts_.empty() ? SessionCount{} : session_counts_[entries];
  }
  [[nodiscard]] bool has_session_calls() const {
    return std::ranges::any_of(session_counts_, [](const SessionCount& session_count) {
      return session_count.second != 0;
    });
  }

 private:
  std::vector<SessionCount> session_counts_;
  const History& original_history_;
  const CommittedLog& original_log_;
  std::optional<History> history_;
  std::optional<CommittedLog> log_;
  Finding finding_;
};

}  // namespace snowflk::sim
