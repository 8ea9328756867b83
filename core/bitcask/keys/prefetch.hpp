// Asks the processor to load memory that will be needed soon.
#pragma once

namespace snowflk::bitcask {

/// g++ removes the calls of a function that only prefetches. The fence prevents that, and is no
/// instruction.
inline void prefetch_line(const void* at) {
  __builtin_prefetch(at);
  __atomic_signal_fence(__ATOMIC_SEQ_CST);
}

}  // namespace snowflk::bitcask
