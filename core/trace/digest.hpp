// Hashes structs declared with SNOWFLK_FIELDS into a `Digest`. It works field by field rather than
// on raw memory, so padding bytes do not matter.
//
// A number adds one word; Bytes add their length and their words. The name of the struct is added
// too, so that different events with equal fields have different digests.
#pragma once

#include <variant>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"

namespace snowflk::trace {

/// Adds one field: a number, an enum, a scalar, Bytes, text, or each field of a described struct.
template <class T>
void add_field(Digest& digest, const T& value) {
  if constexpr (std::is_same_v<T, Bytes>) {
    digest.add(value);
  } else if constexpr (std::is_same_v<T, std::string_view>) {
    digest.add(as_bytes(value));
  } else if constexpr (Described<T>) {
    for_each_field(value, [&](std::string_view, const auto& member) { add_field(digest, member); });
  } else if constexpr (Scalar<T>) {
    digest.add(static_cast<u64>(value.value));
  } else {
    digest.add(static_cast<u64>(value));
  }
}

/// Adds the name of `value` and its fields.
template <Described T>
void add(Digest& digest, const T& value) {
  digest.add(as_bytes(T::kName));
  add_field(digest, value);
}

/// Adds the active alternative of a variant. Variants may be nested.
template <class... Ts>
void add(Digest& digest, const std::variant<Ts...>& value) {
  std::visit([&](const auto& alternative) { add(digest, alternative); }, value);
}

}  // namespace snowflk::trace
