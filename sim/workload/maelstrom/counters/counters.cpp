// g-counter and pn-counter: an eventually consistent sum. A read may miss any of the additions.
#include <algorithm>

#include <fmt/format.h>

#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class CounterGenerator final : public Generator {
 public:
  explicit CounterGenerator(i64 delta_min) : delta_min_(delta_min) {}
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<CounterGenerator>(*this);
  }
  Request next(u32 /*client*/, Prng& prng) override {
    constexpr i64 kDeltaEnd = 5;
    if (prng.chance({1, 2})) return {"read"};
    return {"add",
            delta_min_ + static_cast<i64>(prng.below(static_cast<u64>(kDeltaEnd - delta_min_)))};
  }

 private:
  i64 delta_min_;
};

struct SumRange {
  i64 low = 0;
  i64 high = 0;
  auto operator<=>(const SumRange&) const = default;

  [[nodiscard]] bool has(i64 value) const { return low <= value && value <= high; }
  [[nodiscard]] std::string text() const {
    return low == high ? std::to_string(low) : fmt::format("{} to {}", low, high);
  }
};

/// Adds the sums that result if `delta` takes effect. Large deltas could double their number each
/// time, so beyond a limit the gaps between them are filled.
void add_optional_delta(i64 delta, std::vector<SumRange>& sums) {
  constexpr std::size_t kRangesMax = 256;
  std::vector<SumRange> all = sums;
  for (const SumRange& range : sums) all.push_back({range.low + delta, range.high + delta});
  std::ranges::sort(all);
  sums.clear();
  for (const SumRange& range : all) {
    if (sums.empty() || (range.low > sums.back().high + 1 && sums.size() < kRangesMax)) {
      sums.push_back(range);
    }
    sums.back().high = std::max(sums.back().high, range.high);
  }
}

std::optional<Violation> check_read_bounds(const History& history, std::span<const Call> adds) {
  std::vector<SumRange> bounds(1);  // after each number of additions
  for (const Call& add : adds) {
    const i64 delta = add.argument();
    SumRange next = bounds.back();
    (delta < 0 ? next.low : next.high) += delta;
    bounds.push_back(next);
  }
  for (const Call& read : calls_of(history, "read")) {
    if (!read.is_ok()) continue;
    const auto end =
        std::ranges::partition_point(adds, [&](const Call& add) { return !read.precedes(add); });
    const SumRange& allowed = bounds[static_cast<std::size_t>(end - adds.begin())];
    if (allowed.has(read.result())) continue;
    return finding("counter_bounds", "bounds",
                   fmt::format("a read returns {}, but the additions until then allow only {}",
                               shown(read.result()), allowed.text()),
                   {read}, read.round().empty() ? "it looks only at the final reads" : "");
  }
  return std::nullopt;
}

std::optional<Violation> check_final_sums(std::span<const Call> reads, std::span<const Call> adds) {
  i64 acknowledged = 0;
  std::vector<SumRange> unanswered(1);
  for (const Call& add : adds) {
    if (add.is_ok()) acknowledged += add.argument().get<i64>();
    if (!add.is_ok()) add_optional_delta(add.argument(), unanswered);
  }
  for (const Call& read : reads) {
    const i64 rest = read.result().get<i64>() - acknowledged;
    if (std::ranges::any_of(unanswered, [&](auto& range) { return range.has(rest); })) continue;
    const bool is_exact = unanswered.back().high == unanswered[0].low;
    return finding(
        "counter_bounds", "final",
        fmt::format("in the end, {} has {}, but the acknowledged additions sum to {}{}",
                    read.reader(), shown(read.result()), acknowledged,
                    is_exact ? "" : ", and no choice of the unanswered ones explains the rest"),
        {read});
  }
  return std::nullopt;
}

Findings check_counter(const History& history, const WorkloadSettings& /*settings*/) {
  std::vector<Call> adds = calls_of(history, "add");
  std::erase_if(adds, [](const Call& add) { return add.has_failed(); });
  const std::vector<Call> reads = final_calls_of(history, "read");
  Findings findings;
  auto wrong = check_final_sums(reads, adds);
  if (!wrong) wrong = check_read_bounds(history, adds);
  if (wrong) findings.push_back(*std::move(wrong));
  const auto other =
      std::ranges::find_if(reads, [&](auto& read) { return read.result() != reads[0].result(); });
  if (other == reads.end()) return findings;
  findings.push_back(
      finding("replicas_agree", "differ",
              fmt::format("in the end, {} has {}, but {} has {}", reads[0].reader(),
                          shown(reads[0].result()), other->reader(), shown(other->result())),
              {reads[0], *other}, "it does not compare the final reads with each other"));
  return findings;
}

/// The limits keep all sums within 64 bits.
template <i64 kMagnitudeMax>
bool is_within(const Json& value) {
  return is_integer(value) && -kMagnitudeMax <= value.get<i64>() &&
         value.get<i64>() <= kMagnitudeMax;
}
constexpr std::array kCounterFunctions{
    Function{"add", "delta", {is_within<1'000'000'000>, "an integer up to 10^9"}, "", kNoValue},
    Function{"read", "", kNoValue, "value", {is_within<INT64_MAX / 2>, "an integer"}}};

}  // namespace

const WorkloadSpec kGCounter{
    .name = "g-counter",
    .functions = kCounterFunctions,
    .make_generator = [](const WorkloadSettings&) { return CounterGenerator{0}.clone(); },
    .check = check_counter,
    .make_final_reader = make_single_read,
    .has_definite_errors = false};

const WorkloadSpec kPnCounter{
    .name = "pn-counter",
    .functions = kCounterFunctions,
    .make_generator = [](const WorkloadSettings&) { return CounterGenerator{-5}.clone(); },
    .check = check_counter,
    .make_final_reader = make_single_read,
    .has_definite_errors = false};

}  // namespace snowflk::sim::maelstrom
