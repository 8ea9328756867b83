// Messages that no correct node sends: their sender has a bug, or has lost what it had stored.
//
// The node that gets one must refuse it, and so nothing else may follow from it. The check
// `contradictions` says so for each.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::node {
class Node;
}

namespace snowflk::sim {

enum class Impossible : u8 {
  none,
  second_leader_of_a_term,  // from here on as in raft::Contradiction
  lacks_a_committed_entry,
  answers_what_was_not_asked,
  leaps_in_terms,
  distant_version,  // two minor versions ahead of the node that gets it
};
inline constexpr u64 kImpossibleKinds = 5;  // `none` is no kind
SNOWFLK_NAMES(Impossible, none, second_leader_of_a_term, lacks_a_committed_entry,
              answers_what_was_not_asked, leaps_in_terms, distant_version);
/// The names, without `none`.
inline constexpr auto kImpossibleWords = [] {
  std::array<std::string_view, kImpossibleKinds> words;
  for (u64 at = 0; at < words.size(); ++at) words[at] = name_of(static_cast<Impossible>(at + 1));
  return words;
}();

/// Why Raft refuses the message; nothing: the frame is refused before Raft sees it.
std::optional<raft::Contradiction> contradiction_in(Impossible kind);

/// Writes an impossible message to `frame`, in place of `sent`, which `from` has sent to `hearer`.
/// False: no message of this kind can be made for the current state of `hearer`.
bool write_impossible(Impossible kind, const node::Node& hearer, NodeId from, Bytes sent,
                      std::vector<std::byte>& frame);
/// The same for a Raft that has room for any entry. `own`: its version of the wire.
bool write_impossible(Impossible kind, const raft::Raft* raft, u16 own, NodeId from, Bytes sent,
                      std::vector<std::byte>& frame);

}  // namespace snowflk::sim
