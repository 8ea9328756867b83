// Formats the state and actions of a user's store for stories and HTML reports.
#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/report/story/phrases.hpp"
#include "sim/systems/user_store/store_node.hpp"

namespace snowflk::sim {
namespace {

constexpr std::size_t kActionBytesShown = 200;

std::string describe_store_action(const StoreAction& action) {
  using enum StoreAction::Kind;
  const std::string name = printable(action.name);
  const std::string value = printable(action.value, kActionBytesShown);
  switch (action.kind) {
    case request: return fmt::format("gets request {}: {}", name, value);
    case timer: return fmt::format("its timer {} fires", name);
    case self_message: return fmt::format("gets {} from itself", name);
    case written: return fmt::format("its write of {} is durable", name);
    case write: return fmt::format("begins to write {}: {}", name, value);
    case remove: return "begins to remove " + name;
    case reply: return fmt::format("answers request {} with {}", name, value);
    case not_done: return fmt::format("answers request {} with \"not done\"", name);
    case agree: return fmt::format("says that {} is {}", name, value);
    case reached: return "reaches the state: " + name;
    case post: return {};
    case show: break;
  }
  if (name.empty()) return value.empty() ? "" : "shows " + value;
  return fmt::format("becomes {}{}{}", name, value.empty() ? "" : ": ", value);
}

std::string describe_store_start(const StoreNode& node) {
  if (node.observed().starts == 1) return "is up";
  std::string disk_contents;
  for (const auto& [name, value] : node.storage().values()) {
    disk_contents += fmt::format("{}{} {}", disk_contents.empty() ? "" : ", ", name, value);
  }
  return "is up again, and its disk has " +
         (disk_contents.empty() ? "nothing" : printable(disk_contents, kActionBytesShown));
}

std::string describe_store_sends(const node::Effects& effects) {
  std::string text;
  std::string_view previous_name;
  for (const node::Send& send : effects.sends) {
    const std::string_view name = frame_name(send.frame);
    if (std::exchange(previous_name, name) != name) {
      text += fmt::format("{} {} to", text.empty() ? "sends" : ",", name);
    }
    text += ' ' + story::n(send.to);
  }
  return printable(text, kActionBytesShown);
}

}  // namespace

void StoreNode::describe_role(story::Actor& actor) const {
  constexpr std::size_t kLabelBytesShown = 13;
  actor.label = printable(observed_state_.label, kLabelBytesShown);
}

std::vector<PrintableKey> StoreNode::keys(const Disk& /*disk*/, u32 /*max_keys*/) const {
  constexpr std::size_t kBytesShown = 120;
  std::vector<PrintableKey> printable_keys;
  if (!observed_state_.label.empty()) {
    printable_keys.push_back({"label", printable(observed_state_.label, kBytesShown)});
  }
  for (const auto& [name, value] : observed_state_.fields) {
    printable_keys.push_back({'.' + printable(name, kBytesShown),
                              value.empty() ? "\"\"" : printable(value, kBytesShown)});
  }
  return printable_keys;
}

StepNotes StoreNode::notes(const StepRecord& record) const {
  const auto is_notable_action = [](const StoreAction& action) {
    return action.kind != StoreAction::Kind::timer &&
           action.kind != StoreAction::Kind::self_message;
  };
  StepNotes notes = UserNode::notes(record);
  notes.is_notable =
      record.stepped &&
      (record.booted || std::ranges::any_of(observed_state_.actions, is_notable_action));
  return notes;
}

std::vector<std::string> StoreNode::describe_actions(const StepRecord& record,
                                                     bool include_all) const {
  constexpr std::size_t kActionsShown = 40;
  std::vector<std::string> descriptions;
  if (!record.stepped) return descriptions;
  if (record.booted) descriptions.push_back(describe_store_start(*this));
  for (const StoreAction& action : observed_state_.actions) {
    if (hides(action)) continue;
    if (include_all || (action.kind == StoreAction::Kind::show && !action.name.empty())) {
      descriptions.push_back(describe_store_action(action));
    }
  }
  if (const std::size_t count = descriptions.size(); count > kActionsShown + 1) {
    descriptions.resize(kActionsShown);
    descriptions.push_back(fmt::format("makes {} more calls", count - kActionsShown));
  }
  if (include_all) descriptions.push_back(describe_store_sends(*record.effects));
  return descriptions;
}

std::optional<std::string> StoreNode::describe_fault(const EventPayload& what) const {
  const auto* jump = std::get_if<ClockJumped>(&what);
  if (jump == nullptr) return std::nullopt;
  const Duration span{std::abs(jump->by.value)};
  return (span == jump->by ? "its clock jumps ahead by " : "its clock stands still for ") +
         snowflk::print(span);
}

}  // namespace snowflk::sim
