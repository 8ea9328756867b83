#include "sim/systems/full/check/storage/snapshot_rules.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/check/storage/retention_limits.hpp"

namespace snowflk::sim {
namespace {

/// Sealed segments that must be retained for repairs and for lagging followers
/// (docs/run/STORAGE.md).
constexpr std::size_t kSegmentsKeptForRepairs = 3;
constexpr std::size_t kSegmentsKeptForFollower = 8;

Violation snapshot_rule_violation(const StepView& view, ViolatedProperty property,
                                  std::string_view description) {
  return violation_of(property, fmt::format("node {} {} (seen at {})", view.node.value, description,
                                            text_of(view.at)));
}

template <class T>
std::optional<T> decode_if_kind(Bytes frame) {
  const bool kind_matches = peek_kind(frame) == static_cast<wire::FrameKind>(T::kFrameKind);
  return kind_matches ? decode_message_as<T>(frame) : std::nullopt;
}

Finding check_snapshot_reply(const StepView& view, Bytes frame) {
  if (const auto reply = decode_if_kind<wire::InstallSnapshotReply>(frame);
      reply && !reply->installed) {
    const auto chunk = decode_if_kind<wire::InstallSnapshot>(view.received_frame);
    const bool is_reply_to_chunk = chunk && chunk->term == view.term &&
                                   chunk->last_included_index == reply->last_included_index;
    if (is_reply_to_chunk) view.mark_property_checked("install_keeps_log");
    if (is_reply_to_chunk &&
        view.log->contains(chunk->last_included_index, chunk->last_included_term)) {
      return snapshot_rule_violation(
          view, "install_keeps_log",
          fmt::format(
              "keeps fetching a snapshot whose last entry is already in its log, at index {}",
              chunk->last_included_index.value));
    }
  }
  if (const auto reply = decode_if_kind<wire::RebuildReply>(frame)) {
    const auto request = decode_if_kind<wire::Rebuild>(view.received_frame);
    if (request) view.mark_property_checked("rebuilt_up_to_date");
    if (request && request->last_term > reply->last_log_term) {
      return snapshot_rule_violation(
          view, "rebuilt_up_to_date",
          fmt::format("offers to rebuild a corrupt node that has a higher term: the offered log "
                      "ends in term {}, expected at least {}",
                      reply->last_log_term.value, request->last_term.value));
    }
  }
  return std::nullopt;
}

}  // namespace

Finding check_hint_copy_fallback(const StepView& view, const Disk& disk) {
  if (view.state == nullptr || view.state->raft() != nullptr) return std::nullopt;
  for (const bitcask::DiskRead& read : view.reads) {
    if (read.file.kind == bitcask::FileKind::hint_copy) {
      view.mark_property_checked("hint_copy_is_used");
    }
  }
  const bitcask::Corruption* corruption = view.state->store().corruption();
  if (corruption == nullptr || corruption->file.kind != bitcask::FileKind::hint) {
    return std::nullopt;
  }
  const bool starts_refusing = has_event<node::WithdrewFromRaft>(view.events);
  const bitcask::FileId copy{bitcask::FileKind::hint_copy, corruption->file.number};
  if (!starts_refusing ||
      std::ranges::count(view.state->files(), copy, &bitcask::FoundFile::file) == 0) {
    return std::nullopt;
  }
  const auto truncates_hint_copy = [&](const DiskDamage& damage) {
    return damage.kind == DamageKind::range && damage.file == copy &&
           has_file(view.state->files(), copy, damage.offset);
  };
  if (std::ranges::any_of(disk.damages(), truncates_hint_copy)) {
    return std::nullopt;  // The node detects a truncated copy from its size alone.
  }
  return snapshot_rule_violation(view, "hint_copy_is_used",
                                 "reports a corrupt hint file without trying its backup copy");
}

Finding SnapshotRules::observe(const StepView& view) {
  if (view.state == nullptr) return std::nullopt;
  const node::Node& node = *view.state;
  if (node.raft() == nullptr) return std::nullopt;
  for (const node::Send& send : view.sends) {
    if (Finding finding = check_snapshot_reply(view, send.frame)) return finding;
  }
  if (retention_states_.size() < view.node.value) retention_states_.resize(view.node.value);
  RetentionState& retention = retention_states_[view.node.value - 1];
  if (Finding found = view.events.empty() ? std::nullopt : check_snapshot_events(view, retention)) {
    return found;
  }
  Finding finding = check_log_kept_for_followers(view, retention);
  // A node with a stalled disk steps down in the step in which it is elected.
  const bool has_seen_leader =
      !node.raft()->leader().nobody() || has_event<raft::BecameLeader>(view.events);
  if (has_seen_leader || node.is_full() || node.manual_compaction_pending()) {
    retention.may_drop_log = true;
  }
  return finding;
}

Finding SnapshotRules::check_snapshot_events(const StepView& view, RetentionState& retention) {
  const bitcask::Store& store = view.state->store();
  bool snapshot_taken = false;
  for_each_event(
      view, [&](const node::Started&) { retention = {.floor = store.floor()}; },
      [&](const node::SnapshotTaken&) { snapshot_taken = true; });
  if (!snapshot_taken) return std::nullopt;
  view.mark_property_checked("log_as_listed");
  const auto listed_log_segments =
      std::ranges::count_if(store.manifest().segments, [](const auto& manifest_segment) {
        return !manifest_segment.compacted && !manifest_segment.is_obsolete_segment;
      });
  if (store.sealed_segments() >= static_cast<std::size_t>(listed_log_segments)) {
    return snapshot_rule_violation(
        view, "log_as_listed",
        fmt::format(
            "counts more segments in its log than its manifest lists: {} counted, {} listed",
            store.sealed_segments() + 1, listed_log_segments));
  }
  const bool must_keep_log = view.state->members().ids().size() > 1 && !retention.may_drop_log;
  if (must_keep_log) view.mark_property_checked("log_kept_for_repairs");
  if (must_keep_log && store.floor() > retention.floor &&
      store.sealed_segments() < kSegmentsKeptForRepairs) {
    return snapshot_rule_violation(
        view, "log_kept_for_repairs",
        fmt::format("compacted its log before it knew a leader: it has {} sealed segments left for "
                    "repairs, expected at least {}",
                    store.sealed_segments(), kSegmentsKeptForRepairs));
  }
  return std::nullopt;
}

Finding SnapshotRules::check_log_kept_for_followers(const StepView& view,
                                                    RetentionState& retention) {
  const node::Node& node = *view.state;
  const std::size_t sealed_segment_count = node.store().sealed_segments();
  const bool sends_chunk = std::ranges::any_of(view.sends, [](const node::Send& send) {
    return decode_if_kind<wire::InstallSnapshot>(send.frame).has_value() ||
           decode_if_kind<wire::InstallState>(send.frame).has_value();
  });
  if (sends_chunk || sealed_segment_count < retention.segments_kept_for_install) {
    retention.segments_kept_for_install = sealed_segment_count;
  }
  if (node.snapshot_sender().active()) {
    const u64 snapshot_segments = node.snapshot_sender().bytes() / node.store().segment_bytes();
    retention.segments_kept_for_install =
        std::min<std::size_t>(retention.segments_kept_for_install, snapshot_segments);
  }
  if (decode_if_kind<wire::NoDiskSpace>(view.received_frame)) {
    retention.disk_full_at[view.received_from] = view.clock;
  }
  const LogIndex floor = node.store().manifest().start.last_index;
  const LogIndex previous_floor = std::exchange(retention.pending_log_floor, floor);
  // A leader that already retains enough sealed segments may drop entries. The count may include a
  // segment sealed in this step.
  const bool retains_enough =
      sealed_segment_count >= kSegmentsKeptForFollower + retention.segments_kept_for_install;
  if (floor == previous_floor || retains_enough || view.role != raft::Role::leader) {
    return std::nullopt;
  }
  if (node.options().compacts_on_request) return std::nullopt;
  if (node.is_low_on_space()) return view.skip("log_kept_for_followers", SkipReason::little_room);
  view.mark_property_checked("log_kept_for_followers");
  for (const NodeId voter : node.members().ids()) {
    const auto disk_full_report = retention.disk_full_at.find(voter);
    if (disk_full_report != retention.disk_full_at.end() &&
        view.clock - disk_full_report->second < node.options().election_timeout_max) {
      continue;
    }
    const raft::Progress& progress = node.raft()->progress(voter);
    const bool is_responsive =
        view.clock - progress.last_contact < node.options().election_timeout_max;
    const bool needs_dropped_entries =
        progress.match_index >= previous_floor && progress.match_index < floor;
    if (voter != view.node && is_responsive && needs_dropped_entries &&
        progress.state != raft::ProgressState::snapshot) {
      return snapshot_rule_violation(
          view, "log_kept_for_followers",
          fmt::format("drops entries that node {} still needs: it compacts up to entry {}, but "
                      "that node's match index is {}",
                      voter.value, floor.value, progress.match_index.value));
    }
  }
  return std::nullopt;
}

namespace {

constexpr i64 kSilentElectionTimeouts = 8;

bool received_chunk_request(const StepView& view, NodeId from, LogIndex index) {
  if (view.received_from != from ||
      peek_kind(view.received_frame) != wire::kFrameKindOf<wire::InstallSnapshotReply>) {
    return false;
  }
  const auto reply = peek_fields<wire::InstallSnapshotReply>(view.received_frame);
  return reply && reply->term == view.term && reply->last_included_index == index &&
         !reply->installed;
}

}  // namespace

Finding ExplainedAborts::observe(const Host& host, const StepView& view) {
  Transfer& transfer = transfers_[view.node.value - 1];
  if (transfer.to.nobody() && view.role != raft::Role::leader) return std::nullopt;
  // A leader ignores the replies of a member that is too old for the cluster.
  if (received_chunk_request(view, transfer.to, transfer.index) &&
      !view.state->versions().refuses(transfer.to)) {
    transfer.last_reply_at = view.clock;
  }
  Finding finding;
  for_each_event(view, [&](const node::SnapshotSendAborted& event) {
    const Transfer aborted = std::exchange(transfer, {});
    if (view.raft == nullptr || aborted.to != event.member) return;
    if (explains(host, view, aborted, event.why)) return;
    finding = make_step_violation(
        view, "explained_errors",
        fmt::format("aborts its snapshot transfer to node {} for the reason {}, which is not true",
                    event.member.value, name_of(event.why)),
        "abort");
  });
  const node::SnapshotSender& sender = view.state->snapshot_sender();
  if (sender.to() != transfer.to || sender.index() != transfer.index) {
    transfer = {.to = sender.to(), .index = sender.index(), .last_reply_at = view.clock};
  }
  transfer.bytes = sender.bytes();
  return finding;
}

bool ExplainedAborts::explains(const Host& host, const StepView& view, const Transfer& transfer,
                               node::SnapshotAbortReason reason) {
  const bitcask::Store& store = view.state->store();
  switch (reason) {
    case node::SnapshotAbortReason::silent:
      return view.clock - transfer.last_reply_at >=
             view.state->options().election_timeout_max * kSilentElectionTimeouts;
    case node::SnapshotAbortReason::too_slow:
      // Only applied entries are retained for the follower's sake.
      return store.compactable_segments(view.applied, 0) >
             store.compactable_segments(transfer.index, 0) + kRetainedSegmentsMax +
                 transfer.bytes / store.segment_bytes();
    case node::SnapshotAbortReason::own_room: return may_lack_space(host);
    case node::SnapshotAbortReason::no_room:
      return peek_kind(view.received_frame) == wire::kFrameKindOf<wire::NoDiskSpace>;
  }
  return false;
}

}  // namespace snowflk::sim
