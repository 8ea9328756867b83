// simulate() for a type with two versions.
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "snowflk/node.hpp"
#include "snowflk/testing.hpp"
#include "tests/catch.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("simulate() finds a wrong migration, and shrinks it to one command") {
  const SimResult result =
      simulate<till::V1, till::WronglyMigrated>({.seeds = {1, 20}, .shrink_runs = 3000});
  INFO(result);
  CHECK(result.property == "invariant");
  CHECK(result.sentence.ends_with("(the switch to version 2): the items add up to the total"));
  CHECK(result.scenario.contains("\"sell\""));
  CHECK(result.scenario.find("\"sell\"") == result.scenario.rfind("\"sell\""));
  CHECK(simulate<till::V1, till::V2>({.seeds = {1, 3}, .scenario = result.scenario}));
}

/// Version 3 has the same state and behaviour as version 2.
template <class Older>
struct Later {
  static constexpr Version version{3};  // NOLINT(readability-identifier-naming)
  using previous = Older;
  using commands = typename Older::commands;
  Older till;

  static Later upgrade(const Older& older) {
    if (older.sold.contains("fatal")) std::abort();
    return {older};
  }
  std::int64_t apply(const till::Sell& sell) { return till.apply(sell); }
  void apply(const till::Refund& refund) { till.apply(refund); }
  [[nodiscard]] std::int64_t read(const till::Total& total) const { return till.read(total); }
  [[nodiscard]] static int read(const till::Last&) { return 0; }
  void check() const { till.check(); }
};

TEST_CASE("simulate() begins some worlds in the oldest of three versions") {
  const SimResult result =
      simulate<till::V1, Later<till::WronglyMigrated>>({.seeds = {1, 40}, .shrink_runs = 0});
  INFO(result);
  CHECK(result.property == "invariant");
}

TEST_CASE("simulate() names an upgrade() that terminates the process") {
  const SimResult result = simulate<Later<till::V2>>({.seeds = {1, 1},
                                                      .scenario = R"({"format": 3,
    "story": "A till has sold what version 3 cannot bear.", "node": {"older_version_starts": 1},
    "script": [{"until": "leader"}, {"propose": ["sell", "fatal", 1]}, {"until": "answered"}]})",
                                                      .shrink_runs = 0});
  INFO(result);
  CHECK(result.sentence.contains("Till crashed in upgrade() to version 3"));
}

TEST_CASE("simulate() does not start a process while a node runs") {
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / ("snowflk-simulate-" + std::to_string(::getpid()));
  {
    Node<till::V2> node{local_cluster(1, directory).front()};
    CHECK(node.read(till::Last{}).get().front() == 2);  // A new cluster has the newest version.
    CHECK(node.status().type_version == 2);
    CHECK(simulate<till::V2>().sentence ==
          "a snowflk::Node is running in this process: stop it before simulating");
  }
  CHECK(simulate<till::V2>({.seeds = {1, 1}}));
  std::filesystem::remove_all(directory);
}

TEST_CASE("simulate() finds an upgrade() that throws") {
  const SimResult result = simulate<till::V1, till::V2>({.seeds = {1, 1},
                                                         .scenario = R"({"format": 3,
    "story": "A till has sold what version 2 cannot read.", "nodes": 3,
    "node": {"older_version_starts": 1},
    "script": [{"until": "leader"}, {"propose": ["sell", "unreadable", 1]},
               {"until": "answered"}]})",
                                                         .shrink_runs = 0});
  INFO(result);
  CHECK(result.property == "type_switch");
  CHECK(result.sentence.ends_with("upgrade() to version 2 of Till has thrown: no such item"));
}

}  // namespace
}  // namespace snowflk::testing
