// Converts a history with session calls (exactly-once retries) to a plain history.
//
// All attempts of one call become one operation, from the first attempt to the first reply. A call
// that was executed twice therefore shows up as a linearizability violation.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "core/machine/node_command.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

/// Returns the session id and sequence number, or nullopt if `operation` is not a SNOWFLK.CALL.
std::optional<machine::SessionTag> tag_of(const History& history, const Operation& operation);

struct SessionMisuse {
  OperationId earlier;
  OperationId later;
  std::string_view what;  // what `later` does wrong
};
/// Finds a session id that is given twice, or a write that succeeds after its session was closed.
std::optional<SessionMisuse> find_session_misuse(const History& history);

/// Strips the SNOWFLK.CALL prefix from a command, if it has one.
std::span<const std::string_view> without_session_prefix(std::span<const std::string_view> words);

struct MergedCalls {
  /// Operation ids are unchanged. Retries are marked as failed.
  History history;
  /// Two attempts of one write that got different replies.
  std::optional<std::pair<OperationId, OperationId>> conflicting_attempts;
};
/// Merges the attempts of each call. Returns nullopt if `history` has no session calls.
/// `is_read_only(name)` tells whether a command is read-only.
std::optional<MergedCalls> merge_calls(const History& history,
                                       const std::function<bool(std::string_view)>& is_read_only);
/// Overload for the commands of the key-value store.
std::optional<MergedCalls> merge_calls(const History& history);

}  // namespace snowflk::sim
