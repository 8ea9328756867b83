// Applies committed entries in log order.
#include "core/node/apply/applier.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/machine/reply.hpp"

namespace snowflk::node {
namespace {

std::optional<DirectoryReplacement> directory_replacement_of(
    const std::optional<machine::AdminCommand>& admin_command) {
  if (!admin_command || admin_command->kind != machine::AdminCommand::Kind::replace_member) {
    return std::nullopt;
  }
  return DirectoryReplacement{.member = {static_cast<u32>(admin_command->operands[0])},
                              .directory = static_cast<u64>(admin_command->operands[1])};
}

constexpr std::size_t kPrefetchedEntries = 16;

/// Prefetches the keys of the next entries so that their CPU cache misses overlap. Most commands
/// write the key of their first record. If that record has no value, as for INCR, they usually also
/// read the old value.
void prefetch_after(LogIndex index, const bitcask::Store& store, const bitcask::Records& records) {
  std::array<Bytes, kPrefetchedEntries> keys{};
  std::array<Bytes, kPrefetchedEntries> read_keys{};
  std::size_t count = 0;
  std::size_t read_count = 0;
  const LogIndex last = std::min(store.durable_index(), index + kPrefetchedEntries);
  for (LogIndex at = index.next(); at <= last; at = at.next()) {
    const auto record = bitcask::peek_first_record(store.payload(at).value_or(Bytes{}));
    if (!record) continue;
    keys[count++] = record->key;
    if (record->value.empty()) read_keys[read_count++] = record->key;
    const auto location = store.record_location(at, bitcask::kPayloadPrefixBytes, record->bytes);
    records.cache().prefetch_slot(location.pack());
  }
  records.prefetch_for_change(std::span{keys}.first(count));
  records.prefetch(std::span{read_keys}.first(read_count));
}

}  // namespace

std::optional<AppliedEntry> Applier::next(LogIndex last, u16 active_version, const raft::Log& log,
                                          bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(last <= store.durable_index());
  SNOWFLK_ASSERT(last <= log.last_index());
  const LogIndex index = replica_.applied().next();
  if (!recovered_derived_records_.empty() && recovered_derived_records_.back().index < index) {
    // Unlike clear(), assignment frees the memory.
    recovered_derived_records_ = std::vector<bitcask::DurableDerivedRecord>{};
    next_recovered_record_index_ = 0;
  }
  if (index > last) return std::nullopt;
  auto entry = apply_entry(index, last, active_version, log, store, out);
  awaits_read_ = !entry;
  return entry;
}

/// Returns nullopt if the entry waits for disk reads.
std::optional<AppliedEntry> Applier::apply_entry(LogIndex index, LogIndex last, u16 active_version,
                                                 const raft::Log& log, bitcask::Store& store,
                                                 bitcask::Output out) {
  if (value_loader_.is_reading()) return std::nullopt;
  const raft::EntryInfo& entry = log.entry(index);
  const machine::EntryMetadata head{.index = index,
                                    .term = entry.term,
                                    .time = store.time_at(index),
                                    .protocol_version = active_version};
  reply_.clear();
  admin_command_.reset();
  if (entry.kind != raft::EntryKind::command) {
    const u16 activated_version = raft::version_of(entry.kind);
    if (activated_version != 0) replica_.machine().on_protocol_version_activated(activated_version);
    replica_.skip(head);
    read_ahead_.applied(index);  // A configuration's payload may have been read ahead.
    if (entry.kind == raft::EntryKind::configuration) machine::ReplyWriter{reply_}.ok();
    return AppliedEntry{.index = index,
                        .term = entry.term,
                        .payload_hash = replica_.last_command_hash(),
                        .reply = reply_};
  }
  const auto payload = read_ahead_.payload(index, last, store, out);
  if (!payload) return std::nullopt;
  if (index.value % kPrefetchedEntries == 0) prefetch_after(index, store, replica_.records());
  const machine::ApplyStatus status = apply_command(head, entry.size, *payload, store, out);
  if (status == machine::ApplyStatus::needs_disk_read) return std::nullopt;
  if (status == machine::ApplyStatus::fatal) {
    const auto error_reply = machine::decode_reply(reply_);
    SNOWFLK_ASSERT(error_reply.has_value());
    return AppliedEntry{
        .index = index, .term = entry.term, .reply = error_reply->head().bytes, .fatal = true};
  }
  SNOWFLK_ASSERT(replica_.applied() == index);
  const auto node_command = machine::decode_node_command(*payload);
  const bool needed_corrupt_value = value_loader_.damaged().has_value();
  value_loader_.clear();
  for (const bitcask::DerivedValue& derived : derived_) {
    store.add_derived_record(derived.index, derived.value_number, derived.key, derived.value);
  }
  derived_.clear();
  read_ahead_.applied(index);
  return AppliedEntry{.index = index,
                      .term = entry.term,
                      .payload_hash = replica_.last_command_hash(),
                      .reply = reply_,
                      .replacement = directory_replacement_of(admin_command_),
                      .node_op = node_command ? std::optional{node_command->op} : std::nullopt,
                      .needed_corrupt_value = needed_corrupt_value};
}

machine::ApplyStatus Applier::apply_command(const machine::EntryMetadata& head, u32 size,
                                            Bytes payload, bitcask::Store& store,
                                            bitcask::Output out) {
  SNOWFLK_ASSERT(head.index == replica_.applied().next());
  machine::ReplyWriter reply{reply_};
  derived_.clear();
  // All replicas see the same payload and protocol version, so they skip the same entries.
  const machine::ApplyStatus status =
      replica_.apply(head, payload, version_, locate_payload(head.index, size, store),
                     value_loader_.loaded_values(), {reply, derived_, admin_command_});
  SNOWFLK_ASSERT(status != machine::ApplyStatus::needs_disk_read ||
                 replica_.applied() < head.index);
  if (status == machine::ApplyStatus::needs_disk_read) value_loader_.start_reads(store, out);
  if (status == machine::ApplyStatus::malformed) {
    reply.error(machine::ErrorKind::command, machine::kMalformedText);
  }
  return status;
}

/// Returns the payload's location in the log, and the locations of any derived values that were
/// persisted for the entry before a restart.
machine::PayloadLocation Applier::locate_payload(LogIndex index, u32 size,
                                                 const bitcask::Store& store) {
  SNOWFLK_ASSERT(index <= store.durable_index());
  const bitcask::RecordLocation payload = store.record_location(index, 0, std::max(size, 1U));
  machine::PayloadLocation location{
      .segment = payload.segment, .offset = payload.offset, .has_peers = has_peers_};
  while (next_recovered_record_index_ < recovered_derived_records_.size() &&
         recovered_derived_records_[next_recovered_record_index_].index < index) {
    next_recovered_record_index_ += 1;
  }
  location.derived = std::span{recovered_derived_records_}.subspan(next_recovered_record_index_);
  return location;
}

bitcask::ReadStatus Applier::on_read(bitcask::DiskReadId id,
                                     std::expected<Bytes, bitcask::DiskError> bytes,
                                     const bitcask::Store& store, bitcask::Output out) {
  awaits_read_ = false;
  const bitcask::ReadStatus payload = read_ahead_.on_read(id, bytes, store, out);
  if (payload == bitcask::ReadStatus::corruption) {
    corrupt_record_location_ = read_ahead_.corrupt_location();
  }
  if (payload != bitcask::ReadStatus::unrelated_read) return payload;
  const bitcask::ReadStatus value_status =
      value_loader_.on_read(id, bytes, store, replica_.records(), out);
  if (value_status == bitcask::ReadStatus::corruption) {
    corrupt_record_location_ = value_loader_.corrupt_location();
  }
  return value_status;
}

void Applier::derived_durable(std::span<const bitcask::DurableDerivedRecord> derived) {
  for (const bitcask::DurableDerivedRecord& durable : derived) {
    replica_.records().derived_durable(durable.index, durable.value_number, durable.location);
  }
}

}  // namespace snowflk::node
