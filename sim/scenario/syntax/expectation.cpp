#include "sim/scenario/syntax/expectation.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"
#include "sim/scenario/syntax/shapes.hpp"

namespace snowflk::sim::scenario {
namespace {

ObjectSchema event_counts_schema() {
  ObjectSchema form{.name = "a list of events", .keys = {}};
  for (const std::string_view word : countable_event_names()) {
    form.keys.push_back(Key{.name = word,
                            .shape = kNumberShape,
                            .help_text = "The number of times that this event occurred"});
  }
  return form;
}

struct ExpectationKindSpec {
  ExpectationKind subject = ExpectationKind::role;
  std::string_view name;
  ValueShape shape;
  std::string_view description;
};

std::span<const ExpectationKindSpec> expectation_kind_specs() {
  using enum ExpectationKind;
  static const ObjectSchema kEventSchema = event_counts_schema();
  static constexpr ValueShape kEventCountsShape = object_shape(kEventSchema);
  static constexpr ValueShape kEventCountsByNodeShape{.kind = Kind::by_node,
                                                      .element = &kEventCountsShape};
  static constexpr auto kSpecs = std::to_array<ExpectationKindSpec>({
      {role, "role", kRolesByNodeShape,
       "The role or state of each given node; a list accepts any of its items"},
      {role_not, "role_not", kRolesByNodeShape,
       "The roles or states that each given node must not have"},
      {term, "term", kNumberByNodeShape, "The current term of each given node"},
      {term_min, "term_min", kNumberByNodeShape, "The minimum current term of each node"},
      {vote, "vote", kVoteByNodeShape,
       "The node that each given node voted for in its current term; 0: none"},
      {follows, "follows", kVoteByNodeShape,
       "The leader that each given node follows; 0 if it knows none or is the leader"},
      {members, "members", kTextByNodeShape,
       "The configuration of each given node: \"voters n1 n2 n4 (joint with n1 n2 n3), "
       "learners n5\", or \"removed\""},
      {voters, "voters", kNodeListByNodeShape,
       "The voters in each given node's configuration; for a joint configuration, the new voters"},
      {joint, "joint", kFlagByNodeShape, "Whether the configuration of each given node is joint"},
      {leases, "leases", kNumberShape, "How many nodes have a lease now"},
      {log, "log", kLogByNodeShape, "The terms of all entries of each given node, from index 1 on"},
      {first_index, "first_index", kNumberByNodeShape,
       "The index at which the log of each given node begins"},
      {last_index, "last_index", kNumberByNodeShape, "The last log index of each given node"},
      {commit, "commit", kNumberByNodeShape, "The commit index of each given node"},
      {commit_min, "commit_min", kNumberByNodeShape, "The minimum commit index of each node"},
      {commit_max, "commit_max", kNumberByNodeShape, "The maximum commit index of each node"},
      {applied, "applied", kNumberByNodeShape,
       "The index of the last entry that each given node has applied"},
      {value, "value", kValuesShape,
       "The value of each of these keys on every node that is up; null: none"},
      {value_at, "value_at", kValuesByNodeShape,
       "The values of keys on each given node; null: none"},
      {state, "state", kFieldsShape,
       "Field values of a user-defined state machine, on every member that is up"},
      {state_at, "state_at", kFieldsByNodeShape,
       "Field values of a user-defined state machine on each given node"},
      {reply, "reply", kRepliesShape,
       "The reply to each of these proposals; null: nil; a list or an object: all its elements "
       "or fields"},
      {outcome, "outcome", kOutcomesShape,
       "The outcome of each of these proposals (named client requests)"},
      {leader, "leader", kNodeOrNoneShape,
       "The leader of the latest term that has one; 0: no node leads"},
      {leaders, "leaders", kNumberShape, "How many nodes are leaders now, in any term"},
      {logs_equal, "logs_equal", kBooleanShape,
       "Whether all members that are up have the same log"},
      {term_max, "term_max", kGlobalOrPerNodeNumberShape,
       "The maximum term, for all nodes or for the given ones"},
      {leaders_per_term_max, "leaders_per_term_max", kNumberShape,
       "The maximum number of leaders in any one term"},
      {elections_max, "elections_max", kNumberShape,
       "The maximum number of elections started so far, across all nodes"},
      {leaderships_max, "leaderships_max", kNumberShape,
       "The maximum number of elections won so far"},
      {events_min, "events_min", kEventCountsShape,
       "The minimum count of each of these events, across all nodes"},
      {events_max, "events_max", kEventCountsShape,
       "The maximum count of each of these events, across all nodes"},
      {events_min_at, "events_min_at", kEventCountsByNodeShape,
       "The minimum count of each of these events at each given node"},
      {events_max_at, "events_max_at", kEventCountsByNodeShape,
       "The maximum count of each of these events at each given node"},
  });
  return kSpecs;
}

void read_expected(const Value& value, const ValueShape& shape, ScenarioExpectation& parsed) {
  if (shape.kind == Kind::integer) parsed.number = static_cast<u64>(value.integer);
  if (shape.kind == Kind::boolean) parsed.number = u64{value.boolean};
  if (shape.kind == Kind::text || shape.kind == Kind::word) parsed.text = value.text;
  if (shape.kind == Kind::voter) parsed.other = node_ref(value);
  if (shape.kind == Kind::scalar) parsed.value = scalar(value);
  if (shape.kind == Kind::any) parsed.expected = value;
  if (shape.element == nullptr) return;
  for (const Value* item : items_of(&value)) {
    const Kind kind = shape.element->kind;
    if (kind == Kind::word) parsed.words.push_back(item->text);
    if (kind == Kind::node) parsed.nodes.push_back(node_ref(*item));
    if (kind == Kind::integer) parsed.terms.push_back(static_cast<u64>(item->integer));
  }
}

/// Adds an expectation for each leaf of `value`. The enclosing keys set its `node` and `word`.
void add_leaf_expectations(const Value& value, const ValueShape& shape, ScenarioExpectation parsed,
                           std::vector<ScenarioExpectation>& expectations) {
  parsed.line = value.line;
  if (value.kind != ValueKind::object || shape.kind == Kind::scalar || shape.kind == Kind::any) {
    read_expected(value, shape.kind == Kind::all_or_by_node ? *shape.element : shape, parsed);
    expectations.push_back(std::move(parsed));
    return;
  }
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    const std::string& key = value.keys[at];
    ScenarioExpectation member = parsed;
    member.path += "." + key;
    if (shape.kind == Kind::by_node || shape.kind == Kind::all_or_by_node) {
      member.node = node_ref(key);
    } else {
      member.word = key;
    }
    const ValueShape& inner = shape.kind == Kind::form ? kNumberShape : *shape.element;
    add_leaf_expectations(value.items[at], inner, std::move(member), expectations);
  }
}

}  // namespace

