// Recorded schedules. Events that are not manually scheduled take no time, and a step with nothing
// to act on is skipped. A schedule gives the same run after a round trip through a file.
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

Scenario recorded(const std::string& steps) {
  const auto scenario = parse(R"({"format": 3, "story": "s", "recorded": true, "heal": false,
    "manual": ["timers", "messages"], "script": [)" +
                              steps + "]}");
  if (!scenario) FAIL(describe("recorded", scenario.error()));
  return *scenario;
}

constexpr std::string_view kElection = R"({"campaign": 1}, {"exchange": [1, 2]})";

TEST_CASE("an exchange delivers all messages between two nodes until none waits") {
  const Scenario scenario =
      recorded(std::string{kElection} + R"(, {"expect": {"role": {"1": "leader", "3": "follower"},
                                                          "term": {"2": 1, "3": 0}}})");
  const RunResult result = run(scenario, 1, nullptr);
  INFO((result.violation ? result.violation->sentence : std::string{}));
  CHECK(!result.violation);
  CHECK(result.skipped_step_indexes.empty());
  CHECK(result.end < VirtualTime{seconds(2).value});
}

TEST_CASE("a step that finds nothing to act on is skipped") {
  const Scenario scenario =
      recorded(R"({"deliver": "append_entries", "link": "1->2"}, {"finish": 1},
    {"restart": 1}, {"exchange": [2, 3]}, {"crash": 3}, {"crash": 3}, {"wake": 3})");
  const RunResult result = run(scenario, 1, nullptr);
  CHECK(!result.violation);
  CHECK(result.steps_done == 7);
  CHECK(result.skipped_step_indexes == std::vector<std::size_t>{0, 1, 2, 3, 5, 6});
}

TEST_CASE("a step can name a message by its number, and is skipped if there is none") {
  const std::string twice = R"({"campaign": 1}, {"campaign": 1}, )";
  const RunResult second =
      run(recorded(twice + R"({"deliver": "pre_vote", "link": "1->2", "number": 2})"), 1, nullptr);
  CHECK(second.skipped_step_indexes.empty());
  REQUIRE(second.picked_messages.size() == 1);
  CHECK(second.picked_messages[0].place == 2);
  CHECK(second.picked_messages[0].of == 2);
  const RunResult ninth =
      run(recorded(twice + R"({"deliver": "pre_vote", "link": "1->2", "number": 9})"), 1, nullptr);
  CHECK(ninth.skipped_step_indexes == std::vector<std::size_t>{2});
}

TEST_CASE("a disk operation that a script makes fail stops its node, which is not restarted") {
  const Scenario scenario = recorded(R"({"hold_disk": 1}, {"campaign": 1}, {"exchange": [1, 2]},
    {"finish": 1, "lane": "log", "error": "io"}, {"run": "5s"},
    {"expect": {"role": {"1": "down"}}})");
  const RunResult result = run(scenario, 1, nullptr);
  INFO((result.violation ? result.violation->sentence : std::string{}));
  CHECK(!result.violation);
}

TEST_CASE("finishing all operations of a disk includes those that follow from them") {
  // Node 1 persists its own vote, and then, as leader, the first entry of its term.
  const RunResult result = run(recorded(R"({"hold_disk": 1}, {"campaign": 1}, {"exchange": [1, 2]},
    {"finish": 1, "all": true}, {"exchange": [1, 2]}, {"expect": {"role": {"1": "leader"}}},
    {"finish": 1, "all": true, "lane": "log"}, {"exchange": [1, 2]},
    {"expect": {"commit": {"1": 1}}}, {"finish": 1, "all": true, "lane": "log"})"),
                               1, nullptr);
  INFO((result.violation ? result.violation->sentence : std::string{}));
  CHECK(!result.violation);
  CHECK(result.skipped_step_indexes == std::vector<std::size_t>{9});
}

TEST_CASE("a client can give up an operation only once") {
  const RunResult result = run(recorded(std::string{kElection} + R"(,
    {"propose": ["SET", "x", "1"], "to": 1, "as": "op1"},
    {"disconnect_client": "op1"}, {"disconnect_client": "op1"},
    {"exchange": [1, 2]})"),
                               1, nullptr);
  INFO((result.violation ? result.violation->sentence : std::string{}));
  CHECK(!result.violation);
  CHECK(result.skipped_step_indexes == std::vector<std::size_t>{4});
}

