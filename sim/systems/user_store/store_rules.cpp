#include "sim/systems/user_store/store_rules.hpp"

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/systems/user_store/store_observed_state.hpp"

namespace snowflk::sim {
namespace {

/// Returns true if `later` observed the value of `write`, by a read or a successful CAS.
bool has_observed_write(const History& history, const Operation& later, const Operation& write) {
  if (later.outcome != Outcome::ok || history.word(later, 1) != history.word(write, 1)) {
    return false;
  }
  const std::string_view value = history.word(write, 2);
  if (later.word_count == 5) {
    return history.word(later, 4) == value && history.reply(later) == "+OK\r\n";
  }
  return history.reply(later) == fmt::format("${}\r\n{}\r\n", value.size(), value);
}

std::string client_operation_text(const History& history, OperationId id) {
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
std::string counterexample_text(const History& history,
                                std::span<const OperationId> counterexample) {
  std::string sentence = "these operations are not linearizable: ";
  for (std::size_t at = 0; at < counterexample.size(); ++at) {
    if (at != 0) {
      const bool is_after_previous = history.operation(counterexample[at - 1]).returned_event <
                                     history.operation(counterexample[at]).invoked_event;
      sentence += is_after_previous ? "; then " : "; meanwhile ";
    }
    sentence += client_operation_text(history, counterexample[at]);
  }
  return sentence;
}

}  // namespace

Finding StoreRules::observe(const StepView& view, const StoreObservedState& observed) {
  constexpr std::size_t kStatesMax = 200;
  constexpr std::size_t kValueBytesShown = 200;
  for (const StoreAction& action : observed.actions) {
    if (action.kind == StoreAction::Kind::reached) state_counts_[action.name] += 1;
    if (action.kind != StoreAction::Kind::agree) continue;
    const AgreeCall current_call{
        .value = action.value, .node = view.node, .at = view.at, .event = view.event};
    const auto [first, is_new] = first_agree_calls_.try_emplace(action.name, current_call);
    if (!is_new) view.mark_property_checked("agreement");
    if (first->second.value == action.value) continue;
    const auto describe_call = [](const AgreeCall& agree_call) {
      return fmt::format("node {} says {} (event {}, at {})", shown_number(agree_call.node),
                         printable(agree_call.value, kValueBytesShown), agree_call.event,
                         text_of(agree_call.at));
    };
    return violation_of(
        "agreement", fmt::format("two steps disagree on `{}`: {}, and {}", printable(action.name),
                                 describe_call(first->second), describe_call(current_call)));
  }
  if (state_counts_.size() <= kStatesMax) return std::nullopt;
  return interface_violation(
      fmt::format("the nodes reach more than {} different states; a name passed to reached() "
                  "should not contain a counter",
                  kStatesMax));
}

LinearVerdict check_store_history(const History& history) {
  LinearVerdict verdict =
      check_linearizable(history, {.steps_max = 5'000'000, .memo_slots_max = 1ULL << 20});
  const std::vector<OperationId> counterexample = verdict.operations;
  constexpr std::size_t kShortCounterexampleMax = 8;
  if (counterexample.empty() || counterexample.size() > kShortCounterexampleMax) return verdict;
  for (u32 at = 0; at < history.operations().size(); ++at) {
    const Operation& write = history.operations()[at];
    if (write.word_count < 3 || std::ranges::count(counterexample, OperationId{at}) != 0) continue;
    const auto observes_write = [&](OperationId id) {
      return has_observed_write(history, history.operation(id), write);
    };
    const bool is_below_operation_limit = verdict.operations.size() < 2 * counterexample.size();
    if (is_below_operation_limit && std::ranges::any_of(counterexample, observes_write)) {
      verdict.operations.push_back(OperationId{at});
    }
  }
  std::ranges::sort(verdict.operations);
  verdict.sentence = counterexample_text(history, verdict.operations);
  return verdict;
}

Finding check_store_linearizability(const History& history, CheckedProperties& checked) {
  const LinearVerdict verdict = check_store_history(history);
  if (verdict.linearizability == Linearizability::undecided) {
    checked.skip("linearizability", SkipReason::search_limit);
  } else if (std::ranges::count(history.operations(), Outcome::ok, &Operation::outcome) != 0) {
    checked.note("linearizability");
  }
  if (verdict.linearizability != Linearizability::not_linearizable) return std::nullopt;
  Violation violation = violation_of("linearizability", verdict.sentence);
  violation.site.operations = verdict.operations;
  return violation;
}

}  // namespace snowflk::sim
