// The shrinker accepts any script that fails like the original, so no script of its verbs may fail
// correct nodes, unless the run reports that it left the fault model.
#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "tests/sim/scenario/scenario_of.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::scenario {
namespace {

// In these patterns, # is a random node, @ a random file, and (a|b) one of the alternatives.

constexpr auto kScriptWorlds = std::to_array<std::string_view>({
    R"("swarm": true, "mode": "protocol", "duration": "0s")",
    R"("clock": {"synchronized": false}, "node": {"bootstraps": (true|false)})",
    R"("versions": {"1": 6}, "node": {"bootstraps": (true|false), "leases": (true|false)})",
    R"("node": {"leases": (true|false)})",
});

/// Every script uses these, so that its cluster makes progress.
constexpr auto kProgressSteps = std::to_array<std::string_view>({
    R"({"campaign": #})",
    R"({"wake": #})",
    R"({"exchange": "all"})",
    R"({"exchange": [#, #]})",
    R"~({"deliver": "any", "link": "*->#", "(all|newest)": (true|false)})~",
    R"({"restart": "all"})",
    R"({"propose": [("SET", "k", ###|"GET", "k")], "to": #})",
    R"({"run": "(1|50|700)ms"})",
});

constexpr auto kAnyNodeSteps = std::to_array<std::string_view>({
    R"({"campaign": #, "pre_vote": false})",
    R"~({"(drop|duplicate)": "any", "link": "#->*"})~",
    R"~({"(crash|power_cut)": #})~",
    R"({"drift": #, "ppm": (-|)(100|50000)})",
    R"({"jump": #, "ms": (-|)5000})",
    R"~({"(hold_disk|release_disk|finish)": #})~",
    R"({"manual": [(|"timers"|"timers", "messages"|"timers", "messages", "disks")]})",
    R"({"reseed": #})",
    R"({"disconnect_client": "first"})",
    R"~({"fail_permanently": #, "how": "(down|isolated|deaf|mute|frozen)"})~",
});

constexpr auto kFullNodeSteps = std::to_array<std::string_view>({
    R"~({"(stop|compact)": #})~",
    R"({("manual": ["reads"]|"finish_read": #|"finish_read": #)})",
    R"~({"(fill|free)": #})~",
    R"({"wipe": #})",
    R"~({"(copy|roll_back)": #})~",
    R"({("diverge": #|"propose": ["MSET", "planted", "wrong", "planted", "right"])})",
    R"({("manual": ["streams"]|"stream_up": "#->*"|"stream_down": "#->*")})",
    R"({"upgrade": #, "version": (6|7)})",
    R"~({"fail": #, "operation": "(read|write|sync)"})~",
    R"~({"(flip_bit|bad_sector|stale_read)": #, "file": @, "byte": (0|40|4096)})~",
    R"~({"misdirected_(read|write)": #, "file": @, "other_file": @})~",
    R"({("lose_file": #, "file": @|"clear_disk_faults": #)})",
    R"~({"(zero_range|stale_range|truncate_file)": #, "file": @, "byte": (0|40|4096)})~",
});

class RandomScript {
 public:
  explicit RandomScript(u64 seed) : counter_(seed << 32), nodes_(1 + below(5)) {}

  /// The members of a scenario. It uses only a few kinds of faults, so that each occurs often.
  std::string draw() {
    const std::string_view world = pick(kScriptWorlds);
    std::vector<std::string_view> steps{kProgressSteps.begin(), kProgressSteps.end()};
    for (int kind = 0; kind < 3; ++kind) {
      const bool needs_full_nodes = !world.contains("protocol") && below(2) == 0;
      steps.push_back(needs_full_nodes ? pick(kFullNodeSteps) : pick(kAnyNodeSteps));
    }
    std::string pattern = fmt::format(R"("nodes": {}, {}, "recorded": true, )", nodes_, world);
    pattern += R"("workload": {"clients": 0}, "heal": (true|false), )";
    pattern += R"("manual": [(|"messages"|"timers", "messages")], "script": [)";
    if (below(4) != 0) pattern += R"({"campaign": #}, {"exchange": "all"}, )";
    pattern += R"({"propose": ["SET", "k", 0], "to": #, "as": "first"})";
    for (u64 left = 5 + below(36); left > 0; --left) pattern += fmt::format(",\n{}", pick(steps));
    return expand(pattern + "]");
  }

 private:
  u64 below(u64 bound) { return mix64(++counter_) % bound; }
  std::string_view pick(std::span<const std::string_view> all) { return all[below(all.size())]; }

  std::string expand_one_of(std::string_view choices) {
    const u64 count = 1 + static_cast<u64>(std::ranges::count(choices, '|'));
    for (u64 skip = below(count); skip > 0; --skip) choices.remove_prefix(choices.find('|') + 1);
    return expand(choices.substr(0, choices.find('|')));
  }

  std::string expand(std::string_view pattern) {
    std::string text;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
      if (pattern[at] == '#') {
        text += std::to_string(1 + below(nodes_));
      } else if (pattern[at] == '@') {
        text += expand_one_of(R"("meta.0"|"meta.1"|"MANIFEST.1"|"seg-0000000000000001.log")");
      } else if (pattern[at] == '(') {
        const std::size_t end = pattern.find(')', at);
        text += expand_one_of(pattern.substr(at + 1, end - at - 1));
        at = end;
      } else {
        text += pattern[at];
      }
    }
    return text;
  }

  u64 counter_;
  u64 nodes_;
};

TEST_CASE("random scripts fail correct nodes only outside the fault model") {
  const u64 scripts = snowflk::testing::iteration_count(50, 500, 20'000);
  u64 excused = 0;
  for (u64 seed = 1; seed <= scripts; ++seed) {
    const std::string members = RandomScript{seed}.draw();
    INFO(fmt::format(R"({{"format": 3, "story": "s", "seed": {}, {}}})", seed, members));
    const RunResult result = run(scenario_of(members), seed, nullptr);
    if (!result.violation) continue;
    INFO(result.violation->property << ": " << result.violation->sentence);
    CHECK(result.is_outside_fault_model);
    CHECK(result.violation->details.contains("outside the fault model"));
    excused += 1;
  }
  CHECK(excused <= 3 + scripts / 20);
}

}  // namespace
}  // namespace snowflk::sim::scenario
