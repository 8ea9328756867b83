// Generated worlds inject every fault in a store's declared fault model, and no other.
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/search/hunt/recipe.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim {
namespace {

using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""s;

/// A store that numbers its messages and writes, and reports observed faults as coverage points.
class Witness {
 public:
  static constexpr std::array messages{"beat"};

  Witness(stores::Host& host, const stores::Start& start)
      : start_(start), life_(host.random(1 << 30)), due_(host.now()) {
    if (start.restarted) host.reached("restarts");
    host.recovering(start.restarted);
    // Each tick writes a new key and then removes the previous one.
    if (start.stored.size() > 2) host.fail("the writes are not durable in their order");
    for (const auto& [name, value] : start.stored) host.remove(name);
    host.set_timer("cancelled", 1ms);
    host.cancel_timer("cancelled");
    on_timer(host, "beat");
  }
  void on_timer(stores::Host& host, std::string_view name) {
    if (name != "beat" || host.now() < due_) host.fail("a wrong timer has fired");
    if (host.now() > due_ + 1ms) host.reached("late timers");
    host.write(std::to_string(sent_ + 1), "");
    host.remove(std::to_string(sent_));
    if (++sent_ == 5) host.recovering(false);
    for (u32 to = 1; to <= start_.nodes; ++to) {
      host.send(to, "beat", std::to_string(life_ << 20 | sent_));
    }
    host.set_timer("beat", 20ms);
    due_ = host.now() + 20ms;
  }
  void on_message(stores::Host& host, u32 /*from*/, std::string_view /*name*/,
                  std::string_view bytes) {
    const u64 number = std::stoull(std::string{bytes});
    std::set<u64>& got = got_[number >> 20];
    if (!got.empty() && number < *got.rbegin()) host.reached("reordering");
    if (!got.empty() && number > *got.rbegin() + 1) host.reached("gaps");
    if (!got.insert(number).second) host.reached("duplicates");
  }
  static void on_request(stores::Host& /*host*/, const stores::Request& /*request*/) {}

 private:
  stores::Start start_;
  u64 life_;
  u64 sent_ = 0;
  stores::Time due_;
  std::map<u64, std::set<u64>> got_;  // by the sender's incarnation
};

struct ClaimingStore {
  explicit ClaimingStore(const stores::Survives& survives) {
    store.survives = survives;
    store.survives.served_within = 1s;
    tested.store = &store;
  }
  [[nodiscard]] scenario::RunResult run(const std::string& text) const {
    const auto read = scenario::parse(text, kv::key_value_type(), &tested);
    REQUIRE(read.has_value());
    return scenario::run(*read, read->seed, nullptr);
  }
  AnyStore store = *protocol_of<Witness>().store;
  AnyProtocol tested = protocol_of<Witness>();
};

/// The faults observed in random worlds, and in the variants that a hunt derives from them.
std::string noticed_within(const stores::Survives& survives) {
  const ClaimingStore claiming{survives};
  std::set<std::string> noticed;
  for (u32 seed = 1; seed <= 60; ++seed) {
    hunt::Recipe recipe{.nodes = &hunt::kRaftOnlyNodes, .seed = seed};
    if (seed % 2 == 0) {
      recipe.changes.push_back({hunt::mutation_operators()[seed / 2 % 6].letter, seed});
    }
    recipe.forks.push_back({.event = 50, .seed = seed, .fault_target_node = 1});
    const auto result = claiming.run(scenario_text({.user_code = &claiming.tested}, recipe));
    CAPTURE(seed, result.violation.value().sentence, result.violation.value().details);
    CHECK(result.violation.value().property == "convergence");  // This store never replies.
    CHECK(!result.is_outside_fault_model);
    for (const auto& [name, count] : result.reached) noticed.insert(name);
  }
  return fmt::format("{}", fmt::join(noticed, ", "));
}

TEST_CASE("a store gets only the faults in its fault model") {
  const std::string all = "duplicates, gaps, late timers, reordering, restarts";
  CHECK(noticed_within({}) == all);
  CHECK(noticed_within({.down = 1, .pauses = false, .drift_ppm = 10}) == all);
  CHECK(noticed_within({.down_for_good = stores::kAll,
                        .restarts = false,
                        .duplicates = false,
                        .clock_jumps = false}) == "gaps, late timers, reordering");
  CHECK(noticed_within({.down = stores::kMinority, .reordering = false}) ==
        "duplicates, gaps, late timers, restarts");
  CHECK(noticed_within({.loss = false, .reordering = false, .duplicates = false}) ==
        "late timers, restarts");
  CHECK(noticed_within(
            {.down = 0, .loss = false, .reordering = false, .clock_jumps = false, .delay = 5ms}) ==
        "duplicates");
}

TEST_CASE("a script that exceeds the fault model is reported") {
  const auto goes_beyond = [](std::string_view claim, const stores::Survives& survives,
                              std::string_view steps) {
    const std::string text = fmt::format(
        R"({{"format": 3, "story": "A fault.", "script": [{{"run": "30ms"}}, {}]}})", steps);
    CHECK(!ClaimingStore{stores::Survives{}}.run(text).is_outside_fault_model);
    const auto result = ClaimingStore{survives}.run(text);
    CHECK(result.is_outside_fault_model);
    CHECK(result.violation.value().details ==
          fmt::format("this run is outside the declared fault model: \"{}\"\n", claim));
  };
  // The first message is sent before its receiver starts, and the last event is the late one.
  const std::string by_hand =
      R"({"format": 3, "story": "A fault.", "nodes": 2, "heal": false, "manual": )";
  CHECK(ClaimingStore{{.loss = false, .reordering = false}}
            .run(by_hand + R"(["messages"], "script": [
      {"run": "30ms"}, {"deliver": "beat", "link": "1->2", "number": 2}]})")
            .is_outside_fault_model);
  CHECK(ClaimingStore{{.pauses = false}}
            .run(by_hand + R"(["timers"], "script": [
      {"crash": 2}, {"run": "30ms"}, {"wake": 1}]})")
            .is_outside_fault_model);
  const std::string held = R"({"hold": "beat"}, {"run": "50ms"}, )";
  goes_beyond("down", {.down = 1}, R"({"crash": 1}, {"restart": 1}, {"run": "1ms"}, {"crash": 2})");
  goes_beyond("restarts", {.restarts = false}, R"({"crash": 1}, {"restart": 1})");
  goes_beyond("drift_ppm", {.drift_ppm = 500}, R"({"drift": 1, "ppm": 501})");
  goes_beyond("clock_jumps", {.clock_jumps = false}, R"({"jump": 1, "ms": -50})");
  goes_beyond("pauses", {.pauses = false},
              R"({"manual": ["timers"]}, {"run": "50ms"}, {"wake": 1})");
  goes_beyond("delay", {.delay = 10ms}, held + R"({"deliver": "beat"})");
  goes_beyond("reordering", {.reordering = false}, held + R"({"deliver": "beat", "newest": true})");
  goes_beyond("loss", {.loss = false, .reordering = false}, held + R"({"drop": "beat"})");
}

}  // namespace
}  // namespace snowflk::sim
