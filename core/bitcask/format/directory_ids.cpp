#include "core/bitcask/format/directory_ids.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/bitcask/format/envelope.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kIdsMagic = 0x53444946;  // "FIDS"
// envelope 16 | generation 8 | cluster 8 | node 4 | flags 4 | count 4 | doubt 4 | lost votes 8 |
// as of 8 | ids, 8 each
constexpr u64 kHeaderBytes = 64;
static_assert(kEnvelopeBytes + 4 * 8 + 4 * 4 == kHeaderBytes);
constexpr u32 kBootstrappedFlag = 1;
constexpr u32 kPredatesIdsFlag = 2;
constexpr u32 kReusedDirectoryFlag = 4;
constexpr u32 kDivergedFlag = 8;
constexpr u32 kHasExtensionFlag = 16;

/// Optional fields stored after the array of ids.
struct Extension {
  static constexpr std::string_view kName = "extension";
  Term as_of_term;
  LogIndex restored;
  Duration promise;
  Bytes founders;  // node ids of the initial members, a u32 each
  Bytes members;
  SNOWFLK_FIELDS(Extension, as_of_term, restored, promise, founders, members);
};
constexpr std::size_t kKnownBytes = trace::kEncodedSize<KnownDirectory>;
static_assert(kHeaderBytes + kIdsMax * (8 + 4) + trace::encoded_size(Extension{}) +
                      kKnownDirectoriesMax * kKnownBytes <=
                  kDiskSectorBytes,
              "must fit in one sector to be written atomically");

/// Returns no bytes if no extension field is set.
std::vector<std::byte> encode_extension(const DirectoryIds& ids) {
  std::vector<std::byte> bytes;
  if (ids.founders.empty() && ids.restored == LogIndex{} && ids.promise == Duration{}) return bytes;
  std::vector<std::byte> founders(ids.founders.size() * sizeof(u32));
  std::byte* at = founders.data();
  for (const NodeId founder : ids.founders) at = trace::store(at, founder);
  std::vector<std::byte> members;
  encode_known_directories(ids.members, members);
  trace::encode(Extension{.as_of_term = ids.as_of_term,
                          .restored = ids.restored,
                          .promise = ids.promise,
                          .founders = founders,
                          .members = members},
                bytes);
  return bytes;
}

bool decode_extension(Bytes bytes, DirectoryIds& into) {
  const auto found = trace::decode<Extension>(bytes);
  if (!found || !bytes.empty() || found->founders.size() % sizeof(u32) != 0) return false;
  auto members = decode_known_directories(found->members);
  if (!members || found->founders.size() > kIdsMax * sizeof(u32)) return false;
  for (std::size_t at = 0; at < found->founders.size(); at += sizeof(u32)) {
    const auto founder = trace::loaded<NodeId>(found->founders.data() + at);
    if (founder <= (into.founders.empty() ? NodeId{} : into.founders.back())) return false;
    into.founders.push_back(founder);
  }
  into.members = *std::move(members);
  into.as_of_term = found->as_of_term;
  into.restored = found->restored;
  into.promise = found->promise;
  return (into.members.empty() || !into.founders.empty()) && into.promise >= Duration{} &&
         counters_in_range(
             {into.as_of_term.value, into.restored.value, static_cast<u64>(into.promise.value)});
}

std::optional<DirectoryIds> decode_file(Bytes file) {
  const auto opened = open_envelope(kIdsMagic, file);
  if (!opened || opened->size() < kHeaderBytes) return std::nullopt;
  const std::byte* at = opened->data();
  const u64 count = load_le<u32>(at + 40);
  if (count == 0 || count > kIdsMax || opened->size() < kHeaderBytes + count * 8) {
    return std::nullopt;
  }
  const u32 flags = load_le<u32>(at + 36);
  DirectoryIds found{
      .generation = load_le<u64>(at + 16),
      .identity = {.cluster = {load_le<u64>(at + 24)}, .node = {load_le<u32>(at + 32)}},
      .begun = (flags & kBootstrappedFlag) != 0,
      .early = (flags & kPredatesIdsFlag) != 0,
      .reused = (flags & kReusedDirectoryFlag) != 0,
      .differs = (flags & kDivergedFlag) != 0,
      .doubt = load_le<u32>(at + 44),
      .lost_votes = {load_le<u64>(at + 48)},
      .as_of = {load_le<u64>(at + 56)},
      .ids = {}};
  for (u64 i = 0; i < count; ++i) {
    found.ids.push_back(load_le<u64>(at + kHeaderBytes + i * 8));
  }
  const Bytes rest = opened->subspan(kHeaderBytes + count * 8);
  if ((flags & kHasExtensionFlag) != 0 ? !decode_extension(rest, found) : !rest.empty()) {
    return std::nullopt;
  }
  const bool counters_valid =
      counters_in_range({found.generation, found.lost_votes.value, found.as_of.value});
  if (found.generation == 0 || !counters_valid) return std::nullopt;
  return found;
}

Bytes content_of(Bytes files, u64 number) {
  const Bytes rest = files.subspan(std::min<u64>(number * kIdsFileBytes, files.size()));
  return rest.first(std::min<u64>(kIdsFileBytes, rest.size()));
}

}  // namespace

void encode_known_directories(const std::vector<KnownDirectory>& known,
                              std::vector<std::byte>& out) {
  for (const KnownDirectory& row : known) trace::encode(row, out);
}

std::optional<std::vector<KnownDirectory>> decode_known_directories(Bytes bytes) {
  if (bytes.size() > kKnownDirectoriesMax * kKnownBytes) return std::nullopt;
  std::vector<KnownDirectory> known;
  while (!bytes.empty()) {
    const auto row = trace::decode<KnownDirectory>(bytes);
    if (!row || row->member <= (known.empty() ? NodeId{} : known.back().member)) {
      return std::nullopt;
    }
    known.push_back(*row);
  }
  return known;
}