TEST_CASE("a recorded schedule that is written and read again gives the same run") {
  const Scenario scenario = recorded(std::string{kElection} +
                                     R"(, {"propose": ["SET", "x", "1"], "to": 2, "as": "op1"},
    {"propose": ["GET", "x"], "to": 3, "as": "op2"}, {"disconnect_client": "op2"},
    {"after": "5ms", "exchange": [1, 2]}, {"duplicate": "append_entries", "link": "1->3"},
    {"power_cut": 3}, {"restart": 3}, {"flip_bit": 2, "file": "meta.0", "byte": 9},
    {"bad_sector": 2, "file": "seg-0000000000000001.log", "byte": 4608},
    {"stale_read": 2, "file": "meta.0", "once": true}, {"jump": 2, "ms": -9, "ns": -8},
    {"misdirected_read": 2, "file": "meta.0", "other_file": "meta.1", "other_byte": 1},
    {"misdirected_write": 1, "file": "meta.1", "byte": 5, "other_file": "meta.0"}, {"fill": 2},
    {"fail": 1, "operation": "read", "file": "meta.0", "byte": 4096},
    {"fail": 1, "operation": "read", "file": "meta.1", "bytes": 4096},
    {"fail": 1, "operation": "read", "bytes": 1},
    {"finish": 2, "lane": "log", "all": true}, {"finish": 2, "all": true},
    {"finish_read": 1}, {"finish_read": 2, "file": "meta.0", "byte": 4096, "number": 2},
    {"reseed": 12},
    {"wake": 1}, {"deliver": "append_entries", "link": "1->2", "flip": 99},
    {"crash": 2, "in_flight": "log"}, {"restart": 2},
    {"stream_down": "1->2"}, {"stream_down": "2->1"}, {"stream_up": ["1->2", "2->1"]})");
  const WorldOptions options = run_options(scenario, 7);
  const std::string text = write(scenario, options, "{}");
  INFO(text);
  const auto again = parse(text);
  REQUIRE(again.has_value());
  CHECK(again->seed == 7);
  const RunResult first = run(scenario, 7, nullptr);
  const RunResult second = run(*again, 7, nullptr);
  CHECK(first.digest == second.digest);
  CHECK(first.events == second.events);
  CHECK(write(*again, run_options(*again, 7), "{}") == text);
}

TEST_CASE("manually scheduled streams open and close only by script") {
  const std::string start = R"({"manual": ["timers", "messages", "streams"]}, )";
  const std::string without = R"({"campaign": 1}, {"exchange": [1, 2]}, {"restart": 3},
    {"expect": {"role": {"1": "leader"}}})";
  const RunResult up = run(
      recorded(start + R"({"stream_down": ["1->2", "2->1"]}, {"stream_up": ["1->2", "2->1"]}, )" +
               without),
      1, nullptr);
  INFO((up.violation ? up.violation->sentence : std::string{}));
  CHECK(!up.violation);
  CHECK(up.skipped_step_indexes == std::vector<std::size_t>{5});
  const RunResult twice = run(recorded(start + R"({"stream_up": "1->2"}, {"stream_down": "1->2"},
    {"stream_down": "1->2"}, {"stream_up": "1->2"})"),
                              1, nullptr);
  CHECK(twice.skipped_step_indexes == std::vector<std::size_t>{1, 3, 4});
}

// A starting node first reads the copies of its metadata, one after the other.
TEST_CASE("a manually scheduled disk read waits until the script finishes it") {
  const auto after = [](const std::string& steps) {
    const auto scenario =
        parse(R"({"format": 3, "story": "s", "nodes": 1, "heal": false, "script": [
      {"until": "leader"}, {"manual": ["reads"]}, {"crash": 1}, {"restart": 1}, )" +
              steps + "]}");
    if (!scenario) FAIL(describe("reads", scenario.error()));
    const RunResult result = run(*scenario, 1, nullptr);
    return result.violation ? result.violation->sentence : std::string{};
  };
  const std::string starts = R"({"run": "3s"}, {"expect": {"role": {"1": "booting"}}})";
  CHECK(after(starts).empty());
  CHECK(after(R"({"run": "1s"}, {"finish_read": 1, "file": "meta.0"}, )" + starts).empty());
  CHECK(after(R"({"run": "1s"}, {"finish_read": 1}, {"finish_read": 1, "file": "meta.0"})")
            .ends_with("no read of n1 is pending from byte 0 of meta.0"));
  CHECK(after(R"({"run": "1s"}, {"finish_read": 1, "number": 3})")
            .ends_with("fewer than 3 reads of n1 are pending"));
  CHECK(after(R"({"run": "1s"}, {"crash": 1}, {"finish_read": 1})")
            .ends_with("no read of n1 is pending"));
  CHECK(after(R"({"run": "1s"}, {"manual": []}, {"until": "leader"})").empty());
}

TEST_CASE("a link from a node to itself is refused, even if the node is called by a name") {
  const auto scenario =
      parse(R"({"format": 3, "story": "s", "heal": false, "manual": ["timers"], "script": [
    {"until": "idle"}, {"campaign": 2}, {"until": "leader", "as": "a"}, {"cut": "a->2"}]})");
  if (!scenario) FAIL(describe("named", scenario.error()));
  const RunResult result = run(*scenario, 1, nullptr);
  REQUIRE(result.violation);
  CHECK(result.violation->kind == ViolationKind::mistake);
  CHECK(result.violation->sentence.ends_with("a node has no link with itself"));
}

