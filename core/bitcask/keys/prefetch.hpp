// Asks the processor to load memory that will be needed soon.
#pragma once

namespace snowflk::bitcask {

/// g++ drops calls to a function that only prefetches. The fence prevents that and emits no code.
inline void prefetch_line(const void* address) {
  __builtin_prefetch(address);
  __atomic_signal_fence(__ATOMIC_SEQ_CST);
}

}  // namespace snowflk::bitcask
