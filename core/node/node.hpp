// A node: the replicated store as one function, step(now, input, effects).
//
// Node only routes. Raft and the store decide; each kind of waiting has a class of its own:
// applier, reads, proposals, forwards, parking, durability_gate, pending_sends.
//
//   node.cpp           step(): what each input leads to
//   boot.cpp           starts the node from its directory, and ends its incarnation
//   consensus.cpp      stores and sends what Raft has decided, or holds it back until it is durable
//   frames.cpp         the gate for what peers send
//   introductions.cpp  which directories the members know, and who takes part
//   upgrades.cpp       which version the members use, and who is too old for it
//   requests.cpp       the gate for what clients ask: read, propose, forward, park or refuse
//   answers.cpp        applies committed entries, serves reads, answers clients and peers
//   compaction.cpp     takes snapshots, merges files, and continues from a snapshot
//   installs.cpp       sends a snapshot to a follower, and installs that of a leader
//   catching_up.cpp    what a leader keeps for a follower; how a follower makes room to catch up
//   typed_snapshots.cpp sends a large state in pieces, and refuses installs that cannot succeed
//   repairs.cpp        finds damage, repairs it from the peers, and helps them with theirs
//   comparisons.cpp    compares the state with those of the other members
//   damaged_values.cpp goes on with values that no peer can restore
//   full_disk.cpp      which writes go on, and who leads, when disks are full
//
// A copyable value: no pointer to itself, no reference to a driver, no callback.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/bitcask/compaction/hint_copies.hpp"
#include "core/bitcask/compaction/merges.hpp"
#include "core/bitcask/compaction/scrub.hpp"
#include "core/bitcask/compaction/snapshots.hpp"
#include "core/bitcask/io/data_drop.hpp"
#include "core/bitcask/io/listing.hpp"
#include "core/bitcask/io/reserve.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/api/boundary.hpp"
#include "core/node/apply/applier.hpp"
#include "core/node/audit/comparison.hpp"
#include "core/node/disk/disk_watch.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/outbox/effects_writer.hpp"
#include "core/node/outbox/peers.hpp"
#include "core/node/outbox/step_budget.hpp"
#include "core/node/repair/block_repair.hpp"
#include "core/node/repair/repair_source.hpp"
#include "core/node/replication/durability_gate.hpp"
#include "core/node/replication/pending_sends.hpp"
#include "core/node/requests/forwards.hpp"
#include "core/node/requests/parking.hpp"
#include "core/node/requests/proposals.hpp"
#include "core/node/requests/reads.hpp"
#include "core/node/requests/write_check.hpp"
#include "core/node/snapshot/laggards.hpp"
#include "core/node/snapshot/rebuild.hpp"
#include "core/node/snapshot/refused_install.hpp"
#include "core/node/snapshot/restore.hpp"
#include "core/node/snapshot/shortage.hpp"
#include "core/node/snapshot/snapshot_receiver.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"
#include "core/raft/raft.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

SNOWFLK_ENUM(
    Phase,
    booting,  // reads its directory; tells clients that it is loading
    waiting,  // its directory is new, and its cluster has not begun, or knows another one
    running,
    refusing,  // found rot: takes part in nothing until that is repaired, and tells clients so
    stopped    // halted: the driver steps it no more
);

class Node {
 public:
  /// REQUIRES: !invalid(options). The first step's input is Booted.
  explicit Node(const Options& options);

  /// Clears `effects`, then does what `input` leads to. REQUIRES: phase() is not stopped; `now`
  /// does not go back.
  void step(const Now& now, const Input& input, Effects& effects);

