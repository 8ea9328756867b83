// Corrupts one byte in the log of a stopped node, to demonstrate repair from peers.
#pragma once

#include <string>

#include "core/io/disk.hpp"
#include "real/os/fd.hpp"

namespace snowflk::host::cli {

struct FlippedByte {
  bitcask::FileId file;
  u64 offset = 0;
  u64 index = 0;  // log index of the corrupted entry
};

/// Inverts a byte of a recent entry that the log proves was durable. Corrupting a later one would
/// look like a torn write. On failure, nothing is changed.
real::Result<FlippedByte> flip_byte_of_log(const std::string& directory);

}  // namespace snowflk::host::cli
