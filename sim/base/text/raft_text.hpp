// The text forms of Raft's configurations and logs.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::sim {

// The text form of a Raft configuration: "voters n1 n2 n4 (joint with n1 n2 n3), learners n5".

std::string text_of(const raft::Configuration& members);
/// The inverse of `text_of()`. Returns nullopt for any other text, or for ids outside 1 to `nodes`.
std::optional<raft::Configuration> parse_configuration(std::string_view text, u32 nodes);

// Formats logs. As in the Raft paper's figures, a log is shown as a row of terms.

/// Formats the entries' terms: "1 1 1 4 4 5", or "empty". A long log is run-length encoded: "1x200
/// 2x31".
std::string format_log_terms(const raft::Log& log);
/// Formats the log and the commit index: "log 1 1 4 | commit 2".
std::string log_line(const raft::Log& log, LogIndex commit);

/// Returns "term 4" if the entries share one term, else "terms 4 5 5 6". REQUIRES: they are in the
/// log.
std::string format_entry_terms(const raft::Log& log, LogIndex first, LogIndex last);

}  // namespace snowflk::sim
