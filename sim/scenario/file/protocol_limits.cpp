#include "sim/scenario/file/protocol_limits.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/store_claims.hpp"
#include "sim/protocol/store_front.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr auto kProtocolVerbs = [] {
  using enum Verb;
  return std::array{none,      run,       until,    expect,  propose,   give_up,      deliver,
                    drop,      duplicate, exchange, hold,    release,   by_hand,      redraw,
                    isolate,   cut,       heal,     split,   bridge,    ring,         jam,
                    crash,     power_cut, restart,  pause,   resume,    leave_out,    campaign,
                    wake,      drift,     jump,     advance, hold_disk, release_disk, finish,
                    intercept, chaos};
}();

/// The key of the step that needs whole nodes; empty: none does.
std::string_view key_for_whole_nodes(const Step& step) {
  if (std::ranges::count(kProtocolVerbs, step.verb) == 0) return name_of(step.verb);
  if (step.verb == Verb::finish && !step.args<FinishArgs>().error.empty()) return "error";
  if (step.verb == Verb::power_cut && step.args<CrashArgs>().keep.contains('1')) return "keep";
  if (step.verb == Verb::restart && step.args<RestartArgs>().bootstrap) return "bootstrap";
  if (step.verb == Verb::restart && step.args<RestartArgs>().wrong_members) return "wrong_members";
  if (step.verb != Verb::leave_out) return {};
  const std::string_view fault = step.args<LeaveOutArgs>().fault;
  return fault.starts_with("disk_") ? fault : "";
}

/// The key of the step that needs core/raft or its messages.
std::string_view key_for_core_raft(const Step& step) {
  if (step.verb == Verb::campaign && !step.args<CampaignArgs>().pre_vote) return "pre_vote";
  const auto* message = step.args_if<MessageArgs>();
  if (message == nullptr) return {};
  if (!message->impossible.empty()) return "impossible";
  if (message->term) return "term";
  if (message->last_entry) return "last_entry";
  if (message->entries) return "entries";
  return message->granted ? "granted" : "";
}

std::string needs_whole_nodes(std::string_view key) {
  return fmt::format("\"{}\" needs whole nodes, and this scenario has protocol nodes", key);
}

std::string needs_raft(std::string_view key) {
  return fmt::format("\"{}\" needs a Raft, and this program runs a store", key);
}

std::string why_not_for_store(const Step& step, const AnyStore& store) {
  if (step.verb == Verb::campaign) return needs_raft("campaign");
  if (step.verb == Verb::until && step.args<ConditionArgs>().keyword == "leader") {
    return needs_raft("leader");
  }
  if (step.verb != Verb::propose) return {};
  std::vector<std::byte> command;
  const std::vector<std::string_view> words = step.args<RequestArgs>().words();
  const auto is_text = [](std::string_view word) { return printable(word) == word; };
  if (!std::ranges::all_of(words, is_text)) return "a store takes only printable text";
  const auto request =
      kv::encode_command(words, command) ? store_request_in(command) : std::nullopt;
  if (request && (store.has_cas || request->operation != stores::Operation::cas)) return {};
  return store.has_cas ? "this store takes only GET key and SET key value [IFEQ old]"
                       : "this store takes only GET key and SET key value";
}

/// Empty: the step is possible.
std::string why_not(const Step& step, const AnyProtocol* raft) {
  if (const auto key = key_for_whole_nodes(step); !key.empty()) return needs_whole_nodes(key);
  if (const auto key = key_for_core_raft(step); !key.empty() && raft != nullptr) {
    return fmt::format("\"{}\" needs snowflk's own Raft, and this program runs {}", key,
                       raft->name);
  }
  if (const AnyStore* store = store_of(raft)) return why_not_for_store(step, *store);
  if (step.verb != Verb::propose) return {};
  std::vector<std::byte> command;
  const std::vector<std::string_view> words = step.args<RequestArgs>().words();
  const auto call = kv::encode_command(words, command) ? register_call_in(command) : std::nullopt;
  if (call && (call->value || raft == nullptr)) return {};
  return raft == nullptr ? "a protocol node takes only GET key and SET key value"
                         : raft->name + " takes only SET key value";
}

std::optional<ParseError> impossible_claim(std::span<const Claim> claims, const AnyProtocol* raft) {
  for (const Claim& claim : claims) {
    if (store_of(raft) != nullptr && claim.subject != Subject::reply &&
        claim.subject != Subject::outcome) {
      return ParseError{
          .line = claim.line, .path = claim.path, .text = needs_raft(name_of(claim.subject))};
    }
    constexpr std::array kOfWholeNodes{Subject::members, Subject::voters, Subject::joint,
                                       Subject::leases};
    if (std::ranges::count(kOfWholeNodes, claim.subject) == 0) continue;
    return ParseError{
        .line = claim.line, .path = claim.path, .text = needs_whole_nodes(name_of(claim.subject))};
  }
  return std::nullopt;
}

}  // namespace

std::optional<ParseError> beyond_protocol(const Scenario& scenario) {
  if (!scenario.compacted.empty()) {
    const Step& step = scenario.compacted.front();
    return ParseError{.line = step.line, .path = step.path, .text = needs_whole_nodes("snapshot")};
  }
  for (const Step& step : scenario.script) {
    if (std::string why = why_not(step, scenario.raft); !why.empty()) {
      return ParseError{.line = step.line, .path = step.path, .text = std::move(why)};
    }
    if (auto wrong = impossible_claim(step.claims(), scenario.raft)) return wrong;
  }
  return impossible_claim(scenario.expect, scenario.raft);
}

}  // namespace snowflk::sim::scenario
