// A test cluster with in-memory disks, instant message delivery and a manual clock.
//
// Small on purpose: faults, seeds and checks belong to sim/. This is for tests of what a node does,
// and shows the least that a driver has to do.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/node/node.hpp"

namespace snowflk::test {

/// A directory in memory. Writes are durable at once, and syncs are only counted.
class MemoryDisk {
 public:
  /// Returns false if the disk is full.
  bool perform(const bitcask::DiskAction& action);
  void set_capacity(u64 bytes) { capacity_ = bytes; }
  [[nodiscard]] u64 used() const;
  [[nodiscard]] std::expected<Bytes, bitcask::DiskError> read(const bitcask::DiskRead& read) const;
  [[nodiscard]] std::vector<bitcask::FoundFile> files() const;
  [[nodiscard]] u64 syncs() const { return syncs_; }
  std::map<bitcask::FileId, std::vector<std::byte>>& contents() { return contents_; }

 private:
  std::map<bitcask::FileId, std::vector<std::byte>> contents_;
  u64 syncs_ = 0;
  u64 capacity_ = UINT64_MAX;
};

/// One node with its disk and its pending effects.
struct Host {
  node::Options options;
  MemoryDisk disk;
  std::optional<node::Node> node;
  node::Effects effects;
  std::vector<bitcask::DiskOp> operations;      // pending
  std::vector<std::vector<std::byte>> written;  // payloads of the pending writes
  std::vector<node::Halt> halts;
  std::vector<node::Event> events;       // all events, across restarts
  u64 allocations = 0;                   // in its node's steps, if count_allocations is set
  std::size_t largest_step = 0;          // the most bytes of frames and replies in one step
  std::size_t most_replies = 0;          // in one step
  std::size_t most_reads = 0;            // the most disk reads in one step
  std::map<std::string_view, u64> sent;  // bytes, by kind of frame
  u64 bytes_written = 0;
  i64 wall_offset_ms = 0;
  bool has_preassigned_ids = true;      // without ids files, it boots as if bootstrap were over
  wire::FrameKind loses{};              // incoming frames of this kind are dropped
  bool disk_stopped = false;            // disk operations stay pending
  bool cut_off = false;                 // frames to and from it are lost
  u64 cut_off_at_written = UINT64_MAX;  // it is cut off when bytes_written passes this
  /// Called before each operation. If it returns true, the disk stalls until a restart.
  std::function<bool(const bitcask::DiskAction&)> fails_before;
  std::function<void()> after_step;  // called before the step's messages are delivered
};

/// Prepares a cluster that stays at the old protocol version `version`, because member 3 is cut off
/// and so cannot report its own.
inline void hold_at_version(Host& host, u16 version) {
  host.options.first_version = version;
  host.cut_off = host.options.self == NodeId{3};
}

template <class Wanted>
std::size_t events_of(const Host& host) {
  return static_cast<std::size_t>(std::ranges::count_if(host.events, [](const node::Event& event) {
    const auto* own = std::get_if<node::NodeEvent>(&event);
    return own != nullptr && std::holds_alternative<Wanted>(*own);
  }));
}

/// The number of snapshot transfers that the node aborted for reason `why`.
inline std::size_t given_up(const Host& host, node::SnapshotAbortReason why) {
  return static_cast<std::size_t>(std::ranges::count_if(host.events, [&](const node::Event& event) {
    const auto* given =
        std::get_if<node::SnapshotSendAborted>(std::get_if<node::NodeEvent>(&event));
    return given != nullptr && given->why == why;
  }));
}

/// What BenchCluster::ask() returns for a value.
inline std::string bulk(const std::string& value) {
  return "$" + std::to_string(value.size()) + value;
}

/// Returns the number of calls of operator new so far. Always zero unless a test replaces it.
extern u64 (*count_allocations)();

class BenchCluster {
 public:
  /// Nodes 1 to `count`, bootstrapped and booted.
  explicit BenchCluster(u32 count, u64 segment_bytes = 1ULL << 20,
                        const std::function<void(Host&)>& prepare = {});

  Host& host(u32 node) { return hosts_.at(node - 1); }
  node::Node& node(u32 node) { return *host(node).node; }

  /// The true wall clock time.
  [[nodiscard]] WallTime wall() const { return now_.wall; }

  /// Restarts the node on the same disk. Pending disk operations are lost.
  void boot(u32 node);
  /// Like boot(), but also reconnects the node to its peers.
  void restart(u32 node);
  void step(u32 node, const node::Input& input);
  /// Does everything that can be done without time passing.
  void settle();
  /// Lets time pass, a millisecond at a time.
  void run(Duration time);
  /// Runs until all nodes that are not cut off know one leader. Fails after 10 s.
  u32 elect();

  /// Sends `words` to a node as a client, and returns the reply as text, RESP2 without line ends:
  /// "+OK", ":1", "$value", "$-1", "-ERR …". Empty: none after 10 s.
  std::string ask(u32 node, std::vector<std::string_view> words);
  /// Like ask(), but does not wait for the reply.
  node::RequestId request(u32 node, std::vector<std::string_view> words);
  [[nodiscard]] std::string reply(node::RequestId request) const;
  /// Frees all replies and events so far.
  void forget();

 private:
  friend struct HostDriver;
  struct Flying {
    u32 from = 0;
    u32 to = 0;
    std::vector<std::byte> frame;
  };
  bool complete_disk(u32 node);
  bool deliver();

  std::vector<Host> hosts_;
  std::vector<Flying> flying_;
  std::map<u64, std::string> replies_;
  node::Now now_{.monotonic = Instant{1'000'000'000}, .wall = WallTime{1'000}};
  u64 requests_ = 0;
  u64 boots_ = 0;
};

}  // namespace snowflk::test
