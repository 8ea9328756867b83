// The state of a user's type in snapshots: how it travels, and when an install is refused.
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

/// A state at its bound takes so many parts.
constexpr u64 kPiecesAtBound = 64;
constexpr u64 kPieceBytesMin = 48;

}  // namespace

/// A snapshot from before kWholeStateSince is read by position. Once it is replaced, fields may
/// change places.
bool Node::snapshot_lacks_shape() const {
  if (replica().machine().typed() == nullptr || store_.snapshot() == LogIndex{}) return false;
  const auto [since, version] = versions_.begun_by(applier_.applied());
  return version == machine::kWholeStateSince && store_.snapshot() < since;
}

bool Node::sends_pieces() const {
  return versions_.in_use(raft_->commit_index()) >= wire::kSinceOf<wire::InstallState>;
}

u64 Node::piece_bytes() const {
  if (!sends_pieces()) return UINT64_MAX;
  return std::max(kPieceBytesMin, options_.state_bytes_max / kPiecesAtBound);
}

void Node::send_part(const wire::InstallSnapshot& part, const std::optional<StatePiece>& piece,
                     Effects& effects) {
  const NodeId to = snapshot_sender_.to();
  if (piece) {
    const wire::InstallState state{.part = part, .offset = piece->offset, .hash = piece->hash};
    return send_on_stream(to, state, effects);
  }
  if (wire::kFrameHeaderBytes + trace::encoded_size(part) <= wire::kFrameBytesMax) {
    return send_on_stream(to, part, effects);
  }
  refused_install_ = {.from = options_.self,
                      .to = to,
                      .index = part.last_included_index,
                      .reason = text_of(std::vector{to}) + " needs a snapshot, and gets none: a " +
                                "state of more than 8 MiB can be sent only when all members run " +
                                "minor 5. Upgrade them"};
  snapshot_sender_.end(store_);
}

void Node::refuse_install(NodeId from, LogIndex index, const std::string& why) {
  refused_install_ = {.from = from,
                      .to = options_.self,
                      .index = index,
                      .reason = "this node stays behind, because the snapshot of " +
                                text_of(std::vector{from}) + " is refused: " + why};
}

/// Forgets a refusal whose install is possible now, or is not needed any more.
void Node::review_refused_install() {
  const RefusedInstall& refused = refused_install_;
  if (refused.from.nobody()) return;
  const bool is_over = refused.from == options_.self
                           ? sends_pieces() || !is_served_by(refused.to, store_.snapshot())
                           : applier_.applied() >= refused.index;
  if (is_over) refused_install_ = {};
}

}  // namespace snowflk::node
