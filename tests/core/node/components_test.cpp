// Unit tests of a node's components, each with one store and one Raft instance but no cluster.
#include "core/kv/service.hpp"
#include "core/node/api/part_options.hpp"
#include "core/node/parts.hpp"
#include "tests/catch.hpp"
#include "tests/support/store_rig.hpp"

namespace snowflk::node {
namespace {

constexpr NodeId kOwnerSelf{1};
constexpr NodeId kOwnerPeer{2};

/// The context that a node passes to its components. The node is the first of three members, and is
/// connected to the second.
struct ComponentRig {
  static Options three() {
    Options made;
    made.type = &kv::key_value_type();
    made.cluster = testing::rig_options().cluster;
    made.self = kOwnerSelf;
    made.voters = {kOwnerSelf, kOwnerPeer, NodeId{3}};
    return made;
  }

  Options options = three();
  Phase phase = Phase::running;
  testing::StoreRig disk;
  std::optional<raft::Raft> raft;
  machine::Replica replica{*options.type, records_options(options, 0)};
  Outbox outbox{options};
  Effects effects;
  Membership membership{options};
  Replicator replicator;
  DiskHealth health;
  Context context{Instant{1}, WallTime{5}, options, membership.members(), phase, disk.store, raft,
                  replica,    outbox,      effects};

