// The events of the log-structured store.
#pragma once

#include <string_view>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/io/disk.hpp"

namespace snowflk::bitcask {

struct BatchWritten {
  static constexpr std::string_view kName = "batch_written";
  u64 sequence = 0;  // of the batch, within the incarnation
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
/// At recovery: a batch was ignored, because a crash cut it off before it was durable.
struct TornTailDropped {
  static constexpr std::string_view kName = "torn_tail_dropped";
  u64 segment = 0;
  u64 offset = 0;
  SNOWFLK_FIELDS(TornTailDropped, segment, offset);
};
/// At recovery or at a read: durable bytes are no longer what was written.
struct RotFound {
  static constexpr std::string_view kName = "rot_found";
  u64 segment = 0;
  u64 offset = 0;
  SNOWFLK_FIELDS(RotFound, segment, offset);
};
struct NoSpace {
  static constexpr std::string_view kName = "no_space";
  static constexpr auto fields() { return field_list(); }
};
/// A file that exists twice was damaged, short or missing. It was written anew from its twin.
struct FileMended {
  static constexpr std::string_view kName = "file_mended";
  FileKind kind = FileKind::meta;
  u64 number = 0;
  SNOWFLK_FIELDS(FileMended, kind, number);
};

using Event = std::variant<BatchWritten, BatchDurable, SegmentOpened, TornTailDropped, RotFound,
                           NoSpace, FileMended>;

}  // namespace snowflk::bitcask
