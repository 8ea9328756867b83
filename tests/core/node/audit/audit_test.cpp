// Replicas that are wrong despite valid checksums: diverged state, and stale directory copies.
#include <string>

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"
#include "tests/support/chosen_keys.hpp"

namespace snowflk::test {
namespace {

using node::Agreement;
using node::Phase;

/// Longer than the interval between two state comparisons.
constexpr Duration kRound = seconds(4);

struct AuditFixture {
  BenchCluster cluster;
  u32 leader = cluster.elect();
  u32 follower = leader % 3 + 1;
  u32 third = follower % 3 + 1;

  explicit AuditFixture(u32 nodes = 3)
      : cluster{nodes, 64ULL << 10, [](Host& host) { host.options.value_cache_bytes = 0; }} {
    cluster.run(milliseconds(100));
    REQUIRE(cluster.ask(leader, {"MSET", "k", "wrong", "k", "right"}) == "+OK");
    cluster.run(seconds(1));
  }

  /// Makes node `id` diverge by pointing the key at its previous value, also in a snapshot.
  void diverge(u32 id) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): the fault is that memory changes.
    auto& records = const_cast<bitcask::Records&>(cluster.node(id).replica().records());
    const Bytes key = as_bytes(std::string_view{"k"});
    const bitcask::RecordLocation right = records.find(key).location;
    bitcask::RecordLocation wrong = right;
    wrong.offset -= bitcask::record_bytes(1, 5);
    REQUIRE(records.relocate(key, right, wrong));
    cluster.step(id, node::Compact{});
    cluster.settle();
  }
  void add_keys(u64 slices) {
    std::vector<std::string> words{"MSET"};
    for (u32 i = 0; i < slices * kProductionBounds.slice_keys; ++i) {
      words.insert(words.end(), {"key" + std::to_string(i), "value"});
    }
    REQUIRE(cluster.ask(leader, {words.begin(), words.end()}) == "+OK");
  }
  Agreement agreement(u32 id) { return cluster.node(id).comparison().result().agreement; }
  template <class Done>
  bool until(Duration timeout, Done done) {
    for (Duration waited{0}; waited < timeout && !done(); waited = waited + milliseconds(1)) {
      cluster.run(milliseconds(1));
    }
    return done();
  }
  /// Cuts off the third member, and writes so much that it will need a snapshot.
  void leave_third_behind() {
    cluster.host(third).cut_off = true;
    for (u32 i = 0; i < 60; ++i) {
      REQUIRE(cluster.ask(leader, {"SET", "other", std::string(10'000, 'v')}) == "+OK");
    }
  }
  /// The leader's state is wrong, and the third member, which is cut off, needs a snapshot.
  void dispute_while_third_is_behind() {
    cluster.host(third).cut_off = true;
    diverge(leader);
    leave_third_behind();
    REQUIRE(until(kRound * 20, [&] { return agreement(leader) == Agreement::no_majority; }));
    cluster.run(kRound * 2);
    REQUIRE(cluster.node(leader).store().floor() > cluster.node(third).applied_index());
  }
  std::string replace(u32 id) {
    const std::string shown = std::to_string(cluster.node(id).directories().own());
    return cluster.ask(leader, {"RAFT.REPLACE", std::to_string(id), shown});
  }
};

TEST_CASE("members confirm their states soon after startup, and write nothing for it") {
  AuditFixture at;
  const LogIndex last = at.cluster.node(at.leader).store().last_index();
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(500));
  CHECK(at.cluster.node(at.follower).comparison().confirmed() == last);
  CHECK(at.cluster.node(at.leader).store().last_index() == last);
  CHECK(events_of<node::StatesCompared>(at.cluster.host(at.leader)) == 0);
}

TEST_CASE("a follower whose state differs is rebuilt") {
  AuditFixture at;
  at.diverge(at.follower);
  REQUIRE(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("wrong"));
  at.cluster.run(kRound);
  CHECK(events_of<node::WithdrewFromRaft>(at.cluster.host(at.follower)) == 1);
  CHECK(events_of<node::WithdrewFromRaft>(at.cluster.host(at.third)) == 0);
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("right"));
  at.cluster.restart(at.follower);
  at.cluster.run(kRound);
  CHECK(events_of<node::WithdrewFromRaft>(at.cluster.host(at.follower)) == 1);
  CHECK(at.agreement(at.leader) == Agreement::all);
}

TEST_CASE("a follower whose state differs does not participate, also after a restart") {
  AuditFixture at;
  at.diverge(at.follower);
  Host& host = at.cluster.host(at.follower);
  at.cluster.run(milliseconds(100));
  host.cut_off_at_written = host.bytes_written + 1;  // Partition it right after the result.
  REQUIRE(at.until(kRound, [&] { return host.node->phase() == Phase::refusing; }));
  at.cluster.run(milliseconds(100));
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(100));
  CHECK(host.node->phase() == Phase::refusing);
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}).starts_with("-MISCONF the state of this node"));
}

