// Reads a node's data directory without a lock, for inspect, backup and restore.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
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

template <class T>
using AdminResult = std::expected<T, AdminError>;

inline std::unexpected<AdminError> admin_error(AdminError::Kind kind, std::string message) {
  return std::unexpected{AdminError{kind, std::move(message)}};
}

class DataDirectory {
 public:
  /// Opens all files at once, so they stay readable even if a running node removes them. If there
  /// are more than the limit of open files allows, the others are opened for each read.
  static AdminResult<DataDirectory> open(const std::string& path);
  /// Also checks that the directory holds data of `type`. Null means the key-value store.
  static AdminResult<DataDirectory> open(const std::string& path, const AnyType* type);

  [[nodiscard]] const std::string& path() const { return path_; }
  /// Returns nothing if the file does not exist.
  [[nodiscard]] std::optional<u64> size_of(bitcask::FileId file) const;
  /// Reads a range of `file`. The result is short at end of file, and valid until the next read.
  std::expected<Bytes, bitcask::DiskError> read(bitcask::FileId file, u64 offset, u64 length);
  /// Calls visit(offset, bytes) for each chunk of a range. Stops and returns false if a read fails
  /// or `visit` returns false.
  template <class Visit>
  bool read_range(bitcask::FileId file, u64 offset, u64 end, Visit&& visit) {
    while (offset < end) {
      const auto bytes = read(file, offset, std::min<u64>(end - offset, bitcask::kReadBytesMax));
      if (!bytes || bytes->empty() || !visit(offset, *bytes)) return false;
      offset += bytes->size();
    }
    return true;
  }

  /// The first read that failed with a system error. Results obtained after it are unreliable and
  /// must not be reported as corruption.
  [[nodiscard]] const std::optional<AdminError>& failure() const { return failure_; }

  [[nodiscard]] std::vector<bitcask::FoundFile> files() const;
  bitcask::MetaChoice meta();
  /// Reads the members' directory ids. Returns nullopt if neither copy is intact.
  std::optional<bitcask::DirectoryIds> ids();
  /// The manifest that `meta` names. Returns nothing if it is corrupt or missing.
  std::optional<bitcask::Manifest> manifest(const bitcask::Meta& meta);
  /// The id of this directory, or 0 if it has none.
  u64 id();
  /// Runs the node's recovery without writing anything.
  bitcask::Recovery recover();

 private:
  struct File {
    Fd fd;  // closed if the open file limit was reached; read() then reopens the file
    u64 size = 0;
  };
  std::string path_;
  std::map<bitcask::FileId, File> files_;
  std::vector<std::byte> buffer_;
  std::optional<AdminError> failure_;
};

}  // namespace snowflk::real
