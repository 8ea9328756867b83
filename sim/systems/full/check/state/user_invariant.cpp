#include "sim/systems/full/check/state/user_invariant.hpp"

#include <fmt/format.h>

#include "core/typed/reply_encoder.hpp"
#include "sim/base/text/command_text.hpp"
#include "sim/base/user/user_hook.hpp"
#include "sim/check/clients/typed_replay.hpp"
#include "sim/history/linearizability.hpp"

namespace snowflk::sim {
namespace {

/// Describes a log position for messages, e.g. "after entry 17 (add 5)".
std::string describe_log_position(const TypedReplay& replay, const kv::Service& service,
                                  u64 entries) {
  if (entries == 0) return "before the first entry";
  const u32 payload_class = replay.payload_class_of(entries - 1);
  if (const machine::TypeSwitch* const type_switch = replay.version_switch_at(entries - 1)) {
    return fmt::format("after entry {} (the switch to version {})", entries, type_switch->version);
  }
  if (payload_class == TypedReplay::kNoClass) return fmt::format("after entry {}", entries);
  return fmt::format("after entry {} ({})", entries,
                     format_payload(&service, replay.classes()[payload_class].payload));
}

}  // namespace

Finding check_user_invariant(const SessionlessRun& sessionless_run, const kv::Service& service) {
  constexpr std::size_t kRuleBytesMax = 1000;
  TypedReplay replay{sessionless_run.history(), service, TypedReplay::ReloadMode::without_reloads};
  for (u64 entries = 0; entries <= sessionless_run.log().entries().size(); ++entries) {
    if (!replay.advance_to(sessionless_run.log(), entries)) {
      return std::nullopt;  // The history checker reports the unknown entry.
    }
    const AnyMachine& state = replay.state_after(entries);
    const std::string position_text = describe_log_position(replay, service, entries);
    const UserHook hook{"check(), " + position_text};
    const auto rule = state.broken_rule();
    if (!rule) continue;
    return violation_of("invariant", fmt::format("{}::check() fails {}: {}", service.name(),
                                                 position_text, rule->substr(0, kRuleBytesMax)));
  }
  return std::nullopt;
}

Finding check_errors_change_nothing(const SessionlessRun& sessionless_run,
                                    const kv::Service& service) {
  TypedReplay replay{sessionless_run.history(), service, TypedReplay::ReloadMode::without_reloads};
  for (u64 entry = 0; entry < sessionless_run.log().entries().size(); ++entry) {
    if (!replay.advance_to(sessionless_run.log(), entry + 1)) {
      return std::nullopt;  // The history checker reports the unknown entry.
    }
    const std::string& reply = replay.reply(entry);
    if (!reply.starts_with('-') || reply.contains(typed::kReplyTooLargeText)) continue;
    std::string before;
    std::string after;
    replay.state_after(entry).save(before);
    replay.state_after(entry + 1).save(after);
    if (before == after) continue;
    return violation_of(
        "errors_change_nothing",
        fmt::format("the state of {} has changed {}, although apply() threw {}. Changes are not "
                    "rolled back: validate the command before changing anything",
                    service.name(), describe_log_position(replay, service, entry + 1),
                    reply_text(reply)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