TEST_CASE("an outvoted leader stops answering, transfers leadership, and is rebuilt") {
  AuditFixture at;
  at.diverge(at.leader);
  REQUIRE(at.until(kRound, [&] { return at.agreement(at.leader) == Agreement::leader_differs; }));
  CHECK(at.cluster.ask(at.leader, {"GET", "k"}).starts_with("-MISCONF the state of this node"));
  at.cluster.run(milliseconds(20));  // Far less than an election timeout.
  const NodeId next = at.cluster.node(at.third).raft()->leader();
  CHECK((next == NodeId{at.follower} || next == NodeId{at.third}));
  at.cluster.run(kRound * 2);
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(at.cluster.ask(id, {"GET", "k"}) == bulk("right"));
    CHECK(at.agreement(id) == Agreement::all);
    CHECK(events_of<node::SnapshotReceived>(at.cluster.host(id)) == (id == at.leader ? 1 : 0));
  }
}

TEST_CASE("a follower that is outvoted together with its leader is rebuilt too") {
  AuditFixture at{5};
  at.diverge(at.leader);
  at.diverge(at.follower);
  REQUIRE(at.until(kRound, [&] { return at.agreement(at.leader) == Agreement::leader_differs; }));
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}).starts_with("-MISCONF the state of this node"));
  at.cluster.run(kRound * 3);
  for (u32 id = 1; id <= 5; ++id) CHECK(at.cluster.ask(id, {"GET", "k"}) == bulk("right"));
}

TEST_CASE("a leader whose state no majority confirms sends no snapshot") {
  AuditFixture at;
  at.dispute_while_third_is_behind();
  at.cluster.host(at.third).cut_off = false;
  at.cluster.run(kRound * 2);
  CHECK(events_of<node::SnapshotReceived>(at.cluster.host(at.third)) == 0);
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("right"));

  // The operator stops the diverged node and marks the correct one as trusted. That node cannot
  // commit until it has sent a snapshot.
  at.cluster.host(at.leader).cut_off = true;
  at.cluster.run(kRound * 2);
  CHECK(events_of<node::SnapshotReceived>(at.cluster.host(at.third)) == 0);
  at.cluster.host(at.follower).options.clears_suspected_divergence = true;
  at.cluster.restart(at.follower);
  at.cluster.run(kRound * 2);
  CHECK(at.cluster.ask(at.third, {"GET", "k"}) == bulk("right"));
}

TEST_CASE("a node that suspects divergence sends no snapshot after a restart") {
  AuditFixture at;
  at.add_keys(GENERATE(0U, 7U) + 1);
  at.dispute_while_third_is_behind();
  at.cluster.host(at.follower).cut_off = true;
  at.cluster.host(at.third).cut_off = false;
  at.cluster.restart(at.leader);
  at.cluster.run(kRound * 2);
  REQUIRE(at.cluster.node(at.leader).raft()->role() == raft::Role::leader);
  CHECK(events_of<node::SnapshotReceived>(at.cluster.host(at.third)) == 0);
}

