// A node as its driver sees it: it boots, serves, forwards, waits for its disk, refuses and stops.
#include "core/node/node.hpp"

#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

template <class E>
u32 count_events(const Host& host) {
  u32 count = 0;
  for (const node::Event& event : host.events) {
    const auto is_one = [](const auto& inner) {
      return std::is_same_v<std::remove_cvref_t<decltype(inner)>, E>;
    };
    const bool found =
        std::visit([&](const auto& group) { return std::visit(is_one, group); }, event);
    count += found ? 1U : 0U;
  }
  return count;
}

u32 other_than(u32 node) { return node == 1 ? 2 : 1; }

}  // namespace

TEST_CASE("a single node elects itself and serves clients") {
  BenchCluster cluster(1);
  CHECK(cluster.elect() == 1);
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == "+OK");
  CHECK(cluster.ask(1, {"GET", "k"}) == "$1v");
  CHECK(cluster.ask(1, {"GET", "none"}) == "$-1");
  CHECK(cluster.ask(1, {"INCR", "n"}) == ":1");
  CHECK(cluster.ask(1, {"INCR", "n"}) == ":2");
  CHECK(cluster.ask(1, {"GET", "n"}) == "$12");
}

TEST_CASE("a node refuses an empty directory unless it is told to bootstrap") {
  BenchCluster cluster(1);
  Host& host = cluster.host(1);
  host.disk = MemoryDisk{};
  host.options.bootstrap = false;
  cluster.boot(1);
  cluster.settle();
  REQUIRE(host.halts.size() == 1);
  CHECK(host.halts[0].kind == node::HaltKind::refused);
  CHECK(host.halts[0].reason.find("bootstrap") != std::string::npos);
}

TEST_CASE("acknowledged writes survive a restart of all nodes") {
  BenchCluster cluster(3);
  CHECK(cluster.ask(cluster.elect(), {"SET", "k", "v"}) == "+OK");
  CHECK(cluster.ask(cluster.elect(), {"APPEND", "k", "w"}) == ":2");
  for (u32 node = 1; node <= 3; ++node) cluster.boot(node);
  cluster.settle();
  CHECK(cluster.ask(cluster.elect(), {"GET", "k"}) == "$2vw");
}

TEST_CASE("a follower forwards writes, and serves reads at the leader's read index") {
  BenchCluster cluster(3);
  const u32 follower = other_than(cluster.elect());
  CHECK(cluster.ask(follower, {"SET", "k", "v"}) == "+OK");
  CHECK(cluster.ask(follower, {"GET", "k"}) == "$1v");
  CHECK(cluster.ask(follower, {"MGET", "k", "none"}) == "*2$1v$-1");
}

TEST_CASE("a forwarded write that a former leader refuses waits for the next one") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const u32 follower = other_than(leader);
  cluster.host(leader).cut_off = true;
  const auto id = cluster.request(follower, {"SET", "k", "v"});
  cluster.settle();
  std::vector<std::byte> refusal;
  machine::ReplyWriter{refusal}.error(machine::ErrorKind::refused, machine::kNoLeaderText);
  std::vector<std::byte> frame;
  wire::encode({.cluster = cluster.host(leader).options.cluster, .self = NodeId{leader}},
               wire::ForwardReply{.id = 1, .reply = refusal}, frame);
  cluster.step(follower, node::FrameReceived{.from = NodeId{leader}, .frame = frame});
  CHECK(cluster.reply(id).empty());
  cluster.host(leader).cut_off = false;
  cluster.run(milliseconds(100));
  CHECK(cluster.reply(id) == "+OK");
}

TEST_CASE("a forwarded write whose stream breaks has an unknown outcome") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const u32 follower = other_than(leader);
  const auto id = cluster.request(follower, {"INCR", "n"});
  cluster.step(follower, node::PeerDown{.peer = NodeId{leader}, .epoch = 1});
  CHECK(cluster.reply(id).starts_with("-TIMEOUT outcome unknown"));
  cluster.settle();  // No client waits for the leader's reply now.
  CHECK(cluster.reply(id).starts_with("-TIMEOUT outcome unknown"));
}

