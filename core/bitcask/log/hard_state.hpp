// Writes the metadata: one generation at a time, into both files, through the log lane.
//
// Changes that arrive while a generation is in flight wait, and the next generation carries them
// all. Owns the slot's bytes while they are being written.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

class MetaWriter {
 public:
  /// Starts from the metadata that was found, and first writes it again: perhaps only one file
  /// holds it, or only a cache. The next generation, found.generation + 1, waits until that is
  /// durable. Otherwise a later start could not prove which generation is the newest
  /// (docs/build-on/FORMAT.md). `missing`: the files that do not exist yet, as bits.
  void start(const Meta& found, unsigned missing, Output out);
  /// Erases the next slot of the `hiding` files. It may hold a generation that never reached the
  /// other file, and whose number and manifest are now used again. REQUIRES: right after start().
  void erase_next(unsigned hiding, Output out);

  /// The content of the next generation. The setters below change it, and flush() writes it.
  [[nodiscard]] const Meta& wanted() const { return wanted_; }
  /// `ticket`: the change's number; 0 if nobody waits for it.
  void set_hard_state(Term term, NodeId vote, u64 ticket);
  void set_manifest(u64 generation, u32 crc);
  void set_incarnation(Incarnation incarnation);
  void set_has_ids();
  void set_format(u16 format, u64 ticket);

  /// Writes the next generation if something has changed and none is in flight.
  void flush(Output out);
  /// Writes the next generation even if nothing has changed. REQUIRES: at_rest().
  void write_again(Output out);
  /// The log lane is done up to `up_to`. True if that made a generation durable.
  bool on_done(u64 up_to);
  /// Whether operation `sequence` of the log lane was issued here.
  [[nodiscard]] bool owns(u64 sequence) const;

  /// Whether all changes are durable.
  [[nodiscard]] bool at_rest() const { return !dirty_ && first_operation_ == 0; }
  /// The newest durable generation.
  [[nodiscard]] const Meta& durable() const { return durable_; }
  /// The first ticket whose change is not durable; 0: none.
  [[nodiscard]] u64 first_waiting_ticket() const;

 private:
  void touch(u64 ticket);
  void write(const Meta& meta, unsigned missing, Output out);

  Meta durable_;
  Meta flying_;
  Meta wanted_;
  bool dirty_ = false;
  u64 dirty_ticket_ = 0;  // the first change that is not in flight yet; 0: none
  u64 flying_ticket_ = 0;
  u64 first_operation_ = 0;  // of the generation in flight; 0: none
  u64 last_operation_ = 0;
  std::vector<std::byte> slot_;
  SNOWFLK_STATE(durable_, flying_, wanted_, dirty_, dirty_ticket_, flying_ticket_, first_operation_,
                last_operation_, slot_);
};

}  // namespace snowflk::bitcask
