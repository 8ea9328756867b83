#include "sim/systems/full/check/state/model_agrees.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/kv/watch_table.hpp"
#include "core/node/node.hpp"
#include "sim/checkers/clients/log_replay.hpp"
#include "sim/engine/disk/disk.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/faults/tampering.hpp"

namespace snowflk::sim {
namespace {

using Sample = ReferenceModelChecker::Sample;

u64 key_checksum(Bytes key, i64 deadline) { return hash64(key, static_cast<u64>(deadline)); }
u64 value_checksum(Bytes key, Bytes value) { return hash64(value, hash64(key, 0)); }

/// Returns a checksum of all values, or nullopt if one is marked as damaged.
std::optional<u64> values_checksum(const node::Node& node, const Disk& disk) {
  u64 sum = 0;
  bool all_readable = true;
  std::vector<std::byte> bytes;
  node.replica().records().for_each([&](Bytes key, const bitcask::KeyLookup& lookup) {
    if (lookup.where == bitcask::KeyLookup::Where::memory) {
      sum += value_checksum(key, lookup.value);
    } else if (const auto& value_location = lookup.location; value_location.is_lost()) {
      all_readable = false;
    } else {
      bytes.resize(value_location.length);
      bytes.resize(
          disk.peek(bitcask::data_file(value_location.segment), value_location.offset, bytes));
      if (const auto record = node.store().check_record(value_location, bytes)) {
        sum += value_checksum(record->key, record->value);
      }
    }
  });
  return all_readable ? std::optional{sum} : std::nullopt;
}

Sample sample_of(const node::Node& node, const Disk& disk, Instant at, bool includes_values) {
  const machine::Replica& replica = node.replica();
  Sample sample{.node = node.options().self,
                .at = at,
                .index = replica.applied().value,
                .sessions = {replica.sessions().size(), replica.sessions().bytes()}};
  replica.records().for_each([&](Bytes key, const auto&) {
    sample.keys += key_checksum(key, replica.records().expiries().of(key).value);
  });
  if (includes_values && !disk.has_had_data_fault()) sample.values = values_checksum(node, disk);
  if (includes_values) replica.machine().save(sample.watches);
  return sample;
}

/// The model's checksums, updated incrementally from the keys that each entry changes.
class ModelChecksums {
 public:
  void update(const Model& model) {
    for (const std::string& key : model.changed()) {
      auto& [key_sum, value_sum] = checksums_by_key_[key];
      const auto value = model.find(key);
      keys_checksum_ -=
          std::exchange(key_sum, value ? key_checksum(as_bytes(key), model.deadline(key)) : 0);
      values_checksum_ -=
          std::exchange(value_sum, value ? value_checksum(as_bytes(key), as_bytes(*value)) : 0);
      keys_checksum_ += key_sum;
      values_checksum_ += value_sum;
    }
  }
  [[nodiscard]] u64 keys() const { return keys_checksum_; }
  [[nodiscard]] u64 values() const { return values_checksum_; }

