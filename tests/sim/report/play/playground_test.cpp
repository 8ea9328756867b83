// A playground action leaves earlier events unchanged, and yields a replayable scenario file.
#include <cstring>
#include <fstream>
#include <sstream>

#include <fmt/format.h>

#include "sim/report/play/playground.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::play {
namespace {

const std::string kFiveNodes = R"({"format": 3, "story": "Five.", "nodes": 6, "heal": false,
  "node": {"initial_members": 5, "leases": true}, "network": {"delay_min": "40ms"},
  "script": [{"until": "leader"}, {"run": "3s"}]})";

struct Shown {
  explicit Shown(const Playground::ReportOrError& answer) {
    if (!answer) FAIL(answer.error());
    u32 size = 0;
    std::memcpy(&size, answer->data(), sizeof size);
    head = *scenario::parse_json(answer->substr(sizeof size, size));
    columns = answer->substr((sizeof size + size + 7) / 8 * 8);
  }
  [[nodiscard]] std::string text() const { return head.find("play")->find("text")->text; }
  [[nodiscard]] std::string of_run(const char* key) const {
    return head.find("run")->find(key)->text;
  }

  scenario::Value head;
  std::string columns;
};

/// The time and digest of each event before the faults are healed.
struct EventDigests final : scenario::Watcher {
  explicit EventDigests(const std::string& text) {
    const scenario::Scenario parsed = *scenario::parse(text);
    scenario::run(parsed, parsed.seed, this);
  }
  void event(const World& world, const StepRecord& record) override {
    if (world.healed()) return;
    moments.push_back(
        {page::number(record.event.value), 0, static_cast<u64>(record.at.value) / 1000});
    digests.push_back(world.digest());
  }
  void narrate(const World&, std::string_view) override {}

  std::vector<ViewerPosition> moments;
  std::vector<Digest> digests;
};

std::string any_action(Prng& random) {
  constexpr auto kActions = std::to_array<std::string_view>(
      {R"("crash": #)",
       R"("restart": "all")",
       R"("power_cut": #, "unsynced": "lost")",
       R"("pause": #)",
       R"("resume": "all")",
       R"("cut": "#<->*")",
       R"("heal": "all")",
       R"("campaign": #)",
       R"("fill": #)",
       R"("free": "all")",
       R"("flip_bit": #, "entry": 2)",
       R"("compact": #)",
       R"("transfer": #)",
       R"("change": "add 6")",
       R"("change": "promote 6")",
       R"("change": "remove #")",
       R"("chaos": "700ms")",
       R"("chaos": "0s")",
       R"("manual": ["timers"])",
       R"("manual": ["messages"])",
       R"("manual": [])",
       R"("intercept": "any")",
       R"("intercept": "any"}, {"duplicate": "any", "newest": true)",
       R"("drop": "any")",
       R"("propose": ["INCR", "x"], "to": #)",
       R"("propose": ["GET", "x"], "to": #)",
       R"("propose": ["SET", "x", #, "PX", 900])",
       R"("crash": #, "at": "before sync", "optional": true)"});
  std::string step{kActions[random.below(kActions.size())]};
  std::ranges::replace(step, '#', static_cast<char>('1' + random.below(5)));
  return R"([{"note": "An action.", )" + step + "}]";
}

