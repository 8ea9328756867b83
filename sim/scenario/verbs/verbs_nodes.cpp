// Verbs that crash, restart and pause processes, and that control timers and clocks.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/base/quantity.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

// ---- Crashes ----------------------------------------------------------------------------------

Unsynced unsynced_policy(const CrashArgs& crash) {
  if (!crash.keep.empty()) return Unsynced::chosen;
  return enum_named<Unsynced>(crash.unsynced).value_or(Unsynced::drawn);
}

u8 in_flight_lanes(const CrashArgs& crash) {
  if (crash.in_flight_lane.empty()) return kAllLanes;
  const auto lane = enum_named<bitcask::Lane>(crash.in_flight_lane);
  return lane ? static_cast<u8>(1U << static_cast<unsigned>(*lane)) : u8{0};
}

void crash_now(RunState& run, const CrashArgs& crash, NodeId node, CrashKind kind) {
  if (crash.keep.empty()) {
    run.controls().crash(node, kind, unsynced_policy(crash), false, in_flight_lanes(crash));
  } else {
    run.controls().power_cut(node, crash.keep);
  }
}

/// Arms a crash that fires at the step's trigger, such as "before sync".
void arm_deferred_crash(RunState& run, const Step& step, NodeId node, CrashKind kind) {
  const auto& crash = step.args<CrashArgs>();
  const CrashTrigger crash_trigger{.node = node,
                                   .effect = crash.trigger.substr(crash.trigger.find(' ') + 1),
                                   .nth = static_cast<u32>(crash.nth),
                                   .before = crash.trigger.starts_with("before"),
                                   .crash = kind,
                                   .unsynced = unsynced_policy(crash),
                                   .kept = crash.keep};
  run.controls().arm_crash_trigger(crash_trigger);
  run.deferred_faults.push_back({.step = &step, .node = node, .crash_trigger = crash_trigger});
}

bool do_crash(RunState& run, const Step& step) {
  const CrashKind kind = step.verb == Verb::crash ? CrashKind::process : CrashKind::machine;
  for (const NodeId node : nodes_of(run, step)) {
    const bool is_down =
        !step.is_deferred_crash() && kind == CrashKind::process && !run.world.is_up(node);
    if (is_down && !step.all_nodes &&
        !run.report_no_effect(step, run.bindings.print(node) + " is down already")) {
      return false;
    }
    step.is_deferred_crash() ? arm_deferred_crash(run, step, node, kind)
                             : crash_now(run, step.args<CrashArgs>(), node, kind);
  }
  return true;
}

/// "killed now: n2"; or, for "at": "before sync", "will be killed before its next sync: n2".
std::string describe_crash_step(const RunState& run, const Step& step) {
  const auto& crash = step.args<CrashArgs>();
  const bool process = step.verb == Verb::crash;
  if (crash.trigger.empty()) {
    return fmt::format("{} now: {}", process ? "killed" : "power is cut",
                       format_step_nodes(run, step));
  }
  const auto space_pos = crash.trigger.find(' ');
  const std::string effect = crash.trigger.substr(space_pos + 1);
  return fmt::format(
      "{} {} {}: {}", process ? "will be killed" : "power will be cut",
      crash.trigger.substr(0, space_pos),
      crash.nth == 1 ? "its next " + effect : fmt::format("{} {} from now", effect, crash.nth),
      format_step_nodes(run, step));
}

/// Whether a node is downgraded below a version that all nodes have run. That is unsupported,
/// because the cluster may have activated the version.
bool has_late_downgrade(const World& world) {
  const auto hosts = world.supervisor().hosts();
  const u16 version_run_by_all =
      std::ranges::min_element(hosts, {}, &Host::newest_version)->newest_version;
  return std::ranges::any_of(
      hosts, [&](const Host& host) { return host.next_version < version_run_by_all; });
}

bool do_upgrade(RunState& run, const Step& step) {
  const auto& crash = step.args<CrashArgs>();
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().upgrade(node, static_cast<u16>(crash.version), in_flight_lanes(crash));
  }
  if (!run.run_scripted_events()) return false;
  if (has_late_downgrade(run.world)) {
    run.leave_fault_model("a node was downgraded from a version that all nodes have run");
  }
  return true;
}