  // For reports, stories and checks.
  [[nodiscard]] Phase phase() const { return phase_; }
  [[nodiscard]] const Options& options() const { return options_; }
  /// Null unless the node is running.
  [[nodiscard]] const raft::Raft* raft() const { return raft_ ? &*raft_ : nullptr; }
  [[nodiscard]] LogIndex applied_index() const { return applier_.applied(); }
  [[nodiscard]] LogIndex durable_index() const { return store_.durable_index(); }
  [[nodiscard]] u64 state_digest() const { return replica().digest(); }
  [[nodiscard]] const machine::Replica& replica() const { return applier_.replica(); }
  [[nodiscard]] const bitcask::Store& store() const { return store_; }
  [[nodiscard]] Incarnation incarnation() const { return incarnation_; }
  [[nodiscard]] const MemberDirectories& directories() const { return directories_; }
  [[nodiscard]] const Versions& versions() const { return versions_; }
  [[nodiscard]] const Comparison& comparison() const { return comparison_; }
  /// How many requests of clients and peers it has accepted and not answered.
  [[nodiscard]] std::size_t unanswered() const { return under_way() + parking_.size(); }
  /// Of those, how many are in its log, at the leader, or reads: they do not wait for a leader.
  [[nodiscard]] std::size_t under_way() const {
    return proposed() + forwards_.size() + reads_.size();
  }
  /// Of those, how many are in its log.
  [[nodiscard]] std::size_t proposed() const { return proposals_.size(); }
  /// Whether a snapshot or a merge is under way, or still to come after a Compact.
  [[nodiscard]] bool is_compacting() const {
    return was_told_to_merge() || is_snapshotting() || is_merging();
  }
  [[nodiscard]] bool was_told_to_merge() const { return told_ != Told::nothing; }
  [[nodiscard]] bool is_snapshotting() const {
    return snapshots_.step() != bitcask::SnapshotStep::idle || hint_copies_.active();
  }
  [[nodiscard]] bool is_merging() const { return merges_.step() != bitcask::MergeStep::idle; }
  /// Whether it sends, receives or installs a snapshot.
  [[nodiscard]] bool is_installing() const {
    return snapshot_sender_.active() || snapshot_receiver_.active();
  }
  /// Whether it refuses, and tries to repair the damage.
  [[nodiscard]] bool is_repairing() const;
  /// Whether it runs, and all members can open a directory with a snapshot.
  [[nodiscard]] bool can_compact() const;
  /// Whether its disk has no room but that of the reserve.
  [[nodiscard]] bool is_full() const { return reserve_.is_released(); }
  /// Whether its disk is full, or would soon be with what it keeps for followers.
  [[nodiscard]] bool is_short_of_room() const { return is_full() || reserve_.is_tight(); }
  [[nodiscard]] const SnapshotSender& snapshot_sender() const { return snapshot_sender_; }
  [[nodiscard]] const Laggards& laggards() const { return laggards_; }
  /// The bytes of files().
  [[nodiscard]] u64 file_bytes() const { return listing_.bytes(); }
  /// Whether all its disk operations have ended.
  [[nodiscard]] bool disk_is_settled() const { return listing_.is_settled(disk_); }
  /// The files of its directory; valid until the next step.
  [[nodiscard]] std::span<const bitcask::FoundFile> files() const { return listing_.files(); }
  /// How often the scrub has read all data since the node last started.
  [[nodiscard]] u64 scrubs() const { return scrub_.passes(); }
  /// Whether it reads its directory. SNOWFLK_STATE does not list all that it knows then.
  [[nodiscard]] bool is_recovering() const {
    return phase_ == Phase::booting || store_.is_surveying();
  }
  /// A sentence; empty unless refusing.
  [[nodiscard]] std::string_view refusing_reason() const { return refusing_reason_; }
  /// A sentence; empty unless it refuses to send or to install a snapshot.
  [[nodiscard]] const std::string& refused_install() const { return refused_install_.reason; }

 private:
  enum class Admitted : u8 { done, wait };
  /// How far the node is with what a Compact has asked for.
  enum class Told : u8 { nothing, snapshot, merge };
  /// What the node keeps track of while its disk is full.
  struct FullDisk {
    Instant since{};
    Instant tell_at{};     // when the peers hear of it again
    LogIndex merged_at{};  // the last entry applied when it last tried to make room
    u64 spent = 0;         // bytes of the reserve
    u32 timeouts = 0;      // of elections
    SNOWFLK_STATE(since, tell_at, merged_at, spent, timeouts);
  };

  // node.cpp
  void on(const Now& now, const Booted& input, Effects& effects);
  void on(const Now& now, const DeadlinePassed& input, Effects& effects);
  void on(const Now& now, const FrameReceived& input, Effects& effects);
  void on(const Now& now, const PeerUp& input, Effects& effects);
  void on(const Now& now, const PeerDown& input, Effects& effects);
  void on(const Now& now, const ClientRequest& input, Effects& effects);
  void on(const Now& now, const ClientGone& input, Effects& effects);
  void on(const Now& now, const DiskDone& input, Effects& effects);
  void on(const Now& now, const DiskRefused& input, Effects& effects);
  void on(const Now& now, const ReadDone& input, Effects& effects);
  void on(const Now& now, const Stop& input, Effects& effects);
  void on(const Now& now, const Campaign& input, Effects& effects);
  void on(const Now& now, const Compact& input, Effects& effects);
  void reopen(const Now& now, Effects& effects);
  void forget_chores();
  void settle(const Now& now, bool ran, Effects& effects);
  void expire(Instant now, Effects& effects);
  void finish(const Now& now, Effects& effects);
  void check_invariants();
  [[nodiscard]] Instant deadline() const;
  [[nodiscard]] bitcask::Output store_output() { return {disk_, store_events_}; }

