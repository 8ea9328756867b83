// `snowflk sim run`, `swarm` and `replay` end to end: output, files, exit codes.
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

const std::string kScenarios = SNOWFLK_SOURCE_DIR "/scenarios/";
const std::string kIsolatedRunSettings = kScenarios + "election/isolated_leader.json";
/// Its expectation never holds.
const std::string kImpossible = R"({"story": "Nobody leads.", "nodes": 3,
  "script": [{"until": "leader", "as": "a"}], "expect": {"leader": 0}})";

TEST_CASE("a run ends with its verdict line, which is the same for the same seed") {
  const Scratch scratch;
  const Ran first = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7");
  const Ran second = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7");
  CHECK(first.exit == 0);
  CHECK(first.err.empty());
  CHECK(first.out == second.out);
  const std::string last = lines_of(first.out).back();
  CHECK(last.starts_with("verdict=pass seed=7 events="));
  CHECK(contains(last, " virtual_s="));
  const auto digest = last.find(" digest=");
  REQUIRE(digest != std::string::npos);
  CHECK(last.size() - digest - 8 == 32);
  const Ran other = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 8");
  CHECK(lines_of(other.out).back() != last);
}

TEST_CASE("the story of an isolated leader uses the words of the paper") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --legend");
  CHECK(contains(ran.out, "is elected: leads term 1"));
  CHECK(contains(ran.out, "steps down as leader of term 1: it lost its quorum"));
  CHECK(contains(ran.out, "votes for n"));
  CHECK(contains(ran.out, "truncates its log from"));
  CHECK(contains(ran.out, "virtual time since the run began"));
  CHECK(!contains(ran.out, "\x1b"));
}

TEST_CASE("--json prints one object for each seed and nothing else") {
  const Scratch scratch;
  const Ran ran =
      snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seeds 1..3 --jobs 2 --json");
  CHECK(ran.exit == 0);
  const auto lines = lines_of(ran.out);
  REQUIRE(lines.size() == 3);
  for (std::size_t at = 0; at < lines.size(); ++at) {
    CHECK(lines[at].starts_with("{\"seed\":" + std::to_string(at + 1) + ","));
    CHECK(lines[at].ends_with("}"));
    for (const char* key :
         {"verdict", "property", "events", "virtual_ns", "wall_ns", "digest", "repro"}) {
      CHECK(contains(lines[at], std::string{"\""} + key + "\":"));
    }
  }
}

TEST_CASE("several seeds end with a summary, and each gives the same result as when run alone") {
  const Scratch scratch;
  const Ran many = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seeds 5..8 --jobs 2");
  CHECK(many.exit == 0);
  const auto lines = lines_of(many.out);
  REQUIRE(lines.size() == 5);
  CHECK(lines.back().starts_with("seeds=4 passed=4 failed=0 events="));
  CHECK(contains(lines.back(), " events_per_s="));
  const Ran one = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7");
  CHECK(lines_of(one.out).back() == lines[2]);
}

TEST_CASE("a run that fails says why, leaves a trace, and names the command that reproduces it") {
  const Scratch scratch;
  scratch.file("impossible.json", kImpossible);
  const Ran ran = snowflk(scratch, "sim run impossible.json --seed 3");
  CHECK(ran.exit == 3);
  CHECK(contains(ran.out, "expectation does not hold: $.expect.leader (line 2): "));
  CHECK(contains(ran.out, "to repeat it: snowflk sim run impossible.json --seed 3\n"));
  CHECK(lines_of(ran.out).back().starts_with("verdict=safety seed=3 property=expectation "));
  const std::string trace = scratch.path("snowflk-impossible-seed3.trace");
  REQUIRE(std::filesystem::exists(trace));

  const Ran replayed = snowflk(scratch, "sim replay " + trace);
  CHECK(replayed.exit == 3);
  CHECK(lines_of(replayed.out).back() == lines_of(ran.out).back());

  const Ran none = snowflk(scratch, "sim run impossible.json --seeds 4..5 --failures none");
  CHECK(none.exit == 3);
  CHECK(!std::filesystem::exists(scratch.path("snowflk-impossible-seed4.trace")));
  CHECK(lines_of(none.out).back().starts_with("seeds=2 passed=0 failed=2 "));
}

