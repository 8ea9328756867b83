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
  return !command_info.frees_space && !command_info.admin_command;
}

std::span<const Bytes> needed_keys(std::span<const Bytes> declared_keys,
                                   const machine::CommandInfo& command_info) {
  return declared_keys.empty() && command_info.needs ? std::span{&*command_info.needs, 1}
                                                     : declared_keys;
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
    // A majority ignores this node, because it has lost its disk and has not been readmitted.
    return refuse("CLUSTERDOWN this node does not count: see INFO raft");
  }
  SNOWFLK_ASSERT(context.phase == Phase::running);

  const machine::Replica& replica = context.replica;
  const machine::CommandInfo command_info = replica.classify(command, context.options.version);
  if (command_info.access == machine::Access::malformed) return fail(NodeError::malformed);
  if (const auto early_result = check_type_version(deps, origin, command, command_info)) {
    return *early_result;
  }
  if (command_info.needs_time) {  // Only the leader knows the current log time.
    return admit_time_dependent_read(deps, origin, command, command_info);
  }
  if (command_info.access == machine::Access::read) return admit_read(context, origin, command);
  if (!context.is_leader()) return forward(deps, origin, command, command_info);
  return admit_as_leader(deps, origin, command, command_info);
}

Requests::AdmitResult Requests::admit_read(const Context& context, const Origin& origin,
                                           Bytes command, LogIndex awaited_entry_index) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (context.raft->leader().nobody()) return AdmitResult::wait;
  if (reads_.size() >= context.options.bounds.pending_reads_max) {
    context.answer(origin, NodeError::busy);
    return AdmitResult::done;
  }
  reads_.add(origin, command, context.now + context.options.request_timeout, awaited_entry_index);
  return AdmitResult::done;
}

Requests::AdmitResult Requests::admit_forced_upgrade(const Dependencies& deps, const Origin& origin,
                                                     Bytes command,
                                                     const machine::AdminCommand& give_up) {
  const Context& context = deps.context;
  if (const auto rejection =
          deps.membership.validate_forced_upgrade(context.options.version, give_up)) {
    context.refuse(origin, *rejection);
    return AdmitResult::done;
  }
  // The version entry performs the upgrade, and the command entry produces the client's reply.
  // Check for space first, so that both are appended together.
  if (const auto early_result = apply_backpressure(deps, origin, command)) return *early_result;
  propose_version(deps, context.options.version);
  propose(deps, origin, raft::EntryKind::command, command);
  return AdmitResult::done;
}

Requests::AdmitResult Requests::admit_as_leader(const Dependencies& deps, const Origin& origin,
                                                Bytes command,
                                                const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  const Membership& membership = deps.membership;
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(command_info.access == machine::Access::write);
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return AdmitResult::done;
  };
  // Thesis §3.10: "The prior leader stops accepting new client requests."
  if (!context.raft->transferee().nobody()) return AdmitResult::wait;
  if (!deps.replicator.clock().is_synchronized(context)) return AdmitResult::wait;
  if (deps.pauses_writes) return AdmitResult::wait;
  const bool consumes_disk_space = needs_space(command_info);
  if (consumes_disk_space && !deps.disk.majority_has_space(context)) {
    return refuse(machine::kDiskFullText);
  }
  if (consumes_disk_space && deps.disk.is_full()) {
    if (deps.disk.expects_other_leader(context)) return AdmitResult::wait;
    return refuse(machine::kDiskFullText);
  }
  using Kind = machine::AdminCommand::Kind;
  if (command_info.admin_command && command_info.admin_command->kind == Kind::give_up) {
    return admit_forced_upgrade(deps, origin, command, *command_info.admin_command);
  }
  if (!membership.is_version_active(*context.raft, command_info.since)) {
    // If all members support the version, its activation is about to commit.
    if (membership.versions().common_version() >= command_info.since) return AdmitResult::wait;
    return refuse(membership.unsupported_command_error(context.options.self, command_info));
  }
  const bool replaces_member =
      command_info.admin_command && command_info.admin_command->kind == Kind::replace_member;
  if (replaces_member && !membership.can_replace(*command_info.admin_command)) {
    // The member is healthy, or has announced a different data directory id than the one given.
    return refuse("ERR no rejected member has reported this data directory id");
  }
  // The lost directory may have granted a lease that its replacement would not honour.
  if (replaces_member) deps.raft->end_lease();
  if (command_info.node_command) {
    return admit_node_command(deps, origin, command, *command_info.node_command);
  }
  if (const auto early_result = check_clock_lag(deps, origin, command_info)) return *early_result;
  if (command_info.uses_unix_time) {
    if (const auto early_result = record_clock_lead(deps, origin)) return *early_result;
  }
  const std::vector<Bytes> needs = context.replica.required_keys(command);
  const std::span<const Bytes> keys = needed_keys(needs, command_info);
  if (const auto early_result = verify_input_values(context, origin, keys)) return *early_result;
  return admit_write(deps, origin, command);
}

