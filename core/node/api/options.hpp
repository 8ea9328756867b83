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
  /// Exchange directory ids with peers on every start, not only during bootstrap. Disabled in
  /// simulations that preassign the ids.
  bool always_sends_handshake = true;
  /// The node's protocol version (core/node/membership/versions.hpp). The simulator lowers it to
  /// emulate older releases, which disables all newer features.
  u16 version = wire::kProtocolVersion;
  /// The cluster's protocol version until a log entry activates another. Real clusters use the
  /// default, which predates version negotiation; only the simulator starts with a newer one.
  u16 first_version = wire::kBaseProtocolVersion;
  /// Enables snapshots and merges of files with mostly dead records. Disabled in some simulations.
  bool compacts = true;
  /// Enable repair of corruption from peers, and the disk space reserve. Disabled in some
  /// simulations.
  bool repairs = true;
  bool reserves = true;
  /// Keep a redundant copy of each hint file (core/bitcask/compaction/hint_copies.hpp). Disabled in
  /// some simulations.
  bool copies_hints = true;
  /// Record the durable end of the log in a separate file, so that recovery notices a lost tail
  /// (core/bitcask/format/log_end.hpp). Disabled in simulations of older releases.
  bool records_log_end = true;
  /// Derive entry timestamps from the wall clocks of a majority instead of the leader's alone.
  /// Disabled in some simulations.
  bool agrees_on_time = true;
  /// Compact the log only on a `Compact` input, and exactly up to the requested index. Each entry
  /// then occupies a segment, so this only suits short scripted runs.
  bool compacts_on_request = false;

  bool check_expensive_invariants = false;  // O(n) checks, enabled in the simulator
};

/// Whether the protocol version gives each data directory a random id, which exposes a member that
/// has lost its disk (core/node/membership/member_directories.hpp).
constexpr bool supports_directory_ids(const Options& options) {
  return options.version >= wire::kMinVersionOf<wire::Introduction>;
}

/// Whether the protocol version supports replica consistency checks and detects rolled-back data
/// directories.
constexpr bool supports_consistency_checks(const Options& options) {
  return options.version >= wire::CompareRequest::kMinProtocolVersion;
}

/// Whether the protocol version verifies that members are reachable before a membership change or a
/// leadership transfer.
constexpr bool checks_reachability(const Options& options) { return options.version >= 6; }

/// Whether the protocol version batches the entries of simultaneous requests into one message.
constexpr bool batches_proposals(const Options& options) { return options.version >= 6; }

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
