// The largest keys, values, commands and replies. See docs/build-on/FORMAT.md, "Commands".
#pragma once

#include "core/base/types.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::machine {

inline constexpr u32 kKeyBytesMax = 64U << 10;
inline constexpr u32 kValueBytesMax = 1U << 20;
/// The largest encoded command. It is one log entry, and must fit into one batch and one frame.
inline constexpr u32 kCommandBytesMax = 4U << 20;
/// The largest encoded reply. An MGET whose reply would be larger is an error.
inline constexpr u32 kReplyBytesMax = 7U << 20;

// Leave 4096 bytes for headers.
static_assert(kCommandBytesMax + 4096 <= wire::kFrameBytesMax);
static_assert(kReplyBytesMax + 4096 <= wire::kFrameBytesMax);
// SET ... IFEQ has a key and two values.
static_assert(2 * kValueBytesMax + kKeyBytesMax + 4096 <= kCommandBytesMax);

}  // namespace snowflk::machine
