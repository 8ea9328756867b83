// Removes the log and the snapshot of a node, to make room for the snapshot of another. The
// metadata stays, and with it the term and the vote.
//
// First the manifest gets the name kDroppedManifest. From then on a start refuses the directory,
// whatever else it holds. The other files go when that name is durable. So after a crash the node
// has all its data, or knows that it has dropped them.
#pragma once

#include <span>

#include "core/base/state.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::bitcask {

/// No manifest has this generation.
inline constexpr FileId kDroppedManifest{FileKind::manifest, 0};

/// A copyable value.
class DataDrop {
 public:
  void begin() { step_ = Step::waiting; }
  [[nodiscard]] bool active() const { return step_ != Step::idle; }
  /// Whether the operations under way are its own. If one of them fails, the node must stop.
  [[nodiscard]] bool owns_disk() const { return step_ > Step::waiting; }
  /// Takes the next step. Returns whether all is done. REQUIRES: active(); no disk operation is
  /// under way, and nothing else will issue one.
  bool go_on(std::span<const FoundFile> files, DiskRequests& disk);

 private:
  enum class Step : u8 { idle, waiting, renaming, removing };
  Step step_ = Step::idle;
  SNOWFLK_STATE(step_);
};

}  // namespace snowflk::bitcask
