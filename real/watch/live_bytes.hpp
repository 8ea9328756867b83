// Counts the live and the dead bytes of a node, by walking its keydir in short steps.
#pragma once

#include <map>

#include "core/node/node.hpp"

namespace snowflk::real {

struct SpaceUse {
  u64 live = 0;  // of the records that hold the present values
  u64 dead = 0;  // the rest of the files that can be merged
};

class LiveBytes {
 public:
  /// Walks on for about 100 microseconds, unless nothing has changed.
  void walk(const node::Node& node);
  /// As the last whole walk has found it.
  [[nodiscard]] SpaceUse use() const { return use_; }

 private:
  void finish(const bitcask::Manifest& manifest);

  std::pair<LogIndex, u64> begun_at_{};  // the applied index, and the generation of the manifest
  u64 next_file_ = 0;                    // Files from this number on are newer than the walk.
  std::size_t table_ = 0;
  std::map<u64, u64> live_;  // by file
  SpaceUse use_;
};

}  // namespace snowflk::real
