// Replicas have no time but the stamps of the log. So a leader appends an empty entry, a tick, when
// a deadline has passed, or when a read needs the present time.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// No tick follows another entry within so many milliseconds.
constexpr i64 kTickMs = 10;
/// Clocks may jump, so a leader looks at a far deadline this often.
constexpr i64 kTickLookMs = 1000;
/// A span may lose or gain a hundredth, so that long ones need neither waits nor frequent ticks.
constexpr i64 kSpanParts = 100;

}  // namespace

/// A full disk takes a tick as it takes a deletion. False: the log has no room now.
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
  // The next leader would go on from the last stamp, and give each key the time since then again.
  if (lent.replicator.clock().is_ahead()) {
    due = std::min(due, last + std::max(kTickLookMs, (due - last) / kSpanParts));
  }
  const i64 wait = std::max(std::min(due - time, kTickLookMs) + 1, last - time + kTickMs);
  if (wait <= 0 && tick(lent)) return;
  tick_at_ = context.now + milliseconds(wait > 0 ? wait : kTickMs);
}

/// The leader answers the read once it has applied an entry with a recent stamp.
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

/// Nothing: the write may be logged, as far as the time is concerned. A command of a user's type
/// may begin a span without saying so. It then waits only for a large lag, and is never refused.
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
