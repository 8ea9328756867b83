#include "sim/scenario/run/expectations.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/scenario/run/expected_value.hpp"
#include "sim/scenario/step.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim::scenario {
namespace {

std::string node_or_nobody(NodeId node) {
  return node.nobody() ? "nobody" : fmt::format("n{}", node.value);
}

using Mismatch = std::optional<std::string>;

std::string print(const Scalar& value) { return value ? json_text(*value) : "nil"; }

Mismatch expect_at_least(std::string_view label, u64 minimum, u64 found) {
  if (found >= minimum) return std::nullopt;
  return fmt::format("{} is {}, expected {} or more", label, found, minimum);
}

Mismatch expect_at_most(std::string_view label, u64 maximum, u64 found) {
  if (found <= maximum) return std::nullopt;
  return fmt::format("{} is {}, expected {} or less", label, found, maximum);
}

Mismatch expect_equal_number(std::string_view label, u64 expected, u64 found) {
  if (expected == found) return std::nullopt;
  return fmt::format("{} is {}, expected {}", label, found, expected);
}

std::vector<u64> terms_of(const raft::Log& log) {
  std::vector<u64> terms;
  for (LogIndex index{1}; index <= log.last_index(); index = index.next()) {
    terms.push_back(log.term_at(index).value);
  }
  return terms;
}

/// Resolves the expectation's `other` node; 0 means no node.
NodeId expected_node(const ScenarioExpectation& expectation, const Bindings& bindings) {
  const bool nobody = expectation.other.number == 0 && expectation.other.name.empty();
  return nobody ? NodeId{} : bindings.node(expectation.other);
}

bool targets_one_node(const ScenarioExpectation& expectation) {
  return expectation.node.number != 0 || !expectation.node.name.empty();
}

/// Checks an expectation about one node's Raft state.
Mismatch raft_state_mismatch(const ScenarioExpectation& expectation, const RaftView& raft,
                             const std::string& node_name, const Bindings& bindings) {
  if (expectation.subject == ExpectationKind::log) {
    const std::vector<u64> found = terms_of(*raft.log);
    if (found == expectation.terms) return std::nullopt;
    return fmt::format("the log of {} has the terms [{}], expected [{}]", node_name,
                       fmt::join(found, " "), fmt::join(expectation.terms, " "));
  }
  const NodeId expected = expected_node(expectation, bindings);
  if (expectation.subject == ExpectationKind::follows) {
    const NodeId found = raft.role == raft::Role::leader ? NodeId{} : raft.leader;
    if (expected == found) return std::nullopt;
    return fmt::format("{} follows {}, expected {}", node_name, node_or_nobody(found),
                       node_or_nobody(expected));
  }
  if (expectation.subject == ExpectationKind::vote) {
    if (expected == raft.vote) return std::nullopt;
    return fmt::format("the vote of {} in term {} went to {}, expected {}", node_name,
                       raft.term.value, node_or_nobody(raft.vote), node_or_nobody(expected));
  }
  const struct Comparison {
    ExpectationKind subject;
    std::string_view name;
    u64 found;
    Mismatch (*compare)(std::string_view label, u64 expected, u64 found);
  } comparisons[] = {
      {ExpectationKind::term, "term", raft.term.value, expect_equal_number},
      {ExpectationKind::term_min, "term", raft.term.value, expect_at_least},
      {ExpectationKind::term_max, "term", raft.term.value, expect_at_most},
      {ExpectationKind::first_index, "first index", raft.log->first_index().value,
       expect_equal_number},
      {ExpectationKind::last_index, "last index", raft.log->last_index().value,
       expect_equal_number},
      {ExpectationKind::commit, "commit index", raft.commit.value, expect_equal_number},
      {ExpectationKind::commit_min, "commit index", raft.commit.value, expect_at_least},
      {ExpectationKind::commit_max, "commit index", raft.commit.value, expect_at_most}};
  const auto* comparison =
      std::ranges::find(comparisons, expectation.subject, &Comparison::subject);
  SNOWFLK_ASSERT(comparison != std::end(comparisons));
  return comparison->compare(fmt::format("the {} of {}", comparison->name, node_name),
                             expectation.number, comparison->found);
}

Mismatch field_mismatch(const ScenarioExpectation& expectation, const ReplicaState& node,
                        const std::string& node_name) {
  constexpr std::size_t kShownBytes = 200;
  if (node.raft() == nullptr) {
    return fmt::format("{} has not finished recovery from disk", node_name);
  }
  std::vector<std::string> field_texts;  // alternating field names and values
  node.user_state_machine()->show(field_texts);
  for (std::size_t at = 0; at + 1 < field_texts.size(); at += 2) {
    if (field_texts[at] != expectation.word) continue;
    if (encoded_field_matches(expectation.expected, field_texts[at + 1])) return std::nullopt;
    return fmt::format("{} has {} in the field {}, expected {}", node_name,
                       field_texts[at + 1].substr(0, kShownBytes), expectation.word,
                       json_of(expectation.expected));
  }
  return fmt::format("the state of {} has no field {}", node_name, expectation.word);
}

/// Checks the expected value of a key or of a state field.
Mismatch value_mismatch(const ScenarioExpectation& expectation, const World& world, NodeId node,
                        const Bindings& bindings) {
  if (expectation.subject == ExpectationKind::state ||
      expectation.subject == ExpectationKind::state_at) {
    return field_mismatch(expectation, world.host(node).replica(), bindings.print(node));
  }
  const auto found = stored_value(world, node, expectation.word);
  if (!found) {
    return fmt::format("the value of {} on {} is not readable", expectation.word,
                       bindings.print(node));
  }
  if (*found == expectation.value) return std::nullopt;
  return fmt::format("{} has {} for key {}, expected {}", bindings.print(node), print(*found),
                     expectation.word, print(expectation.value));
}

Mismatch node_mismatch(const ScenarioExpectation& expectation, const World& world,
                       const Bindings& bindings) {
  const NodeId node = bindings.node(expectation.node);
  const std::string node_name = bindings.print(node);
  if (expectation.subject == ExpectationKind::role ||
      expectation.subject == ExpectationKind::role_not) {
    const std::string_view found = role_of(world, node);
    const bool must_match = expectation.subject == ExpectationKind::role;
    const bool role_is_listed =
        std::ranges::find(expectation.words, found) != expectation.words.end();
    if (role_is_listed == must_match) return std::nullopt;
    if (!must_match) {
      return fmt::format("{} is {}, expected none of: {}", node_name, found,
                         fmt::join(expectation.words, ", "));
    }
    return fmt::format("{} is {}, expected {}", node_name, found,
                       fmt::join(expectation.words, " or "));
  }
  if (expectation.subject == ExpectationKind::value_at ||
      expectation.subject == ExpectationKind::state_at) {
    return value_mismatch(expectation, world, node, bindings);
  }
  if (expectation.subject == ExpectationKind::applied) {
    return expect_equal_number(fmt::format("the applied index of {}", node_name),
                               expectation.number,
                               world.host(node).replica().applied_index().value);
  }
  const auto raft = world.raft(node);
  if (!raft) return fmt::format("{} has not finished recovery from disk", node_name);
  return raft_state_mismatch(expectation, *raft, node_name, bindings);
}

template <class Visit>
void for_each_running_node(const World& world, Visit visit) {
  for (const NodeId node : world.nodes()) {
    if (world.is_up(node)) visit(node);
  }
}

/// An expectation about all running members must not hold merely because there is none.
Mismatch expect_running_member(const World& world) {
  const auto runs = [&](NodeId node) { return world.is_up(node) && world.members().has(node); };
  if (std::ranges::any_of(world.nodes(), runs)) return std::nullopt;
  return "no member is running, so the expectation cannot be checked";
}

Mismatch values_mismatch(const ScenarioExpectation& expectation, const World& world,
                         const Bindings& bindings) {
  Mismatch first_mismatch = expect_running_member(world);
  for_each_running_node(world, [&](NodeId node) {
    if (!first_mismatch && world.members().has(node)) {
      first_mismatch = value_mismatch(expectation, world, node, bindings);
    }
  });
  return first_mismatch;
}

Mismatch members_mismatch(const ScenarioExpectation& expectation, const World& world,
                          const Bindings& bindings) {
  const NodeId id = bindings.node(expectation.node);
  const ReplicaState& node = world.host(id).replica();
  if (!world.is_up(id) || node.raft() == nullptr) {
    return fmt::format("{} is not running", bindings.print(id));
  }
  const std::string found = world.host(id).description().status().is_removed
                                ? "removed"
                                : sim::text_of(node.raft()->configuration());
  const auto mismatch_unless = [&](bool holds, const std::string& expected) -> Mismatch {
    if (holds) return std::nullopt;
    return fmt::format("{} has the configuration \"{}\", expected {}", bindings.print(id), found,
                       expected);
  };
  if (expectation.subject == ExpectationKind::members) {
    return mismatch_unless(found == expectation.text, '"' + expectation.text + '"');
  }
  if (expectation.subject == ExpectationKind::joint) {
    return mismatch_unless(
        node.raft()->configuration().is_joint() == (expectation.number == 1),
        expectation.number == 1 ? "a joint configuration" : "no joint configuration");
  }
  std::set<u32> expected;
  std::set<u32> voters;
  for (const NodeRef& voter : expectation.nodes) expected.insert(bindings.node(voter).value);
  for (const raft::Member& member : node.raft()->configuration().members()) {
    if (member.is_voter) voters.insert(member.id.value);
  }
  return mismatch_unless(voters == expected,
                         fmt::format("the voters [{}]", fmt::join(expected, ", ")));
}

Mismatch leases_mismatch(const ScenarioExpectation& expectation, const World& world) {
  u64 leases = 0;
  for_each_running_node(world, [&](NodeId node) {
    const raft::Raft* raft = world.host(node).replica().raft();
    if (raft != nullptr && raft->has_lease(world.host(node).clock.monotonic(world.now()))) {
      leases += 1;
    }
  });
  if (leases == expectation.number) return std::nullopt;
  return fmt::format("{} nodes have a lease, expected {}", leases, expectation.number);
}

Mismatch proposal_mismatch(const ScenarioExpectation& expectation, const World& world,
                           const Bindings& bindings) {
  const Operation& operation = world.history().operation(bindings.reply(expectation.word));
  if (expectation.subject == ExpectationKind::outcome) {
    if (name_of(operation.outcome) == expectation.text) return std::nullopt;
    return fmt::format("the outcome of \"{}\" is {}, expected {}", expectation.word,
                       name_of(operation.outcome), expectation.text);
  }
  if (operation.outcome != Outcome::ok) {
    return fmt::format("the outcome of \"{}\" is {}, expected the reply {}", expectation.word,
                       name_of(operation.outcome), print(expectation.expected));
  }
  const bool is_user_type = kv::service_of(world.options().type).type() != nullptr;
  const auto found =
      reply_mismatch(expectation.expected, world.history().reply(operation), is_user_type);
  if (!found) return std::nullopt;
  return fmt::format("\"{}\" was answered {}, expected {}", expectation.word, *found,
                     print(expectation.expected));
}

Mismatch leader_mismatch(const ScenarioExpectation& expectation, const World& world,
                         const Bindings& bindings) {
  const NodeId expected = expected_node(expectation, bindings);
  const NodeId found = world.leader();
  if (found == expected) return std::nullopt;
  return fmt::format("{} leads, expected {}", found.nobody() ? "nobody" : bindings.print(found),
                     expected.nobody() ? "nobody" : bindings.print(expected));
}

Mismatch leaders_mismatch(const ScenarioExpectation& expectation, const World& world,
                          const Bindings& bindings) {
  std::vector<std::string> found;
  for (const NodeId node : world.nodes()) {
    if (role_of(world, node) == "leader") found.push_back(bindings.print(node));
  }
  if (found.size() == expectation.number) return std::nullopt;
  return fmt::format("{} {}{}{}, expected {}", found.size(),
                     found.size() == 1 ? "node leads" : "nodes lead", found.empty() ? "" : ": ",
                     fmt::join(found, ", "), expectation.number);
}

Mismatch logs_equal_mismatch(const ScenarioExpectation& expectation, const World& world,
                             const Bindings& bindings) {
  if (Mismatch nobody = expect_running_member(world)) return nobody;
  NodeId first;
  Mismatch difference;
  for_each_running_node(world, [&](NodeId node) {
    const auto raft = world.raft(node);
    if (!world.members().has(node)) return;
    if (!raft) {
      difference = fmt::format("{} has not recovered its log", bindings.print(node));
    } else if (first.nobody()) {
      first = node;
    } else if (terms_of(*raft->log) != terms_of(*world.raft(first)->log)) {
      difference =
          fmt::format("the logs of {} and {} differ", bindings.print(first), bindings.print(node));
    }
  });
  if (expectation.number == 1) return difference;
  return difference ? Mismatch{}
                    : Mismatch{"the logs of all nodes are equal, expected a difference"};
}

Mismatch term_max_mismatch(const ScenarioExpectation& expectation, const World& world,
                           const Bindings& bindings) {
  Mismatch first_mismatch = expect_running_member(world);
  for_each_running_node(world, [&](NodeId node) {
    const auto raft = world.raft(node);
    if (!raft || raft->term.value <= expectation.number) return;
    first_mismatch = fmt::format("{} is in term {}, expected {} at most", bindings.print(node),
                                 raft->term.value, expectation.number);
  });
  return first_mismatch;
}

Mismatch expect_count_at_most(std::string_view label, u64 found, u64 maximum) {
  if (found <= maximum) return std::nullopt;
  return fmt::format("{} {} times, expected {} at most", label, found, maximum);
}

Mismatch count_mismatch(const ScenarioExpectation& expectation, const RunEventCounts& event_counts,
                        const Bindings& bindings) {
  const NodeId node = targets_one_node(expectation) ? bindings.node(expectation.node) : NodeId{};
  const u64 found = event_counts.count(expectation.word, node);
  const std::string label = expectation.word + (node.nobody() ? "" : " at " + bindings.print(node));
  if (expectation.subject == ExpectationKind::events_max ||
      expectation.subject == ExpectationKind::events_max_at) {
    return expect_count_at_most(label, found, expectation.number);
  }
  if (found >= expectation.number) return std::nullopt;
  return fmt::format("{} {} times, expected {} at least", label, found, expectation.number);
}

bool names_current_leader(const ScenarioExpectation& expectation, const Bindings& bindings) {
  bool found = false;
  for_each_expected_ref(expectation, [&](const NodeRef& ref) {
    found = found || bindings.means_current_leader(ref);
  });
  return found;
}

}  // namespace

