// The state machine's only clock is the timestamps of log entries. To advance it, the leader
// appends a no-op entry (a "tick") when a key is due to expire or a read needs the current time.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// The minimum time from the last log entry to a no-op that only advances the clock (a tick).
constexpr i64 kTickMs = 10;
/// Clocks may jump, so the leader rechecks a distant key expiry this often.
constexpr i64 kExpiryRecheckMs = 1000;
/// A TTL may be off by 1/100 of its length, so long TTLs need neither delays nor frequent ticks.
constexpr i64 kTtlToleranceDivisor = 100;

}  // namespace

/// Appends a tick, or returns false if the log cannot accept one now. Like deletions, ticks are
/// allowed on a full disk.
bool Requests::append_time_tick(const Dependencies& deps) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(!deps.stopping);
  if (!context.raft->transferee().nobody() || deps.disk.uncommitted_exceeds_quota(context)) {
    return false;
  }
  if (!has_space(deps, 0)) return false;
  propose(deps, Origin{}, raft::EntryKind::no_op, Bytes{});
  return true;
}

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
  const bool is_stale = clock.current_time(context).value - clock.last_timestamp().value >= kTickMs;
  const bool has_expiring_keys = context.records().expiries().next() != bitcask::kNoExpiry;
  if (is_stale && has_expiring_keys && !append_time_tick(deps)) return AdmitResult::wait;
  return admit_read(context, origin, command, context.raft->log().last_index());
}

/// Delays or rejects a write whose TTL could be cut short by clock lag. Returns nullopt if it may
/// proceed. Commands of user-defined types may start a TTL without declaring it; they are delayed
/// only for a large lag and never rejected.
std::optional<Requests::AdmitResult> Requests::check_clock_lag(
    const Dependencies& deps, const Origin& origin, const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  const bool may_have_undeclared_ttl =
      command_info.shortest_ttl_ms == 0 &&
      context.options.version >= wire::ClockProbe::kMinProtocolVersion &&
      context.replica.machine().typed() != nullptr;
  if (command_info.shortest_ttl_ms == 0 && !may_have_undeclared_ttl) return std::nullopt;
  const Duration large_lag = context.options.election_timeout_min;
  const i64 tolerance_ms = may_have_undeclared_ttl
                               ? large_lag.value / milliseconds(1).value
                               : command_info.shortest_ttl_ms / kTtlToleranceDivisor + kTickMs;
  const Instant arrived_at = may_have_undeclared_ttl
                                 ? context.now - large_lag
                                 : parked_requests_.first_arrival_time(context.now);
  const auto wait = deps.replicator.clock().ttl_admission_delay(context, deps.membership.versions(),
                                                                arrived_at, tolerance_ms);
  if (wait ? *wait == Duration{0} : may_have_undeclared_ttl) return std::nullopt;
  if (wait) {
    retry_at_ = context.now + *wait;
    return AdmitResult::wait;
  }
  context.refuse(origin,
                 "CLUSTERDOWN no majority agrees on the time, so the key could expire early: "
                 "correct the clocks, or start all voters");
  return AdmitResult::done;
}

}  // namespace snowflk::node
