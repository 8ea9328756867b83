// Splits, parses and joins text.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::real {

/// Returns nothing unless all of `text` is a decimal number that fits into `Integer`.
template <class Integer>
std::optional<Integer> parse_int(std::string_view text) {
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

/// Removes the first field and its separator from `rest`, and returns the field.
inline std::string_view take_field(std::string_view& rest, char separator) {
  const std::string_view field = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(field.size() + 1, rest.size()));
  return field;
}

/// Whether `text` has only printable ASCII characters other than the space.
inline bool is_visible_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

/// Joins node ids with commas, e.g. "1,2,3".
inline std::string join_ids(std::span<const NodeId> ids) {
  std::string text;
  for (const NodeId id : ids) text += (text.empty() ? "" : ",") + std::to_string(id.value);
  return text;
}

}  // namespace snowflk::real
