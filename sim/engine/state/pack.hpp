// Serializes the result that a worker process sends to its parent. Both run the same program and
// the bytes are never stored, so their layout may change with every build.
#pragma once

#include <string>

#include "core/base/assert.hpp"
#include "sim/engine/state/serialize.hpp"

namespace snowflk {

template <class T>
std::string pack(const T& result) {
  std::vector<std::byte> bytes;
  sim::state::Saver saver{bytes};
  serialize(saver, const_cast<T&>(result));  // A Saver changes nothing.
  return std::string{as_text(bytes)};
}

/// REQUIRES: `bytes` came from pack<T>() in the same program.
template <class T>
T unpack(std::string_view bytes) {
  sim::state::Loader loader{as_bytes(bytes)};
  T result{};
  serialize(loader, result);
  SNOWFLK_ASSERT(!loader.failed() && loader.at_end());
  return result;
}

}  // namespace snowflk