  ComponentRig() {
    disk.settle();
    raft.emplace(raft_options(options), raft::HardState{}, raft::Log{}, LogIndex{}, Prng{1, 1, 1},
                 context.now);
    membership.directories().open(
        bitcask::bootstrapped_ids({.cluster = options.cluster, .node = kOwnerSelf}, options.voters),
        0);
    outbox.peers().up(kOwnerPeer, 1);
  }
  Requests::Dependencies lent() {
    return {context, raft, replicator, membership, health, {1}, false, {}};
  }
  /// The peer leads term 1.
  void follow() {
    raft::AppendEntries heartbeat;
    heartbeat.term = Term{1};
    raft->on(context.now, kOwnerPeer, raft::Message{heartbeat}, {}, replicator.raft_output());
    REQUIRE(replicator.process_raft_output(context, membership).empty());
  }
  /// Ends the step, and returns how many of its frames are a `Message`.
  template <class Message>
  std::size_t sent() {
    outbox.end_step(effects);
    const auto count = std::ranges::count_if(effects.sends, [&](const Send& send) {
      return std::holds_alternative<Message>(
          wire::decode(options.cluster, send.frame, options.version)->body);
    });
    outbox.begin_step(options, effects);
    return static_cast<std::size_t>(count);
  }
};

TEST_CASE("the outbox sends on a stream only while there is one") {
  ComponentRig rig;
  for (const NodeId to : rig.options.voters) rig.context.send(to, wire::DiskSpaceStatus{true});
  CHECK(rig.sent<wire::DiskSpaceStatus>() == 1);
  rig.outbox.peers().down(kOwnerPeer, 1);
  rig.context.send(kOwnerPeer, wire::DiskSpaceStatus{true});
  CHECK(rig.sent<wire::DiskSpaceStatus>() == 0);
}

TEST_CASE("membership lets an operator give up only a minority of older members") {
  ComponentRig rig;
  machine::AdminCommand command{.kind = machine::AdminCommand::Kind::give_up};
  command.operands[0] = 2;
  command.operands[1] = 3;
  CHECK(rig.membership.validate_forced_upgrade(rig.options.version, command) ==
        "ERR a majority of the members must be left");
  rig.membership.record_peer_version(rig.context, kOwnerPeer, rig.options.version);
  command.operands[0] = 0;
  CHECK(!rig.membership.validate_forced_upgrade(rig.options.version, command));
}

TEST_CASE("a disk is unhealthy if a read is pending for two election timeouts") {
  ComponentRig rig;
  rig.health.on_reads_started(1);
  CHECK(!rig.health.check_for_stall(rig.context));
  rig.context.now = rig.context.now + rig.options.election_timeout_max;
  CHECK(!rig.health.is_full_or_stalled(rig.context));
  rig.context.now = rig.context.now + rig.options.election_timeout_max;
  CHECK(rig.health.is_full_or_stalled(rig.context));
  rig.health.on_read_completed();
  CHECK(!rig.health.check_for_stall(rig.context));
  CHECK(!rig.health.is_full_or_stalled(rig.context));
}

TEST_CASE("the replicator holds an answer back until its term is durable") {
  ComponentRig rig;
  rig.follow();
  CHECK(rig.sent<raft::AppendEntriesReply>() == 0);
  CHECK(!rig.replicator.has_durable_message(rig.disk.store));
  rig.disk.settle();
  REQUIRE(rig.replicator.has_durable_message(rig.disk.store));
  CHECK(!rig.replicator.release_message(rig.context, *rig.raft, rig.membership));
  CHECK(rig.sent<raft::AppendEntriesReply>() == 1);
}

TEST_CASE("the auditor answers only its leader") {
  ComponentRig rig;
  Auditor auditor{rig.options};
  auditor.on_hash_request(rig.context, kOwnerPeer, {});
  auditor.make_progress(rig.context, rig.membership);
  CHECK(rig.effects.sends.empty());
  rig.follow();
  auditor.on_hash_request(rig.context, kOwnerPeer, {});
  auditor.make_progress(rig.context, rig.membership);
  CHECK(rig.effects.sends.size() == 1);
}

TEST_CASE(
    "the compactor waits for a version with snapshots, and forgets its request when cancelled") {
  ComponentRig rig;
  Compactor compactor;
  compactor.compact_all(rig.context, rig.membership);
  CHECK(!compactor.is_active());
  rig.membership.versions().restore(LogIndex{}, rig.options.version);
  compactor.compact_all(rig.context, rig.membership);
  CHECK(compactor.is_active());
  compactor.cancel();
  CHECK(!compactor.is_active());
}

TEST_CASE("catch-up counts a damaged member as unavailable, and only a leader answers it") {
  ComponentRig rig;
  CatchUp catch_up;
  REQUIRE(rig.outbox.peers().has_space(kOwnerPeer, rig.context.now));
  CHECK(!catch_up.on_rebuild_request(rig.context, rig.membership, kOwnerPeer, {}));
  CHECK(!rig.outbox.peers().has_space(kOwnerPeer, rig.context.now));
  CHECK(rig.effects.sends.empty());
}

TEST_CASE("the installer takes parts only from the leader, and asks once for the next") {
  ComponentRig rig;
  Installer installer{rig.options};
  wire::InstallSnapshot part;
  part.term = part.last_included_term = Term{1};
  part.last_included_index = LogIndex{9};
  installer.on_chunk(rig.context, kOwnerPeer, part, {});
  CHECK(!installer.is_active());
  rig.follow();
  installer.on_chunk(rig.context, kOwnerPeer, part, {});
  REQUIRE(installer.is_active());
  for (int step = 0; step < 2; ++step) {
    installer.make_progress(rig.context, Term{1});
    CHECK(!installer.has_work());
  }
  CHECK(rig.sent<wire::InstallSnapshotReply>() == 1);
}

TEST_CASE("requests park a forwarded write again only if another leader could take it") {
  ComponentRig rig;
  Requests requests;
  rig.follow();
  const std::array words{as_bytes(std::string_view{"DEL"}), as_bytes(std::string_view{"k"})};
  std::vector<std::byte> command;
  REQUIRE(kv::key_value_type().encode(words, command));
  requests.on_request(rig.lent(), {.client = {1}, .request = {1}, .command = command});
  REQUIRE(rig.sent<wire::Forward>() == 1);

  const auto error = GENERATE(machine::NodeError::no_leader, machine::NodeError::entry_overwritten,
                              machine::NodeError::busy);
  std::vector<std::byte> reply;
  machine::ReplyWriter{reply}.error(kind_of(error), text_of(error));
  requests.on_forward_reply(rig.context, kOwnerPeer, {.id = 1, .reply = reply});
  const bool retries = error != machine::NodeError::busy;
  CHECK(requests.parked_request_count() == (retries ? 1U : 0U));
  CHECK(rig.effects.replies.size() == (retries ? 0U : 1U));
}

TEST_CASE("the repairer puts off its scrub while a peer asks for repairs") {
  ComponentRig rig;
  Repairer repairer;
  rig.context.now = rig.context.now + seconds(7);
  wire::Repair request;
  request.index = LogIndex{9};
  repairer.on_request(rig.context, kOwnerPeer, request);
  CHECK(repairer.scrub_deadline() == rig.context.now + rig.options.scrub_interval);
  CHECK(rig.effects.sends.size() == 1);
}

}  // namespace
}  // namespace snowflk::node
