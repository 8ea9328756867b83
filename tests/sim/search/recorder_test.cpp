// A recording repeats what a run did to its disks and clocks: the same damage, at the same place,
// read by the same nodes.
#include <array>
#include <functional>
#include <ostream>
#include <string>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/file/write.hpp"
#include "sim/search/recording/recorder.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::search {
namespace {

/// The faults that each disk has suffered by the end of a run, and each wall clock's error.
struct Traces {
  std::vector<std::vector<DiskDamage>> damages;
  std::vector<u64> bad_sector_reads;
  std::vector<bool> misled;
  std::vector<i64> wall_offsets;
  std::vector<u64> sectors_at_risk;  // unsynced sectors at power cuts; reflects write timing
  std::vector<u64> commits;
  std::vector<u64> used_bytes;
  u64 damaged = 0;  // corrupted frames
  friend bool operator==(const Traces&, const Traces&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Traces& traces) {
    return out << fmt::format(
               "bad_sector_reads={} sectors_at_risk={} commits={} used_bytes={} damaged={}",
               traces.bad_sector_reads, traces.sectors_at_risk, traces.commits, traces.used_bytes,
               traces.damaged);
  }
};

class Watching final : public scenario::Watcher {
 public:
  explicit Watching(Recorder* recorder) : recorder_(recorder) {}
  void event(const World& world, const StepRecord& record) override {
    if (recorder_ != nullptr) recorder_->event(world, record);
    const auto* frame = std::get_if<FrameDelivered>(&record.what);
    if (frame != nullptr && frame->damaged) traces.damaged += 1;
  }
  void narrate(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->narrate(world, text);
  }
  void ended(const World& world) override {
    for (const NodeId node : world.nodes()) {
      const Host& host = world.host(node);
      traces.damages.push_back(host.disk.damages());
      traces.bad_sector_reads.push_back(host.disk.counters().bad_sector_reads);
      traces.misled.push_back(host.disk.read_hit_sector_fault());
      traces.wall_offsets.push_back(host.clock.wall_offset().value);
      traces.sectors_at_risk.push_back(host.disk.counters().sectors_at_risk);
      traces.used_bytes.push_back(host.disk.used_bytes());
      short_reads += host.disk.counters().short_reads;
      const raft::Raft* raft = host.replica().raft();
      traces.commits.push_back(raft == nullptr ? 0 : raft->commit_index().value);
    }
  }

  Traces traces;
  u64 short_reads = 0;  // includes reads that a crash interrupted

