// Finds the copies that damaged peers ask for (block_repair.hpp): in memory, in the log, or in what
// is left of a log that is damaged itself.
#pragma once

#include <optional>
#include <vector>

#include "core/bitcask/io/range_reader.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/raft/log.hpp"
#include "core/wire/storage_messages.hpp"

namespace snowflk::node {

/// A copyable value. The data of a reply are borrowed until the next call.
class RepairSource {
 public:
  struct Answer {
    NodeId to;
    wire::RepairReply reply;
  };

  // Both return nothing if the disk must be read first. A peer has one question at a time.
  /// `log`: null if the store has a survey instead.
  std::optional<Answer> of_entry(NodeId peer, LogIndex index, const raft::Log* log,
                                 const bitcask::Store& store, bitcask::Output out);
  std::optional<Answer> of_value(NodeId peer, const bitcask::Found& found, bitcask::Output out);
  /// Sets `answer` if this read completes one. False: the read belongs to another part.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               bitcask::Output out, std::optional<Answer>& answer);

 private:
  struct Wanted {
    NodeId peer{};
    LogIndex index{};  // 0: a value
    bitcask::RecordLocation place{};
    bitcask::EntryRow row{};                      // of an entry in the log
    std::optional<bitcask::BatchExtent> batch{};  // of one in a damaged log
    bitcask::RangeReader reader{};
    SNOWFLK_STATE(peer, index, place, row, batch, reader);
  };
  std::nullopt_t read(Wanted wanted, bitcask::Output out);
  std::optional<bitcask::EntryRow> take_data(const Wanted& wanted);

  std::vector<Wanted> wanted_;
  std::vector<std::byte> data_;
  SNOWFLK_STATE(wanted_, SNOWFLK_NOT_STATE(data_));
};

}  // namespace snowflk::node
