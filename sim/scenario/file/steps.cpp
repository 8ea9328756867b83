#include "sim/scenario/file/steps.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/describe.hpp"
#include "core/base/quantity.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/step.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

// ---- Parsing ----

bool is_link(const Value& value) {
  return value.kind == ValueKind::text && parse_link(value.text).has_value();
}

void add_link(const Value& value, Step& step) {
  const auto link = parse_link(value.text);
  SNOWFLK_ASSERT(link.has_value());
  const NodeRef from = node_ref(link->from);
  const NodeRef to = node_ref(link->to);
  step.links.push_back(LinkRef{.from = from, .to = to});
  if (link->both_ways) step.links.push_back(LinkRef{.from = to, .to = from});
}

void add_node(const Value& value, std::vector<NodeRef>* nodes, Step& step) {
  if (value.kind == ValueKind::text && value.text == kAllNodes) {
    step.all_nodes = true;
  } else {
    nodes->push_back(node_ref(value));
  }
}

bool accepts_links(const StepKey& key) {
  return key.shape.element != nullptr && key.shape.element->kind == Kind::node_or_link;
}

// ---- Serialization ----

std::string format_item_or_list(const std::vector<std::string>& items) {
  if (items.size() == 1) return items[0];
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string nodes_text(const Step& step, const std::vector<NodeRef>& nodes) {
  if (step.all_nodes) return json_text(kAllNodes);
  std::vector<std::string> items;
  for (const NodeRef& node : nodes) {
    const bool is_number = shown_number(NodeId{node.number}) != 0;
    items.push_back(is_number ? print(node) : json_text(print(node)));
  }
  return format_item_or_list(items);
}

std::string links_text(const Step& step) {
  std::vector<std::string> items;
  for (const LinkRef& link : step.links) {
    items.push_back(json_text(fmt::format("{}->{}", print(link.from), print(link.to))));
  }
  return format_item_or_list(items);
}

}  // namespace

void read_value(const StepKey& key, const Value& value, Step& step) {
  std::visit(
      Overloaded{
          [&](std::string* text) { *text = value.text; },
          [&](u64* number) { *number = static_cast<u64>(value.integer); },
          [&](i64* number) { *number = value.integer; }, [&](bool* flag) { *flag = value.boolean; },
          [&](Duration* duration) { *duration = *parse_duration(value.text); },
          [&](std::optional<u64>* number) { *number = static_cast<u64>(value.integer); },
          [&](std::optional<bool>* flag) { *flag = value.boolean; },
          [&](std::vector<std::string>* words) {
            for (const Value& word : value.items) {
              words->push_back(scalar(word).value_or(""));
            }
          },
          [&](std::vector<NodeRef>* nodes) {
            for (const Value* item : items_of(&value)) {
              accepts_links(key) && is_link(*item) ? add_link(*item, step)
                                                   : add_node(*item, nodes, step);
            }
          },
          [&](std::vector<LinkRef>*) {
            for (const Value* item : items_of(&value)) add_link(*item, step);
          },
          [&](std::vector<ScenarioExpectation>* expectations) {
            if (value.kind == ValueKind::text) {
              step.args<ConditionArgs>().keyword = value.text;
            } else {
              *expectations = parse_expectations(value, fmt::format("{}.{}", step.path, key.name));
            }
          }},
      key.member(step));
}

std::string write_value(const StepKey& key, Step& step) {
  return std::visit(
      Overloaded{[&](std::string* text) { return json_text(*text); },
                 [&](std::integral auto* number) { return fmt::format("{}", *number); },
                 [&](Duration* duration) { return json_text(snowflk::print(*duration)); },
                 [&]<class T>(std::optional<T>* value) {
                   return *value ? fmt::format("{}", **value) : std::string{};
                 },
                 [&](std::vector<std::string>* words) { return json_string_array(*words); },
                 [&](std::vector<NodeRef>* nodes) {
                   return accepts_links(key) && !step.links.empty() ? links_text(step)
                                                                    : nodes_text(step, *nodes);
                 },
                 [&](std::vector<LinkRef>*) { return links_text(step); },
                 [&](std::vector<ScenarioExpectation>*) {
                   const std::string& keyword = step.args<ConditionArgs>().keyword;
                   return keyword.empty() ? std::string{"{}"} : json_text(keyword);
                 }},
      key.member(step));
}

namespace {

// Parses a step: finds its verb and validates the verb's arguments.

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
  if (const auto number = parse_node_id(ref.name)) {
    ref = NodeRef{.number = node_shown_as(*number).value, .name = {}};
  }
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
