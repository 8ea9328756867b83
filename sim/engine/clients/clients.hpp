// Simulated closed-loop clients. Each waits for a think time, sends a request to one node, and
// awaits the reply. A pipelining client sends several commands at once; as on a server connection,
// these are all reads or all writes.
//
// Owns the connections and the history. Like TCP, a connection neither reorders nor duplicates. If
// it breaks, pending requests have an unknown outcome. Only clients with a session retry them, and
// each attempt is a separate operation in the history.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "core/io/boundary.hpp"
#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"
#include "sim/engine/clients/session.hpp"
#include "sim/engine/clients/workload.hpp"

namespace snowflk::sim {

class Clients {
 public:
  explicit Clients(const WorldOptions& world);

  // ---- The workload --------------------------------------------------------------------------

  /// Schedules each client's first operation after a random think time.
  void begin(Schedule& schedule);
  /// Limits the number of operations that may still start.
  void limit(u32 operations) { operations_left_ = std::min(operations_left_, operations); }
  /// Reads every key once more, shortening think times to finish in about `time_budget` or less.
  void begin_final_reads(Duration time_budget, Schedule& schedule);
  /// Caps the mean think time at `mean`, including for clients that are already waiting.
  void cap_think_time(Duration mean, Schedule& schedule);
  /// Makes all clients avoid the nodes in this bitmask (bit 0 is node 1), even clients that
  /// otherwise never switch nodes. A mask of all nodes is treated as empty.
  void set_avoided_nodes(u32 nodes) {
    avoided_node_mask_ = nodes == (1U << nodes_) - 1 ? 0 : nodes;
  }
  /// Routes writing clients to the nodes in this bitmask, unless it is empty. Needed for Raft-only
  /// nodes, which do not forward requests, and for `chases_stale_reads`.
  void route_writes_to(u32 leaders) { leader_mask_ = leaders & ~avoided_node_mask_; }
  /// Wakes about half of the writing clients when a leader is elected. Raft-only nodes do not queue
  /// writes during an election, so a new leader would rarely get one immediately.
  void wake_writers(Schedule& schedule);
  /// Wakes each idle client with the probability `burst_ppm`.
  void begin_burst(Schedule& schedule);
  /// Whether all operations have been issued and completed.
  [[nodiscard]] bool done() const;
  /// Sends a scripted command to `node` from a new client, or pipelined after the operation
  /// `pipelined_after` if its client is still connected to `node`. An unknown command fails
  /// immediately.
  OperationId send_scripted(NodeId node, std::span<const std::string_view> words, Duration timeout,
                            Schedule& schedule, EventId cause,
                            std::optional<OperationId> pipelined_after = {});

  // ---- Client events; nullopt means nothing to record -----------------------------------------

  /// Starts the client's next operation once its think time has passed. See `Workload::draw()` for
  /// `user_state`.
  std::optional<Invoked> think(u64 client_id, const AnyMachine* user_state, Schedule& schedule,
                               EventId event);
  std::optional<Returned> on_reply_arrived(u64 slot, Schedule& schedule, EventId event);
  std::optional<Returned> on_timeout(u64 operation, Schedule& schedule, EventId event);
  /// Handles `disconnect_at_client`: the client detects a lost connection and ends a pending
  /// operation.
  std::optional<Returned> on_connection_lost(u64 connection_id, Schedule& schedule, EventId event);

  /// Adds a recorded request of a real client to the history. `text` is the command line.
  OperationId record_real_request(u64 connection, u64 request, std::string_view text,
                                  VirtualTime at);
  /// Completes a recorded request. Returns nullopt for an unknown request or a malformed reply.
  std::optional<Returned> record_real_reply(u64 connection, u64 request, Bytes reply,
                                            VirtualTime at);

  // ---- Events at a node ------------------------------------------------------------------------

  struct ClientMessage {
    u64 connection = 0;
    u64 request = 0;
    u32 client = 0;
    OperationId operation;
    std::vector<std::byte> bytes;  // the encoded command or reply
    SNOWFLK_STATE(connection, request, client, operation, bytes);
  };
  /// Handles `client_request`. Returns false and frees the slot if the connection is closed.
  /// Otherwise the caller must call release(slot).
  bool accept_request(u64 slot);
  [[nodiscard]] const ClientMessage& client_message(u64 slot) const {
    return client_messages_[slot];
  }
  void release(u64 slot) { client_messages_.free_slot(slot); }
  /// Rejects a request because its node is down. Frees the slot.
  void refuse(u64 slot, Schedule& schedule, EventId cause);
  /// Handles `disconnect_at_node`. Returns nullopt if the connection is not open at the node.
  std::optional<ClientDisconnected> on_client_gone(u64 connection_id);

  // ---- What nodes and faults do ----------------------------------------------------------------

  /// Requests and replies take the delays of `options` from now on.
  void set_network(const NetworkOptions& options) { network_ = options; }

  /// Sends a node's reply to its client. Does nothing if the connection is closed.
  void answer(const node::Reply& reply, Schedule& schedule, EventId cause);
  /// Closes the client's end of the connection and notifies the node.
  void disconnect(u64 connection_id, Schedule& schedule, EventId cause);
  /// Resets the connection and notifies both ends.
  void reset(u64 connection_id, Schedule& schedule, EventId cause);
  /// Closes all connections of `node`. Clients are notified, except after a power failure.
  void crash(NodeId node, CrashKind kind, Schedule& schedule, EventId cause);
  /// Returns a random open connection, or 0 if there is none.
  [[nodiscard]] u64 random_connection(Prng& prng) const;

  /// Reseeds the clients' random streams (`Prng::fork`).
  void fork(u64 number);

