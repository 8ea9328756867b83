// An invalid scenario file gets one line that says what is wrong, and where.
#include <fstream>
#include <sstream>

#include <fmt/format.h>

#include "sim/scenario/scenario.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The error line of an invalid scenario.
std::string line_for(std::string_view text) {
  const auto scenario = parse(text);
  REQUIRE(!scenario);
  std::string line = describe("x.json", scenario.error());
  CHECK(line.find('\n') == std::string::npos);
  return line;
}

TEST_CASE("a small scenario is read as it is written") {
  const auto scenario = parse(R"({
    "format": 3, "story": "A leader is cut off.", "nodes": 5, "seed": 9, "manual": ["timers"],
    "network": {"loss": "1/400", "delay_min": "2ms"},
    "start": {"2": {"log": [1, 1, 4], "vote": 3}},
    "script": [
      {"until": "leader", "as": "old", "within": "3s"},
      {"after": "1s", "note": "Cut off.", "isolate": "old"},
      {"cut": ["1->2", "old<->3"]},
      {"propose": ["SET", "x", 1], "to": 3, "as": "w"}
    ],
    "expect": {"role": {"old": "follower"}, "reply": {"w": "OK"}, "leaders_per_term_max": 1}
  })");
  REQUIRE(scenario);
  CHECK(scenario->nodes == 5);
  CHECK(scenario->seed == 9);
  CHECK(scenario->manual_scheduling == std::vector<std::string>{"timers"});
  REQUIRE(scenario->script.size() == 4);
  CHECK(scenario->script[0].verb == Verb::until);
  CHECK(scenario->script[0].args<ConditionArgs>().timeout == seconds(3));
  CHECK(scenario->script[1].nodes == std::vector{NodeRef{.number = 0, .name = "old"}});
  CHECK(scenario->script[1].after == seconds(1));
  CHECK(scenario->script[2].links.size() == 3);
  CHECK(scenario->script[3].args<RequestArgs>().command ==
        std::vector<std::string>{"SET", "x", "1"});
  REQUIRE(scenario->expect.size() == 3);
  CHECK(scenario->expect[0].subject == ExpectationKind::role);
  CHECK(scenario->expect[1].expected.text == "OK");
  REQUIRE(scenario->start.size() == 5);
  CHECK(scenario->start[1].entry_terms == std::vector{Term{1}, Term{1}, Term{4}});
  CHECK(scenario->start[1].term == Term{4});
  CHECK(scenario->start[1].voted_for == NodeId{3});
  const WorldOptions options = options_of(*scenario, fault_free_options(*scenario));
  CHECK(options.network.loss_ppm == 2500);
  CHECK(options.network.delay_min == milliseconds(2));
  CHECK(options.workload.operations == 0);
}

TEST_CASE("a step that causes a fault must say where, how much, or in which file") {
  const auto step = [](const std::string& text) {
    return line_for("{\"format\": 3, \"story\": \"s\", \"script\": [" + text + "]}");
  };
  CHECK(
      step(R"({"bad_sector": 2})") ==
      "x.json:1: $.script[0].bad_sector: \"bad_sector\" needs \"entry\" (the index of an entry in "
      "the node's log) or \"file\"");
  CHECK(step(R"({"misdirected_write": 2, "entry": 1})") ==
        "x.json:1: $.script[0].misdirected_write: \"misdirected_write\" needs \"other\" (the entry "
        "whose disk page a misdirected read or write hits instead)");
  CHECK(
      step(R"({"lose_file": 2, "file": "passwd"})") ==
      "x.json:1: $.script[0].file: expected the name of a node's data file, such as \"meta.0\" or "
      "\"seg-0000000000000001.log\", found \"passwd\"");
  CHECK(step(R"({"drift": 2, "ppm": 60000})").starts_with("x.json:1: $.script[0].ppm: "));
  CHECK(step(R"({"stale_read": 2, "entry": 1, "other": 2})") ==
        "x.json:1: $.script[0].other: \"other\" cannot be combined with \"stale_read\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "property": "election_safety"})") ==
        "x.json:1: $.property: \"property\" needs \"verdict\": a run that passes violates no "
        "property");
}

