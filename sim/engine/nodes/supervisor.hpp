// Node lifecycle: boot, halt, crash and restart.
//
// Owns the hosts and the crash triggers, and restarts nodes as a process supervisor would.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "sim/engine/clients/clients.hpp"
#include "sim/engine/network/streams.hpp"
#include "sim/engine/nodes/host.hpp"
#include "sim/engine/nodes/membership.hpp"
#include "sim/engine/plan/crash_triggers.hpp"
#include "sim/engine/plan/faults.hpp"

namespace snowflk::sim {

struct WorldCounters {
  u64 events = 0;  // all events
  u64 inputs = 0;  // events that were an input to a node
  u64 crashes = 0;
  u64 boots = 0;
  u64 halts = 0;
  SNOWFLK_STATE(events, inputs, crashes, boots, halts);
};

/// References to the parts of a world that starting or stopping a node needs. Valid for one call.
struct LifecycleContext {
  const WorldOptions& options;
  const Membership& membership;
  bool healed = false;
  EventContext event_context;
  Streams& streams;
  Clients& clients;
  Faults& faults;
  WorldCounters& counters;
};

class NodeSupervisor {
 public:
  explicit NodeSupervisor(std::vector<Host> hosts) : hosts_(std::move(hosts)) {}
  void fork(u64 number);

  /// Indexed by node id - 1.
  [[nodiscard]] std::span<const Host> hosts() const { return hosts_; }
  [[nodiscard]] std::span<Host> hosts() { return hosts_; }

  /// Starts the node's process and returns its first input, which is valid until the next boot.
  node::Booted boot(Host& host, const LifecycleContext& context);
  /// Kills the node's process without scheduling a restart.
  void kill_process(Host& host, CrashKind kind, Unsynced unsynced, const LifecycleContext& context);
  /// Handles a voluntary exit, and schedules a restart if one can succeed.
  void halt(Host& host, node::HaltKind kind, const LifecycleContext& context);

  // ---- Automatic restarts --------------------------------------------------------------------

  /// Schedules a restart after `downtime` or a random delay, unless the node rejected its data
  /// directory.
  void schedule_restart(const Host& host, const LifecycleContext& context,
                        std::optional<Duration> downtime = {}) const;
  /// Disables automatic restarts until faults are healed.
  void disable_auto_restart() { auto_restart_enabled_ = false; }

  // ---- Crash triggers ------------------------------------------------------------------------

  [[nodiscard]] const CrashTriggers& crash_triggers() const { return crash_triggers_; }
  [[nodiscard]] CrashTriggers& crash_triggers() { return crash_triggers_; }
  /// Fires any crash trigger for `effect` of event `cause`. Returns true if the crash precedes it.
  bool fire_crash_trigger(const Host& host, std::string_view effect, EventId cause, VirtualTime now,
                          std::optional<bool> is_before = {});
  /// Whether a crash trigger has fired. If so, the crash is the next event.
  [[nodiscard]] bool crash_is_triggered() const { return fired_trigger_.has_value(); }
  [[nodiscard]] const std::optional<CrashTrigger>& fired_trigger() const { return fired_trigger_; }
  /// Makes this crash the next event.
  void trigger_crash(const CrashTrigger& trigger, EventId cause) {
    fired_trigger_ = trigger;
    triggering_event_ = cause;
  }
  /// The event that fired the crash trigger.
  [[nodiscard]] EventId triggering_event() const { return triggering_event_; }
  void set_triggering_event(EventId event) { triggering_event_ = event; }
  /// Crashes the node whose trigger fired, and returns the trigger. REQUIRES:
  /// `crash_is_triggered()`.
  CrashTrigger execute_triggered_crash(const LifecycleContext& context);

 private:
  std::vector<Host> hosts_;
  bool auto_restart_enabled_ = true;
  CrashTriggers crash_triggers_;
  std::optional<CrashTrigger> fired_trigger_;
  EventId triggering_event_;
  BootBuffers boot_buffers_;  // storage for the latest node::Booted input
  SNOWFLK_STATE(hosts_, auto_restart_enabled_, crash_triggers_, fired_trigger_, triggering_event_,
                SNOWFLK_NOT_STATE(boot_buffers_));
};

}  // namespace snowflk::sim
