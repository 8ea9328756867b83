#include "real/embedded/log_end_file.hpp"

#include <vector>

namespace snowflk::real {

std::optional<Failure> record_log_end(FileTable& files, const bitcask::LogEndRecord& record,
                                      LogEndWriteMode mode) {
  using bitcask::kLogEndFile;
  std::vector<std::byte> bytes(bitcask::kLogEndBytes);
  const auto file = files.open(kLogEndFile);
  const bool exists = file && pread_fully(file->get(), bytes, 0) == bytes.size();
  bitcask::LogEndSlots found =
      bitcask::decode_log_end(exists ? Bytes{bytes} : Bytes{}, record.directory);
  for (auto& slot : found.slots) {
    if (slot && slot->batch.incarnation != record.batch.incarnation) slot.reset();
  }
  if (const auto newest = found.newest(); newest && newest->batch > record.batch) {
    return std::nullopt;
  }

  bytes.resize(bitcask::kLogEndSlotBytes);
  bitcask::encode_log_end(record, bytes);
  const bitcask::Write write{
      .file = kLogEndFile, .offset = found.older_slot() * bytes.size(), .bytes = bytes};
  if (mode == LogEndWriteMode::cached) return exists ? files.perform(write) : std::nullopt;
  const bitcask::DiskAction actions[] = {
      bitcask::Create{.file = kLogEndFile, .size = bitcask::kLogEndBytes}, write,
      bitcask::Sync{.file = kLogEndFile}, bitcask::SyncDirectory{}};
  for (const bitcask::DiskAction& action : std::span{actions}.subspan(exists ? 1 : 0)) {
    if (auto failure = files.perform(action)) return failure;
  }
  return std::nullopt;
}

}  // namespace snowflk::real
