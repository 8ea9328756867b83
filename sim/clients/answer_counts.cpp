#include "sim/clients/answer_counts.hpp"

#include <algorithm>

#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

std::vector<AnswerCount> count_answers(const History& history, const kv::Service& service) {
  if (service.type() == nullptr) return {};
  const std::vector<CommandShape>& commands = service.type()->commands();
  std::vector<AnswerCount> counts(commands.size());
  std::vector<Bytes> args;
  for (const Operation& operation : history.operations()) {
    if (operation.outcome != Outcome::ok) continue;
    args.clear();
    for (u32 at = 0; at < operation.word_count; ++at) {
      args.push_back(as_bytes(history.word(operation, at)));
    }
    const std::span<const Bytes> called = kv::without_session(args);
    if (called.empty()) continue;
    const auto command = std::ranges::find(commands, as_text(called[0]), &CommandShape::name);
    if (command == commands.end()) continue;
    AnswerCount& count = counts[static_cast<std::size_t>(command - commands.begin())];
    count.answered += 1;
    if (!history.reply(operation).starts_with('-')) count.without_error += 1;
  }
  return counts;
}

void add_answers(std::span<const AnswerCount> more, std::vector<AnswerCount>& sum) {
  sum.resize(std::max(sum.size(), more.size()));
  for (std::size_t at = 0; at < more.size(); ++at) {
    sum[at].answered += more[at].answered;
    sum[at].without_error += more[at].without_error;
  }
}

}  // namespace snowflk::sim
