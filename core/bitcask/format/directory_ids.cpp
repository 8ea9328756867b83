#include "core/bitcask/format/directory_ids.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/envelope.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kIdsMagic = 0x53444946;  // "FIDS"
constexpr u32 kAgeMagic = 0x45474146;  // "FAGE"
constexpr u64 kAgeBytes = kEnvelopeBytes + sizeof(i64);
// The fixed fields before the array of ids; directory_ids.hpp shows their layout.
constexpr u64 kHeaderBytes = 64;
static_assert(kEnvelopeBytes + 4 * 8 + 4 * 4 == kHeaderBytes);
constexpr u32 kBootstrappedFlag = 1;
constexpr u32 kPredatesIdsFlag = 2;
constexpr u32 kReusedDirectoryFlag = 4;
constexpr u32 kDivergedFlag = 8;
constexpr u32 kHasExtensionFlag = 16;

/// Optional fields stored after the array of ids.
struct DirectoryIdsExtension {
  static constexpr std::string_view kName = "extension";
  Term as_of_term;    // term of the last membership change
  LogIndex restored;  // last index of the backup that the cluster was restored from
  Duration promise;   // longest leader lease that this node may have granted
  Bytes founders;     // node ids of the initial members, a u32 each
  Bytes members;
  SNOWFLK_FIELDS(DirectoryIdsExtension, as_of_term, restored, promise, founders, members);
};
constexpr std::size_t kKnownDirectoryBytes = trace::kEncodedSize<KnownDirectory>;
static_assert(kHeaderBytes + kDirectoryIdsMax * (8 + 4) +
                      trace::encoded_size(DirectoryIdsExtension{}) +
                      kKnownDirectoriesMax * kKnownDirectoryBytes <=
                  kDiskSectorBytes,
              "the directory ids must fit in one sector to be written atomically");

/// Returns no bytes if no extension field is set.
std::vector<std::byte> encode_extension(const DirectoryIds& ids) {
  std::vector<std::byte> bytes;
  if (ids.founders.empty() && ids.restored == LogIndex{} && ids.promise == Duration{}) return bytes;
  std::vector<std::byte> founders(ids.founders.size() * sizeof(u32));
  std::byte* cursor = founders.data();
  for (const NodeId founder : ids.founders) cursor = trace::store(cursor, founder);
  std::vector<std::byte> members;
  encode_known_directories(ids.members, members);
  trace::encode(DirectoryIdsExtension{.as_of_term = ids.as_of_term,
                                      .restored = ids.restored,
                                      .promise = ids.promise,
                                      .founders = founders,
                                      .members = members},
                bytes);
  return bytes;
}

bool decode_extension(Bytes bytes, DirectoryIds& result) {
  const auto decoded = trace::decode<DirectoryIdsExtension>(bytes);
  if (!decoded || !bytes.empty() || decoded->founders.size() % sizeof(u32) != 0) return false;
  auto members = decode_known_directories(decoded->members);
  if (!members || decoded->founders.size() > kDirectoryIdsMax * sizeof(u32)) return false;
  for (std::size_t cursor = 0; cursor < decoded->founders.size(); cursor += sizeof(u32)) {
    const auto founder = trace::loaded<NodeId>(decoded->founders.data() + cursor);
    if (founder <= (result.founders.empty() ? NodeId{} : result.founders.back())) return false;
    result.founders.push_back(founder);
  }
  result.members = *std::move(members);
  result.as_of_term = decoded->as_of_term;
  result.restored = decoded->restored;
  result.promise = decoded->promise;
  return (result.members.empty() || !result.founders.empty()) && result.promise >= Duration{} &&
         counters_in_range({result.as_of_term.value, result.restored.value,
                            static_cast<u64>(result.promise.value)});
}

WallTime decode_created_at(Bytes file) {
  const auto age =
      open_envelope(kAgeMagic, file.subspan(std::min<u64>(file.size(), kDiskSectorBytes)));
  if (!age || age->size() != kAgeBytes) return {};
  return trace::loaded<WallTime>(age->data() + kEnvelopeBytes);
}

