// Uses the Raft library with a custom transport and storage: three servers in one process, in
// virtual time. The leader crashes, then all servers do. No acknowledged command may be lost.
// docs/build-on/BARE_RAFT.md explains the loop.
//
//   build/release/bin/bare_raft
#include <cstdio>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <snowflk/raft.hpp>

namespace {

namespace raft = snowflk::raft;
using snowflk::Instant;
using snowflk::LogIndex;
using snowflk::milliseconds;
using snowflk::NodeId;

/// Raft tracks only an entry's term, kind and size. The application stores the payload.
struct Entry {
  raft::EntryInfo info;
  std::string payload;
};

/// The state that must survive a crash.
struct Store {
  raft::HardState hard_state;
  std::vector<Entry> log;  // The entry with index i is log[i - 1].
};

struct Packet {
  NodeId from;
  NodeId to;
  raft::Message message;
  std::vector<Entry> entries;  // only for AppendEntries
};

/// The servers' environment: the clock, the network, and the commands acknowledged to clients.
struct World {
  Instant now;
  std::deque<Packet> packets;
  std::map<LogIndex, std::string> acknowledged;
};

class Server {
 public:
  Server(NodeId self, World& world) : self_(self), world_(world) { restart(); }

  /// Simulates a crash: discards volatile state and restarts Raft from the durable store.
  void restart() {
    written_ = durable_;
    held_.clear();
    proposed_.clear();
    applied_.clear();
    std::vector<raft::EntryInfo> infos;
    for (const Entry& entry : durable_.log) infos.push_back(entry.info);
    const raft::Options options{.self = self_, .voters = {{1}, {2}, {3}}};
    const snowflk::Prng random{++starts_, self_.value, 0};  // A real server takes a random seed.
    raft_.emplace(options, durable_.hard_state, raft::Log{infos}, LogIndex{}, random, world_.now);
  }

  void receive(const Packet& packet) {
    std::vector<raft::EntryInfo> infos;
    for (const Entry& entry : packet.entries) infos.push_back(entry.info);
    raft().on(world_.now, packet.from, packet.message, {.infos = infos}, out_);
    carry_out(packet.entries);
  }

  void tick() {
    if (world_.now < raft().deadline()) return;
    raft().on_deadline(world_.now, out_);
    carry_out();
  }

  /// Does nothing unless this server is the leader. The command is acknowledged once applied.
  void propose(const std::string& command) {
    const auto size = static_cast<snowflk::u32>(command.size());
    const auto index = raft().propose(world_.now, raft::EntryKind::command, size, out_);
    if (!index) return;
    written_.log.push_back({raft().log().entry(*index), command});
    proposed_[*index] = raft().hard_state().current_term;
    carry_out();
  }

  /// Simulates fsync, then sends the messages that were waiting for it.
  void sync() {
    durable_ = written_;
    for (Packet& packet : held_) world_.packets.push_back(std::move(packet));
    held_.clear();
  }

  [[nodiscard]] bool leads() { return raft().role() == raft::Role::leader; }
  /// The state machine: the payload of each applied entry.
  [[nodiscard]] const std::vector<std::string>& applied() const { return applied_; }

 private:
  raft::Raft& raft() {
    SNOWFLK_ASSERT(raft_.has_value());
    return *raft_;
  }

  /// Processes Raft's output after each call. `received` holds the incoming message's entries.
  void carry_out(const std::vector<Entry>& received = {}) {
    store(received);
    for (const raft::Outgoing& outgoing : out_.messages) send(outgoing);
    out_.clear();
    apply();
  }

  void store(const std::vector<Entry>& received) {
    written_.hard_state = raft().hard_state();
    if (out_.truncated_from != LogIndex{}) written_.log.resize(out_.truncated_from.value - 1);
    for (snowflk::u32 i = 0; i < out_.stored.count; ++i) {
      written_.log.push_back(received[out_.stored.skipped + i]);
    }
    if (out_.no_op != LogIndex{}) written_.log.push_back({raft().log().entry(out_.no_op), ""});
  }

