// The certificate that exempts a run which does not converge: it shows why the cluster cannot go
// on.
//
// It is data, not a verdict. certify() collects it. why_invalid() checks each claim against the
// world, the committed log and the definition of a majority, and relies on no conclusion of
// certify(). The certificate claims:
// - that no majority is left, so nothing can be committed: too many nodes refuse to run because of
//   damage at the places that they name, or are left out of the healing;
// - that the nodes in `holders` have the newest committed entry;
// - that no participating node can supply the committed entry `missing`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/check/clients/committed_log.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

struct Certificate {
  struct Refusal {
    NodeId node;
    std::string reason;               // in the node's words
    std::vector<DiskDamage> damages;  // what was done to the place that it names
  };
  u32 nodes = 0;
  LogIndex entry;                 // the newest entry that any node has applied; 0: none
  Term term;                      // the term of that entry
  std::vector<NodeId> holders;    // participating nodes that have it, ascending
  LogIndex missing;               // the first committed entry that no such node has; 0: none
  std::vector<Refusal> refusals;  // ascending by node
  std::vector<LeftOut> left_out;  // nodes that do not refuse, ascending by node
};

Certificate certify(const World& world, const CommittedLog& committed);

/// The first claim that does not hold, as a message. Nothing: the certificate is valid, so no
/// majority is possible.
std::optional<std::string> why_invalid(const Certificate& certificate, const World& world,
                                       const CommittedLog& committed);

/// "seg-0000000000000001.log at byte 4711: a flipped bit; ...", with only the first few of many.
std::string phrase_damages(std::span<const DiskDamage> damages);

/// In one line.
std::string print(const Certificate& certificate);

}  // namespace snowflk::sim
