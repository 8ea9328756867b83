// A campaign's ledger. It counts how often each class of faults hit each phase of the protocol, and
// notes whether the conditions of the core's marks were true and false
// (sim/scenario/coverage/marks.hpp). A pair that never came, or a condition that was never true or
// never false, shows what a campaign has not tested.
//
// It only watches: runs are the same without it.
#pragma once

#include <array>
#include <bitset>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/coverage/marks.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::scenario {

/// What a node does when a fault hits it. If a fault hits no single node: what any node does.
/// Several phases can hold at once.
enum class LedgerPhase : u8 {
  election,     // it stands for election, or there is no leader
  replication,  // it leads, and has entries that are not committed
  commit,       // its commit index is lower than the leader's
  apply,        // it has not applied all entries up to its commit index
  durability,   // its disk has writes or syncs of the log to do
  rotation,     // its disk makes or removes files
  recovery,     // it reads its directory
  reads,        // a client waits for a read
  snapshot,     // it takes one
  merge,        // it merges files
  install,      // it sends, receives or installs a snapshot
  repair,       // it repairs damage
  rest,         // none of these
};
inline constexpr std::size_t kLedgerPhases = static_cast<std::size_t>(LedgerPhase::rest) + 1;
SNOWFLK_NAMES(LedgerPhase, election, replication, commit, apply, durability, rotation, recovery,
              reads, snapshot, merge, install, repair, rest);

/// How often each class of faults (in the order of FiredFaults) hit each phase, and whether the
/// condition of each mark was seen true and false.
struct LedgerCounts {
  std::array<std::array<u64, kLedgerPhases>, kFiredCount> pairs{};
  MarkWays marks = MarkWays(all_marks().size());
  void add(const LedgerCounts& other);
  SNOWFLK_STATE(pairs, marks);
};

class Ledger final : public Watcher {
 public:
  void event(const World& world, const StepRecord& record) override;
  [[nodiscard]] LedgerCounts counts() const { return {counts_.pairs, marks_.ways()}; }

 private:
  void add(const FiredFaults& came, NodeId hit);
  void note_reads(const World& world, const StepRecord& record);

  LedgerCounts counts_;
  MarkNotes marks_;
  FiredFaults counted_{};                           // what links and disks have counted so far
  std::vector<std::bitset<kLedgerPhases>> before_;  // by node: its phases after its last event
  std::vector<bool> reading_;                       // by client
};

/// What never happened: pairs such as "wipe x reads", if a swarm can draw the class and it can hit
/// the phase; and marks whose condition was never true, or never false.
std::vector<std::string> never_hit(const LedgerCounts& counts);
/// How many pairs never_hit() looks at.
std::size_t expected_pairs();
/// The "ways" of a ledger are all lines that never_hit() can return. ledger_row() says how often
/// each case happened, in the same order. Each outcome of a mark counts at most once.
std::vector<std::string> ledger_ways();
std::vector<u64> ledger_row(const LedgerCounts& counts);
/// {"seeds":..,"pairs":{"loss":{"election":..}},"marks":..,"never":["..."]}, and a newline.
std::string ledger_json(const LedgerCounts& counts, u64 seeds);

}  // namespace snowflk::sim::scenario
