// The options of a store.
#pragma once

#include <optional>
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
  /// The members of the cluster, ascending. A directory that was made for other members is refused.
  /// Empty: not known, as when a tool only inspects the directory.
  std::vector<NodeId> members;
  /// A multiple of kBlockBytes in [kSegmentBytesMin, kSegmentBytesMax]. A batch that needs more
  /// gets a larger segment.
  u64 segment_bytes = 64ULL << 20;
  /// The payload of a batch; <= segment_bytes / 4, <= kBatchBytesMax. A larger entry gets its own
  /// batch.
  u64 batch_bytes_max = 4ULL << 20;
  u64 cache_bytes = 64ULL << 20;  // for the payloads of recent entries
  u64 entropy = 0;                // salts the checksums of this incarnation's segments
  bool bootstrap = false;         // an empty directory may be initialised
  bool has_ids = true;            // a new directory gets an id (directory_ids.hpp)
  u16 meta_format = kMetaFormat;  // the newest that is understood (meta.hpp)
  u64 first_number = 1;           // of new files; smaller numbers may have been in use
  BatchId synced = {};            // Store::synced() of an earlier store of this process
  NodeBounds bounds = {};
  bool segment_per_entry = false;  // With this, the log can be cut after any entry.
  /// The id of the directory, for the records of LOG_END (log_end.hpp). Without one, that file is
  /// neither read nor written.
  std::optional<u64> directory{};
};

}  // namespace snowflk::bitcask
