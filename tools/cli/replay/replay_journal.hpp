// `snowflk sim replay` for the input journal of a real server (serve --journal).
#pragma once

#include <string>

#include "tools/cli/replay/replay_at.hpp"

namespace snowflk::host::cli {

/// Whether the file starts with the journal's magic bytes.
bool is_journal(const std::string& file);

/// Feeds the recorded inputs to a node, and compares its effects with the recorded ones.
Exit replay_journal(const Target& target, const ReplayArguments& replay_options);

}  // namespace snowflk::host::cli
