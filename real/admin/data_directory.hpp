// Reads a node's data directory without a lock, for inspect, backup and restore.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/recovery/recovery.hpp"
#include "real/os/fd.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::real {

struct AdminError {
  enum Kind : u8 { bad_argument, io, corruption };
  Kind kind = io;
  std::string message;
};

class DataDirectory {
 public:
  /// Opens all files at once, so they stay readable even if a running node removes them. If there
  /// are more than the limit of open files allows, the others are opened for each read.
  static std::expected<DataDirectory, AdminError> open(const std::string& path);
  /// Also checks that the directory holds data of `type`. Null means the key-value store.
  static std::expected<DataDirectory, AdminError> open(const std::string& path,
                                                       const AnyType* type);

  [[nodiscard]] const std::string& path() const { return path_; }
  /// Nothing: there is no such file.
  [[nodiscard]] std::optional<u64> size_of(bitcask::FileId file) const;
  /// Fewer bytes if the file ends. Borrowed until the next read.
  std::expected<Bytes, bitcask::DiskError> read(bitcask::FileId file, u64 offset, u64 length);
  /// Calls take(offset, bytes) for a range, piece by piece, while it returns true. False: the range
  /// was not taken whole.
  template <class Take>
  bool read_range(bitcask::FileId file, u64 offset, u64 end, Take&& take) {
    while (offset < end) {
      const auto bytes = read(file, offset, std::min<u64>(end - offset, bitcask::kReadBytesMax));
      if (!bytes || bytes->empty() || !take(offset, *bytes)) return false;
      offset += bytes->size();
    }
    return true;
  }

  /// The first read that failed with a system error. Conclusions since then may be wrong, so they
  /// must not be reported as damage.
  [[nodiscard]] const std::optional<AdminError>& failure() const { return failure_; }

  bitcask::MetaChoice meta();
  /// Nothing: no file with ids is intact.
  std::optional<bitcask::DirectoryIds> ids();
  /// The manifest that `meta` names. Nothing: it is damaged or missing.
  std::optional<bitcask::Manifest> manifest(const bitcask::Meta& meta);
  /// The id of this directory; 0: it has none.
  u64 id();
  /// What a start would find.
  bitcask::Recovery recover();

 private:
  struct File {
    Fd fd;  // may be closed
    u64 size = 0;
  };
  std::string path_;
  std::map<bitcask::FileId, File> files_;
  std::vector<std::byte> buffer_;
  std::optional<AdminError> failure_;
};

}  // namespace snowflk::real
