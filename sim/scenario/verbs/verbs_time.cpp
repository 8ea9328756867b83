// Verbs that let time pass, wait for a condition or check one, and say what happens by itself.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

std::optional<std::string> first_broken(const RunState& run, const std::vector<Claim>& claims) {
  for (const Claim& claim : claims) {
    if (auto why = broken(claim, run.world, run.tally, run.bindings)) return why;
  }
  return std::nullopt;
}

bool new_leader(const RunState& run) {
  const NodeId leader = run.world.leader();
  if (leader.nobody()) return false;
  return run.world.raft(leader)->term > run.named;
}

// A disk operation, like a message, is not under way while it waits for the script.
bool disks_idle(const World& world) {
  for (u32 id = 1; id <= world.size(); ++id) {
    for (const bitcask::Lane lane : {bitcask::Lane::log, bitcask::Lane::background}) {
      if (world.host(NodeId{id}).disk.tasks(lane).empty()) continue;
      if (world.host(NodeId{id}).disk.waiting(lane) == nullptr) return false;
    }
  }
  return true;
}

bool any_node_works(const World& world) {
  return std::ranges::any_of(world.lives().hosts(), [](const Host& host) {
    return host.running && !host.paused && host.deadline == Instant{0} && !host.is_deadline_held();
  });
}

bool is_met(const RunState& run, const Step& step) {
  if (!step.claims.empty()) return !first_broken(run, step.claims);
  if (step.word == "leader") return new_leader(run);
  if (step.word == "answered") return all_answered(run);
  return run.world.idle() && disks_idle(run.world) && !any_node_works(run.world);
}

std::string awaited(const RunState& run, const Step& step) {
  if (!step.claims.empty()) return first_broken(run, step.claims).value_or("");
  if (step.word == "leader") {
    return fmt::format("no node leads a term later than {}", run.named.value);
  }
  if (step.word == "answered") return "a proposal has no answer";
  return "messages or disk operations are still under way";
}

bool do_until(RunState& run, const Step& step) {
  const VirtualTime limit = run.world.now() + step.within;
  // A cluster can become idle between two events, so this is checked every millisecond.
  const Duration pace = step.word == "idle" ? milliseconds(1) : step.within;
  if (!run.run_until(limit, pace, [&] { return is_met(run, step); })) {
    if (!run.violation) {
      run.fail(ViolationKind::liveness, "until",
               fmt::format("{} (line {}): not within {}: {}", step.path, step.line,
                           print(step.within), awaited(run, step)));
    }
    return false;
  }
  if (step.as.empty()) return true;
  const NodeId leader = run.world.leader();
  run.bindings.name_node(step.as, leader);
  run.named = run.world.raft(leader)->term;
  run.say(fmt::format("n{}, the leader of term {}, is called \"{}\"", leader.value, run.named.value,
                      step.as));
  return true;
}

std::optional<ParseError> wrong_until(const StepText& text) {
  if (text.step.as.empty() || text.step.word == "leader") return std::nullopt;
  return text.error("as", "\"until\" can have \"as\" only if it waits for \"leader\"");
}

std::optional<ParseError> wrong_chaos(const StepText& text) {
  const Duration every = text.step.span;
  if (every == Duration{0} || (every >= milliseconds(1) && every <= seconds(3600))) return {};
  return text.error("chaos", "expected 0s, or a duration from 1ms to 1h");
}

/// The nodes whose logs are named in `claims`.
std::vector<NodeId> nodes_of_logs(const RunState& run, const std::vector<Claim>& claims) {
  std::vector<NodeId> nodes;
  for (const Claim& claim : claims) {
    if (claim.subject == Subject::log) nodes.push_back(run.bindings.node(claim.node));
  }
  return nodes;
}

bool do_expect(RunState& run, const Step& step) {
  for (const Claim& claim : step.claims) {
    const auto why = broken(claim, run.world, run.tally, run.bindings);
    if (!why) continue;
    run.fail(ViolationKind::safety, "expectation",
             fmt::format("{} (line {}): {}", claim.path, claim.line, *why));
    return false;
  }
  if (run.watcher != nullptr) say_logs(run, nodes_of_logs(run, step.claims));
  return true;
}

}  // namespace

std::span<const VerbRow> verbs_of_time() {
  static const ValueShape kCondition{
      .kind = Kind::condition, .words = kConditionWords, .form = &expectation_form()};
  static const std::array kRows{
      VerbRow{.verb = Verb::run,
              .key = {"run", kDuration, &Step::span, "This much time passes"},
              .act = [](RunState& run, const Step& step) { return run.run_for(step.span); }},
      VerbRow{
          .verb = Verb::until,
          .key =
              {"until", kCondition, &Step::claims,
               "Time passes until a node leads a later term than all leaders that have a name "
               "(leader), all proposals are answered (answered), no message and no disk operation "
               "is under way (idle), or an expectation holds"},
          .may_have = {"as", "within"},
          .wrong = wrong_until,
          .act = do_until},
      VerbRow{
          .verb = Verb::expect,
          .key = {"expect", form_shape(expectation_form()), &Step::claims, "All of this holds now"},
          .act = do_expect},
      VerbRow{
          .verb = Verb::by_hand,
          .key = {"by_hand", kByHand, &Step::words,
                  "From now on this happens only when the script says so, and all else by itself"},
          .act =
              [](RunState& run, const Step& step) {
                take_over(run, step.words);
                return true;
              }},
      VerbRow{.verb = Verb::redraw,
              .key = {"redraw", kTerm, &Step::seed,
                      "Random draws start anew from this number, as after a fork"},
              .tell =
                  [](const RunState&, const Step& step) {
                    return fmt::format("random draws start anew, from {}", step.seed);
                  },
              .act =
                  [](RunState& run, const Step& step) {
                    run.change().fork(step.seed);
                    return true;
                  }},
      VerbRow{.verb = Verb::chaos,
              .key = {"chaos", kDuration, &Step::span,
                      "From now on, random crashes, power cuts, pauses and partitions come at this "
                      "mean interval, and no other class of faults does. 0s: none comes"},
              .wrong = wrong_chaos,
              .is_fault = [](const Step& step) { return step.span != Duration{0}; },
              .tell =
                  [](const RunState&, const Step& step) {
                    return step.span == Duration{0}
                               ? std::string{"no new random fault comes"}
                               : fmt::format("a random fault comes every {}", print(step.span));
                  },
              .act =
                  [](RunState& run, const Step& step) {
                    run.has_had_chaos = true;
                    World& world = run.change();
                    world.faults().set_chaos(step.span, world.schedule());
                    return true;
                  }},
  };
  return kRows;
}

}  // namespace snowflk::sim::scenario
