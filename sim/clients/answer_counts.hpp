// Counts the replies to each command of a user-defined state machine, to reveal commands that
// always fail and so are barely tested.
#pragma once

#include <span>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

struct AnswerCount {
  u64 answered = 0;
  u64 without_error = 0;
  SNOWFLK_STATE(answered, without_error);
};

/// Indexed like the state machine's command list. Empty for the key-value store.
std::vector<AnswerCount> count_answers(const History& history, const kv::Service& service);

void add_answers(std::span<const AnswerCount> more, std::vector<AnswerCount>& sum);

}  // namespace snowflk::sim
