// Reads small ranges of a directory's files through memory maps, without a system call for each.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "real/disk/file_table.hpp"

namespace snowflk::real {

/// For one thread. The files must keep their sizes.
class MappedFiles {
 public:
  MappedFiles() = default;
  MappedFiles(const MappedFiles&) = delete;
  MappedFiles& operator=(const MappedFiles&) = delete;
  ~MappedFiles();

  /// The bytes, up to the end of the file; borrowed until forget(). Nothing: they cannot be mapped
  /// or loaded, and the caller reads them in the usual way.
  std::optional<Bytes> read(const bitcask::DiskRead& read, FileTable& files);
  /// A file that is removed keeps its space while it is mapped.
  void forget(bitcask::FileId file);

 private:
  struct Mapping {
    MutableBytes bytes{};        // empty: the file cannot be mapped
    std::vector<bool> loaded{};  // by page
  };
  static Mapping map(const Fd* file);

  std::map<bitcask::FileId, Mapping> mappings_;
};

}  // namespace snowflk::real
