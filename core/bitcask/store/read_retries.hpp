// Counts the tries of one read of the log, and decides what a bad result means.
#pragma once

#include "core/base/state.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {

/// How often a read of the log is tried, and how many wrong results count as rot.
inline constexpr u32 kReadAttemptsMax = 3;
inline constexpr u32 kWrongReadingsMin = 2;

/// What has become of a disk read that was offered to a part of the node.
enum class ReadStatus : u8 {
  not_mine,  // the read belongs to another part
  taken,
  rot,     // the bytes are not those that were written
  failed,  // the disk could not read them, after several tries
};

enum class ReadVerdict : u8 {
  again,   // read once more: the error may be on the way from the platter, not on it
  failed,  // the disk cannot read it
  rot,     // the disk holds other bytes than were written
};

/// The tries of one read. A copyable value.
class ReadRetries {
 public:
  /// Takes a bad result and says what follows from it. Too few bytes do not count as wrong bytes.
  /// And one wrong result among failed ones is no proof of rot: the next one may be right.
  ReadVerdict missed(ReadFault fault);

 private:
  u32 made_ = 1;   // tries, with the present one
  u32 wrong_ = 0;  // tries that returned other bytes than were written
  SNOWFLK_STATE(made_, wrong_);
};

}  // namespace snowflk::bitcask