  // boot.cpp
  void follow_store(const Now& now, Effects& effects);
  void follow_ready_store(const Now& now, Effects& effects);
  void start(const Now& now, Effects& effects);
  void refuse(Effects& effects);
  void leave_raft(Effects& effects);
  void halt(HaltKind kind, std::string_view reason, Effects& effects);
  void stop_leading(const Now& now, Effects& effects);
  void leave_if_stopping(Instant now, Effects& effects);
  void leave(Effects& effects);

  // compaction.cpp
  [[nodiscard]] bool compacts() const { return options_.compacts; }
  [[nodiscard]] bool restored();
  void on_restored(const ReadDone& input, Effects& effects);
  void compact(const Now& now, Effects& effects);
  [[nodiscard]] bool snapshot_is_due(const bitcask::Snapshots::Kept& kept) const;
  [[nodiscard]] bitcask::Snapshots::Kept kept_of_log(Instant now) const;
  [[nodiscard]] std::vector<std::byte> snapshot_state() const;

  // installs.cpp
  void send_snapshot(const Now& now, Effects& effects);
  void on_snapshot_part(const Now& now, NodeId from, const wire::InstallSnapshot& message,
                        const std::optional<StatePiece>& piece, Effects& effects);
  void on_snapshot_reply(const Now& now, NodeId from, const wire::InstallSnapshotReply& reply,
                         Effects& effects);
  [[nodiscard]] bool has_entry(LogIndex index, Term term) const;
  void answer_snapshot(NodeId to, LogIndex index, u64 next_part, bool installed, Effects& effects);
  void take_snapshot(const Now& now, Effects& effects);
  void take_part(NodeId from, const wire::InstallSnapshot& message,
                 const std::optional<StatePiece>& piece);
  void on_read_for_follower(bitcask::ReadStatus fetched, Effects& effects);
  [[nodiscard]] bool is_served_by(NodeId voter, LogIndex snapshot) const;
  void begin_install(Effects& effects);
  void install(const Now& now, Effects& effects);

  // catching_up.cpp
  [[nodiscard]] bool may_keep_log_after(LogIndex index) const;
  [[nodiscard]] LogIndex kept_for_followers(Instant now) const;
  void bound_what_is_kept(Instant now, Effects& effects);
  void give_up_install(Instant now, Hindrance why, Effects& effects);
  void watch_followers(const Now& now, Effects& effects);
  [[nodiscard]] LogIndex held_without(NodeId follower, Instant now) const;
  void on_no_room(Instant now, NodeId from, const wire::NoRoom& said, Effects& effects);
  void on_behind(Instant now, NodeId from, const wire::Behind& told, Effects& effects);
  [[nodiscard]] bool can_do_without_data(const wire::Behind& told) const;
  void drop_data(const Now& now, Effects& effects);

  // typed_snapshots.cpp
  [[nodiscard]] bool snapshot_lacks_shape() const;
  [[nodiscard]] bool sends_pieces() const;
  [[nodiscard]] u64 piece_bytes() const;
  void send_part(const wire::InstallSnapshot& part, const std::optional<StatePiece>& piece,
                 Effects& effects);
  void refuse_install(NodeId from, LogIndex index, const std::string& why);
  void review_refused_install();

  // repairs.cpp
  void repair(const Now& now, Effects& effects);
  void begin_repair(Instant now);
  void ask_for_rebuild(Instant now, Effects& effects);
  [[nodiscard]] Instant repair_deadline() const;
  void on_frame_while_damaged(const Now& now, NodeId from, const wire::Body& body,
                              Effects& effects);
  void on_repair(const Now& now, NodeId from, const wire::Repair& request, Effects& effects);
  void on_rebuild(const Now& now, NodeId from, const wire::Rebuild& request, Effects& effects);
  void expect_repairs(Instant now);
  void pause_scrub(Instant now);
  void scrub(Instant now);
  void on_scrubbed(const ReadDone& input, Effects& effects);
  void renew_snapshot(Effects& effects);

  // comparisons.cpp
  void compare_states(const Now& now, Effects& effects);
  void on_compare(NodeId from, const wire::Compare& question);
  void on_compared(const Now& now, NodeId from, const wire::Compared& table, Effects& effects);

  // damaged_values.cpp
  [[nodiscard]] bool serves_with_damage() const;
  void on_rotten_value(const bitcask::RecordLocation& location);
  std::optional<Admitted> check_value(const Origin& origin, Bytes key, Effects& effects);