// ---- Stopping, restarting and pausing processes ----

/// Why the process of `node` cannot be stopped, started, paused or resumed; empty if it can.
std::string_view process_state_error(const World& world, Verb verb, NodeId node) {
  const PermanentFault permanent_fault = world.host(node).permanent_fault;
  if (verb == Verb::restart && permanent_fault == PermanentFault::down) {
    return fault_phrase(permanent_fault);
  }
  if (verb == Verb::restart) return world.is_up(node) ? "is up" : "";
  if (verb == Verb::resume && permanent_fault == PermanentFault::frozen) {
    return fault_phrase(permanent_fault);
  }
  if (verb == Verb::resume) return world.is_paused(node) ? "" : "is not paused";
  if (!world.is_up(node)) return "is down";
  if (verb == Verb::stop) return "";
  SNOWFLK_ASSERT(verb == Verb::pause);
  return world.is_paused(node) ? "is paused already" : "";
}

/// "all" skips nodes in the wrong state. Naming such a node explicitly is a script error.
bool do_process_control(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    const std::string_view reason = process_state_error(run.world, step.verb, node);
    if (!reason.empty() && !step.all_nodes) {
      return run.mistake(step, fmt::format("{} {}", run.bindings.print(node), reason));
    }
    if (!reason.empty()) continue;
    if (step.verb == Verb::stop) run.controls().inject_input(node, ScriptedInput::stop);
    if (step.verb == Verb::restart) {
      const auto& restart = step.args<RestartArgs>();
      if (restart.uses_wrong_member_list && !run.world.host(node).has_stored_member_list()) {
        run.leave_fault_model(
            "a node with an empty data directory was started with a wrong member list");
      }
      run.controls().restart(node, restart.bootstrap, restart.uses_wrong_member_list);
    }
    if (step.verb == Verb::pause) run.controls().pause(node);
    if (step.verb == Verb::resume) run.controls().resume(node);
  }
  return true;
}

// ---- Permanent faults ----

/// A node can have only one permanent fault.
bool do_permanent_fault(RunState& run, const Step& step) {
  const auto fault = enum_named<PermanentFault>(step.args<PermanentFaultArgs>().fault);
  SNOWFLK_ASSERT(fault.has_value());  // The parser rejects other words.
  for (const NodeId node : nodes_of(run, step)) {
    if (run.world.has_permanent_fault(node)) {
      return run.mistake(step,
                         fmt::format("{} already has a permanent fault", run.bindings.print(node)));
    }
    run.controls().fail_permanently(node, *fault);
    if (!run.run_scripted_events()) return false;
  }
  return true;
}

std::string describe_permanent_fault(const RunState& run, const Step& step) {
  return fmt::format("permanent fault, {}: {}", step.args<PermanentFaultArgs>().fault,
                     format_step_nodes(run, step));
}

// ---- Timers and clocks ----

std::string describe_campaign_step(const RunState& run, const Step& step) {
  if (!run.world.system().traits.reports_election_timeouts) {
    return "timer fires: " + format_step_nodes(run, step);
  }
  if (step.args<CampaignArgs>().pre_vote) {
    return fmt::format("election timeout passes: {}", format_step_nodes(run, step));
  }
  return fmt::format("{} starts an election without a pre-vote", format_step_nodes(run, step));
}

