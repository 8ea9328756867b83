#include "sim/report/story/actor.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/engine/nodes/node_description.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::story {

DisplayRole display_role_of(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return DisplayRole::follower;
    case raft::Role::pre_candidate: return DisplayRole::pre_candidate;
    case raft::Role::candidate: return DisplayRole::candidate;
    case raft::Role::leader: return DisplayRole::leader;
  }
  return DisplayRole::down;
}

std::string_view name_of(DisplayRole standing) {
  switch (standing) {
    case DisplayRole::down: return "down";
    case DisplayRole::paused: return "paused";
    case DisplayRole::booting: return "booting";
    case DisplayRole::waiting: return "waiting";
    case DisplayRole::learner: return "learner";
    case DisplayRole::removed: return "removed";
    case DisplayRole::refusing: return "refusing";
    case DisplayRole::up: return "up";
    case DisplayRole::follower: return "follower";
    case DisplayRole::pre_candidate: return "pre-candidate";
    case DisplayRole::candidate: return "candidate";
    case DisplayRole::leader: return "leader";
  }
  return "?";
}

Actor actor_of(const World& world, NodeId node) {
  Actor actor;
  actor.node = node;
  if (node.nobody()) return actor;
  const Host& host = world.host(node);
  actor.source = &host.description();
  actor.core = host.replica().raft();
  actor.state_differs = actor.source->status().state_differs;
  actor.disk = &host.disk;
  actor.raft = host.replica().view();
  if (actor.raft) actor.term = actor.raft->term;
  if (host.node->phase() == node::Phase::refusing) {
    actor.standing = DisplayRole::refusing;
  } else if (!world.is_up(node)) {
    actor.standing = DisplayRole::down;
  } else if (world.is_paused(node)) {
    actor.standing = DisplayRole::paused;
  } else {
    actor.standing = actor.raft ? display_role_of(actor.raft->role) : DisplayRole::up;
    actor.source->describe_role(actor);
  }
  return actor;
}

namespace {

constexpr u64 kEntriesShown = 3;  // maximum entries described per range

}  // namespace

std::string describe_log_entry(const Actor& actor, LogIndex index) {
  SNOWFLK_ASSERT(actor.raft.has_value());
  const raft::EntryKind kind = actor.raft->log->entry(index).kind;
  if (kind == raft::EntryKind::no_op) return "no-op";
  if (kind == raft::EntryKind::configuration) return "configuration";
  if (const u16 version = raft::version_of(kind); version != 0) {
    return fmt::format("use protocol version {}", version);
  }
  return actor.source->describe_command(*actor.disk, index);
}

std::string describe_log_entries(const Actor& actor, LogIndex first, LogIndex last) {
  if (first == last) {
    return fmt::format("entry {}: {}", first.value, describe_log_entry(actor, first));
  }
  std::string text = fmt::format("entries {} to {}: ", first.value, last.value);
  const u64 count = last.value - first.value + 1;
  for (u64 at = 0; at + 1 < std::min(count, kEntriesShown); ++at) {
    text += (at == 0 ? "" : ", ") + describe_log_entry(actor, first + at);
  }
  if (count == 0) return text;
  return text + (count > kEntriesShown ? " … " : ", ") + describe_log_entry(actor, last);
}

}  // namespace snowflk::sim::story