TEST_CASE("a leader that suspects divergence learns that a follower has installed its snapshot") {
  AuditFixture at;
  at.leave_third_behind();
  at.cluster.run(kRound);
  Host& third = at.cluster.host(at.third);
  third.after_step = [&] { third.cut_off = events_of<node::SnapshotReceived>(third) != 0; };
  third.cut_off = false;
  REQUIRE(at.until(kRound, [&] { return third.cut_off; }));
  third.after_step = {};
  REQUIRE(at.cluster.ask(at.leader, {"MSET", "k", "wrong", "k", "right"}) == "+OK");
  at.cluster.run(milliseconds(100));
  at.diverge(at.follower);
  REQUIRE(at.until(kRound * 2, [&] { return at.agreement(at.leader) == Agreement::no_majority; }));
  third.cut_off = false;
  at.cluster.run(kRound * 2);
  CHECK(third.node->applied_index() == at.cluster.node(at.leader).applied_index());
}

TEST_CASE("a leader whose suspicion ends requests a wake-up for the snapshot that it withheld") {
  AuditFixture at{5};
  REQUIRE(at.leader != 5);
  at.add_keys(3);  // The follower asks to be rebuilt before all keys have been compared.
  at.cluster.host(at.third).cut_off = true;
  at.cluster.host(5).loses = wire::kFrameKindOf<wire::CompareRequest>;
  at.diverge(at.follower);
  Host& leader = at.cluster.host(at.leader);
  REQUIRE(at.until(kRound * 20, [&] { return leader.node->comparison().is_state_suspect(); }));

  std::optional<Instant> deadline_when_cleared;
  leader.after_step = [&] {
    if (deadline_when_cleared || leader.node->comparison().is_state_suspect()) return;
    deadline_when_cleared = leader.effects.deadline;
  };
  at.cluster.host(5).loses = {};
  at.cluster.run(kRound * 2);
  REQUIRE(deadline_when_cleared);
  CHECK(deadline_when_cleared->value == 0);
  CHECK(events_of<node::SnapshotReceived>(at.cluster.host(at.follower)) == 1);
}

TEST_CASE("a persisted suspicion of divergence clears when a majority agrees on all keys") {
  AuditFixture at;
  at.add_keys(7);
  at.cluster.host(at.third).cut_off = true;
  at.diverge(at.leader);
  REQUIRE(at.until(kRound * 12, [&] {
    return at.cluster.node(at.follower).directories().suspect_slice_midpoint() != 0;
  }));
  at.cluster.run(milliseconds(100));
  at.cluster.host(at.leader).cut_off = true;
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(100));
  REQUIRE(at.cluster.node(at.follower).comparison().is_state_suspect());
  at.cluster.host(at.third).cut_off = false;
  at.cluster.run(kRound);
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(100));
  CHECK(!at.cluster.node(at.follower).comparison().is_state_suspect());
}

TEST_CASE("a suspected divergence persists while the store grows, and while members miss rounds") {
  AuditFixture at;
  at.cluster.host(at.third).loses = wire::kFrameKindOf<wire::CompareRequest>;
  at.diverge(at.leader);
  const auto ends = [&] { return at.agreement(at.leader) != Agreement::no_majority; };
  REQUIRE(at.until(kRound * 2, [&] { return !ends(); }));
  at.add_keys(7);
  CHECK(!at.until(kRound * 2, ends));
  at.cluster.host(at.follower).loses = wire::kFrameKindOf<wire::CompareRequest>;
  CHECK(!at.until(kRound * 2, ends));
  CHECK(at.cluster.node(at.leader).comparison().is_state_suspect());
  CHECK(at.cluster.node(at.leader).raft()->role() == raft::Role::leader);
}

