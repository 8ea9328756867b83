// Decodes and validates frames: header, checksum, message type and field ranges.
#include "core/wire/frame.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"
#include "core/raft/configuration.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::wire {
namespace {

static_assert(trace::kEncodedSize<FrameHeader> == kFrameHeaderBytes);
static_assert(trace::kEncodedSize<Term> == kEntryRowSizeOffset);
static_assert(kEntryRowSizeOffset + sizeof(u32) == kEntryRowKindOffset);
static_assert(trace::kEncodedSize<raft::EntryInfo> == kEntryRowTimeOffset);
static_assert(kEntryRowTimeOffset + sizeof(u64) == kEntryRowBytes);
static_assert(
    []<class... T>(std::type_identity<std::variant<T...>>) {
      return ((name_of(kFrameKindOf<T>) == T::kName) && ...);
    }(std::type_identity<Body>{}),
    "two message types have the same kFrameKind");

[[gnu::always_inline]] inline FrameHeader read_header(Bytes bytes) {
  SNOWFLK_ASSERT(bytes.size() >= kFrameHeaderBytes);
  trace::Reader reader(bytes);
  FrameHeader header;
  reader.read(header);
  SNOWFLK_ASSERT(reader.ok());  // All fields are numbers: any bytes decode.
  return header;
}

/// Checks the magic, version and length limit. `minor` is the receiver's protocol version.
std::optional<FrameFault> check_preamble(const FrameHeader& header, u16 minor) {
  if (header.magic != kFrameMagic) return FrameFault::magic;
  if (header.major != kFrameMajor) return FrameFault::version;
  if (header.minor + 1 < minor || header.minor > minor + 1) return FrameFault::version;
  if (header.body_length > kFrameBytesMax - kFrameHeaderBytes) return FrameFault::too_long;
  return std::nullopt;
}

u32 frame_crc(Bytes frame) {
  return crc32c(frame.subspan(kFrameHeaderBytes), crc32c(frame.first(kFrameCrcOffset)));
}

// ---- Body validation -----------------------------------------------------------------------

bool counters_in_range(u64 count) { return count <= kCountMax; }

/// Whether all terms and indexes are small enough that incrementing them cannot overflow.
template <Described T>
bool counters_in_range(const T& body) {
  bool all_in_range = true;
  for_each_field(body, [&](std::string_view, const auto& member) {
    using Member = std::remove_cvref_t<decltype(member)>;
    if constexpr (std::is_same_v<Member, Term> || std::is_same_v<Member, LogIndex>) {
      all_in_range = all_in_range && counters_in_range(member.value);
    }
  });
  return all_in_range;
}

/// Decodes a T. Returns false if bytes are missing or left over, or if a field is invalid.
template <Described T>
[[gnu::flatten]] bool decode_exact(Bytes bytes, T& result) {
  trace::Reader reader(bytes);
  reader.read(result);
  return reader.ok() && reader.rest().empty() && counters_in_range(result) && result.is_possible();
}

/// Terms never decrease along a log, and no entry has a newer term than the leader that sends it.
bool is_valid_entry_row(const raft::EntryInfo& entry_info, Term previous_term, Term leader_term) {
  if (entry_info.term < previous_term || entry_info.term > leader_term ||
      entry_info.term.value == 0) {
    return false;
  }
  if (entry_info.size > kEntryBytesMax) return false;
  if (entry_info.kind == raft::EntryKind::none || !is_named(entry_info.kind)) return false;
  const bool has_payload = entry_info.kind == raft::EntryKind::command ||
                           entry_info.kind == raft::EntryKind::configuration;
  return has_payload || entry_info.size == 0;
}

}  // namespace

bool decode_append_entries(Bytes body, AppendEntriesView& result) {
  trace::Reader reader(body);
  reader.read(result.message);
  if (!reader.ok()) return false;
  const raft::AppendEntries& message = result.message;
  if (!counters_in_range(message) || !message.is_possible()) return false;
  if (message.entry_count > kEntriesPerMessageMax) return false;
  result.rows_ = reader.take(message.entry_count * kEntryRowBytes);
  if (!reader.ok()) return false;
  result.payloads_ = reader.rest();

  u64 payload_bytes = 0;
  Term previous_term = message.prev_log_term;
  for (u32 i = 0; i < message.entry_count; ++i) {
    const raft::EntryInfo entry_info = result.info(i);
    if (!is_valid_entry_row(entry_info, previous_term, message.term)) return false;
    if (entry_info.kind == raft::EntryKind::configuration) {
      if (payload_bytes + entry_info.size > result.payloads_.size()) return false;
      const Bytes payload = result.payloads_.subspan(payload_bytes, entry_info.size);
      if (!raft::Configuration::decode(payload)) return false;
      result.has_configurations_ = true;
    }
    payload_bytes += entry_info.size;
    result.version_ = std::max(result.version_, raft::version_of(entry_info.kind));
    previous_term = entry_info.term;
  }
  return payload_bytes == result.payloads_.size();
}

