#include "sim/checkers/convergence/certificate.hpp"

#include <algorithm>
#include <bit>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/checkers/convergence/quiescence.hpp"
#include "sim/checkers/convergence/rules.hpp"

namespace snowflk::sim {
namespace {

std::string format_damage(const DiskDamage& damage) {
  const bool affects_whole_disk = damage.kind == DamageKind::wiped ||
                                  damage.kind == DamageKind::rolled_back ||
                                  damage.kind == DamageKind::dropped;
  if (affects_whole_disk) return std::string{fault_phrase(damage.kind)};
  const std::string file = bitcask::file_name(damage.file);
  if (damage.kind == DamageKind::lost_file) {
    return fmt::format("{}: {}", file, fault_phrase(damage.kind));
  }
  return fmt::format("{} at byte {}: {}", file, damage.offset, fault_phrase(damage.kind));
}

/// Returns true if the node is participating and its log contains the entry.
bool participant_has_entry(const World& world, NodeId node, LogIndex entry, Term term) {
  if (!world.is_up(node) || !can_participate(world, node)) return false;
  const auto raft = world.raft(node);
  return raft && raft->log->contains(entry, term);
}

/// Whether any participating node can supply the entry.
bool any_participant_has_entry(const World& world, LogIndex entry, Term term) {
  for (u32 id = 1; id <= world.size(); ++id) {
    if (participant_has_entry(world, NodeId{id}, entry, term)) return true;
  }
  return false;
}

std::optional<std::string> why_invalid(const Certificate::Refusal& refusal, const World& world) {
  if (!convergence_rules_of(world).refuses(world, refusal.node)) {
    return fmt::format("n{} is listed as refusing to participate, but it participates",
                       refusal.node.value);
  }
  const RefusalCause cause = convergence_rules_of(world).refusal(world, refusal.node);
  if (refusal.reason != cause.reason) {
    return fmt::format(
        "n{} refuses to participate because of \"{}\", but the certificate says \"{}\"",
        refusal.node.value, cause.reason, refusal.reason);
  }
  if (refusal.damages.empty() && !cause.is_divergence) {
    return fmt::format("n{} reported corruption at a place where the simulator injected none: {}",
                       refusal.node.value, refusal.reason);
  }
  for (const DiskDamage& damage : refusal.damages) {
    if (std::ranges::find(cause.damages, damage) != cause.damages.end()) continue;
    return fmt::format("n{} refuses to participate, but not because of this damage: {}",
                       refusal.node.value, format_damages({&damage, 1}));
  }
  return std::nullopt;
}

/// Verifies the certificate's `entry`, `term` and `missing` against the committed log.
std::optional<std::string> why_entries_invalid(const Certificate& certificate, const World& world,
                                               const std::vector<CommittedEntry>& committed) {
  const Term last_term = committed.empty() ? Term{} : committed.back().term;
  if (certificate.entry.value != committed.size() || certificate.term != last_term) {
    return fmt::format("the newest committed entry is {} of term {}, not {} of term {}",
                       committed.size(), last_term.value, certificate.entry.value,
                       certificate.term.value);
  }
  if (certificate.missing > certificate.entry) {
    return fmt::format("entry {} was never committed", certificate.missing.value);
  }
  const bool none_missing = certificate.missing == LogIndex{};
  const LogIndex end = none_missing ? certificate.entry : certificate.missing;
  for (LogIndex entry{1}; entry <= end; entry = entry.next()) {
    const bool some_node_must_have_entry = entry != certificate.missing;
    if (any_participant_has_entry(world, entry, committed[entry.value - 1].term) ==
        some_node_must_have_entry) {
      continue;
    }
    return fmt::format(
        "committed entry {} is in the log of {} participating node, contrary to the certificate",
        entry.value, some_node_must_have_entry ? "no" : "a");
  }
  return std::nullopt;
}

std::string print_nodes(const std::vector<NodeId>& nodes) {
  if (nodes.empty()) return "nobody";
  std::vector<std::string> names;
  for (const NodeId node : nodes) names.push_back(fmt::format("n{}", node.value));
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

std::string format_damages(std::span<const DiskDamage> damages) {
  constexpr std::size_t kDamagesShownMax = 3;
  std::vector<std::string> phrases;
  for (const DiskDamage& damage : damages.first(std::min(damages.size(), kDamagesShownMax))) {
    phrases.push_back(format_damage(damage));
  }
  const std::size_t omitted_count = damages.size() - phrases.size();
  return fmt::format("{}{}", fmt::join(phrases, "; "),
                     omitted_count == 0 ? "" : fmt::format("; and {} more", omitted_count));
}

Certificate certify_quorum_loss(const World& world, const CommittedLog& committed) {
  Certificate certificate;
  certificate.nodes = world.size();
  if (!committed.entries().empty()) {
    certificate.entry = LogIndex{committed.entries().size()};
    certificate.term = committed.entries().back().term;
  }
  for (u32 id = 1; id <= world.size(); ++id) {
    const NodeId node{id};
    if (convergence_rules_of(world).refuses(world, node)) {
      const RefusalCause cause = convergence_rules_of(world).refusal(world, node);
      certificate.refusals.push_back(
          {.node = node, .reason = cause.reason, .damages = cause.damages});
    } else if (world.has_permanent_fault(node)) {
      certificate.permanently_faulty.push_back(
          {.node = node, .fault = world.host(node).permanent_fault});
    } else if (participant_has_entry(world, node, certificate.entry, certificate.term)) {
      certificate.holders.push_back(node);
    }
  }
  for (std::size_t at = 0; at < committed.entries().size(); ++at) {
    if (any_participant_has_entry(world, LogIndex{at + 1}, committed.entries()[at].term)) continue;
    certificate.missing = LogIndex{at + 1};
    break;
  }
  return certificate;
}

std::optional<std::string> why_invalid(const Certificate& certificate, const World& world,
                                       const CommittedLog& committed) {
  if (certificate.nodes != world.size()) {
    return fmt::format(
        "the certificate is for a cluster of a different size: {} nodes, expected {}",
        certificate.nodes, world.size());
  }
  NodeId previous_refusing_node;
  for (const Certificate::Refusal& refusal : certificate.refusals) {
    if (refusal.node <= previous_refusing_node) {
      return fmt::format("n{} is counted twice in the quorum-loss certificate", refusal.node.value);
    }
    previous_refusing_node = refusal.node;
    if (auto why = why_invalid(refusal, world)) return why;
  }
  NodeId previous_faulty_node;
  for (const FaultyNode& permanently_faulty : certificate.permanently_faulty) {
    const NodeId node = permanently_faulty.node;
    if (node <= previous_faulty_node) {
      return fmt::format("n{} is counted twice in the quorum-loss certificate", node.value);
    }
    previous_faulty_node = node;
    if (convergence_rules_of(world).refuses(world, node)) {
      return fmt::format(
          "n{} refuses to participate, so it must not also count as permanently faulty",
          node.value);
    }
    if (!world.has_permanent_fault(node) ||
        world.host(node).permanent_fault != permanently_faulty.fault) {
      return fmt::format("it is not true that n{} {}", node.value,
                         fault_phrase(permanently_faulty.fault));
    }
  }
  // The remaining nodes must not form a majority.
  u32 remaining_nodes = (1U << certificate.nodes) - 1;
  for (const auto& refusal : certificate.refusals) {
    remaining_nodes &= ~(1U << (refusal.node.value - 1));
  }
  for (const auto& permanently_faulty : certificate.permanently_faulty) {
    remaining_nodes &= ~(1U << (permanently_faulty.node.value - 1));
  }
  if (world.is_majority(remaining_nodes)) {
    return fmt::format("the other {} of {} nodes are a majority", std::popcount(remaining_nodes),
                       certificate.nodes);
  }
  if (auto why = why_entries_invalid(certificate, world, committed.entries())) return why;
  for (u32 id = 1; id <= world.size(); ++id) {
    const bool is_listed_holder =
        std::ranges::find(certificate.holders, NodeId{id}) != certificate.holders.end();
    if (is_listed_holder !=
        participant_has_entry(world, NodeId{id}, certificate.entry, certificate.term)) {
      return fmt::format("n{} {} entry {}, contrary to the certificate", id,
                         is_listed_holder ? "does not hold" : "holds", certificate.entry.value);
    }
  }
  return std::nullopt;
}

std::string print(const Certificate& certificate) {
  std::vector<std::string> refusals;
  for (const Certificate::Refusal& refusal : certificate.refusals) {
    refusals.push_back(fmt::format("n{} refuses: {} [{}]", refusal.node.value, refusal.reason,
                                   format_damages(refusal.damages)));
  }
  for (const FaultyNode& permanently_faulty : certificate.permanently_faulty) {
    refusals.push_back(fmt::format("n{} {}", permanently_faulty.node.value,
                                   fault_phrase(permanently_faulty.fault)));
  }
  std::string missing;
  if (certificate.missing != LogIndex{} && certificate.missing < certificate.entry) {
    missing = fmt::format(", and entry {} by nobody", certificate.missing.value);
  }
  const std::string holders_text =
      certificate.entry == LogIndex{}
          ? "nothing was committed"
          : fmt::format("entry {} of term {} is held by {}", certificate.entry.value,
                        certificate.term.value, print_nodes(certificate.holders));
  return fmt::format(
      "no majority is possible: {} of {} nodes {}; {}{}. {}", refusals.size(), certificate.nodes,
      certificate.permanently_faulty.empty() ? "refuse"
                                             : "refuse to participate or are permanently faulty",
      holders_text, missing, fmt::join(refusals, ". "));
}

}  // namespace snowflk::sim