std::string refusal_of(const std::string& step) {
  const auto scenario = parse(R"({"format": 3, "story": "s", "script": [)" + step + "]}");
  return scenario ? std::string{} : scenario.error().text;
}

TEST_CASE("a recorded step that makes no sense is refused with a reason") {
  CHECK(refusal_of(R"({"deliver": "ping", "number": 2, "newest": true})") ==
        "only one of \"number\", \"newest\" and \"all\" may select the message");
  CHECK(refusal_of(R"({"finish": 1, "operation": "read"})") ==
        "use \"finish_read\" to complete a read");
  CHECK(refusal_of(R"({"finish_read": "all"})").starts_with("expected"));
  CHECK(refusal_of(R"({"finish": "all"})").starts_with("expected"));
  CHECK(refusal_of(R"({"finish": 1, "all": true, "error": "io"})") ==
        "\"error\" fails one operation, so it cannot be combined with \"all\"");
  CHECK(refusal_of(R"({"finish_read": 1, "number": 0})").starts_with("expected"));
  CHECK(refusal_of(R"({"finish_read": 1, "error": "io"})") ==
        "\"error\" cannot be combined with \"finish_read\"");
  CHECK(refusal_of(R"({"reseed": 0})").starts_with("expected"));
  CHECK(refusal_of(R"({"reseed": "anew"})").starts_with("expected"));
  CHECK(refusal_of(R"({"reseed": 1e30})").starts_with("expected"));
  CHECK(refusal_of(R"({"finish_read": 1, "byte": 7})") ==
        "with \"finish_read\", \"byte\" needs \"file\"");
  CHECK(refusal_of(R"({"finish_read": 1, "file": "notes"})")
            .starts_with("expected the name of a node's data file"));
  CHECK(refusal_of(R"({"fail": 1, "operation": "sync", "file": "meta.0"})") ==
        "with \"fail\", \"file\" needs \"operation\": \"read\"");
  CHECK(refusal_of(R"({"fail": 1, "operation": "read", "byte": 7})") ==
        "with \"fail\", \"byte\" needs \"file\"");
  CHECK(refusal_of(R"({"fail": 1, "operation": "sync", "bytes": 7})") ==
        "with \"fail\", \"bytes\" needs \"operation\": \"read\"");
  CHECK(refusal_of(R"({"drop": "ping", "flip": 7})") ==
        "\"flip\" cannot be combined with \"drop\"");
  CHECK(refusal_of(R"({"fail": 1, "operation": "read", "file": "x"})")
            .starts_with("expected the name of a node's data file"));
  CHECK(refusal_of(R"({"disconnect_client": "w"})") == "no earlier proposal is named \"w\"");
  CHECK(refusal_of(R"({"flip_bit": 1, "entry": 2, "file": "meta.0"})") ==
        "\"flip_bit\" takes \"entry\" or \"file\", not both");
  CHECK(refusal_of(R"({"flip_bit": 1, "file": "notes.txt"})")
            .starts_with("expected the name of a node's data file"));
  CHECK(refusal_of(R"({"bad_sector": 1, "file": "meta.0", "entry": 2})") ==
        "\"bad_sector\" takes \"entry\" or \"file\", not both");
  CHECK(refusal_of(R"({"stale_read": 1, "entry": 2, "byte": 7})") ==
        "with \"stale_read\", \"byte\" needs \"file\"");
  CHECK(refusal_of(R"({"misdirected_read": 1, "file": "meta.0"})") ==
        "\"misdirected_read\" needs \"other_file\" (the file that a misdirected read or write hits "
        "instead)");
  CHECK(refusal_of(R"({"misdirected_read": 1, "file": "meta.0", "other": 3})") ==
        "\"other\" cannot be used with \"file\"; name the second page with \"other_file\"");
  CHECK(refusal_of(R"({"misdirected_write": 1, "file": "meta.0", "other_file": "x"})")
            .starts_with("expected the name of a node's data file"));
  CHECK(refusal_of(R"({"misdirected_write": 1, "entry": 1, "other": 2, "other_byte": 2})") ==
        "with \"misdirected_write\", \"other_byte\" needs \"file\"");
  CHECK(refusal_of(R"({"bad_sector": 1, "file": "meta.0", "once": true})") ==
        "\"once\" cannot be combined with \"bad_sector\"");
  CHECK(refusal_of(R"({"jump": 1})") ==
        "\"jump\" needs \"ms\" (how many milliseconds the clock jumps forward; negative: back)");
  CHECK(refusal_of(R"({"finish": 1, "lane": "fast"})").find("log") != std::string::npos);
}

}  // namespace
}  // namespace snowflk::sim::scenario
