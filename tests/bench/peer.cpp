// Compares the simulator with libraft's test fixture on five fault-free nodes: idle, and with one
// proposal every 200 events.
//
// The fixture simulates no clients or faults, and models disks as a delay. It counts a message as
// two events (send and receive) where we count one. It checks Election Safety and Leader
// Append-Only, copying the leader's log at each event. Our simulator runs all checkers, once with
// full nodes and once with Raft-only nodes.
#include "tests/bench/peer.hpp"

#include <cinttypes>
#include <cstdio>
#include <cstdlib>

#include "sim/base/system.hpp"
#include "sim/checkers/checks.hpp"
#include "sim/engine/world/world.hpp"
#include "tests/bench/bench.hpp"

namespace snowflk::bench {
namespace {

constexpr u64 kEvents = 200'000;
constexpr u64 kProposalEvery = 200;
constexpr int kRounds = 5;

struct Ours {
  double events_per_second = 0;
  double entry_every = 0;  // events per log entry; 0 if there were no entries
};

/// `think`: the mean time that `clients` wait between requests. It sets the number of events per
/// proposal.
Ours ours(bool protocol, u32 clients, Duration think) {
  sim::WorldOptions options;
  options.nodes = 5;
  options.chaos = seconds(1'000'000);
  options.workload.clients = clients;
  options.workload.operations = 1'000'000'000;
  options.workload.think_mean = think;
  (protocol ? sim::raft_only_system() : sim::full_system()).adopt(options, nullptr);
  sim::World world{options};
  const auto checks = options.system->checking->make_checks(options);
  const auto run_to = [&](u64 inputs) {
    while (world.counters().inputs < inputs) {
      const auto record = world.step();
      if (record && record->stepped) checks->observe(world, *record);
    }
  };
  run_to(kEvents / 10);
  const u64 from = world.counters().inputs;
  const u64 entries = world.raft(NodeId{1})->commit.value;
  const double begin = cpu_seconds();
  run_to(from + kEvents);
  const double cpu = cpu_seconds() - begin;
  if (checks->violation()) {
    std::fprintf(stderr, "%s\n", checks->violation()->sentence.c_str());
    std::exit(2);
  }
  const auto events = static_cast<double>(world.counters().inputs - from);
  const auto more = static_cast<double>(world.raft(NodeId{1})->commit.value - entries);
  return {.events_per_second = events / cpu, .entry_every = more == 0 ? 0 : events / more};
}

void compare(const char* what, u64 proposal_every, u32 clients, Duration think) {
  std::vector<double> mine;
  std::vector<double> protocol;
  std::vector<double> theirs;
  double every = 0;
  for (int round = 0; round < kRounds; ++round) {
    const Ours run = ours(false, clients, think);
    protocol.push_back(ours(true, clients, think).events_per_second);
    mine.push_back(run.events_per_second);
    every = run.entry_every;
    if (const auto peer = peer_events_per_second(kEvents, proposal_every)) theirs.push_back(*peer);
  }
  std::printf("  %s events=%" PRIu64
              " events_per_s=%.0f protocol_events_per_s=%.0f events_per_entry=%.0f\n",
              what, kEvents, median(mine), median(protocol), every);
  if (theirs.empty()) {
    std::printf("  %s libraft=absent\n", what);
    return;
  }
  std::printf("  %s libraft_events_per_s=%.0f events_per_proposal=%" PRIu64
              " ratio_to_libraft=%s protocol_ratio_to_libraft=%s\n",
              what, median(theirs), proposal_every, paired_ratio(mine, theirs).c_str(),
              paired_ratio(protocol, theirs).c_str());
  std::fflush(stdout);
}

}  // namespace

void bench_peer() {
  compare("idle", 0, 0, milliseconds(1));
  compare("proposals", kProposalEvery, 1, milliseconds(530));
}

}  // namespace snowflk::bench
