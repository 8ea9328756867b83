// A story gives the reason for each rejection: §5.2, §5.3, §5.4.1, and the thesis' pre-vote.
#include "tests/sim/report/story/teller.hpp"

namespace snowflk::sim::story {
namespace {

TEST_CASE("a voter refuses a second candidate and says whom it voted for") {
  const std::string text = told(file("election/split_vote.json"), 1);
  CHECK(
      has(text, "n4    follower          1  refuses its vote to n1 in term 1: it voted for n3\n"));
  CHECK(
      has(text, "n2    follower          1  refuses its vote to n3 in term 1: it voted for n1\n"));
  CHECK(has(text, "candidate         1  refuses its vote to n3 in term 1: it voted for itself\n"));
}

TEST_CASE("a voter refuses a candidate whose log is behind, and says so") {
  const std::string text = told(file("replication/figure7.json"), 3);
  // Only followers (c) and (d) of Figure 7 reject the vote request.
  CHECK(has(text,
            "n4    follower          8  refuses its vote to n1 in term 8: its own log is more up "
            "to date"));
  CHECK(has(text,
            "n5    follower          8  refuses its vote to n1 in term 8: its own log is more up "
            "to date"));
  CHECK(count_of(text, "refuses its vote") == 2);
  CHECK(has(
      text,
      "n4    follower          6  rejects the pre-vote of n1: its own log is more up to date\n"));
}

TEST_CASE("a server that hears its leader ignores a vote request and its term") {
  const std::string text = told(file("bugs/S01_late_request_deposes_a_leader.json"), 1);
  CHECK(has(text, "1  ignores the vote request of n3 for term 2: it follows n1\n"));
}

TEST_CASE("a refused pre-vote is reported in one line with its reason") {
  const std::string rejoin = told(file("election/disruptive_rejoin.json"), 1);
  CHECK(has(rejoin, "rejects the pre-vote of n3: it follows n1\n"));
  CHECK(has(rejoin, "rejects the pre-vote of n3: it leads term 1\n"));
  CHECK(has(told(file("replication/figure8.json"), 1),
            "rejects the pre-vote of n1: it is in term 3 already\n"));
}

TEST_CASE("the story shows the consistency check and log backtracking") {
  const std::string text = told(file("replication/figure7.json"), 3);
  CHECK(has(text, "lacks entry 10: refuses the entries after it, as its log ends at 4\n"));
  CHECK(has(text, "n1    leader            8  lowers nextIndex to 5 for n3\n"));
  CHECK(has(text, "its entry 10 has term 3, not 6: refuses the entries after it\n"));
  CHECK(has(text, "n1    leader            8  lowers nextIndex to 4 for n7\n"));
  CHECK(has(told(file("replication/figure8.json"), 1),
            "n3    follower          4  lacks entry 2: refuses the entries after it, as its log "
            "ends at 1\n"));
}

TEST_CASE("entries of a deposed leader are refused because of their term") {
  CHECK(has(told(file("bugs/S01_late_request_deposes_a_leader.json"), 1),
            "refuses the entries of n1, the leader of term 1: it is in term 2 already\n"));
}

TEST_CASE("entries that a leader sent ahead beyond a gap are refused only once") {
  // Seven entries are on their way to n3 when it lacks the first of them.
  const std::string text = told(file("storage/disk_full.json"), 1);
  CHECK(has(text, "lacks entry 6: refuses the entries after it, as its log ends at 5\n"));
  CHECK(!has(text, "lacks entry 7: refuses the entries after it, as its log ends at 5\n"));
}

TEST_CASE("a rejection is reported only once the node sends it") {
  // n3 cannot store the new term, so its reply waits for the disk.
  const std::string held =
      R"({"format": 3, "story": "s", "heal": false, "manual": ["timers", "messages"],
    "quiesce_after_steps": true,
    "script": [{"campaign": 1}, {"exchange": [1, 2]}, {"crash": 1}, {"restart": 1},
      {"campaign": 2, "pre_vote": false},
      {"exchange": [1, 2]}, {"hold_disk": 3}, {"deliver": "append_entries", "link": "2->3"})";
  CHECK(!has(told(held + "]}", 1), "refuses the entries"));
  CHECK(has(told(held + R"(, {"release_disk": 3}]})", 1), "lacks entry 1: refuses the entries"));
}

TEST_CASE("in a run of many operations, only refusals that depend on the logs are reported") {
  bool is_reported = false;
  for (u64 seed = 1; seed <= 10 || (seed <= 100 && !is_reported); ++seed) {
    CAPTURE(seed);
    const std::string text = told(R"({"format": 3, "story": "Any.", "swarm": true})", seed, false);
    CHECK(!has(text, "it voted for"));
    CHECK(!has(text, "rejects the pre-vote"));
    CHECK(!has(text, "lacks entry"));
    is_reported = is_reported || text.contains("its own log is more up to date");
  }
  CHECK(is_reported);
}

}  // namespace
}  // namespace snowflk::sim::story