TEST_CASE("an event that does not come in time is a violation of liveness") {
  const Scratch scratch;
  scratch.file("never.json", R"({"story": "Cut apart, nobody can lead.", "script": [
    {"cut": ["1<->2", "1<->3", "2<->3"]}, {"until": "leader", "within": "2s"}]})");
  const Ran ran = snowflk(scratch, "sim run never.json --failures none");
  CHECK(ran.exit == 4);
  CHECK(contains(
      ran.out,
      "until does not hold: $.script[1] (line 2): condition not met within 2s: no node leads"));
}

TEST_CASE("a scenario with comments is explained, and its page marks the steps") {
  const Scratch scratch;
  scratch.file("never.json", R"(// as an editor saves it
  {"story": "Cut apart, nobody can lead.", "script": [
    {"cut": ["1<->2", "1<->3", "2<->3"]}, {"until": "leader", "within": "2s"},]})");
  const Ran ran = snowflk(scratch, "sim explain never.json --page why.html");
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, "steps=2 needed=2 "));
  CHECK(std::filesystem::file_size(scratch.path("why.html")) > 10'000);
  CHECK(snowflk(scratch, "sim explain never.json --page -").exit == 1);
}

TEST_CASE("a trace is replayed event by event, and the first one that differs is reported") {
  const Scratch scratch;
  REQUIRE(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --trace t.trace").exit ==
          0);
  CHECK(snowflk(scratch, "sim run t.trace").err ==
        "snowflk: t.trace: a trace, not a scenario: snowflk sim replay t.trace runs it again\n");
  const Ran same = snowflk(scratch, "sim replay t.trace");
  CHECK(same.exit == 0);
  CHECK(lines_of(same.out).back().starts_with("verdict=pass seed=7 "));

  auto lines = lines_of(read_whole_file(scratch.path("t.trace")));
  REQUIRE(lines.size() > 100);
  CHECK(lines[0].starts_with("{\"schema\":\"snowflk.trace/1\",\"build\":"));
  CHECK(lines[1].starts_with("{\"i\":1,\"c\":0,\"t\":0,"));
  CHECK(lines.back().starts_with("{\"verdict\":\"pass\""));
  const auto t = lines[50].find("\"t\":");
  REQUIRE(t != std::string::npos);
  lines[50].insert(t + 4, "1");
  std::string changed;
  for (const std::string& line : lines) changed += line + "\n";
  scratch.file("changed.trace", changed);
  const Ran diverged = snowflk(scratch, "sim replay changed.trace");
  CHECK(diverged.exit == 9);
  CHECK(contains(diverged.out, "the first event that differs: recorded event 50 at "));
  CHECK(lines_of(diverged.out).back() == "verdict=diverged seed=7");
}

TEST_CASE("explain distinguishes steps that the failure needs from steps that other steps need") {
  const Scratch scratch;
  scratch.file("s.json", R"({"story": "s", "heal": false, "manual": ["timers", "messages"],
    "script": [{"until": "idle"}, {"campaign": 1}, {"deliver": "pre_vote", "link": "1->2"},
               {"note": "n", "expect": {"role": {"1": "leader"}}}]})");
  const Ran ran = snowflk(scratch, "sim explain s.json");
  CHECK(ran.exit == 0);
  CHECK(contains(ran.out, "   2  cannot go on     {\"campaign\": 1}\n"));
  CHECK(contains(ran.out,
                 "   3  fails alike      {\"deliver\": \"pre_vote\", \"link\": \"1->2\"}\n"));
  CHECK(contains(ran.out, R"(   4  passes           {"expect":{"role":{"1":"leader"}}})"));
  CHECK(lines_of(ran.out).back().starts_with("steps=4 needed=1 cannot_go_on_without=2 faults=0 "));
  CHECK(contains(snowflk(scratch, "sim explain s.json --json").out,
                 R"("without":"cannot go on","fault":false)"));
  scratch.file("m.json", R"({"story": "s", "script": [{"deliver": "ping"}]})");
  const Ran mistaken = snowflk(scratch, "sim explain m.json");
  CHECK(mistaken.exit == 1);
  CHECK(contains(mistaken.err, "this is an error in the scenario: $.script[0] (line 1): "));
}

