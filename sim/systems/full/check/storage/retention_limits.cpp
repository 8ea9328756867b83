#include "sim/systems/full/check/storage/retention_limits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/bitcask/io/reserve.hpp"
#include "core/node/node.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

/// Slack: one sealed segment does not trigger a snapshot, and this step may have sealed another.
constexpr std::size_t kSealedSegmentSlack = 2;

Violation retention_violation(const StepView& view, std::string_view description) {
  return violation_of(
      "kept_for_others",
      fmt::format("node {} keeps {} (seen at {})", view.node.value, description, text_of(view.at)));
}

bool is_listed_in(const bitcask::Manifest& manifest, bitcask::FileId file) {
  if (file.kind == bitcask::FileKind::segment) {
    return std::ranges::none_of(
        manifest.segments, [&](const bitcask::ManifestSegment& manifest_segment) {
          return manifest_segment.segment == file.number && manifest_segment.is_obsolete_segment;
        });
  }
  return lists_snapshot_file(manifest, file);
}

std::vector<bitcask::FileId> unlisted_snapshot_files(const node::Node& node) {
  std::vector<bitcask::FileId> unlisted;
  for (const auto& [file, size] : node.files()) {
    if (is_snapshot_file(file) && !lists_snapshot_file(node.store().durable_manifest(), file)) {
      unlisted.push_back(file);
    }
  }
  return unlisted;
}

}  // namespace

Finding RetentionLimits::observe(const StepView& view) {
  if (view.state == nullptr) return std::nullopt;
  const node::Node& node = *view.state;
  members_.resize(std::max<std::size_t>(members_.size(), view.node.value));
  Member& member = members_[view.node.value - 1];
  bool dropped_data = false;
  bool wrote_batch = false;
  for_each_event(
      view,
      [&](const node::Started&) {
        member.sent_snapshot_size = {};
        member.has_dropped_data = false;
        member.leftovers = unlisted_snapshot_files(node);
      },
      [&](const node::DataDropped&) { dropped_data = true; },
      [&](const bitcask::BatchWritten&) { wrote_batch = true; });
  if (dropped_data) {
    member.has_dropped_data = true;
    view.mark_property_checked("drop_leaves_majority");
    return check_data_drop(view);
  }
  member.highest_durable_index = std::max(member.highest_durable_index, node.durable_index());
  if (node.raft() == nullptr) return std::nullopt;
  if (view.role == raft::Role::leader &&
      (latest_config_.configuration.ids().empty() ||
       latest_config_.index != node.raft()->configuration_index())) {
    latest_config_ = {.index = node.raft()->configuration_index(), .configuration = node.members()};
  }
  member.highest_commit_index = std::max(member.highest_commit_index, view.commit);
  track_snapshot_transfer(node, member);
  // Skip while a snapshot or merge is in progress, since it is about to free space.
  if (!node.can_compact() || node.is_compacting() || !node.store().can_edit_manifest()) {
    return std::nullopt;
  }
  // A batch written at the end of a step may start a new segment and so allow compaction. The node
  // notices that in a later step, at the latest when the batch is durable.
  if (Finding finding = wrote_batch ? std::nullopt : check_log(view, member)) return finding;
  return check_files(view, member);
}

void RetentionLimits::track_snapshot_transfer(const node::Node& node, Member& member) {
  const bitcask::Store& store = node.store();
  const LogIndex sending_index = node.snapshot_sender().index();
  // One step can abort a transfer and begin the next, with another snapshot of the same index.
  const u64 sending_bytes = node.snapshot_sender().bytes();
  const bool is_other_snapshot = sending_index != member.sending_snapshot_index ||
                                 sending_bytes != member.sending_snapshot_bytes;
  if (is_other_snapshot && sending_index != LogIndex{}) {
    u64 non_log_bytes = 0;
    u64 log_bytes = 0;
    for (const auto& manifest_segment : store.durable_manifest().segments) {
      if (!manifest_segment.is_obsolete_segment) {
        (manifest_segment.compacted ? non_log_bytes : log_bytes) += manifest_segment.bytes;
      }
    }
    for (const auto& file : store.durable_manifest().merged) non_log_bytes += file.bytes;
    for (const auto& hint : store.durable_manifest().hints) non_log_bytes += hint.bytes;
    member.sent_snapshot_size = {
        .segments =
            std::max(member.sent_snapshot_size.segments, non_log_bytes / store.segment_bytes()),
        .bytes = std::max(member.sent_snapshot_size.bytes, non_log_bytes + log_bytes)};
  }
  member.sending_snapshot_index = sending_index;
  member.sending_snapshot_bytes = sending_bytes;
}

Finding RetentionLimits::check_log(const StepView& view, const Member& member) {
  const node::Node& node = *view.state;
  if (node.options().compacts_on_request) return std::nullopt;
  // Until the node knows a leader, the log_kept_for_repairs rule may prevent any compaction.
  if (node.raft()->leader().nobody()) return std::nullopt;
  view.mark_property_checked("kept_for_others");
  if (node.store().sealed_segments() <= kRetainedSegmentsMax) return std::nullopt;
  const std::size_t applied = node.store().compactable_segments(view.applied, 0);
  const u64 segments_for_install = node.is_low_on_space() ? 0 : member.sent_snapshot_size.segments;
  const u64 segments_max = kRetainedSegmentsMax + segments_for_install + kSealedSegmentSlack;
  // Each restart seals a segment, and no snapshot is possible before an entry is applied.
  if (applied <= segments_max || view.applied == LogIndex{}) return std::nullopt;
  return retention_violation(
      view, fmt::format("{} segments of applied entries in its log, more than the limit of {}",
                        applied, segments_max));
}

