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
constexpr Classification kNotRead{bitcask::Verdict::ok, "listed-and-not-read"};
constexpr Classification kUnused{bitcask::Verdict::dead, "no-key-points-here"};
constexpr Classification kWrongBytes{bitcask::Verdict::rotten, bitcask::rules::kReadBack};
constexpr Classification kMissingFile{bitcask::Verdict::rotten, bitcask::rules::kSegmentMissing};

class SnapshotJudge {
 public:
  SnapshotJudge(DataDirectory& directory, RecordsWanted wanted)
      : directory_(directory), wanted_(wanted) {}

  SnapshotReport run(const bitcask::Manifest& manifest) {
    for (const bitcask::ManifestFile& hint : manifest.hints) judge_hint(hint);
    const u64 counted = manifest.key_count.keys;
    if (report_.damaged_hint.empty() && counted != 0 && counted != keys_.size()) {
      report_.damaged_hint =
          fmt::format("the hints have {} keys, but the manifest counts {}", keys_.size(), counted);
    }
    if (!report_.damaged_hint.empty()) return std::move(report_);  // Nobody knows what is live.
    report_.keys = keys_.size();
    keys_.for_each([&](Bytes key, u64 place) {
      if (place == bitcask::kDamageMark.pack()) {
        trace::append_escaped(report_.marked_keys.emplace_back(), key, "\\x");
      } else {
        live_[bitcask::RecordLocation::unpack(place).segment].push_back({place, key});
      }
    });
    for (const bitcask::ManifestSegment& row : manifest.segments) {
      if (row.compacted && !row.doomed) live_.try_emplace(row.segment);
    }
    for (const auto& file : manifest.merged) live_.try_emplace(file.number | bitcask::kMergedBit);
    for (auto& [number, records] : live_) judge_file(bitcask::data_file(number), records);
    return std::move(report_);
  }

 private:
  struct Live {
    u64 place = 0;
    Bytes key;
  };

  /// Rows may be taken twice: the later ones count.
  void judge_hint(const bitcask::ManifestFile& hint) {
    const bool intact = read_hint(bitcask::FileKind::hint, hint);
    const bool has_copy =
        directory_.size_of({bitcask::FileKind::hint_copy, hint.number}).has_value();
    const bool copy_is_intact = has_copy && read_hint(bitcask::FileKind::hint_copy, hint);
    if (!intact && !copy_is_intact && report_.damaged_hint.empty()) {
      report_.damaged_hint =
          bitcask::file_name({bitcask::FileKind::hint, hint.number}) + ": the snapshot is damaged";
    }
  }

  /// Returns whether the file is intact.
  bool read_hint(bitcask::FileKind kind, const bitcask::ManifestFile& hint) {
    SnapshotReport::Judged judged{.file = {kind, hint.number}, .bytes = hint.bytes};
    bitcask::HintDecoder decoder{hint.number};
    const auto take_row = [&](Bytes key, u64 place) {
      judged.count += 1;
      if (bitcask::Records::is_placed(place)) {
        keys_.put(key, place);
      } else {
        keys_.erase(key);
      }
    };
    const bool read = directory_.read_range(judged.file, 0, hint.bytes, [&](u64, Bytes bytes) {
      return decoder.feed(bytes, take_row, [](Bytes) {});
    });
    const bool intact = read && decoder.at_end();
    judged.classification = intact ? kIntactBytes : kWrongBytes;
    if (!directory_.size_of(judged.file)) judged.classification = kMissingFile;
    report_.files.push_back(judged);
    return intact;
  }

  void judge_file(bitcask::FileId file, std::vector<Live>& records) {
    const auto size = directory_.size_of(file);
    Classification found = records.empty() ? kUnused : kNotRead;
    if (!records.empty() && wanted_ != RecordsWanted::none) {
      std::ranges::sort(records, {}, &Live::place);
      found = kIntactBytes;
      for (const Live& live : records) {
        if (!judge_record(file, live)) found = kWrongBytes;
      }
    }
    report_.files.push_back({.file = file,
                             .bytes = size.value_or(0),
                             .count = records.size(),
                             .classification = size ? found : kMissingFile});
  }

  /// Returns whether it is intact.
  bool judge_record(bitcask::FileId file, const Live& live) {
    const auto place = bitcask::RecordLocation::unpack(live.place);
    const Bytes bytes = directory_.read(file, place.offset, place.length).value_or(Bytes{});
    const auto record =
        bitcask::decode_record(bytes, bitcask::place_mask(place.segment, place.offset));
    const bool intact = record && std::ranges::equal(record->key, live.key);
    if (intact && wanted_ != RecordsWanted::all) return true;
    std::string key;
    trace::append_escaped(key, live.key, "\\x");
    if (!intact) report_.damaged_keys.emplace_back(snowflk::as_text(live.key));
    if (!intact && report_.damaged_record.empty()) {
      report_.damaged_record = fmt::format("{} at offset {}: a value of key \"{:.60}\" is damaged",
                                           file_name(file), place.offset, key);
    }
    report_.records.push_back({.file = file,
                               .offset = place.offset,
                               .bytes = intact ? record->bytes : place.length,
                               .key = std::move(key),
                               .classification = intact ? kIntactBytes : kWrongBytes});
    return intact;
  }

  DataDirectory& directory_;
  RecordsWanted wanted_;
  bitcask::Keydir keys_{0, kShippedBounds.table_keys_max, entropy()};
  std::map<u64, std::vector<Live>> live_;  // by the number of their file
  SnapshotReport report_;
};

}  // namespace

SnapshotReport judge_snapshot(const bitcask::Manifest& manifest, DataDirectory& directory,
                              RecordsWanted wanted) {
  return SnapshotJudge{directory, wanted}.run(manifest);
}

}  // namespace snowflk::real
