// Snapshots of a user type: at the size limit, in chunks, and after its fields change.
#include <map>
#include <memory>
#include <string>

#include "core/node/audit/comparison.hpp"
#include "core/node/snapshot/snapshot_state.hpp"
#include "core/trace/codec.hpp"
#include "core/typed/typed_service.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"
#include "tests/core/node/snapshot/old_hints.hpp"
#include "tests/typed/till.hpp"

namespace snowflk::test {
namespace {

struct Stock {
  std::string goods;
};
struct Tally {};

// Builds of one type.
namespace shop_first {
struct Shop {
  using commands = Commands<Stock, Tally>;
  i64 deliveries = 0;
  i64 bytes = 0;
  std::vector<std::string> shelves;
  i64 apply(const Stock& stock) {
    shelves.push_back(stock.goods);
    bytes += std::ssize(stock.goods);
    return ++deliveries;
  }
  [[nodiscard]] i64 read(const Tally&) const { return deliveries; }
};
}  // namespace shop_first
namespace shop_swapped {
struct Shop {
  using commands = Commands<Stock, Tally>;
  i64 bytes = 0;
  i64 deliveries = 0;
  std::vector<std::string> shelves;
  i64 apply(const Stock&) { return ++deliveries; }
  [[nodiscard]] i64 read(const Tally&) const { return deliveries; }
};
}  // namespace shop_swapped
namespace shop_doubled {
struct Shop {
  using commands = Commands<Stock, Tally>;
  i64 deliveries = 0;
  i64 bytes = 0;
  std::vector<std::string> shelves;
  i64 apply(const Stock&) { return deliveries += 2; }
  [[nodiscard]] i64 read(const Tally&) const { return deliveries; }
};
}  // namespace shop_doubled
namespace shop_narrowed {
struct Shop {
  using commands = Commands<Stock, Tally>;
  i32 deliveries = 0;
  i64 bytes = 0;
  std::vector<std::string> shelves;
  i64 apply(const Stock&) { return ++deliveries; }
  [[nodiscard]] i64 read(const Tally&) const { return deliveries; }
};
}  // namespace shop_narrowed

template <class State>
const kv::Service* service_of() {
  static const std::unique_ptr<kv::Service> kService = typed::make_service(type_of<State>());
  return kService.get();
}

/// A cluster that begins with the first version of Shop.
class Shops {
 public:
  Shops(u32 nodes, u16 version, u64 bound = machine::kStateBytesMax,
        u16 first_version = wire::kBaseProtocolVersion)
      : cluster(nodes, 256U << 10,
                [&](Host& host) {
                  host.options.type = service_of<shop_first::Shop>();
                  host.options.version = version;
                  host.options.first_version = first_version;
                  host.options.bounds.state_bytes_max = bound;
                }),
        leader(cluster.elect()),
        other(leader % nodes + 1) {
    cluster.run(milliseconds(200));
  }

  std::string ask(u32 node, std::string_view name, const std::string& word = {}) {
    std::vector<Bytes> args{as_bytes(name)};
    if (!word.empty()) args.push_back(as_bytes(word));
    std::vector<std::byte> command;
    REQUIRE(service_of<shop_first::Shop>()->encode(args, command));
    const node::RequestId id{++requests_};
    cluster.step(node, node::ClientRequest{node::ClientId{1}, id, command});
    for (int ms = 0; cluster.reply(id).empty() && ms < 3000; ++ms) cluster.run(milliseconds(1));
    return cluster.reply(id);
  }
  /// Returns the number of accepted writes.
  int stock(int count, std::size_t bytes) {
    int taken = 0;
    for (int i = 0; i < count; ++i) {
      taken += ask(leader, "stock", std::string(bytes, 'g')).starts_with(":") ? 1 : 0;
    }
    return taken;
  }
  void take_snapshot(u32 node) {
    cluster.step(node, node::Compact{});
    cluster.run(milliseconds(300));
    REQUIRE(cluster.node(node).store().snapshot() == cluster.node(node).applied_index());
  }
  /// Cuts `other` off until its next start, and writes until it needs a snapshot.
  void force_snapshot_transfers(int count, std::size_t bytes) {
    cluster.host(other).cut_off = true;
    cluster.step(leader, node::PeerDown{.peer = NodeId{other}, .epoch = 1});
    cluster.run(seconds(2));
    REQUIRE(stock(count, bytes) == count);
    take_snapshot(leader);
    REQUIRE(cluster.node(leader).store().floor() > cluster.node(other).applied_index());
  }
  template <class State>
  void restart_as(u32 node) {
    cluster.host(node).cut_off = false;
    cluster.host(node).options.type = service_of<State>();
    cluster.host(node).options.version = wire::kProtocolVersion;
    cluster.restart(node);
    cluster.run(seconds(1));
  }
  std::string halt_of(u32 node) {
    const auto& halts = cluster.host(node).halts;
    REQUIRE(halts.size() == 1);
    CHECK(halts[0].kind == node::HaltKind::refused);
    CHECK(events_of<node::WithdrewFromRaft>(cluster.host(node)) == 0);
    return halts[0].reason;
  }

