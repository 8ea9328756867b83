// Runs one job in a worker process, and finds out how far it got if that process dies.
#pragma once

#include <sys/mman.h>

#include <optional>

#include "core/base/assert.hpp"
#include "sim/workers/runner.hpp"

namespace snowflk::sim {

/// Returns nothing if no process could be started, or if `keep_waiting` returned false.
inline std::optional<SeedResult> run_isolated(const std::function<std::string()>& work,
                                              const std::function<bool()>& keep_waiting = {}) {
  std::optional<SeedResult> result;
  const auto keep = [&](const SeedResult& done) {
    result = done;
    return false;
  };
  run_seeds({}, 1, [&](u64) { return work(); }, keep, keep_waiting);
  return result;
}

/// A zeroed, trivially copyable value in memory that workers share with their parent.
template <class T>
class SharedValue {
 public:
  SharedValue()
      : memory_(
            ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)) {
    SNOWFLK_ASSERT(memory_ != MAP_FAILED);
  }
  SharedValue(const SharedValue&) = delete;
  SharedValue& operator=(const SharedValue&) = delete;
  ~SharedValue() { ::munmap(memory_, sizeof(T)); }

  T& value() { return *static_cast<T*>(memory_); }

 private:
  void* memory_;
};

}  // namespace snowflk::sim
