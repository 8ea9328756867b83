// `snowflk demo --chaos` injects faults into a real cluster and checks the client history.
#include <filesystem>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("a sound cluster passes when it is broken by itself") {
  const std::string tls = GENERATE("", " --tls");
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "demo --chaos 7 --for 2s" + tls, "</dev/null");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, "\nverdict=pass seed=7 "));
  CHECK(!contains(ran.out, "operations=0 "));
  CHECK(std::filesystem::exists(scratch.path("snowflk-chaos-seed7.html")));
}

TEST_CASE("what is no seed and no time is refused before a node starts") {
  const Scratch scratch;
  for (const char* const wrong : {"--chaos -3", "--chaos x", "--chaos ''", "--chaos 7 --for 1ms",
                                  "--chaos 7 --for ''", "--for 5s"}) {
    CAPTURE(wrong);
    const Ran ran = snowflk(scratch, std::string{"demo "} + wrong, "</dev/null");
    CHECK(ran.exit == 1);
    CHECK(ran.out.empty());
  }
}

TEST_CASE("a demo that was kept goes on after its directory was moved") {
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
}

}  // namespace
}  // namespace snowflk::testing
