// Rejects the scenario features that in-memory nodes do not support.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "sim/systems/in_memory/in_memory_system.hpp"

namespace snowflk::sim {
namespace {

constexpr auto kInMemoryVerbs = [] {
  using enum scenario::Verb;
  return std::array{none,
                    run,
                    until,
                    expect,
                    propose,
                    give_up,
                    deliver,
                    drop,
                    duplicate,
                    exchange,
                    hold,
                    release,
                    manual_scheduling,
                    redraw,
                    isolate,
                    cut,
                    heal,
                    split,
                    bridge,
                    ring,
                    jam,
                    crash,
                    power_cut,
                    restart,
                    pause,
                    resume,
                    fail_permanently,
                    campaign,
                    wake,
                    drift,
                    jump,
                    advance,
                    hold_disk,
                    release_disk,
                    finish,
                    intercept,
                    chaos};
}();

/// Returns the step's JSON key (or fault name) that only full nodes support, or "".
std::string_view full_node_only_key(const scenario::Step& step) {
  if (std::ranges::count(kInMemoryVerbs, step.verb) == 0) return name_of(step.verb);
  if (step.verb == scenario::Verb::finish &&
      !step.args<scenario::FinishDiskOpArgs>().error.empty()) {
    return "error";
  }
  if (step.verb == scenario::Verb::power_cut &&
      step.args<scenario::CrashArgs>().keep.contains('1')) {
    return "keep";
  }
  if (step.verb == scenario::Verb::restart && step.args<scenario::RestartArgs>().bootstrap) {
    return "bootstrap";
  }
  if (step.verb == scenario::Verb::restart &&
      step.args<scenario::RestartArgs>().uses_wrong_member_list) {
    return "wrong_members";
  }
  if (step.verb != scenario::Verb::fail_permanently) return {};
  const std::string_view fault = step.args<scenario::PermanentFaultArgs>().fault;
  return fault.starts_with("disk_") ? fault : "";
}

std::string full_nodes_required_error(std::string_view key) {
  return fmt::format("\"{}\" needs full nodes, but this scenario runs in protocol mode", key);
}

}  // namespace

std::string InMemoryScripts::unsupported_key(std::string_view key) const {
  return key == "snapshot" ? full_nodes_required_error(key) : "";
}

std::string InMemoryScripts::unsupported_step(const scenario::Step& step,
                                              const AnyProtocol* user_code) const {
  if (const auto key = full_node_only_key(step); !key.empty()) {
    return full_nodes_required_error(key);
  }
  if (step.verb != scenario::Verb::propose) return {};
  return unsupported_command(step.args<scenario::RequestArgs>().words(), user_code);
}

std::string InMemoryScripts::unsupported_expectation(
    const scenario::ScenarioExpectation& expectation) const {
  using enum scenario::ExpectationKind;
  if (std::ranges::count(std::array{members, voters, joint, leases}, expectation.subject) == 0) {
    return {};
  }
  return full_nodes_required_error(name_of(expectation.subject));
}

std::vector<std::byte> InMemoryScripts::encode_or_empty(std::span<const std::string_view> words) {
  std::vector<std::byte> command;
  if (!kv::encode_command(words, command)) command.clear();
  return command;
}

}  // namespace snowflk::sim
