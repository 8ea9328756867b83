// `sim replay --find` describes events with the same text as the HTML report.
#include <string>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("the line of an event says what a message means, and who acts") {
  const Scratch scratch;
  const auto lines = [&](const std::string& scenario, const std::string& words) {
    return snowflk(scratch, "sim replay " SNOWFLK_SOURCE_DIR "/scenarios/" + scenario +
                                " --seed 7 --find " + words)
        .out;
  };
  const std::string votes = lines("election/split_vote.json", "vote_reply");
  INFO(votes);
  CHECK(contains(votes, "n2 grants its vote in term 1"));
  CHECK(contains(votes, "n4 refuses its vote in term 1"));
  CHECK(contains(votes, " would grant its vote in term "));
  CHECK_FALSE(contains(votes, "; is elected"));
  CHECK(contains(votes, " is elected: leads term "));

  const std::string isolated = "election/isolated_leader.json";
  CHECK(contains(lines(isolated, "append_entries_reply"), "the logs match up to entry 2"));
  CHECK(contains(lines(isolated, "refuses"), "refuses a client's command: ABORTED "));
  CHECK(contains(lines("replication/figure8.json", "crashed"), "node crashed: its "));
}

}  // namespace
}  // namespace snowflk::testing