TEST_CASE("writes that wait for space in the log take effect in their order of arrival") {
  for (const bool forwarded : {false, true}) {
    BenchCluster cluster(3);
    const u32 leader = cluster.elect();
    const u32 asked = forwarded ? other_than(leader) : leader;
    REQUIRE(cluster.ask(asked, {"SET", "k", "before"}) == "+OK");
    cluster.host(leader).disk_stopped = true;
    std::vector<node::RequestId> requests;
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      requests.push_back(cluster.request(asked, {"SET", "k", std::string(30'000, letter)}));
    }
    requests.push_back(cluster.request(asked, {"SET", "k", "last"}));  // It alone would fit.
    cluster.settle();
    cluster.host(leader).disk_stopped = false;
    cluster.run(milliseconds(300));
    for (const auto request : requests) CHECK(cluster.reply(request) == "+OK");
    CHECK(cluster.ask(asked, {"GET", "k"}) == "$4last");
  }
}

TEST_CASE("without a leader a request waits, and is refused when it times out") {
  BenchCluster cluster(3);
  cluster.elect();
  for (u32 node = 1; node <= 3; ++node) cluster.host(node).cut_off = true;
  cluster.run(seconds(2));
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == "-CLUSTERDOWN No Raft leader");
}

TEST_CASE("a write that reaches no majority times out with an unknown outcome") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const auto id = cluster.request(leader, {"SET", "k", "v"});
  cluster.host(leader).cut_off = true;
  cluster.settle();
  cluster.run(seconds(1));
  CHECK(cluster.reply(id).empty());
  cluster.run(seconds(5));
  CHECK(cluster.reply(id).starts_with("-TIMEOUT outcome unknown"));
}

TEST_CASE("a write whose entry another leader has replaced is reported as aborted") {
  BenchCluster cluster(3);
  const u32 old = cluster.elect();
  cluster.host(old).cut_off = true;
  const auto lost = cluster.request(old, {"SET", "k", "lost"});
  cluster.settle();
  const u32 leader = cluster.elect();
  CHECK(cluster.ask(leader, {"SET", "k", "won"}) == "+OK");
  cluster.host(old).cut_off = false;
  cluster.run(seconds(1));
  CHECK(cluster.reply(lost).starts_with("-ABORTED"));
  CHECK(cluster.ask(old, {"GET", "k"}) == "$3won");
}

// "Updated on stable storage before responding to RPCs" (Figure 2).
TEST_CASE("a write is acknowledged only when it is durable on a majority") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  CHECK(cluster.ask(leader, {"SET", "k", "v"}) == "+OK");
  for (u32 node = 1; node <= 3; ++node) {
    if (node != leader) cluster.host(node).disk_stopped = true;
  }
  const auto id = cluster.request(leader, {"SET", "k", "w"});
  cluster.settle();
  cluster.run(milliseconds(100));
  CHECK(cluster.reply(id).empty());
  CHECK(cluster.node(leader).raft()->commit_index() <
        cluster.node(leader).raft()->log().last_index());
  cluster.host(other_than(leader)).disk_stopped = false;
  cluster.run(milliseconds(100));
  CHECK(cluster.reply(id) == "+OK");
}

TEST_CASE("a failed disk operation stops the node, and it recovers at its next start") {
  BenchCluster cluster(1);
  cluster.elect();
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == "+OK");
  cluster.host(1).disk_stopped = true;
  const auto id = cluster.request(1, {"SET", "k", "w"});
  REQUIRE_FALSE(cluster.host(1).operations.empty());
  const bitcask::DiskOp failing = cluster.host(1).operations.back();
  cluster.step(
      1, node::DiskOpFailed{
             .lane = failing.lane, .sequence = failing.sequence, .error = bitcask::DiskError::io});
  REQUIRE(cluster.host(1).halts.size() == 1);
  CHECK(cluster.host(1).halts[0].kind == node::HaltKind::disk_failed);
  CHECK(cluster.reply(id).empty());
  cluster.host(1).disk_stopped = false;
  cluster.boot(1);
  cluster.settle();
  cluster.elect();
  CHECK(cluster.ask(1, {"GET", "k"}) == "$1v");
}

TEST_CASE("a node with corruption in its log refuses to serve, and says why") {
  BenchCluster cluster(1);
  cluster.elect();
  for (const char* value : {"a", "b", "c", "d"}) {
    CHECK(cluster.ask(1, {"SET", "k", value}) == "+OK");
  }
  // Damages a batch in the middle of the log. In its record the value follows the key.
  const auto record = as_bytes("kb");
  for (auto& [file, bytes] : cluster.host(1).disk.contents()) {
    const auto found = std::ranges::search(bytes, record);
    if (file.kind == bitcask::FileKind::segment && !found.empty()) found[1] ^= std::byte{0x10};
  }
  cluster.boot(1);
  cluster.settle();
  CHECK(cluster.node(1).phase() == node::Phase::refusing);
  CHECK_FALSE(cluster.node(1).refusing_reason().empty());
  CHECK(cluster.ask(1, {"GET", "k"}).starts_with("-MISCONF"));
  CHECK(count_events<node::WithdrewFromRaft>(cluster.host(1)) == 1);
}

