// Admission control: validates a request, then queues, proposes, forwards or rejects it.
#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// Whether the command is rejected on a full disk. Deletions, membership changes and admin commands
/// are allowed, because they may resolve the shortage.
bool needs_room(const machine::CommandInfo& judged) {
  if (judged.of_node) return judged.of_node->op == machine::NodeOp::open_session;
  return !judged.frees && !judged.order;
}

/// Re-encodes `command` for an older protocol version, so that it keeps working during a rolling
/// upgrade. Returns an empty vector if no conversion applies.
std::vector<std::byte> older_form_of(const Requests::Lent& lent, Bytes command) {
  const Context& context = lent.context;
  const Versions& versions = lent.membership.versions();
  if (versions.needed() == wire::kFrameMinor) return {};
  const u16 of_leader = context.leads() ? versions.needed() : versions.of(context.raft->leader());
  const u16 version =
      std::min(context.options.version, of_leader != 0 ? of_leader : wire::kFrameMinor);
  return context.replica.machine().older_form(command, version);
}

std::span<const Bytes> needed_keys(std::span<const Bytes> all, const machine::CommandInfo& judged) {
  return all.empty() && judged.needs ? std::span{&*judged.needs, 1} : all;
}

}  // namespace

using machine::NodeError;

Requests::Admitted Requests::admit(const Lent& lent, const Origin& origin, Bytes command) {
  const Context& context = lent.context;
  const auto fail = [&](NodeError error) {
    context.answer(origin, error);
    return Admitted::done;
  };
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return Admitted::done;
  };
  if (context.phase == Phase::booting) return fail(NodeError::loading);
  if (context.phase == Phase::waiting) return Admitted::wait;
  // Include the reason, because client errors are often the first thing an operator sees.
  if (context.phase == Phase::refusing) {
    return refuse("MISCONF " + std::string{lent.refusing_reason});
  }
  if (lent.stopping) return fail(NodeError::no_leader);
  if (lent.membership.directories().is_removed()) {
    // `no_leader` makes a forwarding peer retry with the next leader.
    return origin.kind == Origin::Kind::peer ? fail(NodeError::no_leader)
                                             : refuse(machine::kRemovedText);
  }
  if (lent.membership.is_refused()) {
    return refuse("CLUSTERDOWN this node does not count: see INFO raft");
  }
  SNOWFLK_ASSERT(context.phase == Phase::running);

  const std::vector<std::byte> older = older_form_of(lent, command);
  if (!older.empty()) command = older;
  const machine::Replica& replica = context.replica;
  const machine::CommandInfo judged = replica.judge(command, context.options.version);
  if (judged.access == machine::Access::malformed) {
    const bool is_new = replica.judge(command, UINT16_MAX).access != machine::Access::malformed;
    return is_new ? refuse("ERR unknown command") : fail(NodeError::malformed);
  }
  if (const auto held = hold_for_type(lent, origin, command, judged)) return *held;
  // Only the leader knows the current log time. Older protocol versions have no key expiry.
  if (judged.needs_time && lent.membership.uses(*context.raft, wire::ClockReading::kSince)) {
    return admit_timed_read(lent, origin, command, judged);
  }
  if (judged.access == machine::Access::read) return admit_read(context, origin, command);
  if (!context.leads()) return forward(lent, origin, command, judged);
  return admit_as_leader(lent, origin, command, judged);
}

Requests::Admitted Requests::admit_read(const Context& context, const Origin& origin, Bytes command,
                                        LogIndex awaited) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (context.raft->leader().nobody()) return Admitted::wait;
  if (reads_.size() >= context.options.bounds.pending_reads_max) {
    context.answer(origin, NodeError::busy);
    return Admitted::done;
  }
  reads_.add(origin, command, context.now + context.options.request_timeout, awaited);
  return Admitted::done;
}

