// Binary codec for structs declared with SNOWFLK_FIELDS: little-endian, fixed layout, no padding.
//
// Fields are encoded in list order. A bool, enum, integer or scalar takes its own size, a nested
// struct is inlined, and `Bytes` is a u32 length followed by the data. Decoding is safe on
// arbitrary input: it yields a value or an error, and never reads out of bounds.
#pragma once

#include <bit>
#include <cstring>
#include <expected>
#include <type_traits>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::trace {

SNOWFLK_ENUM(DecodeFault,
             too_short,  // the input is truncated
             bad_value   // a bool that is neither 0 nor 1, or an enum value without a name
);

namespace detail {

template <class T>
inline constexpr bool kIsBytes = std::is_same_v<T, Bytes>;

/// Whether T has a fixed encoded size. This and min_encoded_size() must not be consteval, or clang
/// 19 for WebAssembly takes the wrong branch of `if constexpr`.
template <class T>
constexpr bool has_fixed_size() {
  if constexpr (kIsBytes<T>) {
    return false;
  } else if constexpr (Described<T>) {
    return apply_to_fields<T>(
        []<class... M>(const Field<T, M>&...) { return (has_fixed_size<M>() && ...); });
  } else {
    return true;
  }
}

/// The encoded size of T when all its `Bytes` fields are empty.
template <class T>
constexpr std::size_t min_encoded_size() {
  if constexpr (kIsBytes<T>) {
    return sizeof(u32);
  } else if constexpr (Described<T>) {
    return apply_to_fields<T>([]<class... M>(const Field<T, M>&...) {
      return (std::size_t{0} + ... + min_encoded_size<M>());
    });
  } else if constexpr (Scalar<T>) {
    return sizeof(T::value);
  } else {
    static_assert(std::is_enum_v<T> || std::is_integral_v<T>,
                  "unsupported field type: base/describe.hpp lists the supported ones");
    return sizeof(T);
  }
}

template <class U>
U little_endian(U word) {
  if constexpr (std::endian::native == std::endian::big && sizeof(U) > 1) {
    U swapped = 0;
    for (std::size_t i = 0; i < sizeof(U); ++i) {
      swapped = static_cast<U>((swapped << 8) | ((word >> (8 * i)) & 0xff));
    }
    return swapped;
  } else {
    return word;
  }
}

}  // namespace detail

/// The encoded size of a struct without Bytes.
template <class T>
  requires(detail::has_fixed_size<T>())
inline constexpr std::size_t kEncodedSize = detail::min_encoded_size<T>();

/// Encodes `value` at `cursor` and returns the end. REQUIRES: encoded_size(value) writable bytes.
template <class T>
std::byte* store(std::byte* cursor, const T& value) {
  if constexpr (detail::kIsBytes<T>) {
    SNOWFLK_ASSERT(value.size() <= UINT32_MAX);
    cursor = store(cursor, static_cast<u32>(value.size()));
    if (!value.empty()) std::memcpy(cursor, value.data(), value.size());
    return cursor + value.size();
  } else if constexpr (Described<T>) {
    for_each_field(value,
                   [&](std::string_view, const auto& member) { cursor = store(cursor, member); });
    return cursor;
  } else if constexpr (Scalar<T>) {
    return store(cursor, value.value);
  } else if constexpr (std::is_same_v<T, bool>) {
    return store(cursor, value ? u8{1} : u8{0});
  } else if constexpr (std::is_enum_v<T>) {
    return store(cursor, static_cast<std::underlying_type_t<T>>(value));
  } else {
    const auto word = detail::little_endian(static_cast<std::make_unsigned_t<T>>(value));
    std::memcpy(cursor, &word, sizeof word);
    return cursor + sizeof word;
  }
}

/// Decodes the integer or scalar at `cursor`. REQUIRES: sizeof(T) readable bytes.
template <class T>
T loaded(const std::byte* cursor) {
  if constexpr (Scalar<T>) {
    return T{loaded<decltype(T::value)>(cursor)};
  } else {
    static_assert(std::is_integral_v<T> && !std::is_same_v<T, bool>);
    std::make_unsigned_t<T> word{};
    std::memcpy(&word, cursor, sizeof word);
    return static_cast<T>(detail::little_endian(word));
  }
}

