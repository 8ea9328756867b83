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

/// Does not own its strings.
struct UserMessage {
  u32 place = 0;  // index into AnyProtocol::messages
  std::string_view name;
  std::string_view bytes;
};

void append_user_frame(wire::Sender sender, const UserMessage& message,
                       std::vector<std::byte>& out);
/// Returns nullopt if `frame` is corrupt or is not a user message.
std::optional<UserMessage> user_message_in(Bytes frame);

/// The name reported for malformed frames and unknown frame types.
inline constexpr std::string_view kUnknownKind = "unknown";
/// The name of the message in any frame, or kUnknownKind. It may borrow from `frame`.
std::string_view frame_name(Bytes frame);

}  // namespace snowflk::sim
