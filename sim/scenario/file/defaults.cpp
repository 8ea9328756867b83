#include "sim/scenario/file/defaults.hpp"

#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "core/machine/replica.hpp"
#include "sim/base/pinned_bounds.hpp"
#include "sim/base/releases.hpp"
#include "sim/scenario/syntax/plain_json.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

bool needs_newer_release(const Step& step, const machine::Type& type) {
  if (step.verb != Verb::propose) {
    return step.verb == Verb::change || step.verb == Verb::transfer || step.verb == Verb::call;
  }
  const std::vector<Bytes> words = byte_views(step.args<RequestArgs>().command);
  std::vector<std::byte> command;
  if (!kv::service_of(&type).encode(words, command)) return false;
  const machine::Replica replica{type, {.cache_bytes = 0}};
  return replica.classify(command, wire::kProtocolVersion).since > kOldestProtocolVersion &&
         replica.machine().downgrade_command(command, kOldestProtocolVersion).empty();
}

/// Returns the group and key of an option that needs a newer release, or empty strings.
std::pair<std::string, std::string> option_needing_newer_release(const WorldOptions& options) {
  if (options.workload.keyspace_ppm != 0) return {"workload", "keyspace"};
  if (options.workload.session_ppm != 0) return {"workload", "session"};
  if (options.faults.membership_change_every != Duration{0}) return {"faults", "change_every"};
  if (options.faults.transfer_every != Duration{0}) return {"faults", "transfer_every"};
  if (options.node.leases) return {"node", "leases"};
  if (options.node.agrees_on_time) return {"node", "agrees_on_time"};
  return {};
}

}  // namespace

NodeSettings node_defaults(u32 format_version) {
  SNOWFLK_ASSERT(format_version >= 1 && format_version <= kNewestScenarioFormat);
  NodeSettings node;
  apply_pinned_node_limits(node);
  if (format_version == 1) return node;
  // The server defaults of snowflk 0.2, frozen here so that existing scenarios keep their meaning.
  // Segments, batches and the cache stay small: with a server's 64 MiB, no short run would take a
  // snapshot, and a run with crashes would take seven times as long.
  enable_release_features("0.2", node);
  node.election_timeout_min = milliseconds(500);
  node.election_timeout_max = seconds(1);
  node.heartbeat_interval = milliseconds(100);
  node.park_timeout = seconds(2);
  node.request_timeout = seconds(5);
  node.lease_drift_ppm = 10'000;
  return node;
}

std::string_view declared_release(const Scenario& scenario) {
  const Value* release = scenario.file.find("release");
  if (release == nullptr) return {};
  return release->text == "current" ? kCurrentRelease : std::string_view{release->text};
}

NodeSettings node_defaults(const Scenario& scenario) {
  if (declared_release(scenario).empty()) return node_defaults(format_version_of(scenario));
  NodeSettings node = node_defaults(kNewestScenarioFormat);
  enable_release_features(declared_release(scenario), node);
  if (declared_release(scenario) != "0.2") node.lease_drift_ppm = 110'000;
  return node;
}

std::string with_pinned_release(std::string_view text, const Scenario& scenario) {
  if (text_member(scenario.file, "release") != "current") return std::string{text};
  constexpr std::string_view kQuotedCurrentRelease = "\"current\"";
  const std::string pinned = json_text(kCurrentRelease);
  // The value is replaced in place, so that error messages keep their line numbers.
  std::string strict_json = to_strict_json(text).value();
  for (auto at = strict_json.find(kQuotedCurrentRelease); at != std::string::npos;
       at = strict_json.find(kQuotedCurrentRelease, at + 1)) {
    const std::string_view before{strict_json.data(),
                                  strict_json.find_last_not_of(": \t\r\n", at - 1) + 1};
    if (!before.ends_with("\"release\"")) continue;
    std::string edited = std::string{strict_json}.replace(at, kQuotedCurrentRelease.size(), pinned);
    if (text_member(parse_json(edited).value(), "release") != "current") return edited;
  }
  return strict_json;
}

ClockOptions clock_defaults(u32 format_version) {
  ClockOptions clock;
  clock.synchronized = format_version > 1;
  return clock;
}

bool defaults_to_old_release(const Scenario& scenario) {
  const Value& file = scenario.file;
  return file.find("form") == nullptr && file.find("node", "minor") == nullptr &&
         file.find("node", "release") == nullptr &&
         fault_free_options(scenario).node.minor == kOldestProtocolVersion;
}

std::string release_key_hint() {
  return R"(without "release": "current", the nodes run )" + release_text(kOldestProtocolVersion);
}

std::optional<ParseError> find_feature_needing_newer_release(const Scenario& scenario) {
  if (scenario.swarm || scenario.recorded || !scenario.versions.empty()) return std::nullopt;
  if (!defaults_to_old_release(scenario)) return std::nullopt;
  const std::string text = "this needs a newer release: " + release_key_hint();
  for (const Step& step : scenario.script) {
    if (step.verb == Verb::upgrade) return std::nullopt;
    if (!needs_newer_release(step, *scenario.type)) continue;
    return ParseError{.line = step.line, .path = step.path, .text = text};
  }
  const auto [group, key] =
      option_needing_newer_release(options_of(scenario, fault_free_options(scenario)));
  if (group.empty()) return std::nullopt;
  return ParseError{scenario.file.find(group, key)->line, "$." + group + "." + key, text};
}

}  // namespace snowflk::sim::scenario