std::string_view name_of(ExpectationKind subject) {
  const auto spec =
      std::ranges::find(expectation_kind_specs(), subject, &ExpectationKindSpec::subject);
  SNOWFLK_ASSERT(spec != expectation_kind_specs().end());
  return spec->name;
}

const ObjectSchema& expect_schema() {
  static const ObjectSchema kSchema = [] {
    ObjectSchema form{.name = "an expectation", .keys = {}};
    for (const ExpectationKindSpec& spec : expectation_kind_specs()) {
      form.keys.push_back(
          Key{.name = spec.name, .shape = spec.shape, .help_text = spec.description});
    }
    return form;
  }();
  return kSchema;
}

std::vector<ScenarioExpectation> parse_expectations(const Value& expectation,
                                                    const std::string& path) {
  std::vector<ScenarioExpectation> expectations;
  for (std::size_t at = 0; at < expectation.items.size(); ++at) {
    const auto spec = std::ranges::find(expectation_kind_specs(), expectation.keys[at],
                                        &ExpectationKindSpec::name);
    SNOWFLK_ASSERT(spec != expectation_kind_specs().end());
    ScenarioExpectation parsed;
    parsed.subject = spec->subject;
    parsed.path = path + "." + expectation.keys[at];
    add_leaf_expectations(expectation.items[at], spec->shape, std::move(parsed), expectations);
  }
  return expectations;
}

}  // namespace snowflk::sim::scenario