TEST_CASE("a change names nodes of the scenario, and a call names its session") {
  const auto step = [](const std::string& text) {
    return line_for("{\"format\": 3, \"story\": \"s\", \"script\": [" + text + "]}");
  };
  for (const std::string change : {"", "add", "add 4", "demote 2", "remove 1 promote"}) {
    CHECK(step("{\"change\": \"" + change + "\"}").contains(".change: expected add, promote"));
  }
  CHECK(step(R"({"call": ["s", 1, "INCR", "x"]})").contains("that has opened the session"));
  CHECK(step(R"({"propose": ["SNOWFLK.SESSION", "OPEN"], "as": "s"}, {"call": ["s", 1, "INCR"]})")
            .contains("$.script[1].call: the store refuses this call"));
}

TEST_CASE("a mode needs a swarm") {
  CHECK(line_for("{\"format\": 3, \"story\": \"s\", \"mode\": \"lite\"}") ==
        "x.json:1: $.mode: \"mode\" needs \"swarm\": true");
  CHECK(line_for("{\"format\": 3, \"story\": \"s\", \"swarm\": true, \"mode\": \"litte\"}")
            .find("\"lite\"") != std::string::npos);
  const auto beyond = parse(R"({"format": 3, "story": "s", "swarm": true, "mode": "beyond"})");
  REQUIRE(beyond);
  CHECK(beyond->mode == Mode::beyond);
}

TEST_CASE("an unknown key is answered with the nearest one") {
  CHECK(line_for("{\"format\": 3, \"story\": \"s\",\n \"nodez\": 3}") ==
        "x.json:2: $.nodez: a scenario has no such key; the nearest is \"nodes\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"isolat": 1}]})") ==
        "x.json:1: $.script[0].isolat: a step has no such key; the nearest is \"isolate\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "network": {"los": "1%"}})") ==
        "x.json:1: $.network.los: network has no such key; the nearest is \"loss\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "expect": {"rolle": {}}})") ==
        "x.json:1: $.expect.rolle: an expectation has no such key; the nearest is \"role\"");
}

TEST_CASE("a value of the wrong type is answered with what was expected") {
  CHECK(line_for("{\"format\": 3, \"story\": \"s\",\n\n\"nodes\": \"three\"}") ==
        "x.json:3: $.nodes: expected an integer from 1 to 9, found \"three\"");
  CHECK(line_for(R"({"format": 3, "story": 1})") ==
        "x.json:1: $.story: expected a string, found 1");
  CHECK(line_for(R"([])") == "x.json:1: $: expected an object, found a list");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": {}})") ==
        "x.json:1: $.script: expected a list, found an object");
  CHECK(line_for(R"({"format": 3, "story": "s", "duration": "5 sec"})") ==
        "x.json:1: $.duration: expected a duration such as \"500ms\" or \"1.5s\", found \"5 sec\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "network": {"loss": "1/3"}})") ==
        "x.json:1: $.network.loss: expected a fraction that is a whole number of millionths, found "
        "\"1/3\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "expect": {"role": {"1": "folower"}}})")
            .ends_with("found \"folower\"; the nearest is \"follower\""));
}

TEST_CASE("a node that does not exist is refused, with its place in the file") {
  CHECK(line_for(
            "{\"format\": 3, \"story\": \"s\", \"nodes\": 3, \"script\": [\n{\"isolate\": 9}]}") ==
        "x.json:2: $.script[0].isolate: there is no node 9: nodes are 1 to 3");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"cut": "1->4"}]})") ==
        "x.json:1: $.script[0].cut: there is no node 4: nodes are 1 to 3");
  CHECK(line_for(R"({"format": 3, "story": "s", "expect": {"term": {"0": 1}}})") ==
        "x.json:1: $.expect.term.0: there is no node 0: nodes are 1 to 3");
  CHECK(line_for(R"({"format": 3, "story": "s", "start": {"99999999999999": {}}})")
            .find("there is no node") != std::string::npos);
}

