#include "sim/host/search/shard.hpp"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"

namespace snowflk::tools {
namespace {

using ShardFound = std::expected<std::optional<Shard>, std::string>;

/// The value of a variable that must be a number; nothing if the variable is not set.
std::expected<std::optional<u64>, std::string> number_of(const Environment& environment,
                                                         const char* name) {
  const char* const text = environment(name);
  if (text == nullptr || *text == '\0') return std::nullopt;
  const auto number = parse_number(text);
  if (!number) return std::unexpected(fmt::format("{}={:.40} is not a number", name, text));
  return number;
}

/// The shard with this index, which `source` has given, or an error if there is none.
ShardFound checked(std::string_view source, u64 index, u64 count) {
  if (index < count) return Shard{.index = index, .count = count};
  return std::unexpected(
      fmt::format("{}: shard {} is not among {} shards, which count from 0", source, index, count));
}

/// Without --shards, the shard is the position of the task in its array. With --shards it is the
/// task's number, so that one task can be run again alone (--array=7).
ShardFound slurm(const ShardRequest& request, const Environment& environment) {
  const auto id = number_of(environment, "SLURM_ARRAY_TASK_ID");
  if (!id) return std::unexpected(id.error());
  if (!*id) return std::nullopt;
  if (request.shards) return checked("SLURM_ARRAY_TASK_ID", **id, *request.shards);
  const auto least = number_of(environment, "SLURM_ARRAY_TASK_MIN");
  const auto count = number_of(environment, "SLURM_ARRAY_TASK_COUNT");
  const auto step = number_of(environment, "SLURM_ARRAY_TASK_STEP");
  for (const auto* each : {&least, &count, &step}) {
    if (!*each) return std::unexpected(each->error());
  }
  if (!*least || !*count) {
    return std::unexpected(
        "SLURM_ARRAY_TASK_ID without SLURM_ARRAY_TASK_MIN and _COUNT: say --shards N");
  }
  const u64 stride = std::max<u64>(1, step->value_or(1));
  if (**id < **least || (**id - **least) % stride != 0 || (**id - **least) / stride >= **count) {
    return std::unexpected(
        fmt::format("the Slurm array is not a plain range: task {} of {} from {} by {}; use "
                    "--shards N and number the tasks from 0",
                    **id, **count, **least, stride));
  }
  return Shard{.index = (**id - **least) / stride, .count = **count};
}

ShardFound kubernetes(const ShardRequest& request, const Environment& environment) {
  const auto index = number_of(environment, "JOB_COMPLETION_INDEX");
  if (!index) return std::unexpected(index.error());
  if (!*index) return std::nullopt;
  if (!request.shards) {
    return std::unexpected(
        "JOB_COMPLETION_INDEX is set, but Kubernetes does not say how many shards there are: add "
        "--shards N, with the N of spec.completions");
  }
  return checked("JOB_COMPLETION_INDEX", **index, *request.shards);
}

ShardFound bazel(const ShardRequest& request, const Environment& environment) {
  const auto index = number_of(environment, "TEST_SHARD_INDEX");
  const auto count = number_of(environment, "TEST_TOTAL_SHARDS");
  if (!index) return std::unexpected(index.error());
  if (!count) return std::unexpected(count.error());
  if (!*index) return std::nullopt;
  if (*count && request.shards && *request.shards != **count) {
    return std::unexpected(
        fmt::format("--shards {}, but TEST_TOTAL_SHARDS={}", *request.shards, **count));
  }
  const auto shards = *count ? *count : request.shards;
  if (!shards) {
    return std::unexpected("TEST_SHARD_INDEX is set, but not TEST_TOTAL_SHARDS: add --shards N");
  }
  return checked("TEST_SHARD_INDEX", **index, *shards);
}

/// GNU parallel counts jobs from 1 and does not say how many there are. If each job has --seeds of
/// its own, the job is no shard.
ShardFound parallel(const ShardRequest& request, const Environment& environment) {
  const auto job = number_of(environment, "PARALLEL_SEQ");
  if (!job) return std::unexpected(job.error());
  if (!*job) return std::nullopt;
  if (!request.shards) {
    if (request.seeds_said) return std::nullopt;
    return std::unexpected(
        "PARALLEL_SEQ is set, but GNU parallel does not say how many jobs there are: add --shards "
        "N, "
        "or give each job its own --seeds");
  }
  if (**job == 0) return std::unexpected("PARALLEL_SEQ=0, but jobs count from 1");
  return checked("PARALLEL_SEQ - 1", **job - 1, *request.shards);
}

struct Scheduler {
  std::string_view name;
  ShardFound (*find)(const ShardRequest&, const Environment&);
};
constexpr Scheduler kSchedulers[] = {
    {"Slurm", slurm}, {"Kubernetes", kubernetes}, {"Bazel", bazel}, {"GNU parallel", parallel}};

std::expected<Shard, std::string> told(std::string_view source, std::string_view text,
                                       const ShardRequest& request) {
  const auto shard = parse_shard(text);
  if (!shard) return std::unexpected(fmt::format("{}: {}", source, shard.error()));
  if (request.shards && *request.shards != shard->count) {
    return std::unexpected(
        fmt::format("{}: {} contradicts --shards {}", source, print(*shard), *request.shards));
  }
  return *shard;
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
  if (request.shards && *request.shards == 0) {
    return std::unexpected("--shards: expected at least 1");
  }
  if (!request.shard.empty()) return told("--shard", request.shard, request);
  const char* const variable = environment("SNOWFLK_SHARD");
  if (variable != nullptr && *variable != '\0') return told("SNOWFLK_SHARD", variable, request);

  std::optional<Shard> found;
  std::string_view by;
  for (const Scheduler& scheduler : kSchedulers) {
    const ShardFound shard = scheduler.find(request, environment);
    if (!shard) return std::unexpected(shard.error());
    if (!*shard) continue;
    if (found) {
      return std::unexpected(
          fmt::format("both {} and {} name a shard: choose one with --shard or SNOWFLK_SHARD", by,
                      scheduler.name));
    }
    found = *shard;
    by = scheduler.name;
  }
  if (found) return *found;
  if (request.shards && *request.shards > 1) {
    return std::unexpected(fmt::format(
        "--shards {0} does not say which shard to run: add --shard i/{0}, or start it with Slurm, "
        "Kubernetes or GNU parallel",
        *request.shards));
  }
  return Shard{};
}

const char* environment(const char* name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets the environment.
  return std::getenv(name);
}

OrExit<Shard> wanted_shard(const std::string& shard, const std::string& shards, bool seeds_said) {
  ShardRequest request{.shard = shard, .shards = {}, .seeds_said = seeds_said};
  if (!shards.empty()) {
    const auto count = parse_seed(shards);
    if (!count) {
      return std::unexpected(refuse("--shards: expected the number of shards, found " + shards));
    }
    request.shards = *count;
  }
  const auto found = find_shard(request, environment);
  if (!found) return std::unexpected(refuse(found.error()));
  return *found;
}

std::optional<sim::SeedRange> seeds_of(const sim::SeedRange& whole, const Shard& shard) {
  SNOWFLK_ASSERT(shard.index < shard.count);
  const u64 seeds = whole.last - whole.first + 1;  // of at most 2^64 - 1
  if (seeds < shard.count) return std::nullopt;
  const u64 each = seeds / shard.count;
  const u64 longer = seeds % shard.count;  // this many shards, the first ones, have one seed more
  const u64 before = shard.index * each + std::min(shard.index, longer);
  const u64 size = each + (shard.index < longer ? 1 : 0);
  return sim::SeedRange{.first = whole.first + before, .last = whole.first + before + size - 1};
}

}  // namespace snowflk::tools
