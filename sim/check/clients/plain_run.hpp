// The history and the committed log of a run, as if it had no sessions and no commands to the
// nodes. The judges of histories and states know only such runs.
//
// A reference model of sessions says which entries were carried out. The others count as no-ops.
#pragma once

#include <optional>

#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/check/clients/committed_log.hpp"

namespace snowflk::sim {

/// Borrows the history and the log.
class PlainRun {
 public:
  /// `starting_entries`: as for LogReplay.
  PlainRun(const History& history, const CommittedLog& log, const WorldOptions& options,
           u64 starting_entries);

  [[nodiscard]] const History& history() const { return history_ ? *history_ : recorded_; }
  [[nodiscard]] const CommittedLog& log() const { return log_ ? *log_ : committed_; }
  /// A client got a reply that the model of sessions does not give.
  [[nodiscard]] const Finding& finding() const { return finding_; }
  /// How many sessions there are, and the bytes of their stored replies.
  using SessionCount = std::pair<u64, u64>;
  [[nodiscard]] SessionCount sessions_after(u64 entries) const {
    return sessions_.empty() ? SessionCount{} : sessions_[entries];
  }
  [[nodiscard]] bool has_calls() const {
    return std::ranges::any_of(sessions_, [](const SessionCount& one) { return one.second != 0; });
  }

 private:
  std::vector<SessionCount> sessions_;
  const History& recorded_;
  const CommittedLog& committed_;
  std::optional<History> history_;
  std::optional<CommittedLog> log_;
  Finding finding_;
};

}  // namespace snowflk::sim
