// The error prefixes that tell a client whether its command was executed.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/machine/reply.hpp"

namespace snowflk::machine {

/// Classifies an error by its prefix, as a client must: RESP has no field for the `ErrorKind`.
constexpr ErrorKind error_kind_from_text(std::string_view error) {
  constexpr auto kRetryablePrefixes = std::to_array<std::string_view>(
      {"CLUSTERDOWN", "LOADING", "BUSY", "MISCONF", "ABORTED", "TIMEOUT no quorum"});
  const auto has_prefix = [&](std::string_view code) { return error.starts_with(code); };
  if (std::ranges::any_of(kRetryablePrefixes, has_prefix)) return ErrorKind::refused;
  return has_prefix("TIMEOUT") ? ErrorKind::unknown : ErrorKind::command;
}

/// Whether `error` starts like one of the server's own errors (docs/run/SERVER.md).
constexpr bool has_server_prefix(std::string_view error) {
  constexpr auto kFinalPrefixes =
      std::to_array<std::string_view>({"ERR", "EXECABORT", "NOPROTO", "NOAUTH", "WRONGPASS",
                                       "NOPERM", "DENIED", "NOSESSION", "OUTDATED"});
  return error_kind_from_text(error) != ErrorKind::command ||
         std::ranges::any_of(kFinalPrefixes,
                             [&](std::string_view code) { return error.starts_with(code); });
}

/// The errors that a node returns when it cannot execute a request.
enum class NodeError : u8 {
  no_leader,
  busy,
  loading,
  disk_error,
  no_quorum_for_read,
  outcome_unknown,
  malformed,
  entry_overwritten
};
inline constexpr std::array kNodeErrorTexts{
    kNoLeaderText,        kBusyText,           kLoadingText,   kDiskErrorText,
    kNoQuorumForReadText, kOutcomeUnknownText, kMalformedText, kEntryOverwrittenText};
static_assert(kNodeErrorTexts.size() == static_cast<std::size_t>(NodeError::entry_overwritten) + 1);

constexpr std::string_view text_of(NodeError error) {
  return kNodeErrorTexts[static_cast<std::size_t>(error)];
}
constexpr ErrorKind kind_of(NodeError error) { return error_kind_from_text(text_of(error)); }
/// Whether a command was refused because another node leads, or will lead soon.
constexpr bool needs_other_leader(NodeError error) {
  return error == NodeError::no_leader || error == NodeError::entry_overwritten;
}

/// Recovers the `NodeError` from the kind and text of a peer's reply. Returns nullopt for any other
/// reply.
std::optional<NodeError> node_error_of(const ReplyValue& reply);

}  // namespace snowflk::machine