TEST_CASE("a diverged former leader is audited on the affected keys when it returns") {
  AuditFixture at;
  at.cluster.host(at.third).loses = wire::kFrameKindOf<wire::CompareRequest>;
  at.diverge(at.leader);
  at.cluster.run(kRound * 2);
  at.add_keys(15);
  at.cluster.run(kRound * 3);
  at.cluster.host(at.leader).cut_off = true;
  at.cluster.host(at.third).loses = {};
  REQUIRE(at.until(kRound * 3, [&] { return at.agreement(at.third) == Agreement::all; }));
  at.cluster.run(kRound);
  at.cluster.host(at.leader).cut_off = false;
  at.cluster.run(kRound * 3);
  CHECK(at.cluster.ask(at.leader, {"GET", "k"}) == bulk("right"));
}

TEST_CASE("a divergence revealed by a reply persists after an election") {
  AuditFixture at;
  at.add_keys(31);
  at.cluster.host(at.third).loses = wire::kFrameKindOf<wire::CompareRequest>;
  at.diverge(at.leader);
  REQUIRE(at.cluster.ask(at.leader, {"SET", "k", "new", "NX", "GET"}) == bulk("wrong"));
  const auto doubts = [&] {
    return at.cluster.node(at.leader).directories().suspect_slice_midpoint() != 0;
  };
  REQUIRE(at.until(kRound * 2, doubts));
  at.cluster.host(at.third).loses = {};
  at.cluster.run(milliseconds(100));

  SECTION("the node restarts, and only one other answers") {
    at.cluster.host(at.third).cut_off = true;
    at.cluster.host(at.follower).cut_off = true;
    at.cluster.run(seconds(1));
    at.cluster.restart(at.leader);
    at.cluster.host(at.follower).cut_off = false;
    CHECK(!at.until(kRound * 2, [&] { return !doubts(); }));
    CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("right"));
  }
  SECTION("another leader finds the key soon") {
    at.cluster.host(at.leader).cut_off = true;
    at.cluster.run(seconds(2));
    CHECK(at.agreement(at.third) == Agreement::all);
    at.cluster.host(at.leader).cut_off = false;
    at.cluster.run(kRound * 2);
    CHECK(at.cluster.ask(at.leader, {"GET", "k"}) == bulk("right"));
    CHECK(!doubts());
  }
}

