// Serves repair requests from corrupt peers (block_repair.hpp). The data comes from memory, from
// the log, or from the intact parts of a corrupt log.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/raft/log.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

/// The data in a returned reply is valid until the next call.
class RepairSource {
 public:
  struct AddressedReply {
    NodeId to;
    wire::RepairReply reply;
  };

  // The next two methods return nullopt if a disk read is needed first. A peer's new read replaces
  // its pending read.
  /// `log` may be null if this node is corrupt itself; the store's corruption scan is used instead.
  std::optional<AddressedReply> serve_entry(NodeId peer, LogIndex index, const raft::Log* log,
                                            const bitcask::Store& store, bitcask::Output out);
  std::optional<AddressedReply> serve_value(NodeId peer, const bitcask::KeyLookup& found,
                                            bitcask::Output out);
  /// Sets `answer` if this read completes a request. Returns false if the read was issued
  /// elsewhere.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out, std::optional<AddressedReply>& answer);

 private:
  struct PendingRepairRead {
    NodeId peer{};
    LogIndex index{};  // 0 if a value is requested
    bitcask::RecordLocation read_location{};
    bitcask::EntryRow entry_metadata{};           // for an entry in an intact log
    std::optional<bitcask::BatchExtent> batch{};  // for an entry in a corrupt log
    bitcask::RangeReader reader{};
    SNOWFLK_STATE(peer, index, read_location, entry_metadata, batch, reader);
  };
  std::nullopt_t read(PendingRepairRead pending, bitcask::Output out);
  std::optional<bitcask::EntryRow> verify_and_copy_data(const PendingRepairRead& pending);

  std::vector<PendingRepairRead> pending_repair_reads_;
  std::vector<std::byte> data_;
  SNOWFLK_STATE(pending_repair_reads_, SNOWFLK_NOT_STATE(data_));
};

}  // namespace snowflk::node
