#include "sim/scenario/coverage/ledger.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/trace/json.hpp"

namespace snowflk::sim::scenario {
namespace {

using Phases = std::bitset<kProtocolPhaseCount>;

void set_phase(Phases& phases, ProtocolPhase phase) {
  phases[static_cast<std::size_t>(phase)] = true;
}

bool is_rotating_files(const World& world, NodeId id) {
  const auto is_directory_op = [](const DiskTask& task) {
    return task.action != DiskActionKind::write && task.action != DiskActionKind::sync;
  };
  return !world.host(id).disk.tasks(bitcask::Lane::background).empty() ||
         std::ranges::any_of(world.host(id).disk.tasks(bitcask::Lane::log), is_directory_op);
}

Phases phases_of(const World& world, NodeId id) {
  Phases phases;
  const NodeId leader = world.leader();
  if (leader.nobody()) set_phase(phases, ProtocolPhase::election);
  if (!world.is_up(id)) return phases;
  const Host& host = world.host(id);
  if (host.node->phase() == node::Phase::booting) set_phase(phases, ProtocolPhase::recovery);
  if (!world.host(id).disk.tasks(bitcask::Lane::log).empty()) {
    set_phase(phases, ProtocolPhase::durability);
  }
  if (is_rotating_files(world, id)) set_phase(phases, ProtocolPhase::rotation);
  const NodeActivity activity = host.description().activity();
  if (activity.snapshotting) set_phase(phases, ProtocolPhase::snapshot);
  if (activity.merging) set_phase(phases, ProtocolPhase::merge);
  if (activity.installing) set_phase(phases, ProtocolPhase::install);
  if (activity.repairing) set_phase(phases, ProtocolPhase::repair);
  const auto raft = host.replica().view();
  if (!raft) return phases;
  const raft::Role role = raft->role;
  if (role != raft::Role::follower && role != raft::Role::leader) {
    set_phase(phases, ProtocolPhase::election);
  }
  if (role == raft::Role::leader && raft->log->last_index() > raft->commit) {
    set_phase(phases, ProtocolPhase::replication);
  }
  const LogIndex committed = leader.nobody() ? LogIndex{} : world.raft(leader)->commit;
  if (raft->commit < committed) set_phase(phases, ProtocolPhase::commit);
  if (host.replica().applied_index() < raft->commit) set_phase(phases, ProtocolPhase::apply);
  return phases;
}

/// Returns true if this fault class hits this phase often enough for coverage to require the pair:
/// - During recovery or repair, a node does not run Raft and sends no datagrams.
/// - Only a follower is rolled back, and only while all nodes follow one leader.
/// - A divergence is injected only into a node that runs Raft and is not merging.
/// - A forced leader change needs an uncommitted entry and a write error needs a write, so neither
///   hits an idle node.
/// - Lost votes are so rare that they are expected only during elections.
bool is_fault_expected_in_phase(std::string_view fault, ProtocolPhase phase) {
  const bool is_network_fault = fault == "loss" || fault == "duplicate" || fault == "flip" ||
                                fault == "queue" || fault == "straggler" || fault == "late_reply" ||
                                fault == "forged";
  const bool has_raft = phase != ProtocolPhase::recovery && phase != ProtocolPhase::repair;
  if (is_network_fault) return has_raft;
  if (fault == "roll_back") {
    return has_raft && phase != ProtocolPhase::election && phase != ProtocolPhase::replication;
  }
  if (fault == "diverge") return has_raft && phase != ProtocolPhase::merge;
  if (fault == "leader_change") return phase != ProtocolPhase::rest;
  if (fault == "lost_vote") return phase == ProtocolPhase::election;
  const bool is_write_fault = fault == "write_error" || fault == "sync_error" ||
                              fault == "short_write" || fault == "writeback" || fault == "no_space";
  return !is_write_fault || phase != ProtocolPhase::rest;
}

/// Returns false for faults outside the fault model, which ordinary swarms never inject.
bool is_generated_by_default(std::string_view fault) {
  return fault != "garbage" && fault != "lying_sync";
}

template <class Visit>
void for_each_expected_fault_phase(Visit visit) {
  for (std::size_t fault = 0; fault < kFaultCounterCount; ++fault) {
    if (!is_generated_by_default(fault_counter_name(fault))) continue;
    for (std::size_t phase = 0; phase < kProtocolPhaseCount; ++phase) {
      if (is_fault_expected_in_phase(fault_counter_name(fault),
                                     static_cast<ProtocolPhase>(phase))) {
        visit(fault, phase);
      }
    }
  }
}

}  // namespace

void FaultCoverageCounts::add(const FaultCoverageCounts& other) {
  for (std::size_t fault = 0; fault < kFaultCounterCount; ++fault) {
    for (std::size_t phase = 0; phase < kProtocolPhaseCount; ++phase) {
      hits_by_fault_and_phase[fault][phase] += other.hits_by_fault_and_phase[fault][phase];
    }
  }
  SNOWFLK_ASSERT(point_outcomes.size() == other.point_outcomes.size());
  for (std::size_t at = 0; at < point_outcomes.size(); ++at) {
    point_outcomes[at] = static_cast<u8>(point_outcomes[at] | other.point_outcomes[at]);
  }
}

// A fault is attributed to the phases just before it, because a crashed node has no phase.
void FaultCoverageCollector::event(const World& world, const StepRecord& record) {
  track_pending_reads(world, record);
  FaultCounts new_faults{};
  count_fault(record.what, new_faults);
  FaultCounts current_counters{};
  add_counters(world, current_counters);
  for (std::size_t at = 0; at < kFaultCounterCount; ++at) {
    new_faults[at] += current_counters[at] - previous_counters_[at];
  }
  previous_counters_ = current_counters;
  if (new_faults != FaultCounts{}) add(new_faults, record.node);
  phases_by_node_.resize(world.size() + 1);
  if (record.node.nobody()) return;
  phases_by_node_[record.node.value] = phases_of(world, record.node);
}

void FaultCoverageCollector::add(const FaultCounts& new_faults, NodeId target) {
  Phases phases{};
  for (u32 id = 1; id < phases_by_node_.size(); ++id) {
    if (target.nobody() || target.value == id) phases |= phases_by_node_[id];
  }
  if (std::ranges::count(read_pending_, true) != 0) set_phase(phases, ProtocolPhase::reads);
  if (phases.none()) set_phase(phases, ProtocolPhase::rest);
  for (std::size_t fault = 0; fault < kFaultCounterCount; ++fault) {
    for (std::size_t phase = 0; phase < kProtocolPhaseCount; ++phase) {
      if (phases[phase]) counts_.hits_by_fault_and_phase[fault][phase] += new_faults[fault];
    }
  }
}

void FaultCoverageCollector::track_pending_reads(const World& world, const StepRecord& record) {
  const auto set_read_pending = [&](u32 client, bool reads) {
    if (client >= read_pending_.size()) read_pending_.resize(client + 1);
    read_pending_[client] = reads;
  };
  if (const auto* invoked = std::get_if<Invoked>(&record.what)) {
    const History& history = world.history();
    const std::string_view verb = history.word(history.operation(invoked->operation), 0);
    const kv::CommandSpec* const command =
        kv::service_of(world.options().type).commands().find(as_bytes(verb));
    set_read_pending(invoked->client, command != nullptr && (command->flags & kv::kReadOnly) != 0);
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    set_read_pending(returned->client, false);
  }
}

std::vector<std::string> coverage_gaps(const FaultCoverageCounts& counts) {
  std::vector<std::string> gaps;
  for_each_expected_fault_phase([&](std::size_t fault, std::size_t phase) {
    if (counts.hits_by_fault_and_phase[fault][phase] != 0) return;
    gaps.push_back(fmt::format("{} x {}", fault_counter_name(fault),
                               name_of(static_cast<ProtocolPhase>(phase))));
  });
  std::ranges::move(missing_outcomes(counts.point_outcomes), std::back_inserter(gaps));
  return gaps;
}

std::size_t expected_fault_phase_count() {
  std::size_t count = 0;
  for_each_expected_fault_phase([&](std::size_t, std::size_t) { count += 1; });
  return count;
}

std::vector<std::string> coverage_case_names() { return coverage_gaps(FaultCoverageCounts{}); }

std::vector<u64> coverage_case_counts(const FaultCoverageCounts& counts) {
  std::vector<u64> case_counts;
  for_each_expected_fault_phase([&](std::size_t fault, std::size_t phase) {
    case_counts.push_back(counts.hits_by_fault_and_phase[fault][phase]);
  });
  for (const u8 outcomes : counts.point_outcomes) {
    for (const u8 outcome_bit : kOutcomeBits) {
      case_counts.push_back((outcomes & outcome_bit) != 0 ? 1 : 0);
    }
  }
  return case_counts;
}

std::string fault_coverage_json(const FaultCoverageCounts& counts, u64 seeds) {
  std::string out;
  trace::JsonWriter json{out};
  json.begin_object().member("seeds", seeds).key("pairs").begin_object();
  for (std::size_t fault = 0; fault < kFaultCounterCount; ++fault) {
    json.key(fault_counter_name(fault)).begin_object();
    for (std::size_t phase = 0; phase < kProtocolPhaseCount; ++phase) {
      json.member(name_of(static_cast<ProtocolPhase>(phase)),
                  counts.hits_by_fault_and_phase[fault][phase]);
    }
    json.end_object();
  }
  json.end_object().member("marks", counts.point_outcomes.size()).key("never").begin_array();
  for (const std::string& pair : coverage_gaps(counts)) json.value(pair);
  json.end_array().end_object();
  return out + "\n";
}

}  // namespace snowflk::sim::scenario
