// Canonical binary serialization: equal values encode to the same bytes on every machine.
//
//   number, bool, enum, time   little-endian, in their own size
//   text, container            u32 count, then the elements; those of hash tables are sorted
//   optional                   u8 (0 or 1), then the value if there is one
//   variant                    u8 index, then the value
//   struct                     its fields in order; a nested struct is prefixed by its u32 size
//
// If the input lacks trailing fields of a struct, they keep their current values. A struct can
// therefore gain fields at its end and still read old data.
//
// Snapshots order each struct's fields by name (FieldOrder::by_name), so reordering fields does not
// invalidate them.
//
// Decoding accepts untrusted bytes. An Encoder or Decoder must not be shared between threads.
#pragma once

#include <algorithm>
#include <bit>
#include <cstring>
#include <limits>
#include <string>
#include <string_view>

#include "snowflk/kinds.hpp"

namespace snowflk {

/// Whether fields are encoded in declaration order (`by_place`) or sorted by name.
enum class FieldOrder : std::uint8_t { by_place, by_name };

namespace detail {

/// A set or map with composite keys, whose sort order may change if their fields are reordered.
template <class T>
concept OrderedByParts =
    Unique<T> && !std::is_scalar_v<typename T::key_type> && !Text<typename T::key_type>;

template <class T, class Visit>
void visit_fields_in(FieldOrder order, T& value, const Visit& visit) {
  if (order == FieldOrder::by_name) return visit_fields_by_name(value, visit);
  visit_fields(value, [&](std::string_view, auto& field) { visit(field); });
}

}  // namespace detail

/// Appends values to a string.
class Encoder {
 public:
  explicit Encoder(std::string& out, FieldOrder order = FieldOrder::by_place)
      : out_(out), order_(order) {}

  template <class T>
  void add(const T& value) {
    if constexpr (std::is_enum_v<T>) {
      number(static_cast<std::underlying_type_t<T>>(value));
    } else if constexpr (std::is_arithmetic_v<T>) {
      number(value);
    } else if constexpr (Text<T>) {
      size(value.size());
      out_ += value;
    } else if constexpr (Span<T>) {
      number(value.count());
    } else if constexpr (Moment<T>) {
      number(value.time_since_epoch().count());
    } else if constexpr (Maybe<T>) {
      number(static_cast<std::uint8_t>(value.has_value()));
      if (value) add(*value);
    } else if constexpr (OneOf<T>) {
      number(static_cast<std::uint8_t>(value.index()));
      std::visit([&](const auto& held) { add(held); }, value);
    } else if constexpr (Row<T>) {
      add_row(value);
    } else if constexpr (Several<T>) {
      std::apply([&](const auto&... parts) { (add(parts), ...); }, value);
    } else {
      const std::size_t begin = out_.size();
      size(0);
      add_fields(value);
      const auto bytes = static_cast<std::uint32_t>(out_.size() - begin - sizeof(std::uint32_t));
      store(out_.data() + begin, bytes);
    }
  }
  template <class T>
  void add_fields(const T& value) {
    static_assert(detail::check_fields<T>());
    detail::visit_fields_in(order_, value, [&](const auto& field) { add(field); });
  }

 private:
  template <class Number>
  static void store(char* at, Number number) {
    std::memcpy(at, &number, sizeof number);
    if constexpr (std::endian::native == std::endian::big) std::reverse(at, at + sizeof number);
  }
  template <class Number>
  void number(Number number) {
    // Normalize -0.0, so that equal values encode identically. Snapshots keep the sign, because
    // apply() can observe it.
    if constexpr (std::is_floating_point_v<Number>) {
      if (number == 0 && order_ == FieldOrder::by_place) number = 0;
    }
    char bytes[sizeof number];
    store(bytes, number);
    // An x86 long double uses 10 bytes. Zero the uninitialized padding.
    if constexpr (std::is_floating_point_v<Number> && std::numeric_limits<Number>::digits == 64) {
      std::fill(bytes + 10, bytes + sizeof number, '\0');
    }
    out_.append(bytes, sizeof number);
  }
  void size(std::size_t count) { number(static_cast<std::uint32_t>(count)); }
  template <class T>
  void add_row(const T& value) {
    if constexpr (Growing<T>) size(value.size());
    if constexpr (Hashed<T> || detail::OrderedByParts<T>) {
      if (Hashed<T> || order_ == FieldOrder::by_name) return add_sorted(value);
    }
    for (auto&& element : value) add<typename T::value_type>(element);
  }
  template <class T>
  void add_sorted(const T& value) {
    std::vector<std::string> elements;
    for (const auto& element : value) Encoder{elements.emplace_back(), order_}.add(element);
    std::sort(elements.begin(), elements.end());
    for (const std::string& element : elements) out_ += element;
  }

