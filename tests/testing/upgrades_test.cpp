// simulate() for a type with two versions.
#include <unistd.h>

#include <filesystem>

#include "snowflk/node.hpp"
#include "snowflk/testing.hpp"
#include "tests/catch.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("simulate() finds a wrong migration, and shrinks it to one command") {
  const SimResult result = simulate<till::V1, till::WronglyMigrated>({.seeds = {1, 20}});
  INFO(result);
  CHECK(result.property == "invariant");
  CHECK(result.sentence.ends_with("(the switch to version 2): the items add up to the total"));
  CHECK(result.scenario.contains("\"sell\""));
  CHECK(result.scenario.find("\"sell\"") == result.scenario.rfind("\"sell\""));
  CHECK(simulate<till::V1, till::V2>({.seeds = {1, 20}, .scenario = result.scenario}));
}

TEST_CASE("simulate() does not start a process while a node runs") {
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / ("snowflk-simulate-" + std::to_string(::getpid()));
  {
    Node<till::V2> node{local_cluster(1, directory).front()};
    CHECK(node.read(till::Last{}).get().front() == 2);  // A new cluster has the newest version.
    CHECK(simulate<till::V2>().sentence == "a snowflk::Node runs in this process: stop it first");
  }
  CHECK(simulate<till::V2>({.seeds = {1, 1}}));
  std::filesystem::remove_all(directory);
}

TEST_CASE("simulate() finds an upgrade() that throws") {
  const SimResult result = simulate<till::V1, till::V2>({.seeds = {1, 1}, .scenario = R"({
    "story": "A till has sold what version 2 cannot read.", "nodes": 3,
    "node": {"older_starts": 1},
    "script": [{"until": "leader"}, {"propose": ["sell", "unreadable", 1]},
               {"until": "answered"}]})"});
  INFO(result);
  CHECK(result.property == "type_switch");
  CHECK(result.sentence.ends_with("upgrade() to version 2 of Till has thrown: no such item"));
}

}  // namespace
}  // namespace snowflk::testing
