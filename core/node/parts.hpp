// The implementation of `Node`: owns the components and routes calls between them.
//
// Each component has its own state, timer deadline and invariants. It stores no pointer to another
// component, which keeps the node copyable, and borrows shared state through a `Context`. A
// component returns actions that it cannot take itself, such as stepping down, and this class
// performs them immediately. Only this class changes the phase. See docs/change/ARCHITECTURE.md for
// a diagram.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/bitcask/io/listing.hpp"
#include "core/node/apply/applier.hpp"
#include "core/node/apply/reaper.hpp"
#include "core/node/audit/auditor.hpp"
#include "core/node/membership/logged_configurations.hpp"
#include "core/node/repair/repairer.hpp"
#include "core/node/repair/value_restorer.hpp"
#include "core/node/requests/requests.hpp"
#include "core/node/snapshot/catch_up.hpp"
#include "core/node/snapshot/compactor.hpp"
#include "core/node/snapshot/installer.hpp"
#include "core/node/snapshot/restore.hpp"

namespace snowflk::node {

class Parts {
 public:
  explicit Parts(const Options& options);
  void step(const Now& now, const Input& input, Effects& effects);

 private:
  friend class Node;

  // inputs.cpp: dispatches inputs to components. step() calls these first.
  void on(const Context& context, const Booted& input);
  void on(const Context& context, const DeadlinePassed& input);
  void on(const Context& context, const PeerUp& input);
  void on(const Context& context, const PeerDown& input);
  void on(const Context& context, const ClientRequest& input);
  void on(const Context& context, const ClientGone& input);
  void on(const Context& context, const DiskDone& input);
  void on(const Context& context, const DiskOpFailed& input);
  void on(const Context& context, const ReadDone& input);
  void on(const Context& context, const Stop& input);
  void on(const Context& context, const Campaign& input);
  void on(const Context& context, const Compact& input);
  [[nodiscard]] bool can_defer_poll(const Context& context, const Input& input) const;
  void on_read_while_running(const Context& context, const ReadDone& input);
  void on_read_while_not_running(const Context& context, const ReadDone& input);
  void on_corrupt_value(const Context& context, const bitcask::RecordLocation& location);

  // frames.cpp: dispatches peer messages to components.
  void on(const Context& context, const FrameReceived& input);
  void on_directory_handshake(const Context& context, const PeerHandshake& peer_message,
                              const wire::Frame& frame);
  void on_other_history(const Context& context, NodeId from, const wire::OtherHistory& other);
  void on_message(const Context& context, NodeId from, const wire::Body& body);
  void on_append_entries(const Context& context, NodeId from, const wire::AppendEntriesView& view);
  void on_message_while_damaged(const Context& context, NodeId from, const wire::Body& body);
  void on_repair_request(const Context& context, NodeId from, const wire::Repair& request);
  void on_value_reply(const Context& context, NodeId from, const wire::ValueReply& reply);
  void on_follower_behind(const Context& context, NodeId from, const wire::FollowerBehind& notice);

  // poll.cpp: polls the components after each input.
  void poll_components(const Context& context, bool was_running);
  void send_batched_proposals(const Context& context);
  void probe_followers_while_suspect(const Context& context);
  void check_transfer_target(const Context& context);
  void resign_leadership(const Context& context, raft::StepDownReason why, bool waits);
  void withdraw_outvoted_leader(const Context& context);
  void apply_committed(const Context& context);
  void compact(const Context& context);
  void poll_storage(const Context& context);
  void receive_snapshot(const Context& context);
  void install(const Context& context);
  void repair(const Context& context);
  void finish_step(const Context& context);
  void finalize_effects(const Context& context);
  void check_invariants(const Context& context);

  // deadline.cpp: what work is ready, and when more will be.
  [[nodiscard]] Instant deadline(const Context& context) const;
  [[nodiscard]] Instant deadline_while_refusing() const;
  [[nodiscard]] bool has_work_while_running(const Context& context) const;
  [[nodiscard]] bool can_reopen() const;
  [[nodiscard]] bool can_advance_install() const;
  [[nodiscard]] LogIndex last_applicable_index() const;
  [[nodiscard]] bool awaits_derived_flush() const;
  [[nodiscard]] bool must_resign_for_space(const Context& context) const;
  [[nodiscard]] bool is_space_probe_wanted(const Context& context) const;
  [[nodiscard]] bool reallocates_reserve_for_install() const;
  [[nodiscard]] Compactor::NodeStatus compactor_status(const Context& context) const;
  [[nodiscard]] CatchUp::NodeStatus catch_up_status() const;

