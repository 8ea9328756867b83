// Rewrites of the options of the world that a schedule runs in.
#include <utility>

#include "sim/base/options.hpp"
#include "sim/search/rewrites.hpp"

namespace snowflk::sim::search {

std::vector<RecordedRun> default_option_candidates(const RecordedRun& recording) {
  const WorldOptions quiet = scenario::quiet_options(recording.scenario);
  std::vector<RecordedRun> candidates(5, recording);
  candidates[0].options.node = quiet.node;
  candidates[0].options.clock = quiet.clock;
  candidates[0].options.disk = quiet.disk;
  candidates[1].options.node = quiet.node;
  candidates[1].options.clock = quiet.clock;
  candidates[2].options.disk = quiet.disk;
  candidates[2].options.clock = quiet.clock;
  candidates[3].options.clock = quiet.clock;
  candidates[4].options.node = quiet.node;
  return candidates;
}

std::vector<RecordedRun> default_node_option_candidates(const RecordedRun& recording) {
  const WorldOptions quiet = scenario::quiet_options(recording.scenario);
  std::vector<RecordedRun> candidates{
      recording};  // election and heartbeat timing must change together
  NodeSettings& timed = candidates[0].options.node;
  timed.election_timeout_min = quiet.node.election_timeout_min;
  timed.election_timeout_max = quiet.node.election_timeout_max;
  timed.heartbeat_interval = quiet.node.heartbeat_interval;
  const auto add = [&](const auto& field) {
    RecordedRun changed = recording;
    auto& number = changed.options.node.*field.member;
    if (number == quiet.node.*field.member) return;
    number = quiet.node.*field.member;
    if (!invalid(changed.options)) candidates.push_back(std::move(changed));
  };
  with_fields<NodeSettings>([&](const auto&... fields) { (add(fields), ...); });
  return candidates;
}

RecordedRun with_one_entry_per_message(RecordedRun recording) {
  recording.options.node.entries_per_message_max = 1;
  return recording;
}

std::optional<RecordedRun> with_a_small_cache(RecordedRun recording) {
  constexpr u64 kSmall = 1024;
  if (recording.options.node.value_cache_bytes <= kSmall) return std::nullopt;
  recording.options.node.value_cache_bytes = kSmall;
  return recording;
}

}  // namespace snowflk::sim::search
