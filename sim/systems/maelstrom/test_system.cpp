// The system for a test with -w. It connects the workload's generator and checker to the engine.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/engine/clients/workload.hpp"
#include "sim/systems/maelstrom/final_state.hpp"
#include "sim/systems/maelstrom/maelstrom_checks.hpp"
#include "sim/systems/maelstrom/maelstrom_node.hpp"
#include "sim/systems/maelstrom/statistics.hpp"
#include "sim/systems/maelstrom/test_worlds.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// How long Maelstrom waits for the reply to init, and for the nodes to settle at the end.
constexpr Duration kSettlingTime = seconds(10);

class GeneratedRequests final : public Workload {
 public:
  [[nodiscard]] std::unique_ptr<Workload> clone() const override {
    return std::make_unique<GeneratedRequests>(*this);
  }
  void walk(state::Visitor& /*visitor*/) const override {}  // The history shows its state.
  void draw(u32 client, Prng& prng, Prng& /*values*/, std::vector<std::string>& words,
            const AnyMachine* /*user_state*/) override {
    words = words_of(generator_->next(client, prng));
  }
  void answered(u32 client, const History& history, const Operation& operation) override {
    const OperationId id{static_cast<u32>(&operation - history.operations().data())};
    if (operation.outcome == Outcome::ok) generator_->answered(client, {history, id});
  }
  // The workload has its own final reads.
  [[nodiscard]] std::size_t final_reads() const override { return 0; }
  std::size_t draw_final_read(std::size_t number, std::vector<std::string>& /*words*/,
                              const AnyMachine* /*user_state*/) const override {
    return number;
  }
  std::expected<void, std::string> encode(std::span<const std::string_view> words,
                                          std::vector<std::byte>& request) const override {
    const std::string text =
        fmt::format("{}{}", kOpaqueCommandPrefix, fmt::join(words_of(request_of(words)), " "));
    std::ranges::copy(as_bytes(text), std::back_inserter(request));
    return {};
  }
  [[nodiscard]] bool is_read(std::string_view /*name*/) const override { return false; }

 private:
  Cloned<Generator> generator_{current_test()->workload->make_generator(current_test()->settings)};
};

class TestWorlds final : public StoreWorlds {
 public:
  void restrict_options(WorldOptions& options) const override {
    maelstrom_system().worlds->restrict_options(options);
    if (current_test()->workload != nullptr) options.converge_within = kSettlingTime;
    options.network.has_uniform_delay = current_test()->latency_dist == "uniform";
  }
  [[nodiscard]] std::string unsupported_scope(const Scope& scope) const override {
    if (scope.stage != Stage::everything) return "--stage does not apply with -w; use --nemesis";
    const u32 nodes = scope.limits_cluster_size() ? scope.nodes_max : kDefaultNodes;
    if (current_test()->clients(nodes) <= kClientsMax) return {};
    return fmt::format("--concurrency: at most {} clients are supported", kClientsMax);
  }
  void complete_scope(Scope& scope) const override {
    if (!scope.limits_cluster_size()) scope.nodes_min = scope.nodes_max = kDefaultNodes;
  }
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override {
    maelstrom_test_system().adopt(options, user_code);
  }
  [[nodiscard]] MeasuredTimeScale measure_time_scale(const AnyProtocol* /*user_code*/,
                                                     const Scope& /*scope*/) const override {
    return {};
  }
  // Only now is the number of nodes known.
  void apply_time_scale(WorldOptions& options) const override {
    draw_test_world(*current_test(), options);
    restrict_options(options);
  }

 private:
  static constexpr u32 kDefaultNodes = 5;
};

class TestFaults final : public StoreFaults {
 public:
  void limit_to_fault_model(WorldOptions& options) const override {
    remove_excluded_faults(fault_model_of(options), options);
  }
  [[nodiscard]] NodeId fault_target(const World& /*world*/) const override { return {}; }
  [[nodiscard]] bool misses_crashes(const WorldOptions& /*options*/) const override {
    return false;
  }
};

class TestScripts final : public StoreScripts {
 public:
  // As in Maelstrom, no request comes before every node is set up.
  bool prepare_script(scenario::RunState& run) const override {
    const auto are_ready = [&] {
      return std::ranges::all_of(run.world.supervisor().hosts(), [](const Host& host) {
        return host.node->as<MaelstromNode>().is_ready();
      });
    };
    if (!run.run_until(VirtualTime{kSettlingTime.value}, kSettlingTime, are_ready)) {
      if (run.violation) return false;
      run.fail(ViolationKind::liveness, "convergence", "a node is not set up");
      add_thread_states(run.world, *run.violation);
      return false;
    }
    run.change().begin();
    return StoreScripts::prepare_script(run);
  }

 protected:
  [[nodiscard]] std::string unsupported_command(std::span<const std::string_view> words,
                                                const AnyProtocol* user_code) const override {
    const WorkloadSpec* const workload = current_test()->workload;
    return workload == nullptr ? StoreScripts::unsupported_command(words, user_code)
                               : workload->error_in(request_of(words));
  }
};

bool is_whole_test(const World& world) {
  return is_plain_run(world.options()) && world.options().chaos == current_test()->time_limit;
}

