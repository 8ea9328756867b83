// Evidence that a cluster has lost its quorum, which exempts the run from having to converge.
//
// A wrong exemption would hide liveness bugs, so the evidence is built and verified separately.
// certify_quorum_loss() collects it, and why_invalid() independently checks it against the world
// and the committed log. A certificate asserts that:
// - no majority remains, because too many nodes either refuse to run after detecting injected
//   corruption or have a permanent fault;
// - the nodes in `holders` have the newest committed entry;
// - no participating node has the committed entry `missing`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/clients/committed_log.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

struct Certificate {
  struct Refusal {
    NodeId node;
    std::string reason;               // as reported by the node
    std::vector<DiskDamage> damages;  // corruption injected at the reported location
  };
  u32 nodes = 0;
  LogIndex entry;                 // the newest entry that any node has applied; 0: none
  Term term;                      // term of `entry`
  std::vector<NodeId> holders;    // participating nodes that have `entry`, ascending
  LogIndex missing;               // first committed entry that no participant has, or 0
  std::vector<Refusal> refusals;  // nodes that refuse to run, ascending
  std::vector<FaultyNode> permanently_faulty;  // other nodes with a permanent fault, ascending
};

Certificate certify_quorum_loss(const World& world, const CommittedLog& committed);

/// Describes the first false assertion in `certificate`. Returns nullopt if it is valid, i.e. no
/// majority is possible.
std::optional<std::string> why_invalid(const Certificate& certificate, const World& world,
                                       const CommittedLog& committed);

/// Formats the first few `damages`: "seg-0000000000000001.log at byte 4711: a flipped bit; ...".
std::string format_damages(std::span<const DiskDamage> damages);

/// Formats the certificate as a single line.
std::string print(const Certificate& certificate);

}  // namespace snowflk::sim