 private:
  Recorder* recorder_;
};

/// A single node, so that its own disk decides everything that it does.
scenario::Scenario of_faults(const std::string& faults) {
  const auto scenario = scenario::parse(R"({"format": 3, "story": "Faults of one kind.", "nodes": 1,
    "duration": "4s", "heal": false, "workload": {"clients": 3, "operations": 200, "keys": 4},
    "faults": {"corruptible_nodes_max": 1, "machine_crash_every": "600ms", "down_mean": "50ms", )" +
                                        faults + "}}");
  if (!scenario) FAIL(scenario::describe("faults", scenario.error()));
  return *scenario;
}

/// The arguments of `step`, or the defaults if its verb has another type.
template <class Args>
Args args_or_defaults(const scenario::Step& step) {
  return step.args_if<Args>() == nullptr ? Args{} : step.args<Args>();
}

auto written_parts(const scenario::Step& step) {
  const auto damage = args_or_defaults<scenario::DamageArgs>(step);
  const auto fail = args_or_defaults<scenario::FailDiskOpArgs>(step);
  const auto read = args_or_defaults<scenario::FinishReadArgs>(step);
  const auto finish = args_or_defaults<scenario::FinishDiskOpArgs>(step);
  const auto message = args_or_defaults<scenario::MessageArgs>(step);
  const auto crash = args_or_defaults<scenario::CrashArgs>(step);
  const auto clock = args_or_defaults<scenario::ClockArgs>(step);
  return std::make_tuple(step.verb, step.nodes, damage.file, damage.offset, damage.length,
                         damage.other_file, damage.other_offset, damage.once, fail.file,
                         fail.offset, fail.length, read.file, read.offset, finish.error,
                         finish.lane, message.flipped_bit, crash.in_flight_lane, crash.version,
                         clock.drift_ppm, clock.jump_ms, clock.jump_ns);
}

/// Checks that the steps in the recording's file equal those of the recording.
void check_file_of(const RecordedRun& recording) {
  const std::string text = scenario::write(recording.scenario, recording.options, "{}");
  const auto read = scenario::parse(text);
  if (!read) FAIL(scenario::describe("written", read.error()));
  REQUIRE(read->script.size() == recording.scenario.script.size());
  for (std::size_t at = 0; at < read->script.size(); ++at) {
    const scenario::Step& written = read->script[at];
    const scenario::Step& meant = recording.scenario.script[at];
    if (written_parts(written) == written_parts(meant)) continue;
    FAIL_CHECK(scenario::write_step(meant) << " is read as " << scenario::write_step(written));
  }
}

struct Twice {
  Traces first;
  Traces again;
  u64 short_reads = 0;  // in the first run
};

RecordedRun as_it_was(const RecordedRun& recording) { return recording; }

Twice run_twice(const scenario::Scenario& scenario, u64 seed,
                const std::function<RecordedRun(const RecordedRun&)>& rewrite = as_it_was,
                ReadScheduling reads = ReadScheduling::manual_scheduling) {
  Recorder recorder{reads};
  Watching first{&recorder};
  Watching again{nullptr};
  const WorldOptions options = scenario::run_options(scenario, seed);
  static_cast<void>(scenario::run_with_options(scenario, options, &first));
  const RecordedRun recording = rewrite(recorder.recording(scenario, options, false));
  static_cast<void>(scenario::run_with_options(recording.scenario, recording.options, &again));
  check_file_of(recording);
  return {.first = first.traces, .again = again.traces, .short_reads = first.short_reads};
}

u64 count_of(const Traces& traces, DamageKind kind) {
  u64 count = 0;
  for (const auto& damages : traces.damages) {
    for (const DiskDamage& damage : damages) {
      if (damage.kind == kind) count += 1;
    }
  }
  return count;
}

u64 misled_nodes(const Traces& traces) {
  u64 count = 0;
  for (const bool misled : traces.misled) {
    if (misled) count += 1;
  }
  for (const u64 reads : traces.bad_sector_reads) {
    if (reads > 0) count += 1;
  }
  return count;
}

TEST_CASE("damage to single pages is recorded, and the same reads meet it again") {
  struct Case {
    std::string faults;
    std::vector<DamageKind> damages;
  };
  const std::array cases{
      Case{R"("bad_sector_every": "700ms")", {DamageKind::bad_sector}},
      Case{R"("bad_sector_every": "700ms", "bad_sector_meta": "100%")", {DamageKind::bad_sector}},
      Case{R"("stale_read_every": "700ms")", {DamageKind::stale_read, DamageKind::stale_once}},
      Case{R"("misdirected_read_every": "700ms")", {DamageKind::misdirected_read}},
      Case{R"("misdirected_write_every": "700ms")", {DamageKind::misdirected_write}}};
  for (const Case& one : cases) {
    const scenario::Scenario scenario = of_faults(one.faults);
    std::vector<u64> damaged(one.damages.size(), 0);
    u64 met = 0;
    for (u64 seed = 1; seed <= snowflk::testing::iteration_count(3, 6, 6); ++seed) {
      INFO(one.faults << ", seed " << seed);
      const Twice times = run_twice(scenario, seed);
      CHECK(times.first == times.again);
      for (std::size_t at = 0; at < one.damages.size(); ++at) {
        damaged[at] += count_of(times.first, one.damages[at]);
      }
      met += misled_nodes(times.first);
    }
    INFO(one.faults);
    for (const u64 count : damaged) CHECK(count > 0);
    CHECK(met > 0);
  }
}

TEST_CASE("damaged ranges are recorded with their power cuts") {
  const scenario::Scenario scenario = of_faults(R"("damaged_range_every": "700ms")");
  u64 damaged = 0;
  for (u64 seed = 1; seed <= 6; ++seed) {
    INFO("seed " << seed);
    const Twice times = run_twice(scenario, seed);
    CHECK(times.first == times.again);
    damaged += count_of(times.first, DamageKind::range);
  }
  CHECK(damaged > 0);
}

TEST_CASE("a crash leaves an operation in progress in the same state as when it was recorded") {
  const scenario::Scenario scenario = of_faults(R"("process_crash_every": "500ms")");
  u64 differ = 0;
  for (u64 seed = 1; seed <= 6; ++seed) {
    INFO("seed " << seed);
    const Twice times = run_twice(scenario, seed);
    CHECK(times.first == times.again);
    const Twice not_begun = run_twice(scenario, seed, with_nothing_in_flight);
    if (not_begun.first != not_begun.again) differ += 1;
  }
  CHECK(differ > 0);
}

scenario::Scenario with_partial_reads(const std::string& faults) {
  return scenario::scenario_of(R"("nodes": 3, "duration": "3s", "heal": false,
    "workload": {"clients": 3, "operations": 200, "keys": 4},
    "network": {"flip": "1/50"}, "disk": {"short": "1/10"},
    "node": {"value_cache_bytes": 1, "segment_bytes": 4194304}, "faults": )" +
                               faults);
}

