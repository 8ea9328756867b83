// Digest chain files: comparing two runs reports the first event and field that differ.
#include <string>

#include "sim/report/chain/read/compare.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::chain {
namespace {

std::string header(u64 seed = 7, std::string_view schema = kSchema, u64 hash = 1) {
  std::string out;
  trace_file::append_header(out,
                            trace_file::Identity{.build = "a build",
                                                 .scenario = "s.json",
                                                 .scenario_text = "{}",
                                                 .scenario_hash = hash,
                                                 .seed = seed},
                            WorldOptions{}, schema);
  return out;
}

std::string run_of(u64 seed, u64 events, std::optional<EventWindow> window = {}) {
  const WorldOptions options = swarm_options(seed);
  World world{options};
  std::string out = header(seed);
  Writer writer{out, window};
  while (world.counters().events < events) {
    const auto record = world.step();
    if (!record) break;
    writer.event(world, *record);
  }
  writer.ended(world);
  return out;
}

RunFile recording_of(const std::string& text) {
  auto recording = parse_run_file(text);
  INFO(text.substr(0, 200));
  REQUIRE(recording);
  return *recording;
}

TEST_CASE("a chain has a checkpoint every few thousand events, and one at its end") {
  const std::string text = run_of(3, 5000);
  const RunFile recording = recording_of(text);
  REQUIRE(recording.lines.size() == 3);
  CHECK(parse_line(recording.lines[0])->event == kEventsPerCheckpoint);
  CHECK(parse_line(recording.lines[1])->event == 2 * kEventsPerCheckpoint);
  CHECK(parse_line(recording.lines[2])->event == 5000);
}

TEST_CASE("equal runs have equal chains, with or without the lines of single events") {
  const std::string a = run_of(3, 5000);
  const std::string b = run_of(3, 5000);
  CHECK(a == b);
  CHECK_FALSE(find_divergence(recording_of(a), recording_of(b)));
  // In a large window, the state is not recorded for every event.
  CHECK(recording_of(run_of(3, 3000, EventWindow{.first = 1, .last = 2000})).lines.size() == 2002);
  const std::string window = run_of(3, 5000, EventWindow{.first = 10, .last = 20});
  CHECK(recording_of(window).lines.size() == 3 + 11);
  CHECK_FALSE(difference_of(recording_of(window), recording_of(window)));
}

TEST_CASE("two runs differ between the last equal checkpoint and the first different one") {
  const std::string a = run_of(3, 5000);
  std::string b = a;
  const std::size_t second = b.find("\"i\":4096");
  REQUIRE(second != std::string::npos);
  const std::size_t digest = b.find("\"d\":\"", second) + 5;
  b[digest] = b[digest] == '0' ? '1' : '0';
  const auto parting = find_divergence(recording_of(a), recording_of(b));
  REQUIRE(parting);
  CHECK(parting->window.first == kEventsPerCheckpoint + 1);
  CHECK(parting->window.last == 2 * kEventsPerCheckpoint);
  CHECK(parting->effects);
}

TEST_CASE("a difference only in the state is told apart from one in the effects") {
  const std::string a = run_of(3, 3000);
  std::string b = a;
  const std::size_t state = b.rfind("\"state\":\"") + 9;
  b[state] = b[state] == '0' ? '1' : '0';
  const auto parting = find_divergence(recording_of(a), recording_of(b));
  REQUIRE(parting);
  CHECK_FALSE(parting->effects);
}

TEST_CASE("the first event that differs is reported with its field") {
  const std::string head = header();
  const std::string before = R"({"i":4710,"c":1,"t":1,"n":1,"k":"x","d":"0","state":"0"})";
  const auto line = [&](const std::string& commit, const std::string& to) {
    return head + before + "\n" +
           R"({"i":4711,"c":4702,"t":1203000000,"n":2,"k":"frame_delivered","from":1,)"
           R"("m":"append_entries","leader_commit":17,)"
           R"("e":[{"k":"entries_appended","last":18},{"k":"commit_advanced","commit_index":)" +
           commit + R"(}],"s":[{"n":)" + to + R"(,"m":"append_entries_reply"}],"d":")" + commit +
           to + R"(","state":"1"})" + "\n";
  };
  const std::string a = line("17", "1");
  const std::string b = line("18", "1");
  const auto difference = difference_of(recording_of(a), recording_of(b));
  REQUIRE(difference);
  CHECK(difference->event == 4711);
  CHECK(print(*difference) ==
        "event 4711 at 1.203000s on node 2: frame_delivered append_entries: effects: "
        "events[1] commit_advanced.commit_index 17 <> 18");
  std::string other_state = a;
  other_state[other_state.rfind("\"state\":\"1") + 9] = '2';
  const auto state = difference_of(recording_of(a), recording_of(other_state));
  REQUIRE(state);
  CHECK(state->state_only);
  CHECK_FALSE(difference_of(recording_of(a), recording_of(other_state), CompareMode::effects));
  CHECK(difference_of(recording_of(b), recording_of(other_state), CompareMode::effects));
  const std::string c = line("17", "3");
  const auto other = difference_of(recording_of(a), recording_of(c));
  REQUIRE(other);
  CHECK(other->field == "effects: sends[0] append_entries_reply.node");
}

