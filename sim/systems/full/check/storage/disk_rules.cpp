#include "sim/systems/full/check/storage/disk_rules.hpp"

#include "sim/systems/full/check/storage/metadata.hpp"
#include "sim/systems/full/check/storage/repair_writes.hpp"
#include "sim/systems/full/check/storage/snapshot_completeness.hpp"

namespace snowflk::sim {

Finding check_disk_rules(const Host& host, const node::Effects& effects,
                         CheckedProperties& checked) {
  if (has_event<node::SnapshotTaken>(effects.events)) {
    if (Finding finding = check_snapshot_complete(host, checked)) return finding;
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    for (const auto check : {check_metadata_write_order, check_repair_write}) {
      if (Finding finding = check(host, op, checked)) return finding;
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