std::optional<DirectoryIds> decode_file(Bytes file) {
  const auto envelope = open_envelope(kIdsMagic, file);
  if (!envelope || envelope->size() < kHeaderBytes) return std::nullopt;
  const std::byte* cursor = envelope->data();
  const u64 count = load_le<u32>(cursor + 40);
  if (count == 0 || count > kDirectoryIdsMax || envelope->size() < kHeaderBytes + count * 8) {
    return std::nullopt;
  }
  const u32 flags = load_le<u32>(cursor + 36);
  DirectoryIds decoded{
      .generation = load_le<u64>(cursor + 16),
      .identity = {.cluster = {load_le<u64>(cursor + 24)}, .node = {load_le<u32>(cursor + 32)}},
      .begun = (flags & kBootstrappedFlag) != 0,
      .early = (flags & kPredatesIdsFlag) != 0,
      .had_log_before_id = (flags & kReusedDirectoryFlag) != 0,
      .state_has_diverged = (flags & kDivergedFlag) != 0,
      .suspect_slice_midpoint = load_le<u32>(cursor + 44),
      .lost_votes_up_to_term = {load_le<u64>(cursor + 48)},
      .as_of = {load_le<u64>(cursor + 56)},
      .ids = {}};
  for (u64 i = 0; i < count; ++i) {
    decoded.ids.push_back(load_le<u64>(cursor + kHeaderBytes + i * 8));
  }
  const Bytes remaining_bytes = envelope->subspan(kHeaderBytes + count * 8);
  if ((flags & kHasExtensionFlag) != 0 ? !decode_extension(remaining_bytes, decoded)
                                       : !remaining_bytes.empty()) {
    return std::nullopt;
  }
  const bool counters_valid = counters_in_range(
      {decoded.generation, decoded.lost_votes_up_to_term.value, decoded.as_of.value});
  if (decoded.generation == 0 || !counters_valid) return std::nullopt;
  decoded.created_at = decode_created_at(file);
  return decoded;
}

Bytes ids_file_contents(Bytes files, u64 number) {
  const Bytes remaining_bytes = files.subspan(std::min<u64>(number * kIdsFileBytes, files.size()));
  return remaining_bytes.first(std::min<u64>(kIdsFileBytes, remaining_bytes.size()));
}

}  // namespace

void encode_known_directories(const std::vector<KnownDirectory>& directories,
                              std::vector<std::byte>& out) {
  for (const KnownDirectory& directory : directories) trace::encode(directory, out);
}

std::optional<std::vector<KnownDirectory>> decode_known_directories(Bytes bytes) {
  if (bytes.size() > kKnownDirectoriesMax * kKnownDirectoryBytes) return std::nullopt;
  std::vector<KnownDirectory> directories;
  while (!bytes.empty()) {
    const auto directory = trace::decode<KnownDirectory>(bytes);
    if (!directory ||
        directory->member <= (directories.empty() ? NodeId{} : directories.back().member)) {
      return std::nullopt;
    }
    directories.push_back(*directory);
  }
  return directories;
}

void encode_directory_ids(const DirectoryIds& ids, MutableBytes file) {
  SNOWFLK_ASSERT(file.size() == kIdsFileBytes);
  SNOWFLK_ASSERT(!ids.ids.empty());
  SNOWFLK_ASSERT(ids.ids.size() <= kDirectoryIdsMax);
  std::ranges::fill(file, std::byte{0});
  const std::vector<std::byte> extension = encode_extension(ids);
  std::byte* cursor = file.data();
  store_le<u64>(cursor + 16, ids.generation);
  store_le<u64>(cursor + 24, ids.identity.cluster.value);
  store_le<u32>(cursor + 32, ids.identity.node.value);
  store_le<u32>(cursor + 36, (ids.begun ? kBootstrappedFlag : 0U) |
                                 (ids.early ? kPredatesIdsFlag : 0U) |
                                 (ids.had_log_before_id ? kReusedDirectoryFlag : 0U) |
                                 (ids.state_has_diverged ? kDivergedFlag : 0U) |
                                 (extension.empty() ? 0U : kHasExtensionFlag));
  store_le<u32>(cursor + 40, static_cast<u32>(ids.ids.size()));
  store_le<u32>(cursor + 44, ids.suspect_slice_midpoint);
  store_le<u64>(cursor + 48, ids.lost_votes_up_to_term.value);
  store_le<u64>(cursor + 56, ids.as_of.value);
  for (std::size_t i = 0; i < ids.ids.size(); ++i) {
    store_le<u64>(cursor + kHeaderBytes + i * 8, ids.ids[i]);
  }
  const std::size_t end = kHeaderBytes + ids.ids.size() * 8;
  std::ranges::copy(extension, cursor + end);
  seal_envelope(kIdsMagic, file.first(end + extension.size()));
  if (ids.created_at == WallTime{}) return;
  const MutableBytes age = file.subspan(kDiskSectorBytes, kAgeBytes);
  trace::store(age.data() + kEnvelopeBytes, ids.created_at);
  seal_envelope(kAgeMagic, age);
}

