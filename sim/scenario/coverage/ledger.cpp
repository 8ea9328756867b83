#include "sim/scenario/coverage/ledger.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/trace/json.hpp"

namespace snowflk::sim::scenario {
namespace {

using Phases = std::bitset<kLedgerPhases>;

void set(Phases& phases, ProtocolPhase phase) { phases[static_cast<std::size_t>(phase)] = true; }

bool is_making_files(const World& world, NodeId id) {
  const auto names = [](const DiskTask& task) {
    return task.action != DiskActionKind::write && task.action != DiskActionKind::sync;
  };
  return !world.host(id).disk.tasks(bitcask::Lane::background).empty() ||
         std::ranges::any_of(world.host(id).disk.tasks(bitcask::Lane::log), names);
}

Phases phases_of(const World& world, NodeId id) {
  Phases phases;
  const NodeId leader = world.leader();
  if (leader.nobody()) set(phases, ProtocolPhase::election);
  if (!world.is_up(id)) return phases;
  const SimNode& node = *world.host(id).node;
  if (node.phase() == node::Phase::booting) set(phases, ProtocolPhase::recovery);
  if (!world.host(id).disk.tasks(bitcask::Lane::log).empty()) {
    set(phases, ProtocolPhase::durability);
  }
  if (is_making_files(world, id)) set(phases, ProtocolPhase::rotation);
  const NodeActivity activity = node.activity();
  if (activity.snapshotting) set(phases, ProtocolPhase::snapshot);
  if (activity.merging) set(phases, ProtocolPhase::merge);
  if (activity.installing) set(phases, ProtocolPhase::install);
  if (activity.repairing) set(phases, ProtocolPhase::repair);
  const auto raft = node.view();
  if (!raft) return phases;
  const raft::Role role = raft->role;
  if (role != raft::Role::follower && role != raft::Role::leader) {
    set(phases, ProtocolPhase::election);
  }
  if (role == raft::Role::leader && raft->log->last_index() > raft->commit) {
    set(phases, ProtocolPhase::replication);
  }
  const LogIndex committed = leader.nobody() ? LogIndex{} : world.raft(leader)->commit;
  if (raft->commit < committed) set(phases, ProtocolPhase::commit);
  if (node.applied_index() < raft->commit) set(phases, ProtocolPhase::apply);
  return phases;
}

/// Returns true if this fault class hits this phase often enough for coverage to require the pair:
/// - During recovery or repair, a node does not run Raft and sends no datagrams.
/// - Only a follower is rolled back, and only while all nodes follow one leader.
/// - A divergence is injected only into a node that runs Raft and is not merging.
/// - A forced leader change needs an uncommitted entry and a write error needs a write, so neither
///   hits an idle node.
/// - Lost votes are so rare that they are expected only during elections.
bool is_expected_pair(std::string_view fault, ProtocolPhase phase) {
  const bool of_links = fault == "loss" || fault == "duplicate" || fault == "flip" ||
                        fault == "queue" || fault == "straggler" || fault == "late_answer" ||
                        fault == "impossible";
  const bool has_raft = phase != ProtocolPhase::recovery && phase != ProtocolPhase::repair;
  if (of_links) return has_raft;
  if (fault == "roll_back") {
    return has_raft && phase != ProtocolPhase::election && phase != ProtocolPhase::replication;
  }
  if (fault == "diverge") return has_raft && phase != ProtocolPhase::merge;
  if (fault == "coup") return phase != ProtocolPhase::rest;
  if (fault == "lost_vote") return phase == ProtocolPhase::election;
  const bool of_writes = fault == "write_error" || fault == "sync_error" ||
                         fault == "short_write" || fault == "writeback" || fault == "no_space";
  return !of_writes || phase != ProtocolPhase::rest;
}

/// Returns false for faults outside the fault model, which ordinary swarms never inject.
bool is_drawn(std::string_view fault) { return fault != "garbage" && fault != "lying_sync"; }

template <class Visit>
void for_each_expected(Visit visit) {
  for (std::size_t fault = 0; fault < kFiredCount; ++fault) {
    if (!is_drawn(fired_name(fault))) continue;
    for (std::size_t phase = 0; phase < kLedgerPhases; ++phase) {
      if (is_expected_pair(fired_name(fault), static_cast<ProtocolPhase>(phase))) {
        visit(fault, phase);
      }
    }
  }
}

}  // namespace

void FaultCoverageCounts::add(const FaultCoverageCounts& other) {
  for (std::size_t fault = 0; fault < kFiredCount; ++fault) {
    for (std::size_t phase = 0; phase < kLedgerPhases; ++phase) {
      pairs[fault][phase] += other.pairs[fault][phase];
    }
  }
  SNOWFLK_ASSERT(marks.size() == other.marks.size());
  for (std::size_t at = 0; at < marks.size(); ++at) {
    marks[at] = static_cast<u8>(marks[at] | other.marks[at]);
  }
}

// A fault is attributed to the phases just before it, because a crashed node has no phase.
void Ledger::event(const World& world, const StepRecord& record) {
  note_reads(world, record);
  FiredFaults new_faults{};
  count_fault(record.what, new_faults);
  FiredFaults counted{};
  add_counters(world, counted);
  for (std::size_t at = 0; at < kFiredCount; ++at) new_faults[at] += counted[at] - counted_[at];
  counted_ = counted;
  if (new_faults != FiredFaults{}) add(new_faults, record.node);
  before_.resize(world.size() + 1);
  if (record.node.nobody()) return;
  before_[record.node.value] = phases_of(world, record.node);
}

void Ledger::add(const FiredFaults& new_faults, NodeId hit) {
  Phases phases{};
  for (u32 id = 1; id < before_.size(); ++id) {
    if (hit.nobody() || hit.value == id) phases |= before_[id];
  }
  if (std::ranges::count(reading_, true) != 0) set(phases, ProtocolPhase::reads);
  if (phases.none()) set(phases, ProtocolPhase::rest);
  for (std::size_t fault = 0; fault < kFiredCount; ++fault) {
    for (std::size_t phase = 0; phase < kLedgerPhases; ++phase) {
      if (phases[phase]) counts_.pairs[fault][phase] += new_faults[fault];
    }
  }
}

void Ledger::note_reads(const World& world, const StepRecord& record) {
  const auto mark = [&](u32 client, bool reads) {
    if (client >= reading_.size()) reading_.resize(client + 1);
    reading_[client] = reads;
  };
  if (const auto* invoked = std::get_if<Invoked>(&record.what)) {
    const History& history = world.history();
    const std::string_view verb = history.word(history.operation(invoked->operation), 0);
    const kv::CommandSpec* const command =
        kv::service_of(world.options().type).commands().find(as_bytes(verb));
    mark(invoked->client, command != nullptr && (command->flags & kv::kReadOnly) != 0);
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    mark(returned->client, false);
  }
}

std::vector<std::string> never_hit(const FaultCoverageCounts& counts) {
  std::vector<std::string> never;
  for_each_expected([&](std::size_t fault, std::size_t phase) {
    if (counts.pairs[fault][phase] != 0) return;
    never.push_back(
        fmt::format("{} x {}", fired_name(fault), name_of(static_cast<ProtocolPhase>(phase))));
  });
  std::ranges::move(missing_outcomes(counts.marks), std::back_inserter(never));
  return never;
}

std::size_t expected_pairs() {
  std::size_t count = 0;
  for_each_expected([&](std::size_t, std::size_t) { count += 1; });
  return count;
}

std::vector<std::string> coverage_case_names() { return never_hit(FaultCoverageCounts{}); }

std::vector<u64> ledger_row(const FaultCoverageCounts& counts) {
  std::vector<u64> row;
  for_each_expected(
      [&](std::size_t fault, std::size_t phase) { row.push_back(counts.pairs[fault][phase]); });
  for (const u8 ways : counts.marks) {
    for (const u8 way : kOutcomeBits) row.push_back((ways & way) != 0 ? 1 : 0);
  }
  return row;
}

std::string ledger_json(const FaultCoverageCounts& counts, u64 seeds) {
  std::string out;
  trace::JsonWriter json{out};
  json.begin_object().member("seeds", seeds).key("pairs").begin_object();
  for (std::size_t fault = 0; fault < kFiredCount; ++fault) {
    json.key(fired_name(fault)).begin_object();
    for (std::size_t phase = 0; phase < kLedgerPhases; ++phase) {
      json.member(name_of(static_cast<ProtocolPhase>(phase)), counts.pairs[fault][phase]);
    }
    json.end_object();
  }
  json.end_object().member("marks", counts.marks.size()).key("never").begin_array();
  for (const std::string& pair : never_hit(counts)) json.value(pair);
  json.end_array().end_object();
  return out + "\n";
}

}  // namespace snowflk::sim::scenario
