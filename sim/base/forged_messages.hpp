// Forges messages that violate the protocol, as a buggy node or one that lost its state might send.
//
// The receiver must reject such a message without acting on it. The `contradictions` checker
// verifies this.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/raft/raft.hpp"

namespace snowflk::sim {

enum class ForgedMessage : u8 {
  none,
  second_leader_of_a_term,  // this and the next three mirror raft::Contradiction
  lacks_a_committed_entry,
  answers_what_was_not_asked,
  leaps_in_terms,
  distant_version,  // two protocol versions ahead of the receiver
  unknown_type,     // a message type that the next protocol version might add
};
inline constexpr u64 kForgedMessageKinds = 6;  // excluding `none`
SNOWFLK_NAMES(ForgedMessage, none, second_leader_of_a_term, lacks_a_committed_entry,
              answers_what_was_not_asked, leaps_in_terms, distant_version, unknown_type);
/// The names of all `ForgedMessage` values except `none`.
inline constexpr auto kForgedMessageNames = [] {
  std::array<std::string_view, kForgedMessageKinds> names;
  for (u64 at = 0; at < names.size(); ++at) names[at] = name_of(static_cast<ForgedMessage>(at + 1));
  return names;
}();

/// The reason for which Raft must reject the message, or nullopt if it never reaches Raft.
std::optional<raft::Contradiction> expected_rejection(ForgedMessage kind);

/// Writes a forged replacement for `original_frame` into `frame`. Returns false if the receiver's
/// current state allows no forged message of this kind. `receiver_version` is its protocol version.
bool forge_message(ForgedMessage kind, const raft::Raft* raft, u16 receiver_version, NodeId from,
                   Bytes original_frame, std::vector<std::byte>& frame);

}  // namespace snowflk::sim
