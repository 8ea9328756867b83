// A manually scheduled cluster of Raft instances with a fake network and fake disks. Nothing
// happens unless the test asks for it. It does not use the node, storage or simulator code.
//
// A message stays on the wire until it is delivered or dropped. A change of stored state is a
// write, and messages behind Gate::durable wait until all earlier writes are durable. With fast
// disks (the default) a write is durable at once; with slow disks it waits for finish_write().
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "core/raft/raft.hpp"

namespace snowflk::testing {

inline constexpr NodeId n1{1};
inline constexpr NodeId n2{2};
inline constexpr NodeId n3{3};
inline constexpr NodeId n4{4};
inline constexpr NodeId n5{5};

/// A message on the wire. An AppendEntries carries its entries.
struct Envelope {
  NodeId from;
  NodeId to;
  raft::Message message;
  std::vector<raft::EntryInfo> entries;
  std::vector<raft::Configuration> configurations{};
};

/// Builds an AppendEntries message from the arguments listed in Figure 2.
inline raft::AppendEntries append_entries(u64 term, u64 prev_log_index, u64 prev_log_term,
                                          u32 entry_count = 0, u64 leader_commit = 0) {
  return {.term = Term{term},
          .prev_log_index = LogIndex{prev_log_index},
          .prev_log_term = Term{prev_log_term},
          .leader_commit = LogIndex{leader_commit},
          .entry_count = entry_count};
}

/// What a server finds on its disk after a crash.
struct Stored {
  raft::HardState hard_state;
  std::vector<raft::EntryInfo> entries;
  std::vector<raft::Configured> configurations{};
};

/// A log from the terms of its entries, as the paper draws it: {1, 1, 4}.
std::vector<raft::EntryInfo> log_of(const std::vector<u64>& terms);
/// The terms of a log, in the same form.
std::vector<u64> terms_of(const raft::Log& log);

/// Builds a non-joint configuration from node IDs.
raft::Configuration configuration_of(const std::vector<u32>& voters,
                                     const std::vector<u32>& learners = {});

template <class M>
const M* as(const Envelope& envelope) {
  return std::get_if<M>(&envelope.message);
}

class RaftCluster {
 public:
  /// Starts servers 1 to `count` with empty storage, overriding self and voters in `options`. The
  /// last `joining_nodes` servers are not in the initial configuration.
  explicit RaftCluster(u32 count, const raft::Options& options = {}, u32 joining_nodes = 0);

  // The servers.
  [[nodiscard]] const std::vector<NodeId>& ids() const { return ids_; }
  /// The voters of the initial configuration.
  [[nodiscard]] const std::vector<NodeId>& voters() const { return options_.voters; }
  [[nodiscard]] bool is_up(NodeId id) const { return at(id).raft.has_value(); }
  /// REQUIRES: is_up(id).
  [[nodiscard]] const raft::Raft& server(NodeId id) const { return *at(id).raft; }
  /// Mutable access to a server, for calls that produce no output.
  [[nodiscard]] raft::Raft& settings(NodeId id) { return *at(id).raft; }
  [[nodiscard]] const Stored& stored(NodeId id) const { return at(id).stored; }
  /// The leader with the highest term, or the null ID if there is none.
  [[nodiscard]] NodeId leader() const;
  /// Restarts `id` from the given persistent state, to set up a test.
  void start(NodeId id, Stored stored, LogIndex commit_index = LogIndex{});

  // Time. All servers share one clock.
  [[nodiscard]] Instant now() const { return now_; }
  void advance(Duration span) { now_ = now_ + span; }
  /// Advances the clock to the timer deadline of `id`, if necessary, and fires only that timer.
  void time_out(NodeId id);
  /// Advances time, firing timers in order and delivering messages instantly.
  void run(Duration span);

  // Requests to one server.
  void campaign(NodeId id);
  /// Starts an election without a pre-vote and delivers everything. REQUIRES: the server wins.
  void elect(NodeId id);
  std::optional<LogIndex> propose(NodeId id, u32 size = 1);
  bool read(NodeId id, raft::ReadId read);
  void step_down(NodeId id);
  std::optional<raft::ChangeRefusal> change(NodeId id, const raft::Configuration& next);
  void transfer(NodeId id, NodeId target);
  void receive(NodeId to, NodeId from, const raft::Message& message,
               const std::vector<raft::EntryInfo>& entries = {},
               const std::vector<raft::Configuration>& configurations = {});

  // In-flight messages, in send order.
  std::vector<Envelope> wire;
  /// Takes the message from the wire; it is lost if the link is cut or the server is down.
  void deliver(std::size_t position);
  void duplicate(std::size_t position) { wire.push_back(wire[position]); }
  void drop(std::size_t position);
  void drop_all() { wire.clear(); }
  /// Delivers the messages that are on the wire now, but not those that they cause.
  void deliver_round();
  /// Finishes writes and delivers messages until there are none left.
  void settle();
  /// The last message of type M from `from` to `to` on the wire, or null if none.
  template <class M>
  [[nodiscard]] const M* last(NodeId from, NodeId to) const {
    for (auto it = wire.rbegin(); it != wire.rend(); ++it) {
      if (it->from == from && it->to == to && as<M>(*it) != nullptr) return as<M>(*it);
    }
    return nullptr;
  }
  template <class M>
  [[nodiscard]] std::size_t count(NodeId from, NodeId to) const {
    std::size_t found = 0;
    for (const Envelope& e : wire) found += e.from == from && e.to == to && as<M>(e) != nullptr;
    return found;
  }
  void cut(NodeId from, NodeId to) { cuts_.push_back({from, to}); }
  void isolate(NodeId id);
  void heal() { cuts_.clear(); }

  // The disks.
  bool slow_disks = false;
  [[nodiscard]] std::size_t writes_in_flight(NodeId id) const { return at(id).writes.size(); }
  void finish_write(NodeId id);   // the oldest; REQUIRES: there is one
  void finish_writes(NodeId id);  // all
  /// Discards volatile state, in-flight writes, and the messages that were waiting for them.
  void crash(NodeId id);
  void restart(NodeId id, LogIndex commit_index = LogIndex{}) {
    start(id, stored(id), commit_index);
  }

  // What the servers reported.
  std::vector<raft::Event> events;  // of all servers, in order
  [[nodiscard]] const std::vector<raft::ReadOutcome>& reads(NodeId id) const {
    return at(id).reads;
  }

 private:
  struct GatedMessage {
    u64 after_write = 0;  // sent once this many writes are durable
    raft::Outgoing outgoing;
  };
  struct Server {
    std::optional<raft::Raft> raft;
    Stored stored;
    std::deque<Stored> writes;
    u64 writes_issued = 0;
    u64 writes_done = 0;
    std::deque<GatedMessage> held;
    std::vector<raft::ReadOutcome> reads;
    u64 starts = 0;
  };
  struct Link {
    NodeId from;
    NodeId to;
    friend bool operator==(const Link&, const Link&) = default;
  };

  [[nodiscard]] const Server& at(NodeId id) const { return servers_[id.value - 1]; }
  [[nodiscard]] Server& at(NodeId id) { return servers_[id.value - 1]; }
  void process_output(NodeId id, const raft::Output& out);
  void write_changes(Server& server);
  void release(NodeId id);
  void send(NodeId from, const raft::Outgoing& outgoing);

  raft::Options options_;
  std::vector<NodeId> ids_;
  std::vector<Server> servers_;
  std::vector<Link> cuts_;
  Instant now_{1'000'000'000};
};

}  // namespace snowflk::testing
