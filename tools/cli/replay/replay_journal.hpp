// `snowflk sim replay` of the journal that a server kept (tools/cli/server/journal_file.hpp).
#pragma once

#include <string>

#include "tools/cli/replay/replay_at.hpp"

namespace snowflk::host::cli {

/// Whether the file begins as a journal does.
bool is_journal(const std::string& file);

/// Gives the node its inputs again, and compares what comes of them.
Exit replay_journal(const Target& target, const ReplayArguments& wanted);

}  // namespace snowflk::host::cli
