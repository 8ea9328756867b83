#include "sim/systems/full/check/storage/refusals.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/io/data_drop.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

using bitcask::FileKind;

/// Returns true if the recovery rule reports missing data, which may have been in any segment
/// before the reported one.
bool reports_missing_data(std::string_view rule) {
  namespace rules = bitcask::rules;
  constexpr std::array kRules{rules::kBatchOutOfSequence, rules::kHashChainBroken,
                              rules::kRetainedBatchMissing, rules::kLogGap,
                              rules::kCommittedEntryMissing};
  return std::ranges::find(kRules, rule) != kRules.end();
}

/// Returns true if `file` is the segment after `previous`. Segment numbers have gaps, because hint
/// files and merged files share the sequence.
bool is_next_segment(bitcask::FileId file, bitcask::FileId previous, const Disk& disk) {
  if (file.kind != FileKind::segment || previous.kind != FileKind::segment || file <= previous) {
    return false;
  }
  std::vector<bitcask::FoundFile> files;
  disk.list(files);
  return std::ranges::none_of(
      files, [&](const auto& listed) { return previous < listed.file && listed.file < file; });
}

/// A power loss during the first start can leave only one valid metadata file. If the manifest that
/// it names is the file `lost_file_id`, and a newer manifest exists, recovery mistakes the metadata
/// file for a stale copy (docs/build-on/FORMAT.md).
bool loss_makes_metadata_appear_stale(bitcask::FileId lost_file_id, const Disk& disk) {
  if (lost_file_id.kind != FileKind::manifest ||
      !disk.has({lost_file_id.kind, lost_file_id.number + 1})) {
    return false;
  }
  bitcask::MetaSlots slots;
  for (u64 number = 0; number < bitcask::kMetaFiles; ++number) {
    bitcask::read_meta_file(disk.bytes_at({FileKind::meta, number}, 0, bitcask::kMetaBytes), number,
                            slots);
  }
  return bitcask::choose_meta(slots).meta.manifest == lost_file_id.number &&
         std::ranges::any_of(slots.slots, [](const auto& file) { return !file[0] && !file[1]; });
}

/// Returns true if two one-time stale faults overlap the reported range, so a retry may fail too.
bool has_two_stale_read_faults(const bitcask::Corruption& corruption, const Disk& disk) {
  const auto overlaps = [&](const DiskDamage& damage) {
    return damage.kind == DamageKind::stale_once && damage.file == corruption.file &&
           damage.offset + damage.bytes > corruption.offset &&
           (corruption.bytes == 0 || damage.offset < corruption.offset + corruption.bytes);
  };
  return std::ranges::count_if(disk.damages(), overlaps) >= 2;
}

/// Returns true if `damage` can explain the reported corruption, or a metadata failure if that
/// report is null. Compares files rather than offsets, because a lost or misplaced batch header
/// changes how the rest of its segment is parsed.
bool damage_explains(const DiskDamage& damage, const bitcask::Corruption* corruption,
                     const Disk& disk) {
  if (damage.kind == DamageKind::wiped) return true;
  if (damage.kind == DamageKind::rolled_back) return corruption == nullptr;
  if (corruption == nullptr) {
    return damage.file.kind == FileKind::meta ||
           (damage.kind == DamageKind::lost_file &&
            loss_makes_metadata_appear_stale(damage.file, disk));
  }
  // A running node must retry a failed read, so one transient stale read does not justify a
  // refusal.
  const bool found_on_read = corruption->rule == bitcask::rules::kReadBackMismatch;
  if (found_on_read && damage.kind == DamageKind::stale_once &&
      !has_two_stale_read_faults(*corruption, disk)) {
    return false;
  }
  if (damage.file == corruption->file) return true;
  if (damage.kind == DamageKind::lost_file && damage.file == bitcask::kDroppedManifest) {
    // Dropping data renames the manifest, so the lost file may be the reported manifest.
    return corruption->rule == bitcask::rules::kManifestLost && !disk.has(corruption->file);
  }
  if (corruption->rule == bitcask::rules::kDurableBatchLost &&
      is_next_segment(damage.file, corruption->file, disk)) {
    return true;  // The loss is reported at the end of the preceding segment.
  }
  return reports_missing_data(corruption->rule) && damage.file.kind == FileKind::segment &&
         damage.file.number < corruption->file.number;
}