  // phases.cpp: lifecycle transitions. These never call the methods above.
  void reopen(const Context& context);
  void cancel_background_work();
  void update_phase(const Context& context);
  void start(const Context& context);
  void start_raft(const Context& context);
  void go_out_of_service(const Context& context);
  void discard_directory_id(const Context& context, NodeId told_by);
  void leave_raft(const Context& context);
  void poll_shutdown(const Context& context);
  [[nodiscard]] bool awaits_final_snapshot(const Context& context);
  [[nodiscard]] bool can_halt_immediately() const;
  void fail_requests_and_halt(const Context& context);
  void halt(const Context& context, HaltKind kind, std::string_view reason);

  /// Must be called after every call into Raft that takes an `Output`.
  void handle_raft_output(const Context& context, const wire::AppendEntriesView* view = nullptr) {
    requests_.on_raft_output(context, replicator_.process_raft_output(context, membership_, view));
  }
  void step_down(const Context& context, raft::StepDownReason why) {
    raft_->step_down(context.now, why, replicator_.raft_output());
    handle_raft_output(context);
  }
  Requests::Dependencies request_dependencies(const Context& context) {
    return {context,
            raft_,
            replicator_,
            membership_,
            disk_,
            incarnation_,
            stopping_,
            refusing_reason_,
            value_restorer_.pauses_writes()};
  }
  [[nodiscard]] bool is_repairing() const {
    return phase_ == Phase::refusing && repairer_.can_repair(membership_, store_);
  }
  /// Whether conditions outside Raft allow the node to start an election.
  [[nodiscard]] bool may_start_election(const Context& context) const {
    return !stopping_ && !disk_.is_full_or_stalled(context) &&
           !membership_.directories().is_removed();
  }
  [[nodiscard]] bool disk_is_idle() const { return listing_.has_no_pending_io(outbox_.disk()); }
  /// Whether a compaction or snapshot install needs the space that was freed by emptying the
  /// reserve file, so that the file must not be reallocated yet.
  [[nodiscard]] bool needs_reserve() const {
    return disk_.is_full() && (compactor_.is_active() || installer_.lacks_space());
  }

  Options options_;
  Phase phase_ = Phase::booting;
  bool reopen_pending_ = false;  // the directory id was discarded, and a reopen is pending
  bool stopping_ = false;
  // The node is stopping and has stepped down, but clients still wait for entries that it proposed.
  bool draining_proposals_ = false;
  std::string refusing_reason_;
  Instant stop_deadline_ = kNever;
  Instant successor_wait_deadline_ = kNever;
  // The node is stopping, accepts no more entries, and saves its state. Until the deadline, it
  // waits to learn which of its entries are committed.
  bool takes_final_snapshot_ = false;
  Instant final_commit_deadline_ = kNever;
  Term last_transfer_term_;  // last term in which the node tried an automatic leadership transfer
  Prng random_;
  Incarnation incarnation_;

  bitcask::DirectoryListing listing_;
  bitcask::Store store_;
  Restore restore_;
  LoggedConfigurations logged_configurations_;
  std::optional<raft::Raft> raft_;
  Applier applier_;
  ExpiredKeyReaper reaper_;

  Outbox outbox_;
  Membership membership_;
  DiskHealth disk_;
  Replicator replicator_;
  Auditor auditor_;
  Compactor compactor_;
  CatchUp catch_up_;
  Installer installer_;
  Requests requests_;
  Repairer repairer_;
  ValueRestorer value_restorer_;
  ValueSource value_source_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), phase_, reopen_pending_, stopping_,
                draining_proposals_, refusing_reason_, stop_deadline_, successor_wait_deadline_,
                takes_final_snapshot_, final_commit_deadline_, last_transfer_term_, random_,
                incarnation_, listing_, store_, restore_, logged_configurations_, raft_, applier_,
                reaper_, outbox_, membership_, disk_, replicator_, auditor_, compactor_, catch_up_,
                installer_, requests_, repairer_, value_restorer_, value_source_);
};

}  // namespace snowflk::node
