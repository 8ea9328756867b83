// A world is a value: it can be copied, compared and hashed at any event, and forks stay equal.
#include <set>
#include <string>

#include "sim/engine/state/walk.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"
#include "tests/support/property.hpp"

namespace snowflk::sim {
namespace {

constexpr VirtualTime kAnHour = VirtualTime{} + seconds(3600);

WorldOptions options_of(u64 seed) {
  WorldOptions options = swarm_options(seed);
  options.seed = seed;
  return options;
}

std::string list_of(const World& world) {
  std::string list;
  state::append_state_dump(list, world);
  return list;
}

void run(World& world, u64 events) {
  for (u64 at = 0; at < events && world.step(kAnHour); ++at) {
  }
}

TEST_CASE("a fork of a world at any event equals it, and stays equal at every step of both") {
  snowflk::testing::check_property("a fork continues like its original", [] {
    const u64 seed = *rc::gen::inRange<u64>(1, 100'000);
    const u64 forked_at = *rc::gen::inRange<u64>(0, 4'000);
    World world{options_of(seed)};
    run(world, forked_at);
    World fork = world;
    RC_ASSERT(state::equal(world, fork));
    for (int step = 0; step < 60; ++step) {
      const bool goes_on = world.step(kAnHour).has_value();
      RC_ASSERT(goes_on == fork.step(kAnHour).has_value());
      RC_ASSERT(state::digest_of(world) == state::digest_of(fork));
      RC_ASSERT(world.digest() == fork.digest());
      if (!goes_on) break;
    }
  });
}

TEST_CASE("two worlds built in the same way are equal, though they share nothing") {
  World a{options_of(5)};
  World b{options_of(5)};
  run(a, 3000);
  run(b, 3000);
  CHECK(state::equal(a, b));
  CHECK_FALSE(state::first_difference(list_of(a), list_of(b)));
}

TEST_CASE("every event changes the state") {
  World world{options_of(7)};
  std::set<std::pair<u64, u64>> seen;
  for (int event = 0; event < 500; ++event) {
    const Digest digest = state::digest_of(world);
    CHECK(seen.emplace(digest.high, digest.low).second);
    if (!world.step(kAnHour)) break;
  }
}

TEST_CASE("a change to a fork is named, and does not affect the original") {
  World world{options_of(9)};
  run(world, 400);
  const Digest before = state::digest_of(world);
  const auto named = [&](const auto& change) {
    World fork = world;
    change(fork);
    CHECK_FALSE(state::equal(world, fork));
    const auto difference = state::first_difference(list_of(world), list_of(fork));
    return difference ? difference->part : std::string{};
  };
  CHECK(named([](World& fork) { ScriptControls{fork}.jump_clock(NodeId{2}, seconds(1)); }) ==
        "n2.clock.wall_offset");
  CHECK(named([](World& fork) {
          ScriptControls{fork}.fail_next(NodeId{1}, DiskActionKind::sync);
        }) == "n1.disk.scripted_failures.size");
  CHECK(named([](World& fork) { fork.limit_operations(1); }) == "clients.operations_left");
  CHECK(named([](World& fork) { ScriptControls{fork}.disable_auto_restart(); }) ==
        "auto_restart_enabled");
  CHECK(state::digest_of(world) == before);
}

TEST_CASE("a flipped bit on disk is part of the state") {
  World world{options_of(11)};
  run(world, 3000);
  const NodeId node{1};
  std::vector<bitcask::FoundFile> files;
  world.host(node).disk.list(files);
  REQUIRE_FALSE(files.empty());
  World fork = world;
  REQUIRE(ScriptControls{fork}.corrupt_byte(node, files.front().file, 100));
  CHECK(state::digest_of(world) != state::digest_of(fork));
  const auto difference = state::first_difference(list_of(world), list_of(fork));
  REQUIRE(difference);
  CHECK(difference->part.starts_with("n1.disk.inodes["));
}

TEST_CASE("a list of members says which of them are state, and their names") {
  constexpr auto kMembers = state::parse_member_list<5>(
      "SNOWFLK_NOT_STATE(options_), log_, SNOWFLK_NOT_STATE(a_, b_), at");
  std::string text;
  for (const state::ListedMember& member : kMembers) {
    text += std::string{member.is_state ? " +" : " -"} + std::string{member.name};
  }
  CHECK(text == " -options +log -a -b +at");
}

TEST_CASE("the first different part of two lists is named, even if one list is longer") {
  CHECK_FALSE(state::first_difference("a = 1\nb = 2\n", "a = 1\nb = 2\n"));
  const auto value = state::first_difference("a = 1\nb = 2\n", "a = 1\nb = 3\n");
  REQUIRE(value);
  CHECK(value->part == "b");
  CHECK(value->a == "2");
  CHECK(value->b == "3");
  const auto missing = state::first_difference("a = 1\nb = 2\n", "a = 1\n");
  REQUIRE(missing);
  CHECK(missing->part == "b");
  CHECK(missing->a == "2");
  CHECK(missing->b.empty());
  const auto added = state::first_difference("a = 1\n", "a = 1\nb = 2\n");
  REQUIRE(added);
  CHECK(added->part == "b");
  CHECK(added->a.empty());
  CHECK(added->b == "2");
}

}  // namespace
}  // namespace snowflk::sim
