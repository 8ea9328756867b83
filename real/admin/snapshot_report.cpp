#include "real/admin/snapshot_report.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/bitcask/format/hint.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/trace/text.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

using bitcask::Classification;

constexpr Classification kIntactBytes{bitcask::Verdict::ok, "intact"};
constexpr Classification kUnverifiedFile{bitcask::Verdict::ok, "listed-and-not-read"};
constexpr Classification kUnreferencedFile{bitcask::Verdict::dead, "no-key-points-here"};
constexpr Classification kCorruptBytes{bitcask::Verdict::rotten, bitcask::rules::kReadBackMismatch};
constexpr Classification kMissingFile{bitcask::Verdict::rotten, bitcask::rules::kSegmentMissing};

class SnapshotChecker {
 public:
  SnapshotChecker(DataDirectory& directory, RecordFilter filter)
      : directory_(directory), filter_(filter) {}

  SnapshotReport run(const bitcask::Manifest& manifest) {
    for (const bitcask::ManifestFile& hint : manifest.hints) check_hint(hint);
    const u64 manifest_key_count = manifest.key_count.keys;
    if (report_.hint_error.empty() && manifest_key_count != 0 &&
        manifest_key_count != keys_.size()) {
      report_.hint_error =
          fmt::format("the hint files contain {} keys, but the manifest records {}", keys_.size(),
                      manifest_key_count);
    }
    if (!report_.hint_error.empty()) return std::move(report_);  // The live keys are unknown.
    report_.keys = keys_.size();
    keys_.for_each([&](Bytes key, u64 location) {
      if (bitcask::is_lost_value(location)) {
        trace::append_escaped(report_.known_lost_keys.emplace_back(), key, "\\x");
      } else {
        live_records_[bitcask::RecordLocation::unpack(location).segment].push_back({location, key});
      }
    });
    for (const bitcask::ManifestSegment& row : manifest.segments) {
      if (row.compacted && !row.is_obsolete_segment) live_records_.try_emplace(row.segment);
    }
    for (const auto& file : manifest.merged) {
      live_records_.try_emplace(file.number | bitcask::kMergedBit);
    }
    for (auto& [number, records] : live_records_) check_file(bitcask::data_file(number), records);
    return std::move(report_);
  }

 private:
  struct LiveRecord {
    u64 location = 0;
    Bytes key;
  };

  /// Loads a hint file and its redundant copy into `keys_`. Records an error if neither is intact.
  void check_hint(const bitcask::ManifestFile& hint) {
    const bool intact = read_hint(bitcask::FileKind::hint, hint);
    const bool has_copy =
        directory_.size_of({bitcask::FileKind::hint_copy, hint.number}).has_value();
    const bool copy_is_intact = has_copy && read_hint(bitcask::FileKind::hint_copy, hint);
    if (!intact && !copy_is_intact && report_.hint_error.empty()) {
      report_.hint_error =
          bitcask::file_name({bitcask::FileKind::hint, hint.number}) + ": the snapshot is damaged";
    }
  }

  /// Returns whether the file is intact.
  bool read_hint(bitcask::FileKind kind, const bitcask::ManifestFile& hint) {
    SnapshotReport::Item item{.file = {kind, hint.number}, .bytes = hint.bytes};
    bitcask::HintDecoder decoder{hint.number};
    const auto apply_row = [&](Bytes key, u64 location) {
      item.count += 1;
      if (bitcask::Records::is_on_disk(location)) {
        keys_.put(key, location);
      } else {
        keys_.erase(key);
      }
    };
    const bool read = directory_.read_range(item.file, 0, hint.bytes, [&](u64, Bytes bytes) {
      return decoder.feed(bytes, apply_row, [](Bytes) {});
    });
    const bool intact = read && decoder.at_end();
    item.classification = intact ? kIntactBytes : kCorruptBytes;
    if (!directory_.size_of(item.file)) item.classification = kMissingFile;
    report_.files.push_back(item);
    return intact;
  }

  void check_file(bitcask::FileId file, std::vector<LiveRecord>& records) {
    const auto size = directory_.size_of(file);
    Classification file_classification = records.empty() ? kUnreferencedFile : kUnverifiedFile;
    if (!records.empty() && filter_ != RecordFilter::none) {
      std::ranges::sort(records, {}, &LiveRecord::location);
      file_classification = kIntactBytes;
      for (const LiveRecord& live : records) {
        if (!check_record(file, live)) file_classification = kCorruptBytes;
      }
    }
    report_.files.push_back({.file = file,
                             .bytes = size.value_or(0),
                             .count = records.size(),
                             .classification = size ? file_classification : kMissingFile});
  }

  /// Returns whether the record is intact.
  bool check_record(bitcask::FileId file, const LiveRecord& live) {
    const auto location = bitcask::RecordLocation::unpack(live.location);
    const Bytes bytes = directory_.read(file, location.offset, location.length).value_or(Bytes{});
    const auto record =
        bitcask::decode_record(bytes, bitcask::location_mask(location.segment, location.offset));
    const bool intact = record && std::ranges::equal(record->key, live.key);
    if (intact && filter_ != RecordFilter::all) return true;
    std::string key;
    trace::append_escaped(key, live.key, "\\x");
    if (!intact) report_.corrupt_keys.emplace_back(snowflk::as_text(live.key));
    if (!intact && report_.record_error.empty()) {
      report_.record_error = fmt::format("{} at offset {}: a value of key \"{:.60}\" is damaged",
                                         file_name(file), location.offset, key);
    }
    report_.records.push_back({.file = file,
                               .offset = location.offset,
                               .bytes = intact ? record->bytes : location.length,
                               .key = std::move(key),
                               .classification = intact ? kIntactBytes : kCorruptBytes});
    return intact;
  }

  DataDirectory& directory_;
  RecordFilter filter_;
  bitcask::Keydir keys_{0, kProductionBounds.table_keys_max, entropy()};
  std::map<u64, std::vector<LiveRecord>> live_records_;  // keyed by file number
  SnapshotReport report_;
};

}  // namespace

SnapshotReport check_snapshot(const bitcask::Manifest& manifest, DataDirectory& directory,
                              RecordFilter filter) {
  return SnapshotChecker{directory, filter}.run(manifest);
}

}  // namespace snowflk::real
