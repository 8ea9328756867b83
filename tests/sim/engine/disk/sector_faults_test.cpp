// What reads return under a sector fault, and when the fault clears.
#include <algorithm>

#include "sim/engine/disk/sector_faults.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kInode = 7;

/// Reads `size` bytes at `offset` of a file that holds only ones.
std::vector<std::byte> read(SectorFaults& sector_faults, u64 offset, u64 size, bool& readable) {
  std::vector<std::byte> bytes(size, std::byte{1});
  readable = sector_faults.apply_to_read(kInode, offset, bytes).readable;
  return bytes;
}

TEST_CASE("a bad sector fails reads that touch it, until it is written again") {
  SectorFaults sector_faults;
  sector_faults.add({.kind = SectorFaultKind::bad_sector,
                     .inode = kInode,
                     .page = 1,
                     .sectors = 2,
                     .substituted_page = {}});
  bool readable = false;
  static_cast<void>(read(sector_faults, 4096, 512, readable));
  CHECK(readable);
  static_cast<void>(read(sector_faults, 4096, 513, readable));
  CHECK(!readable);
  static_cast<void>(read(sector_faults, 5119, 1, readable));
  CHECK(!readable);
  static_cast<void>(read(sector_faults, 5120, 512, readable));
  CHECK(readable);
  sector_faults.clear_overwritten(kInode + 1, 4608, 512);  // another file
  static_cast<void>(read(sector_faults, 4608, 1, readable));
  CHECK(!readable);
  sector_faults.clear_overwritten(kInode, 4608, 1);
  CHECK(sector_faults.empty());
}

TEST_CASE("a stale page reads as zero, and the bytes around it as they are") {
  SectorFaults sector_faults;
  sector_faults.add(
      {.kind = SectorFaultKind::stale_read, .inode = kInode, .page = 0, .substituted_page = {}});
  bool readable = false;
  const auto bytes = read(sector_faults, 4000, 200, readable);
  CHECK(readable);
  CHECK(std::ranges::count(bytes, std::byte{0}) == 96);
  CHECK(bytes[95] == std::byte{0});
  CHECK(bytes[96] == std::byte{1});
}

TEST_CASE("a sector fault with `once` affects only one read") {
  SectorFaults sector_faults;
  const PageBytes page{std::vector<std::byte>(kPageBytes, std::byte{9})};
  sector_faults.add({.kind = SectorFaultKind::misdirected_read,
                     .inode = kInode,
                     .page = 2,
                     .once = true,
                     .substituted_page = page});
  bool readable = false;
  CHECK(read(sector_faults, 8192, 8, readable) == std::vector<std::byte>(8, std::byte{9}));
  CHECK(read(sector_faults, 8192, 8, readable) == std::vector<std::byte>(8, std::byte{1}));
  CHECK(sector_faults.empty());
}

}  // namespace
}  // namespace snowflk::sim
