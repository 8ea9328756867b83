#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

std::string Thread::load_text(Address address, std::size_t size_max, int error) const {
  constexpr std::size_t kFirstReadBytes = 256;
  std::string text;
  while (text.size() < size_max) {
    const std::string chunk =
        tracee.try_read(address + text.size(), std::max(kFirstReadBytes, text.size()));
    require(!chunk.empty(), EFAULT);
    const std::size_t end = chunk.find('\0');
    text.append(chunk, 0, end);
    if (end != std::string::npos && text.size() < size_max) return text;
  }
  fail(error);
}

}  // namespace snowflk::supervisor
