// A read that works with every state machine and only replies OK. Once a node has answered it, the
// node's disk holds every write that the cluster acknowledged before the request.
#pragma once

#include <array>

#include "core/machine/node_command.hpp"

namespace snowflk::machine {

/// Like any read, it is neither logged nor forwarded.
inline constexpr std::array kReadBarrier{std::byte{kNodeCommandVersion}};

constexpr bool is_read_barrier(Bytes command) {
  return command.size() == 1 && command.front() == kReadBarrier.front();
}

}  // namespace snowflk::machine
