#include "sim/systems/server/server_system.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/engine/world/fault_effect.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"
#include "sim/systems/server/server_cluster.hpp"
#include "sim/systems/server/server_phases.hpp"
#include "sim/systems/server/server_worlds.hpp"
#include "sim/systems/user_store/store_rules.hpp"
#include "sim/workload/commands/command_workload.hpp"

namespace snowflk::sim::server {
namespace {

/// Only stands for the node in the engine. ServerCluster does the work.
class ServerNode final : public SimNode {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<ServerNode>();
  }
  void walk(state::Visitor& /*visitor*/) const override {}
  void step(const node::Now& /*now*/, const node::Input& /*input*/,
            node::Effects& /*effects*/) override {}
  [[nodiscard]] node::Phase phase() const override { return node::Phase::running; }
  [[nodiscard]] NodeTraits traits() const override { return {.closes_client_connections = true}; }
};

class ServerNodes final : public NodeFactory {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& /*options*/,
                                                   NodeId /*id*/) const override {
    return std::make_unique<ServerNode>();
  }
  [[nodiscard]] std::unique_ptr<Cosimulation> make_cosimulation(
      const WorldOptions& options) const override {
    return std::make_unique<ServerCluster>(options);
  }
  [[nodiscard]] std::string white_box_feature_error(
      WhiteBoxFeature /*feature*/, const AnyProtocol* /*user_code*/) const override {
    return "this option needs the state of the nodes, and the simulator cannot see that of a "
           "server";
  }
};

class ServerWorlds final : public WorldRules {
 public:
  void restrict_options(WorldOptions& options) const override {
    options.versions.clear();
    options.converge_within = std::max(time_scale_of(options.scope), kServerTimeScale) * 60;
    options.network = {.loss_ppm = options.network.loss_ppm,
                       .tail_ppm = options.network.tail_ppm,
                       .delay_min = options.network.delay_min,
                       .delay_mean = options.network.delay_mean};
    const DiskOptions& disk = options.disk;
    options.disk = {.write_mean = disk.write_mean,
                    .sync_mean = disk.sync_mean,
                    .read_mean = disk.read_mean,
                    .write_error_ppm = disk.write_error_ppm,
                    .sync_error_ppm = disk.sync_error_ppm,
                    .read_error_ppm = disk.read_error_ppm,
                    .is_strict = disk.is_strict || program_of(options).has_strict_disks,
                    .queued_counts_as_in_flight = disk.queued_counts_as_in_flight};
    options.faults.permanent_faults_max = 0;
    options.workload.session_ppm = options.workload.keyspace_ppm =
        options.workload.any_command_ppm = 0;
    options.node = {};
  }
  [[nodiscard]] std::optional<std::string> unsupported_option(
      const WorldOptions& options) const override {
    return first_restricted_option(options);
  }
  [[nodiscard]] std::string unsupported_scope(const Scope& scope) const override {
    return scope.stage == Stage::everything ? ""
                                            : "--stage does not apply to a server; use --no-faults";
  }
  void complete_scope(Scope& scope) const override { scope.time_scale = time_scale_of(scope); }
  void adapt_generated_options(WorldOptions& options, const AnyProtocol* user_code) const override {
    options.nodes = 3;
    server_system().adopt(options, user_code);
  }
  // Only now are the time scale and the number of nodes known.
  void apply_time_scale(WorldOptions& options) const override {
    draw_server_world(options);
    restrict_options(options);
  }
};

bool stop_server(World& world, const Fault& fault, StepRecord& /*record*/) {
  Host& host = world.host(fault.node);
  if (!host.running || host.paused) return false;
  host.auto_restart = true;
  world.faults().count(FaultClass::stop);
  ScriptControls{world}.inject_input(host.id, ScriptedInput::stop);
  return false;
}

