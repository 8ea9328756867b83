// Simulated clients: each thinks, asks one node, and waits for the answer. A client with a pipeline
// sends several commands at once. As on a server's connection, these are all reads or all writes.
//
// Owns the connections and the history. A connection is a stream: it keeps the order of requests
// and duplicates none. When it breaks, the outcome of a pending request is unknown. A client
// repeats such a request only if it writes in a session. Each attempt is an operation of its own.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "core/node/api/boundary.hpp"
#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/base/time/slots.hpp"
#include "sim/clients/session.hpp"
#include "sim/clients/workload.hpp"

namespace snowflk::sim {

class Clients {
 public:
  Clients() = default;
  explicit Clients(const WorldOptions& world);

  // ---- The workload --------------------------------------------------------------------------

  /// Each client thinks for a while before its first operation.
  void begin(Schedule& schedule);
  /// At most `operations` more are begun from now on.
  void limit(u32 operations) { left_ = std::min(left_, operations); }
  /// Together, the clients read each key once more. They think so briefly that this ends `within`
  /// that time.
  void begin_final_reads(Duration within, Schedule& schedule);
  /// From now on, clients think no longer than `mean` on average, also those that think already.
  void hurry(Duration mean, Schedule& schedule);
  /// From now on no client asks these nodes (bit id - 1), not even a loyal one. A set of all nodes
  /// is ignored.
  void avoid(u32 nodes) { avoided_ = nodes == (1U << nodes_) - 1 ? 0 : nodes; }
  /// Protocol nodes forward nothing. So clients that write go to one of these nodes, unless there
  /// is none.
  void write_to(u32 leaders) { leaders_ = leaders & ~avoided_; }
  /// Nor do they park a write until there is a leader. So some clients ask a new leader at once.
  void greet_leader(Schedule& schedule);
  /// No operation is left to begin, and no client waits.
  [[nodiscard]] bool done() const;
  /// For scripts: a new client asks `node` and waits for `timeout`. An unknown command is answered
  /// at once, as a server does. If the client of `behind` is still connected to `node`, it asks.
  OperationId ask(NodeId node, std::span<const std::string_view> words, Duration timeout,
                  Schedule& schedule, EventId cause, std::optional<OperationId> behind = {});

  // ---- Events at a client; nothing: there is nothing to record --------------------------------

  /// client_think. `seen`: as for Workload::draw().
  std::optional<Invoked> think(u64 client_id, const AnyMachine* seen, Schedule& schedule,
                               EventId event);
  std::optional<Returned> take_reply(u64 slot, Schedule& schedule, EventId event);  // client_reply
  std::optional<Returned> give_up(u64 operation, Schedule& schedule,
                                  EventId event);  // client_patience
  /// client_broken: the client hears that its connection is gone. A pending operation ends.
  std::optional<Returned> notice_broken(u64 connection_id, Schedule& schedule, EventId event);

  /// A request of a real client, whose words were recorded: `text`, as a client would type it.
  OperationId note_request(u64 connection, u64 request, std::string_view text, VirtualTime at);
  /// The server's reply to such a request; nothing: that is not known.
  std::optional<Returned> note_reply(u64 connection, u64 request, Bytes reply, VirtualTime at);

  // ---- Events at a node ------------------------------------------------------------------------

  struct Parcel {
    u64 connection = 0;
    u64 request = 0;
    u32 client = 0;
    OperationId operation;
    std::vector<std::byte> bytes;  // of a command, or of a reply
    SNOWFLK_STATE(connection, request, client, operation, bytes);
  };
  /// client_request: returns false and frees the slot if the connection is gone. Otherwise the
  /// caller calls release(slot).
  bool arrives(u64 slot);
  [[nodiscard]] const Parcel& parcel(u64 slot) const { return parcels_[slot]; }
  void release(u64 slot) { parcels_.give_back(slot); }
  /// client_request, but the node is down. Frees the slot.
  void refuse(u64 slot, Schedule& schedule, EventId cause);
  /// client_gone: returns whose connection it was, or nothing if the node does not have it.
  std::optional<ClientLeft> leave(u64 connection_id);

  // ---- What nodes and faults do ----------------------------------------------------------------

  /// Requests and replies take the delays of `options` from now on.
  void set_network(const NetworkOptions& options) { network_ = options; }

  /// Ignored if the connection is gone.
  void answer(const node::Reply& reply, Schedule& schedule, EventId cause);
  /// The client closes the connection, and the node hears of it.
  void disconnect(u64 connection_id, Schedule& schedule, EventId cause);
  /// The connection breaks; both ends hear of it.
  void reset(u64 connection_id, Schedule& schedule, EventId cause);
  /// All connections of `node` end. Their clients hear of it, unless the machine lost its power.
  void crash(NodeId node, CrashKind kind, Schedule& schedule, EventId cause);
  /// Draws one of the open connections; 0: none is open.
  [[nodiscard]] u64 any_connection(Prng& prng) const;

  /// Later draws come from other streams (Prng::fork).
  void fork(u64 number);

