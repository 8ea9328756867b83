// The state machine's only clock is the timestamps of log entries. To advance it, the leader
// appends a no-op entry (a "tick") when a key is due to expire or a read needs the current time.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {
namespace {

/// The minimum time from the last log entry to a no-op that only advances the clock (a tick).
constexpr i64 kTickMs = 10;
/// Clocks may jump, so the leader rechecks a distant key expiry this often.
constexpr i64 kExpiryRecheckMs = 1000;
/// A TTL may be off by 1/100 of its length, so long TTLs need neither delays nor frequent ticks.
constexpr i64 kTtlToleranceDivisor = 100;

}  // namespace

void Requests::append_time_tick_if_due(const Dependencies& deps) {
  const Context& context = deps.context;
  next_log_tick_at_ = kNever;
  if (!context.is_leader() || deps.stopping) return;
  if (context.replica.applied() < context.raft->log().last_index()) return;
  const bitcask::ExpiryTable& expiries = context.records().expiries();
  const WallTime next = expiries.next();
  if (next == bitcask::kNoExpiry) return;
  const i64 time = deps.replicator.clock().current_time(context).value;
  const i64 last_ms = expiries.time().value;
  i64 due_ms = next.value;
  // Tick periodically while log time is ahead of the wall clocks. A new leader resumes from the
  // last timestamp, which would extend every TTL by the time since then.
  if (deps.replicator.clock().is_ahead_of_wall_clocks()) {
    due_ms = std::min(
        due_ms, last_ms + std::max(kExpiryRecheckMs, (due_ms - last_ms) / kTtlToleranceDivisor));
  }
  const i64 wait =
      std::max(std::min(due_ms - time, kExpiryRecheckMs) + 1, last_ms - time + kTickMs);
  if (wait <= 0 && append_time_tick(deps)) return;
  next_log_tick_at_ = context.now + milliseconds(wait > 0 ? wait : kTickMs);
}

/// Admits a time-dependent read. The leader serves it after applying an entry with a recent
/// timestamp.
Requests::AdmitResult Requests::admit_time_dependent_read(
    const Dependencies& deps, const Origin& origin, Bytes command,
    const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(command_info.needs_time);
  if (!context.is_leader()) return forward(deps, origin, command, command_info);
  const LogClock& clock = deps.replicator.clock();
  if (!clock.is_synchronized(context)) return AdmitResult::wait;
  if (command_info.uses_unix_time) {
    if (const auto early_result = record_clock_lead(deps, origin)) return *early_result;
  }
  const bool is_stale = clock.current_time(context).value - clock.last_timestamp().value >= kTickMs;
  const bool has_expiring_keys = context.records().expiries().next() != bitcask::kNoExpiry;
  const bool time_matters = has_expiring_keys || context.replica.machine().typed() != nullptr;
  if (is_stale && time_matters && !append_time_tick(deps)) return AdmitResult::wait;
  return admit_read(context, origin, command, context.raft->log().last_index());
}

/// Delays or rejects a write whose TTL could be cut short by clock lag. Returns nullopt if it may
/// proceed.
std::optional<Requests::AdmitResult> Requests::check_clock_lag(
    const Dependencies& deps, const Origin& origin, const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  if (command_info.shortest_ttl_ms == 0) return std::nullopt;
  const i64 tolerance_ms = command_info.shortest_ttl_ms / kTtlToleranceDivisor + kTickMs;
  const Instant arrived_at = parked_requests_.first_arrival_time(context.now);
  const auto wait = deps.replicator.clock().ttl_admission_delay(context, arrived_at, tolerance_ms);
  if (wait == Duration{0}) return std::nullopt;
  if (wait) {
    retry_at_ = context.now + *wait;
    return AdmitResult::wait;
  }
  context.refuse(origin,
                 "CLUSTERDOWN no majority agrees on the time, so the key could expire early: "
                 "correct the clocks, or start all voters");
  return AdmitResult::done;
}

/// Holds a command with a Unix time until the log says how far its own time is ahead of that, so
/// that all replicas convert it alike. Returns nullopt if the command may proceed.
std::optional<Requests::AdmitResult> Requests::record_clock_lead(const Dependencies& deps,
                                                                 const Origin& origin) {
  const Context& context = deps.context;
  const raft::Log& log = context.raft->log();
  const LogIndex applied = context.replica.applied();
  // An unapplied entry of this or an earlier leader may change the recorded lead.
  if (log.term_at(applied) != context.term() ||
      applied < std::min(clock_lead_entry_, log.last_index())) {
    return AdmitResult::wait;
  }
  const auto lead_ms =
      deps.replicator.clock().changed_lead_ms(context.records().expiries().clock_lead_ms());
  if (!lead_ms) return std::nullopt;
  if (deps.membership.versions().needed() < machine::kClockLeadMinVersion) {
    context.refuse(origin,
                   "ERR the cluster's time is ahead of its clocks, so a Unix time would be wrong: "
                   "use a TTL, or upgrade all members");
    return AdmitResult::done;
  }
  std::vector<std::byte> command;
  trace::encode(machine::NodeCommand{.op = machine::NodeOp::set_clock_lead,
                                     .subject = static_cast<u64>(*lead_ms)},
                command);
  if (propose_own_entry(deps, raft::EntryKind::command, command)) {
    clock_lead_entry_ = log.last_index();
  }
  return AdmitResult::wait;
}

}  // namespace snowflk::node
