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
  const i64 wait = std::max(std::min(next.value - time, kTickLookMs) + 1,
                            deadlines.time().value - time + kTickMs);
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

}  // namespace snowflk::node
