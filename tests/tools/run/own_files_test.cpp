// Each file that `sim run` writes of a random world is read by the command that is meant for it.
// recorded_worlds_test.cpp does the same for recordings, recording_test.cpp for journals, and
// tools/viewer/test/stage.test.mjs for HTML reports.
#include "tests/support/cases.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("the history, the trace and the chain of a random world are read again") {
  const Scratch scratch;
  scratch.file("world.json", R"({"story": "Any.", "swarm": true})");
  const unsigned worlds = iteration_count(2, 12, 200);
  unsigned undecided = 0;
  for (unsigned seed = 101; seed <= 100 + worlds; ++seed) {
    const auto run = [&](const std::string& arguments) {
      const Ran ran = snowflk(scratch, "sim " + arguments);
      INFO("seed " << seed << ": " << arguments << ": " << ran.out << ran.err);
      const bool is_undecided = ran.exit == 8 && ran.out.starts_with("verdict=undecided");
      CHECK((ran.exit == 0 || is_undecided));
      if (is_undecided) undecided += 1;
    };
    const std::string world = "run world.json --quiet --seed " + std::to_string(seed);
    run(world + " --history history --trace trace --page run.html");
    // A harsh world may answer so little that its history alone is inconclusive.
    run("check history --no-strict --steps 200000 --page history.html --export ndjson --to again");
    CHECK((read_whole_file(scratch.path("history")) == read_whole_file(scratch.path("again"))));
    run("replay trace");
    run(world + " --chain chain");
    run(world + " --chain other");
    run("bisect chain other");
  }
  CHECK(undecided * 5 <= worlds);
}

TEST_CASE("sim check checks calls in sessions, and skips the commands of operators") {
  const Scratch scratch;
  const auto done = [](const std::string& name, const std::string& args, const std::string& reply) {
    const std::string head = R"({"process": 1, "f": ")" + name + R"(", "type": )";
    return head + R"("invoke", "args": [)" + args + "]}\n" + head + R"("ok", "reply": )" + reply +
           "}\n";
  };
  const auto call = [&](const char* reply) {
    return done("SNOWFLK.CALL", R"(7, 1, "INCR", "x")", reply);
  };
  const auto check = [&](const std::string& rest, const std::string& options = "") {
    scratch.file("h", done("SNOWFLK.SESSION", R"("OPEN")", "7") +
                          done("RAFT.TRANSFER", "2", R"({"status": "OK"})") + rest);
    return snowflk(scratch, "sim check h --page h.html " + options);
  };
  CHECK(check(call("1") + call("1") + done("GET", R"("x")", R"("1")")).exit == 0);
  CHECK(check(call("1") + call("1") + done("GET", R"("x")", R"("2")")).exit == 5);
  CHECK(contains(check(call("1") + call("2")).out, "retries a call that got a different reply"));
  CHECK(contains(check(done("SNOWFLK.SESSION", R"("OPEN")", "7") + call("1")).out,
                 "gets a session id again"));
  const std::string close = done("SNOWFLK.SESSION", R"("CLOSE", 7)", R"({"status": "OK"})");
  CHECK(contains(check(close + call("1")).out, "writes in a closed session"));
  CHECK(check(call("1") + close + call(R"({"error": "NOSESSION it is gone"})")).exit == 0);
  CHECK(check(call("6"), "--initial 5").exit == 0);
  CHECK(check(done("GET", R"("x")", R"("")"), "--initial ''").exit == 0);
  CHECK(contains(check(done("SNOWFLK.CALL", R"(7, 1, "LPOP", "x")", "1")).err, "'LPOP'"));
  CHECK(check(done("SNOWFLK.CALL", R"("s", 1, "INCR", "x")", "1")).exit == 1);
}

}  // namespace
}  // namespace snowflk::testing
