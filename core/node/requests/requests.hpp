// Client request handling. A request is served as a read, proposed, forwarded to the leader, parked
// (queued until it can start) or rejected.
//
// The error kind tells the client whether its request may have taken effect. Once a request is
// proposed or forwarded, a timeout is never reported as a definite failure: either the log or the
// leader decides its outcome, or it is unknown. A client's requests are admitted in order.
#pragma once

#include <optional>
#include <string_view>

#include "core/node/apply/applier.hpp"
#include "core/node/disk/disk_health.hpp"
#include "core/node/replication/replicator.hpp"
#include "core/node/requests/forwards.hpp"
#include "core/node/requests/parked_requests.hpp"
#include "core/node/requests/proposals.hpp"
#include "core/node/requests/reachability_probe.hpp"
#include "core/node/requests/reads.hpp"
#include "core/node/requests/write_check.hpp"

namespace snowflk::node {

class Requests {
 public:
  /// The components that request handling needs besides the `Context`, borrowed for one call.
  struct Dependencies {
    const Context& context;
    std::optional<raft::Raft>& raft;
    Replicator& replicator;
    Membership& membership;
    DiskHealth& disk;
    Incarnation incarnation;
    bool stopping = false;
    std::string_view refusing_reason;
    bool pauses_writes = false;  // the leader is fetching a lost value (value_restorer.hpp)
  };

  void on_request(const Dependencies& deps, const ClientRequest& input);
  void on_client_gone(ClientId client);
  /// Handles a client command forwarded by a peer.
  void on_forward(const Dependencies& deps, NodeId from, const wire::Forward& forward);
  /// Tells the peer that its command was not executed. REQUIRES: the node is not running.
  static void reject_forward(const Context& context, NodeId from, const wire::Forward& forward);
  void on_forward_reply(const Context& context, NodeId from, const wire::ForwardReply& reply);
  void on_peer_down(const Context& context, const PeerDown& input);
  /// Called on each AppendEntries. Resumes forwarding, which pauses after a rejection.
  void on_leader_contact() { is_forwarding_paused_ = false; }
  /// Must be called with the result of every `Replicator::process_raft_output()`.
  void on_raft_output(const Context& context, std::span<const raft::ReadOutcome> reads);
  void on_applied(const Context& context, const AppliedEntry& entry);
  ReadResult on_read(const Context& context, const ReadDone& input);

  /// Proposes the entry that activates protocol version `version`. REQUIRES: the node is the
  /// leader.
  void propose_version(const Dependencies& deps, u16 version);
  /// Proposes an entry that no client waits for, or returns false if the log cannot accept it now.
  /// Like deletions, such entries are allowed on a full disk. REQUIRES: the node is the leader.
  bool propose_own_entry(const Dependencies& deps, raft::EntryKind kind, Bytes payload);
  /// Requests a read index if needed, executes ready reads and retries parked requests.
  void make_progress(const Dependencies& deps);
  /// Executes the reads that are ready, within the step's budget. Part of make_progress().
  void answer_reads(const Context& context);
  /// Whether make_progress() would do something now.
  [[nodiscard]] bool has_work(const Context& context) const;
  /// Fails the requests whose deadline is at or before `time`. Pass kNever to fail all.
  void expire(const Dependencies& deps, Instant time);
  /// Replies "outcome unknown" to the proposals whose deadline is at or before `time`.
  void fail_proposals(const Context& context, Instant time = kNever);
  /// When the next request times out. Used instead of deadline() while the node is not running.
  [[nodiscard]] Instant next_request_timeout() const {
    return std::min(
        {parked_requests_.deadline(), forwards_.deadline(), reads_.next_request_timeout()});
  }
  [[nodiscard]] Instant deadline() const {
    return std::min({parked_requests_.deadline(), forwards_.deadline(), proposals_.deadline(),
                     reads_.deadline(), next_log_tick_at_, retry_at_});
  }

  [[nodiscard]] std::size_t parked_request_count() const { return parked_requests_.size(); }
  [[nodiscard]] std::size_t proposed_request_count() const { return proposals_.size(); }
  [[nodiscard]] std::size_t forwarded() const { return forwards_.size(); }
  [[nodiscard]] std::size_t pending_read_count() const { return reads_.size(); }
  [[nodiscard]] std::size_t fetching_read_count() const { return reads_.fetching_count(); }
  /// Number of requests in flight, excluding parked ones.
  [[nodiscard]] std::size_t in_flight() const {
    return proposed_request_count() + forwarded() + pending_read_count();
  }

  /// Whether more requests can be batched before the next `make_progress()` without overflowing a
  /// queue.
  [[nodiscard]] bool can_batch_more(const Context& context) const {
    return parked_request_count() == 0 &&
           pending_read_count() <= context.options.bounds.pending_reads_max / 16;
  }

