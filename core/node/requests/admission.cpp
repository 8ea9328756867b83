// Admission control: validates a request, then queues, proposes, forwards or rejects it.
#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// Whether the command is rejected on a full disk. Deletions, membership changes and admin commands
/// are allowed, because they may resolve the shortage.
bool needs_space(const machine::CommandInfo& command_info) {
  if (command_info.node_command) {
    return command_info.node_command->op == machine::NodeOp::open_session;
  }
  return !command_info.frees && !command_info.admin_command;
}

/// Re-encodes `command` for an older protocol version, so that it keeps working during a rolling
/// upgrade. Returns an empty vector if no conversion applies.
std::vector<std::byte> downgrade_command(const Requests::Dependencies& deps, Bytes command) {
  const Context& context = deps.context;
  const Versions& versions = deps.membership.versions();
  if (versions.needed() == wire::kFrameMinor) return {};
  const u16 of_leader = context.leads() ? versions.needed() : versions.of(context.raft->leader());
  const u16 version =
      std::min(context.options.version, of_leader != 0 ? of_leader : wire::kFrameMinor);
  return context.replica.machine().downgrade_command(command, version);
}

std::span<const Bytes> needed_keys(std::span<const Bytes> all,
                                   const machine::CommandInfo& command_info) {
  return all.empty() && command_info.needs ? std::span{&*command_info.needs, 1} : all;
}

}  // namespace

using machine::NodeError;

Requests::AdmitResult Requests::admit(const Dependencies& deps, const Origin& origin,
                                      Bytes command) {
  const Context& context = deps.context;
  const auto fail = [&](NodeError error) {
    context.answer(origin, error);
    return AdmitResult::done;
  };
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return AdmitResult::done;
  };
  if (context.phase == Phase::booting) return fail(NodeError::loading);
  if (context.phase == Phase::waiting) return AdmitResult::wait;
  // Include the reason, because client errors are often the first thing an operator sees.
  if (context.phase == Phase::refusing) {
    return refuse("MISCONF " + std::string{deps.refusing_reason});
  }
  if (deps.stopping) return fail(NodeError::no_leader);
  if (deps.membership.directories().is_removed()) {
    // `no_leader` makes a forwarding peer retry with the next leader.
    return origin.kind == Origin::Kind::peer ? fail(NodeError::no_leader)
                                             : refuse(machine::kRemovedText);
  }
  if (deps.membership.is_refused()) {
    return refuse("CLUSTERDOWN this node does not count: see INFO raft");
  }
  SNOWFLK_ASSERT(context.phase == Phase::running);

  const std::vector<std::byte> older = downgrade_command(deps, command);
  if (!older.empty()) command = older;
  const machine::Replica& replica = context.replica;
  const machine::CommandInfo command_info = replica.classify(command, context.options.version);
  if (command_info.access == machine::Access::malformed) {
    const bool is_new = replica.classify(command, UINT16_MAX).access != machine::Access::malformed;
    return is_new ? refuse("ERR unknown command") : fail(NodeError::malformed);
  }
  if (const auto held = hold_for_type(deps, origin, command, command_info)) return *held;
  // Only the leader knows the current log time. Older protocol versions have no key expiry.
  if (command_info.needs_time && deps.membership.uses(*context.raft, wire::ClockReading::kSince)) {
    return admit_timed_read(deps, origin, command, command_info);
  }
  if (command_info.access == machine::Access::read) return admit_read(context, origin, command);
  if (!context.leads()) return forward(deps, origin, command, command_info);
  return admit_as_leader(deps, origin, command, command_info);
}

Requests::AdmitResult Requests::admit_read(const Context& context, const Origin& origin,
                                           Bytes command, LogIndex awaited) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (context.raft->leader().nobody()) return AdmitResult::wait;
  if (reads_.size() >= context.options.bounds.pending_reads_max) {
    context.answer(origin, NodeError::busy);
    return AdmitResult::done;
  }
  reads_.add(origin, command, context.now + context.options.request_timeout, awaited);
  return AdmitResult::done;
}

