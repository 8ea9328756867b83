// Fetches the values that one command needs from the log.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::node {

/// The error for a client whose command needs the damaged value at `location`.
std::string damage_text(const bitcask::RecordLocation& location);

/// A copyable value. Reused: cleared, never freed.
class Fetch {
 public:
  /// The values loaded so far, for an attempt to run the command.
  machine::LoadedValues given() {
    wanted_.clear();
    return {operands_, wanted_};
  }
  /// A damaged value that the attempt has wanted.
  [[nodiscard]] std::optional<bitcask::RecordLocation> damaged() const;
  /// Whether a value of this command was found damaged at `location`.
  [[nodiscard]] bool is_damaged(const bitcask::RecordLocation& location) const {
    return operands_.is_damaged(location);
  }
  [[nodiscard]] bool is_reading() const { return !asked_.empty(); }
  /// Whether another attempt would be in vain. One for each value would take quadratic time.
  [[nodiscard]] bool reads_several() const { return asked_.size() > 1; }
  /// Of all records that it has asked for.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  /// The attempt waits: asks the disk for the values that it wanted.
  void ask(const bitcask::Store& store, bitcask::Output out);
  /// Takes the result of a disk read. Returns not_mine for a read that belongs to another part.
  /// `records` may cache the value.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);

  /// The place of the rot. REQUIRES: on_read returned rot.
  [[nodiscard]] const bitcask::RecordLocation& rotten() const { return rotten_; }
  void clear() {
    operands_.clear();
    asked_.clear();
    bytes_ = 0;
  }

 private:
  struct Asked {
    bitcask::RecordLocation location;
    bitcask::ReadRetries tries;
    SNOWFLK_STATE(location, tries);
  };

  bitcask::Operands operands_;
  std::map<bitcask::DiskReadId, Asked> asked_;
  u64 bytes_ = 0;
  std::vector<bitcask::RecordLocation> wanted_;
  bitcask::RecordLocation rotten_;
  SNOWFLK_STATE(operands_, asked_, bytes_, SNOWFLK_NOT_STATE(wanted_), rotten_);
};

}  // namespace snowflk::node
