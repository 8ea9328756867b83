#include "sim/scenario/file/protocol_limits.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "sim/protocol/registers.hpp"
#include "snowflk/protocol.hpp"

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
  if (!step.error.empty()) return "error";
  if (step.keep.contains('1')) return "keep";
  if (step.bootstrap) return "bootstrap";
  if (step.wrong_members) return "wrong_members";
  return step.how.starts_with("disk_") ? step.how : std::string_view{};
}

/// The key of the step that needs core/raft or its messages.
std::string_view key_for_core_raft(const Step& step) {
  if (!step.pre_vote) return "pre_vote";
  if (!step.impossible.empty()) return "impossible";
  if (step.term) return "term";
  if (step.last_entry) return "last_entry";
  if (step.entries) return "entries";
  return step.granted ? "granted" : "";
}

std::string needs_whole_nodes(std::string_view key) {
  return fmt::format("\"{}\" needs whole nodes, and this scenario has protocol nodes", key);
}

/// Empty: the step is possible.
std::string why_not(const Step& step, const AnyProtocol* raft) {
  if (const auto key = key_for_whole_nodes(step); !key.empty()) return needs_whole_nodes(key);
  if (const auto key = key_for_core_raft(step); !key.empty() && raft != nullptr) {
    return fmt::format("\"{}\" needs snowflk's own Raft, and this program runs {}", key,
                       raft->name);
  }
  if (step.verb != Verb::propose) return {};
  std::vector<std::byte> command;
  const std::vector<std::string_view> words{step.words.begin(), step.words.end()};
  const auto call = kv::encode_command(words, command) ? register_call_in(command) : std::nullopt;
  if (call && (call->value || raft == nullptr)) return {};
  return raft == nullptr ? "a protocol node takes only GET key and SET key value"
                         : raft->name + " takes only SET key value";
}

std::optional<ParseError> claim_for_whole_nodes(std::span<const Claim> claims) {
  for (const Claim& claim : claims) {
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
    if (auto wrong = claim_for_whole_nodes(step.claims)) return wrong;
  }
  return claim_for_whole_nodes(scenario.expect);
}

}  // namespace snowflk::sim::scenario
