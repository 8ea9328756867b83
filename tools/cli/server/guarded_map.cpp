#include "tools/cli/server/guarded_map.hpp"

#include <sys/mman.h>

#include <atomic>
#include <csignal>
#include <cstdint>

#include "core/base/assert.hpp"

namespace snowflk::host::cli {
namespace {

/// State shared with the SIGBUS handler.
struct MapGuard {
  std::atomic<void*> begin{nullptr};
  std::atomic<std::size_t> size{0};
  std::atomic<bool> lost{false};
  struct sigaction previous_action{};
};

MapGuard& map_guard() {
  static MapGuard guard;
  return guard;
}

void on_bus_error(int signal, siginfo_t* info, void* /*context*/) {
  MapGuard& guard = map_guard();
  void* const begin = guard.begin;
  const auto offset =
      reinterpret_cast<std::uintptr_t>(info->si_addr) - reinterpret_cast<std::uintptr_t>(begin);
  // A positive si_code means a memory fault, as opposed to kill().
  const bool is_in_mapping = info->si_code > 0 && offset < guard.size;
  if (is_in_mapping &&
      ::mmap(begin, guard.size, PROT_READ | PROT_WRITE,
             MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0) == begin) {
    guard.lost = true;
    return;
  }
  ::sigaction(signal, &guard.previous_action, nullptr);
  std::raise(signal);
}

}  // namespace

std::unique_ptr<GuardedMap> GuardedMap::make(int fd, std::size_t size) {
  void* const at = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (at == MAP_FAILED) return nullptr;
  return std::unique_ptr<GuardedMap>{new GuardedMap{{static_cast<std::byte*>(at), size}}};
}

GuardedMap::GuardedMap(MutableBytes bytes) : bytes_(bytes) {
  MapGuard& guard = map_guard();
  SNOWFLK_ASSERT(guard.begin == nullptr);
  guard.begin = bytes.data();
  guard.size = bytes.size();
  guard.lost = false;
  struct sigaction action{};
  action.sa_sigaction = on_bus_error;
  action.sa_flags = SA_SIGINFO;
  ::sigaction(SIGBUS, &action, &guard.previous_action);
}

GuardedMap::~GuardedMap() {
  MapGuard& guard = map_guard();
  ::sigaction(SIGBUS, &guard.previous_action, nullptr);
  guard.begin = nullptr;
  ::munmap(bytes_.data(), bytes_.size());
}

bool GuardedMap::is_detached_from_file() { return map_guard().lost; }

}  // namespace snowflk::host::cli
