#include "sim/scenario/file/forms.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/base/quantity.hpp"
#include "core/io/events.hpp"
#include "sim/base/modes.hpp"
#include "sim/base/random.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/syntax/words.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

// The option keys are derived from the struct fields in sim/base/options.hpp.

template <class Member>
constexpr ValueShape shape_of(std::string_view field) {
  // Repeats the ranges that invalid() enforces, so that the JSON Schema includes them.
  if (field == "clients") return integer_shape(0, 64);
  if (field == "keys") return integer_shape(1, 100'000);
  if (field == "pipeline") return integer_shape(1, 1000);
  if (field == "long_value_bytes") return integer_shape(0, 1'000'000);
  if (field == "value_bytes") return integer_shape(0, 60'000);
  for (const BoundRow& spec : kBoundRows) {
    if (field != spec.field.name) continue;
    return integer_shape(static_cast<i64>(spec.least), static_cast<i64>(spec.most));
  }
  if constexpr (std::is_same_v<Member, Duration>) return kDurationShape;
  if constexpr (std::is_same_v<Member, bool>) return kBooleanShape;
  if (field.ends_with("_ppm")) return kFractionShape;
  return kNumberShape;
}

template <class Member>
std::string format_default(std::string_view field, const Member& member) {
  if constexpr (std::is_same_v<Member, Duration>) {
    return snowflk::print(member);
  } else if constexpr (std::is_same_v<Member, bool>) {
    return member ? "true" : "false";
  } else {
    // All defaults are whole percents.
    if (field.ends_with("_ppm")) return fmt::format("{}%", member / 10'000);
    return fmt::format("{}", member);
  }
}

template <class Options>
ObjectSchema options_schema(const Options& defaults) {
  ObjectSchema form{.name = Options::kName, .keys = {}};
  const auto add = [&]<class Member>(const Field<Options, Member>& field) {
    form.keys.push_back(Key{.name = key_of_field(field.name),
                            .shape = shape_of<Member>(field.name),
                            .help_text = field.help,
                            .default_value = format_default(field.name, defaults.*field.member)});
  };
  apply_to_fields<Options>([&](const auto&... field) { (add(field), ...); });
  return form;
}

/// The schema of an option group. REQUIRES: all calls for one group pass the same defaults.
template <class Options>
ValueShape options_shape(const Options& defaults = {}) {
  static const ObjectSchema kSchema = options_schema(defaults);
  return object_shape(kSchema);
}

const ObjectSchema& start_schema() {
  static const ObjectSchema kSchema{
      .name = "a starting state",
      .keys = {
          {"term", kNumberShape, "The current term; the term of the last entry by default"},
          {"vote", kNodeOrNoneShape,
           "The node that this node voted for in its current term; 0: none"},
          {"log", kTermListShape,
           "The terms of the node's log entries from index 1 on; each entry sets key x to its own "
           "index"},
          {"members", kTextsByNameShape,
           "The log's configuration entries, by index: {\"2\": \"voters n1 n2, learners n3\"}"},
          {"learners", kNodeListShape,
           "Entry 1 is a configuration in which these nodes are learners, and all others voters"},
          {"commit", kNumberShape,
           "The node's commit index; by default the \"snapshot\" index, else 1 if \"learners\" is "
           "set, else 0"},
          {"snapshot", kPositiveIntegerShape,
           "The log is compacted up to this index, and a snapshot covers all committed entries. "
           "This needs node.compacts_on_request"}}};
  return kSchema;
}

const ObjectSchema& crash_point_schema() {
  static const ObjectSchema kSchema{
      .name = "a crash point",
      .keys = {{"event", kPositiveIntegerShape,
                "The number of the event during which the node crashes", true},
               {"node", integer_shape(1, kHostsMax), "The node that crashes", true},
               {"at", word_shape(crash_trigger_names()),
                "The node crashes right before or after this kind of I/O action (effect)", true},
               {"nth", kPositiveIntegerShape,
                "Crash at the nth such I/O action within the event; 1 by default"},
               {"keep", kDigitsShape,
                "Cuts the power and selects the unsynced data that survives, as in a \"power_cut\" "
                "step; by default only the process crashes"}}};
  return kSchema;
}

const ObjectSchema& fork_schema() {
  constexpr ValueShape kNumberShape{.kind = Kind::integer, .low = 0, .high = UINT32_MAX};
  static const ObjectSchema kSchema{
      .name = "a fork",
      .keys = {{"event", kNumberShape, "The run is reseeded after this many events", true},
               {"seed", kNumberShape, "The new random seed", true},
               {"fault_at", integer_shape(1, kHostsMax),
                "A random fault then targets this node, if it exists"}}};
  return kSchema;
}

const ObjectSchema& priorities_schema() {
  static const ObjectSchema kSchema{
      .name = "priorities",
      .keys = {
          {"depth", integer_shape(1, kPriorityDepthMax),
           "The PCT (probabilistic concurrency testing) depth: the number of priority changes plus "
           "one",
           true},
          {"steps", kPositiveIntegerShape,
           "Number of events, from the start of the run, that are scheduled by priority", true},
          {"window", kDurationShape,
           "An event may overtake the earliest pending event if it is due at most this much later",
           true}}};
  return kSchema;
}

std::vector<Key> with_scope_keys(std::vector<Key> keys) {
  const std::vector<Key> scope{
      {"program", kTextShape,
       "The command line of the node program under test. It is run only if passed with --node, "
       "--maelstrom or --server"},
      {"maelstrom_faults", kTextShape,
       "Marks the program as a Maelstrom node, and lists its faults. They replace the defaults, "
       "--faults and --no-faults"},
      {"program_options", kTextShape,
       "The options that define the test of a Maelstrom node. The command line must have them too"},
      {"nodes_min", integer_shape(1, kHostsMax),
       "The smallest cluster that a swarm or shrinking may produce in protocol mode"},
      {"nodes_max", integer_shape(1, kHostsMax),
       "The largest cluster that a swarm generates in protocol mode"},
      {"stage", word_shape(kStageNames),
       "Which implementation stage of a user's Raft to test; everything by default"},
      {"waive", ValueShape{.kind = Kind::list, .element = &kTextShape},
       "Ignore violations of these properties in a user's Raft"},
      {"time_scale", kDurationShape,
       "The longest timeout of a user's nodes. Randomly generated durations and the timeouts of "
       "liveness checks are scaled to it; durations in this file are not. 150ms by default"},
      {"expects_unavailability", kBooleanShape,
       "The cluster is expected to be unavailable, so unanswered requests cause no warning or "
       "inconclusive result"},
  };
  keys.insert(std::ranges::find(keys, "manual", &Key::name), scope.begin(), scope.end());
  return keys;
}

/// Appends the keys that the searches write, and those that say how a run must end.
std::vector<Key> with_outcome_keys(std::vector<Key> keys) {
  static const ValueShape kForkShape = object_shape(fork_schema());
  const std::vector<Key> outcome_keys{
      {"crash_point", object_shape(crash_point_schema()),
       "The point at which a node crashes. Then the script ends, and the cluster must "
       "converge. Written by sim explore"},
      {"forks", ValueShape{.kind = Kind::list, .element = &kForkShape},
       "The points at which the run gets a new random seed, sorted by event number. Written by "
       "sim explore"},
      {"priorities", object_shape(priorities_schema()),
       "Schedule events by random priority (PCT) instead of by time. Written by sim explore"},
      {"expect", object_shape(expect_schema()), "Expectations checked at the end of the run"},
      {"verdict", word_shape(kVerdictWords),
       "How every run must end; pass by default. Any other verdict makes a negative test: a "
       "run that ends otherwise fails"},
      {"property", kTextShape,
       "The property that every run must violate, if the verdict is not pass"},
      {"inconclusive", kTextShape,
       "Why a run of the file's seed is inconclusive even if it finds no violation. Written by "
       "sim migrate"},
  };
  keys.insert(keys.end(), outcome_keys.begin(), outcome_keys.end());
  return keys;
}

}  // namespace

const ObjectSchema& scenario_schema() {
  static const ValueShape kStartShape = object_shape(start_schema());
  static const ValueShape kStepShape = object_shape(step_schema());
  static const ObjectSchema kSchema{
      .name = "a scenario",
      .keys = with_scope_keys(with_outcome_keys({
          {"$schema", kTextShape, "The path of docs/scenario.schema.json, for editors"},
          {"format", integer_shape(kScenarioFormat, kScenarioFormat),
           "The version of the file format. A file without it is migrated when it is loaded"},
          {"story", kTextShape, "A short description of what the scenario tests", true},
          {"nodes", integer_shape(1, kHostsMax), "The number of nodes; 3 by default"},
          {"seed", integer_shape(0, INT64_MAX),
           "The seed when the command line gives none; 1 by default"},
          {"swarm", kBooleanShape,
           "Generate from the seed all options that this file does not set (swarm testing)"},
          {"mode", word_shape(kModeNames),
           "What a swarm generates: mild faults in small clusters (lite); all faults that a "
           "cluster must recover from (swarm, the default); or more, checking only safety "
           "(beyond). With protocol, the nodes run only Raft, even without a swarm"},
          {"manual", kManualKindsShape,
           "Manual scheduling: events of these kinds happen only when a script step triggers them"},
          {"recorded", kBooleanShape,
           "The script is a recorded schedule. After each step, all unscripted events run at once. "
           "A step that finds nothing to act on is skipped"},
          {"lenient", kBooleanShape,
           "Accept steps that have no effect, recorded steps that no longer apply, and starting "
           "logs of which a majority lacks a "
           "committed entry"},
          {"quiesce_after_steps", kBooleanShape,
           "Run to quiescence after each step. Network and disk latencies are zero unless this "
           "file sets them"},
          {"in_flight", kBooleanShape,
           "Treat the first disk operation that awaits a \"finish\" step as in flight, so that a "
           "crash may partly apply it"},
          {"duration", kDurationShape,
           "Minimum length of the fault phase, in which faults and clients are active. By default "
           "it lasts as long as the script, or 10 s without a script"},
          {"heal", kBooleanShape,
           "Stop all faults at the end of the run, and require the cluster to converge; true by "
           "default"},
          {"safety_only", kBooleanShape,
           "Skip the liveness checks, because the cluster need not survive the faults"},
          {"converge_within", kDurationShape, "The time limit for convergence", false,
           snowflk::print(WorldOptions{}.converge_within)},
          {"network", options_shape<NetworkOptions>(), "Delays and faults of the network"},
          {"disk", options_shape<DiskOptions>(), "Disk latencies and faults"},
          {"clock", options_shape(fault_free_options({}).clock), "Clock drift and offset"},
          {"faults", options_shape<FaultOptions>(),
           "Random faults: mean intervals, where 0s means never"},
          {"workload", options_shape<WorkloadOptions>(),
           "The random client workload; there are no clients by default"},
          {"node", options_shape(default_node_settings()), "The options of the nodes"},
          {"start", ValueShape{.kind = Kind::by_node, .element = &kStartShape},
           "The terms, votes and logs with which these nodes start; the others start empty"},
          {"versions", kVersionByNodeShape,
           "The highest protocol version that these nodes offer at their first start. The lower "
           "value simulates the previous release; the current one by default"},
          {"script", ValueShape{.kind = Kind::list, .element = &kStepShape},
           "The steps to execute, in order"},
      }))};
  return kSchema;
}

const ObjectSchema& step_schema() {
  static const ObjectSchema kSchema = [] {
    ObjectSchema form{.name = "a step", .keys = {}};
    const auto add = [&](const StepKey& key) {
      if (form.find(key.name) != nullptr) return;
      form.keys.push_back(Key{.name = key.name, .shape = key.shape, .help_text = key.help_text});
    };
    for (const StepKey& key : common_step_keys()) add(key);
    for (const VerbSpec& spec : verb_specs()) {
      add(spec.key);
      for (const std::string_view name : spec.needs) add(argument_key(name));
      for (const std::string_view name : spec.optional_keys) add(argument_key(name));
    }
    return form;
  }();
  return kSchema;
}

}  // namespace snowflk::sim::scenario
