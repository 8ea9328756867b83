// Which writes of a Raft-only node survive a crash.
#include <set>

#include "sim/systems/in_memory/stable_storage.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

StableStorage storage_of(u64 seed) {
  WorldOptions world;
  world.seed = seed;
  return {world, NodeId{1}};
}

/// Each letter is the command of an entry.
StableStorage::Write letters_from(u64 first, std::string_view letters) {
  StableStorage::Write write{.first = LogIndex{first}};
  for (const char letter : letters) write.entries.push_back({Term{1}, std::string{letter}});
  return write;
}

std::string letters_in(const StableStorage& storage) {
  std::string letters;
  for (const StoredEntry& entry : storage.log()) letters += entry.command;
  return letters;
}

TEST_CASE("a sync makes only the writes before it durable") {
  StableStorage storage = storage_of(1);
  node::Effects effects;
  storage.begin(letters_from(1, "abc"));
  storage.sync(effects);
  storage.begin(letters_from(2, "x"));
  storage.sync(effects);
  CHECK(effects.disk.size() == 1);
  CHECK(storage.durable_index() == LogIndex{0});
  storage.on_synced();
  CHECK(storage.synced_ticket() == 1);
  CHECK(storage.durable_index() == LogIndex{1});
  storage.crash(Unsynced::drawn, false);
  CHECK(letters_in(storage) == "abc");
  CHECK(storage.begin(letters_from(4, "d")) == 1);
}

TEST_CASE("a crash during a sync leaves any prefix of its writes") {
  std::set<std::string> left;
  for (u64 seed = 1; seed <= 50; ++seed) {
    StableStorage storage = storage_of(seed);
    node::Effects effects;
    storage.begin(letters_from(1, "ab"));
    storage.begin(letters_from(2, "x"));
    storage.sync(effects);
    storage.begin(letters_from(3, "y"));
    storage.crash(Unsynced::drawn, true);
    left.insert(letters_in(storage));
  }
  CHECK(left == std::set<std::string>{"", "ab", "ax"});
}

TEST_CASE("a write that is durable at once overtakes only writes of the other kind") {
  StableStorage storage = storage_of(1);
  storage.begin(letters_from(1, "a"));
  storage.store(letters_from(2, "b"));
  storage.begin(letters_from(3, "c"));
  storage.store({.hard_state = {Term{7}, NodeId{2}}});
  storage.crash(Unsynced::lost, false);
  CHECK(letters_in(storage) == "ab");
  CHECK(storage.hard_state().current_term == Term{7});
}

}  // namespace
}  // namespace snowflk::sim
