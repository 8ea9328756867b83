// Resource limits of simulated nodes, pinned to the values with which each was first released.
//
// They deliberately duplicate core/base/bounds.hpp, so that raising a limit there does not change
// the meaning of existing seeds and scenarios.
#pragma once

#include "core/base/bounds.hpp"

namespace snowflk::sim {

struct PinnedNodeLimit {
  u64 NodeBounds::* member = nullptr;
  u64 least = 0;  // the smallest value that the generator picks
  u64 default_value = 0;
};

/// Do not reorder: the generator samples the limits in this order.
inline constexpr PinnedNodeLimit kPinnedNodeLimits[] = {
    {&NodeBounds::parked_requests_max, 1, 4096},
    {&NodeBounds::pending_reads_max, 1, 16384},
    {&NodeBounds::peer_reads_max, 1, 4096},
    {&NodeBounds::uncommitted_bytes_max, 1, 64 << 20},
    {&NodeBounds::derived_bytes_max, 1, 64 << 20},
    {&NodeBounds::entries_per_message_max, 1, 1024},
    {&NodeBounds::inflight_messages_max, 1, 4},
    {&NodeBounds::inflight_bytes_max, 1, 4 << 20},
    {&NodeBounds::pending_sends_max, 1, 2},
    {&NodeBounds::install_reads_max, 1, 64},
    {&NodeBounds::applies_per_step_max, 1, 1024},
    {&NodeBounds::reply_bytes_per_step_max, 1, 1 << 20},
    {&NodeBounds::read_ahead_max, 1, 64},
    {&NodeBounds::many_entries, 1, 1024},
    {&NodeBounds::joined_read_bytes_max, 1, 256 << 10},
    {&NodeBounds::read_ahead_bytes_max, 1, 8 << 20},
    {&NodeBounds::state_bytes_max, 1, 16 << 20},
    {&NodeBounds::table_keys_max, 4, 3072},
    {&NodeBounds::tables_per_step_max, 1, 4},
    {&NodeBounds::slice_keys, 1, 256},
    {&NodeBounds::snapshot_entries_max, 8, 1 << 18},
    {&NodeBounds::snapshot_changes_max, 8, 1 << 20},
    {&NodeBounds::hints_max, 2, 16},
    {&NodeBounds::spare_hint_rows_max, 1, 1024},
    {&NodeBounds::merge_records_max, 64, 1 << 19},
    {&NodeBounds::merge_bytes_max, 16384, 64 << 20},
    {&NodeBounds::moves_per_step_max, 1, 1024},
    {&NodeBounds::small_files_max, 2, 16},
    {&NodeBounds::sessions_max, 1, 10'000},
    {&NodeBounds::session_bytes_max, 1, 8 << 20},
    {&NodeBounds::session_ms_max, 1, 3'600'000},
    {&NodeBounds::changed_keys_max, 1, 16384},
    {&NodeBounds::fetched_bytes_max, 1, 32 << 20},
    {&NodeBounds::held_answers_max, 4, 4096},
    {&NodeBounds::work_per_wake_max, 1, 4 << 20},
    {&NodeBounds::bulk_keys, 1, 256},
    {&NodeBounds::inline_state_bytes_max, 1, 8 << 10},
    {&NodeBounds::reap_pause_ms, 1, 3},
    {&NodeBounds::timeouts_per_comparison, 1, 10},
};

constexpr void apply_pinned_node_limits(NodeBounds& bounds) {
  for (const PinnedNodeLimit& limit : kPinnedNodeLimits) bounds.*limit.member = limit.default_value;
}

inline constexpr NodeBounds kDefaultNodeLimits = [] {
  NodeBounds bounds;
  apply_pinned_node_limits(bounds);
  return bounds;
}();

}  // namespace snowflk::sim
