// Judges the snapshot of a data directory: its hints, and the records that they name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "real/admin/data_directory.hpp"

namespace snowflk::real {

struct SnapshotReport {
  struct Judged {
    bitcask::FileId file;
    u64 offset = 0;  // of a record
    u64 bytes = 0;
    u64 count = 0;      // the rows of a hint; the live records of another file
    std::string key{};  // of a record, with escapes
    bitcask::Classification classification{};
  };
  u64 keys = 0;
  std::vector<Judged> files;
  std::vector<Judged> records;
  std::vector<std::string> damaged_keys;  // of the records that were read and are damaged
  std::vector<std::string> marked_keys;   // with escapes. Their values were damaged, and are gone
  /// The first hint, and the first record, that is damaged, in a sentence; empty: none is.
  std::string damaged_hint;
  std::string damaged_record;

  bool is_outvoted = false;  // A majority of the members has another state.
  [[nodiscard]] bool needs_rebuild() const { return is_outvoted || !damaged_hint.empty(); }
  [[nodiscard]] bool values_are_intact() const {
    return damaged_record.empty() && marked_keys.empty();
  }
};

enum class RecordsWanted : u8 {
  none,     // no record is read
  damaged,  // all are read, and the damaged ones are listed
  all,
};

SnapshotReport judge_snapshot(const bitcask::Manifest& manifest, DataDirectory& directory,
                              RecordsWanted wanted);

}  // namespace snowflk::real
