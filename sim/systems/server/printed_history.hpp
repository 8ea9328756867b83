// Adds the events that a user's client prints to the world's history, line by line.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/checkers/history/read/history_events.hpp"

namespace snowflk::sim::server {

class PrintedHistory {
 public:
  explicit PrintedHistory(const maelstrom::WorkloadSpec* workload)
      : diagnostics_{.workload = workload} {}
  PrintedHistory(const PrintedHistory& other) : PrintedHistory(other.diagnostics_.workload) {
    for (const std::string& line : other.lines_) std::ignore = parse(line);
    pending_ = other.pending_;
  }
  PrintedHistory& operator=(const PrintedHistory&) = delete;
  ~PrintedHistory() = default;

  /// Returns Invoked or Returned, or nullopt for a line without a client's event.
  std::expected<std::optional<EventPayload>, std::string> add(const std::string& line,
                                                              VirtualTime now, History& history) {
    if (const ParseStatus status = parse(line); !status) {
      return std::unexpected("line " + std::to_string(lines_.size()) + ": " + status.error());
    }
    const History& parsed = events_.history();
    if (parsed.operations().size() > history.operations().size()) {
      const Operation& operation = parsed.operations().back();
      std::vector<std::string_view> words;
      parsed.words(operation, words);
      const OperationId id = history.invoke(operation.process, Instant{now.value}, words);
      pending_.insert(id);
      return Invoked{.client = static_cast<u32>(operation.process), .operation = id};
    }
    for (const OperationId id : pending_) {
      const Operation& operation = parsed.operation(id);
      if (operation.outcome == Outcome::pending) continue;
      history.complete(id, Instant{now.value}, operation.outcome, parsed.reply(operation));
      pending_.erase(id);
      return Returned{static_cast<u32>(operation.process), id, operation.outcome};
    }
    return std::nullopt;
  }

  [[nodiscard]] const ReadDiagnostics& diagnostics() const { return diagnostics_; }

 private:
  ParseStatus parse(const std::string& line) {
    lines_.push_back(line);
    return add_event_line(line, lines_.size(), events_);
  }

  std::vector<std::string> lines_;
  ReadDiagnostics diagnostics_;
  HistoryEvents events_{diagnostics_};
  std::set<OperationId> pending_;
};

}  // namespace snowflk::sim::server