TEST_CASE("after random actions and rewinds, the page is that of a run from the start") {
  u64 saved = 0;
  for (u64 seed = 1; seed <= 3; ++seed) {
    Prng random = stream_of(seed, 0, Stream::schedule);
    Playground playground;
    std::string text = kFiveNodes;
    for (int count = 0; count < 25; ++count) {
      const EventDigests before{text};
      const std::size_t events = before.moments.size();
      const std::size_t at =
          events - 1 -
          random.below(random.chance({1, 8}) ? events / 2 : std::min<u64>(events, 200));
      const auto answer =
          count % 7 == 0 ? playground.extend(text)
                         : playground.apply_steps_at(text, before.moments[at], any_action(random));
      if (!answer) continue;
      const Shown shown{answer};
      text = shown.text();
      INFO(text << shown.of_run("sentence"));
      saved += playground.rerun().events_skipped();
      REQUIRE(EventDigests{text}.digests.at(at) == before.digests[at]);
      REQUIRE(playground.run_for_verdict(text, 1).value() == "pass " + shown.of_run("digest"));
      REQUIRE((Shown{Playground{}.open(text)}.columns == shown.columns));
    }
  }
  CHECK(saved > 20'000);
}

TEST_CASE("an action keeps the past of a lesson, of a recorded schedule and of a random world") {
  for (const char* name : {"replication/figure8", "keys/lock", "storage/torn_tail",
                           "swarm/everything", "bugs/N10_node_that_repairs_tells_no_time"}) {
    std::ostringstream text;
    text << std::ifstream{fmt::format(SNOWFLK_SOURCE_DIR "/scenarios/{}.json", name)}.rdbuf();
    const EventDigests before{text.str()};
    for (std::size_t at = 0; at < before.moments.size(); at += 1 + before.moments.size() / 5) {
      INFO(name << ", event " << at + 1);
      const Shown shown{Playground{}.apply_steps_at(text.str(), before.moments[at], "[]")};
      CHECK(shown.of_run("verdict") == "pass");
      CHECK(EventDigests{shown.text()}.digests.at(at) == before.digests[at]);
    }
  }
}

TEST_CASE("the playground says why it refuses, and can continue") {
  Playground playground;
  const ViewerPosition end = EventDigests{kFiveNodes}.moments.back();
  const auto refusal = [&](std::string_view steps) {
    const auto answer = playground.apply_steps_at(kFiveNodes, end, steps);
    return answer ? "" : answer.error();
  };
  CHECK(refusal(R"([{"propose": ["SET", "x"]}])").starts_with("the store refuses this command"));
  CHECK(refusal(R"([{"intercept": "pre_vote"}])")
            .starts_with("no in-flight message matches this step"));
  CHECK(refusal(R"([{"chaos": "1us"}])").starts_with("expected 0s, or"));
  CHECK(refusal(R"([{"crash": 1}])").empty());
  CHECK(playground.open("{").error().starts_with("scenario:1"));
}

TEST_CASE("an intercepted message waits, and random faults come only while chaos lasts") {
  const auto run_script = [](std::string_view steps) {
    const std::string text =
        fmt::format(R"({{"format": 3, "story": "S.", "heal": false, "script": [{}]}})", steps);
    return scenario::run(*scenario::parse(text), 1, nullptr);
  };
  CHECK(!run_script(R"({"manual": ["timers"]}, {"run": "1s"}, {"crash": 3}, {"campaign": 1},
    {"intercept": "pre_vote", "link": "1->2"}, {"run": "1s"}, {"expect": {"leaders": 0}},
    {"deliver": "pre_vote"}, {"until": {"leader": 1}})")
             .violation);
  CHECK(!run_script(R"({"manual": ["timers"]}, {"run": "1s"}, {"crash": 3}, {"pause": 2},
    {"campaign": 1}, {"run": "10ms"}, {"intercept": "pre_vote", "link": "1->2"}, {"resume": 2},
    {"run": "1s"}, {"expect": {"leaders": 0}}, {"deliver": "pre_vote"}, {"until": {"leader": 1}})")
             .violation);
  CHECK(!run_script(R"({"chaos": "300ms"}, {"until": {"role": {"1": "down"}}, "within": "1m"})")
             .violation);
  CHECK(!run_script(
             R"({"chaos": "300ms"}, {"chaos": "0s"}, {"run": "20s"},
    {"expect": {"leaderships_max": 1}})")
             .violation);
}

}  // namespace
}  // namespace snowflk::sim::play
