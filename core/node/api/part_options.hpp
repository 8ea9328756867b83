// Derives the options of Raft and the store from the node's options.
#pragma once

#include <algorithm>

#include "core/base/siphash.hpp"
#include "core/bitcask/format/store_options.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/node/api/options.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {

inline raft::Options raft_options(const Options& options) {
  raft::Options raft;
  raft.self = options.self;
  raft.voters = options.voters;
  raft.election_timeout_min = options.election_timeout_min;
  raft.election_timeout_max = options.election_timeout_max;
  raft.heartbeat_interval = options.heartbeat_interval;
  raft.entries_per_message_max = static_cast<u32>(options.bounds.entries_per_message_max);
  raft.inflight_messages_max = static_cast<u32>(options.bounds.inflight_messages_max);
  raft.inflight_bytes_max = options.bounds.inflight_bytes_max;
  raft.peer_reads_max = options.bounds.peer_reads_max;
  raft.bytes_per_message_max = options.batch_bytes_max;
  raft.check_quorum = options.check_quorum;
  raft.leader_stickiness = options.leader_stickiness;
  raft.joint_changes = options.joint_changes;
  raft.drift_ppm_max = options.drift_ppm_max;
  raft.check_expensive_invariants = options.check_expensive_invariants;
  return raft;
}

/// The part of `value_cache_bytes` that holds recent entries. They are needed only until they are
/// applied and replicated, so a large cache gives most of its memory to values.
inline u64 entry_cache_bytes(const Options& options) {
  constexpr u64 kSufficientBytes = 8 << 20;
  return std::clamp(kSufficientBytes, options.value_cache_bytes / 8, options.value_cache_bytes / 2);
}

inline bitcask::StoreOptions store_options(const Options& options, u64 entropy, u64 directory) {
  return bitcask::StoreOptions{.cluster = options.cluster,
                               .node = options.self,
                               .members = options.voters,
                               .segment_bytes = options.segment_bytes,
                               .batch_bytes_max = options.batch_bytes_max,
                               .cache_bytes = entry_cache_bytes(options),
                               .entropy = entropy,
                               .bootstrap = options.bootstrap,
                               .first_format = meta_format_of(options.first_version),
                               .meta_format = meta_format_of(options.version),
                               .bounds = options.bounds,
                               .segment_per_entry = options.compacts_on_request,
                               .directory = directory};
}

/// Derives the entropy for a directory id. Clients can read the id, so `entropy`, which also seeds
/// the hash tables, is hashed first.
inline u64 directory_id_entropy(u64 entropy) { return siphash13({}, entropy, 2); }

inline bitcask::Records::Options records_options(const Options& options, u64 entropy) {
  return {.cache_bytes = options.value_cache_bytes - entry_cache_bytes(options),
          .salt = options.cluster.value,
          .table_keys_max = options.bounds.table_keys_max,
          .secret = entropy};
}

}  // namespace snowflk::node
