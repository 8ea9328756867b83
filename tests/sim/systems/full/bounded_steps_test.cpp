#include "core/machine/reply.hpp"
#include "core/node/node.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/check/node/limits.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// A step of a running node, as the check sees it.
class StepFixture {
 public:
  StepFixture() : world_(one_node()) {
    while (full_node(world_, NodeId{1}).phase() != node::Phase::running) REQUIRE(world_.step());
    view_.node = NodeId{1};
    view_.state = &full_node(world_, NodeId{1});
    view_.clock = Instant{1'000};
    view_.deadline = Instant{2'000};
  }
  StepFixture& applies(u32 count) {
    for (u32 i = 0; i < count; ++i) events_.emplace_back(node::NodeEvent{node::Applied{}});
    return *this;
  }
  StepFixture& replies(std::size_t bytes) {
    texts_.emplace_back();
    machine::ReplyWriter{texts_.back()}.bulk(std::vector<std::byte>(bytes - 5));
    return *this;
  }
  StepFixture& errors(u32 count) {
    for (u32 i = 0; i < count; ++i) {
      texts_.emplace_back();
      machine::ReplyWriter{texts_.back()}.error(machine::ErrorKind::refused,
                                                "a reason of some length");
    }
    return *this;
  }
  StepFixture& goes_on() {
    view_.deadline = Instant{0};
    return *this;
  }
  Finding found() {
    std::vector<node::Reply> replies;
    for (const auto& text : texts_) replies.push_back({.client = {}, .request = {}, .reply = text});
    view_.events = events_;
    view_.replies = replies;
    NodeSettings times;
    times.applies_per_step_max = 3;
    times.reply_bytes_per_step_max = 100;
    return BoundedSteps{times}.observe(view_);
  }

 private:
  static WorldOptions one_node() {
    WorldOptions options;
    options.nodes = 1;
    return options;
  }
  World world_;
  StepView view_;
  std::vector<node::Event> events_;
  std::vector<std::vector<std::byte>> texts_;
};

}  // namespace

TEST_CASE("A step within its bounds may end without asking for another") {
  CHECK_FALSE(StepFixture{}.applies(2).replies(60).found());
  CHECK_FALSE(StepFixture{}.errors(50).found());
}

TEST_CASE("A step that reaches a bound must ask for another step at once") {
  CHECK_FALSE(StepFixture{}.applies(3).goes_on().found());
  CHECK_FALSE(StepFixture{}.replies(60).replies(60).goes_on().found());
  const Finding by_entries = StepFixture{}.applies(3).found();
  REQUIRE(by_entries);
  CHECK(by_entries->kind == ViolationKind::liveness);
  CHECK(StepFixture{}.replies(500).found());
}

TEST_CASE("A step that goes over a bound is detected") {
  const Finding entries = StepFixture{}.applies(4).goes_on().found();
  REQUIRE(entries);
  CHECK(entries->property == "bounded_steps");
  CHECK(entries->kind == ViolationKind::safety);
  CHECK(entries->sentence.starts_with(
      "node 1 applied 4 entries in one step, more than its bound of 3"));
  const Finding replies = StepFixture{}.replies(60).replies(40).replies(9).goes_on().found();
  REQUIRE(replies);
  CHECK(replies->sentence.starts_with(
      "node 1 wrote 109 bytes of replies in one step, though the 100 bytes before the last reply"));
}

}  // namespace snowflk::sim
