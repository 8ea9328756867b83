#include "core/bitcask/keys/operands.hpp"

#include <algorithm>

namespace snowflk::bitcask {

void Operands::clear() {
  damaged_.clear();
  if (held_.empty()) return;
  held_.clear();
  bytes_.clear();
}

void Operands::add(RecordLocation location, Bytes value) {
  const ValueRange held{.from = bytes_.size(), .size = value.size()};
  if (!held_.try_emplace(location.pack(), held).second) return;  // already stored
  bytes_.insert(bytes_.end(), value.begin(), value.end());
}

std::optional<Bytes> Operands::find(RecordLocation location) const {
  const auto found = held_.find(location.pack());
  if (found == held_.end()) return std::nullopt;
  return Bytes{bytes_}.subspan(found->second.from, found->second.size);
}

bool Operands::is_damaged(RecordLocation location) const {
  return location == kCorruptValueLocation ||
         std::ranges::find(damaged_, location) != damaged_.end();
}

}  // namespace snowflk::bitcask
