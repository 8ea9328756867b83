// The lives of the nodes: boot, halt, crash and restart.
//
// Owns the hosts, their supervisor, and the traps that crash a node at one of its effects.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "sim/clients/clients.hpp"
#include "sim/network/streams.hpp"
#include "sim/world/nodes/host.hpp"
#include "sim/world/nodes/membership.hpp"
#include "sim/world/plan/faults.hpp"
#include "sim/world/plan/traps.hpp"

namespace snowflk::sim {

struct WorldCounters {
  u64 events = 0;  // of all kinds
  u64 inputs = 0;  // events that were an input to a node
  u64 crashes = 0;
  u64 boots = 0;
  u64 halts = 0;
  SNOWFLK_STATE(events, inputs, crashes, boots, halts);
};

/// The parts of a world that the start or the end of a node concerns. They are borrowed for a call.
struct Surroundings {
  const WorldOptions& options;
  const Membership& membership;
  bool healed = false;
  Present present;
  Streams& streams;
  Clients& clients;
  Faults& faults;
  WorldCounters& counters;
};

class Lives {
 public:
  explicit Lives(std::vector<Host> hosts) : hosts_(std::move(hosts)) {}
  void fork(u64 number);

  /// By id - 1.
  [[nodiscard]] std::span<const Host> hosts() const { return hosts_; }
  [[nodiscard]] std::span<Host> hosts() { return hosts_; }

  /// Begins an incarnation, and returns its first input, which is valid until the next boot.
  node::Booted boot(Host& at, const Surroundings& world);
  /// Ends the incarnation. The node stays down.
  void end(Host& at, CrashKind kind, Unsynced unsynced, const Surroundings& world);
  /// Ends the incarnation at the node's own request, and restarts the node if that can help.
  void halt(Host& at, node::HaltKind kind, const Surroundings& world);

  // ---- The supervisor ------------------------------------------------------------------------

  /// Restarts the node after `down`, or else after a drawn time, unless it has refused its
  /// directory.
  void boot_later(const Host& at, const Surroundings& world,
                  std::optional<Duration> down = {}) const;
  /// From now until the healing, boot_later() does nothing.
  void dismiss_supervisor() { restarts_ = false; }

  // ---- Traps ---------------------------------------------------------------------------------

  [[nodiscard]] const Traps& traps() const { return traps_; }
  [[nodiscard]] Traps& traps() { return traps_; }
  /// Fires a trap that waits for this effect of the event `by`. True: the node crashes before it.
  bool fire_trap(const Host& at, std::string_view effect, EventId by, VirtualTime now);
  /// Whether a trap has fired. Its crash is then the next event.
  [[nodiscard]] bool has_sprung() const { return fired_.has_value(); }
  /// The event that causes that crash.
  [[nodiscard]] EventId sprung_by() const { return sprung_by_; }
  void set_sprung_by(EventId event) { sprung_by_ = event; }
  /// Crashes the node of the trap that has fired, and returns the trap. REQUIRES: has_sprung().
  Trap crash_trapped(const Surroundings& world);

 private:
  std::vector<Host> hosts_;
  bool restarts_ = true;
  Traps traps_;
  std::optional<Trap> fired_;
  EventId sprung_by_;
  BootBuffers found_;  // of the latest boot
  SNOWFLK_STATE(hosts_, restarts_, traps_, fired_, sprung_by_, SNOWFLK_NOT_STATE(found_));
};

}  // namespace snowflk::sim
