#include "core/node/snapshot/restore.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {

void Restore::begin(const bitcask::Store& store, std::span<const bitcask::FoundFile> files,
                    const Options& options, machine::Replica& replica, bitcask::Output out) {
  SNOWFLK_ASSERT(!restore_started_);
  SNOWFLK_ASSERT(store.state() == bitcask::StoreState::ready);
  SNOWFLK_ASSERT(replica.applied() == LogIndex{});
  restore_started_ = true;
  first_version_ = options.first_version;
  initial_members_ = options.voters;
  init_machine(replica.machine(), options);
  const bitcask::Manifest& manifest = store.durable_manifest();
  expected_snapshot_index_ = manifest.snapshot;
  expected_key_count_ = manifest.key_count.keys;
  u64 total_hint_bytes = 0;
  for (const auto& [number, bytes] : manifest.hints) {
    const bool has_copy = has_file(files, {bitcask::FileKind::hint_copy, number}, bytes);
    hints_.push_back({.number = number, .bytes = bytes, .has_copy = has_copy});
    if (!has_file(files, {bitcask::FileKind::hint, number}, bytes)) {
      fall_back_to_copy(hints_.back());
    }
    total_hint_bytes += bytes;
  }
  // Reserve no memory for a key count that is too large for the hints to hold.
  const u64 key_bytes = manifest.key_count.mean_key_bytes;
  if (expected_key_count_ != 0 && expected_key_count_ <= total_hint_bytes / (key_bytes + 1)) {
    replica.records().reserve(expected_key_count_, key_bytes);
  }
  if (!hints_.empty()) read_file(out);
}

bool Restore::fall_back_to_copy(Hint& hint) {
  if (!std::exchange(hint.has_copy, false)) return false;
  SNOWFLK_ASSERT(hint.kind == bitcask::FileKind::hint);
  hint.kind = bitcask::FileKind::hint_copy;
  used_hint_copy_ = true;
  read_retries_ = {};
  return true;
}

/// Starts over with the redundant copies of the hint files, after the wrong number of keys was
/// loaded. Some hint file has then lost its tail, and files from before snowflk 0.3 do not show
/// which one.
bitcask::ReadStatus Restore::read_all_copies(bitcask::Output out) {
  SNOWFLK_ASSERT(current_hint_ + 1 == hints_.size());
  bool has_any_hint_copy = false;
  for (Hint& hint : hints_) has_any_hint_copy = fall_back_to_copy(hint) || has_any_hint_copy;
  if (!has_any_hint_copy) return bitcask::ReadStatus::corruption;
  current_hint_ = 0;
  read_file(out);
  return bitcask::ReadStatus::handled;
}

/// Reads the current file from the start. Loading a key twice is harmless: the last one wins.
void Restore::read_file(bitcask::Output out) {
  SNOWFLK_ASSERT(current_hint_ < hints_.size());
  const u64 number = hints_[current_hint_].number;
  decoder_ = bitcask::HintDecoder{number};
  current_hint_has_keys_ = false;
  read_ = {.id = {}, .file = {hints_[current_hint_].kind, number}, .offset = 0, .length = 0};
  read_next_range(out);
}

bitcask::ReadStatus Restore::on_failed_read(bitcask::ReadFault fault, bitcask::Output out) {
  const bitcask::ReadVerdict verdict = read_retries_.on_failed_read(fault);
  if (verdict != bitcask::ReadVerdict::retry_read && !fall_back_to_copy(hints_[current_hint_])) {
    return verdict == bitcask::ReadVerdict::corruption ? bitcask::ReadStatus::corruption
                                                       : bitcask::ReadStatus::failed;
  }
  read_file(out);
  return bitcask::ReadStatus::handled;
}

void Restore::read_next_range(bitcask::Output out) {
  SNOWFLK_ASSERT(read_.offset <= hints_[current_hint_].bytes);
  const u64 left = hints_[current_hint_].bytes - read_.offset;
  read_.length = static_cast<u32>(std::min<u64>(left, bitcask::kReadBytesMax));
  read_.id = out.disk.read(read_.file, read_.offset, read_.length);
}

