// Parses a step: finds its verb and validates the verb's arguments.
#include "sim/scenario/file/parse_step.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/step_values.hpp"
#include "sim/scenario/node_refs.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Finds the verb of a step. Returns an error for a second verb, and for keys that the verb does
/// not take.
std::optional<ParseError> find_verb(const Value& value, Step& step) {
  const auto make_error = [&](std::string key, std::string reason) {
    return ParseError{
        .line = value.line, .path = step.path + std::move(key), .text = std::move(reason)};
  };
  const VerbSpec* spec = nullptr;
  for (const VerbSpec& candidate : verb_specs()) {
    if (value.find(candidate.key.name) == nullptr) continue;
    if (spec != nullptr) {
      return make_error("",
                        fmt::format("a step has one verb, but this one has two: \"{}\" and \"{}\"",
                                    spec->key.name, candidate.key.name));
    }
    spec = &candidate;
  }
  if (spec != nullptr) step.set_verb(spec->verb);
  for (const std::string& key : value.keys) {
    if (std::ranges::count(common_step_keys(), key, &StepKey::name) != 0) continue;
    if (spec == nullptr) return make_error("", fmt::format("\"{}\" needs a verb", key));
    if (key == spec->key.name || spec->needs.has(key) || spec->optional_keys.has(key)) continue;
    return make_error("." + key,
                      fmt::format("\"{}\" cannot be combined with \"{}\"", key, spec->key.name));
  }
  if (value.keys.empty()) {
    return make_error("", "a step needs a verb, such as \"run\" or \"expect\"");
  }
  return std::nullopt;
}

void read_values(const Value& value, std::span<const StepKey> keys, Step& step) {
  for (const StepKey& key : keys) {
    if (const Value* found = value.find(key.name)) read_value(key, *found, step);
  }
}

/// Checks the constraints that the step schema cannot express.
std::optional<ParseError> validate_step_arguments(const StepParseContext& text) {
  const std::string alias = text_member(text.value, "as");
  if (parse_node_number(alias) || alias == kAllNodes || alias == kAnyNode) {
    return text.error(
        "as", fmt::format("\"{}\" is reserved for selecting nodes, so it cannot be a name", alias));
  }
  if (text.step.verb == Verb::none) return std::nullopt;
  const VerbSpec& spec = row_of(text.step.verb);
  for (const std::string_view key : spec.needs) {
    if (!text.has(key)) return text.missing_key_error(key);
  }
  return spec.validate == nullptr ? std::nullopt : spec.validate(text);
}

void resolve_node_id(NodeRef& ref, const Names& names) {
  if (std::ranges::count(names.node_names, ref.name) != 0) return;
  if (const auto number = parse_node_id(ref.name)) ref = NodeRef{.number = *number, .name = {}};
}

}  // namespace

void resolve_node_ids(std::span<ScenarioExpectation> expectations, const Names& names) {
  for (ScenarioExpectation& expectation : expectations) {
    for_each_expected_ref(expectation, [&](NodeRef& ref) { resolve_node_id(ref, names); });
  }
}

std::expected<Step, ParseError> parse_step(const Value& value, const std::string& path,
                                           Names& names) {
  if (auto failure = check(value, step_schema(), path, names)) return std::unexpected(*failure);
  Step step;
  step.path = path;
  step.line = value.line;
  if (auto failure = find_verb(value, step)) return std::unexpected(*failure);
  if (step.verb != Verb::none) read_values(value, {&row_of(step.verb).key, 1}, step);
  read_values(value, common_step_keys(), step);
  read_values(value, argument_keys(), step);
  for_each_target_ref(step, [&](NodeRef& ref) { resolve_node_id(ref, names); });
  if (auto* until = step.args_if<ConditionArgs>()) resolve_node_ids(until->expectations, names);
  if (auto failure = validate_step_arguments({.value = value, .step = step, .names = names})) {
    return std::unexpected(*failure);
  }
  const std::string name = text_member(value, "as");
  if (name.empty()) return step;
  const bool alias_is_for_node = step.verb == Verb::until;
  if (!alias_is_for_node && is_proposal(names, name)) {
    return std::unexpected(StepParseContext{value, step, names}.error(
        "as", fmt::format("an earlier proposal is named \"{}\" already", name)));
  }
  (alias_is_for_node ? names.node_names : names.proposal_names).push_back(name);
  return step;
}

}  // namespace snowflk::sim::scenario