TEST_CASE("sim check says how many lines of a log it has skipped") {
  const Scratch scratch;
  scratch.file("j.log", "INFO jepsen.util - 0 :invoke :read nil\nINFO jepsen.core - Done\nBye\n");
  const Ran ran = snowflk(scratch, "sim check j.log");
  CHECK(ran.exit == 8);  // Its only operation has no reply.
  CHECK(contains(ran.err, "j.log:2: this line is not a client event; skipped lines: 2"));
}

TEST_CASE("--history writes what clients saw, and sim check reads it") {
  const Scratch scratch;
  const Ran ran =
      snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --history h.ndjson");
  CHECK(ran.exit == 0);
  CHECK(ran.out == snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7").out);
  const Ran judged = snowflk(scratch, "sim check h.ndjson");
  CHECK(judged.exit == 0);
  CHECK(judged.out.starts_with("verdict=linearizable operations="));
  CHECK(!contains(judged.out, "operations=0 "));
  CHECK(snowflk(scratch, "sim check h.ndjson --page h.html").out == judged.out);
  CHECK(read_whole_file(scratch.path("h.html")).starts_with("<!doctype html>"));
  CHECK(snowflk(scratch, "sim check h.ndjson --page h.ndjson").exit == 1);
  CHECK(snowflk(scratch, "sim check h.ndjson --page /dev/full").exit == 2);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --json --history j.ndjson")
            .exit == 0);
  CHECK(read_whole_file(scratch.path("j.ndjson")) == read_whole_file(scratch.path("h.ndjson")));
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --history /dev/full").exit == 2);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --history -").exit == 1);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seeds 1..2 --history h").exit ==
        1);
}

TEST_CASE("--tla writes the actions of the specification, and does not change the run") {
  const Scratch scratch;
  const Ran plain = snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7");
  const Ran ran =
      snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --tla t.ndjson --trace t");
  CHECK(ran.exit == 0);
  CHECK(ran.out == plain.out);
  CHECK(snowflk(scratch, "sim replay t").exit == 0);
  const std::string whole = read_whole_file(scratch.path("t.ndjson"));
  CHECK(whole.starts_with("{\"schema\":\"snowflk.tla/1\",\"Server\":[1,2,3],"));
  for (const char* action : {"Timeout", "BecomeLeader", "ClientRequest", "AdvanceCommitIndex"}) {
    CHECK(contains(whole, std::string{"\"action\":\""} + action + "\""));
  }
  const Ran json =
      snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --json --tla j.ndjson");
  CHECK(lines_of(json.out).size() == 1);
  CHECK(read_whole_file(scratch.path("j.ndjson")) == whole);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --tla /dev/full").exit == 2);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --tla -").exit == 1);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seeds 1..2 --tla t").exit == 1);
}

TEST_CASE("a file that is passed to the wrong command gets the right one") {
  const Scratch scratch;
  scratch.file("s",
               R"({"format": 3, "story": "s",
      "script": [{"until": "leader"}, {"propose": ["GET", "k"]}]})");
  REQUIRE(snowflk(scratch, "sim run s --trace t --history h").exit == 0);
  for (const auto& [wrong, right] :
       std::vector<std::pair<std::string, std::string>>{{"check s", "run s"},
                                                        {"swarm s", "run s"},
                                                        {"replay s", "run s"},
                                                        {"check t", "replay t"},
                                                        {"run t", "replay t"},
                                                        {"run h", "check h"},
                                                        {"replay h", "check h"},
                                                        {"shrink h", "check h"}}) {
    const Ran ran = snowflk(scratch, "sim " + wrong);
    INFO(ran.err);
    CHECK(ran.exit == 1);
    CHECK(ran.err.contains("snowflk sim " + right));
  }
}

