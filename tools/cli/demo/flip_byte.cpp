#include "tools/cli/demo/flip_byte.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

#include "real/admin/data_directory.hpp"

namespace snowflk::host::cli {
namespace {

/// The last byte of the first non-empty payload in an intact batch, or nullopt if there is none.
std::optional<FlippedByte> payload_byte_of(const bitcask::SegmentScan& scan,
                                           const bitcask::SegmentRegion& region) {
  const bitcask::BatchHeader& header = region.header;
  const u64 payload_offset =
      region.offset +
      bitcask::layout_for_sectors(region.bytes / bitcask::kDiskSectorBytes).body_offset() +
      header.count * bitcask::kEntryRowBytes + header.derived_count * bitcask::kDerivedRowBytes;
  for (u32 at = 0; at < header.count; ++at) {
    const u32 size = scan.entries[region.first_entry_row + at].size;
    if (size == 0) continue;
    return FlippedByte{.file = {bitcask::FileKind::segment, scan.header.segment},
                       .offset = payload_offset + size - 1,
                       .index = header.first_index + at};
  }
  return std::nullopt;
}

/// Picks a byte from the newest intact batch whose first payload is recorded as committed.
std::optional<FlippedByte> choose_byte(const bitcask::Recovery& recovery) {
  std::optional<FlippedByte> chosen_byte;
  u64 commit = 0;
  for (const bitcask::SegmentScan& scan : recovery.scans()) {
    for (const bitcask::SegmentRegion& region : scan.regions) {
      if (region.has_header()) commit = std::max(commit, region.header.commit);
    }
  }
  for (const bitcask::SegmentScan& scan : recovery.scans()) {
    for (const bitcask::SegmentRegion& region : scan.regions) {
      if (!region.has_header() || region.body != bitcask::RegionBody::intact) continue;
      const auto byte = payload_byte_of(scan, region);
      if (byte && byte->index <= commit) chosen_byte = byte;
    }
  }
  return chosen_byte;
}

}  // namespace

real::Result<FlippedByte> flip_byte_of_log(const std::string& directory) {
  auto data_directory = real::DataDirectory::open(directory);
  if (!data_directory) return real::fail(data_directory.error().message);
  const bitcask::Recovery recovery = data_directory->recover();
  if (recovery.step() != bitcask::RecoveryStep::done) {
    return real::fail("its log is already corrupt; restart the node to repair it");
  }
  const auto byte = choose_byte(recovery);
  if (!byte) {
    return real::fail("its log has no committed command yet; restart it, and write two keys");
  }
  const std::string path = directory + "/" + bitcask::file_name(byte->file);
  const real::Fd file{::open(path.c_str(), O_RDWR | O_CLOEXEC)};
  const auto offset = static_cast<off_t>(byte->offset);
  u8 value = 0;
  if (!file.open() || ::pread(file.get(), &value, 1, offset) != 1) {
    return real::fail_errno("read " + path);
  }
  value = static_cast<u8>(~value);
  if (::pwrite(file.get(), &value, 1, offset) != 1) return real::fail_errno("write " + path);
  return *byte;
}

}  // namespace snowflk::host::cli
