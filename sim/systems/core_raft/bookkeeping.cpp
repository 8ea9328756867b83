#include "sim/systems/core_raft/bookkeeping.hpp"

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {
namespace {

Violation bookkeeping_violation(const StepView& view, const char* rule,
                                const std::string& false_belief) {
  return violation_of("true_beliefs",
                      fmt::format("node {} wrongly believes at {} that {}", view.node.value,
                                  text_of(view.at), false_belief),
                      rule);
}

/// A follower in the leader's term must durably have the entry at its match index.
Finding check_match_index(const StepView& view, const Host& peer) {
  const raft::Raft* raft = peer.running ? peer.replica().raft() : nullptr;
  if (raft == nullptr || raft->hard_state().current_term != view.term) return std::nullopt;
  if (peer.rolled_back || peer.wiped || peer.disk.counters().ignored_syncs != 0) {
    return view.skip("true_beliefs", SkipReason::damaged_disk);
  }
  view.mark_property_checked("true_beliefs");
  const LogIndex match = view.raft->progress(peer.id).match_index;
  const Term term = view.log->term_at(match);
  if (raft->log().contains(match, term) && peer.replica().durable_index() >= match) {
    return std::nullopt;
  }
  return bookkeeping_violation(
      view, "log", fmt::format("node {} has stored {}", peer.id.value, entry_text(match, term)));
}

Finding check_recorded_peer_versions(const World& world, const StepView& view) {
  for (const Host& peer : world.supervisor().hosts()) {
    const u16 recorded_version = view.state->versions().of(peer.id);
    if (recorded_version <= peer.newest_version) {
      continue;
    }
    return bookkeeping_violation(
        view, "version",
        fmt::format("node {} has run version {} of the protocol; the newest version that node has "
                    "run is {}",
                    peer.id.value, recorded_version, peer.newest_version));
  }
  return std::nullopt;
}

/// The node's file list must be accurate: it is used to reopen the store after a snapshot install
/// or a repair.
Finding check_file_listing(const StepView& view, const Disk& disk) {
  if (!view.state->disk_is_idle() || disk.counters().scripted_errors != 0) return std::nullopt;
  for (const auto& [file, size] : view.state->files()) {
    if (!disk.has(file)) {
      return bookkeeping_violation(view, "files",
                                   "it has " + file_name(file) + ", which is not on its disk");
    }
  }
  return std::nullopt;
}

/// A false disk-full report would alert operators and mislead peers.
bool falsely_reports_full_disk(const StepView& view, const Disk& disk) {
  if (view.state == nullptr || disk.counters().no_space + disk.counters().scripted_errors != 0) {
    return false;
  }
  return view.state->is_full() || (view.raft != nullptr && view.state->is_low_on_space());
}

}  // namespace

Finding check_bookkeeping(const World& world, const StepView& view) {
  if (falsely_reports_full_disk(view, world.host(view.node).disk)) {
    return bookkeeping_violation(view, "disk_full", "its disk is full");
  }
  if (view.raft == nullptr || !view.halt.empty()) return std::nullopt;
  const bool received_from_member = view.role == raft::Role::leader &&
                                    !view.received_frame.empty() &&
                                    view.raft->configuration().has(view.received_from);
  if (received_from_member) return check_match_index(view, world.host(view.received_from));
  if (view.state == nullptr || !is_sampled_for_probe(view, 16)) return std::nullopt;
  const Finding finding = check_recorded_peer_versions(world, view);
  return finding ? finding : check_file_listing(view, world.host(view.node).disk);
}

}  // namespace snowflk::sim
