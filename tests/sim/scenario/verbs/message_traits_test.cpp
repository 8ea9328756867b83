// A step can select a message by its term, its last entry, whether it has entries, and whether it
// is a positive reply.
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Runs the manually scheduled `steps`. Returns the failure message, or an empty string.
std::string fault_after(const std::string& steps) {
  const RunResult result = run(
      scenario_of(R"("quiesce_after_steps": true, "heal": false, "manual": ["timers", "messages"],
                         "script": [)" +
                  steps + "]"),
      1, nullptr);
  return result.violation ? result.violation->sentence : std::string{};
}

/// n1 leads term 1. Its first entry is in flight to n2 and n3, in that order.
constexpr const char* kElected = R"({"campaign": 1}, {"deliver": "pre_vote", "link": "1->2"},
  {"deliver": "pre_vote_reply"}, {"deliver": "request_vote", "link": "1->2"},
  {"deliver": "request_vote_reply"}, {"expect": {"role": {"1": "leader"}}}, )";

TEST_CASE("a vote is chosen by its answer, not by its place") {
  // n3 has voted for itself, so it rejects n1. Its reply comes first.
  const std::string nondeterministic_output = R"({"campaign": 1, "pre_vote": false},
    {"campaign": 3, "pre_vote": false}, {"deliver": "request_vote", "link": "1->3"},
    {"deliver": "request_vote", "link": "1->2"}, )";
  CHECK(fault_after(nondeterministic_output + R"({"deliver": "request_vote_reply", "link": "*->1"},
                                  {"expect": {"role": {"1": "candidate"}}})")
            .empty());
  CHECK(fault_after(nondeterministic_output + R"({"deliver": "request_vote_reply", "granted": true},
                                  {"expect": {"role": {"1": "leader"}}})")
            .empty());
  CHECK(fault_after(nondeterministic_output + R"({"drop": "any", "granted": false},
                                  {"deliver": "request_vote_reply", "link": "*->1"},
                                  {"expect": {"role": {"1": "leader"}}})")
            .empty());
}

TEST_CASE("append_entries is chosen by its entries, its last entry and its term") {
  const std::string elected = kElected;
  CHECK(fault_after(elected + R"({"deliver": "append_entries", "link": "1->3", "entries": true},
                              {"expect": {"last_index": {"3": 1}}})")
            .empty());
  CHECK(fault_after(elected + R"({"deliver": "append_entries", "link": "1->3", "entries": true},
                              {"deliver": "append_entries_reply"}, {"campaign": 1},
                              {"deliver": "append_entries", "link": "1->3", "entries": false},
                              {"expect": {"last_index": {"3": 1}, "follows": {"3": 1}}})")
            .empty());
  CHECK(fault_after(elected + R"({"deliver": "append_entries", "link": "1->3", "last_entry": 1,
                               "term": 1}, {"expect": {"last_index": {"3": 1}}})")
            .empty());
  CHECK(fault_after(elected + R"({"deliver": "append_entries", "term": 2, "last_entry": 7,
                               "entries": true, "link": "1->3"})")
            .ends_with("no held message matches this step: deliver append_entries of term 2 up to "
                       "entry 7 with "
                       "entries on 1 -> 3"));
}

TEST_CASE("a filter that does not apply to the message type is rejected") {
  const auto line_for = [](const std::string& step) {
    const auto scenario = parse(R"({"format": 3, "story": "s", "script": [)" + step + "]}");
    REQUIRE(!scenario);
    return describe("x.json", scenario.error());
  };
  CHECK(line_for(R"({"deliver": "append_entries", "granted": true})") ==
        "x.json:1: $.script[0].granted: append_entries messages cannot be filtered by \"granted\"");
  CHECK(line_for(R"({"drop": "request_vote", "entries": true})") ==
        "x.json:1: $.script[0].entries: request_vote messages cannot be filtered by \"entries\"");
  CHECK(line_for(R"({"drop": "forward", "term": 1})") ==
        "x.json:1: $.script[0].term: forward messages cannot be filtered by \"term\"");
  CHECK(line_for(R"({"hold": "any", "term": 1})") ==
        "x.json:1: $.script[0].term: \"term\" cannot be combined with \"hold\"");
}

}  // namespace
}  // namespace snowflk::sim::scenario