TEST_CASE("a file that is not a trace is refused in one line") {
  const Scratch scratch;
  REQUIRE(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seed 7 --trace t.trace").exit ==
          0);
  const std::string whole = read_whole_file(scratch.path("t.trace"));
  const std::vector<std::string> wrong{
      "",
      "\n",
      "{}",
      "[]",
      "x",
      std::string(100'000, '['),
      std::string(1000, '\0'),
      R"({"schema":"snowflk.trace/9"})",
      R"({"schema":7})",
      whole.substr(0, 300),
      std::string(R"({"schema":"snowflk.trace/1","build":"b","scenario":"s",)") +
          R"("scenario_hash":"00","seed":1,"scenario_text":"{}"})"};
  for (const std::string& text : wrong) {
    scratch.file("wrong.trace", text);
    const Ran ran = snowflk(scratch, "sim replay wrong.trace");
    INFO(text.substr(0, 80));
    CHECK(ran.exit == 1);
    CHECK(lines_of(ran.err).size() == 1);
    CHECK(ran.out.empty());
  }
}

TEST_CASE("an invalid scenario or command line gets one line and exit code 1") {
  const Scratch scratch;
  scratch.file("key.json", "{\"story\": \"s\",\n \"nodez\": 3}");
  scratch.file("deep.json", std::string(100'000, '['));
  scratch.file("empty.json", "");
  const std::vector<std::string> wrong{
      "sim run key.json",
      "sim run deep.json",
      "sim run empty.json",
      "sim run nowhere.json",
      "sim run .",
      "sim run",
      "sim run " + kIsolatedRunSettings + " --seed x",
      "sim run " + kIsolatedRunSettings + " --seed 1 --seeds 1..2",
      "sim run " + kIsolatedRunSettings + " --seeds 5..1",
      "sim run " + kIsolatedRunSettings + " --seeds 0..18446744073709551615",
      "sim run " + kIsolatedRunSettings + " --seeds 1..2 --trace t",
      "sim run " + kIsolatedRunSettings + " --jobs 0",
      "sim run " + kIsolatedRunSettings + " --sed 1",
      "sim swarm",
      "sim swarm --seeds 1..2 --budget soon",
      "sim",
      "smi run"};
  for (const std::string& arguments : wrong) {
    const Ran ran = snowflk(scratch, arguments);
    INFO(arguments << "\n" << ran.err);
    CHECK(ran.exit == 1);
    CHECK(lines_of(ran.err).size() == 1);
    CHECK(ran.err.starts_with("snowflk: "));
    CHECK(ran.out.empty());
  }
  CHECK(snowflk(scratch, "smi run").err ==
        "snowflk: there is no command \"smi\"; the nearest is \"sim\" (see --help)\n");
  CHECK(snowflk(scratch, "sim swam").err ==
        "snowflk: sim has no command \"swam\"; the nearest is \"swarm\" (see --help)\n");
  CHECK(snowflk(scratch, "sim run key.json").err ==
        "snowflk: key.json:2: $.nodez: a scenario has no such key; the nearest is \"nodes\"\n");
}

TEST_CASE("a command never writes over its input, nor two outputs into one file") {
  const Scratch scratch;
  const std::string text =
      R"({"format": 3, "story": "s", "nodes": 1, "script": [{"until": "leader"}]})";
  scratch.file("s.json", text);
  const auto refused = [&](const std::string& words, const std::string& sentence) {
    INFO(words);
    const Ran ran = snowflk(scratch, words);
    CHECK(ran.exit == 1);
    CHECK(ran.err == "snowflk: " + sentence + "\n");
    CHECK(read_whole_file(scratch.path("s.json")) == text);
  };
  refused("sim run s.json --seed 1 --trace ./s.json",
          "--trace: ./s.json is the input, and would be overwritten");
  refused("sim run s.json --seed 1 --trace t --history ./t",
          "--history: ./t is also the output file of --trace");
  refused("sim replay s.json --chain s.json",
          "--chain: s.json is the input, and would be overwritten");
  refused("sim shrink s.json --out s.json", "--out: s.json is the input, and would be overwritten");
  refused("sim check s.json --export knossos --to s.json",
          "--to: s.json is the input, and would be overwritten");
  CHECK(snowflk(scratch, "sim run s.json --seed 1 --trace t --history h").exit == 0);
}

TEST_CASE("sim shrink takes 1 to 1024 jobs") {
  const Scratch scratch;
  for (const std::string jobs : {"0", "1025", "99999"}) {
    const Ran ran = snowflk(scratch, "sim shrink any.json --jobs " + jobs);
    CHECK(ran.exit == 1);
    CHECK(contains(ran.err, "--jobs"));
  }
}

TEST_CASE("a full disk is an error, a reader that closes the pipe is none") {
  const Scratch scratch;
  CHECK(snowflk(scratch, "version", ">/dev/full").exit == 2);
  CHECK(snowflk(scratch, "--help", ">/dev/full").exit == 2);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --trace /dev/full").exit == 2);
  CHECK(snowflk(scratch, "sim run " + kIsolatedRunSettings + " --trace /nowhere/t").exit == 2);
  const Ran ran =
      snowflk(scratch, "sim run " + kIsolatedRunSettings + " --seeds 1..40", "| head -n 1");
  CHECK(ran.exit == 0);
  CHECK(ran.err.empty());
  CHECK(lines_of(ran.out).size() == 1);
}

TEST_CASE("the swarm runs the same random worlds as its scenario file") {
  const Scratch scratch;
  const Ran swarm = snowflk(scratch, "sim swarm --seeds 1..3 --jobs 2");
  CHECK(swarm.exit == 0);
  const Ran file = snowflk(scratch, "sim run " + kScenarios + "swarm/everything.json --seeds 1..3");
  auto of_swarm = lines_of(swarm.out);
  auto of_file = lines_of(file.out);
  REQUIRE(of_swarm.size() == 8);  // two lines for each seed, and two for the summary
  REQUIRE(of_file.size() == 8);
  of_swarm.pop_back();
  of_file.pop_back();
  CHECK(of_swarm == of_file);
}

TEST_CASE("a swarm that has spent its budget ends without a verdict") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "sim swarm --seeds 1..100000 --budget 1ms");
  CHECK(ran.exit == 8);
  CHECK(contains(lines_of(ran.out).back(), " not_run="));
}

TEST_CASE("a coverage file that cannot be written is reported before anything is run") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "sim swarm --seeds 1..1000000 --ledger no/where");
  CHECK(ran.exit == 2);
  CHECK(ran.err == "snowflk: no/where: No such file or directory\n");
  CHECK(ran.out.empty());
}

TEST_CASE("a swarm that is stopped by a signal prints its summary, and has no verdict") {
  const Scratch scratch;
  for (const std::string signal : {"INT", "TERM"}) {
    const Ran ran =
        run_program(scratch, SNOWFLK_SOURCE_DIR "/tests/tools/stop_at_work.sh " + signal,
                    SNOWFLK_BINARY_DIR "/bin/snowflk sim swarm --seeds 1..1000000 --ledger l");
    CHECK(ran.exit == 8);
    CHECK(contains(lines_of(ran.out).back(), " not_run="));
    CHECK(contains(read_whole_file(scratch.path("l")), "\"pairs\""));
    std::filesystem::remove(scratch.path("l"));
  }
}

TEST_CASE("the name of a failure's file has the scenario and the seed once") {
  const Scratch scratch;
  const auto leaves = [&](const std::string& name, int seed, const std::string& trace) {
    CAPTURE(name, seed);
    scratch.file(name, kImpossible);
    CHECK(snowflk(scratch, "sim run " + name + " --seed " + std::to_string(seed)).exit == 3);
    CHECK(std::filesystem::exists(scratch.path(trace)));
  };
  leaves("fig8.json", 1, "snowflk-fig8-seed1.trace");
  leaves("snowflk-fig8-seed1.min.json", 1, "snowflk-fig8-seed1.min.trace");
  // Each seed gets its own trace file.
  leaves("snowflk-fig8-seed1.min.json", 2, "snowflk-fig8-seed1.min-seed2.trace");
  leaves("snowflk-fig8-seed1.min.json", 12, "snowflk-fig8-seed1.min-seed12.trace");
  leaves("snowflk-fig8-seed12.min.json", 1, "snowflk-fig8-seed12.min-seed1.trace");
  leaves("fig8-seed1.json", 1, "snowflk-fig8-seed1-seed1.trace");
}

TEST_CASE("bash completes commands and options") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "completion",
                          "> completion.bash; cd " + scratch.path("") +
                              R"( && bash -c 'source completion.bash
    COMP_WORDS=(snowflk sim re); COMP_CWORD=2; _snowflk; echo "${COMPREPLY[@]}"
    COMP_WORDS=(snowflk sim run x.json --see); COMP_CWORD=4; _snowflk; echo "${COMPREPLY[@]}"')");
  CHECK(ran.exit == 0);
  CHECK(ran.out == "replay\n--seed --seeds\n");
}

