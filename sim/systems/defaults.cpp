// Default implementations of the virtual functions in sim/base/system.hpp. They are defined here
// because they depend on layers that that header may not include.
#include "sim/base/properties.hpp"
#include "sim/checkers/convergence/rules.hpp"
#include "sim/engine/faults/common_faults.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/search/hunt/coverage_run.hpp"

namespace snowflk::sim {

std::unique_ptr<Cosimulation> NodeFactory::make_cosimulation(
    const WorldOptions& /*options*/) const {
  return nullptr;
}

bool ScriptRules::prepare_script(scenario::RunState& run) const {
  if (!run.scenario->manual_scheduling.empty()) {
    set_manual_scheduling(run, run.scenario->manual_scheduling);
  }
  return true;
}

bool ScriptRules::wake(scenario::RunState& run, const scenario::Step& /*step*/, NodeId node) const {
  run.controls().fire_next_timer(node);
  return true;
}

const FaultEffect* FaultModel::fault_effect(FaultClass kind) const {
  return find_effect(kind, {network_faults(), host_faults()});
}

NodeId FaultModel::fault_target(const World& world) const { return world.leader(); }

std::string FaultModel::choose_crash_trigger(World& /*world*/, const Fault& fault) const {
  return std::string{effect_name(fault.effect)};
}

std::vector<FaultyNode> FaultModel::choose_permanent_faults(World& /*world*/) const { return {}; }

const ConvergenceRules& Checking::convergence_rules() const {
  return *instance_of<ConvergenceRules>();
}

std::unique_ptr<hunt::Coverage> Checking::make_coverage() const { return nullptr; }

std::string WorldRules::unsupported_scope(const Scope& scope) const {
  if (scope.stage != Stage::everything) return "--stage needs a user-supplied Raft: give --node";
  if (scope.time_scale != Duration{0}) return "--time-scale is for your own nodes: give --node";
  return scope.waived.empty() ? "" : "--waive needs a user-supplied Raft: give --node";
}

std::string Checking::violation_notes(const Violation& violation) const {
  const PropertySpec* property_spec = find_property(violation.property);
  // A scenario's own checks state their rule themselves, and user code may name other properties.
  if (property_spec == nullptr || property_spec->group == PropertyGroup::simulator) {
    return violation.details;
  }
  // The first sentence states the rule. The others give details, for the reference.
  const std::size_t period = property_spec->rule.find(". ");
  const std::string_view rule = period == std::string_view::npos
                                    ? property_spec->rule
                                    : property_spec->rule.substr(0, period + 1);
  return violation.details + "the rule: " + std::string{rule} + '\n';
}

}  // namespace snowflk::sim
