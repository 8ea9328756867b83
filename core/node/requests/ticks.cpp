// The state machine's only clock is the timestamps of log entries. To advance it, the leader
// appends a no-op entry (a "tick") when a key is due to expire or a read needs the current time.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// Minimum interval between any entry and a following tick.
constexpr i64 kTickMs = 10;
/// Clocks may jump, so the leader rechecks a distant key expiry this often.
constexpr i64 kTickLookMs = 1000;
/// A TTL may be off by 1/100 of its length, so long TTLs need neither delays nor frequent ticks.
constexpr i64 kSpanParts = 100;

}  // namespace

/// Appends a tick, or returns false if the log cannot accept one now. Like deletions, ticks are
/// allowed on a full disk.
bool Requests::tick(const Lent& lent) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(!lent.stopping);
  if (!context.raft->transferee().nobody() || lent.disk.strains_reserve(context)) return false;
  if (!lent.disk.has_room(context, 0)) return false;
  propose(lent, Origin{}, raft::EntryKind::no_op, Bytes{});
  return true;
}

void Requests::tick_if_due(const Lent& lent) {
  const Context& context = lent.context;
  tick_at_ = kNever;
  if (!context.leads() || lent.stopping) return;
  if (context.replica.applied() < context.raft->log().last_index()) return;
  const bitcask::Deadlines& deadlines = context.records().deadlines();
  const WallTime next = deadlines.next();
  if (next == bitcask::kNoDeadline) return;
  const i64 time = lent.replicator.clock().present(context).value;
  const i64 last = deadlines.time().value;
  i64 due = next.value;
  // Tick periodically while log time is ahead of the wall clocks. A new leader resumes from the
  // last timestamp, which would extend every TTL by the time since then.
  if (lent.replicator.clock().is_ahead()) {
    due = std::min(due, last + std::max(kTickLookMs, (due - last) / kSpanParts));
  }
  const i64 wait = std::max(std::min(due - time, kTickLookMs) + 1, last - time + kTickMs);
  if (wait <= 0 && tick(lent)) return;
  tick_at_ = context.now + milliseconds(wait > 0 ? wait : kTickMs);
}

/// Admits a time-dependent read. The leader serves it after applying an entry with a recent
/// timestamp.
Requests::Admitted Requests::admit_timed_read(const Lent& lent, const Origin& origin, Bytes command,
                                              const machine::CommandInfo& judged) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(judged.needs_time);
  if (!context.leads()) return forward(lent, origin, command, judged);
  const LogClock& clock = lent.replicator.clock();
  if (!clock.is_set(context)) return Admitted::wait;
  const bool is_stale = clock.present(context).value - clock.last_stamp().value >= kTickMs;
  const bool matters = context.records().deadlines().next() != bitcask::kNoDeadline;
  if (is_stale && matters && !tick(lent)) return Admitted::wait;
  return admit_read(context, origin, command, context.raft->log().last_index());
}

/// Delays or rejects a write whose TTL could be cut short by clock lag. Returns nullopt if it may
/// proceed. Commands of user-defined types may start a TTL without declaring it; they are delayed
/// only for a large lag and never rejected.
std::optional<Requests::Admitted> Requests::hold_for_clocks(const Lent& lent, const Origin& origin,
                                                            const machine::CommandInfo& judged) {
  const Context& context = lent.context;
  const bool is_unknown = judged.span_ms == 0 &&
                          context.options.version >= wire::ClockProbe::kSince &&
                          context.replica.machine().typed() != nullptr;
  if (judged.span_ms == 0 && !is_unknown) return std::nullopt;
  const Duration large = context.options.election_timeout_min;
  const i64 spare_ms =
      is_unknown ? large.value / milliseconds(1).value : judged.span_ms / kSpanParts + kTickMs;
  const Instant came = is_unknown ? context.now - large : parking_.first_came(context.now);
  const auto wait =
      lent.replicator.clock().wait_for_span(context, lent.membership.versions(), came, spare_ms);
  if (wait ? *wait == Duration{0} : is_unknown) return std::nullopt;
  if (wait) {
    retry_at_ = context.now + *wait;
    return Admitted::wait;
  }
  context.refuse(origin,
                 "CLUSTERDOWN no majority agrees on the time, so the key could expire early: "
                 "correct the clocks, or start all voters");
  return Admitted::done;
}

}  // namespace snowflk::node
