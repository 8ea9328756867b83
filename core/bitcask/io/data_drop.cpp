#include "core/bitcask/io/data_drop.hpp"

#include "core/base/assert.hpp"

namespace snowflk::bitcask {

bool DataDiscarder::make_progress(std::span<const FoundFile> files, DiskRequests& disk) {
  SNOWFLK_ASSERT(active());
  if (step_ == DropPhase::removing) {
    step_ = DropPhase::idle;
    return true;
  }
  step_ = step_ == DropPhase::waiting ? DropPhase::renaming : DropPhase::removing;
  for (const auto& [file, size] : files) {
    // Rename every manifest, because the metadata may just have switched to a newer one.
    if (step_ == DropPhase::renaming && file.kind == FileKind::manifest &&
        file != kDroppedManifest) {
      disk.issue(Lane::background, Rename{.from = file, .to = kDroppedManifest});
    }
    if (step_ == DropPhase::removing && uses_shared_file_numbers(file.kind)) {
      disk.issue(Lane::background, Unlink{.file = file});
    }
  }
  // Sync even if nothing was renamed: a rename from before a restart may not be durable yet.
  disk.issue(Lane::background, SyncDirectory{});
  return false;
}

}  // namespace snowflk::bitcask