/// The number of bytes that encode(value, …) appends.
template <class T>
constexpr std::size_t encoded_size(const T& value) {
  if constexpr (detail::has_fixed_size<T>()) {
    return detail::min_encoded_size<T>();
  } else if constexpr (detail::kIsBytes<T>) {
    return sizeof(u32) + value.size();
  } else {
    std::size_t size = 0;
    for_each_field(value,
                   [&](std::string_view, const auto& member) { size += encoded_size(member); });
    return size;
  }
}

/// Appends the encoded `value` to `out`. REQUIRES: each `Bytes` field is shorter than 4 GiB.
template <Described T>
void encode(const T& value, std::vector<std::byte>& out) {
  const std::size_t start_offset = out.size();
  out.resize(start_offset + encoded_size(value));
  const std::byte* end = store(out.data() + start_offset, value);
  SNOWFLK_ASSERT(end == out.data() + out.size());
}

/// Decodes values sequentially from a buffer that it does not own. Errors are sticky.
class Reader {
 public:
  explicit Reader(Bytes bytes) : rest_(bytes) {}

  /// Decodes into `value`, whose contents are unspecified on error. `Bytes` fields point into the
  /// input buffer.
  template <class T>
  void read(T& value) {
    if constexpr (detail::has_fixed_size<T>()) {
      const Bytes consumed = take(detail::min_encoded_size<T>());
      if (ok()) load(consumed.data(), value);
    } else if constexpr (detail::kIsBytes<T>) {
      u32 size = 0;
      read(size);
      value = take(size);
    } else {
      for_each_field(value, [&](std::string_view, auto& member) { read(member); });
    }
  }

  /// Consumes `size` bytes. If fewer remain, sets the error and returns an empty span.
  Bytes take(std::size_t size) {
    if (rest_.size() < size) fail(DecodeFault::too_short);
    if (!ok()) return {};
    const Bytes consumed = rest_.first(size);
    rest_ = rest_.subspan(size);
    return consumed;
  }

  [[nodiscard]] bool ok() const { return !failed_; }
  /// REQUIRES: !ok().
  [[nodiscard]] DecodeFault fault() const {
    SNOWFLK_ASSERT(failed_);
    return fault_;
  }
  [[nodiscard]] Bytes rest() const { return rest_; }

 private:
  template <class T>
  const std::byte* load(const std::byte* cursor, T& value) {
    if constexpr (Described<T>) {
      for_each_field(value, [&](std::string_view, auto& member) { cursor = load(cursor, member); });
      return cursor;
    } else if constexpr (std::is_same_v<T, bool>) {
      const u8 byte = std::to_integer<u8>(*cursor);
      if (byte > 1) fail(DecodeFault::bad_value);
      value = byte == 1;
      return cursor + 1;
    } else if constexpr (std::is_enum_v<T>) {
      std::underlying_type_t<T> number{};
      cursor = load(cursor, number);
      value = static_cast<T>(number);
      if constexpr (NamedEnum<T>) {
        if (!is_named(value)) fail(DecodeFault::bad_value);
      }
      return cursor;
    } else {
      value = loaded<T>(cursor);
      return cursor + sizeof value;
    }
  }

  void fail(DecodeFault fault) {
    if (ok()) fault_ = fault;
    failed_ = true;
  }

  Bytes rest_;
  DecodeFault fault_ = DecodeFault::too_short;
  bool failed_ = false;
};

/// Decodes a T from the front of `bytes` and advances past it. On error, `bytes` is unchanged.
template <Described T>
std::expected<T, DecodeFault> decode(Bytes& bytes) {
  Reader reader(bytes);
  T value{};
  reader.read(value);
  if (!reader.ok()) return std::unexpected(reader.fault());
  bytes = reader.rest();
  return value;
}

}  // namespace snowflk::trace
