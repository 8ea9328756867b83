// Startup options of a node: its id, peers, timeouts and sizes.
//
// Of the options that a server sets, only the clock drift bound affects safety, and only with
// leases. Any value within range is allowed; `invalid()` checks the ranges.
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
  /// The 1 to 9 initial members, in ascending order. Includes `self` unless `joins` is set.
  std::vector<NodeId> voters;
  bool joins = false;      // if the data directory is new, join an existing cluster
  bool bootstrap = false;  // allow starting from an empty directory
  /// At startup, trust this node's state even if a consistency check left it suspect
  /// (comparison.hpp).
  bool clears_suspected_divergence = false;
  Duration election_timeout_min = milliseconds(150);  // range recommended in §9.3
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  Duration park_timeout = milliseconds(600);  // how long a queued request waits for a leader
  Duration scrub_interval = seconds(3600);    // pause between scrubs; 0 disables them
  /// After this long, a write is answered with "outcome unknown".
  Duration request_timeout = milliseconds(5000);
  /// A multiple of 4096, at least 64 KiB; a batch that needs a larger segment gets one.
  u64 segment_bytes = 64ULL << 20;
  /// Maximum payload bytes per group commit; at most a quarter of `segment_bytes`. A larger entry
  /// gets a batch of its own, so this does not limit command size and may differ between nodes.
  u64 batch_bytes_max = 4ULL << 20;
  u64 value_cache_bytes = 64ULL << 20;  // memory for values and recent entries
  /// Enables lease-based reads. Every member's clock rate must then stay within `drift_ppm_max`
  /// parts per million of real time.
  bool leases = false;
  u32 drift_ppm_max = 110'000;  // Linux lets a time daemon slew a clock by a little over 10 %.
  NodeBounds bounds;            // Only the simulator overrides the defaults.
  /// CheckQuorum: a leader steps down if it loses contact with a majority. Leader stickiness: a
  /// node that has recently heard from a leader denies votes. Neither affects safety, and only the
  /// simulator disables them.
  bool check_quorum = true;
  bool leader_stickiness = true;
  /// Use joint consensus even for single-voter changes. Only the simulator disables this.
  bool joint_changes = true;
  /// The highest protocol version that the node offers (core/node/membership/versions.hpp). The
  /// simulator lowers it to `wire::kPreviousProtocolVersion` to test rolling upgrades.
  u16 version = wire::kProtocolVersion;
  /// The next two options let a simulated script begin with a cluster that has already formed: its
  /// nodes know each other's directory ids, and its log needs no version entry. A real cluster
  /// sends the handshake on every connection, and uses the base version until an entry activates
  /// another, because a joining node may replay the log of any release.
  bool always_sends_handshake = true;
  u16 first_version = wire::kBaseProtocolVersion;
  /// Enables snapshots and merges of files with mostly dead records. Disabled in a read-only store.
  bool compacts = true;
  /// Keeps a reserve of disk space, and a copy of each hint file. Disabled in a read-only store and
  /// in offline tools.
  bool reserves = true;
  /// Compact the log only on a `Compact` input, and exactly up to the requested index. Each entry
  /// then occupies a segment, so this only suits short scripted runs.
  bool compacts_on_request = false;

  bool check_expensive_invariants = false;  // O(n) checks, enabled in the simulator
};

/// The on-disk metadata format version that makes binaries older than protocol `version` refuse a
/// data directory. Protocol versions up to `wire::kBaseProtocolVersion` share format 0.
constexpr u16 meta_format_of(u16 version) {
  return version > wire::kBaseProtocolVersion
             ? static_cast<u16>(version - wire::kBaseProtocolVersion)
             : u16{0};
}
static_assert(meta_format_of(wire::kProtocolVersion) == bitcask::kMetaFormat,
              "each protocol version needs a new metadata format version");

/// Upper bound on the duration of a graceful shutdown.
inline Duration shutdown_timeout(const Options& options) {
  return options.election_timeout_max * 4;
}

inline constexpr u32 kDriftPpmMax = 500'000;

/// Returns an error message if `options` are invalid, otherwise nullopt.
std::optional<std::string> invalid(const Options& options);

}  // namespace snowflk::node