TEST_CASE("an invalid frame is reported as rejected") {
  BenchCluster cluster(3);
  cluster.elect();
  const std::vector<std::byte> garbage(64, std::byte{0x5a});
  cluster.step(1, node::FrameReceived{.from = NodeId{2}, .frame = garbage});
  CHECK(count_events<node::FrameRejected>(cluster.host(1)) == 1);
}

TEST_CASE("a leader that is told to stop first commits what it has accepted") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const auto write = cluster.request(leader, {"SET", "k", "v"});
  cluster.step(leader, node::Stop{});
  CHECK(count_events<raft::SteppedDown>(cluster.host(leader)) == 0);
  CHECK(count_events<raft::TransferBegun>(cluster.host(leader)) == 0);
  cluster.settle();
  CHECK(cluster.reply(write) == "+OK");
  CHECK(count_events<raft::SteppedDown>(cluster.host(leader)) == 1);
}

TEST_CASE("a leader that is told to stop refuses forwarded writes until there is a new leader") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const u32 follower = other_than(leader);
  cluster.step(leader, node::Stop{});
  cluster.settle();
  CHECK(cluster.host(leader).halts.empty());
  const auto write = cluster.request(follower, {"SET", "k", "v"});
  cluster.run(seconds(2));
  CHECK(cluster.reply(write) == "+OK");
  REQUIRE(cluster.host(leader).halts.size() == 1);
  CHECK(cluster.host(leader).halts[0].kind == node::HaltKind::stopped);
  CHECK(count_events<raft::SteppedDown>(cluster.host(leader)) == 1);
}

TEST_CASE("a node that is told to stop first answers the requests that it has accepted") {
  BenchCluster cluster(3);
  const u32 follower = other_than(cluster.elect());
  const auto write = cluster.request(follower, {"SET", "k", "v"});
  const auto read = cluster.request(follower, {"GET", "other"});
  cluster.step(follower, node::Stop{});
  CHECK(cluster.host(follower).halts.empty());
  CHECK(cluster.ask(follower, {"GET", "k"}) == "-CLUSTERDOWN No Raft leader");
  cluster.settle();
  CHECK(cluster.reply(write) == "+OK");
  CHECK(cluster.reply(read) == "$-1");
  CHECK(cluster.host(follower).halts.size() == 1);
}

TEST_CASE("a node that gets no more answers stops all the same, and tells its clients") {
  BenchCluster cluster(3);
  const u32 follower = other_than(cluster.elect());
  cluster.host(follower).cut_off = true;
  const auto write = cluster.request(follower, {"SET", "k", "v"});
  const auto read = cluster.request(follower, {"GET", "k"});
  cluster.step(follower, node::Stop{});
  cluster.run(seconds(3));
  CHECK(cluster.reply(write).starts_with("-TIMEOUT outcome unknown"));
  CHECK(cluster.reply(read) == "-TIMEOUT no quorum for read");
  CHECK(cluster.host(follower).halts.size() == 1);
}

TEST_CASE("a single node commits what it has accepted before it stops") {
  BenchCluster cluster(1);
  cluster.elect();
  const auto write = cluster.request(1, {"SET", "k", "v"});
  cluster.step(1, node::Stop{});
  cluster.settle();
  CHECK(cluster.reply(write) == "+OK");
  CHECK(cluster.host(1).halts.size() == 1);
}

TEST_CASE("a member that is still admitted cannot be replaced") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  for (const std::string member : {"1", "2", "3", "7", "0", "-1", "99999999999"}) {
    CAPTURE(member);
    CHECK(cluster.ask(leader, {"RAFT.REPLACE", member, "5"}) ==
          "-ERR no rejected member has reported this data directory id");
  }
  CHECK(cluster.ask(leader, {"SET", "k", "v"}) == "+OK");
}