  void send(const raft::Outgoing& outgoing) {
    Packet packet{.from = self_, .to = outgoing.to, .message = outgoing.message, .entries = {}};
    if (const auto* append = std::get_if<raft::AppendEntries>(&outgoing.message)) {
      for (snowflk::u32 i = 0; i < append->entry_count; ++i) {
        packet.entries.push_back(written_.log[append->prev_log_index.value + i]);
      }
    }
    // A `Gate::durable` message must wait for the sync, even if a server sends it to itself.
    const bool waits = outgoing.gate == raft::Gate::durable;
    (waits ? held_ : world_.packets).push_back(std::move(packet));
  }

  void apply() {
    while (applied_.size() < raft().commit_index().value) {
      const Entry& entry = written_.log[applied_.size()];
      applied_.push_back(entry.payload);
      const LogIndex index{applied_.size()};
      // If the entry has another term, a later leader has replaced the one that we proposed.
      const auto proposal = proposed_.extract(index);
      if (proposal && proposal.mapped() == entry.info.term) {
        world_.acknowledged.emplace(index, entry.payload);
      }
    }
  }

  NodeId self_;
  World& world_;
  snowflk::u64 starts_ = 0;
  Store durable_;
  Store written_;
  std::optional<raft::Raft> raft_;
  raft::Output out_;
  std::deque<Packet> held_;
  std::map<LogIndex, snowflk::Term> proposed_;
  std::vector<std::string> applied_;
};

class Cluster {
 public:
  /// Advances time by 1 ms, which is also the network latency. Disks sync every tenth step.
  void step() {
    world_.now = world_.now + milliseconds(1);
    std::deque<Packet> arriving;
    arriving.swap(world_.packets);
    for (const Packet& packet : arriving) servers_[packet.to.value - 1].receive(packet);
    for (Server& server : servers_) {
      server.tick();
      if (world_.now.value % milliseconds(10).value == 0) server.sync();
    }
  }

  /// Proposes a command per step until `count` are acknowledged, leaving later ones in flight.
  bool write_until(std::size_t count) {
    const Instant end = world_.now + snowflk::seconds(10);
    while (world_.acknowledged.size() < count && world_.now < end) {
      for (Server& server : servers_) server.propose("at " + std::to_string(world_.now.value));
      step();
    }
    std::printf("%zu commands are acknowledged\n", world_.acknowledged.size());
    return world_.acknowledged.size() >= count;
  }

  void crash(bool only_leader) {
    std::puts(only_leader ? "the leader crashes and restarts" : "all servers crash and restart");
    for (Server& server : servers_) {
      if (!only_leader || server.leads()) server.restart();
    }
  }

  /// Lets the servers catch up, then counts the acknowledged commands missing from any of them.
  std::size_t count_lost() {
    for (int i = 0; i < 2000; ++i) step();
    std::size_t lost = 0;
    for (const auto& [index, command] : world_.acknowledged) {
      bool is_kept = true;
      for (const Server& server : servers_) {
        const std::vector<std::string>& applied = server.applied();
        is_kept = is_kept && index.value <= applied.size() && applied[index.value - 1] == command;
      }
      if (!is_kept) lost += 1;
    }
    std::printf("acknowledged=%zu lost=%zu\n", world_.acknowledged.size(), lost);
    return lost;
  }

 private:
  World world_;
  std::vector<Server> servers_{{{1}, world_}, {{2}, world_}, {{3}, world_}};
};

}  // namespace

int main() {
  Cluster cluster;
  if (!cluster.write_until(100)) return 1;
  cluster.crash(true);
  if (!cluster.write_until(205)) return 1;
  cluster.crash(false);
  if (!cluster.write_until(300)) return 1;
  return cluster.count_lost() == 0 ? 0 : 1;
}
