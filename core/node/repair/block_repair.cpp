#include "core/node/repair/block_repair.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/bitcask/keys/records.hpp"

namespace snowflk::node {

void BlockRepair::begin(const bitcask::Store& store, Instant start) {
  SNOWFLK_ASSERT(store.damage_scan() != nullptr);
  SNOWFLK_ASSERT(store.corruption() != nullptr);
  const bitcask::DamageScan& damage_scan = *store.damage_scan();
  const bitcask::Corruption& corruption = *store.corruption();
  repair_stage_ = RepairStage::awaiting_attempt;
  next_attempt_at_ = start;
  if (corruption.rule == bitcask::rules::kStateDiffers) return abandon();
  for (const bitcask::BatchExtent& batch : damage_scan.batches) {
    if (batch.damaged) batches_.push_back(batch);
  }
  if (!batches_.empty()) return;
  if (!damage_scan.log_is_intact) return abandon();
  // The scan found the log intact: the read error was transient, or recovery does not need the
  // file.
  if (damage_scan.corruption_is_in_log) return;
  if (corruption.bytes == 0) return abandon();
  const u64 merged = corruption.file.kind == bitcask::FileKind::merged ? bitcask::kMergedBit : 0;
  record_to_repair_ = {.segment = corruption.file.number | merged,
                       .offset = corruption.offset,
                       .length = corruption.bytes};
  repair_stage_ = RepairStage::finding_key;
}

/// Abandons in-place repair, because no checksum survives to verify a copy against.
void BlockRepair::abandon() {
  repair_stage_ = RepairStage::awaiting_attempt;
  next_attempt_at_ = kNever;
  no_peer_has_copy_ = true;
}

/// Looks up the record's key in the keydir by location, because the key on disk may be corrupt too.
void BlockRepair::find_key(const bitcask::Keydir& keys) {
  SNOWFLK_ASSERT(repair_stage_ == RepairStage::finding_key);
  SNOWFLK_ASSERT(record_to_repair_.has_value());
  if (next_search_table_ == keys.table_number_limit()) return abandon();
  next_search_table_ = keys.for_each_in(next_search_table_, [&](Bytes key, u64 slot) {
    if (!bitcask::Records::is_on_disk(slot)) return;
    if (!bitcask::RecordLocation::unpack(slot).is_same_record(*record_to_repair_)) return;
    key_.assign(key.begin(), key.end());
    repair_stage_ = RepairStage::awaiting_attempt;
  });
}

std::optional<BlockRepair::PeerRequest> BlockRepair::make_progress(
    Instant now, const Options& options, const std::vector<NodeId>& peers, const Peers& connections,
    const bitcask::Keydir& keys, bitcask::Output out) {
  if (repair_stage_ == RepairStage::finding_key) find_key(keys);
  if (repair_stage_ == RepairStage::awaiting_attempt && now >= next_attempt_at_) {
    peer_poll_ = PeerPoll{peers, options.election_timeout_max};
    read_next(out);
  }
  while (repair_stage_ == RepairStage::awaiting_peer) {
    const NodeId to = peer_poll_.next_recipient(now, connections);
    if (!to.nobody()) {
      return PeerRequest{.to = to, .message = {.index = requested_index_, .key = key_}};
    }
    if (!peer_poll_.all_peers_tried()) return std::nullopt;
    repair_stage_ = RepairStage::failed;
    if (!record_to_repair_) next_entry(batch_.keep_current_entry(), out);
  }
  if (repair_stage_ == RepairStage::failed) {
    failed_rounds_ += 1;
    // Give a peer that did not answer a second chance: it may have been starting up.
    no_peer_has_copy_ = peer_poll_.all_answered() || failed_rounds_ > 1;
    repair_stage_ = RepairStage::awaiting_attempt;
    next_attempt_at_ = peer_poll_.size() == 0 ? kNever : now + options.election_timeout_max;
  }
  return std::nullopt;
}

Instant BlockRepair::deadline() const {
  if (repair_stage_ == RepairStage::finding_key) return Instant{0};
  if (repair_stage_ == RepairStage::awaiting_peer) return peer_poll_.deadline();
  return repair_stage_ == RepairStage::awaiting_attempt ? next_attempt_at_ : kNever;
}

void BlockRepair::read_next(bitcask::Output out) {
  SNOWFLK_ASSERT(repair_stage_ == RepairStage::awaiting_attempt ||
                 repair_stage_ == RepairStage::writing);
  repair_stage_ = RepairStage::reading;
  if (record_to_repair_) {
    reader_.begin(bitcask::data_file(record_to_repair_->segment), record_to_repair_->offset,
                  record_to_repair_->length, out);
  } else if (!batches_.empty()) {
    const bitcask::BatchExtent& batch = batches_.back();
    reader_.begin(bitcask::data_file(batch.segment), batch.offset, batch.bytes, out);
  } else {
    repair_stage_ = RepairStage::done;
  }
}

bool BlockRepair::on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
                          bitcask::Output out) {
  if (!reader_.on_read(id, bytes, out)) return false;
  if (reader_.busy()) return true;
  if (record_to_repair_) {
    const u32 mask = bitcask::location_mask(record_to_repair_->segment, record_to_repair_->offset);
    repair_stage_ = bitcask::decode_record(reader_.bytes(), mask) ? RepairStage::done
                                                                  : RepairStage::awaiting_peer;
    peer_poll_.begin();
  } else {
    batch_repair_attempt_ = 0;
    try_repair_batch(out);
  }
  return true;
}