Requests::Admitted Requests::admit_as_leader(const Lent& lent, const Origin& origin, Bytes command,
                                             const machine::CommandInfo& judged) {
  const Context& context = lent.context;
  const Membership& membership = lent.membership;
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(judged.access == machine::Access::write);
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return Admitted::done;
  };
  // Thesis §3.10: "The prior leader stops accepting new client requests."
  if (!context.raft->transferee().nobody()) return Admitted::wait;
  if (!lent.replicator.clock().is_set(context)) return Admitted::wait;
  const bool grows = needs_room(judged);
  if (grows && !lent.disk.majority_has_room(context)) return refuse(machine::kDiskFullText);
  if (grows && lent.disk.is_full()) {
    if (lent.disk.expects_other_leader(context)) return Admitted::wait;
    return refuse(machine::kDiskFullText);
  }
  using Kind = machine::AdminCommand::Kind;
  if (judged.order && judged.order->kind == Kind::give_up) {
    const auto why = membership.why_not_given_up(context.options.version, *judged.order);
    if (why) return refuse(*why);
    // The version entry does the work and the command entry yields the reply. Check for space
    // first, so that both are appended together.
    if (const auto held = hold_for_room(lent, origin, command)) return *held;
    propose_version(lent, context.options.version);
    propose(lent, origin, raft::EntryKind::command, command);
    return Admitted::done;
  }
  if (!membership.uses(*context.raft, judged.since)) {
    // If all members support the version, its activation is about to commit.
    if (membership.versions().common() >= judged.since) return Admitted::wait;
    return refuse(membership.why_too_new(context.options.self, judged));
  }
  const bool replaces = judged.order && judged.order->kind == Kind::replace_member;
  if (replaces && !membership.can_replace(*judged.order)) {
    return refuse("ERR no refused member shows this directory");
  }
  // The lost directory may have granted a lease that its replacement would not honour.
  if (replaces) lent.raft->end_lease();
  if (judged.of_node) return admit_of_node(lent, origin, command, *judged.of_node);
  if (const auto held = hold_for_clocks(lent, origin, judged)) return *held;
  const std::vector<Bytes> needs = context.replica.all_needs(command);
  const std::span<const Bytes> keys = needed_keys(needs, judged);
  if (const auto held = check_values(context, origin, keys)) return *held;
  return admit_write(lent, origin, command);
}

/// Checks that the values of `keys` are readable. Returns nullopt if the write may proceed.
std::optional<Requests::Admitted> Requests::check_values(const Context& context,
                                                         const Origin& origin,
                                                         std::span<const Bytes> keys) {
  SNOWFLK_ASSERT(context.leads());
  const auto is_in_file = [&](Bytes key) {
    return context.records().find(key).where == bitcask::Found::Where::file;
  };
  if (std::ranges::none_of(keys, is_in_file)) return std::nullopt;
  std::vector<bitcask::RecordLocation> places;
  for (const Bytes key : keys) {
    const bitcask::Found found = context.records().find(key);
    // Include cached values, because reading the others might evict them.
    if (found.location == bitcask::RecordLocation{}) continue;
    if (found.location != bitcask::kDamageMark && !context.serves_with_damage()) continue;
    places.push_back(found.location);
  }
  if (places.empty()) return std::nullopt;
  const WriteCheck::Verdict verdict = write_check_.of(places, context.store, context.out());
  SNOWFLK_ASSERT(write_check_.active());
  if (verdict == WriteCheck::Verdict::intact) return std::nullopt;
  if (verdict == WriteCheck::Verdict::reading) return Admitted::wait;
  // An entry that is not applied yet may overwrite or delete the key.
  if (context.replica.applied() < context.raft->log().last_index()) return Admitted::wait;
  const bool damaged = verdict == WriteCheck::Verdict::damaged;
  context.refuse(
      origin, damaged ? damage_text(write_check_.damaged()) : std::string{machine::kDiskErrorText});
  return Admitted::done;
}

/// Applies backpressure. Returns nullopt if the write can be appended now.
std::optional<Requests::Admitted> Requests::hold_for_room(const Lent& lent, const Origin& origin,
                                                          Bytes command) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(!lent.stopping);
  const u64 uncommitted = context.raft->uncommitted_bytes();
  if (uncommitted != 0 &&
      uncommitted + command.size() > context.options.bounds.uncommitted_bytes_max) {
    context.answer(origin, NodeError::busy);
    return Admitted::done;
  }
  if (lent.disk.strains_reserve(context)) return Admitted::wait;
  if (!lent.disk.has_room(context, command.size())) return Admitted::wait;
  if (forwards_.has_others(origin, context.options.self, 0)) return Admitted::wait;
  return std::nullopt;
}

Requests::Admitted Requests::admit_write(const Lent& lent, const Origin& origin, Bytes command) {
  if (const auto held = hold_for_room(lent, origin, command)) return *held;
  propose(lent, origin, raft::EntryKind::command, command);
  return Admitted::done;
}

void Requests::propose_version(const Lent& lent, u16 version) {
  SNOWFLK_ASSERT(version > lent.membership.versions().needed());
  propose(lent, Origin{}, raft::entry_kind_of(version), Bytes{});
}

void Requests::propose(const Lent& lent, const Origin& origin, raft::EntryKind kind,
                       Bytes payload) {
  await_entry(lent, origin,
              lent.replicator.propose(lent.context, *lent.raft, lent.membership, kind, payload));
}

/// Registers `origin` as waiting for the entry that Raft has just appended at `index`.
void Requests::await_entry(const Lent& lent, const Origin& origin, LogIndex index) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(index <= context.raft->log().last_index());
  if (origin.kind != Origin::Kind::nobody) {
    proposals_.add(Proposal{.index = index,
                            .term = context.term(),
                            .origin = origin,
                            .deadline = context.now + context.options.request_timeout});
  }
  on_raft_output(context, lent.replicator.carry_out(context, lent.membership));
}

}  // namespace snowflk::node