/// A sole voter must keep serving its other keys when a value outside the
/// log is corrupt. Returns true if it refuses instead.
bool refuses_due_to_one_corrupt_value(const node::Node& node) {
  if (!node.members().is_only_voter(node.options().self)) return false;
  const bitcask::DamageScan* damage_scan = node.store().damage_scan();
  return damage_scan != nullptr && damage_scan->log_is_intact &&
         !damage_scan->corruption_is_in_log && node.store().corruption()->bytes != 0;
}

/// The pre-repair scan deletes merged files that no snapshot lists yet. Returns the scan's result
/// if it deleted the file that the node reported as corrupt, otherwise null.
const bitcask::DamageScan* scan_after_file_removal(const Host& host) {
  const bitcask::Store& store = full_node(host).store();
  const bitcask::Corruption* corruption = store.corruption();
  const bool is_removed =
      corruption != nullptr && corruption->rule == bitcask::rules::kReadBackMismatch &&
      corruption->file.kind == FileKind::merged && !host.disk.has(corruption->file);
  return is_removed ? store.damage_scan() : nullptr;
}

Finding check_refusal(const World& world, NodeId node) {
  if (!refuses(world, node) || !damage_explaining_refusal(world, node).empty()) return std::nullopt;
  // With an intact log the node restarts soon; if not, the convergence check fails.
  const bitcask::DamageScan* damage_scan = scan_after_file_removal(world.host(node));
  if (damage_scan != nullptr && damage_scan->log_is_intact) return std::nullopt;
  const bitcask::Corruption* corruption = full_node(world, node).store().corruption();
  return violation_of(
      "refusal_without_rot",
      fmt::format("node {} reported corruption at a place where the simulator injected none: "
                  "{} (seen at {})",
                  node.value, refusal_reason(world, node), text_of(Instant{world.now().value})),
      std::string{corruption == nullptr ? "metadata" : corruption->rule});
}

}  // namespace

bool refuses(const World& world, NodeId node) {
  const Host& host = world.host(node);
  // The cluster has a different data directory on record for this node.
  const bool has_unknown_directory =
      host.may_have_other_directory() && host.node->phase() == node::Phase::waiting;
  const bool is_repaired = host.may_have_seen_healed_faults ||
                           full_node(host).store().installed();  // The damaged files may be gone.
  const bool found_corruption = host.node->phase() == node::Phase::refusing && !is_repaired;
  return host.rejected_directory || has_unknown_directory || found_corruption;
}

std::string refusal_reason(const World& world, NodeId node) {
  if (full_node(world, node).phase() == node::Phase::waiting) return "its data directory is new";
  const std::string_view reason = full_node(world, node).refusing_reason();
  return reason.empty() ? full_node(world, node).store().reason() : std::string{reason};
}

std::vector<DiskDamage> damage_explaining_refusal(const World& world, NodeId node) {
  const Host& host = world.host(node);
  const bitcask::Corruption* corruption = full_node(host).store().corruption();
  if (corruption != nullptr && corruption->rule == bitcask::rules::kDataDropped) {
    return {DiskDamage{.kind = DamageKind::dropped, .file = corruption->file}};
  }
  if (refuses_due_to_one_corrupt_value(full_node(host))) return {};
  std::vector<DiskDamage> damages = host.disk.damages();
  const bitcask::DamageScan* damage_scan = scan_after_file_removal(host);
  std::erase_if(damages, [&](const DiskDamage& damage) {
    if (damage_scan != nullptr && !damage_scan->log_is_intact &&
        damage.file.kind == FileKind::segment) {
      return false;
    }
    const bool caused_id_loss =
        host.lost_directory_id && corruption == nullptr && damage.file.kind == FileKind::ids;
    return !caused_id_loss && !damage_explains(damage, corruption, host.disk);
  });
  return damages;
}

bool diverges_from_majority(const World& world, NodeId node) {
  const bitcask::Corruption* corruption = full_node(world, node).store().corruption();
  return corruption != nullptr && corruption->rule == bitcask::rules::kStateDiffers;
}

Finding check_failed_read_is_explained(const World& world, const StepView& view) {
  if (!has_event<bitcask::CorruptionFound>(view.events) || !world.is_up(view.node)) {
    return std::nullopt;
  }
  const bitcask::Corruption* corruption = full_node(world, view.node).store().corruption();
  if (corruption == nullptr || corruption->rule != bitcask::rules::kReadBackMismatch) {
    return std::nullopt;
  }
  return check_refusal(world, view.node);
}

Finding find_unexplained_refusal(const World& world, bool states_may_differ) {
  for (const NodeId node : world.nodes()) {
    if (!refuses(world, node) || (diverges_from_majority(world, node) && states_may_differ)) {
      continue;
    }
    if (Finding finding = check_refusal(world, node)) return finding;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
