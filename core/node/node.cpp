#include "core/node/node.hpp"

#include "core/node/parts.hpp"

namespace snowflk::node {

Node::Node(const Options& options) : parts_(std::make_unique<Parts>(options)) {}
Node::Node(const Node& other) : parts_(std::make_unique<Parts>(*other.parts_)) {}
Node& Node::operator=(const Node& other) {
  if (this != &other) parts_ = std::make_unique<Parts>(*other.parts_);
  return *this;
}
Node::Node(Node&& other) noexcept = default;
Node& Node::operator=(Node&& other) noexcept = default;
Node::~Node() = default;

void Node::step(const Now& now, const Input& input, Effects& effects) {
  parts_->step(now, input, effects);
}

Phase Node::phase() const { return parts_->phase_; }
const Options& Node::options() const { return parts_->options_; }
const raft::Raft* Node::raft() const { return parts_->raft_ ? &*parts_->raft_ : nullptr; }
const bitcask::Store& Node::store() const { return parts_->store_; }
const machine::Replica& Node::replica() const { return parts_->applier_.replica(); }
Incarnation Node::incarnation() const { return parts_->incarnation_; }
const MemberDirectories& Node::directories() const { return parts_->membership_.directories(); }
const raft::Configuration& Node::members() const { return parts_->membership_.members(); }
bool Node::is_refused() const { return parts_->membership_.is_refused(); }
const Versions& Node::versions() const { return parts_->membership_.versions(); }
const TypeVersions& Node::type_versions() const { return parts_->membership_.type_versions(); }
const Comparison& Node::comparison() const { return parts_->auditor_.comparison(); }
const SnapshotSender& Node::snapshot_sender() const { return parts_->catch_up_.sender(); }
const LaggingFollowers& Node::lagging_followers() const {
  return parts_->catch_up_.lagging_followers();
}

std::size_t Node::pending_request_count() const {
  return parts_->requests_.in_flight() + parts_->requests_.parked_request_count();
}
std::size_t Node::proposed_request_count() const {
  return parts_->requests_.proposed_request_count();
}

std::size_t Node::fetching_read_count() const { return parts_->requests_.fetching_read_count(); }

bool Node::can_compact() const {
  return raft() != nullptr && parts_->membership_.can_compact(options(), applied_index());
}
bool Node::is_compacting() const { return parts_->compactor_.is_active(); }
bool Node::manual_compaction_pending() const { return parts_->compactor_.is_compacting_manually(); }
bool Node::is_snapshotting() const { return parts_->compactor_.is_snapshotting(); }
bool Node::is_merging() const { return parts_->compactor_.is_merging(); }
bool Node::is_installing() const {
  return snapshot_sender().active() || parts_->installer_.is_active();
}
const std::string& Node::snapshot_refusal_reason() const { return parts_->installer_.refusal(); }

bool Node::is_full() const { return parts_->disk_.is_known_full(); }
bool Node::is_low_on_space() const { return parts_->disk_.disk_space().is_low; }
std::span<const bitcask::FoundFile> Node::files() const { return parts_->listing_.files(); }
u64 Node::file_bytes() const { return parts_->listing_.bytes(); }
bool Node::disk_is_idle() const { return parts_->disk_is_idle(); }

std::string_view Node::refusing_reason() const { return parts_->refusing_reason_; }
bool Node::is_repairing() const { return parts_->is_repairing(); }
u64 Node::scrub_pass_count() const { return parts_->repairer_.scrub_pass_count(); }
u64 Node::reaped_key_count() const { return parts_->reaper_.reaped_key_count(); }

}  // namespace snowflk::node
