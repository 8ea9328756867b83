// Damages the log of a node that does not run, as a disk would, so that its repair can be watched.
#pragma once

#include <string>

#include "core/bitcask/io/disk.hpp"
#include "real/os/fd.hpp"

namespace snowflk::host::cli {

struct FlippedByte {
  bitcask::FileId file;
  u64 offset = 0;
  u64 index = 0;  // of the entry that it belongs to
};

/// Inverts a byte of the newest command that the log proves to have been durable. Damage to a later
/// one would look like a write that the crash has torn. A failure changes nothing.
real::Result<FlippedByte> flip_byte_of_log(const std::string& directory);

}  // namespace snowflk::host::cli
