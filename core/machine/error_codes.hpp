// The words by which clients tell whether a command was carried out.
#pragma once

#include <algorithm>
#include <array>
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

}  // namespace snowflk::machine