  [[nodiscard]] NodeId node_of(u64 connection) const { return connections_[connection - 1].node; }
  [[nodiscard]] const History& history() const { return history_; }
  [[nodiscard]] const Workload& workload() const { return workload_; }
  [[nodiscard]] u64 answered() const { return answered_; }
  /// The node of a user's store that has given the last result; nobody for other nodes.
  [[nodiscard]] NodeId last_server() const { return last_server_; }
  /// A final read and the node that was asked. Reads on a connection that the node had already
  /// closed are left out.
  struct FinalRead {
    OperationId operation;
    NodeId node;
    SNOWFLK_STATE(operation, node);
  };
  [[nodiscard]] std::span<const FinalRead> final_reads() const { return final_asked_; }

 private:
  struct Asked {
    u64 connection = 0;
    u64 request = 0;
    OperationId operation;
    SNOWFLK_STATE(connection, request, operation);
  };
  struct Client {
    u64 connection = 0;        // 0: none
    std::vector<Asked> asked;  // without an answer, oldest first
    u32 more = 0;              // commands that it sends before it waits
    bool reads = false;        // whether these are reads
    bool scripted = false;     // asks only for a script
    Duration timeout;
    Prng think, choice, commands, values, delay;
    Session session;
    SNOWFLK_STATE(connection, asked, more, reads, scripted, timeout, think, choice, commands,
                  values, delay, session);
  };
  struct Connection {
    u32 client = 0;
    NodeId node;
    bool at_client = true;  // open, as far as the client knows
    bool at_node = false;   // a request on it has reached the node
    bool dead = false;      // the node's end is closed, or was never opened
    u64 requests = 0;
    VirtualTime last_to_node;
    VirtualTime last_to_client;
    SNOWFLK_STATE(client, node, at_client, at_node, dead, requests, last_to_node, last_to_client);
  };

  [[nodiscard]] Client& client_of(u32 id) { return clients_[id - 1]; }
  [[nodiscard]] Connection& connection_of(u64 id) { return connections_[id - 1]; }
  u32 add_client(u64 seed, Duration timeout, bool scripted);
  void think_later(u32 client_id, Schedule& schedule, EventId cause);
  [[nodiscard]] bool is_loyal(u32 client) const;
  [[nodiscard]] bool uses_session(u32 client) const;
  [[nodiscard]] bool is_avoided(NodeId node, u32 client) const {
    const u32 nodes = leaders_ != 0 && client > options_.readers ? ~leaders_ : avoided_;
    return (nodes >> (node.value - 1) & 1) != 0;
  }
  NodeId choose_node(Client& client, u32 number) const;
  void change_node(Client& client, u32 number, Schedule& schedule, EventId cause);
  /// After "not done". Nobody: to any node.
  void turn_to(NodeId named, u32 number, Schedule& schedule, EventId cause);
  u64 connect(u32 client, NodeId node);
  bool has_final_read() const {
    return final_reads_ && final_read_ < workload_.final_reads() && options_.clients > 0;
  }
  bool sends_more(Client& client, u32 number, const AnyMachine* seen);
  void go_on(u32 client_id, Schedule& schedule, EventId cause);
  OperationId send(u32 client_id, std::span<const std::string_view> words, Schedule& schedule,
                   EventId event);
  Returned finish(u32 client_id, OperationId operation, Outcome outcome, std::string_view reply,
                  Schedule& schedule, EventId event);
  VirtualTime to_node(Connection& connection, VirtualTime now);
  VirtualTime to_client(Connection& connection, VirtualTime now);
  void tell_broken(u64 connection_id, Schedule& schedule, EventId cause);
  void tell_broken_again(u64 connection_id, Schedule& schedule, EventId cause);

  const kv::Service* service_ = nullptr;
  u64 seed_ = 0;
  u32 nodes_ = 0;
  WorkloadOptions options_;
  NetworkOptions network_;
  Workload workload_;
  u32 left_ = 0;
  u32 avoided_ = 0;
  u32 leaders_ = 0;
  NodeId last_server_;
  bool final_reads_ = false;
  std::size_t final_read_ = 0;  // its number
  std::vector<FinalRead> final_asked_;
  u64 answered_ = 0;
  std::vector<Client> clients_;          // by id - 1
  std::vector<Connection> connections_;  // by id - 1; ids are never reused
  Slots<Parcel> parcels_;
  History history_;
  std::map<std::pair<u64, u64>, OperationId> noted_;  // by connection and request
  std::vector<std::string> words_;                    // reused
  std::vector<std::string_view> word_views_;          // reused
  std::vector<std::byte> resp_;                       // reused
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(service_), seed_, nodes_, options_, network_, workload_, left_,
                avoided_, SNOWFLK_NOT_STATE(leaders_), last_server_, final_reads_, final_read_,
                final_asked_, answered_, clients_, connections_, parcels_, history_,
                SNOWFLK_NOT_STATE(noted_), SNOWFLK_NOT_STATE(words_, word_views_, resp_));
};

}  // namespace snowflk::sim
