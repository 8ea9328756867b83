#include "sim/systems/full/check/storage/startup_space.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/bitcask/io/reserve.hpp"
#include "core/node/node.hpp"
#include "sim/systems/full/check/storage/manifest_files.hpp"

namespace snowflk::sim {
namespace {

bool is_leftover(bitcask::FileId file, const bitcask::Manifest& manifest) {
  if (file.kind == bitcask::FileKind::segment) {
    return std::ranges::count(manifest.segments, file.number, &bitcask::ManifestSegment::segment) ==
           0;
  }
  if (is_snapshot_file(file)) return !lists_snapshot_file(manifest, file);
  return file == bitcask::Reserve::kSpaceProbeFile;
}

}  // namespace

Finding check_space_for_startup(const StepView& view, const Disk& disk) {
  const node::Node& node = *view.state;
  const bitcask::Store& store = node.store();
  if (store.state() != bitcask::StoreState::opening || !store.lacks_space()) return std::nullopt;
  if (!node.disk_is_idle()) return std::nullopt;
  if (disk.counters().failed_unlinks != 0) {
    return view.skip("space_for_startup", SkipReason::disk_errors);
  }
  view.mark_property_checked("space_for_startup");
  for (const auto& [file, size] : node.files()) {
    if (!is_leftover(file, store.manifest())) continue;
    return violation_of(
        "space_for_startup",
        fmt::format("node {} waits for disk space to start, but keeps the unused file {} of {} "
                    "bytes (seen at {})",
                    view.node.value, file_name(file), size, text_of(view.at)));
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
