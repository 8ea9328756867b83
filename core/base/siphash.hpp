// SipHash-1-3 (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012).
#pragma once

#include "core/base/types.hpp"

namespace snowflk {

/// `key_low` and `key_high` are the halves of the 128-bit key, read as little-endian words.
u64 siphash13(Bytes bytes, u64 key_low, u64 key_high);

}  // namespace snowflk