void Bindings::bind_node(std::string_view name, NodeId node) {
  std::erase_if(nodes_, [&](const auto& named) { return named.first == name; });
  nodes_.emplace_back(name, node);  // print() relies on the newest name being last.
}

bool Bindings::means_current_leader(const NodeRef& reference) const {
  return reference.name == kLeaderName &&
         std::ranges::count(nodes_, reference.name, &decltype(nodes_)::value_type::first) == 0;
}

NodeId Bindings::node(const NodeRef& reference) const {
  if (reference.number != 0) return NodeId{reference.number};
  const auto found =
      std::ranges::find(nodes_, reference.name, &decltype(nodes_)::value_type::first);
  if (found != nodes_.end()) return found->second;
  if (reference.name == kLeaderName) return current_leader_;
  const auto number = parse_node_id(reference.name);
  SNOWFLK_ASSERT(number.has_value());
  return node_shown_as(*number);
}

OperationId Bindings::reply(std::string_view name) const {
  const auto found = replies_.find(name);
  SNOWFLK_ASSERT(found != replies_.end());
  return found->second;
}

std::string Bindings::print(NodeId node) const {
  const auto latest = nodes_ | std::views::reverse;
  const auto found = std::ranges::find(latest, node, &decltype(nodes_)::value_type::second);
  const bool named = found != latest.end() && found->first != node_name(node);
  return named ? fmt::format("{} ({})", node_name(node), found->first) : node_name(node);
}