/// A node that never accepts a write cannot lose one. Under faults, a short world may be too short.
Finding check_each_function_succeeds(const World& world) {
  constexpr std::size_t kFailuresMin = 3;
  const bool has_faults = std::ranges::any_of(
      kFaultClassSpecs, [&](auto& spec) { return world.faults().counted(spec.kind) != 0; });
  if (world.options().workload.clients == 0 || (has_faults && !is_whole_test(world))) return {};
  for (const Function& function : current_test()->workload->functions) {
    std::vector<Call> calls = calls_of(world.history(), function.name);
    std::erase_if(calls, [](const Call& call) { return call->outcome == Outcome::pending; });
    if (calls.size() < (is_whole_test(world) ? 1 : kFailuresMin)) continue;
    if (std::ranges::any_of(calls, &Call::is_ok)) continue;
    return finding("availability", "never",
                   fmt::format("none of {} {} requests succeeds", calls.size(), function.name),
                   {calls[0]});
  }
  return std::nullopt;
}

/// Only a whole test must meet a share below 100 %: a short world may be one long partition.
Finding check_availability(const World& world) {
  std::vector<Call> calls = calls_of(world.history());
  std::erase_if(calls,
                [](auto& it) { return it->outcome == Outcome::pending || !it.round().empty(); });
  const auto failure = std::ranges::find(calls, false, &Call::is_ok);
  if (failure == calls.end()) return std::nullopt;
  const u32 wanted_ppm = current_test()->availability_ppm;
  const auto successes = static_cast<u64>(std::ranges::count(calls, true, &Call::is_ok));
  if ((is_whole_test(world) || wanted_ppm == kMillion) &&
      successes * kMillion < calls.size() * wanted_ppm) {
    const stores::Survives model = fault_model_of(world.options());
    return finding(
        "availability", "share",
        fmt::format(
            "only {} of {} requests succeed, which is below --availability{}", successes,
            calls.size(),
            model.down != 0 || model.pauses ? " (a killed or paused node cannot answer)" : ""),
        {*failure});
  }
  return std::nullopt;
}

bool has_one_way_partition(const World& world) {
  const auto is_cut = [&](NodeId from, NodeId to) {
    return from != to && world.links().network().link(from, to) == LinkState::drop;
  };
  for (const NodeId from : world.nodes()) {
    for (const NodeId to : world.nodes()) {
      if (is_cut(from, to) && !is_cut(to, from)) return true;
    }
  }
  return false;
}

class TestChecks final : public MaelstromChecks {
 public:
  explicit TestChecks(const WorldOptions& options) : MaelstromChecks(options) {
    if (current_test()->workload == nullptr) return;
    checked().skip("linearizability", SkipReason::no_feature);
  }
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<TestChecks>(*this);
  }
  // A wrong answer explains more than the hang that may follow it.
  void check_full_state(const World& world) override {
    if (current_test()->workload == nullptr) return MaelstromChecks::check_full_state(world);
    check_workload(world);
  }

 protected:
  void check_step(const World& world, const StepView& view) override {
    MaelstromChecks::check_step(world, view);
    const u64 drops = world.links().network().counters().cut;
    if (std::exchange(drops_, drops) == drops || had_one_way_partition_) return;
    had_one_way_partition_ = has_one_way_partition(world);
  }
  void check_history(const World& world, bool force_linearizability_search) override {
    if (current_test()->workload == nullptr) {
      MaelstromChecks::check_history(world, force_linearizability_search);
    } else {
      check_workload(world);
      if (!violation()) record_finding(check_each_function_succeeds(world));
    }
    if (!violation()) record_finding(check_availability(world));
    // A waived violation may have ended the run early.
    if (is_whole_test(world) && world.healed()) {
      warn(scenario::kStatisticsNote, statistics_of(world));
    }
  }

 private:
  void check_workload(const World& world) {
    const TestOptions& test = *current_test();
    for (Violation& found : test.workload->check(world.history(), test.settings)) {
      if (had_one_way_partition_ && !found.details.contains("note: Maelstrom")) {
        found.details += "note: Maelstrom may miss this: its partitions cut both directions.\n";
      }
      if (!violation()) record_finding(std::move(found));
    }
  }

  u64 drops_ = 0;  // of messages, by partitions
  bool had_one_way_partition_ = false;
};

class TestChecking final : public MaelstromChecking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<TestChecks>(options);
  }
  [[nodiscard]] bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return current_test()->workload == nullptr ? MaelstromChecking::converges(run, limit)
                                               : read_final_state(run, limit);
  }
  [[nodiscard]] std::vector<OperationId> highlighted_operations(const World& world) const override {
    const TestOptions& test = *current_test();
    if (test.workload == nullptr) return MaelstromChecking::highlighted_operations(world);
    return test.workload->wrong_operations(world.history(), test.settings);
  }
};

}  // namespace
}  // namespace snowflk::sim::maelstrom

const snowflk::sim::System& snowflk::sim::maelstrom_test_system() {
  static const System kSystem = [] {
    System system = maelstrom_system();
    if (maelstrom::current_test()->workload != nullptr) {
      system.make_workload = [](const WorldOptions&) {
        return maelstrom::GeneratedRequests{}.clone();
      };
      system.traits.has_own_commands = true;
    }
    system.checking = instance_of<maelstrom::TestChecking>();
    system.worlds = instance_of<maelstrom::TestWorlds>();
    system.faults = instance_of<maelstrom::TestFaults>();
    system.scripts = instance_of<maelstrom::TestScripts>();
    system.traits.has_set_up_phase = true;
    system.traits.command_options = maelstrom::current_test()->text;
    system.tuning.has_mutable_worlds = false;
    system.tuning.last_hunt_seed = maelstrom::kPlainSeed;
    return system;
  }();
  return kSystem;
}