  BenchCluster cluster;
  u32 leader;
  u32 other;

 private:
  u64 requests_ = 0;
};

TEST_CASE("after a clean stop, a build with another apply() keeps the acknowledged results") {
  const u32 nodes = GENERATE(1U, 3U);
  Shops shops{nodes, wire::kProtocolVersion};
  REQUIRE(shops.stock(2, 1) == 2);
  // The followers stop with the third entry in their logs, before they hear that it is committed.
  shops.cluster.host(shops.leader).after_step = [&] {
    const raft::Raft* raft = shops.cluster.node(shops.leader).raft();
    const bool is_committed = raft != nullptr && raft->commit_index() == raft->log().last_index();
    for (u32 id = 1; id <= nodes && is_committed; ++id) {
      shops.cluster.host(id).loses = wire::kFrameKindOf<raft::AppendEntries>;
    }
  };
  REQUIRE(shops.ask(shops.leader, "stock", "g") == ":3");
  shops.cluster.host(shops.leader).after_step = {};
  for (u32 id = 1; id <= nodes; ++id) {
    shops.cluster.host(id).loses = {};
    if (id != shops.leader) shops.cluster.step(id, node::Stop{});
  }
  shops.cluster.run(milliseconds(100));
  shops.cluster.step(shops.leader, node::Stop{});
  shops.cluster.run(seconds(2));
  for (u32 id = 1; id <= nodes; ++id) {
    REQUIRE(shops.cluster.host(id).halts.size() == 1);
    shops.cluster.host(id).options.type = service_of<shop_doubled::Shop>();
  }
  for (u32 id = 1; id <= nodes; ++id) shops.cluster.restart(id);
  shops.cluster.elect();
  for (u32 id = 1; id <= nodes; ++id) CHECK(shops.ask(id, "tally") == ":3");
  CHECK(shops.ask(1, "stock", "g") == ":5");
}

TEST_CASE("a replica whose fields differ is rebuilt, although it has given the same replies") {
  Shops shops{3, wire::kProtocolVersion};
  shops.restart_as<shop_swapped::Shop>(shops.other);  // Its apply() fills no shelves.
  REQUIRE(shops.stock(1, 10) == 1);
  shops.cluster.run(seconds(5));
  CHECK(events_of<node::WithdrewFromRaft>(shops.cluster.host(shops.other)) == 1);
  shops.cluster.run(seconds(4));
  const node::Node& rebuilt = shops.cluster.node(shops.other);
  CHECK(rebuilt.comparison().confirmed() == rebuilt.applied_index());
}

TEST_CASE("a replica that has started from a snapshot meets the bound where the others do") {
  Shops shops{3, 6, 40'000};
  int taken = shops.stock(13, 1000);
  shops.take_snapshot(shops.other);
  shops.restart_as<shop_first::Shop>(shops.other);
  taken += shops.stock(50, 1000);
  CHECK(taken < 55);
  for (u32 node = 1; node <= 3; ++node) {
    CHECK(shops.ask(node, "tally") == ":" + std::to_string(taken));
  }
}

TEST_CASE("a state above 8 MiB is sent in parts") {
  Shops shops{3, wire::kPreviousProtocolVersion};
  shops.force_snapshot_transfers(9, 1'000'000);
  shops.restart_as<shop_first::Shop>(shops.other);
  shops.cluster.run(seconds(3));
  CHECK(shops.cluster.host(shops.leader).sent.contains("install_state"));
  for (u32 node = 1; node <= 3; ++node) {
    CHECK(shops.ask(node, "tally") == ":9");
    CHECK(shops.cluster.node(node).snapshot_refusal_reason().empty());
  }
}

TEST_CASE("without a snapshot, an older program halts at the entry that begins a later type") {
  BenchCluster cluster{1, 256U << 10, [](Host& host) {
                         host.options.type = service_of<till::V2>();
                         host.options.compacts = false;
                       }};
  cluster.run(seconds(1));
  REQUIRE(cluster.node(1).replica().machine().type_version() == 2);
  REQUIRE(cluster.node(1).store().snapshot() == LogIndex{});
  cluster.host(1).options.type = service_of<till::V1>();
  cluster.restart(1);
  cluster.run(seconds(1));
  REQUIRE(cluster.host(1).halts.size() == 1);
  CHECK(cluster.host(1).halts[0].reason.contains("version 2"));
}

TEST_CASE("a large state is in one hint, however many snapshots were taken") {
  Shops shops{1, wire::kProtocolVersion};
  for (int round = 0; round < 4; ++round) {
    shops.stock(1, 100'000);
    shops.take_snapshot(1);
  }
  u64 bytes = 0;
  for (const auto& hint : shops.cluster.node(1).store().manifest().hints) bytes += hint.bytes;
  CHECK(bytes < 450'000);
}

TEST_CASE("chunks of two different states are never combined") {
  Shops shops{3, 6};
  shops.cluster.host(shops.other).cut_off = true;
  const auto send = [&](u64 number, u64 hash) {
    const Term term = shops.cluster.node(shops.leader).raft()->hard_state().current_term;
    const wire::InstallSnapshot part{.term = term,
                                     .last_included_index = LogIndex{100 + hash},
                                     .last_included_term = term,
                                     .part = (1ULL << 32) + number,
                                     .done = number == 1,
                                     .data = as_bytes("abc")};
    std::vector<std::byte> frame;
    wire::encode({.cluster = ClusterId{7}, .self = NodeId{shops.leader}},
                 wire::InstallState{.part = part, .offset = 3 * number, .hash = hash}, frame);
    shops.cluster.step(shops.other, node::FrameReceived{NodeId{shops.leader}, frame});
    shops.cluster.settle();
    shops.cluster.run(milliseconds(10));
    return events_of<node::SnapshotReceived>(shops.cluster.host(shops.other));
  };
  CHECK(send(0, 1) == 0);
  CHECK(send(1, 2) == 0);
  CHECK(send(0, 2) == 0);
  CHECK(send(1, 2) == 1);
}

TEST_CASE("startup matches reordered fields by name, and safely rejects other changes") {
  Shops shops{1, wire::kProtocolVersion};
  shops.stock(2, 500);
  shops.take_snapshot(1);
  shops.restart_as<shop_narrowed::Shop>(1);
  CHECK(
      shops.halt_of(1).starts_with("cannot load the snapshot: its Shop has the field 'deliveries' "
                                   "as 'whole number of 64 bits'"));
  shops.restart_as<shop_first::Shop>(1);
  CHECK(shops.ask(1, "tally") == ":2");
  shops.restart_as<shop_swapped::Shop>(1);
  CHECK(shops.ask(1, "tally") == ":2");
}

TEST_CASE("a snapshot of protocol version 4 is read by position, and the upgrade replaces it") {
  // The log has no version entry, so it can pass for one of version 4.
  Shops shops{1, wire::kProtocolVersion, machine::kStateBytesMax, wire::kProtocolVersion};
  shops.stock(2, 500);
  shops.take_snapshot(1);
  const std::string positional = encode(shop_first::Shop{
      .deliveries = 2, .bytes = 1000, .shelves = std::vector(2, std::string(500, 'g'))});
  const auto to_positional = [&](Bytes encoded) {
    node::SnapshotState state = trace::decode<node::SnapshotState>(encoded).value();
    state.machine = as_bytes(positional);
    std::vector<std::byte> converted;
    trace::encode(state, converted);
    return converted;
  };
  rewrite_hints(shops.cluster.host(1).disk, std::identity{}, to_positional);
  shops.cluster.host(1).options.first_version = 4;
  shops.cluster.host(1).options.compacts_on_request = true;  // No other snapshot is due.
  shops.restart_as<shop_narrowed::Shop>(1);
  CHECK(shops.halt_of(1).ends_with("Upgrade snowflk first, and change fields later"));

  shops.restart_as<shop_first::Shop>(1);
  REQUIRE(events_of<node::VersionActivated>(shops.cluster.host(1)) == 1);
  CHECK(shops.ask(1, "tally") == ":2");
  shops.restart_as<shop_swapped::Shop>(1);
  CHECK(shops.ask(1, "tally") == ":2");
}

TEST_CASE("a snapshot install of other fields is refused, and the follower keeps its data") {
  Shops shops{3, 6};
  shops.force_snapshot_transfers(8, 200'000);
  shops.restart_as<shop_narrowed::Shop>(shops.other);
  const node::Node& follower = shops.cluster.node(shops.other);
  CHECK(follower.snapshot_refusal_reason().contains(
      "is refused: its Shop has the field 'deliveries'"));
  CHECK(follower.phase() == node::Phase::running);
  CHECK(events_of<node::SnapshotReceived>(shops.cluster.host(shops.other)) == 0);

  shops.restart_as<shop_swapped::Shop>(shops.other);
  shops.cluster.run(seconds(4));
  CHECK(shops.ask(shops.other, "tally") == ":8");
}

}  // namespace
}  // namespace snowflk::test
