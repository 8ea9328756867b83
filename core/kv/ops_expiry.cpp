// The ops on key expiry: EXPIRE, PERSIST, GETEX and TTL.
#include "core/base/assert.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

WallTime deadline_in(const Call& call) {
  WallTime deadline{call.command.operand()};
  if (!call.command.has(kFromNow)) return deadline;
  const bool overflows = __builtin_add_overflow(deadline.value, call.time().value, &deadline.value);
  return overflows ? bitcask::kLastDeadline : deadline;
}

bool drop_deadline(const Call& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kChanges));
  if (call.keys.deadline_of(call.key()) == kNoDeadline) return false;
  call.keys.set_deadline(call.key(), kNoDeadline);
  return true;
}

}  // namespace

void give_deadline(const Call& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kChanges));
  const WallTime deadline = deadline_in(call);
  if (deadline > call.time()) return call.keys.set_deadline(call.key(), deadline);
  call.keys.erase(call.key());
}

void run_expire(const Call& call) {
  const CommandView& command = call.command;
  const WallTime present = call.keys.deadline_of(call.key());
  const bool has_one = present != kNoDeadline;
  bool met = call.keys.has(call.key()) && !command.has(has_one ? kIfAbsent : kIfPresent);
  if (command.has(kIfLater)) met = met && has_one && deadline_in(call) > present;
  if (command.has(kIfEarlier)) met = met && (!has_one || deadline_in(call) < present);
  if (met) give_deadline(call);
  call.reply.integer(met ? 1 : 0);
}

void run_persist(const Call& call) { call.reply.integer(drop_deadline(call) ? 1 : 0); }

void run_getex(const Call& call) {
  const auto value = call.keys.value_of(call.key());
  call.answer(value);
  if (value && call.command.has(kTimed)) return give_deadline(call);
  if (!call.command.has(kKeepsDeadline)) drop_deadline(call);
}

void run_ttl(const Call& call) {
  const WallTime deadline = call.keys.deadline_of(call.key());
  if (deadline == kNoDeadline) return call.reply.integer(call.keys.has(call.key()) ? -1 : -2);
  const i64 ms = deadline.value - (call.command.has(kFromNow) ? call.time().value : 0);
  call.reply.integer(call.command.has(kInSeconds) ? ms / 1000 + ms % 1000 / 500 : ms);
}

}  // namespace snowflk::kv
