#include "sim/checkers/history/read/field_names.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/kv/command_table.hpp"

namespace snowflk::sim {

void IgnoredFields::add(std::string_view name) {
  static constexpr std::string_view kMetadataFieldNames[] = {
      "process", "type", "f", "time", "index", "key", "node", "client", "thread"};
  constexpr std::size_t kNamesBytesMax = 100;
  if (std::ranges::find(kMetadataFieldNames, name) != std::end(kMetadataFieldNames)) return;
  for (const std::string_view key_synonym : {"k", "key", "keys", "register"}) {
    if (kv::equals_ignore_case(as_bytes(name), key_synonym)) key_like_name = name;
  }
  if (names.size() > kNamesBytesMax) return;
  names += fmt::format("{}\"{}\"", names.empty() ? "" : ", ", name.substr(0, 40));
}

std::string IgnoredFields::hint() const {
  return names.empty() ? "" : fmt::format(" (ignored fields: {})", names);
}

}  // namespace snowflk::sim
