#include "sim/workload/commands/answer_counts.hpp"

#include <algorithm>

#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

std::vector<CommandReplyCount> count_command_replies(const History& history,
                                                     const kv::Service& service) {
  if (service.type() == nullptr) return {};
  const std::vector<CommandShape>& commands = service.type()->commands();
  std::vector<CommandReplyCount> counts(commands.size());
  std::vector<Bytes> args;
  for (const Operation& operation : history.operations()) {
    if (operation.outcome != Outcome::ok) continue;
    args.clear();
    for (u32 at = 0; at < operation.word_count; ++at) {
      args.push_back(as_bytes(history.word(operation, at)));
    }
    const std::span<const Bytes> command_args = kv::without_session(args);
    if (command_args.empty()) continue;
    const auto command = std::ranges::find(commands, as_text(command_args[0]), &CommandShape::name);
    if (command == commands.end()) continue;
    CommandReplyCount& count = counts[static_cast<std::size_t>(command - commands.begin())];
    count.answered += 1;
    if (!history.reply(operation).starts_with('-')) count.without_error += 1;
  }
  return counts;
}

void merge_reply_counts(std::span<const CommandReplyCount> new_counts,
                        std::vector<CommandReplyCount>& sum) {
  sum.resize(std::max(sum.size(), new_counts.size()));
  for (std::size_t at = 0; at < new_counts.size(); ++at) {
    sum[at].answered += new_counts[at].answered;
    sum[at].without_error += new_counts[at].without_error;
  }
}

}  // namespace snowflk::sim
