#include "sim/scenario/verbs/verbs.hpp"
#include "sim/base/text/node_names.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "sim/scenario/syntax/reference.hpp"

namespace snowflk::sim::scenario {
namespace {

std::vector<NodeId> resolve_endpoint(const RunState& run, const NodeRef& node) {
  if (node.name != kAnyNode) return {run.bindings.node(node)};
  return run.world.nodes();
}

std::string format_step_target(const RunState& run, const Step& step) {
  if (step.links.empty()) return format_step_nodes(run, step);
  if (step.nodes.empty()) return format_step_links(step);
  return fmt::format("{}, {}", format_step_nodes(run, step), format_step_links(step));
}

}  // namespace

const std::vector<VerbSpec>& verb_specs() {
  static const std::vector<VerbSpec> kSpecs = [] {
    const auto time_verbs = time_verb_specs();
    std::vector<VerbSpec> specs{time_verbs.begin(), time_verbs.end()};
    for (const auto topic :
         {message_verb_specs(), link_verb_specs(), process_verb_specs(), directory_verb_specs(),
          node_verb_specs(), membership_verb_specs(), disk_verb_specs(), disk_page_verb_specs()}) {
      for (VerbSpec spec : topic) {
        spec.optional_keys.add("optional");
        specs.push_back(spec);
      }
    }
    return specs;
  }();
  return kSpecs;
}

const VerbSpec& row_of(Verb verb) {
  const auto& specs = verb_specs();
  const auto spec = std::ranges::find(specs, verb, &VerbSpec::verb);
  SNOWFLK_ASSERT(spec != specs.end());
  return *spec;
}

std::string_view name_of(Verb verb) {
  return verb == Verb::none ? std::string_view{} : row_of(verb).key.name;
}

void Step::set_verb(Verb next) {
  verb = next;
  args_ = verb == Verb::none ? std::any{} : row_of(verb).default_args();
}

std::span<const ScenarioExpectation> Step::expectations() const {
  const auto* condition = args_if<ConditionArgs>();
  return condition == nullptr ? std::span<const ScenarioExpectation>{} : condition->expectations;
}

bool Step::is_deferred_crash() const {
  const auto* crash = args_if<CrashArgs>();
  return crash != nullptr && !crash->trigger.empty();
}

ParseError StepParseContext::error(std::string_view key, std::string text) const {
  const Value* at = value.find(key);
  return ParseError{.line = at == nullptr ? value.line : at->line,
                    .path = fmt::format("{}.{}", step.path, key),
                    .text = std::move(text)};
}

ParseError StepParseContext::missing_key_error(std::string_view key,
                                               std::string_view alternative) const {
  const std::string_view verb = name_of(step.verb);
  std::string help_text{argument_key(key).help_text};
  help_text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(help_text[0])));
  return error(verb,
               fmt::format("\"{}\" needs \"{}\" ({}){}", verb, key, help_text,
                           alternative.empty() ? "" : fmt::format(" or \"{}\"", alternative)));
}

bool is_fault(const Step& step) {
  return step.verb != Verb::none && row_of(step.verb).is_fault(step);
}

std::string step_story_line(const RunState& run, const Step& step) {
  if (step.verb == Verb::none) return {};
  const VerbSpec& spec = row_of(step.verb);
  if (spec.describe_step != nullptr) return spec.describe_step(run, step);
  if (spec.story.empty()) return {};
  return fmt::format("{}: {}", spec.story, format_step_target(run, step));
}

std::vector<NodeId> nodes_of(const RunState& run, const Step& step) {
  std::vector<NodeId> nodes;
  if (step.all_nodes) nodes = run.world.nodes();
  for (const NodeRef& node : step.nodes) nodes.push_back(run.bindings.node(node));
  return nodes;
}

NodeId node_of(const RunState& run, const Step& step) {
  SNOWFLK_ASSERT(!step.nodes.empty());
  return run.bindings.node(step.nodes[0]);
}

std::vector<std::pair<NodeId, NodeId>> links_of(const RunState& run, const Step& step) {
  std::vector<std::pair<NodeId, NodeId>> links;
  for (const LinkRef& link : step.links) {
    for (const NodeId from : resolve_endpoint(run, link.from)) {
      for (const NodeId to : resolve_endpoint(run, link.to)) {
        if (from != to) links.emplace_back(from, to);
      }
    }
  }
  return links;
}

std::string format_step_nodes(const RunState& run, const Step& step) {
  if (step.all_nodes) return "all";
  std::vector<std::string> names;
  for (const NodeRef& node : step.nodes) {
    names.push_back(run.bindings.print(run.bindings.node(node)));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

std::string format_step_links(const Step& step) {
  std::vector<std::string> names;
  const auto name = [](const NodeRef& node) {
    const bool has_n0 = node.number != 0 && !node_named_zero().nobody();
    return has_n0 ? node_name(NodeId{node.number}) : print(node);
  };
  for (const LinkRef& link : step.links) {
    names.push_back(fmt::format("{} -> {}", name(link.from), name(link.to)));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace snowflk::sim::scenario