TEST_CASE("--help lists the exit codes, and docs/reference/CLI.md the same ones") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "--help");
  CHECK(ran.exit == 0);
  const std::string page = read_whole_file(SNOWFLK_SOURCE_DIR "/docs/reference/CLI.md");
  const std::string codes = ran.out.substr(ran.out.find("Exit codes:\n"));
  std::istringstream lines{codes.substr(codes.find('\n') + 1)};
  int count = 0;
  std::string code;
  std::string meaning;
  while (lines >> code && std::getline(lines >> std::ws, meaning)) {
    CHECK(contains(page, "| " + code + " | " + meaning + " |\n"));
    count += 1;
  }
  CHECK(count == 11);
  const Ran help = snowflk(scratch, "sim run --help");
  CHECK(help.exit == 0);
  CHECK(contains(help.out, "--seed SEED "));
  CHECK(contains(help.out, "--jobs N|all "));
  CHECK(contains(help.out, "--json "));
  CHECK_FALSE(contains(help.out, "--json VALUE"));  // a flag
}

TEST_CASE("an error in a script is reported with file and place, and gives exit code 1") {
  const Scratch scratch;
  scratch.file("s.json", R"({"story": "s", "script": [{"deliver": "request_vote"}]})");
  const Ran ran = snowflk(scratch, "sim run s.json");
  CHECK(ran.exit == 1);
  CHECK(ran.out.find("s.json: $.script[0] (line 1): no held message matches this step") !=
        std::string::npos);
  CHECK(ran.out.find("verdict=mistake") != std::string::npos);
  CHECK(!std::filesystem::exists(scratch.path("snowflk-s-seed1.trace")));
}

