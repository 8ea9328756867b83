// On a full disk, writes fail fast, reads and deletions still work, and space is reclaimed.
#include <string>

#include "core/bitcask/io/data_drop.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

constexpr u64 kSmallDisk = 6ULL << 20;

std::string filler() { return std::string(20'000, 'f') + "."; }

BenchCluster on_small_disks(u32 nodes, u64 segment_bytes = 1ULL << 20) {
  return BenchCluster{nodes, segment_bytes, [](Host& host) {
                        host.options.reserves = true;
                        host.disk.set_capacity(kSmallDisk);
                      }};
}

/// Writes keys 0, 1, 2 ... until merges cannot free enough space. Returns the number written.
u32 fill_up(BenchCluster& cluster, const std::string& prefix = "") {
  u32 keys = 0;
  for (u32 refused = 0; refused < 2;) {
    REQUIRE(keys < 1000);
    const std::string answer =
        cluster.ask(cluster.elect(), {"SET", prefix + std::to_string(keys), filler()});
    refused = answer == "+OK" ? 0 : refused + 1;
    if (refused == 0) keys += 1;
    cluster.run(refused == 0 ? milliseconds(2) : seconds(2));
  }
  return keys;
}

bool refuses_at_once(BenchCluster& cluster, u32 node) {
  const auto request = cluster.request(node, {"SET", "one", "more"});
  cluster.settle();
  return cluster.reply(request) == "-" + std::string{machine::kDiskFullText};
}

TEST_CASE("on full disks, expiry and FLUSHALL make space for writes") {
  BenchCluster cluster = on_small_disks(GENERATE(1U, 3U));
  const u32 keys = fill_up(cluster);
  CHECK(cluster.ask(1, {"SNOWFLK.EXEC", "2", "INCR", "n"}).starts_with("-MISCONF"));
  for (u32 key = 0; key < keys; key += 2) {
    REQUIRE(cluster.ask(1, {"SNOWFLK.EXEC", "3", "EXPIRE", std::to_string(key), "5"}) == "*1:1");
    cluster.run(milliseconds(1));
  }
  cluster.run(seconds(10));
  CHECK(fill_up(cluster, "new") > keys / 3);
  CHECK(cluster.ask(1, {"FLUSHALL"}) == "+OK");
  cluster.run(seconds(3));
  CHECK(fill_up(cluster) > keys * 3 / 4);
}

TEST_CASE("a merge that does not fit is retried in the space of the reserve") {
  BenchCluster cluster = on_small_disks(1);
  cluster.elect();
  for (u32 key = 0; key < 50; ++key) cluster.ask(1, {"SET", std::to_string(key), filler()});
  cluster.run(seconds(1));
  for (u32 key = 0; key < 12; ++key) cluster.ask(1, {"DEL", std::to_string(key)});
  cluster.run(seconds(1));
  Host& host = cluster.host(1);
  const u64 used = host.disk.used();
  // Too little for the merge, but enough to take the reserve back as if the disk were not full.
  host.disk.set_capacity(used + 400'000);
  const auto changes = events_of<node::DiskFullChanged>(host);
  cluster.step(1, node::Compact{});
  cluster.run(seconds(1));
  CHECK(events_of<node::DiskFullChanged>(host) > changes);
  CHECK(host.disk.used() < used - 10 * filler().size());
  CHECK(!cluster.node(1).is_full());
}

TEST_CASE("snapshots without changed keys do not accumulate hint files") {
  BenchCluster cluster{1};
  cluster.elect();
  cluster.ask(1, {"SET", "k", "v"});
  for (int round = 0; round < 8; ++round) {
    cluster.ask(1, {"DEL", "missing"});
    cluster.step(1, node::Compact{});
    cluster.run(milliseconds(200));
    REQUIRE(cluster.node(1).store().snapshot() == cluster.node(1).applied_index());
  }
  // The key, its new location after a merge, and the last state.
  CHECK(cluster.node(1).store().manifest().hints.size() <= 3);
}

TEST_CASE("a snapshot gives up its hint of all keys if that takes the last free space") {
  BenchCluster cluster{1, 1ULL << 20, [](Host& host) { host.options.bounds.hints_max = 2; }};
  cluster.elect();
  const bitcask::Store& store = cluster.node(1).store();
  const auto snapshot = [&] {
    cluster.step(1, node::Compact{});
    cluster.run(milliseconds(200));
  };
  for (int key = 0; key < 200; ++key) {
    cluster.ask(1, {"SET", std::string(100, 'k') + std::to_string(key), "v"});
  }
  snapshot();
  const u64 all_keys_bytes = store.manifest().hints.front().bytes;
  cluster.ask(1, {"SET", "k", "second hint file"});
  snapshot();
  REQUIRE(store.manifest().hints.size() == 2);
  cluster.ask(1, {"SET", "k", "third hint file"});
  cluster.run(milliseconds(200));
  MemoryDisk& disk = cluster.host(1).disk;
  disk.set_capacity(disk.used() + all_keys_bytes);
  snapshot();
  CHECK(store.snapshot() == cluster.node(1).applied_index());
}

TEST_CASE("on full disks reads continue, and deletions make space for writes") {
  const u32 nodes = GENERATE(1U, 3U);
  const u64 segment_bytes = GENERATE(1ULL << 20, 64ULL << 20);  // The second exceeds the disk.
  CAPTURE(nodes, segment_bytes);
  BenchCluster cluster = on_small_disks(nodes, segment_bytes);
  const u32 keys = fill_up(cluster);
  // A sixth of the disk is the reserve, and a sixth of each batch is padding.
  CHECK(keys * filler().size() > kSmallDisk * 3 / 5);
  for (u32 restarts = 0; restarts < 20; ++restarts) {  // Each start takes a segment.
    CAPTURE(restarts);
    for (u32 node = 1; node <= nodes; ++node) {
      REQUIRE(refuses_at_once(cluster, node));
      REQUIRE(cluster.ask(node, {"GET", "7"}) == bulk(filler()));
    }
    for (u32 node = 1; node <= nodes; ++node) cluster.restart(node);
    fill_up(cluster, std::to_string(restarts) + ".");  // Sealing a segment may free some space.
  }
  const u32 leader = cluster.elect();
  const u64 written = cluster.host(leader).bytes_written;
  cluster.run(seconds(3));
  CHECK(cluster.host(leader).bytes_written == written);

  for (u32 key = 0; key < keys; key += 2) {
    REQUIRE(cluster.ask(leader, {"DEL", std::to_string(key)}) == ":1");
    cluster.run(milliseconds(1));
  }
  cluster.run(seconds(2));
  CHECK(fill_up(cluster, "new") > keys / 3);
  CHECK(cluster.ask(nodes, {"GET", "7"}) == bulk(filler()));
}

TEST_CASE("deletions leave space for the snapshot that frees their own log") {
  const u32 at_once = GENERATE(1U, 20U, 100U);
  CAPTURE(at_once);
  BenchCluster cluster = on_small_disks(1);
  const u32 keys = fill_up(cluster);
  const std::string absent(3'000, 'k');
  for (u32 key = 0; key < keys; key += 5) {
    for (u32 i = 0; i < at_once; ++i) cluster.request(1, {"DEL", std::to_string(key), absent});
    cluster.settle();
  }
  cluster.run(seconds(10));
  CHECK(!cluster.node(1).is_compacting());
  cluster.restart(1);
  cluster.elect();
  CHECK(cluster.ask(1, {"DEL", "1"}) == ":1");
}

TEST_CASE("deletions that change no key add no hint files on a full disk") {
  BenchCluster cluster = on_small_disks(1, bitcask::kSegmentBytesMin);
  fill_up(cluster);
  const bitcask::Store& store = cluster.node(1).store();
  const auto take_snapshots = [&](u64 count) {
    const u64 target = store.snapshots() + count;
    for (u32 sent = 0; store.snapshots() < target; ++sent) {
      REQUIRE(sent < 1'000);
      REQUIRE(cluster.ask(1, {"DEL", std::string(3'000, 'k')}) == ":0");
    }
  };
  take_snapshots(4);
  const std::size_t hints = store.manifest().hints.size();
  take_snapshots(9);
  CHECK(cluster.node(1).is_full());
  CHECK(store.manifest().hints.size() == hints);
}

TEST_CASE("on a full disk, hint files keep no stale copies of large sessions") {
  BenchCluster cluster = on_small_disks(1, bitcask::kSegmentBytesMin);
  const std::string session = cluster.ask(cluster.elect(), {"SNOWFLK.SESSION", "OPEN"}).substr(1);
  const std::string value(30'000, 'v');
  cluster.ask(1, {"SET", "large", value});
  REQUIRE(cluster.ask(1, {"SNOWFLK.CALL", session, "1", "GETDEL", "large"}) == bulk(value));
  fill_up(cluster);
  const bitcask::Store& store = cluster.node(1).store();
  const u64 target = store.snapshots() + 6;
  for (u32 sent = 0; store.snapshots() < target; ++sent) {
    REQUIRE(sent < 1'000);
    REQUIRE(cluster.ask(1, {"DEL", std::string(3'000, 'k')}) == ":0");
    REQUIRE(cluster.node(1).is_full());
    u64 bytes = 0;
    for (const auto& hint : store.manifest().hints) bytes += hint.bytes;
    REQUIRE(bytes < 2 * value.size());
  }
}

TEST_CASE("a snapshot leaves out the unmodified keys if the rest would not fit beside them") {
  // The hint of all keys takes about 10 blocks, so each later file is the first not to fit once.
  const u64 free_blocks = GENERATE(range(4U, 18U));
  CAPTURE(free_blocks);
  BenchCluster cluster{1, 1ULL << 20, [](Host& host) {
                         host.options.reserves = true;
                         host.options.bounds.hints_max = 2;
                       }};
  cluster.elect();
  for (u32 key = 0; key < 2'000; ++key) cluster.request(1, {"SET", std::to_string(key), "old"});
  cluster.settle();
  cluster.step(1, node::Compact{});
  cluster.run(seconds(1));
  cluster.ask(1, {"DEL", "1"});
  cluster.ask(1, {"SET", "2", "new"});
  cluster.run(seconds(1));

  // Another program takes the free space, and then most of the released reserve.
  Host& host = cluster.host(1);
  host.disk.set_capacity(host.disk.used());
  bool has_taken_reserve = false;
  host.fails_before = [&](const bitcask::DiskAction&) {
    const u64 capacity = host.disk.used() + free_blocks * bitcask::kBlockBytes;
    const bool is_released = std::ranges::any_of(host.disk.files(), [](const auto& found) {
      return found.file.kind == bitcask::FileKind::reserve && found.size == 0;
    });
    if (is_released && !std::exchange(has_taken_reserve, true)) host.disk.set_capacity(capacity);
    return false;
  };
  cluster.step(1, node::Compact{});
  cluster.run(seconds(1));
  REQUIRE(has_taken_reserve);
  cluster.ask(1, {"DEL", "3"});
  cluster.run(seconds(2));
  CHECK(cluster.node(1).store().snapshot() == cluster.node(1).applied_index());

  host.disk.set_capacity(UINT64_MAX);
  cluster.restart(1);
  cluster.elect();
  CHECK(cluster.ask(1, {"DBSIZE"}) == ":1998");
  CHECK(cluster.ask(1, {"GET", "2"}) == bulk("new"));
}

TEST_CASE("a full node leaves space for the table of watches") {
  BenchCluster cluster = on_small_disks(1, bitcask::kSegmentBytesMin);
  cluster.ask(cluster.elect(), {"SNOWFLK.WATCH", "k"});
  for (u32 key = 0; key < cluster.node(1).options().bounds.changed_keys_max; ++key) {
    cluster.request(1, {"SET", "w" + std::to_string(key), ""});
    if (key % 100 == 0) cluster.settle();
  }
  fill_up(cluster);
  const auto& node = cluster.node(1);
  REQUIRE(node.is_full());
  CHECK(node.store().sizes().headroom >=
        node.replica().machine().saved_bytes() + node.store().sizes().buffered_entry_bytes_max / 4);
  CHECK(cluster.ask(1, {"DEL", "1"}) == ":1");
}

TEST_CASE("a merge that does not fit is done in smaller ones") {
  BenchCluster cluster = on_small_disks(1);
  const u32 keys = fill_up(cluster);
  const auto erase = [&](u32 from, u32 every) {
    for (u32 key = from; key < keys; key += every) cluster.request(1, {"DEL", std::to_string(key)});
    cluster.run(seconds(3));
  };
  erase(keys * 9 / 10, 1);
  erase(0, 3);
  REQUIRE_FALSE(cluster.node(1).is_full());
  erase(1, 6);
  cluster.step(1, node::Compact{});
  cluster.run(seconds(3));
  const bitcask::Manifest& manifest = cluster.node(1).store().durable_manifest();
  u64 bytes = 0;
  for (const auto& file : manifest.merged) bytes += file.bytes;
  for (const auto& row : manifest.segments) {
    bytes += row.compacted && !row.is_obsolete_segment ? row.bytes : 0;
  }
  CHECK(bytes < cluster.node(1).replica().records().size() * filler().size() * 5 / 4);
}

TEST_CASE("a leader holds no more uncommitted entries than a full follower can take") {
  BenchCluster cluster = on_small_disks(3);
  const u32 leader = cluster.elect();
  cluster.run(milliseconds(200));
  cluster.host(leader).cut_off = true;
  for (u32 key = 0; key < 60; ++key) {
    cluster.request(leader, {"SET", std::to_string(key), filler()});
    cluster.settle();
  }
  CHECK(cluster.node(leader).raft()->uncommitted_bytes() < (256U << 10) + 2 * filler().size());
  cluster.host(leader).cut_off = false;
  cluster.run(milliseconds(500));
  CHECK(cluster.ask(leader, {"DBSIZE"}) == ":60");
}

TEST_CASE("a leader with a full disk steps down if a majority has free space") {
  BenchCluster cluster = on_small_disks(3);
  const u32 first = cluster.elect();
  for (u32 node = 1; node <= 3; ++node) {
    if (node != first) cluster.host(node).disk.set_capacity(UINT64_MAX);
  }
  for (u32 key = 0; key < 400; ++key) {
    REQUIRE(cluster.ask(first, {"SET", std::to_string(key), filler()}) == "+OK");
    cluster.run(milliseconds(2));
  }
  CHECK(cluster.elect() != first);
  cluster.host(first).disk.set_capacity(UINT64_MAX);
  cluster.run(seconds(5));
  CHECK(!cluster.node(first).is_full());
  CHECK(cluster.ask(first, {"DBSIZE"}) == ":400");
}

TEST_CASE("a leader with space refuses writes when the majority has none") {
  BenchCluster cluster = on_small_disks(3);
  const u32 leader = cluster.elect();
  cluster.host(leader).disk.set_capacity(UINT64_MAX);
  fill_up(cluster);
  CHECK(refuses_at_once(cluster, leader));
  CHECK(cluster.ask(leader, {"DEL", "1"}) == ":1");
  cluster.host(1 + leader % 3).disk.set_capacity(UINT64_MAX);
  cluster.run(seconds(1));
  CHECK(cluster.ask(leader, {"SET", "one", "more"}) == "+OK");
}

/// Three nodes with small reserves. The disk of one follower is small too.
struct OneSmallDisk {
  static constexpr u64 kSegment = 256ULL << 10;
  static constexpr u64 kCapacity = 2ULL << 20;
  BenchCluster cluster{3, kSegment, [](Host& host) {
                         host.options.reserves = true;
                         host.disk.set_capacity(kCapacity);
                       }};
  u32 leader = cluster.elect();
  u32 small = 1 + leader % 3;
  u32 third = 1 + small % 3;

  OneSmallDisk() {
    cluster.host(leader).disk.set_capacity(UINT64_MAX);
    cluster.host(third).disk.set_capacity(UINT64_MAX);
    cluster.run(seconds(2));
  }
  void write(u32 count, u32 keys) {
    for (u32 i = 0; i < count; ++i) {
      REQUIRE(cluster.ask(leader, {"SET", std::to_string(i % keys), filler()}) == "+OK");
      cluster.run(milliseconds(2));
    }
  }
  /// Lets the small follower fall behind, and partitions it while all but 10 keys are deleted.
  void strand(u32 keys) {
    write(keys, keys);
    cluster.host(small).cut_off = true;
    for (u32 key = 10; key < keys; ++key) cluster.request(leader, {"DEL", std::to_string(key)});
    cluster.run(milliseconds(400));
  }
  std::size_t drops() { return events_of<node::DataDropped>(cluster.host(small)); }
  void check_all_serve() {
    for (u32 node = 1; node <= 3; ++node) {
      CHECK(cluster.ask(node, {"DBSIZE"}) == ":10");
      CHECK(cluster.ask(node, {"GET", "7"}) == bulk(filler()));
      CHECK(!cluster.node(node).is_full());
    }
  }
};

TEST_CASE_METHOD(OneSmallDisk, "a leader keeps nothing for a follower that has no space") {
  write(600, 150);
  cluster.run(seconds(1));
  CHECK(events_of<node::MemberOutOfSpace>(cluster.host(leader)) > 0);
  CHECK(given_up(cluster.host(leader), node::SnapshotAbortReason::no_room) == 1);
  const u64 sent = cluster.host(leader).sent["install_snapshot"];
  write(150, 150);
  cluster.run(seconds(3));
  CHECK(cluster.host(leader).sent["install_snapshot"] == sent);
  CHECK(cluster.node(leader).store().sealed_segments() == 1);
  CHECK(drops() == 0);  // The snapshot would not fit anyway.

  cluster.host(small).disk.set_capacity(UINT64_MAX);
  cluster.run(seconds(1));
  CHECK(cluster.ask(small, {"DBSIZE"}) == ":150");
}

TEST_CASE_METHOD(OneSmallDisk, "a leader gives up a snapshot install before its own disk is full") {
  cluster.host(small).disk.set_capacity(UINT64_MAX);
  cluster.host(small).cut_off = true;
  cluster.run(seconds(1));
  write(250, 250);
  cluster.run(milliseconds(200));
  cluster.host(small).cut_off = false;
  cluster.host(small).disk_stopped = true;
  cluster.run(milliseconds(200));
  REQUIRE(cluster.node(leader).is_installing());
  // The bound alone would allow 7 MB more.
  cluster.host(leader).disk.set_capacity(cluster.host(leader).disk.used() + (6ULL << 20));
  const auto changes = events_of<node::DiskFullChanged>(cluster.host(leader));
  write(400, 20);
  CHECK(given_up(cluster.host(leader), node::SnapshotAbortReason::own_room) == 1);
  CHECK(events_of<node::DiskFullChanged>(cluster.host(leader)) == changes);
}

TEST_CASE("a snapshot install continues while the log holds many entries that wait for it") {
  BenchCluster cluster{3, 64ULL << 10, [](Host&) {}};
  const u32 leader = cluster.elect();
  const u32 behind = 1 + leader % 3;
  const u32 other = 1 + behind % 3;
  cluster.host(behind).cut_off = true;
  cluster.run(seconds(1));
  const std::string value(10'000, 'v');
  for (u32 i = 0; i < 60; ++i) REQUIRE(cluster.ask(leader, {"SET", "k", value}) == "+OK");
  cluster.run(seconds(1));
  REQUIRE(cluster.node(leader).store().floor() > cluster.node(behind).applied_index());
  cluster.host(other).cut_off = true;
  for (u32 i = 0; i < 100; ++i) cluster.request(leader, {"SET", "k", value});
  cluster.run(milliseconds(10));
  REQUIRE(cluster.node(leader).store().sealed_segments() > 12);
  cluster.host(behind).cut_off = false;
  cluster.run(seconds(3));
  CHECK(given_up(cluster.host(leader), node::SnapshotAbortReason::too_slow) == 0);
  CHECK(cluster.ask(leader, {"SET", "k", "last"}) == "+OK");
}

TEST_CASE_METHOD(OneSmallDisk, "a full follower keeps its data while the leader lacks a value") {
  strand(300);
  for (const u32 id : {leader, third}) {
    const bitcask::Records& records = cluster.node(id).replica().records();
    const_cast<bitcask::Records&>(records).put_uncached(as_bytes("7"),
                                                        bitcask::kCorruptValueLocation);
  }
  cluster.step(leader, node::Compact{});
  cluster.host(small).cut_off = false;
  cluster.run(seconds(10));
  CHECK(drops() == 0);

  REQUIRE(cluster.ask(leader, {"SET", "7", filler()}) == "+OK");
  cluster.run(seconds(10));
  CHECK(drops() == 1);
  check_all_serve();
}

TEST_CASE_METHOD(OneSmallDisk, "a full follower drops its data for a snapshot that fits") {
  // Covers both cases: the leader's log still has the missing entries, or has been compacted.
  const u32 keys = GENERATE(90U, 300U);
  CAPTURE(keys);
  strand(keys);
  const raft::HardState before = cluster.node(small).raft()->hard_state();
  cluster.host(small).cut_off = false;
  cluster.run(seconds(3));
  CHECK(drops() == 1);
  check_all_serve();
  CHECK(cluster.node(small).raft()->hard_state() == before);
  CHECK(!cluster.host(small).disk.contents().contains(bitcask::kDroppedManifest));
}

TEST_CASE_METHOD(OneSmallDisk, "a full follower that cannot answer its leader drops its data") {
  write(60, 60);
  cluster.host(small).disk.set_capacity(0);
  for (u32 key = 0; key < 60; ++key) {
    cluster.request(leader, {"SET", std::to_string(key), filler()});
  }
  strand(90);
  // The follower's replies are blocked on entries that it accepted but cannot write.
  REQUIRE(cluster.node(small).durable_index() < cluster.node(small).store().last_index());
  cluster.restart(leader);
  cluster.elect();
  cluster.host(small).cut_off = false;
  cluster.run(seconds(2));
  CHECK(drops() == 1);
  cluster.host(small).disk.set_capacity(kCapacity);
  cluster.run(seconds(3));
  check_all_serve();
}

TEST_CASE_METHOD(OneSmallDisk, "a follower keeps its data while the majority needs it") {
  strand(300);
  cluster.host(small).cut_off = false;
  cluster.host(third).cut_off = true;
  cluster.run(seconds(2));
  REQUIRE(events_of<node::MemberOutOfSpace>(cluster.host(leader)) > 0);
  REQUIRE(drops() == 0);

  // A majority that holds only what the follower has too may have dropped the rest since.
  std::vector<std::byte> frame;
  const raft::Log& log = cluster.node(small).raft()->log();
  wire::encode({.cluster = ClusterId{7}, .self = NodeId{leader}},
               wire::FollowerBehind{.held_index = log.last_index(),
                                    .held_term = log.last_term(),
                                    .bytes = cluster.node(leader).store().stored_bytes()},
               frame);
  for (int i = 0; i < 20; ++i) {
    cluster.step(small, node::FrameReceived{.from = NodeId{leader}, .frame = frame});
    cluster.run(milliseconds(30));
  }
  REQUIRE(drops() == 0);

  cluster.host(third).cut_off = false;
  cluster.run(seconds(2));
  CHECK(drops() == 1);
  check_all_serve();
}

TEST_CASE_METHOD(OneSmallDisk, "a node that crashes while it drops its data has all or none") {
  strand(300);
  cluster.host(small).cut_off = false;
  const raft::HardState before = cluster.node(small).raft()->hard_state();
  const LogIndex last = cluster.node(small).durable_index();
  const BenchCluster stranded = cluster;
  for (const int operations : {0, 1, 2, 3, 9, 60}) {
    CAPTURE(operations);
    cluster = stranded;
    Host& host = cluster.host(small);
    int done = -1;
    bool is_durable = false;
    host.fails_before = [&](const bitcask::DiskAction& action) {
      const auto* rename = std::get_if<bitcask::Rename>(&action);
      if (done < 0 && (rename == nullptr || rename->to != bitcask::kDroppedManifest)) return false;
      is_durable = is_durable || std::holds_alternative<bitcask::SyncDirectory>(action);
      if (std::holds_alternative<bitcask::Unlink>(action)) REQUIRE(is_durable);
      return ++done == operations;
    };
    for (int waited = 0; waited < 3000 && !host.disk_stopped; ++waited) {
      cluster.run(milliseconds(1));
    }
    REQUIRE(host.disk_stopped);
    host.fails_before = nullptr;
    host.disk_stopped = false;
    host.cut_off = true;
    cluster.restart(small);
    cluster.run(milliseconds(10));
    if (operations == 0) {
      CHECK(cluster.node(small).durable_index() >= last);
    } else {
      CHECK(cluster.node(small).refusing_reason().contains("dropped its data"));
    }
    host.cut_off = false;
    cluster.run(seconds(2));
    check_all_serve();
    CHECK(cluster.node(small).raft()->hard_state() == before);
  }
}

TEST_CASE_METHOD(OneSmallDisk, "a damaged node is no part of a majority with space") {
  auto& files = cluster.host(third).disk.contents();
  std::erase_if(files,
                [](const auto& one) { return one.first.kind == bitcask::FileKind::manifest; });
  cluster.host(third).disk.set_capacity(0);  // Keeps it out of the quorum.
  cluster.restart(third);
  fill_up(cluster);
  CHECK(refuses_at_once(cluster, leader));
  CHECK(cluster.ask(leader, {"DEL", "1"}) == ":1");
}

}  // namespace
}  // namespace snowflk::test
