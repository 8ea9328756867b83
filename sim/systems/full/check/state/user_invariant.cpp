#include "sim/systems/full/check/state/user_invariant.hpp"

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/base/user/user_hook.hpp"
#include "sim/check/clients/typed_replay.hpp"

namespace snowflk::sim {
namespace {

/// Describes a log position for messages, e.g. "after entry 17 (add 5)".
std::string after_entries(const TypedReplay& replay, const kv::Service& service, u64 entries) {
  if (entries == 0) return "before the first entry";
  const u32 kind = replay.class_of(entries - 1);
  if (const machine::TypeSwitch* const begun = replay.switch_at(entries - 1)) {
    return fmt::format("after entry {} (the switch to version {})", entries, begun->version);
  }
  if (kind == TypedReplay::kNoClass) return fmt::format("after entry {}", entries);
  return fmt::format("after entry {} ({})", entries,
                     format_payload(&service, replay.classes()[kind].payload));
}

}  // namespace

Finding check_user_invariant(const SessionlessRun& plain, const kv::Service& service) {
  constexpr std::size_t kRuleBytesMax = 1000;
  TypedReplay replay{plain.history(), service, TypedReplay::States::kept};
  for (u64 entries = 0; entries <= plain.log().entries().size(); ++entries) {
    if (!replay.advance_to(plain.log(), entries)) {
      return std::nullopt;  // The history checker reports the unknown entry.
    }
    const AnyMachine& state = replay.state_after(entries);
    const std::string when = after_entries(replay, service, entries);
    const UserHook hook{"check(), " + when};
    const auto rule = state.broken_rule();
    if (!rule) continue;
    return violation_of("invariant", fmt::format("{}::check() fails {}: {}", service.name(), when,
                                                 rule->substr(0, kRuleBytesMax)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