  // full_disk.cpp
  void size_segments();
  void on_no_space();
  [[nodiscard]] bool needs_reserve() const;
  void watch_room(const Now& now, Effects& effects);
  [[nodiscard]] Instant room_deadline() const;
  void tell_room(Instant now, Effects& effects);
  [[nodiscard]] bool majority_has_room(Instant now) const;
  [[nodiscard]] bool is_newly_full(Instant now) const;
  [[nodiscard]] bool can_give_way(Instant now) const;
  bool yields_election(Instant now);
  [[nodiscard]] bool strains_reserve(Instant now) const;
  [[nodiscard]] bool has_spent_its_share(Instant now) const;
  bool spends_reserve_on(Instant now, u64 bytes);

  // introductions.cpp
  void wait_for_cluster(const Now& now, Effects& effects);
  void introduce(NodeId to, Effects& effects);
  void introduce_to_all(Effects& effects);
  void on_introduction(const Now& now, NodeId from, const wire::Introduction& said,
                       Effects& effects);
  void doubt_refusal(NodeId from, const raft::AppendEntriesReply& reply, Effects& effects);
  void on_acknowledged(NodeId from, const wire::Acknowledged& said, Effects& effects);
  void give_up_directory(NodeId told_by, Effects& effects);
  void store_ids();
  void on_ids_durable(const Now& now, Effects& effects);

  // upgrades.cpp
  void note_entry(LogIndex index, raft::EntryKind kind);
  void note_version(NodeId member, u16 version, Effects& effects);
  void begin_version(const Now& now, Effects& effects);
  void append_version(const Now& now, u16 version, Effects& effects);
  [[nodiscard]] bool takes_from_older(NodeId from, const wire::Body& body, Effects& effects);
  [[nodiscard]] std::optional<std::string> why_not_given_up(
      const machine::AdminCommand& order) const;
  [[nodiscard]] std::string why_too_new(const machine::CommandInfo& judged) const;

  // consensus.cpp
  void absorb(const Now& now, const wire::AppendEntriesView* view, Effects& effects);
  void store_hard_state();
  void store_entries(const wire::AppendEntriesView& view);
  void route(const raft::Outgoing& message, Effects& effects);
  void transmit(NodeId to, const raft::Message& message, Effects& effects);
  void transmit_entries(NodeId to, const raft::AppendEntries& message, Effects& effects);
  void send_entries(NodeId to, const raft::AppendEntries& message,
                    std::span<const wire::Entry> entries, Effects& effects);
  WallTime stamp(const Now& now);
  [[nodiscard]] wire::Sender sender() const {
    return {.cluster = options_.cluster, .self = options_.self, .minor = options_.version};
  }
  void open_gate(const Now& now, Effects& effects);
  void watch_disk(const Now& now, Effects& effects);
  [[nodiscard]] bool disk_is_unfit(Instant now) const;
  [[nodiscard]] bool out_of_space() const;

  // frames.cpp
  /// No effect if there is no stream to `to`.
  void send_on_stream(NodeId to, const wire::Message& message, Effects& effects);
  void on_message(const Now& now, NodeId from, const wire::Body& body, Effects& effects);
  void on_append_entries(const Now& now, NodeId from, const wire::AppendEntriesView& view,
                         Effects& effects);
  void on_forward(const Now& now, NodeId from, const wire::Forward& forward, Effects& effects);
  void on_forward_reply(const Now& now, NodeId from, const wire::ForwardReply& reply,
                        Effects& effects);
  void give_up_forward(const Forwarded& forwarded, Effects& effects);

  // requests.cpp
  Admitted admit(const Now& now, const Origin& origin, Bytes command, Effects& effects);
  Admitted admit_read(const Now& now, const Origin& origin, Bytes command, Effects& effects);
  Admitted admit_as_leader(const Now& now, const Origin& origin, Bytes command,
                           const machine::CommandInfo& judged, Effects& effects);
  Admitted admit_write(const Now& now, const Origin& origin, Bytes command, Effects& effects);
  Admitted forward(const Now& now, const Origin& origin, Bytes command,
                   const machine::CommandInfo& judged, Effects& effects);
  void propose(const Now& now, const Origin& origin, raft::EntryKind kind, Bytes payload,
               Effects& effects);
  void park(const Now& now, const Origin& origin, Bytes command, Effects& effects);
  void retry_parked(const Now& now, Effects& effects);
  [[nodiscard]] bool has_room(u64 bytes);

