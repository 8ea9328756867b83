// The set of checkers for a user-supplied key-value store.
#pragma once

#include "sim/systems/user/fault_model.hpp"
#include "sim/systems/user/fault_model_monitor.hpp"
#include "sim/systems/user_store/store_node.hpp"
#include "sim/systems/user_store/store_rules.hpp"

namespace snowflk::sim {

/// The warnings for a use of the disk that does not fit the fault model.
struct DiskWarnings {
  const char* no_restarts = kNoRestartsWarning;  // may be null
  const char* no_disk =
      "the store must survive a crash of all nodes, but acknowledges writes without ever "
      "calling write(). Global variables and real files survive simulated crashes; use write(), "
      "or lower \"down\" in \"survives\"";
};

class StoreChecks : public Checks {
 public:
  explicit StoreChecks(const WorldOptions& options, DiskWarnings warnings = {})
      : Checks(options), warnings_(warnings) {}
  [[nodiscard]] std::unique_ptr<Checks> clone() const override {
    return std::make_unique<StoreChecks>(*this);
  }
  [[nodiscard]] StateCounts reached() const override { return rules_.reached(); }

  void check_full_state(const World& world) override {
    if (violation() || world.options().scope.waives("linearizability")) return;
    CheckedProperties discarded_checks;  // A partial history must not mark the property as checked.
    record_finding(check_store_linearizability(world.history(), discarded_checks));
  }

  void observe_faults(const World& world, const StepRecord& record) override {
    fault_model_monitor_.observe(world, record);
  }
  void observe_clock_jump(const World& world) override {
    fault_model_monitor_.require(fault_model_of(world.options()).clock_jumps, "clock_jumps");
  }
  [[nodiscard]] std::string exceeded_limit() const override { return fault_model_monitor_.note(); }

 protected:
  void check_step(const World& world, const StepView& view) override {
    mark_user_properties_checked(view);
    record_finding(rules_.observe(view, observed_state_of(world.host(view.node))));
    const StoreObservedState& observed = observed_state_of(world.host(view.node));
    view.mark_property_checked("one_answer");
    if (!observed.conflicting_answers.empty()) {
      record_finding(violation_of("one_answer", observed.conflicting_answers));
    }
    saw_restart_ = saw_restart_ || observed.starts > 1;
    for (const StoreAction& action : observed.actions) {
      uses_disk_ = uses_disk_ || action.kind == StoreAction::Kind::write;
    }
  }
  void check_history(const World& world, bool /*force_linearizability_search*/) override {
    record_finding(check_store_linearizability(world.history(), checked()));
    const stores::Survives fault_model = fault_model_of(world.options());
    if (uses_disk_ && !saw_restart_ && !fault_model.restarts && warnings_.no_restarts != nullptr) {
      warn("no_restarts", warnings_.no_restarts);
    }
    if (uses_disk_ || !saw_restart_ || !fault_model.restarts || fault_model.down != stores::kAll) {
      return;
    }
    const auto is_acknowledged = [&](const Operation& operation) {
      return operation.outcome == Outcome::ok && world.history().reply(operation) == "+OK\r\n";
    };
    if (std::ranges::none_of(world.history().operations(), is_acknowledged)) return;
    warn("no_disk", warnings_.no_disk);
  }

 private:
  DiskWarnings warnings_;
  StoreRules rules_;
  bool uses_disk_ = false;
  bool saw_restart_ = false;
  FaultModelMonitor fault_model_monitor_;
};

}  // namespace snowflk::sim
