#include "sim/host/search/shard.hpp"

#include <algorithm>
#include <cstdlib>
#include <stdexcept>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"

namespace snowflk::host {
namespace {

/// Contradictory or invalid settings. find_shard() returns its message.
struct ShardError : std::runtime_error {
  template <class... Args>
  explicit ShardError(fmt::format_string<Args...> format, Args&&... args)
      : std::runtime_error{fmt::format(format, std::forward<Args>(args)...)} {}
};

/// The value of a variable that must be a number; nothing if the variable is not set.
std::optional<u64> number_from_environment(const Environment& environment, const char* name) {
  const char* const text = environment(name);
  if (text == nullptr || *text == '\0') return std::nullopt;
  const auto number = parse_number(text);
  if (!number) throw ShardError("{}={:.40} is not a number", name, text);
  return number;
}

/// Throws ShardError, naming `source`, if `index` is out of range.
Shard validated_shard(std::string_view source, u64 index, u64 count) {
  if (index < count) return Shard{.index = index, .count = count};
  throw ShardError("{}: shard index {} is out of range for {} shards (indexes start at 0)", source,
                   index, count);
}

/// Without --shards, the shard is the position of the task in its array. With --shards it is the
/// task's number, so that one task can be run again alone (--array=7).
std::optional<Shard> slurm_shard(const ShardRequest& request, const Environment& environment) {
  const auto id = number_from_environment(environment, "SLURM_ARRAY_TASK_ID");
  if (!id) return std::nullopt;
  if (request.shards) return validated_shard("SLURM_ARRAY_TASK_ID", *id, *request.shards);
  const auto min_id = number_from_environment(environment, "SLURM_ARRAY_TASK_MIN");
  const auto count = number_from_environment(environment, "SLURM_ARRAY_TASK_COUNT");
  const auto step = number_from_environment(environment, "SLURM_ARRAY_TASK_STEP");
  if (!min_id || !count) {
    throw ShardError(
        "SLURM_ARRAY_TASK_ID is set, but not SLURM_ARRAY_TASK_MIN and _COUNT: add --shards N");
  }
  const u64 stride = std::max<u64>(1, step.value_or(1));
  if (*id < *min_id || (*id - *min_id) % stride != 0 || (*id - *min_id) / stride >= *count) {
    throw ShardError(
        "the Slurm array is not an evenly spaced range (task {}, count {}, minimum {}, step {}); "
        "use --shards N and number the tasks from 0",
        *id, *count, *min_id, stride);
  }
  return Shard{.index = (*id - *min_id) / stride, .count = *count};
}

std::optional<Shard> kubernetes_shard(const ShardRequest& request, const Environment& environment) {
  const auto index = number_from_environment(environment, "JOB_COMPLETION_INDEX");
  if (!index) return std::nullopt;
  if (!request.shards) {
    throw ShardError(
        "JOB_COMPLETION_INDEX is set, but Kubernetes does not say how many shards there are: add "
        "--shards N, where N is the Job's spec.completions");
  }
  return validated_shard("JOB_COMPLETION_INDEX", *index, *request.shards);
}

std::optional<Shard> bazel_shard(const ShardRequest& request, const Environment& environment) {
  const auto index = number_from_environment(environment, "TEST_SHARD_INDEX");
  const auto count = number_from_environment(environment, "TEST_TOTAL_SHARDS");
  if (!index) return std::nullopt;
  if (count && request.shards && *request.shards != *count) {
    throw ShardError("--shards {} contradicts TEST_TOTAL_SHARDS={}", *request.shards, *count);
  }
  const auto shards = count ? count : request.shards;
  if (!shards) {
    throw ShardError("TEST_SHARD_INDEX is set, but not TEST_TOTAL_SHARDS: add --shards N");
  }
  return validated_shard("TEST_SHARD_INDEX", *index, *shards);
}

/// GNU parallel counts jobs from 1 and does not export their total. Without --shards, a job with
/// its own --seeds is not sharded.
std::optional<Shard> gnu_parallel_shard(const ShardRequest& request,
                                        const Environment& environment) {
  const auto job = number_from_environment(environment, "PARALLEL_SEQ");
  if (!job) return std::nullopt;
  if (!request.shards) {
    if (request.has_seeds) return std::nullopt;
    throw ShardError(
        "PARALLEL_SEQ is set, but GNU parallel does not say how many jobs there are: add --shards "
        "N, or give each job its own --seeds");
  }
  if (*job == 0) throw ShardError("PARALLEL_SEQ=0, but jobs count from 1");
  return validated_shard("PARALLEL_SEQ - 1", *job - 1, *request.shards);
}

struct Scheduler {
  std::string_view name;
  std::optional<Shard> (*find)(const ShardRequest&, const Environment&);
};
constexpr Scheduler kSchedulers[] = {{"Slurm", slurm_shard},
                                     {"Kubernetes", kubernetes_shard},
                                     {"Bazel", bazel_shard},
                                     {"GNU parallel", gnu_parallel_shard}};

Shard explicit_shard(std::string_view source, std::string_view text, const ShardRequest& request) {
  const auto shard = parse_shard(text);
  if (!shard) throw ShardError("{}: {}", source, shard.error());
  if (request.shards && *request.shards != shard->count) {
    throw ShardError("{}: {} contradicts --shards {}", source, print(*shard), *request.shards);
  }
  return *shard;
}

Shard choose_shard(const ShardRequest& request, const Environment& environment) {
  if (request.shards && *request.shards == 0) {
    throw ShardError("--shards: expected at least 1");
  }
  if (!request.shard.empty()) return explicit_shard("--shard", request.shard, request);
  const char* const variable = environment("SNOWFLK_SHARD");
  if (variable != nullptr && *variable != '\0') {
    return explicit_shard("SNOWFLK_SHARD", variable, request);
  }

  std::optional<Shard> found;
  std::string_view scheduler_name;
  for (const Scheduler& scheduler : kSchedulers) {
    const auto shard = scheduler.find(request, environment);
    if (!shard) continue;
    if (found) {
      throw ShardError("both {} and {} name a shard: choose one with --shard or SNOWFLK_SHARD",
                       scheduler_name, scheduler.name);
    }
    found = shard;
    scheduler_name = scheduler.name;
  }
  if (found) return *found;
  if (request.shards && *request.shards > 1) {
    throw ShardError(
        "--shards {0} does not say which shard to run: add --shard i/{0}, or start it with Slurm, "
        "Kubernetes or GNU parallel",
        *request.shards);
  }
  return Shard{};
}

}  // namespace

std::string print(const Shard& shard) { return fmt::format("{}/{}", shard.index, shard.count); }

std::expected<Shard, std::string> parse_shard(std::string_view text) {
  const auto slash = text.find('/');
  const auto index = parse_number(text.substr(0, slash));
  const auto count =
      slash == std::string_view::npos ? std::nullopt : parse_number(text.substr(slash + 1));
  if (!index || !count || *count == 0) {
    return std::unexpected(
        fmt::format("expected a shard such as 0/4, found \"{}\"", text.substr(0, 40)));
  }
  if (*index >= *count) {
    return std::unexpected(fmt::format("shards count from 0: the last of {} is {}/{}, not {}",
                                       *count, *count - 1, *count, text.substr(0, 40)));
  }
  return Shard{.index = *index, .count = *count};
}

std::expected<Shard, std::string> find_shard(const ShardRequest& request,
                                             const Environment& environment) {
  try {
    return choose_shard(request, environment);
  } catch (const ShardError& error) {
    return std::unexpected(error.what());
  }
}

const char* environment(const char* name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets the environment.
  return std::getenv(name);
}

OrExit<Shard> resolve_shard(const std::string& shard, const std::string& shards, bool has_seeds) {
  ShardRequest request{.shard = shard, .shards = {}, .has_seeds = has_seeds};
  if (!shards.empty()) {
    const auto count = parse_seed(shards);
    if (!count) return usage_error("--shards: expected the number of shards, found {}", shards);
    request.shards = *count;
  }
  const auto found = find_shard(request, environment);
  if (!found) return std::unexpected(fail_with(found.error()));
  return *found;
}

std::optional<u64> gnu_parallel_job_number(const std::string& shard, const std::string& shards) {
  const char* const variable = environment("SNOWFLK_SHARD");
  if (!shard.empty() || !shards.empty() || (variable != nullptr && *variable != '\0')) {
    return std::nullopt;
  }
  const char* const job = environment("PARALLEL_SEQ");
  return job == nullptr ? std::nullopt : parse_number(job);
}

std::optional<sim::SeedRange> seeds_of(const sim::SeedRange& all_seeds, const Shard& shard) {
  SNOWFLK_ASSERT(shard.index < shard.count);
  const u64 seeds = size_of(all_seeds);
  if (seeds < shard.count) return std::nullopt;
  const u64 base_size = seeds / shard.count;
  const u64 remainder = seeds % shard.count;  // The first `remainder` shards get one extra seed.
  const u64 offset = shard.index * base_size + std::min(shard.index, remainder);
  const u64 size = base_size + (shard.index < remainder ? 1 : 0);
  return sim::SeedRange{.first = all_seeds.first + offset,
                        .last = all_seeds.first + offset + size - 1};
}

}  // namespace snowflk::host
