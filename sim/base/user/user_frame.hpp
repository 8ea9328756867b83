// A message of a user's Raft as a frame. It never leaves the simulator.
//
// The header is that of core/wire, with a magic number of its own and with kinds that core/wire
// does not have. The body is the length of the message's name as one byte, the name, and the bytes.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/wire/frame.hpp"

namespace snowflk::sim {

inline constexpr std::size_t kUserMessagesMax = 32;
inline constexpr std::size_t kUserNameBytesMax = 40;

/// It borrows its texts.
struct UserMessage {
  u32 place = 0;  // among the names of its class
  std::string_view name;
  std::string_view bytes;
};

void append_user_frame(wire::Sender sender, const UserMessage& message,
                       std::vector<std::byte>& out);
/// Nothing: `frame` is another frame, or it is damaged.
std::optional<UserMessage> user_message_in(Bytes frame);

/// The name for frames of unknown kinds, and for bytes that are no frame.
inline constexpr std::string_view kUnknownKind = "unknown";
/// The name of the message in any frame, or kUnknownKind. It may borrow from `frame`.
std::string_view frame_name(Bytes frame);

}  // namespace snowflk::sim
