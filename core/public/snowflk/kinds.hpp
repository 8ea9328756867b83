// Concepts for the types that snowflk can serialize, print and randomly generate: numbers, bool,
// enums, std::string, durations, time points, std::optional, std::variant, pairs, tuples, arrays,
// containers, and structs of these (fields.hpp).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ratio>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

#include "snowflk/fields.hpp"

namespace snowflk {

/// An integer type other than bool.
template <class T>
concept Whole = std::is_integral_v<T> && !std::is_same_v<T, bool>;
template <class T>
concept Text = std::is_same_v<T, std::string>;
/// A std::chrono::duration.
template <class T>
concept Span = requires {
  typename T::rep;
  typename T::period;
  requires std::is_same_v<T, std::chrono::duration<typename T::rep, typename T::period>>;
};
/// A time point of std::chrono::system_clock.
template <class T>
concept Moment = requires {
  typename T::clock;
  requires std::is_same_v<typename T::clock, std::chrono::system_clock>;
};
/// A type like std::optional.
template <class T>
concept Maybe = requires(T t) {
  t.has_value();
  t.reset();
  typename T::value_type;
};
namespace detail {
template <class T>
inline constexpr bool kIsVariant = false;
template <class... Ts>
inline constexpr bool kIsVariant<std::variant<Ts...>> = true;
}  // namespace detail
/// A std::variant.
template <class T>
concept OneOf = detail::kIsVariant<T>;
/// A container or std::array, other than std::string.
template <class T>
concept Row = !Text<T> && requires(const T& t) {
  typename T::value_type;
  t.begin();
  t.end();
  t.size();
};
/// A container whose size can change.
template <class T>
concept Growing = Row<T> && requires(T t) { t.clear(); };
/// A map.
template <class T>
concept Keyed = Growing<T> && requires { typename T::mapped_type; };
template <class T>
concept KeyedByText = Keyed<T> && requires { requires Text<typename T::key_type>; };
/// An unordered container: equal contents may be iterated in different orders.
template <class T>
concept Hashed = Growing<T> && requires { typename T::hasher; };
/// A set or map with unique keys.
template <class T>
concept Unique = Growing<T> && requires { typename T::insert_return_type; };
/// A pair or a tuple.
template <class T>
concept Several = !Row<T> && requires { std::tuple_size<T>::value; };

namespace detail {

template <class T>
struct Loose {
  using type = T;
};
template <class First, class Second>
struct Loose<std::pair<const First, Second>> {
  using type = std::pair<First, Second>;
};
/// A container's element type, with const removed from the key of a map.
template <Row T>
using Element = typename Loose<typename T::value_type>::type;

/// Adds an element with push_back() if the container has it, otherwise with insert().
template <Growing T>
void add_element(T& row, Element<T>&& element) {
  if constexpr (requires { row.push_back(std::move(element)); }) {
    row.push_back(std::move(element));
  } else {
    row.insert(row.end(), std::move(element));
  }
}

template <class T>
consteval bool is_described();

template <class... Ts>
consteval bool are_described(const std::variant<Ts...>*) {
  return (is_described<Ts>() && ...);
}
template <class T, std::size_t... at>
consteval bool are_described(std::index_sequence<at...>) {
  return (is_described<std::remove_const_t<std::tuple_element_t<at, T>>>() && ...);
}

/// Whether `T` is supported. Recurses into containers; struct fields are checked when encoded.
template <class T>
consteval bool is_described() {
  if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T> || Text<T> || Span<T> || Moment<T>) {
    return true;
  } else if constexpr (Maybe<T>) {
    return is_described<typename T::value_type>();
  } else if constexpr (OneOf<T>) {
    return are_described(static_cast<const T*>(nullptr));
  } else if constexpr (Row<T>) {
    return (Growing<T> || requires { std::tuple_size<T>::value; }) && is_described<Element<T>>();
  } else if constexpr (Several<T>) {
    return are_described<T>(std::make_index_sequence<std::tuple_size_v<T>>{});
  } else {
    return HasFields<T>;
  }
}

template <std::size_t size>
struct Name {
  char text[size + 1] = {};
};
template <class Owner, std::size_t at>
consteval auto name_of_field() {
  constexpr std::string_view kName = field_name<Owner, at>();
  Name<kName.size()> copy;
  for (std::size_t i = 0; i < kName.size(); ++i) copy.text[i] = kName[i];
  return copy;
}

/// The template arguments make the compiler's error name the struct, the field and its type.
template <class Struct, auto field, class Type>
consteval bool field_has_a_known_type() {
  static_assert(is_described<Type>(),
                "snowflk cannot store this field: use numbers, text, standard containers, or "
                "structs of these; or let the class list its fields (snowflk/fields.hpp)");
  return true;
}

template <class T>
consteval bool check_fields() {
  static_assert(HasFields<T>,
                "snowflk needs a struct without base classes and constructors, or a class that "
                "lists its fields (snowflk/fields.hpp)");
  return []<std::size_t... at>(std::index_sequence<at...>) {
    return (field_has_a_known_type<T, name_of_field<T, at>(), FieldType<T, at>>() && ...);
  }(std::make_index_sequence<field_count<T>()>{});
}

}  // namespace detail
}  // namespace snowflk
