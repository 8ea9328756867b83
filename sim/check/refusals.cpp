#include "sim/check/refusals.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/world/tampering.hpp"

namespace snowflk::sim {
namespace {

using bitcask::FileKind;

/// Whether the rule reports that something is missing. It may have been in any segment before the
/// named one.
bool misses_something(std::string_view rule) {
  namespace rules = bitcask::rules;
  constexpr std::array kRules{rules::kSequence, rules::kChain, rules::kKeptMissing, rules::kGap,
                              rules::kCommitFloor};
  return std::ranges::find(kRules, rule) != kRules.end();
}

/// Hints and merged files take numbers between those of segments.
bool is_next_segment(bitcask::FileId file, bitcask::FileId of, const Disk& disk) {
  if (file.kind != FileKind::segment || of.kind != FileKind::segment || file <= of) return false;
  std::vector<bitcask::FoundFile> files;
  disk.list(files);
  return std::ranges::none_of(files,
                              [&](const auto& one) { return of < one.file && one.file < file; });
}

/// Whether the harm can explain why a node refuses: because of what it found at `rot` or, if that
/// is null, because of its metadata. Compares files, not bytes: if a header is lost, or lies where
/// another batch was, the rest of its segment is read differently.
bool explains(const Harm& harm, const bitcask::Rot* rot, const Disk& disk) {
  if (harm.kind == HarmKind::wiped) return true;
  if (harm.kind == HarmKind::rolled_back) return rot == nullptr;
  if (rot == nullptr) return harm.file.kind == FileKind::meta;
  // A stale page is stale only once, and a running node reads it again.
  const bool served = rot->rule == bitcask::rules::kReadBack;
  if (served && harm.kind == HarmKind::stale_once) return false;
  if (harm.file == rot->file) return true;
  if (rot->rule == bitcask::rules::kWitnessedLost && is_next_segment(harm.file, rot->file, disk)) {
    return true;  // The loss shows at the end of the segment before it.
  }
  return misses_something(rot->rule) && harm.file.kind == FileKind::segment &&
         harm.file.number < rot->file.number;
}

/// From minor 5 on, a single node serves all other keys if a value outside its log is damaged.
bool stops_for_a_value(const node::Node& node) {
  if (node.options().voters.size() > 1 || node.options().version < 5) return false;
  const bitcask::Survey* survey = node.store().survey();
  return survey != nullptr && survey->log_is_intact && !survey->rot_is_in_log &&
         node.store().rot()->bytes != 0;
}

std::string phrase(const Harm& harm) {
  const bool of_all = harm.kind == HarmKind::wiped || harm.kind == HarmKind::rolled_back ||
                      harm.kind == HarmKind::dropped;
  if (of_all) return std::string{phrase_of(harm.kind)};
  const std::string file = bitcask::file_name(harm.file);
  if (harm.kind == HarmKind::lost_file) return fmt::format("{}: {}", file, phrase_of(harm.kind));
  return fmt::format("{} at byte {}: {}", file, harm.offset, phrase_of(harm.kind));
}

}  // namespace

bool refuses(const World& world, NodeId node) {
  const Seat& seat = world.seat(node);
  // The cluster knows another directory of this node.
  const bool stranger =
      (seat.wiped || seat.rolled_back) && seat.node.phase() == node::Phase::waiting;
  const bool is_over =
      seat.mended || seat.node.store().installed();  // The damaged files may be gone.
  const bool found_rot = seat.node.phase() == node::Phase::refusing && !is_over;
  return seat.given_up || stranger || found_rot;
}

std::string refusal_reason(const World& world, NodeId node) {
  if (world.node(node).phase() == node::Phase::waiting) return "its directory is a new one";
  const std::string_view reason = world.node(node).refusing_reason();
  return reason.empty() ? world.node(node).store().reason() : std::string{reason};
}

std::vector<Harm> excuses(const World& world, NodeId node) {
  const Seat& seat = world.seat(node);
  const bitcask::Rot* rot = seat.node.store().rot();
  if (rot != nullptr && rot->rule == bitcask::rules::kDropped) {
    return {Harm{.kind = HarmKind::dropped, .file = rot->file}};
  }
  if (stops_for_a_value(seat.node)) return {};
  std::vector<Harm> harms = seat.disk.harms();
  std::erase_if(harms, [&](const Harm& harm) { return !explains(harm, rot, seat.disk); });
  return harms;
}

Finding unexcused_refusal(const World& world) {
  for (u32 id = 1; id <= world.size(); ++id) {
    if (!refuses(world, NodeId{id}) || !excuses(world, NodeId{id}).empty()) continue;
    const bitcask::Rot* rot = world.node(NodeId{id}).store().rot();
    const bool is_outvoted = rot != nullptr && rot->rule == bitcask::rules::kStateDiffers;
    if (is_outvoted && any_has_diverged(world)) continue;
    return Violation{
        .property = "refusal_without_rot",
        .kind = ViolationKind::liveness,
        .sentence = fmt::format(
            "node {} refuses to take part, though nothing on its disk was damaged there: "
            "{} (seen at {})",
            id, refusal_reason(world, NodeId{id}), text_of(Instant{world.now().value})),
        .rule = std::string{rot == nullptr ? "metadata" : rot->rule}};
  }
  return std::nullopt;
}

std::string phrase_harms(std::span<const Harm> harms) {
  constexpr std::size_t kShown = 3;
  std::vector<std::string> phrases;
  for (const Harm& harm : harms.first(std::min(harms.size(), kShown))) {
    phrases.push_back(phrase(harm));
  }
  const std::size_t more = harms.size() - phrases.size();
  return fmt::format("{}{}", fmt::join(phrases, "; "),
                     more == 0 ? "" : fmt::format("; and {} more", more));
}

}  // namespace snowflk::sim
