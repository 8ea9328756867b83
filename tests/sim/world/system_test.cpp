// The engine is generic: a custom `System` also gets fault injection, copying and checkers.
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/state/visitor.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// Counts its steps in memory, so a restart loses the count.
class TickingNode final : public SimNode {
 public:
  TickingNode(const WorldOptions& world, NodeId id) : options_(node_options(world, id)) {}
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<TickingNode>(*this);
  }
  void walk(state::Visitor& visitor) const override { visitor.value(ticks_); }
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override {
    ticks_ = std::holds_alternative<node::Booted>(input) ? 0 : ticks_ + 1;
    effects.deadline = now.monotonic + milliseconds(10);
  }
  [[nodiscard]] const node::Options& options() const override { return options_; }
  [[nodiscard]] node::Phase phase() const override { return node::Phase::running; }
  [[nodiscard]] LogIndex applied_index() const override { return LogIndex{ticks_}; }

 private:
  node::Options options_;
  u64 ticks_ = 0;
};

class TickingChecks final : public Checks {
 public:
  using Checks::Checks;
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<TickingChecks>(*this);
  }

 protected:
  void check_step(const World& /*world*/, const StepView& view) override {
    if (std::exchange(counts_[view.node], view.applied) <= view.applied) return;
    record_finding(Violation{.property = "count_rises", .sentence = "a count fell"});
  }
  void check_history(const World& /*world*/, bool /*searches*/) override {}

 private:
  std::map<NodeId, LogIndex> counts_;
};

class TickingSystem final : public System {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& options,
                                                   NodeId id) const override {
    return std::make_unique<TickingNode>(options, id);
  }
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<TickingChecks>(options);
  }
  bool converges(scenario::RunState& run, VirtualTime /*limit*/) const override {
    run.checks->checked().note("convergence");
    return run.run_for(seconds(1));
  }
  [[nodiscard]] std::string unsupported_key(std::string_view /*key*/) const override { return {}; }
  void repair_mutated_options(const WorldOptions& /*before*/,
                              WorldOptions& /*options*/) const override {}
  [[nodiscard]] CommandMix commands(const WorldOptions& /*options*/) const override {
    return CommandMix::set;
  }
  std::vector<FaultyNode> choose_permanent_faults(World& /*world*/) const override { return {}; }
  [[nodiscard]] bool has_properties(PropertyFamily /*family*/) const override { return false; }
  [[nodiscard]] SearchTuning tuning() const override { return {}; }
};

TEST_CASE("a new system is stepped, copied and crashed, and its own checker decides") {
  const TickingSystem ticking;
  const scenario::Scenario plain;
  WorldOptions options = run_options(plain, 1);
  ticking.adopt(options, nullptr);
  options.chaos = seconds(10);
  options.faults.pause_every = options.faults.partition_every = seconds(1);
  const auto first =
      run_with_options(plain, options, nullptr, nullptr, scenario::kFirstRunSettings);
  CHECK_FALSE(first.violation);
  CHECK(first.events > 1000);
  CHECK_FALSE(first.property_checks.skip_reason_at(Property{"convergence"}.index));
  CHECK_FALSE(compare_repeated_runs(
      first, run_with_options(plain, options, nullptr, nullptr, scenario::kSecondRunSettings)));

  options.faults.process_crash_every = seconds(1);
  CHECK(run_with_options(plain, options, nullptr).violation.value().property == "count_rises");

  options.faults.bit_rot_every = seconds(1);
  CHECK(invalid(options) == "the system under test does not support the fault bit_flip");
}

TEST_CASE("full nodes have an effect for every class of faults") {
  for (const FaultClassSpec& row : kFaultClassSpecs) {
    CAPTURE(name_of(row.kind));
    CHECK(full_system().supports(row.kind));
  }
}

}  // namespace
}  // namespace snowflk::sim
