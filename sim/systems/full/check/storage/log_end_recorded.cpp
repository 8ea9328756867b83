#include "sim/systems/full/check/storage/log_end_recorded.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

constexpr Duration kLogEndLagMax = seconds(1);

std::optional<SkipReason> log_end_skip_reason(const Disk& disk) {
  const DiskCounters& counters = disk.counters();
  if (counters.lies != 0) return SkipReason::beyond_bounds;
  if (std::ranges::count(disk.damages(), bitcask::kLogEndFile, &DiskDamage::file) != 0) {
    return SkipReason::damaged_disk;
  }
  std::byte last{};
  const bool is_allocated =
      disk.peek(bitcask::kLogEndFile, bitcask::kLogEndBytes - 1, {&last, 1}) != 0;
  if (counters.ordered_errors != 0 || (!is_allocated && counters.no_space != 0)) {
    return SkipReason::disk_errors;
  }
  return std::nullopt;
}

}  // namespace

void LogEndRecorded::Progress::follow(const StepView& view) {
  for_each_event(
      view,
      [&](const bitcask::BatchWritten& batch) {
        if (batch.count != 0) written = batch.sequence;
      },
      [&](const bitcask::BatchDurable& batch) {
        if (batch.sequence != written) return;
        durable = written;
        if (awaited != 0) return;
        awaited = written;
        awaited_since = view.clock;
      });
}

Finding LogEndRecorded::observe(const Host& host, const StepView& view) {
  const node::Node& node = full_node(host);
  Progress& progress = nodes_[host.id];
  if (view.booted) progress = {};
  if (view.told_to_stop) {
    progress.stop_deadline = view.clock + node::shutdown_timeout(node.options());
  }
  const bool shuts_down = !view.halt.empty() && view.halt.front().kind == node::HaltKind::stopped &&
                          view.clock < progress.stop_deadline && node.refusing_reason().empty();
  if (node.phase() != node::Phase::running && !shuts_down) {
    progress.written = progress.durable = progress.awaited = 0;
    return std::nullopt;
  }
  progress.follow(view);
  if (progress.awaited == 0) return std::nullopt;
  const bool needs_all = shuts_down || node.store().is_quiet();
  if (!needs_all && view.clock < progress.awaited_since + kLogEndLagMax) return std::nullopt;
  if (!shuts_down && (!node.disk_is_settled() || view.deadline <= view.clock)) return std::nullopt;

  const bitcask::BatchId needed{node.incarnation(),
                                needs_all ? progress.durable : progress.awaited};
  progress.awaited = needed.sequence == progress.durable ? 0 : progress.durable;
  progress.awaited_since = view.clock;
  const auto recorded = host.disk.recorded_log_end(node.directories().own());
  if (recorded && recorded->batch >= needed) {
    view.note_checked("log_end_recorded");
    return std::nullopt;
  }
  if (const auto why = log_end_skip_reason(host.disk)) {
    return view.skip("log_end_recorded", *why);
  }
  return violation_of(
      "log_end_recorded",
      fmt::format("node {} has not recorded at {} that its batch {} is durable, although {}",
                  host.id.value, text_of(view.at), needed.sequence,
                  shuts_down  ? "it has shut down"
                  : needs_all ? "it is idle"
                              : "a second has passed"));
}

}  // namespace snowflk::sim
