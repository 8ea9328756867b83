// On a signal, long-running commands exit promptly with partial results and leak no process.
#include <sstream>

#include "tests/tools/started.hpp"

namespace snowflk::testing {
namespace {

/// A command should exit within two seconds. The rest is margin for a busy machine.
constexpr int kSoonMs = 8000;

/// A failure that takes seconds to shrink: disks report syncs that they did not do.
constexpr const char* kLies = R"({
  "story": "Disks lie.", "duration": "6s", "nodes": 5,
  "workload": {"clients": 8, "operations": 1500, "think_mean": "5ms"},
  "disk": {"lying_sync": "50%"}, "faults": {"machine_crash_every": "2s"}})";

/// One seed of this lasts for hours.
constexpr const char* kEndless = R"({"story": "Hours.", "duration": "9000h",
  "faults": {"process_crash_every": "1s"}})";

using Words = std::vector<std::string>;

struct Long {
  Words words;
  int exit;  // expected exit code when interrupted
};

/// Each command works on a run that lasts for hours.
const Long kCommands[] = {
    {{"sim", "run", "endless.json", "--seed", "1"}, 8},
    {{"sim", "run", "endless.json", "--seeds", "1..4", "--jobs", "2"}, 8},
    {{"sim", "campaign", "run", "endless.json", "--seeds", "1..4", "--jobs", "2"}, 8},
    {{"sim", "explore", "--priorities", "endless.json", "--budget", "10h", "--jobs", "2"}, 8},
    {{"sim", "explore", "--crash-points", "endless.json"}, 8},
    {{"sim", "explore", "--exhaustive", "--terms", "5", "--entries", "4", "--save", "none"}, 8},
    {{"sim", "shrink", "endless.json"}, 8},
    {{"sim", "explain", "endless.json"}, 8},
    {{"sim", "bisect", "endless.json"}, 8},
};

TEST_CASE("a signal ends each long command soon, also within a long run") {
  for (const auto& [words, exit] : kCommands) {
    for (const int signal : {SIGINT, SIGTERM}) {
      const Scratch scratch;
      scratch.file("endless.json", kEndless);
      CAPTURE(words, signal);
      const Started started{scratch, words};
      CHECK(!started.all_end_within(500));
      started.kill(signal);
      const bool ended = started.all_end_within(kSoonMs);
      CHECK(ended);
      if (!ended) started.kill(SIGKILL);
      CHECK(started.wait() == exit);
      const std::string said =
          read_whole_file(scratch.path("stdout")) + read_whole_file(scratch.path("stderr"));
      CHECK((contains(said, "stopped: by a signal") || contains(said, "not_run=4")));
    }
  }
}

TEST_CASE("a long command that is killed leaves no process") {
  for (const auto& [words, exit] : kCommands) {
    const Scratch scratch;
    scratch.file("endless.json", kEndless);
    CAPTURE(words);
    const Started started{scratch, words};
    CHECK(!started.all_end_within(500));
    started.kill(SIGKILL);
    CHECK(started.all_end_within(kSoonMs));
    CHECK(started.wait() == 128 + SIGKILL);
  }
}

TEST_CASE("a signal ends sim shrink soon, and the smallest scenario so far is in its files") {
  const Scratch scratch;
  scratch.file("lies.json", kLies);
  const Started started{
      scratch,
      {"sim", "shrink", "lies.json", "--seed", "1", "--out", "s.json", "--page", "s.html"}};
  // The file is saved periodically, so even a killed search leaves a result.
  for (int waited = 0; waited < 3000 && !std::filesystem::exists(scratch.path("s.json"));
       ++waited) {
    REQUIRE(!started.all_end_within(20));
  }
  started.kill(SIGTERM);
  CHECK(started.all_end_within(kSoonMs));
  CHECK(started.wait() == 8);
  const std::string said = read_whole_file(scratch.path("stdout"));
  CHECK(contains(said, "stopped: by a signal (to resume: snowflk sim shrink s.json)\n"));
  CHECK(contains(said, " minimal=no\n"));
  // On a slow machine, the search lasts long enough to log its progress.
  std::istringstream log{read_whole_file(scratch.path("stderr"))};
  for (std::string line; std::getline(log, line);) CHECK(contains(line, " runs, "));
  CHECK(read_whole_file(scratch.path("s.html")).starts_with("<!doctype html>"));
  CHECK(snowflk(scratch, "sim run s.json --failures none").exit == 4);
  CHECK(snowflk(scratch, "sim shrink s.json --out less.json --runs 40").exit == 0);
}

}  // namespace
}  // namespace snowflk::testing
