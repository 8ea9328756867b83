// The engine is generic: a custom `System` also gets fault injection, copying and checkers.
#include "sim/engine/state/visitor.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/run/twice.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// Counts its steps in memory, so a restart loses the count.
class TickingNode final : public SimNode, public ReplicaState {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<TickingNode>(*this);
  }
  void walk(state::Visitor& visitor) const override { visitor.value(ticks_); }
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override {
    ticks_ = std::holds_alternative<node::Booted>(input) ? 0 : ticks_ + 1;
    effects.deadline = now.monotonic + milliseconds(10);
  }
  [[nodiscard]] const ReplicaState& replica() const override { return *this; }
  [[nodiscard]] node::Phase phase() const override { return node::Phase::running; }
  [[nodiscard]] LogIndex applied_index() const override { return LogIndex{ticks_}; }

 private:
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

class TickingNodes final : public NodeFactory {
 public:
  [[nodiscard]] std::unique_ptr<SimNode> make_node(const WorldOptions& /*options*/,
                                                   NodeId /*id*/) const override {
    return std::make_unique<TickingNode>();
  }
};

class TickingChecking final : public Checking {
 public:
  [[nodiscard]] std::unique_ptr<Checks> make_checks(const WorldOptions& options) const override {
    return std::make_unique<TickingChecks>(options);
  }
  bool converges(scenario::RunState& run, VirtualTime /*limit*/) const override {
    run.checks->checked().note("convergence");
    return run.run_for(seconds(1));
  }
};

/// Commands that no key-value store knows.
class PingWorkload final : public Workload {
 public:
  [[nodiscard]] std::unique_ptr<Workload> clone() const override {
    return std::make_unique<PingWorkload>(*this);
  }
  void walk(state::Visitor& visitor) const override { visitor.value(pings_); }
  void draw(u32 /*client*/, Prng& /*prng*/, Prng& /*values*/, std::vector<std::string>& words,
            const AnyMachine* /*user_state*/) override {
    words = {"ping", std::to_string(++pings_)};
  }
  [[nodiscard]] std::size_t final_reads() const override { return 0; }
  std::size_t draw_final_read(std::size_t number, std::vector<std::string>& /*words*/,
                              const AnyMachine* /*user_state*/) const override {
    return number;
  }
  std::expected<void, std::string> encode(std::span<const std::string_view> words,
                                          std::vector<std::byte>& request) const override {
    std::ranges::copy(as_bytes(words[1]), std::back_inserter(request));
    return {};
  }
  [[nodiscard]] bool is_read(std::string_view /*name*/) const override { return false; }

 private:
  u64 pings_ = 0;
};

const System& ticking_system() {
  static const System kSystem{
      .nodes = instance_of<TickingNodes>(),
      .make_workload = [](const WorldOptions&) -> std::unique_ptr<Workload> {
        return std::make_unique<PingWorkload>();
      },
      .checking = instance_of<TickingChecking>()};
  return kSystem;
}

TEST_CASE("a new system is stepped, copied and crashed, and its own checker decides") {
  const scenario::Scenario plain;
  WorldOptions options = run_options(plain, 1);
  ticking_system().adopt(options, nullptr);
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

TEST_CASE("clients send the commands of the system's own workload") {
  WorldOptions options;
  ticking_system().adopt(options, nullptr);
  World world{options};
  while (world.history().operations().size() < 3) REQUIRE(world.step());
  const Operation& third = world.history().operations()[2];
  CHECK(format_operation_command(world.history(), third) == "ping 3");
}

TEST_CASE("full nodes have an effect for every class of faults") {
  for (const FaultClassSpec& row : kFaultClassSpecs) {
    CAPTURE(name_of(row.kind));
    CHECK(full_system().faults->supports(row.kind));
  }
}

}  // namespace
}  // namespace snowflk::sim
