#include "sim/systems/user_store/store_rules.hpp"

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/systems/user_store/store_front.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if `later` observed the value of `write`, by a read or a successful CAS.
bool has_seen(const History& history, const Operation& later, const Operation& write) {
  if (later.outcome != Outcome::ok || history.word(later, 1) != history.word(write, 1)) {
    return false;
  }
  const std::string_view value = history.word(write, 2);
  if (later.word_count == 5) {
    return history.word(later, 4) == value && history.reply(later) == "+OK\r\n";
  }
  return history.reply(later) == fmt::format("${}\r\n{}\r\n", value.size(), value);
}

std::string client_operation(const History& history, OperationId id) {
  const Operation& operation = history.operation(id);
  std::string text = fmt::format("client {}:", operation.process);
  for (u32 at = 0; at < operation.word_count; ++at) {
    append_value(text += ' ', history.word(operation, at));
  }
  const std::string begin = text_of(operation.invoked_at);
  if (operation.returned_event == kNoEvent) {
    return fmt::format("{} -> no answer (from {} on)", text, begin);
  }
  return fmt::format(
      "{} -> {} ({} to {})", text,
      operation.outcome == Outcome::ok ? reply_text(history.reply(operation)) : "not done", begin,
      text_of(operation.returned_at));
}

/// Timestamps in a shrunk schedule are often equal, so "then" and "meanwhile" show the order.
std::string counterexample_text(const History& history, std::span<const OperationId> named) {
  std::string sentence = "these operations are not linearizable: ";
  for (std::size_t at = 0; at < named.size(); ++at) {
    if (at != 0) {
      const bool follows = history.operation(named[at - 1]).returned_event <
                           history.operation(named[at]).invoked_event;
      sentence += follows ? "; then " : "; meanwhile ";
    }
    sentence += client_operation(history, named[at]);
  }
  return sentence;
}

}  // namespace

Finding StoreRules::observe(const StepView& view, const StoreObservedState& front) {
  constexpr std::size_t kStatesMax = 200;
  constexpr std::size_t kValueBytesShown = 200;
  for (const StoreAction& action : front.deeds) {
    if (action.kind == StoreAction::Kind::reached) reached_[action.name] += 1;
    if (action.kind != StoreAction::Kind::agree) continue;
    const AgreeCall now{
        .value = action.value, .node = view.node, .at = view.at, .event = view.event};
    const auto [first, is_new] = agreed_.try_emplace(action.name, now);
    if (!is_new) view.note_checked("agreement");
    if (first->second.value == action.value) continue;
    const auto told = [](const AgreeCall& said) {
      return fmt::format("node {} says {} (event {}, at {})", said.node.value,
                         printable(said.value, kValueBytesShown), said.event, text_of(said.at));
    };
    return violation_of(
        "agreement", fmt::format("two steps disagree on `{}`: {}, and {}", printable(action.name),
                                 told(first->second), told(now)));
  }
  if (reached_.size() <= kStatesMax) return std::nullopt;
  return interface_violation(fmt::format(
      "the nodes reach more than {} different states; a state's name should hold no counter",
      kStatesMax));
}

LinearVerdict check_store_history(const History& history) {
  LinearVerdict verdict =
      check_linearizable(history, {.steps_max = 5'000'000, .memo_slots_max = 1ULL << 20});
  const std::vector<OperationId> named = verdict.operations;
  constexpr std::size_t kShortCounterexampleMax = 8;
  if (named.empty() || named.size() > kShortCounterexampleMax) return verdict;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& write = history.operations()[at];
    if (write.word_count < 3 || std::ranges::count(named, OperationId{at}) != 0) continue;
    const auto sees = [&](OperationId id) {
      return has_seen(history, history.operation(id), write);
    };
    const bool has_room = verdict.operations.size() < 2 * named.size();
    if (has_room && std::ranges::any_of(named, sees)) verdict.operations.push_back(OperationId{at});
  }
  std::ranges::sort(verdict.operations);
  verdict.sentence = counterexample_text(history, verdict.operations);
  return verdict;
}

Finding store_linearizability(const History& history, CheckedProperties& checked) {
  const LinearVerdict verdict = check_store_history(history);
  if (verdict.judgement == Linearizability::undecided) {
    checked.skip("linearizability", SkipReason::search_limit);
  } else if (std::ranges::count(history.operations(), Outcome::ok, &Operation::outcome) != 0) {
    checked.note("linearizability");
  }
  if (verdict.judgement != Linearizability::not_linearizable) return std::nullopt;
  return violation_of("linearizability", verdict.sentence);
}

}  // namespace snowflk::sim