TEST_CASE("a name can be used only after the step that gives it") {
  CHECK(line_for(R"({"format": 3, "story": "s", )"
                 R"("script": [{"until": "leader", "as": "olf"}, {"pause": "old"}]})") ==
        "x.json:1: $.script[1].pause: expected a node, n1 to n3, \"leader\", or a name defined by "
        "an earlier \"as\"; found \"old\"; the nearest is \"olf\"");
  CHECK(
      line_for(R"({"format": 3, "story": "s", "script": [{"expect": {"reply": {"w": "OK"}}}]})") ==
      "x.json:1: $.script[0].expect.reply.w: no earlier \"propose\" is named \"w\"");
  CHECK(parse(R"({"format": 3, "story": "s", "expect": {"role": {"a": "leader"}},
                  "script": [{"until": "leader", "as": "a"}]})"));
}

TEST_CASE("a step has one verb, and only keys that belong to it") {
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"run": "1s", "heal": "all"}]})") ==
        "x.json:1: $.script[0]: a step has one verb, but this one has two: \"run\" and \"heal\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"run": "1s", "link": "1->2"}]})") ==
        "x.json:1: $.script[0].link: \"link\" cannot be combined with \"run\"");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"within": "1s"}]})") ==
        "x.json:1: $.script[0]: \"within\" needs a verb");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{}]})")
            .ends_with("a step needs a verb, such as "
                       "\"run\" or \"expect\""));
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"propose": ["SETT", "x", 1]}]})") ==
        "x.json:1: $.script[0].propose: the store refuses this command: ERR unknown "
        "command 'SETT', with args beginning with: 'x' '1' ");
  CHECK(line_for(R"({"format": 3, "story": "s", "script": [{"propose": []}]})")
            .find("expected a command") != std::string::npos);
}

TEST_CASE("invalid JSON is refused with its line") {
  CHECK(line_for("") == "x.json: the file is empty; expected a scenario, a JSON object");
  CHECK(line_for(" \n\t") == "x.json: the file is empty; expected a scenario, a JSON object");
  CHECK(line_for(R"({"format": 3, "story": "s", "nodes": 3.5})") ==
        "x.json:1: $.nodes: expected an integer from 1 to 9, found 3.5");
  CHECK(line_for(R"({"format": 3, "story": "s", "nodes": 1e400})") ==
        "x.json:1: $.nodes: the number is too large");
  CHECK(
      line_for(R"({"format": 3, "story": "s", "script": [{"cut": ["1->1"]}]})") ==
      "x.json:1: $.script[0].cut[0]: expected a link between two different nodes, found \"1->1\"");
  CHECK(line_for("{\n\"story\": \"s\",\n,}").starts_with("x.json:3: $: syntax error"));
  CHECK(line_for("{\"format\": 3, \"story\": \"s\"} x").starts_with("x.json:1: $: syntax error"));
  CHECK(line_for("{\"format\": 3, \"story\": \"a\nb\"}").starts_with("x.json:"));
  CHECK(line_for(std::string("\0\0\0", 3)).starts_with("x.json:1: $: syntax error"));
}

TEST_CASE("comments and a comma after the last item are allowed, as editors write them") {
  const auto scenario = parse(
      "// A first scenario.\r\n{\"format\": 3, \"story\": \"see http://x, /* no comment */ [1,]\", "
      "/* three\n"
      "nodes */ \"nodes\": 5,\r\n\"script\": [{\"run\": \"1s\",}, // long\n ],\n}\n// end");
  REQUIRE(scenario);
  CHECK(scenario->story == "see http://x, /* no comment */ [1,]");
  CHECK(scenario->nodes == 5);
  CHECK(scenario->script.size() == 1);
  CHECK(line_for("{ // one\n/* two\n*/ \"nodes\": 99}").starts_with("x.json:3: $.nodes: "));
  CHECK(line_for("{\"format\": 3, \"story\": \"s\" /* no end")
            .starts_with("x.json:1: $: syntax error"));
}