  [[nodiscard]] NodeId node_of(u64 connection) const { return connections_[connection - 1].node; }
  [[nodiscard]] const History& history() const { return history_; }
  /// For the operations of a client that runs outside the engine.
  [[nodiscard]] History& external_history() { return history_; }
  [[nodiscard]] u64 answered() const { return answered_operations_; }
  /// For a user's store, the node that sent the last successful reply. Otherwise unset.
  [[nodiscard]] NodeId last_replying_node() const { return last_replying_node_; }
  /// A final read and the node that was asked. Reads on a connection that the node had already
  /// closed are left out.
  struct FinalRead {
    OperationId operation;
    NodeId node;
    SNOWFLK_STATE(operation, node);
  };
  [[nodiscard]] std::span<const FinalRead> final_reads() const { return issued_final_reads_; }

 private:
  struct PendingRequest {
    u64 connection = 0;
    u64 request = 0;
    OperationId operation;
    SNOWFLK_STATE(connection, request, operation);
  };
  struct Client {
    u64 connection = 0;                       // connection id; 0 if not connected
    std::vector<PendingRequest> outstanding;  // oldest first
    u32 pipeline_remaining = 0;               // commands left to send in the current pipeline
    bool reads = false;                       // whether the current pipeline consists of reads
    bool scripted = false;                    // sends only scripted commands
    Duration timeout;
    Prng think, node_choice_prng, commands, values, delay;
    Session session;
    SNOWFLK_STATE(connection, outstanding, pipeline_remaining, reads, scripted, timeout, think,
                  node_choice_prng, commands, values, delay, session);
  };
  struct Connection {
    u32 client = 0;
    NodeId node;
    bool is_open_at_client = true;      // open, as far as the client knows
    bool was_accepted_by_node = false;  // the node has received a request on this connection
    bool is_closed_at_node = false;     // the node's end is closed, or was never opened
    u64 requests = 0;
    VirtualTime last_arrival_at_node;
    VirtualTime last_arrival_at_client;
    SNOWFLK_STATE(client, node, is_open_at_client, was_accepted_by_node, is_closed_at_node,
                  requests, last_arrival_at_node, last_arrival_at_client);
  };

  [[nodiscard]] Client& client_of(u32 id) { return clients_[id - 1]; }
  [[nodiscard]] Connection& connection_of(u64 id) { return connections_[id - 1]; }
  u32 add_client(u64 seed, Duration timeout, bool scripted);
  void schedule_next_operation(u32 client_id, Schedule& schedule, EventId cause);
  static void wake(u32 client_id, Schedule& schedule);
  [[nodiscard]] bool is_pinned_client(u32 client) const;
  [[nodiscard]] bool uses_session(u32 client) const;
  [[nodiscard]] bool is_avoided(NodeId node, u32 client) const {
    const u32 nodes =
        leader_mask_ != 0 && client > options_.readers ? ~leader_mask_ : avoided_node_mask_;
    return (nodes >> (node.value - 1) & 1) != 0;
  }
  NodeId choose_node(Client& client, u32 number) const;
  void maybe_switch_node(Client& client, u32 number, Schedule& schedule, EventId cause);
  /// Follows a redirect to `redirect_node`, or reconnects to a random node if it is unset.
  void follow_redirect(NodeId redirect_node, u32 number, Schedule& schedule, EventId cause);
  u64 connect(u32 client, NodeId node);
  bool has_final_read() const {
    return final_reads_started_ && next_final_read_ < workload_->final_reads() &&
           options_.clients > 0;
  }
  bool draw_pipelined_command(Client& client, u32 number, const AnyMachine* user_state);
  void schedule_next_if_idle(u32 client_id, Schedule& schedule, EventId cause);
  OperationId send(u32 client_id, std::span<const std::string_view> words, Schedule& schedule,
                   EventId event);
  Returned finish(u32 client_id, OperationId operation, Outcome outcome, std::string_view reply,
                  Schedule& schedule, EventId event);
  VirtualTime next_arrival_at_node(Connection& connection, VirtualTime now);
  VirtualTime next_arrival_at_client(Connection& connection, VirtualTime now);
  void notify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause);
  void renotify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause);

  u64 seed_ = 0;
  u32 nodes_ = 0;
  WorkloadOptions options_;
  NetworkOptions network_;
  Cloned<Workload> workload_;
  u32 operations_left_ = 0;
  u32 avoided_node_mask_ = 0;
  u32 leader_mask_ = 0;
  NodeId last_replying_node_;
  NodeId last_writing_node_;  // only with `chases_stale_reads`
  bool final_reads_started_ = false;
  std::size_t next_final_read_ = 0;  // index of the next final read
  std::vector<FinalRead> issued_final_reads_;
  u64 answered_operations_ = 0;
  std::vector<Client> clients_;          // indexed by client id - 1
  std::vector<Connection> connections_;  // by id - 1; ids are never reused
  Slots<ClientMessage> client_messages_;
  History history_;
  std::map<std::pair<u64, u64>, OperationId> recorded_requests_;  // by connection and request
  std::vector<std::string> words_;                                // scratch buffer
  std::vector<std::string_view> word_views_;                      // scratch buffer
  std::vector<std::byte> resp_;                                   // scratch buffer
  SNOWFLK_STATE(seed_, nodes_, options_, network_, workload_, operations_left_, avoided_node_mask_,
                SNOWFLK_NOT_STATE(leader_mask_), last_replying_node_, last_writing_node_,
                final_reads_started_, next_final_read_, issued_final_reads_, answered_operations_,
                clients_, connections_, client_messages_, history_,
                SNOWFLK_NOT_STATE(recorded_requests_),
                SNOWFLK_NOT_STATE(words_, word_views_, resp_));
};

}  // namespace snowflk::sim
