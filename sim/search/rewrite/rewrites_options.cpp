// Rewrites of the options of the world that a schedule runs in.
#include <utility>

#include "sim/base/options.hpp"
#include "sim/base/system.hpp"
#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {
namespace {

/// A recording's scenario need not name the system, so its options say which defaults are valid.
WorldOptions default_options(const RecordedRun& recording) {
  WorldOptions defaults = scenario::fault_free_options(recording.scenario);
  recording.options.system->adopt(defaults, recording.options.user_code);
  return defaults;
}

}  // namespace

std::vector<RecordedRun> default_option_candidates(const RecordedRun& recording) {
  const WorldOptions defaults = default_options(recording);
  std::vector<RecordedRun> candidates(5, recording);
  candidates[0].options.node = defaults.node;
  candidates[0].options.clock = defaults.clock;
  candidates[0].options.disk = defaults.disk;
  candidates[1].options.node = defaults.node;
  candidates[1].options.clock = defaults.clock;
  candidates[2].options.disk = defaults.disk;
  candidates[2].options.clock = defaults.clock;
  candidates[3].options.clock = defaults.clock;
  candidates[4].options.node = defaults.node;
  return candidates;
}

std::vector<RecordedRun> default_node_option_candidates(const RecordedRun& recording) {
  const WorldOptions defaults = default_options(recording);
  // The first candidate resets election and heartbeat timing, which must change together.
  std::vector<RecordedRun> candidates{recording};
  NodeSettings& node_settings = candidates[0].options.node;
  node_settings.election_timeout_min = defaults.node.election_timeout_min;
  node_settings.election_timeout_max = defaults.node.election_timeout_max;
  node_settings.heartbeat_interval = defaults.node.heartbeat_interval;
  const auto add = [&](const auto& field) {
    RecordedRun candidate = recording;
    auto& number = candidate.options.node.*field.member;
    if (number == defaults.node.*field.member) return;
    number = defaults.node.*field.member;
    if (!invalid(candidate.options)) candidates.push_back(std::move(candidate));
  };
  apply_to_fields<NodeSettings>([&](const auto&... fields) { (add(fields), ...); });
  return candidates;
}

RecordedRun with_one_entry_per_message(RecordedRun recording) {
  recording.options.node.entries_per_message_max = 1;
  return recording;
}

std::optional<RecordedRun> with_small_cache(RecordedRun recording) {
  constexpr u64 kSmallCacheBytes = 1024;
  if (recording.options.node.value_cache_bytes <= kSmallCacheBytes) return std::nullopt;
  recording.options.node.value_cache_bytes = kSmallCacheBytes;
  return recording;
}

}  // namespace snowflk::sim::search
