// Builds a disk image with a given log and hard state, for scenarios to start nodes from. It runs a
// real `Store`, so the format has only one writer.
#pragma once

#include <span>
#include <vector>

#include "core/base/types.hpp"
#include "core/bitcask/format/store_options.hpp"
#include "core/bitcask/testing/memory_disk.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

struct ImageEntry {
  Term term;
  u8 kind = 0;  // entry kind; must not be 0
  WallTime time;
  Bytes payload;  // <= kBatchBytesMax
};

struct ImageLog {
  Term term;  // >= the term of each entry
  NodeId vote;
  LogIndex commit;                      // <= entries.size()
  std::span<const ImageEntry> entries;  // from index 1
};

struct ImageFile {
  FileId file;
  FileBytes bytes;
};

/// Returns the files of a data directory that holds `log`. REQUIRES: the fields of `log` and
/// `options` are in their documented ranges. `options.bootstrap` is ignored.
std::vector<ImageFile> make_image(const StoreOptions& options, const ImageLog& log);

}  // namespace snowflk::bitcask