  /// Whether a read has received its value from the disk, and others still wait for theirs.
  [[nodiscard]] bool expects_more_values() const { return reads_.expects_more_values(); }

  void check_invariants(const Context& context) const {
    SNOWFLK_ASSERT(reads_.size() <= context.options.bounds.pending_reads_max);
  }

 private:
  enum class AdmitResult : u8 { done, wait };
  /// The part of Raft's state that decides where a request goes and which quorum it needs.
  struct Leadership {
    bool is_leader = false;
    LogIndex configuration_index;
    static Leadership of(const Context& context) {
      return {context.is_leader(), context.raft->configuration_index()};
    }
    friend bool operator==(const Leadership&, const Leadership&) = default;
    SNOWFLK_STATE(is_leader, configuration_index);
  };

  // admission.cpp
  AdmitResult admit(const Dependencies& deps, const Origin& origin, Bytes command);
  AdmitResult admit_read(const Context& context, const Origin& origin, Bytes command,
                         LogIndex awaited_entry_index = {});
  AdmitResult admit_as_leader(const Dependencies& deps, const Origin& origin, Bytes command,
                              const machine::CommandInfo& command_info);
  AdmitResult admit_forced_upgrade(const Dependencies& deps, const Origin& origin, Bytes command,
                                   const machine::AdminCommand& give_up);
  std::optional<AdmitResult> verify_input_values(const Context& context, const Origin& origin,
                                                 std::span<const Bytes> keys);
  std::optional<AdmitResult> apply_backpressure(const Dependencies& deps, const Origin& origin,
                                                Bytes command);
  AdmitResult admit_write(const Dependencies& deps, const Origin& origin, Bytes command);
  void await_entry(const Dependencies& deps, const Origin& origin, LogIndex index);
  void propose(const Dependencies& deps, const Origin& origin, raft::EntryKind kind, Bytes payload);
  // node_commands.cpp
  AdmitResult admit_node_command(const Dependencies& deps, const Origin& origin, Bytes command,
                                 const machine::NodeCommand& node_command);
  AdmitResult change_members(const Dependencies& deps, const Origin& origin, Bytes changes);
  AdmitResult transfer(const Dependencies& deps, const Origin& origin, u64 target);
  // ticks.cpp
  bool append_time_tick(const Dependencies& deps) {
    return propose_own_entry(deps, raft::EntryKind::no_op, Bytes{});
  }
  void append_time_tick_if_due(const Dependencies& deps);
  AdmitResult admit_time_dependent_read(const Dependencies& deps, const Origin& origin,
                                        Bytes command, const machine::CommandInfo& command_info);
  std::optional<AdmitResult> check_clock_lag(const Dependencies& deps, const Origin& origin,
                                             const machine::CommandInfo& command_info);
  std::optional<AdmitResult> record_clock_lead(const Dependencies& deps, const Origin& origin);
  // type_switch.cpp
  void propose_type_upgrade(const Dependencies& deps);
  std::optional<AdmitResult> check_type_version(const Dependencies& deps, const Origin& origin,
                                                Bytes command,
                                                const machine::CommandInfo& command_info);
  // forwarding.cpp
  AdmitResult forward(const Dependencies& deps, const Origin& origin, Bytes command,
                      const machine::CommandInfo& command_info);
  static void fail_forward(const Context& context, const ForwardedCommand& forwarded);
  // requests.cpp
  void park(const Context& context, const Origin& origin, Bytes command);
  void request_read_index(const Dependencies& deps);
  bool has_space(const Dependencies& deps, u64 bytes);

  Proposals proposals_;
  ForwardedCommands forwards_;
  ParkedRequests parked_requests_;
  Reads reads_;
  WriteInputVerifier write_input_verifier_;
  bool is_forwarding_paused_ =
      false;  // a forwarded command was rejected; wait for an AppendEntries
  u64 read_id_counter_ = 0;
  Instant next_log_tick_at_ = kNever;
  LogIndex clock_lead_entry_;  // the last entry with which this node proposed a new clock lead
  Instant retry_at_ = kNever;  // when to retry the first parked request
  ReachabilityProbe reachability_probe_;
  Leadership polled_leadership_;             // as the last make_progress() found it
  std::optional<u64> blocked_append_bytes_;  // the smallest append for which it found no space
  u64 polled_relocations_ = 0;               // how many values merges had moved by then
  SNOWFLK_STATE(proposals_, forwards_, parked_requests_, reads_, write_input_verifier_,
                is_forwarding_paused_, read_id_counter_, next_log_tick_at_, clock_lead_entry_,
                retry_at_, reachability_probe_, polled_leadership_, blocked_append_bytes_,
                polled_relocations_);
};

}  // namespace snowflk::node