std::string_view role_of(const World& world, NodeId node) {
  const node::Phase phase = world.host(node).node->phase();
  if (!world.is_up(node)) return phase == node::Phase::refusing ? "refusing" : "down";
  if (world.is_paused(node)) return "paused";
  if (phase == node::Phase::refusing) return "refusing";
  if (phase == node::Phase::waiting) return "waiting";
  const auto raft = world.raft(node);
  return !raft ? "booting" : raft::name_of(raft->role);
}

std::optional<Scalar> stored_value(const World& world, NodeId node, std::string_view key) {
  return world.host(node).description().value_of(world.host(node).disk, key);
}

std::optional<std::string> expectation_failure(const ScenarioExpectation& expectation,
                                               const World& world,
                                               const RunEventCounts& event_counts,
                                               const Bindings& bindings) {
  if (names_current_leader(expectation, bindings)) {
    if (world.leader().nobody()) return std::string{kNoLeaderMessage};
    Bindings with_leader = bindings;
    with_leader.bind_node(kLeaderName, world.leader());
    return expectation_failure(expectation, world, event_counts, with_leader);
  }
  switch (expectation.subject) {
    case ExpectationKind::role:
    case ExpectationKind::role_not:
    case ExpectationKind::term:
    case ExpectationKind::term_min:
    case ExpectationKind::vote:
    case ExpectationKind::follows:
    case ExpectationKind::log:
    case ExpectationKind::first_index:
    case ExpectationKind::last_index:
    case ExpectationKind::commit:
    case ExpectationKind::commit_min:
    case ExpectationKind::commit_max:
    case ExpectationKind::applied:
    case ExpectationKind::state_at:
    case ExpectationKind::value_at: return node_mismatch(expectation, world, bindings);
    case ExpectationKind::state:
    case ExpectationKind::value: return values_mismatch(expectation, world, bindings);
    case ExpectationKind::voters:
    case ExpectationKind::joint:
    case ExpectationKind::members: return members_mismatch(expectation, world, bindings);
    case ExpectationKind::leases: return leases_mismatch(expectation, world);
    case ExpectationKind::reply:
    case ExpectationKind::outcome: return proposal_mismatch(expectation, world, bindings);
    case ExpectationKind::leader: return leader_mismatch(expectation, world, bindings);
    case ExpectationKind::leaders: return leaders_mismatch(expectation, world, bindings);
    case ExpectationKind::logs_equal: return logs_equal_mismatch(expectation, world, bindings);
    case ExpectationKind::term_max:
      return targets_one_node(expectation) ? node_mismatch(expectation, world, bindings)
                                           : term_max_mismatch(expectation, world, bindings);
    case ExpectationKind::leaders_per_term_max: {
      const RunEventCounts::TermLeaders worst_term = event_counts.term_with_most_leaders();
      if (worst_term.leaders <= expectation.number) return std::nullopt;
      return fmt::format("term {} had {} leaders, expected {} at most", worst_term.term.value,
                         worst_term.leaders, expectation.number);
    }
    case ExpectationKind::elections_max:
      return expect_count_at_most("nodes started an election",
                                  event_counts.count("election_started"), expectation.number);
    case ExpectationKind::leaderships_max:
      return expect_count_at_most("nodes became leader", event_counts.count("became_leader"),
                                  expectation.number);
    case ExpectationKind::events_min_at:
    case ExpectationKind::events_max_at:
    case ExpectationKind::events_min:
    case ExpectationKind::events_max: return count_mismatch(expectation, event_counts, bindings);
  }
  SNOWFLK_ASSERT(false);
  return std::nullopt;
}

}  // namespace snowflk::sim::scenario