TEST_CASE("a follower that is told to campaign starts an election without a pre-vote") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const u32 follower = other_than(leader);
  const Term term = cluster.node(follower).raft()->hard_state().current_term;
  const u32 pre_votes = count_events<raft::PreVoteStarted>(cluster.host(follower));
  cluster.step(follower, node::Campaign{});
  CHECK(cluster.node(follower).raft()->role() == raft::Role::candidate);
  CHECK(cluster.node(follower).raft()->hard_state().current_term == term.next());
  CHECK(count_events<raft::PreVoteStarted>(cluster.host(follower)) == pre_votes);
  CHECK(cluster.ask(cluster.elect(), {"SET", "k", "v"}) == "+OK");
}

TEST_CASE("a leader that is told to campaign keeps leading in its term") {
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  const Term term = cluster.node(leader).raft()->hard_state().current_term;
  cluster.step(leader, node::Campaign{});
  CHECK(cluster.node(leader).raft()->role() == raft::Role::leader);
  CHECK(cluster.node(leader).raft()->hard_state().current_term == term);
}

TEST_CASE("a copy of a cluster behaves like the original") {
  BenchCluster cluster(3);
  cluster.elect();
  BenchCluster copy = cluster;
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == copy.ask(1, {"SET", "k", "v"}));
  cluster.run(seconds(1));
  copy.run(seconds(1));
  for (u32 node = 1; node <= 3; ++node) {
    CHECK(cluster.node(node).state_digest() == copy.node(node).state_digest());
    CHECK(cluster.node(node).raft()->log().last_index() ==
          copy.node(node).raft()->log().last_index());
  }
}

TEST_CASE("a step sends a limited amount of replies, however many are due") {
  // The smaller value is cached, so all replies are due at once. The larger one is read from disk.
  for (const std::size_t bytes : {100'000U, 300'000U}) {
    BenchCluster cluster(3);
    const u32 leader = cluster.elect();
    const std::string large(bytes, 'v');
    REQUIRE(cluster.ask(leader, {"SET", "k", large}) == "+OK");
    cluster.run(milliseconds(100));
    cluster.host(leader).largest_step = 0;
    std::vector<node::RequestId> asked;
    for (int i = 0; i < 60; ++i) asked.push_back(cluster.request(leader, {"GET", "k"}));
    cluster.run(milliseconds(30));  // Less than a heartbeat: the node must not wait for one.
    for (const node::RequestId request : asked) CHECK(cluster.reply(request).size() > large.size());
    CHECK(cluster.host(leader).largest_step <
          kProductionBounds.reply_bytes_per_step_max + 2 * large.size());
  }
}

TEST_CASE("a step does a limited amount of work, however short the replies are") {
  const std::string pattern = "*" + std::string(200, 'k') + "x";
  const std::vector<std::vector<std::string_view>> commands{{"KEYS", pattern},
                                                            {"SCAN", "0", "MATCH", pattern},
                                                            {"BITCOUNT", "k"},
                                                            {"SET", "k", "w", "IFEQ", "x"}};
  BenchCluster cluster(3);
  const u32 leader = cluster.elect();
  REQUIRE(cluster.ask(leader, {"SET", std::string(400, 'k'), "v"}) == "+OK");
  REQUIRE(cluster.ask(leader, {"SET", "k", std::string(100'000, 'v')}) == "+OK");
  for (const auto& words : commands) {
    CAPTURE(words.front());
    const std::string reply = cluster.ask(leader, words);
    cluster.host(leader).most_replies = 0;
    std::vector<node::RequestId> asked(200);
    for (node::RequestId& request : asked) request = cluster.request(leader, words);
    cluster.run(milliseconds(30));
    CHECK(
        std::ranges::all_of(asked, [&](node::RequestId id) { return cluster.reply(id) == reply; }));
    CHECK(cluster.host(leader).most_replies < 50);
  }
}

TEST_CASE("one batch costs one sync of the log") {
  BenchCluster cluster(1, 64ULL << 20);  // One segment holds it all: a new one costs syncs too.
  cluster.elect();
  CHECK(cluster.ask(1, {"SET", "k", "v"}) == "+OK");
  cluster.run(seconds(1));
  cluster.host(1).disk_stopped = true;
  cluster.request(1, {"SET", "k", "first"});  // It gets a batch of its own; the others share one.
  for (int i = 0; i < 100; ++i) cluster.request(1, {"SET", "k", "more"});
  const u64 before = cluster.host(1).disk.syncs();
  cluster.host(1).disk_stopped = false;
  cluster.settle();
  CHECK(cluster.ask(1, {"GET", "k"}) == "$4more");
  CHECK(cluster.host(1).disk.syncs() - before == 2);
}

}  // namespace snowflk::test
