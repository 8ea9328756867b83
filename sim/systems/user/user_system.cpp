#include "sim/systems/user/user_system.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/user/user_frame.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/user/fault_model.hpp"
#include "sim/systems/user/time_scale.hpp"

namespace snowflk::sim {
namespace {

/// Returns the step's JSON key that only the built-in Raft supports, or "".
std::string_view builtin_raft_only_key(const scenario::Step& step) {
  if (step.verb == scenario::Verb::campaign && !step.args<scenario::CampaignArgs>().pre_vote) {
    return "pre_vote";
  }
  const auto* message = step.args_if<scenario::MessageArgs>();
  if (message == nullptr) return {};
  if (!message->impossible.empty()) return "forge";
  if (message->term) return "term";
  if (message->last_entry) return "last_entry";
  if (message->entries) return "entries";
  return message->granted ? "granted" : "";
}

}  // namespace

std::string UserScripts::unsupported_step(const scenario::Step& step,
                                          const AnyProtocol* user_code) const {
  const std::string_view key = builtin_raft_only_key(step);
  if (key.empty()) return InMemoryScripts::unsupported_step(step, user_code);
  return fmt::format("\"{}\" needs snowflk's own Raft, and this program runs {}", key,
                     user_code->name);
}

std::optional<std::string> UserNodes::user_code_error(const AnyProtocol& code) const {
  const std::vector<std::string>& names = code.messages;
  const std::string list_name =
      code.command.empty() ? code.name + "::messages" : "the greeting's list of messages";
  if (names.empty() || names.size() > kUserMessagesMax) {
    return fmt::format("{} must have 1 to {} names", list_name, kUserMessagesMax);
  }
  for (std::size_t at = 0; at < names.size(); ++at) {
    const std::string& name = names[at];
    if (!is_valid_message_name(name)) {
      return fmt::format(
          "{} must have 1 to {} letters, digits or underscores",
          code.command.empty() ? fmt::format("{}[{}]", list_name, at) : "each name in " + list_name,
          kUserNameBytesMax);
    }
    if (is_reserved_message_name(name)) {
      return fmt::format("{} has \"{}\", which is a reserved word in scenarios", list_name, name);
    }
    if (std::ranges::count(names, name) > 1) {
      return fmt::format("{} has \"{}\" twice", list_name, name);
    }
  }
  return invalid(fault_model_of(code));
}

void UserWorlds::restrict_options(WorldOptions& options) const {
  InMemoryWorlds::restrict_options(options);
  options.network.forged_message_ppm = 0;
  const stores::Survives fault_model = fault_model_of(options);
  if (has_recovery_time_bound(fault_model)) {
    options.converge_within = Duration{fault_model.served_within.count()};
  }
}

MeasuredTimeScale UserWorlds::measure_time_scale(const AnyProtocol* user_code,
                                                 const Scope& scope) const {
  return calibrate_time_scale(*user_code, scope);
}

void UserWorlds::apply_time_scale(WorldOptions& options) const {
  if (!options.scope.is_scaled()) return;
  options.converge_within = options.scope.scaled_timeout(default_recovery_time());
  restrict_options(options);
  scale_world(std::max<i64>(1, options.converge_within.value / default_recovery_time().value),
              options);
}

void UserFaults::limit_to_fault_model(WorldOptions& options) const {
  if (has_fault_model(*options.user_code)) remove_excluded_faults(fault_model_of(options), options);
}

bool UserFaults::misses_crashes(const WorldOptions& options) const {
  return nodes_down_max(fault_model_of(options), options.scope.nodes_max) == 0;
}

bool UserFaults::admit_fault(const World& world, Fault& fault) const {
  if (!has_fault_model(*world.options().user_code)) return true;
  const stores::Survives fault_model = fault_model_of(world.options());
  fault.ppm = fault.ppm * fault_model.drift_ppm / kDriftPpmMax;
  return fault_model_allows(fault.kind, fault_model, world.size());
}

bool UserFaults::may_crash(const World& world, NodeId node) const {
  return sim::may_crash(world, node);
}

bool UserFaults::may_lose_messages(const WorldOptions& options) const {
  return fault_model_of(options).loss;
}

bool UserFaults::may_hold_messages(const WorldOptions& options) const {
  return fault_model_allows(FaultClass::jam, fault_model_of(options), options.nodes);
}

std::string UserNodes::white_box_feature_error(WhiteBoxFeature inspection,
                                               const AnyProtocol* user_code) const {
  if (inspection == WhiteBoxFeature::tla_export) {
    return "--tla: the simulator cannot read the messages of " + user_code->name;
  }
  if (inspection != WhiteBoxFeature::exhaustive_search) return {};
  return "--exhaustive: this search cannot see the states of " + user_code->name;
}

System user_code_defaults() {
  System system = in_memory_defaults();
  system.traits.nondeterminism_hint = std::string{". "} + kNondeterminismCauses;
  system.traits.bisect_caveat =
      "each run had a new process, so nondeterminism from rand() or a global variable may show "
      "only with sim swarm --twice 100%";
  system.tuning.has_option_profiles = system.tuning.reruns_failures = true;
  system.tuning.runs_per_determinism_check = 16;
  system.tuning.records_final_reads = false;
  return system;
}

}  // namespace snowflk::sim
