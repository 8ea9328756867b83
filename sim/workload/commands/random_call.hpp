// Generates random commands from the syntax summaries in the command table, so that new commands
// and options are tested automatically.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/random.hpp"

namespace snowflk::sim {

/// The command set: `admin` has the `kAdmin` commands, `client` the other commands of protocol
/// version 4, and `keyspace` all non-admin commands except transactions.
enum class CommandSet : u8 { admin, client, keyspace };

/// Generates an argument for a placeholder such as "key" or "increment".
using ArgumentGenerator = std::function<std::string(std::string_view name)>;

/// Replaces `words` with a random command. A repeatable argument occurs up to three times, and
/// rarely up to `repeats_max` times. See `WorkloadOptions` for `command_bias_seed`.
void draw_command_from_syntax(Prng& prng, u64 repeats_max,
                              const ArgumentGenerator& generate_argument,
                              std::vector<std::string>& words,
                              CommandSet command_set = CommandSet::client,
                              u32 command_bias_seed = 0);

}  // namespace snowflk::sim
