// What `sim tlc` gives to TLC, and what it reads from its output. Needs no Java.
#include "tools/cli/tlc/tlc_lines.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/report/trace_file/tla.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/tools/command.hpp"
#include "tools/cli/tlc/tlc_module.hpp"
#include "tools/cli/tlc/tlc_run.hpp"

namespace snowflk::host::cli {
namespace {

using testing::contains;

const std::string kHeader = R"({"schema":"snowflk.tla/1","Server":[1,2,3]})"
                            "\n";
const std::string kAfter = R"("currentTerm":1,"votedFor":0,"state":"Follower","commitIndex":0)";
const std::string kRequest =
    R"("message":{"mtype":"RequestVoteRequest","mterm":1,"mlastLogTerm":0,"mlastLogIndex":0})";
const std::string kAsks = R"({"event":5,"server":1,"action":"Send","to":2,)" + kRequest + "}\n";

std::string parse_error_of(const std::string& lines) {
  const auto read = tlc_lines(kHeader + lines);
  return read ? "" : std::to_string(read.error().line) + ": " + read.error().description;
}

TEST_CASE("a trace becomes a module with one record for each line") {
  const auto read = tlc_lines(kHeader + R"({"server":2,"action":"Init",)" + kAfter +
                              R"(,"logKept":0,"logAdded":[1,1]})" + "\n" + kAsks +
                              R"({"server":2,"action":"UpdateTerm","from":1,"sent":5,)" + kRequest +
                              "," + kAfter + "}\n");
  REQUIRE(read);
  CHECK(read->last_line_number == 4);
  CHECK(read->violation.line == 0);
  const std::string violation =
      R"(currentTerm |-> 1, votedFor |-> 0, state |-> "Follower", commitIndex |-> 0)";
  const std::string message =
      R"(message |-> [mtype |-> "RequestVoteRequest", msource |-> 1, mdest |-> 2, )"
      "mterm |-> 1, mlastLogTerm |-> 0, mlastLogIndex |-> 0]";
  const std::vector<std::string> expected{
      "---- MODULE snowflk_lines ----",
      "Servers == {1, 2, 3}",
      "Lines == <<",
      R"([action |-> "Init", server |-> 2, )" + violation +
          ", logKept |-> 0, logAdded |-> <<1, 1>>],",
      R"([action |-> "Send", server |-> 1, )" + message + "],",
      R"([action |-> "UpdateTerm", server |-> 2, from |-> 1, )" + message + ", " + violation + "]",
      ">>",
      "===="};
  CHECK(testing::lines_of(read->module) == expected);
}

TEST_CASE("every line that the simulator writes is read") {
  for (const u64 seed : {3U, 5U, 8U}) {
    std::string text;
    sim::WorldOptions options = sim::swarm_options(seed);
    // The specification has no membership changes.
    while (members_may_change(options)) options = sim::swarm_options(options.seed + 10);
    sim::World world{options};
    sim::trace_file::TlaWriter writer{text, {}, world.size()};
    while (const auto record = world.step(sim::VirtualTime{} + seconds(4))) {
      if (record->stepped) writer.observe(world.view(*record), record->cause.value);
    }
    const auto read = tlc_lines(text);
    INFO(seed << ": " << (read ? read->violation.description : read.error().description));
    REQUIRE(read);
    CHECK(read->last_line_number == testing::lines_of(text).size());
    CHECK(read->violation.description.empty());
  }
}

TEST_CASE("a term that came without a message of the specification is compared too") {
  const std::string heard = R"({"server":2,"action":"UpdateTerm","from":1,)" + kAfter;
  CHECK(contains(tlc_lines(kHeader + heard + R"(,"mterm":7})")->module, "[mterm |-> 7]"));
  CHECK(contains(tlc_lines(kHeader + heard + "}")->module, "[mterm |-> 1]"));  // earlier versions
}

TEST_CASE("the lines for TLC end where no run can continue") {
  const std::string heard =
      R"({"server":2,"action":"UpdateTerm","from":1,"sent":6,)" + kRequest + "," + kAfter + "}\n";
  const auto unsent = tlc_lines(kHeader + kAsks + heard);
  REQUIRE(unsent);
  CHECK(unsent->last_line_number == 2);
  CHECK(unsent->violation.line == 3);
  CHECK(unsent->violation.variable == "messages");
  CHECK(unsent->violation.description ==
        "server 2 receives a message that server 1 has not sent to it");

  const auto violated = tlc_lines(kHeader + kAsks + R"({"server":2,"violation":"It did."})");
  REQUIRE(violated);
  CHECK(violated->violation.line == 3);
  CHECK(violated->violation.description == "It did.");
}

TEST_CASE("an invalid TLC trace is rejected with its line number") {
  CHECK(contains(tlc_lines("").error().description, "found an empty line"));
  CHECK(contains(tlc_lines("{}").error().description, "not a TLC trace"));
  CHECK(contains(tlc_lines("\x80").error().description, "expected a JSON object"));
  CHECK(contains(tlc_lines(R"({"schema":"snowflk.tla/1","Server":[2]})").error().description,
                 "Server: expected [1,2,...]"));
  CHECK(parse_error_of("\n") == "2: expected a JSON object, found an empty line");
  CHECK(parse_error_of(kAsks.substr(0, 30)).starts_with("2: expected a JSON object, found "));
  CHECK(parse_error_of(R"({"server":4,"action":"Init"})") ==
        "2: server is 4, but the maximum is 3");
  CHECK(parse_error_of(R"({"server":0,"action":"Init"})") ==
        "2: server is 0, but server ids start at 1");
  CHECK(parse_error_of(R"({"server":1})") == "2: the field action is missing");
  CHECK(parse_error_of(R"({"server":1,"action":"\"]"})") == R"(2: the action "\"]" is unknown)");
  CHECK(parse_error_of(R"({"server":1,"action":"Timeout","currentTerm":4000000000})") ==
        "2: currentTerm is 4000000000, but the maximum is 2147483647");
  CHECK(parse_error_of(R"({"server":1,"action":"Timeout","currentTerm":-1})") ==
        "2: currentTerm: expected a whole number, found -1");
  CHECK(parse_error_of(R"({"server":1,"action":"HandleRequestVoteResponse","from":2,)" + kRequest +
                       "}")
            .starts_with("2: message: expected RequestVoteResponse, found "));
}

TEST_CASE("the report of TLC's module is found in what TLC prints") {
  const auto refused = tlc_report(
      "Starting...\n"
      "\"snowflk: 88 currentTerm server 2's currentTerm is 5, but the specification gives 4\"\n"
      "Finished\n");
  REQUIRE(refused);
  CHECK(refused->line == 88);
  CHECK(refused->variable == "currentTerm");
  CHECK(refused->description == "server 2's currentTerm is 5, but the specification gives 4");

  const auto accepted = tlc_report("\"snowflk: 224  accepted\"\n");
  REQUIRE(accepted);
  CHECK(accepted->variable.empty());
  CHECK(!tlc_report("Error: x\n"));
  CHECK(!tlc_report("\"snowflk: "));
  CHECK(tlc_error("a\nError: b\nc\n") == "Error: b");
  CHECK(tlc_error("") == "its output contains no error message");
}

TEST_CASE("the command has the files of tools/tlc") {
  const std::string folder = SNOWFLK_SOURCE_DIR "/tools/tlc/";
  CHECK(tlc_module() == testing::read_whole_file(folder + "snowflk_trace.tla"));
  CHECK(tlc_settings() == testing::read_whole_file(folder + "snowflk_trace.cfg"));
}

}  // namespace
}  // namespace snowflk::host::cli