Finding RetentionLimits::check_files(const StepView& view, Member& member) {
  const node::Node& node = *view.state;
  const bitcask::Manifest& manifest = node.store().durable_manifest();
  if (member.sending_snapshot_index == LogIndex{} || !node.disk_is_idle() ||
      node.files().size() == member.files) {
    return std::nullopt;
  }
  member.files = node.files().size();
  u64 obsolete_bytes = 0;
  for (const auto& [file, size] : node.files()) {
    if (std::ranges::count(member.leftovers, file) != 0) continue;
    // A newer merged file is not obsolete: it may be waiting for the next snapshot to list it.
    const bool is_older = file.number < manifest.hints.back().number;
    const bool has_data =
        bitcask::uses_shared_file_numbers(file.kind) && file.kind != bitcask::FileKind::hint_copy;
    if (has_data && is_older && !is_listed_in(manifest, file)) obsolete_bytes += size;
  }
  if (obsolete_bytes <= member.sent_snapshot_size.bytes) return std::nullopt;
  return retention_violation(
      view,
      fmt::format("{} obsolete bytes, but the snapshot that it sends justifies at most {} bytes",
                  obsolete_bytes, member.sent_snapshot_size.bytes));
}

/// A wire::FollowerBehind message with `held_index` set permits the follower to drop its data.
Finding RetentionLimits::check_data_drop_permissions(const StepView& view) const {
  if (view.role != raft::Role::leader) return std::nullopt;
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<wire::FollowerBehind>) continue;
    const auto data_drop_permission = peek_fields<wire::FollowerBehind>(send.frame);
    if (!data_drop_permission || data_drop_permission->held_index == LogIndex{}) continue;
    view.mark_property_checked("drop_leaves_majority");
    const auto has_entry = [&](NodeId id) {
      if (id == send.to || id.value > members_.size()) return false;
      const Duration time_since_contact = view.clock - view.raft->progress(id).last_contact;
      const bool is_responsive =
          id == view.node || time_since_contact < view.state->options().election_timeout_min;
      return is_responsive &&
             members_[id.value - 1].highest_durable_index >= data_drop_permission->held_index;
    };
    if (view.state->members().holds_for_majority(has_entry)) continue;
    return violation_of(
        "drop_leaves_majority",
        fmt::format("node {} lets node {} drop its data at {}, but the other members that are "
                    "responsive and have entry {} are not a majority",
                    view.node.value, send.to.value, text_of(view.at),
                    data_drop_permission->held_index.value));
  }
  return std::nullopt;
}

Finding RetentionLimits::check_data_drop(const StepView& view) const {
  const LogIndex highest_commit_index = members_[view.node.value - 1].highest_commit_index;
  const auto has_entry = [&](const Member& other) {
    return !other.has_dropped_data && other.highest_durable_index >= highest_commit_index;
  };
  const auto holder_count = std::ranges::count_if(members_, has_entry);
  // Use the leader's configuration, which the lagging node may not have received yet.
  if (latest_config_.configuration.ids().empty() ||
      latest_config_.configuration.holds_for_majority([&](NodeId id) {
        return id.value <= members_.size() && has_entry(members_[id.value - 1]);
      })) {
    return std::nullopt;
  }
  return violation_of(
      "drop_leaves_majority",
      fmt::format("node {} drops its data, and only {} others have entry {}, which is not a "
                  "majority (seen at {})",
                  view.node.value, holder_count, highest_commit_index.value, text_of(view.at)));
}

namespace {

bool is_leftover(bitcask::FileId file, const bitcask::Manifest& manifest) {
  if (file.kind == bitcask::FileKind::segment) {
    return std::ranges::count(manifest.segments, file.number, &bitcask::ManifestSegment::segment) ==
           0;
  }
  if (is_snapshot_file(file)) return !lists_snapshot_file(manifest, file);
  return file == bitcask::Reserve::kSpaceProbeFile;
}

}  // namespace

Finding check_space_for_startup(const StepView& view, const Disk& disk) {
  const node::Node& node = *view.state;
  const bitcask::Store& store = node.store();
  if (store.state() != bitcask::StoreState::opening || !store.lacks_space()) return std::nullopt;
  if (!node.disk_is_idle()) return std::nullopt;
  if (disk.counters().failed_unlinks != 0) {
    return view.skip("space_for_startup", SkipReason::disk_errors);
  }
  view.mark_property_checked("space_for_startup");
  for (const auto& [file, size] : node.files()) {
    if (!is_leftover(file, store.manifest())) continue;
    return violation_of(
        "space_for_startup",
        fmt::format("node {} waits for disk space to start, but keeps the unused file {} of {} "
                    "bytes (seen at {})",
                    view.node.value, file_name(file), size, text_of(view.at)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