/// Checks that the values of `keys` are readable. Returns nullopt if the write may proceed.
std::optional<Requests::AdmitResult> Requests::verify_input_values(const Context& context,
                                                                   const Origin& origin,
                                                                   std::span<const Bytes> keys) {
  SNOWFLK_ASSERT(context.is_leader());
  const auto is_in_file = [&](Bytes key) {
    return context.records().find(key).where == bitcask::KeyLookup::Where::file;
  };
  if (std::ranges::none_of(keys, is_in_file)) return std::nullopt;
  std::vector<bitcask::RecordLocation> locations;
  for (const Bytes key : keys) {
    const bitcask::KeyLookup found = context.records().find(key);
    // Include cached values, because reading the others might evict them.
    if (found.location == bitcask::RecordLocation{}) continue;
    if (!found.location.is_lost() && !context.tolerates_corrupt_values()) {
      continue;
    }
    locations.push_back(found.location);
  }
  if (locations.empty()) return std::nullopt;
  const WriteInputVerifier::Verdict verdict =
      write_input_verifier_.of(locations, context.store, context.out());
  SNOWFLK_ASSERT(write_input_verifier_.active());
  if (verdict == WriteInputVerifier::Verdict::intact) return std::nullopt;
  if (verdict == WriteInputVerifier::Verdict::reading) return AdmitResult::wait;
  // An entry that is not applied yet may overwrite or delete the key.
  if (context.replica.applied() < context.raft->log().last_index()) return AdmitResult::wait;
  const bool damaged = verdict == WriteInputVerifier::Verdict::damaged;
  context.refuse(origin, damaged ? corrupt_value_error(write_input_verifier_.damaged())
                                 : std::string{machine::kDiskErrorText});
  return AdmitResult::done;
}

/// Applies backpressure. Returns nullopt if the write can be appended now.
std::optional<Requests::AdmitResult> Requests::apply_backpressure(const Dependencies& deps,
                                                                  const Origin& origin,
                                                                  Bytes command) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(!deps.stopping);
  const u64 uncommitted = context.raft->uncommitted_bytes();
  if (uncommitted != 0 &&
      uncommitted + command.size() > context.options.bounds.uncommitted_bytes_max) {
    context.answer(origin, NodeError::busy);
    return AdmitResult::done;
  }
  if (deps.disk.uncommitted_exceeds_quota(context)) return AdmitResult::wait;
  if (!has_space(deps, command.size())) return AdmitResult::wait;
  if (forwards_.would_reorder(origin, context.options.self, 0)) return AdmitResult::wait;
  return std::nullopt;
}

Requests::AdmitResult Requests::admit_write(const Dependencies& deps, const Origin& origin,
                                            Bytes command) {
  if (const auto early_result = apply_backpressure(deps, origin, command)) return *early_result;
  propose(deps, origin, raft::EntryKind::command, command);
  return AdmitResult::done;
}

void Requests::propose_version(const Dependencies& deps, u16 version) {
  SNOWFLK_ASSERT(version > deps.membership.versions().needed());
  propose(deps, Origin{}, raft::entry_kind_of(version), Bytes{});
}

bool Requests::propose_own_entry(const Dependencies& deps, raft::EntryKind kind, Bytes payload) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(!deps.stopping);
  if (!context.raft->transferee().nobody() || deps.disk.uncommitted_exceeds_quota(context)) {
    return false;
  }
  if (!has_space(deps, payload.size())) return false;
  propose(deps, Origin{}, kind, payload);
  return true;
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
