// Damages one file of a copy of a disk, for the probe `damage_is_noticed`.
#pragma once

#include <optional>
#include <string>

#include "sim/disk/disk.hpp"

namespace snowflk::sim {

/// Picks a random file, giving each file kind equal weight. REQUIRES: the disk has a file.
bitcask::FileId pick_random_file(const Disk& disk, Prng& prng);

/// Returns the node's redundant copy of `file`, if it exists and is identical.
std::optional<bitcask::FileId> redundant_copy_of(const Disk& disk, bitcask::FileId file);

/// Corrupts `file` in a random way and returns a description, such as "meta.0 is lost".
/// REQUIRES: the disk has just lost power.
std::string damage_file(bitcask::FileId file, Prng& prng, Disk& disk);

}  // namespace snowflk::sim