class ServerFaults final : public FaultModel {
 public:
  [[nodiscard]] const FaultEffect* fault_effect(FaultClass kind) const override {
    using enum FaultClass;
    static constexpr auto kOwnEffects = std::to_array<FaultEffect>(
        {{stop, stop_server}, {disk_full, begin_full_disk, end_full_disk}});
    if (kind == message_type_loss || kind == forced_leader_change || kind == targeted) {
      return nullptr;
    }
    const FaultEffect* const own = find_effect(kind, {kOwnEffects});
    return own != nullptr ? own : FaultModel::fault_effect(kind);
  }
  bool admit_fault(const World& world, Fault& fault) const override {
    if (std::ranges::count(program_of(world.options()).faults, "power-cuts") == 0) {
      fault.crash = CrashKind::process;
    }
    if (fault.kind != FaultClass::crash_at_io) return true;
    fault.length = world.options().chaos;
    fault.nth = 1 + fault.nth % 4;
    fault.before = fault.before && effect_name(fault.effect) != "reply";
    return true;
  }
  [[nodiscard]] bool can_crash_at_effect(std::string_view effect) const override {
    return effect == "write" || effect == "sync" || effect == "rename" || effect == "reply";
  }
  [[nodiscard]] NodeId fault_target(const World& /*world*/) const override { return {}; }
};

class ServerChecks final : public Checks {
 public:
  using Checks::Checks;
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<ServerChecks>(*this);
  }
  void observe_faults(const World& world, const StepRecord& /*record*/) override {
    if (!world.healed()) operations_before_healing_ = world.history().operations().size();
  }
  // A wrong answer explains more than the hang or the exit that may follow it.
  void check_full_state(const World& world) override {
    CheckedProperties discarded_checks;
    if (program_of(world.options()).workload != nullptr) return check_workload(world, false);
    if (!violation() && !world.options().scope.waives("linearizability")) {
      check_linearizability(world, discarded_checks);
    }
  }

 protected:
  void check_step(const World& /*world*/, const StepView& /*view*/) override {}
  void check_history(const World& world, bool /*force_linearizability_search*/) override {
    checked().note("server_exit");
    const bool has_workload = program_of(world.options()).workload != nullptr;
    has_workload ? check_workload(world, world.healed()) : check_linearizability(world, checked());
    for (const InputWarning& warning : cluster_of(world).history_diagnostics().warnings) {
      warn("client_history", fmt::format("line {} of the client's history: {}", warning.line,
                                         printable(warning.what)));
    }
    if (program_of(world.options()).client_command.empty()) return warn_if_idle(world);
    if (!cluster_of(world).has_client_connected()) {
      warn("no_connection",
           "the client has never connected to a server, so its history says nothing about them. "
           "Their addresses are in $SIM_PEERS");
    }
    if (world.healed() && !has_workload) warn_if_unread(world.history());
  }

 private:
  void check_linearizability(const World& world, CheckedProperties& checked_properties) {
    Finding finding = check_store_linearizability(world.history(), checked_properties);
    if (finding) finding->details += cluster_of(world).describe_circumstances();
    record_finding(std::move(finding));
  }

  void check_workload(const World& world, bool is_complete) {
    const ServerProgram& program = program_of(world.options());
    checked().skip("linearizability", SkipReason::no_feature);
    maelstrom::WorkloadSettings settings = program.workload_settings;
    settings.is_recorded = is_complete;
    for (Violation& found : program.workload->check(world.history(), settings)) {
      found.details += cluster_of(world).describe_circumstances();
      if (!violation()) record_finding(std::move(found));
    }
    const std::string gap = is_complete ? program.workload->why_inconclusive(world.history()) : "";
    if (!gap.empty()) warn("workload", gap);
  }

  void warn_if_idle(const World& world) {
    const History& history = world.history();
    const auto is_write = [&](const Operation& it) { return history.word(it, 0) == "SET"; };
    const auto earlier = std::span{history.operations()}.first(operations_before_healing_);
    const bool has_restarted = std::ranges::any_of(
        world.supervisor().hosts(), [](const Host& host) { return host.starts > 1; });
    if (has_restarted && world.options().workload.operations == 0 &&
        std::ranges::none_of(earlier, is_write)) {
      warn("no_writes",
           "nothing was written before the faults stopped, so nothing could be lost. Add "
           "\"workload\" to the scenario, or propose a SET");
    }
  }

  void warn_if_unread(const History& history) {
    std::set<std::string_view> unread_keys;
    for (std::size_t at = 0; const Operation& operation : history.operations()) {
      const bool is_after_healing = at++ >= operations_before_healing_;
      if (operation.outcome != Outcome::ok || operation.word_count < 2) continue;
      const std::string_view name = history.word(operation, 0);
      if (!is_after_healing && (name == "SET" || name == "APPEND" || name == "INCR")) {
        unread_keys.insert(history.word(operation, 1));
      }
      for (u32 word = 1; is_after_healing && word < operation.word_count; ++word) {
        unread_keys.erase(history.word(operation, word));
      }
    }
    if (unread_keys.empty()) return;
    warn("unread_keys",
         fmt::format(
             "the client has not read {} of its keys, such as {}, after the faults stopped, so a "
             "lost write would go unnoticed. It should work until its standard input ends, and "
             "then read every key",
             unread_keys.size(), printable(*unread_keys.begin(), 40)));
  }

  std::size_t operations_before_healing_ = 0;
};

class ServerChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<ServerChecks>(options);
  }
  bool converges(scenario::RunState& run, VirtualTime limit) const override {
    return read_everything_back(run, limit);
  }
  [[nodiscard]] std::vector<OperationId> highlighted_operations(const World& world) const override {
    const ServerProgram& program = program_of(world.options());
    if (program.workload == nullptr) return check_store_history(world.history()).operations;
    return program.workload->wrong_operations(world.history(), program.workload_settings);
  }
  [[nodiscard]] std::string violation_notes(const Violation& violation) const override {
    if (violation.property != "convergence") return Checking::violation_notes(violation);
    return violation.details +
           "the rule: After the faults stop, the servers serve their clients again.\n";
  }
};

class ServerScripts final : public ScriptRules {
 public:
  [[nodiscard]] std::string unsupported_step(const scenario::Step& step,
                                             const AnyProtocol* user_code) const override {
    using enum scenario::Verb;
    constexpr std::array kVerbs{
        none,   run,    until, expect,    propose,      give_up, redraw,    isolate, cut,     heal,
        split,  bridge, ring,  jam,       stream_down,  crash,   power_cut, stop,    restart, pause,
        resume, drift,  jump,  hold_disk, release_disk, fail,    fill,      free,    chaos};
    if (std::ranges::count(kVerbs, step.verb) == 0) {
      return fmt::format("\"{}\" does not apply to a server", name_of(step.verb));
    }
    if (step.verb == until && step.args<scenario::ConditionArgs>().keyword == "leader") {
      return "the simulator does not know the leader of a server";
    }
    if (step.verb != propose) return {};
    if (user_code->server->resp_port == 0) {
      return "\"propose\" needs the built-in client: --client resp:PORT";
    }
    const auto words = step.args<scenario::RequestArgs>().words();
    const bool is_known =
        (words.size() == 2 && words[0] == "GET") || (words.size() == 3 && words[0] == "SET");
    return is_known ? "" : "the built-in client sends only GET key and SET key value";
  }
  [[nodiscard]] std::string unsupported_expectation(
      const scenario::ScenarioExpectation& claim) const override {
    using scenario::ExpectationKind;
    if (claim.subject == ExpectationKind::reply || claim.subject == ExpectationKind::outcome) {
      return {};
    }
    return fmt::format("\"{}\" does not apply to a server", name_of(claim.subject));
  }
  bool prepare_script(scenario::RunState& run) const override { return await_first_success(run); }
};

}  // namespace
}  // namespace snowflk::sim::server

const snowflk::sim::System& snowflk::sim::server_system() {
  static const System kSystem{
      .nodes = instance_of<server::ServerNodes>(),
      .make_workload = make_command_workload<CommandMix::registers>,
      .checking = instance_of<server::ServerChecking>(),
      .worlds = instance_of<server::ServerWorlds>(),
      .faults = instance_of<server::ServerFaults>(),
      .scripts = instance_of<server::ServerScripts>(),
      .traits = {.fixed_mode = Mode::protocol,
                 .property_families = {PropertyFamily::server},
                 .ignored_options = {"read", "election", "heartbeat", "park", "request", "segment",
                                     "batch", "cache"},
                 .has_set_up_phase = true,
                 .has_client_latency = false,
                 .reports_election_timeouts = false,
                 .default_expectation_json = {},
                 .nondeterminism_hint = ". That is a limit of the simulator, not a bug of the "
                                        "server. It does not control real files that "
                                        "change, the processor's random numbers in a static "
                                        "program, or loops that count while they wait"},
      .tuning = {.prefers_new_seeds = true,
                 .runs_per_determinism_check = 32,
                 .reruns_failures = true,
                 .seeds_per_reduction = 6,
                 .records_final_reads = false,
                 .has_expensive_runs = true,
                 .scripts_only_faults = true}};
  return kSystem;
}
