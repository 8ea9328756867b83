#include "sim/systems/full/check/state/no_early_expiry.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "core/node/node.hpp"
#include "sim/base/time/clock.hpp"

namespace snowflk::sim {
namespace {

i64 to_milliseconds(Duration span) { return span.value / milliseconds(1).value; }
i64 max_drift_ms_over(Duration span) { return to_milliseconds(span) * kDriftPpmMax / 1'000'000; }
/// The reading of a clock with maximum drift at simulator time `at`.
i64 fastest_clock_reading_ms(Instant at) {
  return to_milliseconds(at - Instant{}) + max_drift_ms_over(at - Instant{});
}

struct RequestedTtl {
  Instant at;  // invocation time of the first request with this payload
  i64 ms = INT64_MAX;
};

/// The shortest relative TTL in each write request, keyed by payload hash.
std::map<u64, RequestedTtl> requested_ttls(const History& history) {
  std::map<u64, RequestedTtl> ttls;
  std::vector<std::string_view> words;
  std::vector<std::byte> payload;
  for (const Operation& operation : history.operations()) {
    history.words(operation, words);
    payload.clear();
    if (!kv::encode_command(words, payload)) continue;
    for (const kv::CommandView& part : kv::decode_command(payload)->parts()) {
      if (is_read_only(part) || !part.has(kv::kRelativeExpiry) || part.operand() <= 0) continue;
      RequestedTtl& ttl =
          ttls.emplace(hash64(payload, 0), RequestedTtl{operation.invoked_at}).first->second;
      ttl.ms = std::min(ttl.ms, part.operand());
    }
  }
  return ttls;
}

}  // namespace

void NoEarlyExpiry::observe(const StepView& view) {
  if (view.state == nullptr || view.node.value > kNodesMax) return;
  const i64 true_time = kWorldEpochMs + to_milliseconds(view.at - Instant{});
  i64& error = clock_errors_ms_[view.node.value - 1];
  error = std::max(error, std::abs(view.wall.value - true_time));
  if (view.role != raft::Role::leader) return;
  has_expiring_keys_ |= view.state->replica().records().expiries().keys().size() != 0;
  const auto negated_clock_error_ms = [&](NodeId id) {
    return id.value > kNodesMax ? 0 : -clock_errors_ms_[id.value - 1];
  };
  majority_clock_error_ms_ = std::max(
      majority_clock_error_ms_, -view.state->members().majority_reached(negated_clock_error_ms));
}

Finding NoEarlyExpiry::check(const SessionlessRun& run, const NodeSettings& options,
                             Duration clock_jumps, CheckedProperties& checked) const {
  if (!has_expiring_keys_) return std::nullopt;
  constexpr i64 kToleranceMs = 10 + 5;  // documented tolerance plus rounding
  const i64 allowance_ms = kToleranceMs + 2 * majority_clock_error_ms_ +
                           max_drift_ms_over(options.heartbeat_interval * 80) +
                           to_milliseconds(clock_jumps);
  const std::map<u64, RequestedTtl> ttls = requested_ttls(run.history());
  i64 allowed_ahead_ms = INT64_MAX;  // how far a timestamp may lead the fastest clock
  u64 ttl_entry_index = 0;
  u64 index = 0;
  for (const CommittedEntry& entry : run.log().entries()) {
    index += 1;
    if (const i64 ahead_ms = entry.time.value - fastest_clock_reading_ms(entry.applied_at);
        ahead_ms > allowed_ahead_ms) {
      return violation_of(
          "no_early_expiry",
          fmt::format("entry {} set a TTL, and by entry {} the entry timestamps have advanced {} "
                      "ms more than allowed, so the key can expire early",
                      ttl_entry_index, index, ahead_ms - allowed_ahead_ms));
    }
    const auto ttl = ttls.find(entry.payload_hash);
    if (ttl == ttls.end()) continue;
    checked.note("no_early_expiry");
    // The tolerance also includes 1% of the TTL.
    const i64 ahead_ms = entry.time.value - fastest_clock_reading_ms(ttl->second.at) +
                         ttl->second.ms / 100 + allowance_ms;
    if (ahead_ms < allowed_ahead_ms) ttl_entry_index = index;
    allowed_ahead_ms = std::min(allowed_ahead_ms, ahead_ms);
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
