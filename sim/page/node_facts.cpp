#include "sim/page/node_facts.hpp"

#include <algorithm>

#include "sim/base/text/command_text.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::page {
namespace {

void add_work(bool does, Work work, NodeRow& row) {
  if (does) row.work |= static_cast<u8>(1U << static_cast<u8>(work));
}

void add_node(bool is_in, u8 lane, u16& set) {
  if (is_in && lane >= 1 && lane <= 16) set |= static_cast<u16>(1U << (lane - 1));
}

NodeFacts facts_of_view(const std::optional<RaftView>& raft, story::Standing standing,
                        const PageData& data) {
  NodeFacts facts;
  facts.standing = static_cast<u8>(standing);
  if (!raft) return facts;
  facts.term = number(raft->term.value);
  facts.vote = data.lane(raft->vote);
  facts.leader = data.lane(raft->leader);
  facts.commit = number(raft->commit.value);
  facts.first = number(raft->log->first_index().value);
  facts.last = number(raft->log->last_index().value);
  return facts;
}

/// A user's Raft shows none of this.
void add_members(const raft::Raft* raft, const PageData& data, NodeFacts& facts) {
  if (raft == nullptr) return;
  const bool leads = raft->role() == raft::Role::leader;
  const bool stands = !leads && raft->role() != raft::Role::follower;
  const auto members = raft->configuration().members();
  for (std::size_t at = 0; at < members.size(); ++at) {
    const u8 lane = data.lane(members[at].id);
    add_node(members[at].is_voter, lane, facts.voters);
    add_node(members[at].is_outgoing, lane, facts.outgoing);
    add_node(!members[at].votes(), lane, facts.learners);
    add_node(stands && raft->votes().contains(at), lane, facts.votes);
    if (!leads) continue;
    const raft::Progress& progress = raft->progress(members[at].id);
    facts.progress[at] = {.next = number(progress.next_index.value),
                          .match = number(progress.match_index.value),
                          .peer = lane};
  }
  facts.transferee = data.lane(raft->transferee());
}

void add_whole(const node::Node& node, NodeRow& row) {
  add_work(node.is_snapshotting(), Work::snapshot, row);
  add_work(node.is_merging(), Work::merge, row);
  add_work(node.is_installing(), Work::install, row);
  add_work(node.is_repairing(), Work::repair, row);
  add_work(node.is_full(), Work::full, row);
  if (node.raft() == nullptr) return;
  row.snapshot = number(node.store().snapshot().value);
  row.applied = number(node.applied_index().value);
  row.durable = number(node.durable_index().value);
  row.keys = number(node.replica().records().size());
}

void add_protocol(const ProtocolNode& node, NodeRow& row) {
  row.applied = number(node.registers().applied().value);
  row.durable = std::min(row.last, number(node.storage().durable_index().value));
  row.keys = number(node.registers().values().size());
  if (const StoreFront* store = node.store()) row.keys = number(store->fields.size() + 1);
}

u32 within_column(i64 milliseconds) {
  return static_cast<u32>(std::clamp<i64>(milliseconds, 1, kNotYet));
}

std::string as_word(std::string_view text) {
  std::string word;
  append_value(word, text);
  return word;
}

std::string value_on(const Host& host, const bitcask::Found& found) {
  if (found.where == bitcask::Found::Where::memory) return as_word(as_text(found.value));
  const bitcask::RecordLocation& place = found.location;
  if (place == bitcask::kDamageMark) return "(damaged)";
  std::vector<std::byte> bytes(place.length);
  bytes.resize(host.disk.peek(bitcask::data_file(place.segment), place.offset, bytes));
  const auto record = host.node.whole().store().check_record(place, bytes);
  return record ? as_word(as_text(record->value)) : "(not readable)";
}

}  // namespace

NodeFacts facts_of(const World& world, NodeId node, const PageData& data) {
  const Host& host = world.host(node);
  const story::Actor actor = story::actor_of(world, node);
  NodeFacts facts = facts_of_view(actor.raft, actor.standing, data);
  add_members(host.node.raft(), data, facts);
  if (actor.state != nullptr) add_whole(*actor.state, facts);
  if (actor.protocol != nullptr) add_protocol(*actor.protocol, facts);
  if (!host.running) facts.work = 0;
  add_work(host.disk.is_full(), Work::filled, facts);
  add_work(host.disk.is_lying(), Work::lies, facts);
  const Instant lease = lease_end(host.node.raft(), host.clock.monotonic(world.now()));
  if (lease != kLongAgo) {
    facts.lease = within_column(host.clock.when(lease, world.now()).value / 1'000'000);
  }
  return facts;
}

NodeFacts facts_of(const node::Node& node, story::Standing standing) {
  static const PageData kPlainLanes{0};
  NodeFacts facts = facts_of_view(view_of(node.raft()), standing, kPlainLanes);
  add_members(node.raft(), kPlainLanes, facts);
  add_whole(node, facts);
  return facts;
}

/// It ends with one of the promises. That of a single voter never ends.
Instant lease_end(const raft::Raft* raft, Instant now) {
  if (raft == nullptr || !raft->has_lease(now)) return kLongAgo;
  Instant end = kNever;
  for (const raft::Member& member : raft->configuration().members()) {
    const Instant promise = raft->progress(member.id).promised_until;
    if (!raft->has_lease(promise)) end = std::min(end, promise);
  }
  return end;
}

std::vector<KeySeen> keys_of(const Host& host) {
  std::vector<KeySeen> keys;
  if (!host.running) return keys;
  if (const StoreFront* store = host.node.store()) {
    constexpr std::size_t kFieldBytesShown = 120;
    if (!store->label.empty()) {
      keys.push_back({.name = "label", .value = printable(store->label, kFieldBytesShown)});
    }
    for (const auto& [name, value] : store->fields) {
      keys.push_back({.name = '.' + printable(name, kFieldBytesShown),
                      .value = value.empty() ? "\"\"" : printable(value, kFieldBytesShown)});
    }
    return keys;
  }
  if (const ProtocolNode* node = host.node.protocol()) {
    if (node->registers().values().size() > kKeysShown) return keys;
    for (const auto& [name, value] : node->registers().values()) {
      keys.push_back({.name = as_word(name), .value = as_word(value)});
    }
    return keys;
  }
  const node::Node& node = host.node.whole();
  if (node.raft() == nullptr || node.replica().machine().typed() != nullptr) return keys;
  const bitcask::Records& records = node.replica().records();
  if (records.size() > kKeysShown) return keys;
  records.for_each([&](Bytes name, const bitcask::Found& found) {
    const i64 deadline = records.deadlines().of(name).value;
    keys.push_back({.name = as_word(as_text(name)),
                    .value = value_on(host, found),
                    .deadline = deadline == 0 ? 0 : within_column(deadline - kWorldBeganMs)});
  });
  std::ranges::sort(keys, {}, &KeySeen::name);
  return keys;
}

}  // namespace snowflk::sim::page
