// Story lines are in chronological order, including those buffered to count repeats.
#include <algorithm>
#include <filesystem>

#include "tests/sim/report/story/teller.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::story {
namespace {

/// The first line whose time is earlier than that of the line above it, or empty if none.
std::string first_fall(const std::string& story) {
  std::istringstream lines{story};
  std::string line;
  double before = 0;
  while (std::getline(lines, line)) {
    if (line.starts_with("        ...  (")) continue;  // A folded stretch has no time.
    const double at = std::stod(line);
    if (at < before) return line;
    before = at;
  }
  return {};
}

TEST_CASE("time never goes back in a story, whatever the scenario") {
  u32 stories = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{
           std::filesystem::path{SNOWFLK_SOURCE_DIR} / "scenarios"}) {
    if (entry.path().extension() != ".json") continue;
    const std::string scenario = read_scenario(entry.path());
    const u64 seeds = entry.path().stem() == "everything"
                          ? snowflk::testing::iteration_count(4, 24, 24)
                          : snowflk::testing::iteration_count(1, 2, 6);
    for (u64 seed = 1; seed <= seeds; ++seed) {
      INFO(entry.path().string() << " --seed " << seed);
      const bool prints_every_operation = (seed + scenario.size()) % 2 == 0;
      CHECK(first_fall(told(scenario, seed, prints_every_operation)).empty());
      stories += 1;
    }
  }
  CHECK(stories > 100);
}

/// Produces a story from hand-written node events.
class OrderFixture {
 public:
  OrderFixture() : world_(WorldOptions{}), story_(Style{}, text) {}
  void happen(i64 millisecond, u32 node, const EventPayload& what) {
    StepRecord record;
    record.at = VirtualTime{millisecond * 1'000'000};
    record.node = NodeId{node};
    record.what = what;
    record.effects = &effects;
    story_.observe(record, actor_of(world_, record.node), world_.history());
  }
  std::string text;
  node::Effects effects;  // of each event

 private:
  World world_;
  Story story_;
};

constexpr ReadFinished kFailed{.file = {}, .offset = 0, .length = 0, .failed = true};

TEST_CASE("aggregated events keep their time if no line about another node came since") {
  OrderFixture of;
  for (i64 ms = 1; ms <= 4; ++ms) of.happen(ms, 1, kFailed);
  of.happen(9, 1, DiskStalled{});
  CHECK(
      has(of.text,
          "   0.004000  n1    down                 (3 times more: a read from its disk fails)\n"));
}

TEST_CASE("aggregated events that are printed late show when they happened") {
  OrderFixture of;
  for (i64 ms = 1; ms <= 4; ++ms) of.happen(ms, 1, kFailed);
  of.happen(2 + 4, 2, DiskStalled{});
  of.happen(7, 2, kFailed);
  of.happen(8, 2, kFailed);
  of.happen(9, 1, DiskStalled{});
  of.happen(10, 2, DiskStalled{});
  CHECK(has(of.text,
            "   0.007000  n1    down                 "
            "(3 times more, until 0.004000: a read from its disk fails)\n"));
  CHECK(has(of.text,
            "   0.009000  n2    down                 "
            "(once more, at 0.008000: a read from its disk fails)\n"));
  CHECK(first_fall(of.text).empty());
}

TEST_CASE("crashes and pauses are never held back, because other events may follow from them") {
  OrderFixture of;
  of.happen(1, 1, NodeCrashed{.kind = CrashKind::machine});
  of.happen(2, 1, NodeCrashed{.kind = CrashKind::machine});
  CHECK(count_of(of.text, "loses power") == 2);
}

TEST_CASE("lines that come together are counted together") {
  OrderFixture of;
  of.effects.events.emplace_back(bitcask::Event{bitcask::NoSpace{}});
  for (i64 ms = 1; ms <= 4; ++ms) of.happen(ms, 1, kFailed);
  of.happen(9, 1, DiskStalled{});
  CHECK(has(of.text, "(3 times more: a read from its disk fails; has no space for more entries)"));
  CHECK(count_of(of.text, "a read from its disk fails\n") == 1);
}

}  // namespace
}  // namespace snowflk::sim::story
