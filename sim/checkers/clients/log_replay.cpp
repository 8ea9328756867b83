#include "sim/checkers/clients/log_replay.hpp"

#include <algorithm>

#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "core/kv/watch_table.hpp"
#include "sim/checkers/history/keyspace_model.hpp"

namespace snowflk::sim {
namespace {

/// Encodes `words` and hashes the payload as core/node does. Returns nullopt if encoding fails.
std::optional<u64> payload_hash(std::span<const std::string_view> words,
                                std::vector<std::byte>& scratch) {
  scratch.clear();
  if (!kv::encode_command(words, scratch)) return std::nullopt;
  return hash64(scratch, 0);
}

}  // namespace

LogReplay::LogReplay(const History& history, u64 preloaded_entry_count) {
  for (u64 index = 1; index <= preloaded_entry_count; ++index) {
    preloaded_values_.push_back(std::to_string(index));
  }
  for (u64 index = 1; index <= preloaded_entry_count; ++index) add_preloaded_entry(index);
  for (u32 at = 0; at < history.operations().size(); ++at) add_operation(history, OperationId{at});
}

void LogReplay::add_preloaded_entry(u64 index) {
  const std::string_view words[] = {"SET", "x", preloaded_values_[index - 1]};
  const std::optional<u64> hash = payload_hash(words, scratch_);
  SNOWFLK_ASSERT(hash);
  payload_classes_[find_or_add_class(*hash, *parse_command(words))].preloaded_index = index;
}

void LogReplay::add_operation(const History& history, OperationId id) {
  history.words(history.operation(id), words_);
  const auto command = parse_command(words_);
  if (!command || (command->reads_only() && !command->has(Command::kWatchesKeys))) return;
  const u64 recorded_hash = history.operation(id).payload_hash;
  const std::optional<u64> hash =
      recorded_hash != 0 ? recorded_hash : payload_hash(words_, scratch_);
  if (!hash) return;
  const u32 class_index = find_or_add_class(*hash, *command);
  if (command->reads_only()) return;
  payload_classes_[class_index].operations.push_back(id);
  const std::string_view reply = history.reply(history.operation(id));
  if (is_transaction_refusal(reply)) payload_classes_[class_index].command.recorded = reply;
}

/// Copies the `command.words` array but not the strings, which must outlive the replay.
u32 LogReplay::find_or_add_class(u64 hash, const Command& command) {
  const u32 class_index =
      class_by_hash_.find_or_add(hash, static_cast<u32>(payload_classes_.size()));
  if (class_index < payload_classes_.size()) return class_index;
  PayloadClass& new_class = payload_classes_.emplace_back();
  new_class.words.assign(command.words.begin(), command.words.end());
  new_class.command = command;
  new_class.command.words = new_class.words;
  return class_index;
}

bool LogReplay::advance_to(const CommittedLog& log, u64 size) {
  SNOWFLK_ASSERT(size <= log.entries().size());
  static const u64 kNoOp = hash64(Bytes{}, 0);
  while (replies_.size() < size) {
    const CommittedEntry& entry = log.entries()[replies_.size()];
    const u32 class_index = class_by_hash_.find(entry.payload_hash);
    const bool is_client_command = class_index != HashIndex::kNone;
    if (!is_client_command && entry.payload_hash != kNoOp) return false;
    // A WATCH is checked as a read, even if it went through the log.
    class_by_entry_.push_back(
        is_client_command && !payload_classes_[class_index].command.reads_only() ? class_index
                                                                                 : kNoClass);
    entry_timestamps_.push_back(entry.time.value);
    clock_leads_.push_back(entry.clock_lead_ms);
    model_.set_clock_lead(entry.clock_lead_ms);
    if (entry.version >= kv::WatchTable::kExactTrackingMinVersion) {
      model_.set_exact_watch_limit(log.bounds().changed_keys_max);
    }
    model_.begin_entry(entry.time.value);
    replies_.emplace_back(is_client_command ? model_.apply(payload_classes_[class_index].command)
                                            : "");
    record_versions();
    key_counts_.push_back(model_.map().size());
  }
  return true;
}

void LogReplay::record_versions() {
  for (const std::string& key : model_.changed()) {
    versions_[key].push_back({.written_at_index = replies_.size(),
                              .value = std::optional<std::string>{model_.find(key)},
                              .deadline = model_.deadline(key)});
  }
}

/// A read-only view of the keyspace as of a given log index.
class LogReplay::KeyspaceAtIndex final : public ModelKeyspace {
 public:
  KeyspaceAtIndex(const LogReplay& replay, u64 entries) : replay_(replay), entries_(entries) {}

  [[nodiscard]] std::optional<std::string_view> find(std::string_view key) const override {
    return version_of(key).value;
  }
  [[nodiscard]] i64 deadline(std::string_view key) const override {
    return version_of(key).deadline;
  }
  [[nodiscard]] std::size_t size() const override { return replay_.key_count_at_index(entries_); }
  [[nodiscard]] std::vector<std::string> keys() const override {
    std::vector<std::string> live_keys;
    for (const auto& [key, versions] : replay_.versions_) {
      if (find(key)) live_keys.push_back(key);
    }
    return live_keys;
  }
  [[nodiscard]] std::optional<i64> time() const override {
    return replay_.entry_timestamps_[entries_];
  }
  [[nodiscard]] i64 clock_lead() const override { return replay_.clock_leads_[entries_]; }
  [[nodiscard]] std::optional<u64> index() const override { return entries_; }
  void put(std::string_view, std::string_view, i64) override { SNOWFLK_ASSERT(false); }
  void erase(std::string_view) override { SNOWFLK_ASSERT(false); }

 private:
  [[nodiscard]] const Version& version_of(std::string_view key) const {
    static const Version kNone;
    const auto versions = replay_.versions(key);
    const auto next_version =
        std::ranges::upper_bound(versions, entries_, {}, &Version::written_at_index);
    return next_version == versions.begin() ? kNone : *std::prev(next_version);
  }

  const LogReplay& replay_;
  u64 entries_;
};

std::optional<LogReplay::Read> LogReplay::parse_read_command(
    std::span<const std::string_view> words) {
  const auto command = parse_command(words);
  if (!command || !command->reads_only()) return std::nullopt;
  return *command;
}

void LogReplay::append_read_reply(const Read& read, u64 entries, std::string& reply) const {
  KeyspaceAtIndex state{*this, entries};
  run_on_keyspace(read, state, reply);
}

std::span<const LogReplay::Version> LogReplay::versions(std::string_view key) const {
  const auto class_index = versions_.find(key);
  if (class_index == versions_.end()) return {};
  return class_index->second;
}

}  // namespace snowflk::sim