Requests::AdmitResult Requests::admit_as_leader(const Dependencies& deps, const Origin& origin,
                                                Bytes command,
                                                const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  const Membership& membership = deps.membership;
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(command_info.access == machine::Access::write);
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return AdmitResult::done;
  };
  // Thesis §3.10: "The prior leader stops accepting new client requests."
  if (!context.raft->transferee().nobody()) return AdmitResult::wait;
  if (!deps.replicator.clock().is_set(context)) return AdmitResult::wait;
  const bool grows = needs_space(command_info);
  if (grows && !deps.disk.majority_has_space(context)) return refuse(machine::kDiskFullText);
  if (grows && deps.disk.is_full()) {
    if (deps.disk.expects_other_leader(context)) return AdmitResult::wait;
    return refuse(machine::kDiskFullText);
  }
  using Kind = machine::AdminCommand::Kind;
  if (command_info.admin_command && command_info.admin_command->kind == Kind::give_up) {
    const auto why =
        membership.validate_forced_upgrade(context.options.version, *command_info.admin_command);
    if (why) return refuse(*why);
    // The version entry performs the upgrade, and the command entry produces the client's reply.
    // Check for space first, so that both are appended together.
    if (const auto held = hold_for_space(deps, origin, command)) return *held;
    propose_version(deps, context.options.version);
    propose(deps, origin, raft::EntryKind::command, command);
    return AdmitResult::done;
  }
  if (!membership.uses(*context.raft, command_info.since)) {
    // If all members support the version, its activation is about to commit.
    if (membership.versions().common() >= command_info.since) return AdmitResult::wait;
    return refuse(membership.unsupported_command_error(context.options.self, command_info));
  }
  const bool replaces =
      command_info.admin_command && command_info.admin_command->kind == Kind::replace_member;
  if (replaces && !membership.can_replace(*command_info.admin_command)) {
    return refuse("ERR no refused member shows this directory");
  }
  // The lost directory may have granted a lease that its replacement would not honour.
  if (replaces) deps.raft->end_lease();
  if (command_info.node_command) {
    return admit_node_command(deps, origin, command, *command_info.node_command);
  }
  if (const auto held = hold_for_clocks(deps, origin, command_info)) return *held;
  const std::vector<Bytes> needs = context.replica.required_keys(command);
  const std::span<const Bytes> keys = needed_keys(needs, command_info);
  if (const auto held = check_values(context, origin, keys)) return *held;
  return admit_write(deps, origin, command);
}

/// Checks that the values of `keys` are readable. Returns nullopt if the write may proceed.
std::optional<Requests::AdmitResult> Requests::check_values(const Context& context,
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
    if (found.location != bitcask::kCorruptValueLocation && !context.serves_with_damage()) continue;
    places.push_back(found.location);
  }
  if (places.empty()) return std::nullopt;
  const WriteCheck::Verdict verdict = write_check_.of(places, context.store, context.out());
  SNOWFLK_ASSERT(write_check_.active());
  if (verdict == WriteCheck::Verdict::intact) return std::nullopt;
  if (verdict == WriteCheck::Verdict::reading) return AdmitResult::wait;
  // An entry that is not applied yet may overwrite or delete the key.
  if (context.replica.applied() < context.raft->log().last_index()) return AdmitResult::wait;
  const bool damaged = verdict == WriteCheck::Verdict::damaged;
  context.refuse(origin, damaged ? corrupt_value_error(write_check_.damaged())
                                 : std::string{machine::kDiskErrorText});
  return AdmitResult::done;
}

/// Applies backpressure. Returns nullopt if the write can be appended now.
std::optional<Requests::AdmitResult> Requests::hold_for_space(const Dependencies& deps,
                                                              const Origin& origin, Bytes command) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.leads());
  SNOWFLK_ASSERT(!deps.stopping);
  const u64 uncommitted = context.raft->uncommitted_bytes();
  if (uncommitted != 0 &&
      uncommitted + command.size() > context.options.bounds.uncommitted_bytes_max) {
    context.answer(origin, NodeError::busy);
    return AdmitResult::done;
  }
  if (deps.disk.uncommitted_exceeds_quota(context)) return AdmitResult::wait;
  if (!deps.disk.has_space(context, command.size())) return AdmitResult::wait;
  if (forwards_.would_reorder(origin, context.options.self, 0)) return AdmitResult::wait;
  return std::nullopt;
}

Requests::AdmitResult Requests::admit_write(const Dependencies& deps, const Origin& origin,
                                            Bytes command) {
  if (const auto held = hold_for_space(deps, origin, command)) return *held;
  propose(deps, origin, raft::EntryKind::command, command);
  return AdmitResult::done;
}

void Requests::propose_version(const Dependencies& deps, u16 version) {
  SNOWFLK_ASSERT(version > deps.membership.versions().needed());
  propose(deps, Origin{}, raft::entry_kind_of(version), Bytes{});
}

void Requests::propose(const Dependencies& deps, const Origin& origin, raft::EntryKind kind,
                       Bytes payload) {
  await_entry(deps, origin,
              deps.replicator.propose(deps.context, *deps.raft, deps.membership, kind, payload));
}

/// Registers `origin` as waiting for the entry that Raft has just appended at `index`.
void Requests::await_entry(const Dependencies& deps, const Origin& origin, LogIndex index) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(index <= context.raft->log().last_index());
  if (origin.kind != Origin::Kind::nobody) {
    proposals_.add(Proposal{.index = index,
                            .term = context.term(),
                            .origin = origin,
                            .deadline = context.now + context.options.request_timeout});
  }
  on_raft_output(context, deps.replicator.process_raft_output(context, deps.membership));
}

}  // namespace snowflk::node