bool do_campaign(RunState& run, const Step& step) {
  constexpr int kTimerWakeupsMax = 64;
  const NodeId node = node_of(run, step);
  const std::string_view role = role_of(run.world, node);
  if (role != "follower" && role != "pre_candidate" && role != "candidate" && role != "leader") {
    return run.mistake(
        step, fmt::format("{} is {}: it has no election timeout", run.bindings.print(node), role));
  }
  const u64 before = run.event_counts.elections_started(node);
  const auto report_campaign_outcome = [&] {
    if (run.event_counts.elections_started(node) == before &&
        run.world.system().traits.reports_election_timeouts) {
      run.narrate(run.bindings.print(node) + " does not start an election");
    }
    return true;
  };
  if (!step.args<CampaignArgs>().pre_vote) {
    if (role == "leader") {
      return run.mistake(step, run.bindings.print(node) + " is already the leader");
    }
    run.controls().inject_input(node, ScriptedInput::campaign);
    return run.run_scripted_events() && report_campaign_outcome();
  }
  // Fire timers repeatedly, because others may be due before the election or heartbeat timer.
  const bool was_leader = role == "leader";
  const auto heartbeat = [&] {
    const Host& host = run.world.host(node);
    return host.replica().raft() != nullptr ? host.replica().raft()->heartbeat_deadline()
                                            : host.deadline;
  };
  const Instant next = heartbeat();
  for (int at = 0; at < kTimerWakeupsMax && run.event_counts.elections_started(node) == before;
       ++at) {
    run.controls().fire_next_timer(node);
    if (!run.run_scripted_events()) return false;
    if (was_leader != (role_of(run.world, node) == "leader")) return true;
    if (was_leader && heartbeat() != next) return true;
  }
  return report_campaign_outcome();
}

bool do_compact(RunState& run, const Step& step) {
  const auto& compact = step.args<CompactArgs>();
  for (const NodeId node : nodes_of(run, step)) {
    if (step.all_nodes && (!run.world.is_up(node) || !run.world.members().has(node))) continue;
    const std::string_view reason =
        run.world.system().scripts->step_precondition_error(run, step, node);
    if (reason.empty()) {
      run.controls().inject_input(node, ScriptedInput::compact, LogIndex{compact.up_to});
    } else if (!run.mistake(step, fmt::format("{} {}", run.bindings.print(node), reason))) {
      return false;
    }
    if (!run.run_scripted_events()) return false;
  }
  return true;
}

bool do_wake(RunState& run, const Step& step) {
  const NodeId node = node_of(run, step);
  if (!run.world.is_up(node)) {
    return run.mistake(step, fmt::format("{} is down", run.bindings.print(node)));
  }
  if (step.args<WakeArgs>().only_if_timer_due && !run.world.host(node).is_due(run.world.now())) {
    return run.mistake(step,
                       fmt::format("the timer of {} is not due yet", run.bindings.print(node)));
  }
  return run.world.system().scripts->wake(run, step, node);
}

Duration clock_jump_duration(const ClockArgs& clock) {
  return Duration{clock.jump_ms * kNanosecondsPerMs + clock.jump_ns};
}

bool do_change_clock(RunState& run, const Step& step) {
  const auto& clock = step.args<ClockArgs>();
  const NodeId node = node_of(run, step);
  if (step.verb != Verb::drift) run.checks->observe_clock_jump(run.world);
  if (step.verb == Verb::drift) {
    run.controls().set_drift(node, clock.drift_ppm);
  } else if (step.verb == Verb::advance) {
    run.controls().advance_clock(node, clock.advance);
  } else {
    run.controls().jump_clock(node, clock_jump_duration(clock));
  }
  return true;
}

std::string describe_clock_step(const RunState& run, const Step& step) {
  const auto& clock = step.args<ClockArgs>();
  if (step.verb == Verb::drift) {
    return fmt::format("the clock of {} runs {} ppm {}", format_step_nodes(run, step),
                       clock.drift_ppm < 0 ? -clock.drift_ppm : clock.drift_ppm,
                       clock.drift_ppm < 0 ? "slow" : "fast");
  }
  if (step.verb == Verb::advance) {
    return fmt::format("{} passes only on the clocks of {}", snowflk::print(clock.advance),
                       format_step_nodes(run, step));
  }
  return fmt::format("the wall clock of {} jumps by {}", format_step_nodes(run, step),
                     snowflk::print(clock_jump_duration(clock)));
}

