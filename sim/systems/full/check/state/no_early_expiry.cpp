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

i64 whole_ms(Duration span) { return span.value / milliseconds(1).value; }
i64 drift_over(Duration span) { return whole_ms(span) * kDriftPpmMax / 1'000'000; }
/// The reading of a clock with maximum drift at simulator time `at`.
i64 fastest_ms(Instant at) { return whole_ms(at - Instant{}) + drift_over(at - Instant{}); }

struct AskedSpan {
  Instant at;  // invocation time of the first request with this payload
  i64 ms = INT64_MAX;
};

/// The shortest relative TTL in each write request, keyed by payload hash.
std::map<u64, AskedSpan> asked_spans(const History& history) {
  std::map<u64, AskedSpan> spans;
  std::vector<std::string_view> words;
  std::vector<std::byte> payload;
  for (const Operation& operation : history.operations()) {
    history.words(operation, words);
    payload.clear();
    if (!kv::encode_command(words, payload)) continue;
    for (const kv::CommandView& part : kv::decode_command(payload)->parts()) {
      if (is_read_only(part) || !part.has(kv::kFromNow) || part.operand() <= 0) continue;
      AskedSpan& span =
          spans.emplace(hash64(payload, 0), AskedSpan{operation.invoked_at}).first->second;
      span.ms = std::min(span.ms, part.operand());
    }
  }
  return spans;
}

}  // namespace

void NoEarlyExpiry::observe(const StepView& view) {
  if (view.state == nullptr || view.node.value > kNodesMax) return;
  const i64 true_time = kWorldBeganMs + whole_ms(view.at - Instant{});
  i64& error = errors_[view.node.value - 1];
  error = std::max(error, std::abs(view.wall.value - true_time));
  if (view.role != raft::Role::leader) return;
  has_deadlines_ |= view.state->replica().records().deadlines().keys().size() != 0;
  const auto rightness = [&](NodeId id) {
    return id.value > kNodesMax ? 0 : -errors_[id.value - 1];
  };
  majority_error_ = std::max(majority_error_, -view.state->members().majority_reached(rightness));
}

Finding NoEarlyExpiry::check(const PlainRun& run, const NodeTimes& options, Duration leaps,
                             CheckedProperties& checked) const {
  if (!has_deadlines_ || !options.agrees_on_time) return std::nullopt;
  constexpr i64 kSpareMs = 10 + 5;  // documented tolerance plus rounding
  const i64 allowed = kSpareMs + 2 * majority_error_ + drift_over(options.heartbeat_interval * 80) +
                      whole_ms(leaps);
  const std::map<u64, AskedSpan> spans = asked_spans(run.history());
  i64 lead_max = INT64_MAX;  // how far a timestamp may lead the fastest clock
  u64 given_in = 0;
  u64 index = 0;
  for (const CommittedEntry& entry : run.log().entries()) {
    index += 1;
    if (const i64 lead = entry.time.value - fastest_ms(entry.applied_at); lead > lead_max) {
      return violation_of(
          "no_early_expiry",
          fmt::format("entry {} set a TTL, and by entry {} the log's clock has run {} ms too far",
                      given_in, index, lead - lead_max));
    }
    const auto span = spans.find(entry.payload_hash);
    if (span == spans.end()) continue;
    if (entry.version < wire::ClockProbe::kSince) {
      checked.skip("no_early_expiry", SkipReason::older_release);
      continue;
    }
    checked.note("no_early_expiry");
    // The tolerance also includes 1% of the TTL.
    const i64 lead =
        entry.time.value - fastest_ms(span->second.at) + span->second.ms / 100 + allowed;
    if (lead < lead_max) given_in = index;
    lead_max = std::min(lead_max, lead);
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