 private:
  std::map<std::string, std::pair<u64, u64>> checksums_by_key_;
  u64 keys_checksum_ = 0;
  u64 values_checksum_ = 0;
};

/// For a sample of keys, checks that the node's watch table and the model agree on whether the key
/// changed in the last 1, 2, 4, ... entries.
bool watch_state_matches_model(const Sample& sample, const Model& model) {
  constexpr u64 kWatchKeysSampled = 16;
  if (sample.watches.empty()) return true;
  kv::WatchTable table;
  if (!table.load(sample.watches)) return false;
  u64 key_counter = sample.index;
  for (const auto& [key, value] : model.map()) {
    if (key_counter++ % (1 + model.size() / kWatchKeysSampled) != 0) continue;
    for (u64 entries_back = 1; entries_back < sample.index; entries_back *= 2) {
      const LogIndex since{sample.index - entries_back};
      const bool changed = table.since(since, as_bytes(key)) != kv::WatchTable::Changed::no;
      if (changed != model.has_changed(key, since.value)) return false;
    }
  }
  return true;
}

/// Names the part of the state that differs from the model, or returns null.
const char* differing_state_part(const Sample& sample, const ModelChecksums& checksums,
                                 const Model& model, const SessionlessRun& run) {
  if (sample.keys != checksums.keys()) return "keys or deadlines";
  if (sample.values && sample.values != checksums.values()) return "values";
  if (sample.sessions != run.session_count_at_index(sample.index)) return "sessions";
  return watch_state_matches_model(sample, model) ? nullptr : "watches";
}

}  // namespace

void ReferenceModelChecker::observe(const World& world, const StepView& view) {
  const Disk& disk = world.host(view.node).disk;
  if (view.state->options().type != &kv::key_value_type()) return;
  bool has_applied_entries = false;
  bool has_restored_snapshot = false;
  for_each_event(
      view, [&](const node::Applied&) { has_applied_entries = true; },
      [&](const node::Restored&) { has_restored_snapshot = true; },
      [&](const node::CorruptValueSkipped&) { skip_reason_ = SkipReason::lost_value; });
  if (any_node_has_diverged(world)) skip_reason_ = SkipReason::tampered;
  if (skip_reason_ || view.raft == nullptr || !view.halt.empty() ||
      (!has_applied_entries && !has_restored_snapshot)) {
    return;
  }
  constexpr u64 kKeysPerSample = 8;
  constexpr u64 kSamplesPerFullSample = 32;
  const u64 sample_period = 1 + view.state->replica().records().keydir().size() / kKeysPerSample;
  const u64 sample_hash = mix64(view.applied.value << 8 | view.node.value);
  if (!has_restored_snapshot && sample_hash % sample_period != 0) return;
  samples_.push_back(
      sample_of(*view.state, disk, view.at,
                has_restored_snapshot || sample_hash / sample_period % kSamplesPerFullSample == 0));
  samples_.back().event = EventId{view.event};
}

void ReferenceModelChecker::observe_probe(const node::Node& node, const Disk& disk, Instant at,
                                          EventId event, RecoveryStage stage) {
  if (skip_reason_ || node.options().type != &kv::key_value_type()) return;
  Sample& sample = samples_.emplace_back(sample_of(node, disk, at, true));
  sample.event = event;
  sample.probe = stage;
}

Finding ReferenceModelChecker::check(const SessionlessRun& run, u64 preloaded_entry_count,
                                     CheckedProperties& checked) {
  std::vector<Sample> samples = std::exchange(samples_, {});
  if (skip_reason_) checked.skip("model_agrees", *skip_reason_);
  if (samples.empty()) return std::nullopt;
  std::ranges::sort(samples, {}, [](const Sample& sorted_sample) {
    return std::tuple{sorted_sample.index, sorted_sample.at, sorted_sample.node,
                      sorted_sample.probe.has_value()};
  });
  LogReplay replay{run.history(), preloaded_entry_count};
  ModelChecksums checksums;
  for (const Sample& sample : samples) {
    for (; replay.size() < sample.index; checksums.update(replay.model())) {
      // The history checker reports an entry that no client has sent.
      if (!replay.advance_to(run.log(), replay.size() + 1)) return std::nullopt;
    }
    checked.note("model_agrees");
    const char* part = differing_state_part(sample, checksums, replay.model(), run);
    if (part == nullptr) continue;
    failed_probe_ = sample.probe;
    // Samples hold only checksums, so the differing key cannot be named.
    Violation violation = violation_of(
        "model_agrees",
        fmt::format("after entry {}, node {} has {} that differ from a replay of the log ({} {})",
                    sample.index, sample.node.value, part,
                    sample.probe ? "if its power fails at" : "seen at", text_of(sample.at)),
        part);
    violation.site = {.node = sample.node, .event = sample.event};
    return violation;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
