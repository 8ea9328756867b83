#include "sim/checkers/node/spinning_node.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

struct Node {
  SpinningNodeChecker check;
  StepView view;
  Finding found;

  Node() { view.node = NodeId{2}; }
  void step(Duration later, bool in_vain) {
    view.at = view.at + later;
    view.deadline_still_due = in_vain;
    if (Finding finding = check.observe(view); !found) found = std::move(finding);
  }
};

}  // namespace

TEST_CASE("A node that is woken repeatedly for a past deadline is spinning") {
  Node node;
  for (int i = 0; i < 2000; ++i) node.step(microseconds(1), true);
  REQUIRE(node.found);
  CHECK(node.found->property == "spinning_node");
  CHECK(node.found->kind == ViolationKind::liveness);
  CHECK(node.found->sentence.starts_with("node 2 was woken 1001 times in 10 ms, applied nothing"));
}

TEST_CASE("Messages in between do not excuse spinning") {
  Node node;
  for (int i = 0; i < 4000; ++i) node.step(microseconds(1), i % 2 == 0);
  CHECK(node.found.has_value());
}

TEST_CASE("A node that applies something each time is not spinning") {
  Node node;
  for (int i = 0; i < 5000; ++i) {
    node.view.applied = node.view.applied.next();
    node.step(microseconds(1), true);
  }
  CHECK(!node.found);
}

TEST_CASE("A past deadline now and then is harmless") {
  Node node;
  for (int i = 0; i < 5000; ++i) node.step(milliseconds(1), true);
  CHECK(!node.found);
}

TEST_CASE("Endless inputs while no time passes count as spinning") {
  Node node;
  for (u64 i = 0; i <= SpinningNodeChecker::kInputsPerWindowMax; ++i) node.step(Duration{}, false);
  REQUIRE(node.found);
  CHECK(node.found->sentence.starts_with("node 2 received 100001 inputs in 10 ms"));
}

}  // namespace snowflk::sim
