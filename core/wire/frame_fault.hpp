// Reasons why a frame from a peer fails validation.
#pragma once

#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::wire {

SNOWFLK_ENUM(FrameFault,
             too_short,  // shorter than a header, or than its declared length
             too_long,   // longer than its declared length, or than the limit
             magic,      // wrong magic number
             version,    // incompatible protocol version
             cluster,    // wrong cluster id
             kind,       // unknown message type
             checksum,   // the CRC does not match
             body,       // malformed body or invalid field values
             sender,     // the sender's id is 0
             entry       // a log entry needs a newer protocol version
);

/// Whether this error requires closing the connection. A peer one version ahead may send unknown
/// message types or entries; such frames are simply skipped. After any other error, the peer cannot
/// be trusted or framing is lost. (The parameter is a reference because GCC and Clang pass small
/// enums by value differently, and tools/coverage links code from both.)
bool must_close_stream(const FrameFault& fault);

}  // namespace snowflk::wire
