#pragma once

#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/manifest.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/io/layout.hpp"

namespace snowflk::bitcask {

struct StoreOptions {
  ClusterId cluster;
  NodeId node;
  /// The initial members, ascending. Opening fails if the directory was created for different ones.
  /// Empty skips the check, as for inspection tools.
  std::vector<NodeId> members;
  /// A multiple of kBlockBytes in [kSegmentBytesMin, kSegmentBytesMax]. A batch that needs more
  /// gets a larger segment.
  u64 segment_bytes = 64ULL << 20;
  /// Maximum payload per batch; at most `segment_bytes` / 4 and `kBatchBytesMax`. A larger entry
  /// gets its own batch.
  u64 batch_bytes_max = 4ULL << 20;
  u64 cache_bytes = 64ULL << 20;   // capacity of the cache of recent entries
  u64 entropy = 0;                 // salts the checksums of this incarnation's segments
  bool bootstrap = false;          // an empty directory may be initialised
  u16 first_format = 0;            // format version of a new directory
  u16 meta_format = kMetaFormat;   // newest format version to accept (meta.hpp)
  u64 first_free_file_number = 1;  // lowest file number that is safe to allocate
  BatchId synced = {};             // when reopening: the previous Store::synced()
  NodeBounds bounds = {};
  bool segment_per_entry = false;  // lets the log be compacted at any index
  u64 directory = 0;  // the id of the directory, for the records of LOG_END (log_end.hpp)
};

}  // namespace snowflk::bitcask
