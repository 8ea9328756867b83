// `snowflk demo --chaos` injects faults into a real cluster and checks the client history.
#include <filesystem>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("a correct cluster passes the chaos test") {
  const std::string tls = GENERATE("", " --tls");
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "demo --chaos 7 --for 2s" + tls, "</dev/null");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, "\nverdict=pass seed=7 "));
  CHECK(!contains(ran.out, "operations=0 "));
  CHECK(std::filesystem::exists(scratch.path("snowflk-chaos-seed7.html")));
}

TEST_CASE("an invalid seed or duration is rejected before a node starts") {
  const Scratch scratch;
  for (const char* const wrong : {"--chaos -3", "--chaos x", "--chaos ''", "--chaos 7 --for 1ms",
                                  "--chaos 7 --for ''", "--for 5s"}) {
    CAPTURE(wrong);
    const Ran ran = snowflk(scratch, std::string{"demo "} + wrong, "</dev/null");
    CHECK(ran.exit == 1);
    CHECK(ran.out.empty());
  }
}

TEST_CASE("the demo suggests its own words, and resumes only a node that it has paused") {
  const Scratch scratch;
  const std::string input =
      scratch.file("input", "crash n2\nresume n1\npause n2\nresume n2\nquit\n");
  const Ran ran = snowflk(scratch, "demo --dir demo", "<" + input);
  INFO(ran.out << ran.err);
  CHECK(contains(ran.err, R"(there is no command "crash"; did you mean "kill NODE"?)"));
  CHECK(contains(ran.out, "node 1 was not paused by the demo"));
  CHECK(contains(ran.out, "node 2 is running again"));
}

TEST_CASE("a saved demo resumes after its directory is moved") {
  const Scratch scratch;
  scratch.file("quit", "quit\n");
  const auto demo = [&](const std::string& directory) {
    return snowflk(scratch, "demo --keep --dir " + directory, "<" + scratch.path("quit"));
  };
  REQUIRE(demo("one").exit == 0);
  std::filesystem::rename(scratch.path("one"), scratch.path("two"));
  const Ran again = demo("two");
  INFO(again.out << again.err);
  CHECK(again.exit == 0);
  CHECK(snowflk(scratch, "demo --dir two", "<" + scratch.path("quit")).exit == 0);
  CHECK(std::filesystem::exists(scratch.path("two/node1")));
}

TEST_CASE("the demo leaves alone the files that it has not made") {
  const Scratch scratch;
  std::filesystem::create_directory(scratch.path("certs"));
  const std::string precious = scratch.file(GENERATE("node2.yml", "certs/ca.key"), "precious");
  const Ran ran = snowflk(scratch, "demo --tls --dir .", "<" + scratch.file("quit", "quit\n"));
  CHECK(contains(ran.err, "was not made by a demo"));
  CHECK(read_whole_file(precious) == "precious");
}

}  // namespace
}  // namespace snowflk::testing
