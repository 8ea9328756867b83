// The words by which clients tell whether a command was carried out.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/machine/reply.hpp"

namespace snowflk::machine {

/// The kind that a client takes an error for. RESP has no place for the kind, so the beginning of
/// the text says it.
constexpr ErrorKind kind_told_by(std::string_view error) {
  constexpr auto kRefusals = std::to_array<std::string_view>(
      {"CLUSTERDOWN", "LOADING", "BUSY", "MISCONF", "ABORTED", "TIMEOUT no quorum"});
  const auto begins = [&](std::string_view code) { return error.starts_with(code); };
  if (std::ranges::any_of(kRefusals, begins)) return ErrorKind::refused;
  return begins("TIMEOUT") ? ErrorKind::unknown : ErrorKind::command;
}

/// The errors that a node gives when it cannot carry out a request.
enum class NodeError : u8 {
  no_leader,
  busy,
  loading,
  disk_error,
  no_quorum_for_read,
  outcome_unknown,
  malformed,
  overridden
};
inline constexpr std::array kNodeErrorTexts{
    kNoLeaderText,        kBusyText,           kLoadingText,   kDiskErrorText,
    kNoQuorumForReadText, kOutcomeUnknownText, kMalformedText, kOverriddenText};
static_assert(kNodeErrorTexts.size() == static_cast<std::size_t>(NodeError::overridden) + 1);

constexpr std::string_view text_of(NodeError error) {
  return kNodeErrorTexts[static_cast<std::size_t>(error)];
}
constexpr ErrorKind kind_of(NodeError error) { return kind_told_by(text_of(error)); }
/// Whether a command was refused because another node leads, or will lead soon.
constexpr bool needs_other_leader(NodeError error) {
  return error == NodeError::no_leader || error == NodeError::overridden;
}

/// The code of a peer's reply; nothing if it is no error of a node. On the wire, the kind and the
/// text stand for the code.
std::optional<NodeError> node_error_of(const ReplyValue& reply);

}  // namespace snowflk::machine
