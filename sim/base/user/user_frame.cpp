#include "sim/base/user/user_frame.hpp"

#include <algorithm>

#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

constexpr u32 kUserMagic = 0x52455355;  // "USER"
constexpr u32 kFirstUserKind = 64;
static_assert(std::ranges::max(wire::kFrameKinds) < wire::FrameKind{kFirstUserKind});

}  // namespace

bool is_valid_message_name(std::string_view name) {
  const auto is_name_char = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && name.size() <= kUserNameBytesMax &&
         std::ranges::all_of(name, is_name_char);
}

bool is_reserved_message_name(std::string_view name) {
  return name == "any" || name == "sync" || name == "reply" || name == kUnknownMessageType;
}

void append_user_frame(wire::Sender sender, const UserMessage& message,
                       std::vector<std::byte>& out) {
  SNOWFLK_ASSERT(message.place < kUserMessagesMax);
  SNOWFLK_ASSERT(message.name.size() <= kUserNameBytesMax);
  const std::size_t body = 1 + message.name.size() + message.bytes.size();
  const wire::FrameHeader header{.magic = kUserMagic,
                                 .minor = sender.minor,
                                 .cluster = sender.cluster,
                                 .kind = kFirstUserKind + message.place,
                                 .from = sender.self,
                                 .body_length = static_cast<u32>(body)};
  const std::size_t before = out.size();
  out.resize(before + wire::kFrameHeaderBytes + body);
  const MutableBytes frame = MutableBytes{out}.subspan(before);
  std::byte* at = trace::store(frame.data(), header);
  at = trace::store(at, static_cast<u8>(message.name.size()));
  at = std::ranges::copy(as_bytes(message.name), at).out;
  std::ranges::copy(as_bytes(message.bytes), at);
  trace::store(frame.data() + wire::kFrameCrcOffset, expected_checksum(frame));
}

std::optional<UserMessage> parse_user_message(Bytes frame) {
  if (frame.size() <= wire::kFrameHeaderBytes || trace::loaded<u32>(frame.data()) != kUserMagic ||
      trace::loaded<u32>(frame.data() + wire::kFrameCrcOffset) != expected_checksum(frame)) {
    return std::nullopt;
  }
  const std::string_view rest = as_text(frame.subspan(wire::kFrameHeaderBytes + 1));
  const auto length = std::to_integer<std::size_t>(frame[wire::kFrameHeaderBytes]);
  if (length > rest.size()) return std::nullopt;
  return UserMessage{.place = trace::loaded<u32>(frame.data() + kKindOffset) - kFirstUserKind,
                     .name = rest.substr(0, length),
                     .bytes = rest.substr(length)};
}

std::string_view frame_name(Bytes frame) {
  if (const auto kind = wire::frame_kind(frame)) return name_of(*kind);
  const auto message = parse_user_message(frame);
  return message ? message->name : kUnknownMessageType;
}

}  // namespace snowflk::sim
