#include "core/bitcask/io/data_drop.hpp"

#include "core/base/assert.hpp"

namespace snowflk::bitcask {

bool DataDrop::go_on(std::span<const FoundFile> files, DiskRequests& disk) {
  SNOWFLK_ASSERT(active());
  if (step_ == Step::removing) {
    step_ = Step::idle;
    return true;
  }
  step_ = step_ == Step::waiting ? Step::renaming : Step::removing;
  for (const auto& [file, size] : files) {
    // All manifests: the metadata may have named the next one a moment ago.
    if (step_ == Step::renaming && file.kind == FileKind::manifest && file != kDroppedManifest) {
      disk.issue(Lane::background, Rename{.from = file, .to = kDroppedManifest});
    }
    if (step_ == Step::removing && is_numbered(file.kind)) {
      disk.issue(Lane::background, Unlink{.file = file});
    }
  }
  // Also if there was nothing to rename: a start may have found a name that is not durable.
  disk.issue(Lane::background, SyncDirectory{});
  return false;
}

}  // namespace snowflk::bitcask