namespace {

bool decode_exact(Bytes bytes, AppendEntriesView& result) {
  return decode_append_entries(bytes, result);
}

/// The protocol version that introduced each message type; UINT16_MAX for unknown types.
constexpr auto kIntroducedInVersion = []<class... T>(std::type_identity<std::variant<T...>>) {
  std::array<u16, UINT8_MAX + 1> since{};
  since.fill(UINT16_MAX);
  ((since[T::kFrameKind] = kMinVersionOf<T>), ...);
  return since;
}(std::type_identity<Body>{});

std::optional<FrameKind> kind_of(const FrameHeader& header, u16 minor) {
  if (header.kind > UINT8_MAX || kIntroducedInVersion[header.kind] > minor) return std::nullopt;
  return static_cast<FrameKind>(header.kind);
}

bool decode_body(FrameKind kind, Bytes bytes, Body& result) {
  bool is_decoded = false;
  visit_frame_kind(kind, [&]<class T>(std::type_identity<T>) {
    is_decoded = decode_exact(bytes, result.emplace<T>());
  });
  return is_decoded;
}

/// Validates `bytes` and decodes them into `result`, whose contents are unspecified on error.
std::optional<FrameFault> decode_into(ClusterId cluster, Bytes bytes, u16 minor, Frame& result) {
  if (bytes.size() < kFrameHeaderBytes) return FrameFault::too_short;
  const FrameHeader header = read_header(bytes);
  if (const auto fault = check_preamble(header, minor)) return fault;
  const Bytes body = bytes.subspan(kFrameHeaderBytes);
  if (body.size() < header.body_length) return FrameFault::too_short;
  if (body.size() > header.body_length) return FrameFault::too_long;
  if (frame_crc(bytes) != header.crc) return FrameFault::checksum;
  if (header.cluster != cluster) return FrameFault::cluster;
  if (header.from.nobody()) return FrameFault::sender;
  const auto kind = kind_of(header, minor);
  if (!kind) return FrameFault::kind;
  result.from = header.from;
  result.minor = header.minor;
  if (!decode_body(*kind, body, result.body)) return FrameFault::body;
  const auto* entries = std::get_if<AppendEntriesView>(&result.body);
  if (entries != nullptr && entries->version() > minor) return FrameFault::entry;
  return std::nullopt;
}

}  // namespace

u64 members_hash(std::span<const NodeId> members) {
  std::vector<std::byte> ids(members.size() * sizeof(u32));
  std::byte* at = ids.data();
  for (const NodeId member : members) at = trace::store(at, member);
  return hash64(ids, 0);
}

void AppendEntriesView::copy_infos(std::vector<raft::EntryInfo>& infos) const {
  infos.resize(size());
  for (u32 i = 0; i < size(); ++i) infos[i] = info(i);
}

std::expected<Frame, FrameFault> decode(ClusterId cluster, Bytes bytes, u16 minor) {
  std::expected<Frame, FrameFault> frame;
  if (const auto fault = decode_into(cluster, bytes, minor, *frame)) {
    frame = std::unexpected(*fault);
  }
  return frame;
}

std::optional<FrameKind> frame_kind(Bytes frame) {
  if (frame.size() < kFrameHeaderBytes) return std::nullopt;
  return kind_of(read_header(frame), kProtocolVersion);
}

std::optional<u16> frame_protocol_version(Bytes frame) {
  if (frame.size() < kFrameHeaderBytes) return std::nullopt;
  return read_header(frame).minor;
}

std::expected<std::optional<u32>, FrameFault> frame_length(ClusterId cluster, Bytes stream) {
  std::byte magic[sizeof(u32)];
  trace::store(magic, kFrameMagic);
  const std::size_t magic_bytes_available = std::min(stream.size(), sizeof magic);
  if (!std::equal(magic, magic + magic_bytes_available, stream.begin())) {
    return std::unexpected(FrameFault::magic);
  }
  if (stream.size() < kFrameHeaderBytes) return std::nullopt;
  const FrameHeader header = read_header(stream);
  if (const auto fault = check_preamble(header, kProtocolVersion)) return std::unexpected(*fault);
  if (header.cluster != cluster) return std::unexpected(FrameFault::cluster);
  return static_cast<u32>(kFrameHeaderBytes) + header.body_length;
}

bool must_close_stream(const FrameFault& fault) {
  return fault != FrameFault::kind && fault != FrameFault::entry;
}

}  // namespace snowflk::wire
