// The events of the log-structured store.
#pragma once

#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/io/disk.hpp"

namespace snowflk::bitcask {

struct BatchWritten {
  static constexpr std::string_view kName = "batch_written";
  u64 sequence = 0;  // batch number within the incarnation
  LogIndex first;
  u32 count = 0;
  SNOWFLK_FIELDS(BatchWritten, sequence, first, count);
};
struct BatchDurable {
  static constexpr std::string_view kName = "batch_durable";
  u64 sequence = 0;
  LogIndex last;  // all entries up to here are durable
  SNOWFLK_FIELDS(BatchDurable, sequence, last);
};
struct SegmentOpened {
  static constexpr std::string_view kName = "segment_opened";
  u64 segment = 0;
  SNOWFLK_FIELDS(SegmentOpened, segment);
};
/// Recovery discarded a torn batch, whose write was interrupted by a crash.
struct TornTailDropped {
  static constexpr std::string_view kName = "torn_tail_dropped";
  u64 segment = 0;
  u64 offset = 0;
  SNOWFLK_FIELDS(TornTailDropped, segment, offset);
};
/// Recovery or a read detected corruption of durable data.
struct CorruptionFound {
  static constexpr std::string_view kName = "rot_found";
  u64 segment = 0;
  u64 offset = 0;
  SNOWFLK_FIELDS(CorruptionFound, segment, offset);
};
struct NoSpace {
  static constexpr std::string_view kName = "no_space";
  static constexpr auto fields() { return field_list(); }
};
/// One copy of a mirrored file was corrupt, short or missing, and was rewritten from the other.
struct FileRepaired {
  static constexpr std::string_view kName = "file_mended";
  FileKind kind = FileKind::meta;
  u64 number = 0;
  SNOWFLK_FIELDS(FileRepaired, kind, number);
};

using Event = std::variant<BatchWritten, BatchDurable, SegmentOpened, TornTailDropped,
                           CorruptionFound, NoSpace, FileRepaired>;

}  // namespace snowflk::bitcask
