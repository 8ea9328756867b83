#include "sim/scenario/run/twice.hpp"

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim::scenario {

Violation digest_mismatch(const RunResult& first, const Digest& second) {
  return {.property = kDigestMismatchProperty,
          .sentence = fmt::format("seed {}, run twice, gave two digests: {} and {}", first.seed,
                                  digest_text(first.digest), digest_text(second))};
}

std::optional<Violation> compare_repeated_runs(const RunResult& first, const RunResult& second) {
  if (first.digest != second.digest) {
    const auto [first_call, second_call] =
        std::ranges::mismatch(first.calls, second.calls, &UserCall::has_same_output);
    if (first_call == first.calls.end() || second_call == second.calls.end()) {
      return digest_mismatch(first, second.digest);
    }
    Violation found = nondeterministic_output(*first_call, *second_call);
    found.sentence = fmt::format("in two runs of seed {}, node {} {}", first.seed,
                                 shown_number(first_call->node), found.sentence);
    return found;
  }
  if (first.state == second.state) return std::nullopt;
  return Violation{.property = kStateMismatchProperty,
                   .sentence = fmt::format(
                       "seed {}, run twice, had the same events but ended in two different states: "
                       "the second run periodically continued from a copy of the simulator's state",
                       first.seed)};
}

std::optional<Violation> check_global_state(RunResult& run, const RunResult& isolated) {
  if (run.digest == isolated.digest) return std::nullopt;
  const bool has_processes = run.isolation == Isolation::processes;
  const std::string message = fmt::format(
      "seed {} runs differently if {}. The nodes seem to keep state in global variables, which all "
      "nodes share and which survives simulated crashes; move it into the node{}",
      run.seed,
      has_processes ? "each start of a node gets its own process"
                    : "each node is rebuilt by replaying its inputs",
      has_processes ? ", or use --process-per-start" : "");
  run.evidence.warnings["global_state"] = message;
  if (!has_processes || !isolated.violation) return std::nullopt;
  return Violation{
      .property = kDigestMismatchProperty,
      .kind = ViolationKind::nondeterminism,
      .sentence = message,
      .details = fmt::format("with separate processes, {} does not hold: {}\n",
                             isolated.violation->property, isolated.violation->sentence)};
}

bool needs_two_runs(std::string_view property) {
  return property == kDigestMismatchProperty || property == kStateMismatchProperty;
}

}  // namespace snowflk::sim::scenario
