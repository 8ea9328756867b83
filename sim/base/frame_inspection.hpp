// Parses sent frames, so that checkers need not trust the events that a node reports.
#pragma once

#include <optional>

#include "core/base/crc32c.hpp"
#include "core/base/hash.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::sim {

inline constexpr std::size_t kClusterOffset = 8;
inline constexpr std::size_t kKindOffset = 16;
static_assert(kKindOffset + 4 <= wire::kFrameHeaderBytes);

/// Reads the frame type from the header, without validation. Returns nullopt if `bytes` is too
/// short.
inline std::optional<wire::FrameKind> peek_kind(Bytes bytes) {
  if (bytes.size() < wire::kFrameHeaderBytes) return std::nullopt;
  return static_cast<wire::FrameKind>(bytes[kKindOffset]);
}

/// The cluster id in the frame's header. REQUIRES: peek_kind() returns its kind.
inline ClusterId peek_cluster(Bytes bytes) {
  return ClusterId{load_le64(bytes.data() + kClusterOffset)};
}

/// Computes the checksum that the frame header should contain.
inline u32 expected_checksum(Bytes frame) {
  return crc32c(frame.subspan(wire::kFrameHeaderBytes), crc32c(frame.first(wire::kFrameCrcOffset)));
}

/// Decodes and validates a frame. Returns nullopt if it is corrupt or does not hold a `T`.
template <class T>
std::optional<T> decode_message_as(Bytes bytes) {
  const auto frame =
      wire::decode(peek_cluster(bytes), bytes, wire::frame_protocol_version(bytes).value_or(0));
  if (!frame) return std::nullopt;
  const T* message = std::get_if<T>(&frame->body);
  return message == nullptr ? std::nullopt : std::optional<T>{*message};
}

/// Reads a message's fields without validation, for frames that are known to be intact. Returns
/// nullopt if the frame is too short.
template <class T>
[[gnu::flatten]] std::optional<T> peek_fields(Bytes frame) {
  if (frame.size() < wire::kFrameHeaderBytes) return std::nullopt;
  trace::Reader reader(frame.subspan(wire::kFrameHeaderBytes));
  T message;
  reader.read(message);
  return reader.ok() ? std::optional<T>{message} : std::nullopt;
}

/// Reads the request in a RequestVote or TransferVote frame, without validation. Returns nullopt
/// for other frame types.
inline std::optional<raft::RequestVote> peek_vote_request(Bytes frame) {
  const auto kind = peek_kind(frame);
  if (kind == wire::kFrameKindOf<raft::RequestVote>) return peek_fields<raft::RequestVote>(frame);
  if (kind != wire::kFrameKindOf<raft::TransferVote>) return std::nullopt;
  const auto transfer_vote = peek_fields<raft::TransferVote>(frame);
  return transfer_vote ? std::optional{transfer_vote->request()} : std::nullopt;
}

/// Reads the terms of the entries in an AppendEntries frame, without validation.
class EntryTerms {
 public:
  explicit EntryTerms(Bytes frame)
      : entry_headers_(frame.size() < kEntryHeadersOffset ? Bytes{}
                                                          : frame.subspan(kEntryHeadersOffset)) {}
  [[nodiscard]] Term operator[](u32 i) const {
    SNOWFLK_ASSERT((i + 1ULL) * wire::kEntryRowBytes <= entry_headers_.size());
    return trace::loaded<Term>(entry_headers_.data() + i * wire::kEntryRowBytes);
  }

 private:
  static constexpr std::size_t kEntryHeadersOffset =
      wire::kFrameHeaderBytes + trace::kEncodedSize<raft::AppendEntries>;
  Bytes entry_headers_;
};

}  // namespace snowflk::sim
