// Mixed protocol versions in one world: which frames are sent, accepted and rejected.

#include <map>

#include "sim/checkers/node/frame_validation.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/systems/full/check/storage/disk_rules.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

constexpr u16 kOld = wire::kPreviousProtocolVersion;
constexpr u16 kNew = wire::kProtocolVersion;

template <class Message>
std::vector<std::byte> frame_from(u16 version, const Message& message) {
  std::vector<std::byte> frame;
  wire::encode({.cluster = ClusterId{kSimulatedClusterId}, .self = NodeId{2}, .minor = version},
               message, frame);
  return frame;
}

std::optional<wire::FrameFault> fault_of(Bytes frame, u16 reader) {
  const auto read = wire::decode(ClusterId{kSimulatedClusterId}, frame, reader);
  return read ? std::nullopt : std::optional{read.error()};
}

/// Counts the frames between nodes of different versions, by what their receivers did.
struct Made {
  u64 newer = 0;
  u64 older = 0;
  std::map<wire::FrameFault, u64> refused;
  u64 upgrades = 0;
  u64 breaks = 0;
};

WorldOptions calm(std::vector<u16> versions) {
  WorldOptions options;
  options.seed = 7;
  options.versions = std::move(versions);
  options.node.bootstraps = true;
  options.workload.operations = 400;
  options.workload.think_mean = milliseconds(5);
  return options;
}

void note(const StepRecord& record, Made& made) {
  if (std::holds_alternative<NodeUpgraded>(record.what)) made.upgrades += 1;
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr) return;
  bool refused = false;
  for (const node::Event& event : record.effects->events) {
    const auto* own = std::get_if<node::NodeEvent>(&event);
    const auto* rejected = own == nullptr ? nullptr : std::get_if<node::FrameRejected>(own);
    if (rejected == nullptr) continue;
    refused = true;
    made.refused[rejected->fault] += 1;
  }
  if (refused || frame->is_incompatible) return;
  if (frame->ahead > 0) made.newer += 1;
  if (frame->ahead < 0) made.older += 1;
}

Made run(World& world, Duration span) {
  Made made;
  const VirtualTime end = world.now() + span;
  while (const auto record = world.step(end)) {
    note(*record, made);
    CheckedProperties checked;
    if (const Finding finding = check_frame_validation(*record, checked)) FAIL(finding->sentence);
    if (!record->stepped) continue;
    const Finding on_disk = check_disk_rules(world.host(record->node), *record->effects, checked);
    if (on_disk) FAIL(on_disk->sentence);
  }
  made.breaks = world.links().streams().breaks();
  return made;
}

u64 answers_of(const World& world) {
  u64 ok = 0;
  for (const Operation& operation : world.history().operations()) {
    if (operation.outcome == Outcome::ok) ok += 1;
  }
  return ok;
}

}  // namespace

TEST_CASE("a frame tells the version of its sender, and only neighbours read it") {
  const raft::Message vote{
      raft::RequestVote{.term = Term{3}, .last_log_index = LogIndex{2}, .last_log_term = Term{1}}};
  for (u16 sender = kOld - 2; sender <= kNew + 2; ++sender) {
    for (const u16 reader : {kOld, kNew}) {
      INFO(sender << " to " << reader);
      const std::vector<std::byte> frame = frame_from(sender, vote);
      CHECK(wire::frame_protocol_version(frame) == sender);
      if (sender + 1 >= reader && sender <= reader + 1) {
        CHECK_FALSE(fault_of(frame, reader));
      } else {
        CHECK(fault_of(frame, reader) == wire::FrameFault::version);
      }
    }
  }
}

TEST_CASE("a frame of a kind that a version has added is refused by the versions before it") {
  static_assert(wire::kMinVersionOf<wire::ValueRequest> == kNew);
  const std::vector<std::byte> frame = frame_from(kNew, wire::ValueRequest{.index = LogIndex{1}});
  CHECK_FALSE(fault_of(frame, kNew));
  CHECK(fault_of(frame, kOld) == wire::FrameFault::kind);
}

TEST_CASE("nodes of the previous and the current version understand each other") {
  World world{calm({kNew, kOld, kOld})};
  const Made made = run(world, seconds(5));
  CHECK(made.newer > 50);
  CHECK(made.older > 50);
  CHECK(made.refused.empty());
  CHECK(made.breaks == 0);
  CHECK(answers_of(world) >= 390);
}

TEST_CASE("nodes of equal versions understand each other, whatever the version") {
  for (const u16 version : {kOld, kNew}) {
    INFO(version);
    World world{calm({version, version, version})};
    const Made made = run(world, seconds(5));
    CHECK(made.newer + made.older == 0);
    CHECK(made.refused.empty());
    CHECK(answers_of(world) >= 390);
  }
}

TEST_CASE("frames of unknown kinds and distant versions are refused, and the cluster continues") {
  WorldOptions options = calm({kNew, kOld, kNew});
  options.network.forged_message_ppm = 100'000;
  World world{options};
  Made made = run(world, seconds(10));
  CHECK(made.refused[wire::FrameFault::kind] > 0);
  CHECK(made.refused[wire::FrameFault::version] > 0);
  CHECK(answers_of(world) >= 300);
}

TEST_CASE("a node that is upgraded manually has its new version from its next start on") {
  World world{calm({kOld, kOld, kOld})};
  run(world, seconds(1));
  ScriptControls{world}.upgrade(NodeId{2}, kOld);
  const auto record = world.step_scripted();
  REQUIRE(record);
  REQUIRE(std::holds_alternative<NodeUpgraded>(record->what));
  CHECK(record->stopped);
  CHECK_FALSE(world.is_up(NodeId{2}));
  ScriptControls{world}.upgrade(NodeId{2}, kNew);  // overrides the pending upgrade
  const auto again = world.step_scripted();
  REQUIRE(again);
  CHECK_FALSE(again->stopped);
  CHECK(world.host(NodeId{2}).version == kOld);
  ScriptControls{world}.restart(NodeId{2});
  const Made made = run(world, seconds(1));
  CHECK(world.host(NodeId{2}).version == kNew);
  CHECK(made.newer > 0);
}

TEST_CASE("drawn upgrades reach every allowed version, and all nodes still understand each other") {
  std::map<u16, u64> met;
  u64 answers = 0;
  for (u64 seed = 1; seed <= 20; ++seed) {
    WorldOptions options = calm({kOld, kOld, kOld});
    options.seed = seed;
    options.faults.upgrade_every = seconds(3);
    options.faults.down_mean = milliseconds(100);
    World world{options};
    const Made made = run(world, seconds(10));
    CHECK(made.upgrades > 2);
    CHECK(made.upgrades == world.faults().counted(FaultClass::upgrade));
    CHECK_FALSE(made.refused.contains(wire::FrameFault::version));
    world.heal();
    run(world, seconds(3));
    for (const NodeId id : world.nodes()) {
      met[world.host(id).version] += 1;
      CHECK(full_node(world, id).applied_index() ==
            full_node(world, world.leader()).raft()->commit_index());
    }
    answers += answers_of(world);
  }
  CHECK(met.size() == 2);
  CHECK(met[kOld] > 10);
  CHECK(met[kNew] > 10);
  CHECK(answers > 20 * 300);
}

TEST_CASE("the checksum finds a flipped bit in a frame between different versions") {
  WorldOptions options = calm({kNew, kOld, kNew});
  options.network.flip_ppm = 300'000;
  World world{options};
  const Made made = run(world, seconds(5));  // no violation: all such frames were rejected
  CHECK(made.refused.at(wire::FrameFault::checksum) > 100);
}

}  // namespace snowflk::sim