/// The first attempt trusts the entry metadata stored in the local batch. Each further attempt
/// fetches the corrupt metadata from a different peer, because peers may have different entries at
/// the same index.
void BlockRepair::try_repair_batch(bitcask::Output out) {
  SNOWFLK_ASSERT(!record_to_repair_);
  SNOWFLK_ASSERT(!reader_.busy());
  for (; batch_repair_attempt_ <= peer_poll_.size(); ++batch_repair_attempt_) {
    if (!batch_.open(batches_.back(), reader_.bytes(), batch_repair_attempt_ > 0)) break;
    if (batch_repair_attempt_ > 0) peer_poll_.prefer_peer(batch_repair_attempt_ - 1);
    if (advance_batch(out)) return;
  }
  repair_stage_ = RepairStage::failed;
}

/// Requests the next missing entry, or writes the completed batch. Returns false if this attempt
/// failed.
bool BlockRepair::advance_batch(bitcask::Output out) {
  SNOWFLK_ASSERT(!batches_.empty());
  if (const auto index = batch_.next_entry_to_fetch()) {
    requested_index_ = *index;
    peer_poll_.begin();
    repair_stage_ = RepairStage::awaiting_peer;
    return true;
  }
  if (!batch_.seal()) return false;
  write(bitcask::data_file(batches_.back().segment), batches_.back().offset, batch_.bytes(), out);
  batches_.pop_back();
  return true;
}

void BlockRepair::next_entry(bool entry_recovered, bitcask::Output out) {
  if (entry_recovered && advance_batch(out)) return;
  batch_repair_attempt_ += 1;
  try_repair_batch(out);
}

bool BlockRepair::on_reply(NodeId from, const wire::RepairReply& reply, bitcask::Output out) {
  if (repair_stage_ != RepairStage::awaiting_peer || !peer_poll_.awaits_reply_from(from) ||
      reply.index != requested_index_) {
    return false;
  }
  if (reply.found && record_to_repair_ && repair_value(reply.data, out)) return true;
  const bitcask::EntryRow entry_metadata{.term = reply.entry_term,
                                         .time = {static_cast<i64>(reply.time_ms)},
                                         .size = static_cast<u32>(reply.data.size()),
                                         .crc = crc32c(reply.data),
                                         .kind = reply.entry_kind};
  if (reply.found && !record_to_repair_ && batch_.take(entry_metadata, reply.data)) {
    next_entry(true, out);
    return true;
  }
  peer_poll_.skip_peer();
  return false;
}

/// The peer may have an older or newer value, so accept it only if it matches the local checksum.
bool BlockRepair::repair_value(Bytes value, bitcask::Output out) {
  SNOWFLK_ASSERT(repair_stage_ == RepairStage::awaiting_peer);
  SNOWFLK_ASSERT(record_to_repair_.has_value());
  record_.clear();
  bitcask::encode_record(key_, value, record_);
  bitcask::mask_records(record_, record_to_repair_->segment, record_to_repair_->offset);
  const Bytes found = reader_.bytes();
  if (record_.size() > found.size()) return false;
  if (bitcask::load_le<u32>(record_.data()) != bitcask::load_le<u32>(found.data())) return false;
  write(bitcask::data_file(record_to_repair_->segment), record_to_repair_->offset, record_, out);
  record_to_repair_.reset();
  return true;
}

/// Rewrites only the range that differs from what was read. If a crash tears the write, each sector
/// is either repaired or no worse than before.
void BlockRepair::write(bitcask::FileId file, u64 offset, Bytes repaired_bytes,
                        bitcask::Output out) {
  SNOWFLK_ASSERT(repair_stage_ != RepairStage::writing);
  const Bytes found = reader_.bytes();
  std::size_t begin = 0;
  std::size_t end = repaired_bytes.size();
  while (begin < end && repaired_bytes[begin] == found[begin]) begin += 1;
  while (begin < end && repaired_bytes[end - 1] == found[end - 1]) end -= 1;
  if (begin < end) {
    out.disk.issue(bitcask::Lane::log,
                   bitcask::Write{.file = file,
                                  .offset = offset + begin,
                                  .bytes = repaired_bytes.subspan(begin, end - begin)});
  }
  repair_sync_sequence_ = out.disk.issue(bitcask::Lane::log, bitcask::Sync{.file = file});
  repair_stage_ = RepairStage::writing;
}

void BlockRepair::on_done(u64 up_to, bitcask::Output out) {
  if (repair_stage_ == RepairStage::writing && up_to >= repair_sync_sequence_) read_next(out);
}

}  // namespace snowflk::node
