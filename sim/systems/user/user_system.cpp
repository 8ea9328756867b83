#include "sim/systems/user/user_system.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/user/user_frame.hpp"

namespace snowflk::sim {
namespace {

/// The key of the step that needs core/raft or its messages.
std::string_view key_for_core_raft(const scenario::Step& step) {
  if (step.verb == scenario::Verb::campaign && !step.args<scenario::CampaignArgs>().pre_vote) {
    return "pre_vote";
  }
  const auto* message = step.args_if<scenario::MessageArgs>();
  if (message == nullptr) return {};
  if (!message->impossible.empty()) return "impossible";
  if (message->term) return "term";
  if (message->last_entry) return "last_entry";
  if (message->entries) return "entries";
  return message->granted ? "granted" : "";
}

}  // namespace

std::string UserSystem::unsupported_step(const scenario::Step& step,
                                         const AnyProtocol* user_code) const {
  const std::string_view key = key_for_core_raft(step);
  if (key.empty()) return LightSystem::unsupported_step(step, user_code);
  return fmt::format("\"{}\" needs snowflk's own Raft, and this program runs {}", key,
                     user_code->name);
}

std::optional<std::string> UserSystem::invalid_code(const AnyProtocol& code) const {
  const std::vector<std::string>& names = code.messages;
  const std::string list =
      code.command.empty() ? code.name + "::messages" : "the greeting's list of messages";
  if (names.empty() || names.size() > kUserMessagesMax) {
    return fmt::format("{} must have 1 to {} names", list, kUserMessagesMax);
  }
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  for (std::size_t at = 0; at < names.size(); ++at) {
    const std::string& name = names[at];
    if (name.empty() || name.size() > kUserNameBytesMax || !std::ranges::all_of(name, is_plain)) {
      return fmt::format(
          "{} must have 1 to {} letters, digits or underscores",
          code.command.empty() ? fmt::format("{}[{}]", list, at) : "each name in " + list,
          kUserNameBytesMax);
    }
    if (name == "any" || name == "sync" || name == "reply" || name == kUnknownKind) {
      return fmt::format("{} has \"{}\", which means something else in a scenario", list, name);
    }
    if (std::ranges::count(names, name) > 1) {
      return fmt::format("{} has \"{}\" twice", list, name);
    }
  }
  return std::nullopt;
}

void UserSystem::restrict_options(WorldOptions& options) const {
  LightSystem::restrict_options(options);
  options.network.impossible_ppm = 0;
}

// Some languages order a map by a number that each process draws, so a second run gets a new one.
void UserSystem::before_second_run(const WorldOptions& options) const {
  if (options.user_code->renew != nullptr) options.user_code->renew();
}

std::string UserSystem::unsupported_inspection(Inspection inspection,
                                               const AnyProtocol* user_code) const {
  if (inspection == Inspection::tla_export) {
    return "--tla: the simulator cannot read the messages of " + user_code->name;
  }
  if (inspection != Inspection::exhaustive_search) return {};
  return "--exhaustive: this search cannot see the states of " + user_code->name;
}

SearchTuning UserSystem::tuning() const {
  SearchTuning tuning = LightSystem::tuning();
  tuning.has_profiles = tuning.repeats_failures = true;
  tuning.runs_per_determinism_check = 16;
  tuning.records_final_reads = false;
  return tuning;
}

}  // namespace snowflk::sim