constexpr std::array kProcessVerbs{
    verb_spec<CrashArgs>(Verb::crash, "crash", kNodesShape, do_crash,
                         "Kills these processes, as kill -9 does; data in the page cache survives",
                         {.optional_keys = {"at", "nth", "in_flight"},
                          .is_fault = always,
                          .describe_step = describe_crash_step,
                          .must_change_world = true}),
    verb_spec<CrashArgs>(Verb::power_cut, "power_cut", kNodesShape, do_crash,
                         "Cuts the power of these machines; unsynced data may be lost",
                         {.optional_keys = {"at", "nth", "unsynced", "keep", "in_flight"},
                          .is_fault = always,
                          .describe_step = describe_crash_step}),
    verb_spec(
        Verb::stop, "stop", kNodesShape, do_process_control,
        "Tells these nodes to shut down gracefully, as SIGTERM does: a leader steps down, and "
        "a node exits once its clients are answered and its data is durable",
        {.is_fault = always, .must_change_world = true}),
    verb_spec<RestartArgs>(Verb::restart, "restart", kNodesShape, do_process_control,
                           "Starts these nodes again; \"all\": all that are down",
                           {.optional_keys = {"bootstrap", "wrong_members"},
                            .story = "restart",
                            .must_change_world = true}),
    verb_spec(Verb::pause, "pause", kNodesShape, do_process_control,
              "Pauses these processes, as SIGSTOP does",
              {.is_fault = always, .story = "pause", .must_change_world = true}),
    verb_spec(Verb::resume, "resume", kNodesShape, do_process_control,
              "Resumes these paused processes", {.story = "resume", .must_change_world = true}),
};

constexpr std::array kNodeVerbs{
    verb_spec<PermanentFaultArgs>(
        Verb::fail_permanently, "fail_permanently", kNodesShape, do_permanent_fault,
        "These nodes get a permanent fault: it is never healed, and "
        "the others must converge without them",
        {.needs = {"how"}, .is_fault = always, .describe_step = describe_permanent_fault}),
    verb_spec<CrashArgs>(
        Verb::upgrade, "upgrade", kNodesShape, do_upgrade,
        "Kills these processes. They offer another protocol version from their next `restart`",
        {.needs = {"version"}, .optional_keys = {"in_flight"}, .is_fault = always}),
    verb_spec<CampaignArgs>(
        Verb::campaign, "campaign", kNodeShape, do_campaign,
        "Fires this node's election timer, so that it starts an election. A leader sends "
        "heartbeats instead",
        {.optional_keys = {"pre_vote"}, .describe_step = describe_campaign_step}),
    verb_spec<CompactArgs>(Verb::compact, "compact", kNodesShape, do_compact,
                           "These nodes take a snapshot now, and merge every file with dead "
                           "records, as snowflk merge does",
                           {.optional_keys = {"up_to"},
                            .story = "snapshot and merge requested",
                            .must_change_world = true}),
    verb_spec<WakeArgs>(Verb::wake, "wake", kNodeShape, do_wake,
                        "Fires this node's next timer, of whatever kind",
                        {.story = "next timer fires", .must_change_world = true}),
    verb_spec<ClockArgs>(Verb::drift, "drift", kNodeShape, do_change_clock,
                         "Sets this node's clock drift",
                         {.needs = {"ppm"},
                          .is_fault = always,
                          .describe_step = describe_clock_step,
                          .must_change_world = true}),
    verb_spec<ClockArgs>(Verb::jump, "jump", kNodeShape, do_change_clock,
                         "Makes this node's wall clock jump forward or back",
                         {.needs = {"ms"},
                          .optional_keys = {"ns"},
                          .is_fault = always,
                          .describe_step = describe_clock_step,
                          .must_change_world = true}),
    verb_spec<ClockArgs>(Verb::advance, "advance", kNodeShape, do_change_clock,
                         "Advances the monotonic and wall clocks of this node only",
                         {.needs = {"by"},
                          .is_fault = always,
                          .describe_step = describe_clock_step,
                          .must_change_world = true}),
};

}  // namespace

std::span<const VerbSpec> process_verb_specs() { return kProcessVerbs; }
std::span<const VerbSpec> node_verb_specs() { return kNodeVerbs; }

}  // namespace snowflk::sim::scenario
