// Why a frame of a peer failed validation.
#pragma once

#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::wire {

SNOWFLK_ENUM(FrameFault,
             too_short,  // fewer bytes than a header, or than the length in it
             too_long,   // more bytes than that, or a length above the limit
             magic,      // not a frame of snowflk
             version,    // of a version that differs from ours by more than one
             cluster,    // of another cluster
             kind,       // of a kind that this version does not know
             checksum,   // the CRC does not match
             body,       // fields that say something impossible
             sender,     // the sender has no id
             entry       // an entry that begins a version later than ours
);

/// Whether to close a stream that carried such a frame. A peer that is one version ahead may send
/// kinds or entries that ours does not know: such a frame is whole, and the stream goes on behind
/// it. After any other fault the peer cannot be trusted, or nobody can tell where the next frame
/// begins. (GCC and Clang pass such an enum by value differently, and tools/coverage mixes them.)
bool ends_stream(const FrameFault& fault);

}  // namespace snowflk::wire
