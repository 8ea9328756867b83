// Wraps a message of a user-supplied Raft in a frame. These frames never leave the simulator.
//
// The header has the core/wire layout, but a different magic number and different frame types. The
// body is a one-byte name length, the message's type name, and its payload.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/wire/frame.hpp"

namespace snowflk::sim {

inline constexpr std::size_t kUserMessagesMax = 32;
inline constexpr std::size_t kUserNameBytesMax = 40;

/// As the only name in AnyProtocol::messages, this allows messages of any valid name.
inline constexpr std::string_view kAnyMessageName = "*";
inline bool allows_any_message(std::span<const std::string> declared_names) {
  return declared_names.size() == 1 && declared_names[0] == kAnyMessageName;
}
/// Whether `name` has only letters, digits and underscores, and is neither empty nor too long.
bool is_valid_message_name(std::string_view name);
/// Whether scenarios give `name` another meaning.
bool is_reserved_message_name(std::string_view name);

/// A decoded user message. The strings are views into a buffer that the caller owns.
struct UserMessage {
  u32 place = 0;  // index into AnyProtocol::messages; 0 if it allows any message
  std::string_view name;
  std::string_view bytes;
};

void append_user_frame(wire::Sender sender, const UserMessage& message,
                       std::vector<std::byte>& out);
/// Returns nullopt if `frame` is corrupt or is not a user message.
std::optional<UserMessage> parse_user_message(Bytes frame);

/// The name reported for malformed frames and unknown frame types.
inline constexpr std::string_view kUnknownMessageType = "unknown";
/// The name of the message in any frame, or kUnknownMessageType. It may borrow from `frame`.
std::string_view frame_name(Bytes frame);

}  // namespace snowflk::sim