  // answers.cpp
  void apply_committed(Effects& effects);
  void finish_apply(const AppliedEntry& entry, Effects& effects);
  void ask_for_rounds(const Now& now, Effects& effects);
  raft::ReadId next_read_id();
  void serve_reads(Effects& effects);
  void on_fetched(const ReadDone& input, Effects& effects);
  void answer(const Origin& origin, Bytes reply, Effects& effects);
  void answer_error(const Origin& origin, machine::ErrorKind kind, std::string_view text,
                    Effects& effects);

  Options options_;
  std::string refusing_reason_;
  Phase phase_ = Phase::booting;
  bool stopping_ = false;
  Instant stop_deadline_ = kNever;
  Instant hand_over_deadline_ = kNever;
  Prng random_;
  Incarnation incarnation_;
  u64 last_read_ = 0;
  WallTime last_stamp_;

  bitcask::Store store_;
  std::optional<raft::Raft> raft_;
  raft::HardState stored_hard_state_;
  Applier applier_;
  u64 refused_room_ = 0;   // bytes of the largest append refused since the disk last had room
  DiskWatch write_watch_;  // for changes that are not durable
  DiskWatch read_watch_;
  u64 disk_reads_begun_ = 0;
  u64 disk_reads_ended_ = 0;
  StepBudget budget_;  // of this step

  MemberDirectories directories_;
  bitcask::IdsWriter ids_writer_;
  Instant introduce_at_ = kNever;  // once more, while the node waits
  bool reopens_ = false;           // it has given up its id, and starts again soon
  bool awaits_leader_ = false;     // a node has refused a command, and no leader was heard since
  Versions versions_;
  Comparison comparison_;
  Peers peers_;
  DurabilityGate gate_;
  PendingSends pending_sends_;
  Proposals proposals_;
  Forwards forwards_;
  Parking parking_;
  Reads reads_;
  WriteCheck write_check_;

  Restore restore_;
  bitcask::Snapshots snapshots_;
  bitcask::Merges merges_;
  u64 merged_after_ = 0;  // how many snapshots there were when the last merge began
  u64 seen_snapshots_ = 0;
  Told told_ = Told::nothing;
  LogIndex told_at_;  // the last entry applied then
  SnapshotSender snapshot_sender_;
  SnapshotReceiver snapshot_receiver_;
  CheckpointSearch checkpoint_search_;
  Laggards laggards_;
  Shortage shortage_;
  bitcask::DataDrop data_drop_;
  RefusedInstall refused_install_;
  std::size_t helped_segments_ = 0;  // of the log, which last_helped_ may still lack
  NodeId last_helped_;               // to whom the last snapshot was sent
  bool compacts_on_ = false;         // there is more to do at once
  bool installing_ = false;          // the node starts again from what snapshot_receiver_ has

  bitcask::Listing listing_;
  BlockRepair block_repair_;
  Rebuild rebuild_;
  std::optional<bitcask::Rot> last_rot_;  // for which a repair began
  RepairSource copies_;
  Instant expects_repairs_until_;
  Rebuilds rebuilds_;
  bitcask::Scrub scrub_;
  bitcask::HintCopies hint_copies_;
  bitcask::Reserve reserve_;
  std::optional<FullDisk> full_;

  // Reused from step to step.
  raft::Output raft_output_;
  bitcask::DiskRequests disk_;
  std::vector<bitcask::Event> store_events_;
  EffectsWriter writer_;
  std::vector<raft::EntryInfo> entry_infos_;
  std::vector<wire::Entry> entries_;
  std::vector<std::byte> error_;
  std::vector<std::byte> introduction_;
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_), phase_, refusing_reason_, stopping_, stop_deadline_,
                hand_over_deadline_, random_, incarnation_, last_read_, last_stamp_, store_, raft_,
                stored_hard_state_, applier_, refused_room_, write_watch_, read_watch_,
                disk_reads_begun_, disk_reads_ended_, SNOWFLK_NOT_STATE(budget_), directories_,
                ids_writer_, introduce_at_, reopens_, versions_, comparison_, peers_, gate_,
                pending_sends_, proposals_, forwards_, awaits_leader_, parking_, reads_,
                write_check_, restore_, snapshots_, merges_, compacts_on_, merged_after_,
                seen_snapshots_, told_, told_at_, snapshot_sender_, last_helped_, helped_segments_,
                snapshot_receiver_, laggards_, shortage_, data_drop_, checkpoint_search_,
                refused_install_, installing_, listing_, block_repair_, rebuild_, last_rot_,
                copies_, expects_repairs_until_, rebuilds_, scrub_, hint_copies_, reserve_, full_,
                SNOWFLK_NOT_STATE(raft_output_), disk_,
                SNOWFLK_NOT_STATE(store_events_, writer_, entry_infos_, entries_, error_,
                                  introduction_));
};

}  // namespace snowflk::node
