#include "sim/scenario/file/parse_start.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/wire/number.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

u32 initial_node_number(const Value& value) { return *parse_node_id(print(node_ref(value))); }

StartingLog starting_log(const Value& state) {
  StartingLog log;
  for (const Value* term : items_of(state.find("log"))) {
    log.entry_terms.push_back(Term{static_cast<u64>(term->integer)});
  }
  const Term last = log.entry_terms.empty() ? Term{} : log.entry_terms.back();
  log.term = {number_member(state, "term", last.value)};
  if (const Value* vote = state.find("vote")) log.voted_for = NodeId{initial_node_number(*vote)};
  if (const Value* members = state.find("members")) {
    for (std::size_t i = 0; i < members->items.size(); ++i) {
      const i64 index = wire::parse_integer(members->keys[i]).value_or(0);
      log.members[static_cast<u64>(index)] = members->items[i].text;
    }
  }
  const u64 default_commit =
      number_member<u64>(state, "snapshot", state.find("learners") != nullptr ? 1 : 0);
  log.commit_index = {number_member<u64>(state, "commit", default_commit)};
  return log;
}

/// Makes entry 1 a configuration with these learners. Returns an error message, or "".
std::string_view add_learners(const Value& learners, u64 initial_members, StartingLog& log) {
  if (log.entry_terms.empty()) {
    return "\"learners\" turns entry 1 into a configuration entry, so \"log\" must not be empty";
  }
  if (log.members.contains(1)) {
    return "\"learners\" and \"members\" both set the configuration in entry 1";
  }
  const auto number = [](const Value& item) { return u64{initial_node_number(item)}; };
  if (std::ranges::any_of(learners.items, [&](u64 id) { return id > initial_members; }, number)) {
    return "only an initial member can be a learner at the start";
  }
  std::string voter_names;
  std::string learner_names;
  for (u64 id = 1; id <= initial_members; ++id) {
    (std::ranges::count(learners.items, id, number) != 0 ? learner_names : voter_names) +=
        fmt::format(" n{}", id);
  }
  if (voter_names.empty()) return "a cluster needs at least one voter";
  log.members[1] =
      "voters" + voter_names + (learner_names.empty() ? "" : ", learners" + learner_names);
  return {};
}

}  // namespace

std::optional<ParseError> read_initial_logs(const Value& file, Scenario& scenario) {
  const Value* start = file.find("start");
  if (start == nullptr) return std::nullopt;
  const Value* members_option = file.find("node", "initial_members");
  const u64 configured_count =
      members_option == nullptr ? 0 : static_cast<u64>(members_option->integer);
  const u64 initial_members =
      configured_count == 0 ? scenario.nodes : std::min<u64>(configured_count, scenario.nodes);
  scenario.start.resize(scenario.nodes);
  for (std::size_t at = 0; at < start->items.size(); ++at) {
    const u32 node = *parse_node_id(start->keys[at]);
    const Value& state = start->items[at];
    const std::string path = "$.start." + start->keys[at];
    StartingLog& log = scenario.start[node - 1] = starting_log(state);
    if (const Value* learners = state.find("learners")) {
      const std::string reason{add_learners(*learners, initial_members, log)};
      if (!reason.empty()) return ParseError{learners->line, path + ".learners", reason};
    }
    const Value* snapshot = state.find("snapshot");
    if (snapshot == nullptr) continue;
    Step& step = scenario.initial_snapshot_steps.emplace_back(Verb::compact);
    step.nodes.push_back({.number = node, .name = {}});
    const auto up_to = static_cast<u64>(snapshot->integer);
    step.args<CompactArgs>().up_to = up_to;
    step.path = path + ".snapshot";
    step.line = snapshot->line;
    if (up_to > std::min<u64>(log.commit_index.value, log.entry_terms.size())) {
      return ParseError{step.line, step.path, "expected the index of a committed entry of \"log\""};
    }
  }
  return std::nullopt;
}

std::optional<ParseError> validate_initial_commits(const Scenario& scenario, u32 initial_members) {
  if (scenario.lenient || std::ranges::count(scenario.manual_scheduling, "timers") != 0) {
    return {};
  }
  for (std::size_t at = 0; at < scenario.start.size(); ++at) {
    const StartingLog& log = scenario.start[at];
    const u64 index = log.commit_index.value;
    if (index == 0) continue;
    // A node without a configuration entry treats the initial members as the voters.
    const auto lacks_entry = [&](const StartingLog& other) {
      return other.members.empty() && (other.entry_terms.size() < index ||
                                       other.entry_terms[index - 1] != log.entry_terms[index - 1]);
    };
    if (std::ranges::count_if(std::span{scenario.start}.first(initial_members), lacks_entry) >
        i64{initial_members / 2}) {
      return ParseError{scenario.file.find("start")->line, fmt::format("$.start.{}", at + 1),
                        fmt::format("entry {} is committed on this node, but a majority of nodes "
                                    "lacks it: add it to their logs",
                                    index)};
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim::scenario