TEST_CASE("a file in another encoding is refused with a message that says so") {
  const std::string text = R"({"format": 3, "story": "s"})";
  CHECK(parse("\xef\xbb\xbf" + text));
  std::string wide;
  for (const char c : text) wide += std::string{c, '\0'};
  CHECK(line_for(wide) == "x.json: the file is in UTF-16: save it as UTF-8");
  CHECK(line_for("\xff\xfe" + wide) == "x.json: the file is in UTF-16: save it as UTF-8");
  CHECK(line_for("{\n\"story\": \"gr\xfc\xdf\"}") ==
        "x.json:2: the byte 0xfc is not UTF-8: the file is in another encoding, such as a Windows "
        "code page. Save it as UTF-8");
}

TEST_CASE("a duplicate key is refused, at any depth") {
  CHECK(line_for("{\"format\": 3, \"story\": \"s\",\n\"story\": \"t\"}") ==
        "x.json:2: $: duplicate key \"story\"");
  CHECK(line_for(
            R"({"format": 3, "story": "s", "script": [{"expect": {"term": {"1": 1, "1": 2}}}]})") ==
        "x.json:1: $.script[0].expect.term: duplicate key \"1\"");
}

TEST_CASE("very deep nesting is refused") {
  CHECK(line_for(std::string(100'000, '[')).find("nested deeper than 32 levels") !=
        std::string::npos);
  std::string objects;
  for (int i = 0; i < 100'000; ++i) objects += "{\"a\":";
  CHECK(line_for(objects).find("nested deeper than 32 levels") != std::string::npos);
}

TEST_CASE("a number that is not an integer in range is refused, not rounded") {
  for (const char* number : {"99999999999999999999999", "18446744073709551615", "1e3", "1e999999",
                             "3.0", "-1", "-99999999999999999999999"}) {
    INFO(number);
    CHECK(line_for(fmt::format(R"({{"format": 3, "story": "s", "nodes": {}}})", number))
              .find("$.nodes") != std::string::npos);
  }
}

TEST_CASE("invalid options are refused with a reason") {
  CHECK(line_for(R"({"format": 3, "story": "s", "start": {"1": {"log": [3, 2]}}})") ==
        "x.json:1: $.start.1: the terms in its log decrease");
  CHECK(line_for("{\"format\": 3, \"story\": \"s\",\n\"start\": {\n\"2\": {\"log\": [1], "
                 "\"commit\": 2}}}") == "x.json:3: $.start.2: its commit index is beyond its log");
  CHECK(
      line_for(
          "{\"format\": 3, \"story\": \"s\",\n\"start\": {\"1\": {\"log\": [1, 2], \"commit\": 2}, "
          "\"2\": {\"log\": [1, 3], \"commit\": 2}}}") ==
      "x.json:2: $.start: n1 and n2 have committed different entries at index 2");
  CHECK(line_for(R"({"format": 3, "story": "s", )"
                 R"("start": {"1": {"log": [1, 3]}, "3": {"log": [2, 3]}}})") ==
        "x.json:1: $.start: n1 and n3 have different entries at index 1 but a matching later "
        "entry, which violates Log Matching");
  CHECK(
      line_for("{\"format\": 3, \"story\": \"s\",\n\"node\": {\"heartbeat_interval\": \"5s\"}}") ==
      "x.json:2: $.node: the election timeout is not longer than the heartbeat interval");
  CHECK(line_for(R"({"format": 3, "story": "s", "node": {"segment_bytes": 5}})")
            .starts_with("x.json:1: $.node: "));
}

TEST_CASE("no prefix of a scenario crashes the parser") {
  const std::string text =
      R"({"format": 3, "story":"s\u00e9","nodes":3,"network":{"loss":"1/400"},"script":[
    {"until":"leader","as":"a"},{"propose":["SET","x",1],"as":"w"},{"cut":["a->2","1<->*"]},
    {"until":{"role":{"a":"leader"}},"within":"1.5s"}],"expect":{"value":{"x":null}}})";
  REQUIRE(parse(text));
  for (std::size_t size = 0; size < text.size(); ++size) {
    CHECK(!parse(std::string_view{text}.substr(0, size)));
  }
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string changed = text;
    changed[at] = '7';
    const auto scenario = parse(changed);
    if (!scenario) CHECK(describe("x", scenario.error()).find('\n') == std::string::npos);
  }
}

}  // namespace
}  // namespace snowflk::sim::scenario