TEST_CASE("for each seed, the swarm prints which faults were drawn and how often they came") {
  const Scratch scratch;
  const Ran text = snowflk(scratch, "sim swarm --seeds 1..4 --failures none");
  CHECK(text.exit == 0);
  for (const std::string seed : {"1", "2", "3", "4"}) {
    CHECK(text.out.find("faults seed=" + seed + ": mode=swarm nodes=") != std::string::npos);
  }
  CHECK(text.out.find("; injected: ") != std::string::npos);
  const Ran quiet = snowflk(scratch, "sim swarm --seeds 1..4 --failures none --quiet");
  CHECK(quiet.exit == 0);
  CHECK(quiet.out.starts_with("seeds=4 passed=4 failed=0 "));
  CHECK(lines_of(quiet.out).size() == 1);
  const Ran json = snowflk(scratch, "sim swarm --seeds 1..2 --json --failures none");
  for (const std::string& line : lines_of(json.out)) {
    CHECK(line.find(R"("faults":{"nodes":)") != std::string::npos);
    CHECK(line.find(R"("loss_ppm":)") != std::string::npos);
    CHECK(line.find(R"("came":{"loss":)") != std::string::npos);
  }
  scratch.file("s.json", R"({"story": "s", "swarm": true})");
  const Ran one = snowflk(scratch, "sim run s.json --seed 2");
  CHECK(one.out.find("generated: nodes=") != std::string::npos);
  CHECK(one.out.find("injected: ") != std::string::npos);
}

