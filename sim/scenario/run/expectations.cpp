#include "sim/scenario/run/expectations.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "sim/scenario/run/expected_value.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim::scenario {
namespace {

std::string node_or_nobody(NodeId node) {
  return node.nobody() ? "nobody" : fmt::format("n{}", node.value);
}

using Mismatch = std::optional<std::string>;

std::string print(const Scalar& value) { return value ? json_text(*value) : "nil"; }

Mismatch less(std::string_view what, u64 least, u64 found) {
  if (found >= least) return std::nullopt;
  return fmt::format("{} is {}, expected {} or more", what, found, least);
}

Mismatch more(std::string_view what, u64 most, u64 found) {
  if (found <= most) return std::nullopt;
  return fmt::format("{} is {}, expected {} or less", what, found, most);
}

Mismatch unequal(std::string_view what, u64 expected, u64 found) {
  if (expected == found) return std::nullopt;
  return fmt::format("{} is {}, expected {}", what, found, expected);
}

std::vector<u64> terms_of(const raft::Log& log) {
  std::vector<u64> terms;
  for (LogIndex index{1}; index <= log.last_index(); index = index.next()) {
    terms.push_back(log.term_at(index).value);
  }
  return terms;
}

/// Resolves the expectation's `other` node; 0 means no node.
NodeId other_of(const ScenarioExpectation& claim, const Bindings& bindings) {
  const bool nobody = claim.other.number == 0 && claim.other.name.empty();
  return nobody ? NodeId{} : bindings.node(claim.other);
}

bool names_a_node(const ScenarioExpectation& claim) {
  return claim.node.number != 0 || !claim.node.name.empty();
}

/// Checks an expectation about one node's Raft state.
Mismatch raft_state_mismatch(const ScenarioExpectation& claim, const RaftView& raft,
                             const std::string& who, const Bindings& bindings) {
  if (claim.subject == Subject::log) {
    const std::vector<u64> found = terms_of(*raft.log);
    if (found == claim.terms) return std::nullopt;
    return fmt::format("the log of {} has the terms [{}], expected [{}]", who,
                       fmt::join(found, " "), fmt::join(claim.terms, " "));
  }
  const NodeId expected = other_of(claim, bindings);
  if (claim.subject == Subject::follows) {
    const NodeId found = raft.role == raft::Role::leader ? NodeId{} : raft.leader;
    if (expected == found) return std::nullopt;
    return fmt::format("{} follows {}, expected {}", who, node_or_nobody(found),
                       node_or_nobody(expected));
  }
  if (claim.subject == Subject::vote) {
    if (expected == raft.vote) return std::nullopt;
    return fmt::format("the vote of {} in term {} went to {}, expected {}", who, raft.term.value,
                       node_or_nobody(raft.vote), node_or_nobody(expected));
  }
  const struct Comparison {
    Subject subject;
    std::string_view name;
    u64 found;
    Mismatch (*compare)(std::string_view what, u64 expected, u64 found);
  } comparisons[] = {{Subject::term, "term", raft.term.value, unequal},
                     {Subject::term_min, "term", raft.term.value, less},
                     {Subject::term_max, "term", raft.term.value, more},
                     {Subject::first_index, "first index", raft.log->first_index().value, unequal},
                     {Subject::last_index, "last index", raft.log->last_index().value, unequal},
                     {Subject::commit, "commit index", raft.commit.value, unequal},
                     {Subject::commit_min, "commit index", raft.commit.value, less},
                     {Subject::commit_max, "commit index", raft.commit.value, more}};
  const auto* row = std::ranges::find(comparisons, claim.subject, &Comparison::subject);
  SNOWFLK_ASSERT(row != std::end(comparisons));
  return row->compare(fmt::format("the {} of {}", row->name, who), claim.number, row->found);
}

Mismatch field_mismatch(const ScenarioExpectation& claim, const SimNode& node,
                        const std::string& who) {
  constexpr std::size_t kShownBytes = 200;
  if (node.raft() == nullptr) return fmt::format("{} has not recovered its directory", who);
  std::vector<std::string> shown;  // alternating field names and values
  node.typed_state()->show(shown);
  for (std::size_t at = 0; at + 1 < shown.size(); at += 2) {
    if (shown[at] != claim.word) continue;
    if (encoded_field_matches(claim.expected, shown[at + 1])) return std::nullopt;
    return fmt::format("{} has {} in the field {}, expected {}", who,
                       shown[at + 1].substr(0, kShownBytes), claim.word, json_of(claim.expected));
  }
  return fmt::format("the state of {} has no field {}", who, claim.word);
}

/// Checks the expected value of a key or of a state field.
Mismatch value_mismatch(const ScenarioExpectation& claim, const World& world, NodeId node,
                        const Bindings& bindings) {
  if (claim.subject == Subject::state || claim.subject == Subject::state_at) {
    return field_mismatch(claim, *world.host(node).node, bindings.print(node));
  }
  const auto found = stored_value(world, node, claim.word);
  if (!found) {
    return fmt::format("the value of {} on {} is not readable", claim.word, bindings.print(node));
  }
  if (*found == claim.value) return std::nullopt;
  return fmt::format("{} has {} for key {}, expected {}", bindings.print(node), print(*found),
                     claim.word, print(claim.value));
}

Mismatch node_mismatch(const ScenarioExpectation& claim, const World& world,
                       const Bindings& bindings) {
  const NodeId node = bindings.node(claim.node);
  const std::string who = bindings.print(node);
  if (claim.subject == Subject::role || claim.subject == Subject::role_not) {
    const std::string_view found = role_of(world, node);
    const bool wanted = claim.subject == Subject::role;
    const bool listed = std::ranges::find(claim.words, found) != claim.words.end();
    if (listed == wanted) return std::nullopt;
    if (!wanted) {
      return fmt::format("{} is {}, expected none of: {}", who, found,
                         fmt::join(claim.words, ", "));
    }
    return fmt::format("{} is {}, expected {}", who, found, fmt::join(claim.words, " or "));
  }
  if (claim.subject == Subject::value_at || claim.subject == Subject::state_at) {
    return value_mismatch(claim, world, node, bindings);
  }
  if (claim.subject == Subject::applied) {
    return unequal(fmt::format("the applied index of {}", who), claim.number,
                   world.host(node).node->applied_index().value);
  }
  const auto raft = world.raft(node);
  if (!raft) return fmt::format("{} has not recovered its directory", who);
  return raft_state_mismatch(claim, *raft, who, bindings);
}

template <class Visit>
void for_each_up(const World& world, Visit visit) {
  for (const NodeId node : world.nodes()) {
    if (world.is_up(node)) visit(node);
  }
}

Mismatch values_mismatch(const ScenarioExpectation& claim, const World& world,
                         const Bindings& bindings) {
  Mismatch wrong;
  for_each_up(world, [&](NodeId node) {
    if (!wrong && world.members().has(node)) wrong = value_mismatch(claim, world, node, bindings);
  });
  return wrong;
}

Mismatch members_mismatch(const ScenarioExpectation& claim, const World& world,
                          const Bindings& bindings) {
  const NodeId id = bindings.node(claim.node);
  const SimNode& node = *world.host(id).node;
  if (!world.is_up(id) || node.raft() == nullptr) {
    return fmt::format("{} does not run", bindings.print(id));
  }
  const std::string found =
      node.status().is_removed ? "removed" : sim::text_of(node.raft()->configuration());
  const auto unless = [&](bool holds, const std::string& expected) -> Mismatch {
    if (holds) return std::nullopt;
    return fmt::format("{} has \"{}\", expected {}", bindings.print(id), found, expected);
  };
  if (claim.subject == Subject::members) return unless(found == claim.text, '"' + claim.text + '"');
  if (claim.subject == Subject::joint) {
    return unless(node.raft()->configuration().is_joint() == (claim.number == 1),
                  claim.number == 1 ? "a joint configuration" : "no joint configuration");
  }
  std::set<u32> expected;
  std::set<u32> voters;
  for (const NodeRef& voter : claim.nodes) expected.insert(bindings.node(voter).value);
  for (const raft::Member& member : node.raft()->configuration().members()) {
    if (member.is_voter) voters.insert(member.id.value);
  }
  return unless(voters == expected, fmt::format("the voters [{}]", fmt::join(expected, ", ")));
}

Mismatch leases_mismatch(const ScenarioExpectation& claim, const World& world) {
  u64 leases = 0;
  for_each_up(world, [&](NodeId node) {
    const raft::Raft* raft = world.host(node).node->raft();
    if (raft != nullptr && raft->has_lease(world.host(node).clock.monotonic(world.now()))) {
      leases += 1;
    }
  });
  if (leases == claim.number) return std::nullopt;
  return fmt::format("{} nodes have a lease, expected {}", leases, claim.number);
}

Mismatch broken_reply(const ScenarioExpectation& claim, const World& world,
                      const Bindings& bindings) {
  const Operation& operation = world.history().operation(bindings.reply(claim.word));
  if (claim.subject == Subject::outcome) {
    if (name_of(operation.outcome) == claim.text) return std::nullopt;
    return fmt::format("the outcome of \"{}\" is {}, expected {}", claim.word,
                       name_of(operation.outcome), claim.text);
  }
  if (operation.outcome != Outcome::ok) {
    return fmt::format("\"{}\" is {}, expected the reply {}", claim.word,
                       name_of(operation.outcome), print(claim.expected));
  }
  const bool of_type = kv::service_of(world.options().type).type() != nullptr;
  const auto found = reply_mismatch(claim.expected, world.history().reply(operation), of_type);
  if (!found) return std::nullopt;
  return fmt::format("\"{}\" was answered {}, expected {}", claim.word, *found,
                     print(claim.expected));
}

Mismatch leader_mismatch(const ScenarioExpectation& claim, const World& world,
                         const Bindings& bindings) {
  const NodeId expected = other_of(claim, bindings);
  const NodeId found = world.leader();
  if (found == expected) return std::nullopt;
  return fmt::format("{} leads, expected {}", found.nobody() ? "nobody" : bindings.print(found),
                     expected.nobody() ? "nobody" : bindings.print(expected));
}

Mismatch leaders_mismatch(const ScenarioExpectation& claim, const World& world,
                          const Bindings& bindings) {
  std::vector<std::string> found;
  for (const NodeId node : world.nodes()) {
    if (role_of(world, node) == "leader") found.push_back(bindings.print(node));
  }
  if (found.size() == claim.number) return std::nullopt;
  return fmt::format("{} {}{}{}, expected {}", found.size(),
                     found.size() == 1 ? "node leads" : "nodes lead", found.empty() ? "" : ": ",
                     fmt::join(found, ", "), claim.number);
}

Mismatch logs_equal_mismatch(const ScenarioExpectation& claim, const World& world,
                             const Bindings& bindings) {
  NodeId first;
  Mismatch difference;
  for_each_up(world, [&](NodeId node) {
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
  if (claim.number == 1) return difference;
  return difference ? Mismatch{}
                    : Mismatch{"the logs of all nodes are equal, expected a difference"};
}

Mismatch term_max_mismatch(const ScenarioExpectation& claim, const World& world,
                           const Bindings& bindings) {
  Mismatch wrong;
  for_each_up(world, [&](NodeId node) {
    const auto raft = world.raft(node);
    if (!raft || raft->term.value <= claim.number) return;
    wrong = fmt::format("{} is in term {}, expected {} at most", bindings.print(node),
                        raft->term.value, claim.number);
  });
  return wrong;
}

Mismatch above(std::string_view what, u64 found, u64 most) {
  if (found <= most) return std::nullopt;
  return fmt::format("{} {} times, expected {} at most", what, found, most);
}

Mismatch count_mismatch(const ScenarioExpectation& claim, const Tally& tally,
                        const Bindings& bindings) {
  const NodeId node = names_a_node(claim) ? bindings.node(claim.node) : NodeId{};
  const u64 found = tally.count(claim.word, node);
  const std::string what = claim.word + (node.nobody() ? "" : " at " + bindings.print(node));
  if (claim.subject == Subject::events_max || claim.subject == Subject::events_max_at) {
    return above(what, found, claim.number);
  }
  if (found >= claim.number) return std::nullopt;
  return fmt::format("{} {} times, expected {} at least", what, found, claim.number);
}

}  // namespace

void Bindings::name_node(std::string_view name, NodeId node) {
  std::erase_if(nodes_, [&](const auto& named) { return named.first == name; });
  nodes_.emplace_back(name, node);  // print() relies on the newest name being last.
}

NodeId Bindings::node(const NodeRef& reference) const {
  if (reference.number != 0) return NodeId{reference.number};
  const auto found =
      std::ranges::find(nodes_, reference.name, &decltype(nodes_)::value_type::first);
  SNOWFLK_ASSERT(found != nodes_.end());
  return found->second;
}

OperationId Bindings::reply(std::string_view name) const {
  const auto found = replies_.find(name);
  SNOWFLK_ASSERT(found != replies_.end());
  return found->second;
}

std::string Bindings::print(NodeId node) const {
  const auto latest = nodes_ | std::views::reverse;
  const auto found = std::ranges::find(latest, node, &decltype(nodes_)::value_type::second);
  const bool named = found != latest.end() && found->first != fmt::format("n{}", node.value);
  return named ? fmt::format("n{} ({})", node.value, found->first) : fmt::format("n{}", node.value);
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
  return world.host(node).node->value_of(world.host(node).disk, key);
}

std::optional<std::string> broken(const ScenarioExpectation& claim, const World& world,
                                  const Tally& tally, const Bindings& bindings) {
  switch (claim.subject) {
    case Subject::role:
    case Subject::role_not:
    case Subject::term:
    case Subject::term_min:
    case Subject::vote:
    case Subject::follows:
    case Subject::log:
    case Subject::first_index:
    case Subject::last_index:
    case Subject::commit:
    case Subject::commit_min:
    case Subject::commit_max:
    case Subject::applied:
    case Subject::state_at:
    case Subject::value_at: return node_mismatch(claim, world, bindings);
    case Subject::state:
    case Subject::value: return values_mismatch(claim, world, bindings);
    case Subject::voters:
    case Subject::joint:
    case Subject::members: return members_mismatch(claim, world, bindings);
    case Subject::leases: return leases_mismatch(claim, world);
    case Subject::reply:
    case Subject::outcome: return broken_reply(claim, world, bindings);
    case Subject::leader: return leader_mismatch(claim, world, bindings);
    case Subject::leaders: return leaders_mismatch(claim, world, bindings);
    case Subject::logs_equal: return logs_equal_mismatch(claim, world, bindings);
    case Subject::term_max:
      return names_a_node(claim) ? node_mismatch(claim, world, bindings)
                                 : term_max_mismatch(claim, world, bindings);
    case Subject::leaders_per_term_max: {
      const Tally::TermLeaders crowd = tally.term_with_most_leaders();
      if (crowd.leaders <= claim.number) return std::nullopt;
      return fmt::format("term {} had {} leaders, expected {} at most", crowd.term.value,
                         crowd.leaders, claim.number);
    }
    case Subject::elections_max:
      return above("nodes stood for election", tally.count("election_started"), claim.number);
    case Subject::leaderships_max:
      return above("nodes became leader", tally.count("became_leader"), claim.number);
    case Subject::events_min_at:
    case Subject::events_max_at:
    case Subject::events_min:
    case Subject::events_max: return count_mismatch(claim, tally, bindings);
  }
  SNOWFLK_ASSERT(false);
  return std::nullopt;
}

}  // namespace snowflk::sim::scenario
