// The generator covers every option, setting and command.
#include <map>
#include <set>
#include <string>

#include "core/kv/command.hpp"
#include "core/kv/synopsis.hpp"
#include "sim/systems/raft/node_options.hpp"
#include "sim/systems/user_store/store_worlds.hpp"
#include "sim/workload/commands/command_workload.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

TEST_CASE("every option of a world has different values in different worlds") {
  std::map<std::string_view, std::set<u64>> values;
  const Overloaded add{[&](std::string_view name, Duration time) {
                         values[name].insert(static_cast<u64>(time.value));
                       },
                       [&](std::string_view name, auto value) { values[name].insert(value); }};
  const auto add_all = [&](const auto&... group) { (for_each_field(group, add), ...); };
  for (u64 seed = 1; seed <= 3000; ++seed) {
    const WorldOptions world = swarm_options(seed, seed % 8 == 0 ? Mode::beyond : Mode::swarm);
    add_all(world.network, world.disk, world.clock, world.faults, world.workload, world.node);
  }
  // Some options serve only black boxes, whose bugs no checker of internal state can find.
  const AnyStore store;
  const AnyProtocol black_box{.name = "a store", .messages = {"note"}, .store = &store};
  for (u64 seed = 1; seed <= 200; ++seed) {
    const WorldOptions world =
        swarm::adapt_world_to_store(swarm_options(seed, Mode::protocol), black_box, {1, 1});
    const FaultOptions& faults = world.faults;
    add("shifting_partitions", faults.shifting_partitions);
    add("fault_after_request_ppm", faults.fault_after_request_ppm);
    add("partial_step_ppm", faults.partial_step_ppm);
    add("crash_at_partition_ppm", faults.crash_at_partition_ppm);
    add("distinct_values", world.workload.distinct_values);
    add("odd_text_ppm", world.workload.odd_text_ppm);
    add("write_ppm", world.workload.write_ppm);
    add("chases_stale_reads", world.workload.chases_stale_reads);
    add("drifts_at_partition", faults.drifts_at_partition);
    add("burst_ppm", world.workload.burst_ppm);
  }
  for (const BoundRow& row : kBoundRows) CHECK(values.contains(row.field.name));
  values.erase("lying_sync_ppm");        // No store is durable on such a disk.
  values.erase("compacts_on_request");   // Only for scripts; not a server setting.
  values.erase("older_version_starts");  // It needs a user's type with versions.
  values.erase("bootstraps");  // Only scripts begin with a cluster that has already formed.
  for (const auto& option : values) {
    CAPTURE(option.first);
    CHECK(option.second.size() > 1);
  }
}

TEST_CASE("every setting of a node differs between worlds") {
  std::map<std::size_t, std::set<std::string>> values;
  u64 mixed = 0;
  for (u64 seed = 1; seed <= 1000; ++seed) {
    const WorldOptions world = swarm_options(seed);
    // A new setting stops this line from compiling. Randomize it in the generator and add it below.
    const auto [type, cluster, self, voters, joins, bootstrap, clears_suspected_divergence,
                election_min, election_max, heartbeat, park, scrub, request, segment, batch, cache,
                leases, drift, bounds, quorum, sticky, joint, version, always_sends_handshake,
                first_version, compacts, reserves, on_request, expensive] =
        node_options(world, NodeId{1});
    std::size_t at = 0;
    const auto add = [&](auto... value) { (values[at++].insert(std::to_string(value)), ...); };
    add(election_min.value, election_max.value, heartbeat.value, park.value, scrub.value,
        request.value, segment, batch, cache, leases, drift, quorum, sticky, joint, version);
    mixed += world.node.randomized_settings_ppm != 0 ? 1 : 0;
  }
  for (const auto& setting : values) {
    CAPTURE(setting.first);
    CHECK(setting.second.size() > 1);
  }
  CHECK(mixed > 100);
}

/// The short arguments generated for each command.
std::map<std::string, std::set<std::string>> drawn_words() {
  std::map<std::string, std::set<std::string>> drawn;
  std::vector<std::string> words;
  for (u64 seed = 1; seed <= 500; ++seed) {
    const WorldOptions world = swarm_options(seed);
    CommandWorkload workload{world.workload};
    Prng prng = stream_of(seed, 0, Stream::hunt);
    for (int call = 0; call < 200; ++call) {
      workload.draw(world.workload.clients, prng, prng, words, nullptr);
      for (char& letter : words[0]) letter = static_cast<char>(std::tolower(letter));
      for (const std::string& word : words) drawn[words[0]].insert(word.substr(0, 16));
    }
  }
  return drawn;
}

TEST_CASE("clients draw every command of the machine, with every option") {
  auto drawn = drawn_words();
  for (const kv::CommandSpec& spec : kv::command_table().rows()) {
    if (kv::find_op(spec.op) == nullptr || (spec.flags & kv::kAdmin) != 0) continue;
    CAPTURE(spec.name);
    const std::set<std::string>& words = drawn[std::string{spec.name}];
    CHECK(!words.empty());
    const auto check = [&](std::string_view token) {
      CAPTURE(token);
      CHECK((token.empty() || words.contains(std::string{token})));
    };
    for (const kv::Argument& argument : kv::parse_synopsis(spec.synopsis)) {
      check(argument.token);
      for (const kv::Choice& choice : argument.parts) check(choice.token);
    }
  }
}

}  // namespace
}  // namespace snowflk::sim