TEST_CASE("a sweep passes each position once, wherever it begins and as slices shrink") {
  node::KeySlice slice = node::KeySlice::around(0xC000'0000, 4 * kProductionBounds.slice_keys);
  const node::KeySlice stored = node::KeySlice::from_midpoint(slice.midpoint());
  CHECK((stored.begin() == slice.begin() && stored.end() == slice.end()));
  node::KeySpaceSweep sweep;
  sweep.begin(slice);
  u32 rounds = 0;
  for (; !sweep.is_done(); ++rounds) {
    sweep.advance_past(slice);
    slice = node::KeySlice::around(sweep.position(), 8 * kProductionBounds.slice_keys);
  }
  CHECK(rounds == 1 + 6);
  CHECK(sweep.position() == 0xC000'0000);
}

TEST_CASE("chosen keys do not enlarge the slice of a routine comparison") {
  const auto keys_of_first_round = [](const bitcask::Keydir& keys, u32 suspect_slice_midpoint) {
    node::Options options;
    options.self = NodeId{1};
    options.voters = {NodeId{1}, NodeId{2}, NodeId{3}};
    node::Comparison comparison{options};
    comparison.resume(suspect_slice_midpoint);
    comparison.maybe_start_round(Instant{0}, Term{1}, LogIndex{1}, keys);
    const auto question =
        comparison.maybe_start_round(Instant{0} + kRound, Term{1}, LogIndex{1}, keys);
    REQUIRE(question.has_value());
    u64 count = 0;
    keys.for_each_in_range(node::KeySlice{question->slice}.range(), [&](Bytes, u64) { ++count; });
    return count;
  };
  bitcask::Keydir keys;
  SECTION("a slice with nearly equal hashes is narrowed") {
    for (u64 i = 0; i < 40'000; ++i) keys.put(as_bytes(testing::key_with_hash(i << 32)), i);
    CHECK(keys_of_first_round(keys, 0) > 0);
    CHECK(keys_of_first_round(keys, 0) < 3 * kProductionBounds.table_keys_max);
  }
  SECTION("an oversized position is skipped, except after a divergence") {
    for (u64 i = 0; i < 75'000; ++i) keys.put(as_bytes(testing::key_with_hash(i)), i);
    CHECK(keys_of_first_round(keys, 0) == 0);
    CHECK(keys_of_first_round(keys, 1) == 75'000);
  }
}

TEST_CASE("replies that differed before protocol version 5 are not state divergence") {
  BenchCluster cluster{3, 64ULL << 10, [](Host& host) { hold_at_version(host, 4); }};
  REQUIRE(cluster.ask(cluster.elect(), {"SET", "k", "v"}) == "+OK");
  cluster.run(milliseconds(200));
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): as if it had given another reply.
  auto& replica = const_cast<machine::Replica&>(cluster.node(2).replica());
  replica.restart_digest();
  cluster.run(kRound);
  cluster.host(3).cut_off = false;
  cluster.restart(3);
  cluster.run(seconds(1));
  cluster.run(kRound);
  CHECK(cluster.node(2).comparison().confirmed() == cluster.node(2).applied_index());
  CHECK(events_of<node::StatesCompared>(cluster.host(2)) == 0);
}

TEST_CASE("a suspected divergence in replies alone ends with the next election") {
  AuditFixture at;
  for (const u32 id : {at.leader, at.follower}) {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): as if it had given other replies.
    auto& replica = const_cast<machine::Replica&>(at.cluster.node(id).replica());
    replica.restore(replica.applied(), id);
  }
  at.cluster.run(kRound);
  REQUIRE(at.agreement(at.third) == Agreement::no_majority);
  at.cluster.host(at.leader).cut_off = true;
  at.cluster.run(seconds(1));
  at.cluster.host(at.leader).cut_off = false;
  at.cluster.run(kRound);
  for (const u32 id : {1U, 2U, 3U}) {
    CHECK(at.agreement(id) == Agreement::all);
    CHECK(events_of<node::WithdrewFromRaft>(at.cluster.host(id)) == 0);
  }
}

TEST_CASE("a member that has applied later entries gives no hash for an earlier one") {
  AuditFixture at;
  node::Comparison comparison{at.cluster.host(at.follower).options};
  const node::Node& follower = at.cluster.node(at.follower);
  bitcask::DiskRequests requests;
  std::vector<bitcask::Event> events;
  comparison.on_hash_request(NodeId{at.leader}, {.index = follower.applied_index().previous()});
  comparison.on_applied(follower.replica(), follower.store(), {requests, events});
  const auto answer = comparison.take_hash_reply();
  CHECK((answer && answer->hash == 0));
}

TEST_CASE("successive comparisons cover the values of all keys") {
  AuditFixture at;
  at.add_keys(3);
  at.cluster.run(milliseconds(100));
  at.diverge(at.follower);
  const Host& host = at.cluster.host(at.follower);
  CHECK(at.until(kRound * 4, [&] { return host.node->comparison().hash().reads() > 0; }));
  at.cluster.run(milliseconds(10));
  CHECK(host.node->comparison().hash().reads() <= 2 * kProductionBounds.slice_keys);
  at.cluster.run(kRound * 4);
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("right"));
}

TEST_CASE("a follower on an older copy gives up its id for good, and catches up once admitted") {
  AuditFixture at;
  Host& host = at.cluster.host(at.follower);
  const MemoryDisk copy = host.disk;
  const u64 old_id = host.node->directories().own();
  REQUIRE(at.cluster.ask(at.leader, {"SET", "k", "newer"}) == "+OK");
  at.cluster.run(milliseconds(100));
  host.disk = copy;
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(500));
  CHECK(host.node->phase() == Phase::waiting);
  CHECK(at.cluster.node(at.leader).directories().refuses(NodeId{at.follower}));

  const u64 lost = GENERATE(0U, 1U);
  host.disk.contents().erase({bitcask::FileKind::ids, lost});
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(500));
  CHECK(host.node->phase() == Phase::waiting);
  CHECK(host.node->directories().own() != old_id);

  const Term before = at.cluster.node(at.leader).raft()->hard_state().current_term;
  REQUIRE(at.replace(at.follower) == "+OK");
  at.cluster.run(seconds(2));
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("newer"));
  CHECK(host.node->raft()->hard_state().current_term > before);
  CHECK(events_of<node::RollbackDetected>(host) == 1);

  // The cluster has since replaced the directory ID in this copy.
  host.disk = copy;
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(500));
  CHECK(host.node->phase() == Phase::waiting);
  REQUIRE(at.replace(at.follower) == "+OK");
  at.cluster.run(seconds(2));
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("newer"));
}