TEST_CASE("partial reads and damaged frames are recorded") {
  const scenario::Scenario scenario =
      with_partial_reads(R"({"process_crash_every": "600ms", "down_mean": "50ms"})");
  u64 short_reads = 0;
  u64 damaged = 0;
  for (u64 seed = 1; seed <= snowflk::testing::iteration_count(21, 21, 31); ++seed) {
    INFO("seed " << seed);
    const Twice times = run_twice(scenario, seed);
    CHECK(times.first == times.again);
    short_reads += times.short_reads;
    damaged += times.first.damaged;
  }
  CHECK(short_reads > 0);
  CHECK(damaged > 0);
}

// With instant reads, a short read may stop a node before a message that it originally answered.
// Most runs with restarts need their reads recorded.
TEST_CASE("most runs without restarts can be repeated with instant reads") {
  const scenario::Scenario scenario = with_partial_reads("{}");
  int surplus = 0;  // matching runs minus differing runs
  for (u64 seed = 1; seed <= 11; ++seed) {
    const Twice hasty = run_twice(scenario, seed, as_it_was, ReadScheduling::automatic);
    surplus += hasty.first == hasty.again ? 1 : -1;
  }
  CHECK(surplus > 0);
}

TEST_CASE("a node that was still reading when it crashed has no operation in progress") {
  const scenario::Scenario scenario = scenario::scenario_of(R"("nodes": 1, "heal": false,
    "disk": {"read_mean": "20ms"}, "script": [
      {"run": "1s"}, {"propose": ["SET", "x", 1]}, {"run": "2s"},
      {"crash": 1}, {"restart": 1}, {"run": "10ms"}, {"power_cut": 1}])");
  const auto all_in_flight = [](const RecordedRun& recording) {
    RecordedRun changed = recording;
    for (std::size_t at = 0; at < recording.scenario.script.size(); ++at) {
      if (recording.scenario.script[at].verb != scenario::Verb::power_cut) continue;
      changed = with_all_in_flight_at(changed, at);
    }
    return changed;
  };
  for (u64 seed = 1; seed <= 6; ++seed) {
    INFO("seed " << seed);
    const Twice times = run_twice(scenario, seed, as_it_was, ReadScheduling::automatic);
    CHECK(times.first == times.again);
    const Twice without = run_twice(scenario, seed, all_in_flight, ReadScheduling::automatic);
    CHECK(without.first != without.again);
  }
}

TEST_CASE("streams are recorded, but most runs can be repeated without them too") {
  const auto pair = [](bool bootstraps) {
    return scenario::scenario_of(fmt::format(R"("nodes": 2, "duration": "3s", "heal": false,
      "workload": {{"clients": 3, "operations": 200, "keys": 4}},
      "faults": {{"reset_every": "200ms"}}, "node": {{"bootstraps": {}, "segment_bytes": 4194304}},
      "priorities": {{"depth": 3, "steps": 2000, "window": "200ms"}})",
                                             bootstraps));
  };
  const scenario::Scenario fresh = pair(true);
  // Nodes that bootstrap send a handshake on each new stream, so their runs depend more on streams.
  const scenario::Scenario formed = pair(false);
  u64 told = 0;
  u64 automatic = 0;
  const u64 runs = snowflk::testing::iteration_count(10, 60, 60);
  for (u64 seed = 1; seed <= runs; ++seed) {
    const Twice times = run_twice(fresh, seed);
    if (times.first == times.again) told += 1;
    const Twice without = run_twice(formed, seed, with_automatic_streams);
    if (without.first == without.again) automatic += 1;
  }
  CHECK(told >= runs * 58 / 60);
  CHECK(automatic >= runs * 48 / 60);
}

TEST_CASE("jumps of the wall clocks are recorded to the nanosecond") {
  const scenario::Scenario scenario = of_faults(R"("clock_jump_every": "300ms")");
  const Twice times = run_twice(scenario, 3);
  CHECK(times.first.wall_offsets == times.again.wall_offsets);
  u64 uneven = 0;
  for (const i64 offset : times.first.wall_offsets) {
    if (offset % scenario::kNanosecondsPerMs != 0) uneven += 1;
  }
  CHECK(uneven > 0);
}

}  // namespace
}  // namespace snowflk::sim::search