TEST_CASE("the command that reproduces a swarm's seed has its mode") {
  const Scratch scratch;
  const Ran lite = snowflk(scratch, "sim swarm --mode lite --seeds 3 --json");
  CHECK(contains(lite.out, R"("mode":"lite")"));
  CHECK(contains(lite.out, R"("repro":"snowflk sim swarm --seeds 3..3 --mode lite")"));
  const Ran plain = snowflk(scratch, "sim swarm --seeds 3 --json");
  CHECK(contains(plain.out, R"("repro":"snowflk sim swarm --seeds 3..3")"));
  CHECK(snowflk(scratch, "sim swarm --mode mild --seeds 3").exit == 1);
}

TEST_CASE("a replay checks the first line of its trace too") {
  Scratch scratch;
  scratch.file("s.json", R"({"format": 3, "story": "s", "script": [{"run": "100ms"}]})");
  REQUIRE(snowflk(scratch, "sim run s.json --trace t --json").exit == 0);
  const std::string trace = read_whole_file(scratch.path("t"));
  const auto changed = [&](const std::string& from, const std::string& to) {
    std::string text = trace;
    const auto at = text.find(from);
    REQUIRE(at != std::string::npos);
    text.replace(at, from.size(), to);
    scratch.file("changed", text);
    return snowflk(scratch, "sim replay changed");
  };
  CHECK(snowflk(scratch, "sim replay t").exit == 0);
  const Ran loss = changed("\"loss_ppm\":0", "\"loss_ppm\":200000");
  CHECK(loss.exit == 1);
  CHECK(loss.err.find("line 1 does not match the scenario and seed") != std::string::npos);
  CHECK(changed("\"nodes\":3", "\"nodes\":400").exit == 1);
  const Ran build = changed("\"build\":\"", "\"build\":\"other-");
  CHECK(build.exit == 0);
  CHECK(build.err.find("recorded by build other-") != std::string::npos);
  scratch.file("empty", "");
  CHECK(snowflk(scratch, "sim replay empty").err.find("is empty: this is not a trace") !=
        std::string::npos);
}

TEST_CASE("an unknown option is named, with the nearest one that exists") {
  const Scratch scratch;
  const Ran ran = snowflk(scratch, "sim run --sed 3 x");
  CHECK(ran.exit == 1);
  CHECK(ran.err.find("run has no option --sed; the nearest is \"--seed\"") != std::string::npos);
}

TEST_CASE("a trace cannot go to standard output, and a device is not a scenario") {
  const Scratch scratch;
  scratch.file("s.json", R"({"story": "s"})");
  const Ran dash = snowflk(scratch, "sim run s.json --trace -");
  CHECK(dash.exit == 1);
  CHECK(!std::filesystem::exists(scratch.path("-")));
  const Ran zero = snowflk(scratch, "sim run /dev/zero");
  CHECK(zero.exit == 1);
  CHECK(zero.err.find("is a device") != std::string::npos);
}

TEST_CASE("the story of a scenario is printed without control bytes, and wrapped") {
  const Scratch scratch;
  scratch.file("s.json", "{\"story\": \"" + std::string(60, 'a') + " \\u001b[2J " +
                             std::string(60, 'b') + "\"}");
  const Ran ran = snowflk(scratch, "sim run s.json");
  CHECK(ran.out.find('\x1b') == std::string::npos);
  CHECK(ran.out.find("\\x1b[2J") != std::string::npos);
  CHECK(lines_of(ran.out)[1].size() <= 100);
}

}  // namespace
}  // namespace snowflk::testing
