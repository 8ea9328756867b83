// Formats a struct declared with SNOWFLK_FIELDS as one line: "name key=value key=value".
//
// Numbers are decimal, enums appear by name, nested fields as "outer.inner=value", and bytes as an
// escaped, quoted string. The format is meant for people and grep, not for parsing.
#pragma once

#include <charconv>
#include <string>
#include <variant>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::trace {

/// Longer values are truncated, and followed by the number of omitted bytes: "abc"+17.
inline constexpr std::size_t kPrintedBytesMax = 64;

/// Appends `number` in decimal.
template <std::integral I>
void append_number(std::string& out, I number) {
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof digits, number).ptr;
  out.append(digits, end);
}

/// Appends `word` as 16 hexadecimal digits.
void append_hex(std::string& out, u64 word);

/// Appends `bytes` as the inside of a quoted string. What is not printable ASCII becomes \n, \r,
/// \t, or `byte_prefix` and two hexadecimal digits.
void append_escaped(std::string& out, Bytes bytes, std::string_view byte_prefix);

/// Appends `bytes` in double quotes. What is not printable ASCII becomes \n, \r, \t or \xHH.
void append_quoted(std::string& out, Bytes bytes, std::size_t max_printed_bytes = kPrintedBytesMax);

/// Appends one leaf value: a number, bool, enum, scalar or `Bytes`.
template <class T>
void append_value(std::string& out, const T& value) {
  if constexpr (std::is_same_v<T, Bytes>) {
    append_quoted(out, value);
  } else if constexpr (std::is_same_v<T, bool>) {
    out += value ? "true" : "false";
  } else if constexpr (NamedEnum<T>) {
    out += name_of(value);
  } else if constexpr (std::is_enum_v<T>) {
    append_number(out, static_cast<std::underlying_type_t<T>>(value));
  } else if constexpr (Scalar<T>) {
    append_number(out, value.value);
  } else {
    append_number(out, value);
  }
}

/// Appends " key=value" for each field. Each key begins with `prefix`: "outer." for a struct in the
/// field `outer`.
template <Described T>
void append_fields(std::string& out, const T& value, const std::string& prefix = {}) {
  for_each_field(value, [&](std::string_view name, const auto& member) {
    using Member = std::remove_cvref_t<decltype(member)>;
    if constexpr (Described<Member>) {
      append_fields(out, member, prefix + std::string{name} + ".");
    } else {
      out += ' ';
      out += prefix;
      out += name;
      out += '=';
      append_value(out, member);
    }
  });
}

/// Appends "name key=value …".
template <Described T>
void append_text(std::string& out, const T& value) {
  out += T::kName;
  append_fields(out, value);
}

/// Appends the active alternative of a variant. Variants may be nested.
template <class... Ts>
void append_text(std::string& out, const std::variant<Ts...>& value) {
  std::visit([&](const auto& alternative) { append_text(out, alternative); }, value);
}

template <class T>
std::string to_text(const T& value) {
  std::string out;
  append_text(out, value);
  return out;
}

}  // namespace snowflk::trace
