// Persists the metadata (term, vote and manifest pointer) to both metadata files.
//
// One generation is in flight at a time, on the log's disk queue. Changes that arrive meanwhile are
// batched into the next generation. The writer owns the buffer of the write in flight.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

class MetaWriter {
 public:
  /// Starts from the recovered metadata and first rewrites it, because it may be in only one file
  /// or only in the page cache. The next generation waits for that write; otherwise a later
  /// recovery could not prove which generation is the newest (docs/build-on/FORMAT.md).
  /// `missing_files` is a bitmask of the files that do not exist yet.
  void start(const Meta& recovered, unsigned missing_files, Output out);
  /// Zeroes the next slot of each file in the bitmask `unreadable_files`. That slot was unreadable,
  /// and may hold an unfinished generation whose number and manifest are about to be reused.
  /// REQUIRES: called right after start().
  void erase_next_slot(unsigned unreadable_files, Output out);

  /// The content of the next generation. The setters below change it, and flush() writes it.
  [[nodiscard]] const Meta& latest() const { return next_meta_; }
  /// `ticket` is the change's sequence number, or 0 if nothing waits for its durability.
  void set_hard_state(Term term, NodeId vote, u64 ticket);
  void set_manifest(u64 generation, u32 crc);
  void set_incarnation(Incarnation incarnation);
  void set_has_ids();
  void set_format(u16 format, u64 ticket);

  /// Writes the next generation if something has changed and none is in flight.
  void flush(Output out);
  /// Writes the next generation even if nothing has changed. REQUIRES: is_quiescent().
  void force_new_generation(Output out);
  /// Handles completed log writes through `up_to`. Returns true if a generation became durable.
  bool on_done(u64 up_to);
  /// Whether this object issued operation `sequence` on the log's disk queue.
  [[nodiscard]] bool owns(u64 sequence) const;

  /// Whether all changes are durable.
  [[nodiscard]] bool is_quiescent() const { return !dirty_ && first_operation_ == 0; }
  /// The newest durable generation.
  [[nodiscard]] const Meta& durable() const { return durable_; }
  [[nodiscard]] bool has_write_in_flight() const { return first_operation_ != 0; }
  /// The ticket of the oldest change that is not yet durable; 0 if none.
  [[nodiscard]] u64 first_waiting_ticket() const;

 private:
  void mark_dirty(u64 ticket);
  void write(const Meta& meta, unsigned missing_files, Output out);

  Meta durable_;
  Meta in_flight_meta_;  // the generation being written
  Meta next_meta_;       // the contents of the next generation
  bool dirty_ = false;
  u64 dirty_ticket_ = 0;  // ticket of the oldest change not yet being written; 0 if none
  u64 in_flight_meta_ticket_ = 0;
  u64 first_operation_ = 0;  // first disk operation of the write in flight; 0 if none
  u64 last_operation_ = 0;
  std::vector<std::byte> slot_;
  SNOWFLK_STATE(durable_, in_flight_meta_, next_meta_, dirty_, dirty_ticket_,
                in_flight_meta_ticket_, first_operation_, last_operation_, slot_);
};

}  // namespace snowflk::bitcask