  std::string& out_;
  FieldOrder order_;
};

template <HasFields T>
std::size_t size_of_fields(const T& value);

namespace detail {

/// How many bytes Encoder::add() appends.
template <class T>
std::size_t added_size(const T& value) {
  constexpr std::size_t kCount = sizeof(std::uint32_t);
  if constexpr (std::is_enum_v<T> || std::is_arithmetic_v<T>) {
    return sizeof value;
  } else if constexpr (Text<T>) {
    return kCount + value.size();
  } else if constexpr (Span<T> || Moment<T>) {
    return sizeof(typename T::rep);
  } else if constexpr (Maybe<T>) {
    return 1 + (value ? added_size(*value) : 0);
  } else if constexpr (OneOf<T>) {
    return 1 + std::visit([](const auto& held) { return added_size(held); }, value);
  } else if constexpr (Row<T>) {
    using Value = typename T::value_type;
    std::size_t size = Growing<T> ? kCount : 0;
    if constexpr (std::is_scalar_v<Value>) {
      size += value.size() * sizeof(Value);
    } else {
      for (const Value& element : value) size += added_size(element);
    }
    return size;
  } else if constexpr (Several<T>) {
    return std::apply(
        [](const auto&... parts) { return (added_size(parts) + ... + std::size_t{0}); }, value);
  } else {
    return kCount + snowflk::size_of_fields(value);
  }
}

}  // namespace detail

/// The size of encode(value), computed without encoding.
template <HasFields T>
std::size_t size_of_fields(const T& value) {
  std::size_t size = 0;
  visit_fields(value, [&](std::string_view, const auto& f) { size += detail::added_size(f); });
  return size;
}

/// Decodes values in sequence. After the first error, ok() is false and nothing more is consumed.
class Decoder {
 public:
  explicit Decoder(std::string_view rest, FieldOrder order = FieldOrder::by_place)
      : rest_(rest), order_(order) {}

  template <class T>
  void take(T& value) {
    if constexpr (std::is_enum_v<T>) {
      value = static_cast<T>(number<std::underlying_type_t<T>>());
    } else if constexpr (std::is_same_v<T, bool>) {
      const auto byte = number<std::uint8_t>();
      ok_ = ok_ && byte <= 1;
      value = byte == 1;
    } else if constexpr (std::is_arithmetic_v<T>) {
      value = number<T>();
    } else if constexpr (Text<T>) {
      value = bytes(number<std::uint32_t>());
    } else if constexpr (Span<T>) {
      value = T{number<typename T::rep>()};
    } else if constexpr (Moment<T>) {
      value = T{typename T::duration{number<typename T::duration::rep>()}};
    } else if constexpr (Maybe<T>) {
      const auto has = number<std::uint8_t>();
      ok_ = ok_ && has <= 1;
      value.reset();
      if (ok_ && has == 1) take(value.emplace());
    } else if constexpr (OneOf<T>) {
      take_one_of(value, number<std::uint8_t>());
    } else if constexpr (Row<T>) {
      take_row(value);
    } else if constexpr (Several<T>) {
      std::apply([&](auto&... parts) { (take(parts), ...); }, value);
    } else {
      Decoder inner{bytes(number<std::uint32_t>()), order_};
      inner.depth_ = depth_ + 1;
      ok_ = ok_ && depth_ < kDepthMax && inner.take_fields(value);
    }
  }
  /// Decodes the fields of a struct. Returns false if they are malformed or bytes are left over.
  template <class T>
  bool take_fields(T& value) {
    static_assert(detail::check_fields<T>());
    detail::visit_fields_in(order_, value, [&](auto& field) {
      if (ok_ && !rest_.empty()) take(field);
    });
    return ok_ && rest_.empty();
  }
  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }

 private:
  static constexpr int kDepthMax = 100;  // nesting limit for structs

  std::string_view bytes(std::size_t size) {
    ok_ = ok_ && size <= rest_.size();
    if (!ok_) return {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  template <class Number>
  Number number() {
    const std::string_view taken = bytes(sizeof(Number));
    Number number{};
    if (!ok_) return number;
    std::memcpy(&number, &taken[0], sizeof number);
    if constexpr (std::endian::native == std::endian::big && sizeof number > 1) {
      char* at = reinterpret_cast<char*>(&number);
      std::reverse(at, at + sizeof number);
    }
    return number;
  }
  template <class... Ts>
  void take_one_of(std::variant<Ts...>& value, std::size_t index) {
    ok_ = ok_ && index < sizeof...(Ts);
    const auto take_if = [&]<std::size_t own>() {
      if (ok_ && own == index) take(value.template emplace<own>());
    };
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      (take_if.template operator()<at>(), ...);
    }(std::index_sequence_for<Ts...>{});
  }
  template <class T>
  void take_row(T& value) {
    if constexpr (Growing<T>) {
      const auto count = number<std::uint32_t>();
      ok_ = ok_ && count <= rest_.size();  // Each element has at least a byte.
      value.clear();
      for (std::uint32_t i = 0; ok_ && i < count; ++i) {
        detail::Element<T> element{};
        take(element);
        detail::add_element(value, std::move(element));
      }
      ok_ = ok_ && value.size() == count;  // Reject duplicate keys.
    } else {
      for (auto& element : value) take(element);
    }
  }

  std::string_view rest_;
  FieldOrder order_;
  int depth_ = 0;
  bool ok_ = true;
};

/// Serializes the fields of a struct.
template <HasFields T>
std::string encode(const T& value) {
  std::string out;
  Encoder{out}.add_fields(value);
  return out;
}
/// The inverse of encode(). Returns false if `bytes` is malformed, in which case `value` may be
/// partly overwritten.
template <HasFields T>
[[nodiscard]] bool decode(std::string_view bytes, T& value) {
  return Decoder{bytes}.take_fields(value);
}

}  // namespace snowflk
