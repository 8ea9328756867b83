// How a process learns which shard it runs, and which seeds a shard has.
#include "sim/host/search/shard.hpp"

#include <map>

#include "sim/host/search/driver.hpp"
#include "sim/host/search/progress.hpp"
#include "tests/catch.hpp"

namespace snowflk::host {
namespace {

using Variables = std::map<std::string, std::string>;

std::string found(const ShardRequest& request, const Variables& variables) {
  const auto shard = find_shard(request, [&](const char* name) -> const char* {
    const auto at = variables.find(name);
    return at == variables.end() ? nullptr : at->second.c_str();
  });
  return shard ? print(*shard) : "refused: " + shard.error();
}
std::string found(const Variables& variables) { return found(ShardRequest{}, variables); }

Variables slurm(const char* id, const char* least, const char* count, const char* step = "1") {
  return {{"SLURM_ARRAY_TASK_ID", id},
          {"SLURM_ARRAY_TASK_MIN", least},
          {"SLURM_ARRAY_TASK_COUNT", count},
          {"SLURM_ARRAY_TASK_STEP", step}};
}

TEST_CASE("without any setting there is one shard") {
  CHECK(found({}) == "0/1");
  CHECK(found({.shard = {}, .shards = 1, .has_seeds = false}, {}) == "0/1");
}

TEST_CASE("--shard wins over SNOWFLK_SHARD, which wins over a scheduler") {
  Variables all = slurm("3", "0", "8");
  CHECK(found(all) == "3/8");
  all["SNOWFLK_SHARD"] = "5/6";
  CHECK(found(all) == "5/6");
  CHECK(found({.shard = "1/2", .shards = {}, .has_seeds = false}, all) == "1/2");
  CHECK(found({.shard = "1/2", .shards = 3, .has_seeds = false}, all) ==
        "refused: --shard: 1/2 contradicts --shards 3");
  all["SNOWFLK_SHARD"] = "6/6";
  CHECK(found(all) == "refused: SNOWFLK_SHARD: shards count from 0: the last of 6 is 5/6, not 6/6");
}

TEST_CASE("a task of a Slurm array runs the shard with its position in the array") {
  CHECK(found(slurm("0", "0", "100")) == "0/100");
  CHECK(found(slurm("10", "1", "10")) == "9/10");
  CHECK(found(slurm("15", "5", "3", "5")) == "2/3");
  CHECK(found(slurm("9", "1", "3"))
            .starts_with("refused: the Slurm array is not an evenly spaced range"));
  CHECK(found(slurm("6", "5", "3", "5"))
            .starts_with("refused: the Slurm array is not an evenly spaced range"));
  CHECK(found(slurm("x", "1", "3")) == "refused: SLURM_ARRAY_TASK_ID=x is not a number");
  CHECK(found({{"SLURM_ARRAY_TASK_ID", "3"}})
            .starts_with("refused: SLURM_ARRAY_TASK_ID is set, but not"));
  // One task is run again alone: --array=7.
  const ShardRequest of_100{.shard = {}, .shards = 100, .has_seeds = true};
  CHECK(found(of_100, slurm("7", "7", "1")) == "7/100");
  CHECK(found(of_100, slurm("100", "100", "1")).starts_with("refused: "));
}

TEST_CASE("a pod of an Indexed Job runs the shard with its index") {
  const Variables pod{{"JOB_COMPLETION_INDEX", "4"}};
  CHECK(found({.shard = {}, .shards = 5, .has_seeds = true}, pod) == "4/5");
  CHECK(found({.shard = {}, .shards = 4, .has_seeds = true}, pod).starts_with("refused: "));
  CHECK(found({.shard = {}, .shards = {}, .has_seeds = true}, pod)
            .starts_with("refused: JOB_COMPLETION_INDEX is set, but Kubernetes does not say"));
}

TEST_CASE("a test shard of Bazel runs the shard with its number") {
  const Variables test{{"TEST_SHARD_INDEX", "2"}, {"TEST_TOTAL_SHARDS", "3"}};
  CHECK(found(test) == "2/3");
  CHECK(found({.shard = {}, .shards = 4, .has_seeds = false}, test) ==
        "refused: --shards 4 contradicts TEST_TOTAL_SHARDS=3");
  CHECK(found({{"TEST_TOTAL_SHARDS", "3"}}) == "0/1");
  const Variables lone{{"TEST_SHARD_INDEX", "2"}};
  CHECK(found(lone) ==
        "refused: TEST_SHARD_INDEX is set, but not TEST_TOTAL_SHARDS: add --shards N");
  CHECK(found({.shard = {}, .shards = 4, .has_seeds = false}, lone) == "2/4");
}

TEST_CASE("a job of GNU parallel runs a shard only if --shards is given") {
  const Variables job{{"PARALLEL_SEQ", "8"}};
  CHECK(found({.shard = {}, .shards = 8, .has_seeds = false}, job) == "7/8");
  CHECK(found({.shard = {}, .shards = 7, .has_seeds = false}, job).starts_with("refused: "));
  CHECK(found({.shard = {}, .shards = {}, .has_seeds = true}, job) == "0/1");
  CHECK(found(job).starts_with("refused: PARALLEL_SEQ is set, but"));
}

TEST_CASE("the variables of two schedulers at once are refused") {
  Variables both = slurm("0", "0", "4");
  both["PARALLEL_SEQ"] = "1";
  CHECK(found({.shard = {}, .shards = 4, .has_seeds = false}, both) ==
        "refused: both Slurm and GNU parallel name a shard: choose one with --shard or "
        "SNOWFLK_SHARD");
  CHECK(found({.shard = {}, .shards = {}, .has_seeds = true}, both) == "0/4");
}

TEST_CASE("shards follow each other, cover all seeds, and differ by one seed at most") {
  const sim::SeedRange ranges[] = {{.first = 1, .last = 1},
                                   {.first = 0, .last = 9},
                                   {.first = 100, .last = 1099},
                                   {.first = 1, .last = UINT64_MAX},
                                   {.first = UINT64_MAX - 6, .last = UINT64_MAX}};
  for (const sim::SeedRange& range : ranges) {
    for (const u64 count : {1U, 2U, 3U, 7U, 10U}) {
      u64 next = range.first;
      u64 shortest = UINT64_MAX;
      u64 longest = 0;
      for (u64 index = 0; index < count; ++index) {
        const auto part = seeds_of(range, {.index = index, .count = count});
        REQUIRE(part.has_value() == (range.last - range.first + 1 >= count));
        if (!part) continue;
        CHECK(part->first == next);
        REQUIRE(part->last >= part->first);
        shortest = std::min(shortest, part->last - part->first);
        longest = std::max(longest, part->last - part->first);
        next = part->last + 1;
      }
      if (longest == 0 && shortest == UINT64_MAX) continue;
      CHECK(next == range.last + 1);
      CHECK(longest - shortest <= 1);
    }
  }
}

TEST_CASE("exactly the given share of a million seeds in a row is run twice, evenly spread") {
  for (const u32 ppm : {0U, 1U, 50'000U, 125'000U, 333'333U, 1'000'000U}) {
    for (const u64 first : {u64{0}, u64{77}, UINT64_MAX - 999'999}) {
      u64 count = 0;
      for (u64 at = 0; at < 1'000'000; ++at) {
        if (is_run_twice(first + at, ppm)) count += 1;
      }
      CHECK(count == ppm);
    }
  }
  for (u64 first = 0; first < 1000; ++first) {
    u64 count = 0;
    for (u64 at = 0; at < 20; ++at) {
      if (is_run_twice(first + at, 50'000)) count += 1;
    }
    CHECK(count == 1);
  }
}

TEST_CASE("a run that differs the second time is reported with its seed and both digests") {
  SearchDriver driver{kLibraryPolicy};
  u64 calls = 0;  // each worker process has its own copy
  const auto run_seed = [&](u64 seed, const sim::scenario::RunSettings&) {
    CompletedRun run;
    run.result.seed = seed;
    // Simulates nondeterminism, as from uninitialised memory or ordering by address.
    run.result.digest = Digest{.high = seed, .low = seed == 39 ? calls += 1 : 0};
    return run;
  };
  std::vector<u64> twice;
  std::vector<std::string> found_in;
  driver.run_seeds({1, 40}, kDefaultRerunPpm, run_seed, [&](CompletedRun& run) {
    if (run.twice) twice.push_back(run.result.seed);
    if (exit_code_for(run) != Exit::pass) found_in.push_back(failure_message_of(run));
    return true;
  });
  CHECK(twice == std::vector<u64>{19, 39});
  CHECK(driver.summary().twice == 2);
  CHECK(driver.summary().failed == 1);
  CHECK(driver.summary().first_failure == Exit::nondeterminism);
  CHECK(found_in == std::vector<std::string>{
                        "seed 39, run twice, gave two digests: 00000000000000270000000000000001 "
                        "and 00000000000000270000000000000002"});
}

TEST_CASE("a run that differs after its world was copied is reported with its seed") {
  SearchDriver driver{kLibraryPolicy};
  const auto run_seed = [&](u64 seed, const sim::scenario::RunSettings& manner) {
    CompletedRun run;
    run.result.seed = seed;
    // Simulates a world copy that lost state without affecting any event yet.
    if (manner.digests_final_state) {
      run.result.state = Digest{.high = 1, .low = manner.copy_every_events};
    }
    return run;
  };
  std::string found;
  driver.run_seeds({19, 19}, kDefaultRerunPpm, run_seed, [&](CompletedRun& run) {
    found = failure_message_of(run);
    return true;
  });
  CHECK(driver.summary().first_failure == Exit::nondeterminism);
  CHECK(found ==
        "seed 19, run twice, had the same events but ended in two different states: the second run "
        "periodically continued from a copy of the simulator's state");
}

TEST_CASE("the progress line has the rate, the failures, and the time that is left") {
  using std::chrono::milliseconds;
  CHECK(progress_text({.seeds = 100, .done = 0, .done_by_this_process = 0, .failed = 0}) ==
        "0 of 100 seeds, 0 failed");
  CHECK(progress_text({.seeds = 1,
                       .done = 0,
                       .done_by_this_process = 0,
                       .failed = 0,
                       .elapsed = milliseconds{12'345}}) == "0 of 1 seeds, 0 failed, 12s");
  CHECK(progress_text({.seeds = 1000,
                       .done = 600,
                       .done_by_this_process = 100,
                       .failed = 2,
                       .elapsed = milliseconds{2000}}) ==
        "600 of 1000 seeds, 2 failed, 50/s, 8s left");
  CHECK(progress_text({.seeds = 100'000,
                       .done = 10,
                       .done_by_this_process = 10,
                       .failed = 0,
                       .elapsed = milliseconds{4000}}) ==
        "10 of 100000 seeds, 0 failed, 2.5/s, 11h 6m left");
}

}  // namespace
}  // namespace snowflk::host
