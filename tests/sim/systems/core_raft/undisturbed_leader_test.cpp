#include "core/wire/frame.hpp"
#include "sim/systems/core_raft/election_rules.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// Node 2 in term 3. The shortest election timeout is 150 ms.
class Watched {
 public:
  Watched() {
    view_.node = NodeId{2};
    view_.term = Term{3};
    view_.log = &log_;
    check_.observe(view_, sim::received_leader_append(view_));
  }
  Watched& leads() {
    view_.role = raft::Role::leader;
    check_.observe(view_, sim::received_leader_append(view_));
    return *this;
  }
  Watched& starts() {
    const std::vector<node::Event> events{node::NodeEvent{node::Started{}}};
    view_.events = events;
    check_.observe(view_, sim::received_leader_append(view_));
    view_.events = {};
    return *this;
  }
  Watched& received_leader_append(std::vector<node::Event> events = {}) {
    raft::AppendEntries message{};
    message.term = view_.term;
    std::vector<std::byte> frame;
    wire::encode(kSender, message, std::span<const wire::Entry>{}, frame);
    view_.received_frame = frame;
    view_.events = events;
    check_.observe(view_, sim::received_leader_append(view_));
    view_.received_frame = {};
    view_.events = {};
    return *this;
  }
  /// Delivers a vote request after the delay `later`, leaving the node in term `after`.
  std::string is_asked(Duration later, Term term, Term after) {
    raft::RequestVote message{};
    message.term = term;
    std::vector<std::byte> frame;
    wire::encode(kSender, message, frame);
    view_.received_frame = frame;
    view_.received_from = NodeId{1};
    view_.clock = view_.clock + later;
    view_.term = after;
    if (after == term) view_.role = raft::Role::follower;
    const Finding found = check_.observe(view_, sim::received_leader_append(view_));
    view_.received_frame = {};
    return found ? found->property + ": " + found->sentence : "";
  }

 private:
  static constexpr wire::Sender kSender{.cluster = ClusterId{1}, .self = NodeId{1}};
  raft::Log log_;
  StepView view_;
  LeaderStickinessChecker check_{milliseconds(150)};
};

}  // namespace

TEST_CASE("a leader, or a node that has just heard from one, ignores requests of a newer term") {
  CHECK(Watched{}.received_leader_append().is_asked(milliseconds(149), Term{4}, Term{4}) ==
        "undisturbed_leader: node 2 left term 3 for term 4 because node 1 asked for its vote, "
        "though it had heard from its leader 149000 us before, by its own clock (at 0.000000 s)");
  CHECK(Watched{}.leads().is_asked(seconds(9), Term{4}, Term{4}) ==
        "undisturbed_leader: node 2 left term 3 for term 4 because node 1 asked for its vote, "
        "though it was the leader (at 0.000000 s)");
}

TEST_CASE("a node that has not heard its leader for an election timeout may follow a request") {
  CHECK(Watched{}.received_leader_append().is_asked(milliseconds(150), Term{4}, Term{4}).empty());
  CHECK(Watched{}.is_asked({}, Term{4}, Term{4}).empty());
  CHECK(Watched{}.received_leader_append().starts().is_asked({}, Term{4}, Term{4}).empty());
  CHECK(Watched{}
            .received_leader_append({raft::Event{raft::MessageRefused{}}})
            .is_asked({}, Term{4}, Term{4})
            .empty());
}

TEST_CASE("a node that stays in its term, or has left it before, disturbs no leader") {
  CHECK(Watched{}.received_leader_append().is_asked({}, Term{4}, Term{3}).empty());
  Watched node;
  node.received_leader_append();
  CHECK_FALSE(node.is_asked({}, Term{4}, Term{4}).empty());
  CHECK(node.is_asked({}, Term{5}, Term{5}).empty());
}

}  // namespace snowflk::sim
