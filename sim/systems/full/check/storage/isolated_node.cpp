#include "sim/systems/full/check/storage/isolated_node.hpp"

#include "sim/base/step_view.hpp"
#include "sim/engine/nodes/supervisor.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kIsolatedStepsMax = 1'000'000;  // guards against livelock

}  // namespace

IsolatedNode::IsolatedNode(const Host& host, const WorldOptions& world, VirtualTime now, u64 seed,
                           std::unique_ptr<NodeProbeView> view)
    : host_(host),
      world_options_(world),
      now_(host.clock.now(now)),
      prng_(seed, 0, 0),
      disk_(host.disk),
      options_(full_node(host).options()),
      node_(options_),
      view_(std::move(view)) {
  options_.bootstrap = false;
  disk_.fork(seed);
  disk_.set_options({.queued_counts_as_in_flight = disk_.options().queued_counts_as_in_flight});
  disk_.set_full(false);
  disk_.clear_scripted_faults();
  disk_.stall_until({});
  disk_.stall_reads({});
}

void IsolatedNode::step(const node::Input& input) {
  node_.step(now_, input, effects_);
  work_units_ += estimate_step_cost(effects_);
  events_.insert(events_.end(), effects_.events.begin(), effects_.events.end());
  for (const bitcask::DiskOp& op : effects_.disk) disk_.issue(op, schedule_, 0, {});
  for (const bitcask::DiskRead& read : effects_.reads) disk_.issue(read, schedule_, 0, {});
  if (!effects_.halt.empty()) halt_reason_ = effects_.halt.front().reason;
  if (view_) view_->stepped(node_, input, effects_, &disk_);
}

void IsolatedNode::crash(CrashKind kind, Unsynced unsynced) {
  if (unsynced == Unsynced::chosen) {
    disk_.set_crash_outcome(disk_.draw_all_or_nothing_outcome(prng_));
  }
  disk_.crash(kind, unsynced);
  if (view_) view_->crashed(kind, unsynced, disk_);
}

void IsolatedNode::release_disk_holds() {
  disk_.hold(bitcask::Lane::log, false, schedule_, 0);
  disk_.hold(bitcask::Lane::background, false, schedule_, 0);
  disk_.hold_reads(false, schedule_);
}

bool IsolatedNode::step_disk() {
  const ScheduledEvent next = schedule_.pop();
  if (next.kind == EventKind::read_done) {
    const Disk::Read read = disk_.finish_read(next.argument);
    step(node::ReadDone{read.read_request.id, read.bytes});
    return false;
  }
  const auto completion = disk_.finish(static_cast<bitcask::Lane>(next.argument), schedule_, 0);
  if (!completion) return false;
  step(completion->refused ? node::Input{node::DiskOpFailed{completion->lane, completion->sequence,
                                                            completion->error}}
                           : node::DiskDone{completion->lane, completion->sequence});
  return true;
}

bool IsolatedNode::run_until_compacted(const Schedule& schedule, bool requests_compaction) {
  node_ = full_node(host_);
  for (ScheduledEvent pending_event : schedule.events_in_order()) {
    const bool is_for_this_node =
        pending_event.node == host_.id.value && pending_event.incarnation == host_.starts;
    pending_event.at = {};
    if (is_for_this_node && (pending_event.kind == EventKind::disk_done ||
                             pending_event.kind == EventKind::read_done)) {
      schedule_.push(pending_event);
    }
  }
  release_disk_holds();
  step(requests_compaction ? node::Input{node::Compact{}} : node::DeadlinePassed{});
  return run_background_work();
}

bool IsolatedNode::run_background_work() {
  constexpr Duration kNoProgressTimeout = seconds(2);
  Instant last_progress_at = now_.monotonic;
  for (u64 steps = 0; steps < kIsolatedStepsMax; ++steps) {
    // A halt is acceptable: a shutdown request or disk error may predate the copy.
    if (!std::exchange(halt_reason_, {}).empty() || node_.raft() == nullptr) return true;
    if (!schedule_.empty()) {
      if (step_disk()) last_progress_at = now_.monotonic;
      continue;
    }
    if (effects_.deadline > now_.monotonic) {
      if (!node_.is_compacting()) return true;
      if (effects_.deadline > last_progress_at + kNoProgressTimeout) return false;
      now_.monotonic = effects_.deadline;
    }
    step(node::DeadlinePassed{});
  }
  return false;
}

bool IsolatedNode::recovery_finished() const {
  if (!halt_reason_.empty() || node_.phase() == node::Phase::refusing) return true;
  return node_.raft() != nullptr && node_.applied_index() >= node_.raft()->commit_index();
}

void IsolatedNode::start(u64 operations_max) {
  schedule_ = Schedule{prng_.next()};
  release_disk_holds();
  events_.clear();
  node_ = node::Node{options_};
  std::vector<bitcask::FoundFile> files;
  disk_.list(files);
  step(node::Booted{prng_.next(), files,
                    has_damaged_directory_ids(disk_)
                        ? stored_directory_ids(disk_)
                        : read_or_assign_directory_ids(host_, disk_, world_options_)});
  for (u64 steps = 0; steps < kIsolatedStepsMax && operations_max != 0 && !recovery_finished();
       ++steps) {
    if (!schedule_.empty()) {
      if (step_disk()) operations_max -= 1;
    } else {
      if (effects_.deadline > now_.monotonic) return;
      step(node::DeadlinePassed{});
    }
  }
}

}  // namespace snowflk::sim
