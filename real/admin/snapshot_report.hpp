// Checks the snapshot of a data directory: its hints, and the records that they name.
#pragma once

#include <string>
#include <vector>

#include "real/admin/data_directory.hpp"

namespace snowflk::real {

struct SnapshotReport {
  struct Item {
    bitcask::FileId file;
    u64 offset = 0;  // of a record
    u64 bytes = 0;
    u64 count = 0;      // the rows of a hint; the live records of another file
    std::string key{};  // of a record, with escapes
    bitcask::Classification classification{};
  };
  u64 keys = 0;
  std::vector<Item> files;
  std::vector<Item> records;
  std::vector<std::string> corrupt_keys;  // of the records that were read and are corrupt
  std::vector<std::string> marked_keys;   // with escapes. Their values were corrupt, and are gone
  /// Error messages for the first corrupt hint and record. Empty if there is none.
  std::string hint_error;
  std::string record_error;

  bool has_diverged = false;  // A majority of the members has a different state.
  [[nodiscard]] bool needs_rebuild() const { return has_diverged || !hint_error.empty(); }
  [[nodiscard]] bool values_are_intact() const {
    return record_error.empty() && marked_keys.empty();
  }
};

enum class RecordFilter : u8 {
  none,     // no record is read
  corrupt,  // all are read, and the corrupt ones are listed
  all,
};

SnapshotReport check_snapshot(const bitcask::Manifest& manifest, DataDirectory& directory,
                              RecordFilter filter);

}  // namespace snowflk::real
