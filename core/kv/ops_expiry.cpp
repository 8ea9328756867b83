// The ops on key expiry: EXPIRE, PERSIST, GETEX and TTL.
#include "core/base/assert.hpp"
#include "core/kv/ops.hpp"

namespace snowflk::kv {
namespace {

/// The log time from which the command counts: now for a TTL, and 1970 for a Unix time.
i64 origin_ms(const CommandContext& call) {
  return call.command.has(kRelativeExpiry) ? call.time().value : call.clock_lead_ms();
}

WallTime requested_expiry(const CommandContext& call) {
  WallTime expiry{call.command.operand()};
  const bool overflows = __builtin_add_overflow(expiry.value, origin_ms(call), &expiry.value);
  return overflows ? bitcask::kMaxExpiry : expiry;
}

bool clear_expiry(const CommandContext& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kMutates));
  if (call.keys.expiry_time_of(call.key()) == kNoExpiry) return false;
  call.keys.set_expiry_time(call.key(), kNoExpiry);
  return true;
}

}  // namespace

void apply_expiry(const CommandContext& call) {
  SNOWFLK_ASSERT(call.command.spec().has(kMutates));
  const WallTime expiry = requested_expiry(call);
  if (expiry > call.time()) return call.keys.set_expiry_time(call.key(), expiry);
  call.keys.erase(call.key());
}

void run_expire(const CommandContext& call) {
  const CommandView& command = call.command;
  const WallTime current_expiry = call.keys.expiry_time_of(call.key());
  const bool has_expiry = current_expiry != kNoExpiry;
  bool condition_met =
      call.keys.has(call.key()) && !command.has(has_expiry ? kIfAbsent : kIfPresent);
  if (command.has(kIfExpiryLater)) {
    condition_met = condition_met && has_expiry && requested_expiry(call) > current_expiry;
  }
  if (command.has(kIfExpiryEarlier)) {
    condition_met = condition_met && (!has_expiry || requested_expiry(call) < current_expiry);
  }
  if (condition_met) apply_expiry(call);
  call.reply.integer(condition_met ? 1 : 0);
}

void run_persist(const CommandContext& call) { call.reply.integer(clear_expiry(call) ? 1 : 0); }

void run_getex(const CommandContext& call) {
  const auto value = call.keys.value_of(call.key());
  call.reply_bulk_or_nil(value);
  if (value && call.command.has(kHasExpiry)) return apply_expiry(call);
  if (!call.command.has(kKeepTtl)) clear_expiry(call);
}

void run_ttl(const CommandContext& call) {
  const WallTime expiry = call.keys.expiry_time_of(call.key());
  if (expiry == kNoExpiry) return call.reply.integer(call.keys.has(call.key()) ? -1 : -2);
  // The expiry time of an indeterminate key (damage.hpp) is only a marker.
  if (expiry == bitcask::kMaxExpiry && call.state.records().find(call.key()).location.is_lost()) {
    return call.reply.integer(-1);
  }
  const i64 ms = expiry.value - origin_ms(call);
  call.reply.integer(call.command.has(kInSeconds) ? ms / 1000 + ms % 1000 / 500 : ms);
}

}  // namespace snowflk::kv