std::optional<DirectoryIds> decode_directory_ids(Bytes files) {
  std::optional<DirectoryIds> newest;
  for (u64 number = 0; number < kIdsFiles; ++number) {
    auto decoded = decode_file(ids_file_contents(files, number));
    if (decoded && (!newest || std::pair{decoded->generation, decoded->created_at} >
                                   std::pair{newest->generation, newest->created_at})) {
      newest = std::move(decoded);
    }
  }
  return newest;
}

u64 own_directory_id(const DirectoryIds& ids, const std::vector<NodeId>& founders) {
  if (!ids.founders.empty()) return ids.founders == founders ? ids.ids.front() : 0;
  const auto self = std::ranges::find(founders, ids.identity.node);
  if (self == founders.end() || ids.ids.size() != founders.size()) return 0;
  return ids.ids[static_cast<std::size_t>(self - founders.begin())];
}

u64 directory_id(u64 entropy) { return (mix64(entropy) >> 1) | 1; }

// Restored ids are even and all others odd. The high 32 bits identify the backup.
u64 make_restored_directory_id(u64 entropy, u64 backup) {
  return (mix64(backup) >> 33 << 32) | (mix64(entropy) >> 34 << 2) | 2;
}

bool from_different_backups(u64 first_id, u64 second_id) {
  return first_id % 2 == 0 && second_id % 2 == 0 && first_id >> 32 != second_id >> 32;
}

DirectoryIds bootstrapped_ids(Identity self, const std::vector<NodeId>& members) {
  DirectoryIds initial_ids{.generation = 1,
                           .identity = self,
                           .begun = true,
                           .early = false,
                           .lost_votes_up_to_term = {},
                           .as_of = {},
                           .ids = {}};
  for (const NodeId member : members) initial_ids.ids.push_back(directory_id(member.value));
  return initial_ids;
}

void DirectoryIdsWriter::open(std::span<const FoundFile> files, Bytes contents) {
  const auto newest = decode_directory_ids(contents);
  for (u64 number = 0; number < kIdsFiles; ++number) {
    const FileId file{FileKind::ids, number};
    const bool exists = std::ranges::find(files, file, &FoundFile::file) != files.end();
    const bool has_full_size = has_file(files, file, kIdsFileBytes);
    const auto file_ids = exists ? decode_file(ids_file_contents(contents, number)) : std::nullopt;
    if (has_full_size) full_size_files_mask_ |= 1U << number;
    if (!has_full_size || !file_ids) faulty_files_mask_ |= 1U << number;
    if (!file_ids || file_ids != newest) continue;
    source_file_number_ = number;
    durability_unconfirmed_ = true;
    bytes_.resize(kIdsFileBytes);
    encode_directory_ids(*file_ids, bytes_);
  }
}

bool DirectoryIdsWriter::confirm(Output out) {
  if (durability_unconfirmed_ && !busy()) write_both_files(out);
  return !durability_unconfirmed_;
}

void DirectoryIdsWriter::write(const DirectoryIds& ids, Output out) {
  SNOWFLK_ASSERT(!durability_unconfirmed_);
  SNOWFLK_ASSERT(!busy());
  bytes_.resize(kIdsFileBytes);
  encode_directory_ids(ids, bytes_);
  write_both_files(out);
}

// Syncs one file before touching the other, so that a crash leaves at least one intact.
void DirectoryIdsWriter::write_both_files(Output out) {
  first_operation_ = out.disk.issued(Lane::background) + 1;
  const auto issue = [&](const DiskAction& action) {
    last_operation_ = out.disk.issue(Lane::background, action);
  };
  for (const u64 number : {1 - source_file_number_, source_file_number_}) {
    const FileId file{FileKind::ids, number};
    const bool must_create = (full_size_files_mask_ >> number & 1U) == 0;
    if (must_create) issue(Create{.file = file, .size = kIdsFileBytes});
    issue(Write{.file = file, .offset = 0, .bytes = bytes_});
    issue(Sync{.file = file});
    if (must_create) issue(SyncDirectory{});
    full_size_files_mask_ |= 1U << number;
  }
}

bool DirectoryIdsWriter::on_done(u64 up_to, Output out) {
  if (!busy() || up_to < last_operation_) return false;
  last_operation_ = 0;
  if (!durability_unconfirmed_) return true;
  durability_unconfirmed_ = false;
  report_repaired(FileKind::ids, faulty_files_mask_, out);
  return false;
}

}  // namespace snowflk::bitcask
