// Where the store puts its disk operations and its events. Passed by value; owns nothing.
#pragma once

#include <vector>

#include "core/io/disk.hpp"
#include "core/io/storage_events.hpp"

namespace snowflk::bitcask {

struct Output {
  DiskRequests& disk;
  std::vector<Event>& events;
};

/// Emits a `FileRepaired` event for each file of `kind` whose bit is set in `files`.
inline void report_repaired(FileKind kind, unsigned files, Output out) {
  for (u64 number = 0; files >> number != 0; ++number) {
    if ((files >> number & 1U) != 0) out.events.emplace_back(FileRepaired{kind, number});
  }
}

}  // namespace snowflk::bitcask
