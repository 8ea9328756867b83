#include "sim/host/base/target.hpp"

#include <fmt/format.h>

#include "sim/base/properties.hpp"
#include "sim/base/system.hpp"
#include "sim/base/violation.hpp"
#include "sim/check/raft/paper_rules.hpp"
#include "sim/swarm/swarm.hpp"
#include "snowflk/protocol.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::tools {

std::string_view Target::name() const {
  return provides(Needs::our_raft) ? service->name() : std::string_view{protocol->name};
}

bool Target::provides(Needs needs) const {
  if (protocol != nullptr) return needs == Needs::any_raft;
  return needs != Needs::store || user_type() == nullptr;
}

bool Target::exposes_raft_state() const {
  return sim::system_of(protocol).has_properties(sim::PropertyFamily::raft);
}

const std::vector<std::string>* Target::declared_states() const {
  return exposes_raft_state() ? nullptr : &protocol->store->states;
}

sim::Mode Target::swarm_mode(sim::Mode requested) const {
  return sim::system_of(protocol).fixed_mode().value_or(requested);
}

std::string Target::scope_error(const sim::Scope& scope, bool has_protocol_nodes) const {
  if (!exposes_raft_state() && scope.stage == sim::Stage::elections) {
    return "--stage: the first stage of a store is replication";
  }
  if (!provides(Needs::our_raft)) return {};
  if (scope.stage != sim::Stage::everything) return "--stage needs a Raft of yours: give --node";
  if (!scope.waived.empty()) return "--waive needs a Raft of yours: give --node";
  if (has_protocol_nodes || !limits_size(scope)) return {};
  return "--nodes needs a Raft of yours or protocol nodes; for whole nodes, write a scenario with "
         "\"swarm\": true and \"nodes\"";
}

std::string Target::notes_on(const sim::Violation& violation) const {
  const std::string_view rule = sim::paper_rule_of(violation.property);
  if (provides(Needs::our_raft) || !exposes_raft_state() || rule.empty()) return violation.details;
  return fmt::format("{}the rule in the paper: {}\n", violation.details, rule);
}

bool limits_size(const sim::Scope& scope) {
  return !scope.has_size(1) || !scope.has_size(sim::kNodesMax);
}

}  // namespace snowflk::tools
