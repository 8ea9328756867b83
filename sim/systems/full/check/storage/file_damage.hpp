// Damages one file of a copy of a disk, for the probe `damage_is_noticed`.
#pragma once

#include <optional>
#include <string>

#include "sim/disk/disk.hpp"

namespace snowflk::sim {

/// Each kind of file has the same chance. REQUIRES: the disk has a file.
bitcask::FileId draw_file(const Disk& disk, Prng& prng);

/// The file that a node keeps as a copy of `file`, if it has the same bytes.
std::optional<bitcask::FileId> twin_of(const Disk& disk, bitcask::FileId file);

/// Says what it has done, such as "meta.0 is lost". REQUIRES: the power has just failed.
std::string damage_file(bitcask::FileId file, Prng& prng, Disk& disk);

}  // namespace snowflk::sim
