#include "sim/systems/full/check/state/keydir_matches_map.hpp"

#include "sim/checkers/history/linearizability.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

class KeydirComparison {
 public:
  KeydirComparison(const Host& host, const Model::Map& map, Instant at,
                   std::string_view ignored_key, bool may_have_lost_values)
      : host_(host),
        map_(map),
        at_(at),
        ignored_key_(ignored_key),
        allows_corruption_markers_(may_have_lost_values || was_corrupted(host)) {}

  Finding run() {
    const bitcask::Records& records = full_node(host_).replica().records();
    records.for_each([&](Bytes key, const bitcask::KeyLookup& lookup) {
      if (!finding_ && should_compare_key(as_text(key))) check(as_text(key), lookup);
    });
    if (finding_) return finding_;
    for (const auto& [key, value] : map_) {
      const auto lookup = records.find(as_bytes(key));
      if (lookup.where == bitcask::KeyLookup::Where::absent && should_compare_key(key)) {
        return key_violation(key, "has no value");
      }
    }
    return std::nullopt;
  }

 private:
  [[nodiscard]] bool should_compare_key(std::string_view key) const {
    return ignored_key_.empty() || key != ignored_key_;
  }

  void check(std::string_view key, const bitcask::KeyLookup& lookup) {
    const auto expected = map_.find(key);
    if (expected == map_.end()) {
      finding_ = key_violation(key, "has a value");
    } else if (lookup.where == bitcask::KeyLookup::Where::memory) {
      if (as_text(lookup.value) != expected->second) {
        finding_ = key_violation(key, "has the value " + quoted(as_text(lookup.value), 40));
      }
    } else if (lookup.location.is_lost()) {
      if (!allows_corruption_markers_) finding_ = key_violation(key, "is marked as damaged");
    } else {
      check_file(key, lookup.location, expected->second);
    }
  }

  void check_file(std::string_view key, const bitcask::RecordLocation& location,
                  std::string_view expected) {
    const bitcask::Store& store = full_node(host_).store();
    bitcask::DiskRequests requests;
    std::vector<bitcask::Event> events;
    static_cast<void>(store.read_record(location, {requests, events}));
    SNOWFLK_ASSERT(requests.reads().size() == 1);
    const bitcask::DiskRead& read = requests.reads().front();
    bytes_.resize(read.length);
    bytes_.resize(host_.disk.peek(read.file, read.offset, bytes_));
    const auto record = store.check_record(location, bytes_);
    const bool is_valid_record = record && as_text(record->key) == key;
    // Injected corruption explains a bad record, but not a pointer into a file that was merged.
    const DiskCounters& counters = host_.disk.counters();
    if (!is_valid_record && counters.bits_flipped + counters.damaged_ranges > 0 &&
        !store.was_merged(location)) {
      return;
    }
    if (!is_valid_record) {
      finding_ =
          key_violation(key, "points to byte " + std::to_string(location.offset) + " of " +
                                 bitcask::file_name(read.file) + ", which is not its record");
    }
    if (is_valid_record && as_text(record->value) != expected) {
      finding_ = key_violation(key, "has the value " + quoted(as_text(record->value), 40));
    }
  }

  [[nodiscard]] Violation key_violation(std::string_view key, std::string_view description) const {
    const auto expected = map_.find(key);
    std::string message = "node " + text_of(host_.id) + ": key " + quoted(key, 40) + " ";
    message += description;
    message += " after entry " + std::to_string(host_.replica().applied_index().value);
    message += ", but according to the log it has ";
    message += expected == map_.end() ? "none" : quoted(expected->second, 40);
    message += " (seen at " + text_of(at_) + ")";
    return violation_of("keydir_matches_map", std::move(message));
  }

  const Host& host_;
  const Model::Map& map_;
  Instant at_;
  std::string_view ignored_key_;
  bool allows_corruption_markers_;
  Finding finding_;
  std::vector<std::byte> bytes_;
};

}  // namespace

Finding keydir_matches_map(const Host& host, const Model::Map& map, Instant at,
                           std::string_view ignored_key, bool may_have_lost_values) {
  return KeydirComparison{host, map, at, ignored_key, may_have_lost_values}.run();
}

Finding expiries_match_model(const Host& host, const Model& model) {
  const bitcask::ExpiryTable& expiry_table = full_node(host).replica().records().expiries();
  for (const auto& [key, value] : model.map()) {
    const i64 deadline = expiry_table.of(as_bytes(key)).value;
    if (deadline == model.deadline(key)) continue;
    return violation_of("keydir_matches_map", "node " + text_of(host.id) + ": key " +
                                                  quoted(key, 40) + " has the expiry time " +
                                                  std::to_string(deadline) +
                                                  ", but according to the log it has " +
                                                  std::to_string(model.deadline(key)));
  }
  return std::nullopt;
}

bool has_lost_value(const Host& host, std::string_view key) {
  const bitcask::KeyLookup lookup = full_node(host).replica().records().find(as_bytes(key));
  if (lookup.where != bitcask::KeyLookup::Where::file) return false;
  const bitcask::RecordLocation& record_location = lookup.location;
  if (record_location.is_lost()) return true;
  std::vector<std::byte> bytes = record_bytes(host.disk, record_location);
  return !full_node(host).store().check_record(record_location, bytes);
}

}  // namespace snowflk::sim