TEST_CASE("an older copy without its ids catches up once admitted") {
  AuditFixture at;
  Host& host = at.cluster.host(at.follower);
  const MemoryDisk copy = host.disk;
  REQUIRE(at.cluster.ask(at.leader, {"SET", "k", "newer"}) == "+OK");
  at.cluster.run(milliseconds(100));
  host.disk = copy;
  host.disk.contents()[{bitcask::FileKind::ids, 0}].assign(bitcask::kIdsFileBytes, std::byte{0});
  at.cluster.restart(at.follower);
  at.cluster.run(milliseconds(500));
  REQUIRE(host.node->phase() == Phase::waiting);
  REQUIRE(at.replace(at.follower) == "+OK");
  at.cluster.run(seconds(2));
  CHECK(at.cluster.ask(at.follower, {"GET", "k"}) == bulk("newer"));
}

TEST_CASE("a late message from a former leader does not mark a directory as stale") {
  AuditFixture at;
  const raft::Raft& raft = *at.cluster.node(at.follower).raft();
  const Term former = raft.hard_state().current_term;
  at.cluster.step(at.third, node::Campaign{});
  at.cluster.host(at.leader).cut_off = true;
  at.cluster.run(seconds(1));
  REQUIRE(raft.hard_state().current_term > former);
  // A later leader may have removed such an entry.
  const wire::LastAcknowledged late{
      .term = former, .index = raft.log().last_index().next(), .entry_term = former};
  std::vector<std::byte> frame;
  wire::encode({.cluster = at.cluster.host(1).options.cluster, .self = NodeId{at.leader}}, late,
               frame);
  at.cluster.step(at.follower, node::FrameReceived{.from = NodeId{at.leader}, .frame = frame});
  CHECK(at.cluster.node(at.follower).phase() == Phase::running);
}

TEST_CASE("pipelined writes of any size wait for the next leader when the leader stops") {
  AuditFixture at;
  at.cluster.step(at.leader, node::Stop{});
  const std::string large(100'000, 'v');
  const std::array asked{at.cluster.request(at.follower, {"SET", "n", large}),
                         at.cluster.request(at.follower, {"SET", "n", "1"}),
                         at.cluster.request(at.follower, {"INCR", "n"})};
  at.cluster.run(seconds(1));
  CHECK(at.cluster.reply(asked[0]) == "+OK");
  CHECK(at.cluster.reply(asked[1]) == "+OK");
  CHECK(at.cluster.reply(asked[2]) == ":2");
}

}  // namespace
}  // namespace snowflk::test
