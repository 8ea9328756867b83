#include "sim/systems/full/check/storage/log_end_recorded.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kLogEndLagMax = seconds(1);

std::optional<SkipReason> log_end_skip_reason(const Disk& disk) {
  const DiskCounters& counters = disk.counters();
  if (counters.ignored_syncs != 0) return SkipReason::beyond_bounds;
  if (std::ranges::count(disk.damages(), bitcask::kLogEndFile, &DiskDamage::file) != 0) {
    return SkipReason::damaged_disk;
  }
  std::byte last{};
  const bool is_allocated =
      disk.peek(bitcask::kLogEndFile, bitcask::kLogEndBytes - 1, {&last, 1}) != 0;
  if (counters.scripted_errors != 0 || (!is_allocated && counters.no_space != 0)) {
    return SkipReason::disk_errors;
  }
  return std::nullopt;
}

/// Checks that LOG_END would name the batch `sequence` if the process were killed now.
Finding check_receipt(const Host& host, const StepView& view, u64 sequence) {
  const node::Node& node = full_node(host);
  const u64 directory = node.directories().own();
  const auto cached = recorded_log_end(host.disk, directory, CrashKind::process);
  const bool is_named = cached && cached->batch >= bitcask::BatchId{node.incarnation(), sequence};
  if (is_named || !recorded_log_end(host.disk, directory)) return std::nullopt;  // or no file yet
  if (const auto why = log_end_skip_reason(host.disk)) return view.skip("log_end_recorded", *why);
  return violation_of("log_end_recorded",
                      fmt::format("node {} relies on its batch {} at {}, but has not written that "
                                  "to its LOG_END file: if the process is killed now, the loss of "
                                  "the batch would pass for a torn write",
                                  host.id.value, sequence, text_of(view.at)));
}

}  // namespace

void LogEndRecorded::Progress::track_batches(const StepView& view) {
  for_each_event(
      view,
      [&](const bitcask::BatchWritten& batch) {
        if (batch.count != 0) written_batch = batch.sequence;
      },
      [&](const bitcask::BatchDurable& batch) {
        if (batch.sequence != written_batch) return;
        durable_batch = written_batch;
        if (unrecorded_batch != 0) return;
        unrecorded_batch = written_batch;
        unrecorded_since = view.clock;
      });
}

Finding LogEndRecorded::observe(const Host& host, const StepView& view) {
  const node::Node& node = full_node(host);
  Progress& progress = progress_by_node_[host.id];
  if (view.booted) progress = {};
  if (view.stop_requested) {
    progress.stop_deadline = view.clock + node::shutdown_timeout(node.options());
  }
  const bool shuts_down = !view.halt.empty() && view.halt.front().kind == node::HaltKind::stopped &&
                          view.clock < progress.stop_deadline && node.refusing_reason().empty();
  if (node.phase() != node::Phase::running && !shuts_down) {
    progress.written_batch = progress.durable_batch = progress.unrecorded_batch = 0;
    return std::nullopt;
  }
  const u64 durable_before = progress.durable_batch;
  progress.track_batches(view);
  if (progress.durable_batch != durable_before) {
    if (auto finding = check_receipt(host, view, progress.durable_batch)) return finding;
  }
  if (progress.unrecorded_batch == 0) return std::nullopt;
  const bool must_be_current = shuts_down || node.store().is_log_idle();
  if (!must_be_current && view.clock < progress.unrecorded_since + kLogEndLagMax) {
    return std::nullopt;
  }
  if (!shuts_down && (!node.disk_is_idle() || view.deadline <= view.clock)) return std::nullopt;

  const bitcask::BatchId required_batch{
      node.incarnation(), must_be_current ? progress.durable_batch : progress.unrecorded_batch};
  progress.unrecorded_batch =
      required_batch.sequence == progress.durable_batch ? 0 : progress.durable_batch;
  progress.unrecorded_since = view.clock;
  const auto recorded = recorded_log_end(host.disk, node.directories().own());
  if (recorded && recorded->batch >= required_batch) {
    view.mark_property_checked("log_end_recorded");
    return std::nullopt;
  }
  if (const auto why = log_end_skip_reason(host.disk)) {
    return view.skip("log_end_recorded", *why);
  }
  return violation_of("log_end_recorded",
                      fmt::format("node {} has not recorded in its LOG_END file at {} that its "
                                  "batch {} is durable, although {}",
                                  host.id.value, text_of(view.at), required_batch.sequence,
                                  shuts_down        ? "it has shut down"
                                  : must_be_current ? "it is idle"
                                                    : "a second has passed"));
}

}  // namespace snowflk::sim
