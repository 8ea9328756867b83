// A history with calls in sessions, as one without them.
//
// All attempts of one call are one operation: it begins with the first attempt, and ends with the
// first reply. So a call that ran twice is not linearizable.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "core/machine/node_command.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

/// The session and the number of a call; nothing if `operation` is no SNOWFLK.CALL.
std::optional<machine::SessionTag> tag_of(const History& history, const Operation& operation);

/// The command in a SNOWFLK.CALL; any other command itself.
std::span<const std::string_view> without_call(std::span<const std::string_view> words);

struct MergedCalls {
  /// Its operations have the same ids. Later attempts count as failed.
  History history;
  /// Two attempts of one write that got different replies.
  std::optional<std::pair<OperationId, OperationId>> differing;
};
/// Nothing if `history` has no call. reads(name) says whether a command changes nothing.
std::optional<MergedCalls> merge_calls(const History& history,
                                       const std::function<bool(std::string_view)>& reads);
/// The same for the commands of the key-value store.
std::optional<MergedCalls> merge_calls(const History& history);

}  // namespace snowflk::sim
