#include "sim/host/node/test_arguments.hpp"

#include <cmath>
#include <cstdlib>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/workload/maelstrom/sets/topology.hpp"
#include "sim/workload/maelstrom/transactions/models.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::host::maelstrom {
namespace {

/// The most requests in one run. Their history and the inputs of the nodes stay in memory.
constexpr i64 kRequestsMax = 1'000'000;

/// Each function returns the default if its option is absent or invalid, and keeps the first error.
class TestArgumentReader {
 public:
  explicit TestArgumentReader(TestArguments arguments) : arguments_(std::move(arguments)) {}

  /// Removes `suffix` from the value, and returns whether it had it.
  bool take_suffix(const std::string& flag, std::string_view suffix) {
    const auto found = arguments_.find(flag);
    if (found == arguments_.end() || !found->second.ends_with(suffix)) return false;
    found->second.resize(found->second.size() - suffix.size());
    return true;
  }

  template <class Number>
  Number number(const std::string& flag, Number fallback, Number low, Number high) {
    if (!arguments_.contains(flag)) return fallback;
    const char* const text = arguments_[flag].c_str();
    char* end = nullptr;
    const double value = std::strtod(text, &end);
    if (end != text && *end == '\0' && low <= value && value <= high &&
        (std::is_floating_point_v<Number> || value == std::floor(value))) {
      return static_cast<Number>(value);
    }
    reject(flag, fmt::format("a number from {} to {}", low, high));
    return fallback;
  }

  std::string name(const std::string& flag, const std::string& fallback, const auto& known) {
    if (!arguments_.contains(flag)) return fallback;
    if (std::ranges::count(known, arguments_[flag]) != 0) return arguments_[flag];
    reject(flag, fmt::format("one of {}", fmt::join(known, ", ")));
    return fallback;
  }

  std::vector<std::string> names(const std::string& flag, const std::vector<std::string>& fallback,
                                 const auto& known) {
    if (!arguments_.contains(flag)) return fallback;
    std::vector<std::string> values;
    for (const auto part : std::views::split(arguments_[flag], ',')) {
      if (std::ranges::count(known, values.emplace_back(part.begin(), part.end())) != 0) continue;
      reject(flag, fmt::format("some of {}", fmt::join(known, ", ")));
    }
    return error.empty() && !values.empty() ? values : fallback;
  }

  std::string error;

 private:
  void reject(const std::string& flag, const std::string& expected) {
    if (!error.empty()) return;
    error = fmt::format("{}: expected {}, found '{}'", flag, expected,
                        sim::printable(arguments_[flag], 60));
  }

  TestArguments arguments_;
};

Duration duration_of_seconds(double count) { return Duration{std::llround(count * 1e9)}; }

void read_workload(TestArgumentReader& reader, sim::maelstrom::TestOptions& test) {
  std::vector<std::string_view> workloads{"lin-kv"};
  for (const auto* workload : sim::maelstrom::kWorkloads) workloads.push_back(workload->name);
  test.workload = sim::maelstrom::find_workload(reader.name("--workload", "lin-kv", workloads));
  sim::maelstrom::WorkloadSettings& settings = test.settings;
  settings.key_count = reader.number("--key-count", settings.key_count, 1U, 10'000U);
  settings.max_txn_length = reader.number("--max-txn-length", settings.max_txn_length, 1U, 1'000U);
  settings.max_writes_per_key =
      reader.number("--max-writes-per-key", settings.max_writes_per_key, 1U, 1'000'000U);
  settings.consistency_models =
      reader.names("--consistency-models", settings.consistency_models,
                   sim::maelstrom::kConsistencyModels |
                       std::views::transform(&sim::maelstrom::ConsistencyModel::name));
  test.topology = reader.name("--topology", test.topology, sim::maelstrom::kTopologyNames);
}

void read_load(TestArgumentReader& reader, sim::maelstrom::TestOptions& test,
               bool has_concurrency) {
  test.time_limit = duration_of_seconds(reader.number("--time-limit", 60.0, 0.01, 3600.0));
  test.request_interval = duration_of_seconds(1 / reader.number("--rate", 5.0, 0.01, 100'000.0));
  test.is_concurrency_per_node = !has_concurrency || reader.take_suffix("--concurrency", "n");
  test.concurrency = reader.number("--concurrency", 1U, 1U, sim::maelstrom::kClientsMax);
  const bool is_total = reader.take_suffix("--availability", "total");
  test.availability_ppm = static_cast<u32>(
      sim::kMillion * (is_total ? 1.0 : reader.number("--availability", 0.0, 0.0, 1.0)));
}

}  // namespace

OrExit<sim::maelstrom::TestOptions> read_test_options(const TestArguments& arguments,
                                                      std::vector<std::string>& fault_names) {
  sim::maelstrom::TestOptions test;
  TestArgumentReader reader{arguments};
  read_workload(reader, test);
  read_load(reader, test, arguments.contains("--concurrency"));
  test.latency = duration_of_seconds(reader.number("--latency", 0.0, 0.0, 10'000.0) / 1000);
  test.latency_dist = reader.name("--latency-dist", test.latency_dist,
                                  std::array{"constant", "uniform", "exponential"});
  test.nemesis_interval =
      duration_of_seconds(reader.number("--nemesis-interval", 10.0, 0.001, 3600.0));
  for (const std::string& fault :
       reader.names("--nemesis", {}, std::array{"partition", "kill", "pause"})) {
    if (fault == "partition") test.has_partitions = true;
    if (fault != "partition") fault_names.emplace_back(fault == "kill" ? "restarts" : "pauses");
  }
  if (!reader.error.empty()) return usage_error("{}", reader.error);
  if (test.time_limit.value / test.request_interval.value > kRequestsMax) {
    return usage_error("--rate times --time-limit is more than {} requests", kRequestsMax);
  }
  for (const auto& [flag, value] : arguments) {
    test.text += fmt::format("{}{} {}", test.text.empty() ? "" : " ", flag, value);
  }
  return test;
}

}  // namespace snowflk::host::maelstrom