bitcask::ReadStatus Restore::on_read(bitcask::DiskReadId id,
                                     std::expected<Bytes, bitcask::DiskError> bytes,
                                     machine::Replica& replica, bitcask::Output out) {
  if (!restore_started_ || done() || id != read_.id) return bitcask::ReadStatus::unrelated_read;
  if (!bytes || bytes->empty()) return on_failed_read(bitcask::ReadFault::too_short, out);
  const Bytes received = bytes->first(std::min<std::size_t>(bytes->size(), read_.length));
  read_.offset += received.size();
  if (!decode_hint_bytes(received, replica)) {
    return on_failed_read(bitcask::ReadFault::checksum, out);
  }
  if (!load_error_.empty()) return bitcask::ReadStatus::failed;
  if (read_.offset < hints_[current_hint_].bytes) {
    read_next_range(out);
    return bitcask::ReadStatus::handled;
  }
  const bool is_last = current_hint_ + 1 == hints_.size();
  // The last hint file must match the snapshot index in the manifest.
  if (!decoder_.at_end() || (is_last && index_ != expected_snapshot_index_)) {
    return on_failed_read(bitcask::ReadFault::checksum, out);
  }
  if (is_last && expected_key_count_ != 0 &&
      expected_key_count_ != replica.records().keydir().size()) {
    return read_all_copies(out);
  }
  if (is_last && expected_expiry_count_ != replica.records().expiries().keys().size()) {
    return read_all_copies(out);
  }
  current_hint_ += 1;
  read_retries_ = {};
  if (!is_last) read_file(out);
  return bitcask::ReadStatus::handled;
}

bool Restore::decode_hint_bytes(Bytes bytes, machine::Replica& replica) {
  bool state_valid = true;
  const bool decoded = decoder_.feed(
      bytes,
      [&](Bytes key, u64 packed_location) {
        current_hint_has_keys_ = true;
        replica.records().load(key, packed_location);
      },
      [&](Bytes state) { state_valid = state_valid && load_state(state, replica); },
      [&](Bytes key, u64 ms) {
        current_hint_has_keys_ = true;
        replica.records().load_expiry(key, {static_cast<i64>(ms)});
      });
  return decoded && state_valid;
}

bool Restore::load_state(Bytes bytes, machine::Replica& replica) {
  const auto state = trace::decode<SnapshotState>(bytes);
  auto extension = state ? decode_extension(*state, bytes) : std::nullopt;
  if (!extension) return false;
  auto terms = decode_terms(state->terms);
  if (!terms || terms->empty() || terms->back().last != state->index) return false;
  index_ = state->index;
  snapshot_timestamp_ = state->stamp;
  version_activation_index_ = state->version_since;
  version_ = state->version;
  terms_ = std::move(*terms);
  // A snapshot restored from a backup may have different initial members.
  directories_ = extension->table.has_membership_changed()
                     ? std::move(extension->table)
                     : DirectoryTable::of(state->as_of, initial_members_, state->directories)
                           .value_or(DirectoryTable{});
  snapshot_configuration_ = std::move(extension->configured);
  replica.sessions() = std::move(extension->sessions);
  expected_expiry_count_ = extension->expiries.count;
  replica.records().set_time(expected_expiry_count_ != 0 ? extension->expiries.time : state->stamp);
  replica.records().set_clock_lead_ms(extension->clock_lead_ms);
  replica.restore(state->index, state->digest);
  // Load only the final state. Earlier hint files may use an obsolete field order.
  if (index_ != expected_snapshot_index_) return true;
  const machine::LoadResult loaded = load_machine(*state, first_version_, replica.machine());
  if (!loaded) load_error_ = loaded.error();
  return true;
}

}  // namespace snowflk::node
