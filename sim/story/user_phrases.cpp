#include "sim/story/user_phrases.hpp"

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_hook.hpp"
#include "sim/protocol/user_node.hpp"
#include "snowflk/replicated.hpp"

namespace snowflk::sim::story {

std::string described(const AnyProtocol& raft, const UserMessage& message) {
  constexpr std::size_t kBytesMax = 300;
  const UserHook hook{"describe()"};
  std::string text;
  const auto thrown =
      snowflk::detail::text_thrown_by([&] { text = raft.describe(message.name, message.bytes); });
  return printable(thrown ? "describe() throws: " + *thrown : text, kBytesMax);
}

std::string message_in_step(const StepRecord& record, const Actor& actor) {
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (actor.user == nullptr || frame == nullptr || !record.stepped) return {};
  const auto message = user_message_in(record.bytes);
  if (!message) return {};
  const std::string fields = described(actor.user->protocol(), *message);
  return fmt::format("gets {} from n{}{}{}", message->name, frame->from.value,
                     fields.empty() ? "" : ": ", fields);
}

std::vector<std::string> printed_in(const StepRecord& record, const Actor& actor) {
  if (actor.user == nullptr || !record.stepped) return {};
  std::vector<std::string> lines = printable_lines(actor.user->printed());
  for (std::string& line : lines) line.insert(0, "prints: ");
  return lines;
}

std::string end_in_step(const StepRecord& record, const Actor& actor) {
  if (actor.user == nullptr || !record.stepped || !actor.user->finding()) return {};
  return actor.user->finding()->sentence;
}

std::string without_reason(const raft::Event& event, const Actor& actor) {
  if (actor.user == nullptr) return {};
  if (const auto* cut = std::get_if<raft::LogTruncated>(&event)) {
    return fmt::format("removes its entries from {} on", cut->from.value);
  }
  if (const auto* down = std::get_if<raft::SteppedDown>(&event)) {
    return fmt::format("steps down as leader of term {}", down->term.value);
  }
  if (std::holds_alternative<raft::PreVoteStarted>(event)) return "becomes a pre-candidate";
  const auto* begun = std::get_if<raft::ElectionStarted>(&event);
  if (begun == nullptr || actor.user->view().vote == actor.node) return {};
  return fmt::format("begins term {}", begun->term.value);
}

}  // namespace snowflk::sim::story
