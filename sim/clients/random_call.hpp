// Random calls of all commands that the machine carries out, with all options that the synopses
// allow. So a new command, or a new option, is in the swarm as soon as its row is in the table.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/random.hpp"

namespace snowflk::sim {

/// Whose commands are drawn: those that the table marks with kAdmin, the others that minor 4 had,
/// or all others but SNOWFLK.EXEC.
enum class Caller : u8 { admin, client, keyspace };

/// Returns the word for a name in a synopsis, such as "key" or "increment".
using WordFor = std::function<std::string(std::string_view name)>;

/// Replaces `words` by a random call. What may be repeated comes up to three times, and rarely up
/// to `many` times. `favourites`: as in WorkloadOptions.
void draw_call(Prng& prng, u64 many, const WordFor& word_for, std::vector<std::string>& words,
               Caller caller = Caller::client, u32 favourites = 0);

}  // namespace snowflk::sim
