// A node's pending proposals, forwarded requests, parked requests and reads.
#include "core/node/outbox/peers.hpp"
#include "core/node/requests/forwards.hpp"
#include "core/node/requests/parked_requests.hpp"
#include "core/node/requests/proposals.hpp"
#include "core/node/requests/reads.hpp"
#include "tests/catch.hpp"

namespace snowflk::node {
namespace {

Origin client(u64 id) { return Origin::of_client(ClientId{id}, RequestId{id}); }

Proposal proposal(u64 index, u64 term, u64 id) {
  return Proposal{
      .index = LogIndex{index}, .term = Term{term}, .origin = client(id), .deadline = Instant{100}};
}

struct Answers {
  std::vector<u64> executed;
  std::vector<u64> overridden;
  auto into() {
    return [this](const Proposal& on_answered, bool was_executed) {
      (was_executed ? executed : overridden).push_back(on_answered.origin.client.value);
    };
  }
};

bool takes_answer(ForwardedCommands& forwards, NodeId from, ForwardId id) {
  if (forwards.find(from, id) == nullptr) return false;
  forwards.on_answered(id, [](const ForwardedCommand&) {});
  return true;
}

}  // namespace

TEST_CASE("a proposal is executed if its own entry is applied at its index") {
  Proposals proposals;
  Answers answers;
  proposals.add(proposal(5, 2, 50));
  proposals.add(proposal(6, 2, 60));
  proposals.applied(LogIndex{5}, Term{2}, answers.into());
  CHECK(answers.executed == std::vector<u64>{50});
  CHECK(answers.overridden.empty());
  CHECK(proposals.size() == 1);
}

TEST_CASE("a proposal is overridden as soon as an entry of a later term is applied") {
  Proposals proposals;
  Answers answers;
  proposals.add(proposal(5, 2, 50));
  proposals.add(proposal(6, 2, 60));
  proposals.add(proposal(5, 4, 51));  // The node leads again after its log was truncated.
  proposals.applied(LogIndex{5}, Term{4}, answers.into());
  CHECK(answers.executed == std::vector<u64>{51});
  CHECK(answers.overridden == std::vector<u64>{50, 60});
  CHECK(proposals.size() == 0);
}

TEST_CASE("an entry of an earlier term overrides only the proposal at its index") {
  Proposals proposals;
  Answers answers;
  proposals.add(proposal(5, 3, 50));
  proposals.add(proposal(6, 3, 60));
  proposals.applied(LogIndex{5}, Term{2}, answers.into());
  CHECK(answers.overridden == std::vector<u64>{50});
  CHECK(proposals.size() == 1);
}

TEST_CASE("a proposal of a client that has left gets no reply") {
  Proposals proposals;
  Answers answers;
  proposals.add(proposal(5, 2, 50));
  proposals.add(proposal(6, 2, 60));
  proposals.forget(ClientId{50});
  proposals.applied(LogIndex{5}, Term{2}, answers.into());
  proposals.applied(LogIndex{6}, Term{2}, answers.into());
  CHECK(answers.executed == std::vector<u64>{60});
}

TEST_CASE("a proposal that times out has an unknown outcome, which is reported once") {
  Proposals proposals;
  Answers answers;
  proposals.add(proposal(5, 2, 50));
  u32 unknown = 0;
  proposals.expire(Instant{99}, [&](const Proposal&) { unknown += 1; });
  CHECK(unknown == 0);
  CHECK(proposals.deadline() == Instant{100});
  proposals.expire(Instant{100}, [&](const Proposal&) { unknown += 1; });
  CHECK(unknown == 1);
  proposals.applied(LogIndex{5}, Term{2}, answers.into());
  CHECK(answers.executed.empty());
}

TEST_CASE("if a stream breaks, only the commands that were sent on it have an unknown outcome") {
  ForwardedCommands forwards;
  const ForwardId old = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  const ForwardId young = forwards.add(NodeId{2}, 2, client(20), {}, Instant{100});
  forwards.add(NodeId{3}, 1, client(30), {}, Instant{100});
  std::vector<u64> unknown;
  forwards.on_stream_broken(NodeId{2}, 1, [&](const ForwardedCommand& forwarded) {
    unknown.push_back(forwarded.origin.client.value);
  });
  CHECK(unknown == std::vector<u64>{10});
  CHECK_FALSE(takes_answer(forwards, NodeId{2}, old));
  CHECK_FALSE(takes_answer(forwards, NodeId{3}, young));  // It was sent to node 2.
  CHECK(takes_answer(forwards, NodeId{2}, young));
  CHECK_FALSE(takes_answer(forwards, NodeId{2}, young));  // It was answered before.
}

TEST_CASE("refused commands of a client are sent again in order, once all later ones are refused") {
  ForwardedCommands forwards;
  const ForwardId first = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  forwards.add(NodeId{2}, 1, client(20), {}, Instant{100});
  const ForwardId later = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  std::vector<ForwardId> again;
  const auto into = [&](const ForwardedCommand& it) { again.push_back(it.id); };
  CHECK_FALSE(forwards.would_reorder(client(10), NodeId{2}, 1));
  forwards.refused(first, into);
  CHECK(again.empty());
  CHECK(forwards.would_reorder(client(10), NodeId{2}, 1));
  CHECK_FALSE(forwards.would_reorder(client(20), NodeId{2}, 1));
  forwards.refused(later, into);
  CHECK(again == std::vector{first, later});
  CHECK(forwards.size() == 1);
}

TEST_CASE("a refused command stays while any later one of its client is unanswered") {
  ForwardedCommands forwards;
  const ForwardId first = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  const ForwardId middle = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  const ForwardId last = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  std::vector<ForwardId> again;
  const auto into = [&](const ForwardedCommand& it) { again.push_back(it.id); };
  forwards.refused(first, into);
  forwards.refused(last, into);
  CHECK(again == std::vector{last});
  CHECK(forwards.would_reorder(client(10), NodeId{2}, 1));  // So the last one is parked.
  forwards.refused(middle, into);
  CHECK(again == std::vector{last, first, middle});
}

TEST_CASE("a command is not sent again if a later one of its client may have been executed") {
  ForwardedCommands forwards;
  const ForwardId refused = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  const ForwardId open = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  const ForwardId other = forwards.add(NodeId{2}, 1, client(20), {}, Instant{100});
  const ForwardId done = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  forwards.refused(refused, [](const ForwardedCommand&) { FAIL("a later command is unanswered"); });
  std::vector<ForwardId> given_up;
  forwards.on_answered(done, [&](const ForwardedCommand& it) { given_up.push_back(it.id); });
  CHECK(given_up == std::vector{refused});
  CHECK(forwards.find(NodeId{2}, open)->later_command_may_have_run);
  CHECK_FALSE(forwards.find(NodeId{2}, other)->later_command_may_have_run);
}

TEST_CASE("a client's command goes to another leader only when its earlier ones are answered") {
  ForwardedCommands forwards;
  const ForwardId first = forwards.add(NodeId{2}, 1, client(10), {}, Instant{100});
  CHECK(forwards.would_reorder(client(10), NodeId{3}, 1));
  CHECK(forwards.would_reorder(client(10), NodeId{2}, 2));
  CHECK_FALSE(forwards.would_reorder(client(20), NodeId{3}, 1));
  forwards.add(NodeId{3}, 1, client(20), {}, Instant{100});
  CHECK(forwards.would_reorder(client(20), NodeId{2}, 1));
  CHECK(takes_answer(forwards, NodeId{2}, first));
  CHECK_FALSE(forwards.would_reorder(client(10), NodeId{3}, 1));
}

TEST_CASE("a command that was refused twice waits before the later ones of its client") {
  const auto request = [](u64 number) { return Origin::of_client(ClientId{1}, RequestId{number}); };
  ParkedRequests parking;
  parking.add(request(3), {}, {}, Instant{100}, 5);
  parking.requeue(request(1), {}, {}, Instant{100}, 8);
  parking.requeue(request(2), {}, {}, Instant{100}, 10);
  std::vector<u64> order;
  parking.retry([&](const ParkedRequest& parked) {
    order.push_back(parked.origin.request.value);
    return true;
  });
  CHECK(order == std::vector<u64>{1, 2, 3});
}

TEST_CASE("a command that was refused waits before those that came after it") {
  ForwardedCommands forwards;
  ParkedRequests parking;
  std::vector<ForwardedCommand> sent;
  for (const u64 id : {1U, 2U}) {
    const ForwardId forward = forwards.add(NodeId{2}, 1, client(id), {}, Instant{100});
    forwards.refused(forward, [&](const ForwardedCommand& it) { sent.push_back(it); });
  }
  parking.add(client(3), {}, {}, Instant{100}, forwards.next_retry_sort_key());
  for (const ForwardedCommand& forwarded : sent) {
    parking.add(forwarded.origin, {}, {}, Instant{100},
                ForwardedCommands::retry_sort_key(forwarded));
  }
  parking.add(client(4), {}, {}, Instant{100}, forwards.next_retry_sort_key());
  std::vector<u64> order;
  parking.retry([&](const ParkedRequest& parked) {
    order.push_back(parked.origin.client.value);
    return true;
  });
  CHECK(order == std::vector<u64>{1, 2, 3, 4});
}

TEST_CASE("after a change of leader, commands that were sent to the old one time out sooner") {
  ForwardedCommands forwards;
  forwards.set_leader(NodeId{2}, Instant{5});
  forwards.add(NodeId{2}, 1, client(10), {}, Instant{1000});
  forwards.set_leader(NodeId{2}, Instant{50});  // It led before.
  CHECK(forwards.deadline() > Instant{50});
  forwards.set_leader(NodeId{3}, Instant{60});
  forwards.add(NodeId{3}, 1, client(20), {}, Instant{1000});
  CHECK(forwards.deadline() == Instant{60});
  std::vector<u64> unknown;
  const auto into = [&](const ForwardedCommand& forwarded) {
    unknown.push_back(forwarded.origin.client.value);
  };
  forwards.expire(Instant{59}, into);
  CHECK(unknown.empty());
  forwards.expire(Instant{60}, into);
  CHECK(unknown == std::vector<u64>{10});
  CHECK(forwards.deadline() == Instant{1000});
}

TEST_CASE("the end of an older stream does not end a newer one") {
  Peers peers;
  CHECK(peers.epoch(NodeId{2}) == 0);
  peers.up(NodeId{2}, 4);
  peers.down(NodeId{2}, 3);
  CHECK(peers.epoch(NodeId{2}) == 4);
  peers.down(NodeId{2}, 4);
  CHECK(peers.epoch(NodeId{2}) == 0);
  peers.up(NodeId{2}, 4);  // A closed connection epoch cannot be reopened.
  CHECK(peers.epoch(NodeId{2}) == 0);
  peers.up(NodeId{9}, 1);  // Non-members may connect, in order to join.
  CHECK(peers.epoch(NodeId{9}) == 1);
  CHECK(peers.epoch(NodeId{2}) == 0);
}

TEST_CASE("parked requests are admitted in their order until one must wait") {
  ParkedRequests parking;
  for (u64 id = 1; id <= 3; ++id) parking.add(client(id), {}, {}, Instant{100});
  std::vector<u64> admitted;
  parking.retry([&](const ParkedRequest& parked) {
    if (admitted.size() == 2) return false;
    admitted.push_back(parked.origin.client.value);
    return true;
  });
  CHECK(admitted == std::vector<u64>{1, 2});
  u32 refused = 0;
  parking.expire(Instant{100}, [&](const ParkedRequest&) { refused += 1; });
  CHECK(refused == 1);
  CHECK(parking.empty());
  CHECK(parking.deadline() == kNever);
}

TEST_CASE("reads that arrive during a round wait for the next one") {
  Reads reads;
  reads.add(client(1), {}, Instant{100});
  CHECK(reads.is_read_index_round_due());
  reads.on_round_sent(raft::ReadId{7}, Instant{10});
  reads.add(client(2), {}, Instant{100});
  CHECK_FALSE(reads.is_read_index_round_due());
  reads.on_round_result({.read = raft::ReadId{6}, .index = LogIndex{9}, .confirmed = true});
  CHECK(reads.first_ready_read(LogIndex{9}) == nullptr);  // Nobody waits for this answer.
  reads.on_round_result({.read = raft::ReadId{7}, .index = LogIndex{9}, .confirmed = true});
  CHECK(reads.first_ready_read(LogIndex{8}) == nullptr);
  REQUIRE(reads.first_ready_read(LogIndex{9}) != nullptr);
  CHECK(reads.first_ready_read(LogIndex{9})->origin.is_client(ClientId{1}));
  reads.pop_ready_read();
  CHECK(reads.first_ready_read(LogIndex{9}) == nullptr);
  CHECK(reads.is_read_index_round_due());
}

TEST_CASE("a round that is lost or not confirmed is asked for again") {
  Reads reads;
  reads.add(client(1), {}, Instant{100});
  reads.on_round_sent(raft::ReadId{1}, Instant{10});
  reads.on_round_result({.read = raft::ReadId{1}, .index = LogIndex{}, .confirmed = false});
  CHECK(reads.is_read_index_round_due());
  reads.on_round_sent(raft::ReadId{2}, Instant{10});
  CHECK_FALSE(reads.is_read_index_round_overdue(Instant{9}));
  CHECK(reads.deadline() == Instant{10});
  CHECK(reads.is_read_index_round_overdue(Instant{10}));
  reads.on_round_sent(raft::ReadId{3}, Instant{20});
  reads.on_round_result({.read = raft::ReadId{1}, .index = LogIndex{4}, .confirmed = true});
  CHECK(reads.first_ready_read(LogIndex{9}) == nullptr);  // The answer is to an earlier round.
  reads.on_round_result({.read = raft::ReadId{3}, .index = LogIndex{5}, .confirmed = true});
  CHECK(reads.first_ready_read(LogIndex{9}) != nullptr);
}

TEST_CASE("a late reply to a read round's first request still serves its reads") {
  Reads reads;
  reads.add(client(1), {}, Instant{100});
  reads.on_round_sent(raft::ReadId{1}, Instant{10});
  reads.add(client(2), {}, Instant{100});
  reads.on_round_sent(raft::ReadId{2}, Instant{20});
  reads.on_round_result({.read = raft::ReadId{1}, .index = LogIndex{5}, .confirmed = true});
  REQUIRE(reads.first_ready_read(LogIndex{5}) != nullptr);
  reads.pop_ready_read();
  // The second read arrived after the ReadIndex request.
  CHECK(reads.first_ready_read(LogIndex{5}) == nullptr);
  reads.on_round_result({.read = raft::ReadId{2}, .index = LogIndex{5}, .confirmed = true});
  CHECK(reads.first_ready_read(LogIndex{5}) == nullptr);
  CHECK(reads.is_read_index_round_due());
}

}  // namespace snowflk::node
