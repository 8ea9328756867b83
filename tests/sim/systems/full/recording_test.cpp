#include "sim/base/options.hpp"
#include "sim/engine/world/driver.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/journal/journal.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/journal_replay.hpp"
#include "sim/systems/raft/node_options.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim::journal {
namespace {

void put(std::string& file, const std::vector<std::byte>& payload) {
  const auto size = static_cast<u32>(payload.size());
  const u32 check = record_checksum(payload);
  file += as_text(std::as_bytes(std::span{&size, 1}));
  file += as_text(std::as_bytes(std::span{&check, 1}));
  file += as_text(payload);
}

/// Records the journal of a node that is waiting for the other members. An incorrect effects digest
/// is recorded before input number `wrong`.
std::string recorded(u64 wrong = UINT64_MAX) {
  const node::Options options = node_options(WorldOptions{}, NodeId{2});
  std::string file{kJournalMagic};
  std::vector<std::byte> payload;
  append_header_record({.build = "test", .type = {}, .options = options}, payload);
  put(file, payload);
  node::Node node{options};
  node::Effects effects;
  Digest digest;
  for (u64 number = 0; number < 5; ++number) {
    const node::Now now{.monotonic = Instant{static_cast<i64>(1000 + number)}, .wall = {}};
    const node::Input input = number == 0
                                  ? node::Input{node::Booted{.entropy = 7, .files = {}, .ids = {}}}
                                  : node::Input{node::DeadlinePassed{}};
    payload.clear();
    append_input_record(short_digest(digest) ^ (number == wrong ? 1U : 0U), now, input, payload);
    put(file, payload);
    node.step(now, input, effects);
    add_effects(digest, effects);
  }
  return file;
}

World repeated(const std::string& file) {
  const auto recording = ParsedJournal::read(file, kv::key_value_type());
  REQUIRE(recording);
  auto world = replay_world(*recording);
  REQUIRE(world);
  while (world->step()) {
  }
  return std::move(*world);
}

TEST_CASE("a recorded node replays its inputs, and the others are down") {
  const World world = repeated(recorded());
  CHECK(world.counters().events == 5);
  CHECK(world.now() == VirtualTime{4});
  CHECK(!world.violation());
  CHECK(world.is_up(NodeId{2}));
  CHECK(!world.is_up(NodeId{1}));
}

TEST_CASE("an effect that differs from the recorded one is a violation") {
  const World world = repeated(recorded(3));
  REQUIRE(world.violation());
  CHECK(world.violation()->sentence ==
        "at or before input 3, the effects of node 2 differ from the recorded ones");
}

TEST_CASE("any bytes are read as a journal or refused") {
  const std::string whole = recorded();
  CHECK(ParsedJournal::read("{}", kv::key_value_type()).error() == "not a snowflk journal file");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const auto cut = ParsedJournal::read(whole.substr(0, size), kv::key_value_type());
    if (cut) CHECK((*cut)->steps() <= 5);
  }
  for (std::size_t at = kJournalMagic.size(); at < whole.size(); ++at) {
    std::string flipped = whole;
    flipped[at] = static_cast<char>(flipped[at] ^ 0x10);
    const auto damaged = ParsedJournal::read(flipped, kv::key_value_type());
    if (damaged) CHECK((*damaged)->steps() < 5);
  }
}

/// The journal of one start of a node.
struct Journalled {
  std::string file{kJournalMagic};
  Digest effects;
  u64 inputs = 0;
};

std::vector<Journalled> journals_of(const WorldOptions& options, NodeId id) {
  World world{options};
  std::vector<Journalled> journals;
  const InputTap tap = [&](const Host& at, const node::Input& input, const StepRecord&) {
    if (at.id != id) return;
    std::vector<std::byte> payload;
    if (std::holds_alternative<node::Booted>(input)) {
      append_header_record({.build = "test", .type = {}, .options = full_node(at).options()},
                           payload);
      put(journals.emplace_back().file, std::exchange(payload, {}));
    }
    append_input_record(short_digest(journals.back().effects), at.clock.now(world.now()), input,
                        payload);
    put(journals.back().file, payload);
    journals.back().inputs += 1;
  };
  world.tap_inputs(tap);
  while (const auto record = world.step(VirtualTime{options.chaos.value})) {
    if (world.host(id).diverged) break;  // Injected divergence is not a journaled input.
    if (record->stepped && record->node == id) {
      add_effects(journals.back().effects, *record->effects);
    }
  }
  return journals;
}

TEST_CASE("the journals of a node in a random world are replayed with identical effects") {
  for (u32 seed = 1; seed <= snowflk::testing::iteration_count(4, 20, 200); ++seed) {
    CAPTURE(seed);
    const WorldOptions options = swarm_options(seed);
    const auto journals = journals_of(options, NodeId{1 + seed % options.nodes});
    CHECK(!journals.empty());
    for (const Journalled& journal : journals) {
      const World world = repeated(journal.file);
      CHECK(!world.violation());
      CHECK(world.counters().inputs == journal.inputs);
    }
  }
}

}  // namespace
}  // namespace snowflk::sim::journal
