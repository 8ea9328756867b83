// Deletes a node's log and snapshot to free space for the leader's snapshot. The metadata, which
// holds the term and vote, is kept.
//
// The manifest is first renamed to `kDroppedManifest`, which makes recovery treat the directory as
// damaged. The other files are deleted once the rename is durable. After a crash, the node
// therefore either has all its data or knows that it dropped it.
#pragma once

#include <span>

#include "core/base/state.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

/// Marks a directory whose data was dropped. Real manifests start at generation 1.
inline constexpr FileId kDroppedManifest{FileKind::manifest, 0};

class DataDiscarder {
 public:
  void begin() { step_ = DropPhase::waiting; }
  [[nodiscard]] bool active() const { return step_ != DropPhase::idle; }
  /// Whether this object issued the disk operations in flight. The node must stop if one fails.
  [[nodiscard]] bool owns_pending_disk_operations() const { return step_ > DropPhase::waiting; }
  /// Starts the next phase. Returns true when finished. REQUIRES: active(); no disk operation is in
  /// flight, and no other component will issue one.
  bool make_progress(std::span<const FoundFile> files, DiskRequests& disk);

 private:
  enum class DropPhase : u8 { idle, waiting, renaming, removing };
  DropPhase step_ = DropPhase::idle;
  SNOWFLK_STATE(step_);
};

}  // namespace snowflk::bitcask
