// The options of one incarnation of a node: its id, its peers, its timeouts and sizes.
//
// Safety depends on no option that a server sets, except on the bound of drift if it uses leases.
// Each may have any value in its range, and invalid() checks the ranges.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/machine/machine.hpp"
#include "core/node/api/limits.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

struct Options {
  const machine::Type* type = nullptr;  // the state machine that is replicated; never null
  ClusterId cluster;
  NodeId self;
  /// The founders: the members at index 0, ascending; 1 to 9. `self` is one, unless it joins.
  std::vector<NodeId> voters;
  bool joins = false;         // A new directory founds no cluster: it waits until one admits it.
  bool bootstrap = false;     // whether an empty directory may be started
  bool trusts_state = false;  // whether this start ends a doubt about the state (comparison.hpp)
  Duration election_timeout_min = milliseconds(150);  // §9.3's range
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  Duration park_timeout = milliseconds(600);      // how long a request waits for a leader
  Duration scrub_interval = seconds(3600);        // before each reading of all data; 0: none
  Duration request_timeout = milliseconds(5000);  // then the outcome of a write is "unknown"
  /// A multiple of 4096, at least 64 KiB; a batch that needs a larger segment gets one.
  u64 segment_bytes = 64ULL << 20;
  /// The payload bytes that one write gathers; at most a quarter of segment_bytes. It does not
  /// bound commands: a larger entry becomes a batch of its own, so nodes may differ in this.
  u64 batch_bytes_max = 4ULL << 20;
  u64 value_cache_bytes = 64ULL << 20;  // memory for values and recent entries
  /// Whether a leader answers reads by a lease. Then no member's clock may run faster or slower
  /// than real time by more than so many parts per million.
  bool leases = false;
  u32 drift_ppm_max = 110'000;  // Linux lets a time daemon slew a clock by a little over 10 %.
  NodeBounds bounds;            // Only simulated nodes have others than the shipped ones.
  /// Whether a leader that no majority answers steps down, and whether a node that hears a leader
  /// refuses its vote to others. Safety depends on neither. Only simulated nodes do without.
  bool check_quorum = true;
  bool leader_stickiness = true;
  /// Whether a change of one voter goes through a joint configuration too. Only simulated nodes do
  /// without.
  bool joint_changes = true;
  /// Whether a node of a cluster that has begun introduces itself to its peers when it starts. Off
  /// in simulated worlds that begin with known ids.
  bool introduces = true;
  /// The version of the node (core/node/membership/versions.hpp). An earlier one than this
  /// program's lacks all that came later. Only simulated nodes have another one.
  u16 version = wire::kFrameMinor;
  /// The version that the cluster uses before its log names one. Only simulated clusters begin with
  /// a later one than clusters that were made before versions were told apart.
  u16 first_version = wire::kFirstMinor;
  /// Whether the node takes snapshots, and merges files that mostly hold dead records. Off in some
  /// simulated worlds.
  bool compacts = true;
  /// Whether it repairs damage from its peers, and whether it keeps room for a full disk. Off in
  /// some simulated worlds.
  bool repairs = true;
  bool reserves = true;
  /// Whether it keeps a copy of each hint (core/bitcask/compaction/hint_copies.hpp). Off in some
  /// simulated worlds.
  bool copies_hints = true;
  /// Whether it records the durable end of its log (core/bitcask/format/log_end.hpp). Off in
  /// simulated worlds that model earlier releases.
  bool records_log_end = true;
  /// Whether a leader stamps entries by the wall clocks of a majority, and not by its own. Off in
  /// some simulated worlds.
  bool agrees_on_time = true;
  /// Whether entries leave the log only by a Compact, and exactly as far as it says. Each entry
  /// then takes a segment, so this suits only short scripted runs.
  bool compacts_on_request = false;

  bool check_expensive_invariants = false;  // the O(n) parts, on in the simulator
};

/// Whether the node's version knows the ids of directories
/// (core/node/membership/member_directories.hpp).
constexpr bool knows_ids(const Options& options) {
  return options.version >= wire::kSinceOf<wire::Introduction>;
}

/// Whether the node's version compares states and notices older copies of directories.
constexpr bool audits(const Options& options) { return options.version >= wire::Compare::kSince; }

/// Whether the node's version asks members before it counts on them: for a change of the members,
/// and as the target of a transfer.
constexpr bool checks_presence(const Options& options) { return options.version >= 6; }

/// Whether the node's version sends the entries of requests that come together in one message.
constexpr bool gathers_entries(const Options& options) { return options.version >= 6; }

/// The metadata format that makes programs older than `version` refuse a directory. The first
/// versions shared one format.
constexpr u16 meta_format_of(u16 version) {
  return version > wire::kFirstMinor ? static_cast<u16>(version - wire::kFirstMinor) : u16{0};
}
static_assert(meta_format_of(wire::kFrameMinor) == bitcask::kMetaFormat,
              "a new minor comes with a new format of the metadata");

/// A node that is asked to stop halts within this time.
inline Duration longest_stop(const Options& options) { return options.election_timeout_max * 4; }

inline constexpr u32 kDriftPpmMax = 500'000;

/// Says in a sentence why `options` cannot start a node; nothing if they can.
std::optional<std::string> invalid(const Options& options);

}  // namespace snowflk::node