void encode_ids(const DirectoryIds& ids, MutableBytes file) {
  SNOWFLK_ASSERT(file.size() == kIdsFileBytes);
  SNOWFLK_ASSERT(!ids.ids.empty());
  SNOWFLK_ASSERT(ids.ids.size() <= kIdsMax);
  std::ranges::fill(file, std::byte{0});
  const std::vector<std::byte> extension = encode_extension(ids);
  std::byte* at = file.data();
  store_le<u64>(at + 16, ids.generation);
  store_le<u64>(at + 24, ids.identity.cluster.value);
  store_le<u32>(at + 32, ids.identity.node.value);
  store_le<u32>(at + 36,
                (ids.begun ? kBootstrappedFlag : 0U) | (ids.early ? kPredatesIdsFlag : 0U) |
                    (ids.reused ? kReusedDirectoryFlag : 0U) | (ids.differs ? kDivergedFlag : 0U) |
                    (extension.empty() ? 0U : kHasExtensionFlag));
  store_le<u32>(at + 40, static_cast<u32>(ids.ids.size()));
  store_le<u32>(at + 44, ids.doubt);
  store_le<u64>(at + 48, ids.lost_votes.value);
  store_le<u64>(at + 56, ids.as_of.value);
  for (std::size_t i = 0; i < ids.ids.size(); ++i) {
    store_le<u64>(at + kHeaderBytes + i * 8, ids.ids[i]);
  }
  const std::size_t end = kHeaderBytes + ids.ids.size() * 8;
  std::ranges::copy(extension, at + end);
  seal_envelope(kIdsMagic, file.first(end + extension.size()));
}

std::optional<DirectoryIds> decode_ids(Bytes files) {
  std::optional<DirectoryIds> newest;
  for (u64 number = 0; number < kIdsFiles; ++number) {
    auto found = decode_file(content_of(files, number));
    if (found && (!newest || found->generation > newest->generation)) newest = std::move(found);
  }
  return newest;
}

u64 own_id(const DirectoryIds& ids, const std::vector<NodeId>& founders) {
  if (!ids.founders.empty()) return ids.founders == founders ? ids.ids.front() : 0;
  const auto self = std::ranges::find(founders, ids.identity.node);
  if (self == founders.end() || ids.ids.size() != founders.size()) return 0;
  return ids.ids[static_cast<std::size_t>(self - founders.begin())];
}

u64 directory_id(u64 entropy) { return (mix64(entropy) >> 1) | 1; }

// Restored ids are even and all others odd. The high 32 bits identify the backup.
u64 restored_id(u64 entropy, u64 backup) {
  return (mix64(backup) >> 33 << 32) | (mix64(entropy) >> 34 << 2) | 2;
}

bool from_different_backups(u64 one, u64 other) {
  return one % 2 == 0 && other % 2 == 0 && one >> 32 != other >> 32;
}

DirectoryIds bootstrapped_ids(Identity self, const std::vector<NodeId>& members) {
  DirectoryIds agreed{.generation = 1,
                      .identity = self,
                      .begun = true,
                      .early = false,
                      .lost_votes = {},
                      .as_of = {},
                      .ids = {}};
  for (const NodeId member : members) agreed.ids.push_back(directory_id(member.value));
  return agreed;
}

void IdsWriter::open(std::span<const FoundFile> files, Bytes contents) {
  const auto newest = decode_ids(contents);
  for (u64 number = 0; number < kIdsFiles; ++number) {
    const FileId file{FileKind::ids, number};
    const bool exists = std::ranges::find(files, file, &FoundFile::file) != files.end();
    const bool whole = has_file(files, file, kIdsFileBytes);
    const auto held = exists ? decode_file(content_of(contents, number)) : std::nullopt;
    if (whole) whole_ |= 1U << number;
    if (!whole || !held) faulty_ |= 1U << number;
    if (!held || held != newest) continue;
    source_ = number;
    unconfirmed_ = true;
    bytes_.resize(kIdsFileBytes);
    encode_ids(*held, bytes_);
  }
}

bool IdsWriter::confirm(Output out) {
  if (unconfirmed_ && !busy()) write_both(out);
  return !unconfirmed_;
}

void IdsWriter::write(const DirectoryIds& ids, Output out) {
  SNOWFLK_ASSERT(!unconfirmed_);
  SNOWFLK_ASSERT(!busy());
  bytes_.resize(kIdsFileBytes);
  encode_ids(ids, bytes_);
  write_both(out);
}

// Syncs one file before touching the other, so that a crash leaves at least one intact.
void IdsWriter::write_both(Output out) {
  first_operation_ = out.disk.issued(Lane::background) + 1;
  const auto issue = [&](const DiskAction& action) {
    last_operation_ = out.disk.issue(Lane::background, action);
  };
  for (const u64 number : {1 - source_, source_}) {
    const FileId file{FileKind::ids, number};
    const bool creates = (whole_ >> number & 1U) == 0;
    if (creates) issue(Create{.file = file, .size = kIdsFileBytes});
    issue(Write{.file = file, .offset = 0, .bytes = bytes_});
    issue(Sync{.file = file});
    if (creates) issue(SyncDirectory{});
    whole_ |= 1U << number;
  }
}

bool IdsWriter::on_done(u64 up_to, Output out) {
  if (!busy() || up_to < last_operation_) return false;
  last_operation_ = 0;
  if (!unconfirmed_) return true;
  unconfirmed_ = false;
  report_repaired(FileKind::ids, faulty_, out);
  return false;
}

}  // namespace snowflk::bitcask
