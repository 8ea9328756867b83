#include "sim/systems/full/check/storage/disk_rules.hpp"

#include <algorithm>

#include "sim/systems/full/check/storage/metadata.hpp"
#include "sim/systems/full/check/storage/patch_restores.hpp"
#include "sim/systems/full/check/storage/whole_snapshot.hpp"

namespace snowflk::sim {

Finding disk_rules(const Host& host, const node::Effects& effects, Judged& judged) {
  const auto takes_snapshot = [](const node::Event& event) {
    return std::get_if<node::SnapshotTaken>(std::get_if<node::NodeEvent>(&event)) != nullptr;
  };
  if (std::ranges::any_of(effects.events, takes_snapshot)) {
    if (Finding finding = whole_snapshot(host, judged)) return finding;
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    for (const auto check : {metadata_in_turn, id_stored_twice, patch_restores}) {
      if (Finding finding = check(host, op, judged)) return finding;
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