TEST_CASE("a run that ends before the other is reported as such") {
  const std::string whole = run_of(3, 20, EventWindow{.first = 1, .last = 20});
  const std::string part = run_of(3, 12, EventWindow{.first = 1, .last = 20});
  const auto difference = difference_of(recording_of(whole), recording_of(part));
  REQUIRE(difference);
  CHECK(difference->event == 13);
  CHECK(difference->a == "continues");
  CHECK(difference->b == "has ended");
}

TEST_CASE("a difference that only the state shows is marked for a closer look") {
  const std::string head = header();
  const std::string a =
      head + R"({"i":5,"c":1,"t":1,"n":1,"k":"x","w":3,"d":"0","state":"a"})" + "\n";
  const std::string b =
      head + R"({"i":5,"c":1,"t":1,"n":1,"k":"x","w":3,"d":"0","state":"b"})" + "\n";
  const auto difference = difference_of(recording_of(a), recording_of(b));
  REQUIRE(difference);
  CHECK(difference->state_only);
}

TEST_CASE("the empty list that release 0.4 wrote into each event is no difference") {
  const std::string a = header() + R"({"i":5,"t":1,"k":"x","g":[],"d":"0","state":"a"})" + "\n";
  const std::string b = header() + R"({"i":5,"t":1,"k":"x","d":"0","state":"a"})" + "\n";
  REQUIRE(count_events(recording_of(a)) == 1);
  CHECK_FALSE(difference_of(recording_of(a), recording_of(b)));
}

TEST_CASE("runs of different seeds or scenarios are not compared") {
  const std::string a = header(7);
  const std::string b = header(8);
  const std::string c = header(7, kSchema, 2);
  const std::string d = header(7, trace_file::kSchema);
  CHECK_FALSE(incomparable_reason(recording_of(a), recording_of(a)));
  CHECK(*incomparable_reason(recording_of(a), recording_of(b)) ==
        "the runs have different seeds: 7 and 8");
  CHECK(incomparable_reason(recording_of(a), recording_of(c))
            ->starts_with("the runs have different scenarios"));
  CHECK(*incomparable_reason(recording_of(a), recording_of(d)) ==
        "one is a chain file, the other a trace");
}

TEST_CASE("an option that only one build has is no difference, and one with another value is") {
  const std::string newer = header();
  const auto changed = [&](const std::string& from, const std::string& to) {
    std::string text = newer;
    const std::size_t at = text.find(from);
    REQUIRE(at != std::string::npos);
    return text.replace(at, from.size(), to);
  };
  const std::string older = changed("\"loss_ppm\":0,", "");
  CHECK_FALSE(incomparable_reason(recording_of(older), recording_of(newer)));
  CHECK_FALSE(incomparable_reason(recording_of(newer), recording_of(older)));
  const std::string other = changed("\"loss_ppm\":0,", "\"loss_ppm\":7,");
  CHECK(
      incomparable_reason(recording_of(other), recording_of(newer))->ends_with("loss_ppm 7 and 0"));
}

TEST_CASE("two builds may differ in the state of a run that has the same effects") {
  const auto checkpoint = [](const std::string& state) {
    return header() + R"({"i":2048,"t":1,"d":"1","state":")" + state + "\"}\n";
  };
  const std::string a = checkpoint("a");
  const std::string b = checkpoint("b");
  CHECK(find_divergence(recording_of(a), recording_of(b)));
  CHECK_FALSE(find_divergence(recording_of(a), recording_of(b), CompareMode::effects));
}

TEST_CASE("a file that is not a recording is refused with a reason") {
  CHECK(parse_run_file("").error() == "the file is empty");
  CHECK(parse_run_file("hello\n").error().starts_with("neither a chain file nor a trace: "));
  const std::string bad = header() + "{}\n{}\n";
  CHECK(parse_run_file(bad).error() == "line 2 is not a valid checkpoint");
  // A run that was cut short may leave part of a line.
  const std::string cut = run_of(3, 3000) + R"({"i":40)";
  CHECK(recording_of(cut).lines.size() == 2);
  CHECK_FALSE(parse_line(R"({"i":-1,"t":0,"d":"","state":""})"));
  CHECK_FALSE(parse_line(R"({"i":1,"t":0,"d":7,"state":""})"));
}

}  // namespace
}  // namespace snowflk::sim::chain
