// Counts the replies to each command of a user-defined state machine, to reveal commands that
// always fail and so are barely tested.
#pragma once

#include <span>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

struct CommandReplyCount {
  u64 answered = 0;
  u64 without_error = 0;
  SNOWFLK_STATE(answered, without_error);
};

/// Indexed like the state machine's command list. Empty for the key-value store.
std::vector<CommandReplyCount> count_command_replies(const History& history,
                                                     const kv::Service& service);

void merge_reply_counts(std::span<const CommandReplyCount> new_counts,
                        std::vector<CommandReplyCount>& sum);

}  // namespace snowflk::sim
