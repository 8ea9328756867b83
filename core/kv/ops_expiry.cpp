// The ops on key expiry: EXPIRE, PERSIST, GETEX and TTL.
#include "core/base/assert.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

WallTime requested_expiry(const Call& call) {
  WallTime deadline{call.command.operand()};
  if (!call.command.has(kFromNow)) return deadline;
  const bool overflows = __builtin_add_overflow(deadline.value, call.time().value, &deadline.value);
  return overflows ? bitcask::kMaxExpiry : deadline;
}

bool clear_expiry(const Call& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kMutates));
  if (call.keys.deadline_of(call.key()) == kNoExpiry) return false;
  call.keys.set_deadline(call.key(), kNoExpiry);
  return true;
}

}  // namespace

void apply_expiry(const Call& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kMutates));
  const WallTime deadline = requested_expiry(call);
  if (deadline > call.time()) return call.keys.set_deadline(call.key(), deadline);
  call.keys.erase(call.key());
}

void run_expire(const Call& call) {
  const CommandView& command = call.command;
  const WallTime present = call.keys.deadline_of(call.key());
  const bool has_expiry = present != kNoExpiry;
  bool condition_met =
      call.keys.has(call.key()) && !command.has(has_expiry ? kIfAbsent : kIfPresent);
  if (command.has(kIfLater)) {
    condition_met = condition_met && has_expiry && requested_expiry(call) > present;
  }
  if (command.has(kIfEarlier)) {
    condition_met = condition_met && (!has_expiry || requested_expiry(call) < present);
  }
  if (condition_met) apply_expiry(call);
  call.reply.integer(condition_met ? 1 : 0);
}

void run_persist(const Call& call) { call.reply.integer(clear_expiry(call) ? 1 : 0); }

void run_getex(const Call& call) {
  const auto value = call.keys.value_of(call.key());
  call.answer(value);
  if (value && call.command.has(kHasExpiry)) return apply_expiry(call);
  if (!call.command.has(kKeepTtl)) clear_expiry(call);
}

void run_ttl(const Call& call) {
  const WallTime deadline = call.keys.deadline_of(call.key());
  if (deadline == kNoExpiry) return call.reply.integer(call.keys.has(call.key()) ? -1 : -2);
  const i64 ms = deadline.value - (call.command.has(kFromNow) ? call.time().value : 0);
  call.reply.integer(call.command.has(kInSeconds) ? ms / 1000 + ms % 1000 / 500 : ms);
}

}  // namespace snowflk::kv
