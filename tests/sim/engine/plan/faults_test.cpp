// Each class of faults has its own random numbers, so its faults do not depend on other classes.
#include <string>
#include <vector>

#include "sim/engine/plan/faults.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 kNodes = 5;

FaultOptions every_class() {
  FaultOptions options;
  for_each_field(options, []<class Member>(std::string_view field, Member& member) {
    if constexpr (std::is_same_v<Member, Duration>) {
      if (field.ends_with("_every_ns")) member = seconds(1);
    }
  });
  options.corruptible_nodes_max = 2;
  return options;
}

/// The first faults in time order, excluding the class `left_out`. That class consumes `draws_more`
/// extra random numbers before each fault.
std::vector<std::string> drawn(u64 seed, const FaultOptions& options, FaultClass left_out,
                               u32 draws_more) {
  Faults faults{seed, kNodes, options};
  Schedule schedule{seed};
  faults.begin(schedule);
  std::vector<std::string> all;
  while (all.size() < 600) {
    const ScheduledEvent pending = schedule.pop();
    const auto kind = static_cast<FaultClass>(pending.argument);
    for (u32 draw = 0; draw < draws_more; ++draw) {
      static_cast<void>(faults.target_stream(left_out).next());
    }
    const auto fault = faults.draw(pending.argument, NodeId{3}, schedule);
    REQUIRE(fault);
    if (kind == left_out) continue;
    all.push_back(std::string{name_of(kind)} + " " + std::to_string(schedule.now().value) + " " +
                  std::to_string(fault->node.value) + " " + std::to_string(fault->other.value) +
                  " " + std::to_string(fault->side) + " " + std::to_string(fault->length.value) +
                  " " + std::to_string(fault->effect) + " " + std::to_string(fault->ppm));
  }
  return all;
}

TEST_CASE("more draws in one class of faults do not change the others") {
  for (unsigned at = 0; at < kFaultClassCount; ++at) {
    const auto kind = static_cast<FaultClass>(at);
    INFO(name_of(kind));
    CHECK(drawn(7, every_class(), kind, 0) == drawn(7, every_class(), kind, 3));
  }
}

TEST_CASE("a new class of faults does not change the others") {
  FaultOptions old = every_class();
  old.partial_partition_every = old.swizzle_every = old.wipe_every = old.lost_file_every =
      Duration{0};
  std::vector<std::string> expected = drawn(9, old, FaultClass::wipe, 0);
  std::vector<std::string> found;
  FaultOptions with_new = old;
  with_new.partial_partition_every = seconds(1);
  for (std::string& fault : drawn(9, with_new, FaultClass::wipe, 0)) {
    if (!fault.starts_with("partial_partition ")) found.push_back(std::move(fault));
  }
  expected.resize(found.size());
  CHECK(found == expected);
}

TEST_CASE("disk damage hits only a minority of the nodes") {
  Faults faults{3, kNodes, every_class()};
  Schedule schedule{3};
  faults.begin(schedule);
  std::vector<bool> damaged(kNodes + 1);
  for (int at = 0; at < 3000; ++at) {
    const auto fault = faults.draw(schedule.pop().argument, NodeId{1}, schedule);
    if (row_of(fault->kind).target_kind == FaultTarget::damaged_node) {
      damaged[fault->node.value] = true;
    }
  }
  CHECK(std::ranges::count(damaged, true) == 2);
}

}  // namespace
}  // namespace snowflk::sim
