// Compile-time reflection: the names and values of a struct's fields, without macros.
//
//   struct Add { std::int64_t by = 0; std::string note; };
//   snowflk::visit_fields(add, [](std::string_view name, auto& field) { ... });  // "by", "note"
//
// This works automatically for aggregates with no base class and at most 24 fields. A class with
// constructors or private members must list its fields:
//
//   class Account {
//    public:
//     static constexpr auto fields() { return std::tuple{snowflk::Member{"cents",
//     &Account::cents_}}; }
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "snowflk/compiler.hpp"

namespace snowflk {

/// A field of a class that lists its fields.
template <class Owner, class T>
struct Member {
  std::string_view name;
  T Owner::* pointer;
};
template <class Owner, class T>
Member(const char*, T Owner::*) -> Member<Owner, T>;

template <class T>
concept ListsFields = requires { std::tuple_size<decltype(T::fields())>::value; };

namespace detail {

/// Returns the last identifier in `text`, which is a __PRETTY_FUNCTION__ string.
consteval std::string_view last_name(std::string_view text) {
  std::size_t end = text.size();
  const auto is_letter = [](char c) {
    return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  while (end > 0 && !is_letter(text[end - 1])) --end;
  std::size_t begin = end;
  while (begin > 0 && is_letter(text[begin - 1])) --begin;
  return text.substr(begin, end - begin);
}

/// Counts an aggregate's fields by finding the longest initializer list that it accepts.
template <class T>  // NOLINTNEXTLINE(readability-function-size): one branch per field count.
consteval std::size_t count_fields() {
  static_assert(
      !requires {
        T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {},
          {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
      }, "snowflk supports structs with at most 24 fields: move some into a nested struct");
  if constexpr (requires {
                  T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                    {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                }) {
    return 24;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                           {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 23;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                           {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 22;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                           {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 21;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                           {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 20;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {},
                           {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 19;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 18;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 17;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 16;
  } else if constexpr (requires {
                         T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}};
                       }) {
    return 15;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 14;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 13;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 12;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 11;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 10;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 9;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}, {}}; }) {
    return 8;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}, {}}; }) {
    return 7;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}, {}}; }) {
    return 6;
  } else if constexpr (requires { T{{}, {}, {}, {}, {}}; }) {
    return 5;
  } else if constexpr (requires { T{{}, {}, {}, {}}; }) {
    return 4;
  } else if constexpr (requires { T{{}, {}, {}}; }) {
    return 3;
  } else if constexpr (requires { T{{}, {}}; }) {
    return 2;
  } else if constexpr (requires { T{{}}; }) {
    return 1;
  } else {
    return 0;
  }
}

/// Calls visit(field...) with all fields of an aggregate.
template <class T, class Visit>  // NOLINTNEXTLINE(readability-function-size)
constexpr decltype(auto) take_apart(T& value, Visit&& visit) {
  constexpr std::size_t kCount = count_fields<std::remove_const_t<T>>();
  if constexpr (kCount == 0) {
    return visit();
  } else if constexpr (kCount == 1) {
    auto& [m1] = value;
    return visit(m1);
  } else if constexpr (kCount == 2) {
    auto& [m1, m2] = value;
    return visit(m1, m2);
  } else if constexpr (kCount == 3) {
    auto& [m1, m2, m3] = value;
    return visit(m1, m2, m3);
  } else if constexpr (kCount == 4) {
    auto& [m1, m2, m3, m4] = value;
    return visit(m1, m2, m3, m4);
  } else if constexpr (kCount == 5) {
    auto& [m1, m2, m3, m4, m5] = value;
    return visit(m1, m2, m3, m4, m5);
  } else if constexpr (kCount == 6) {
    auto& [m1, m2, m3, m4, m5, m6] = value;
    return visit(m1, m2, m3, m4, m5, m6);
  } else if constexpr (kCount == 7) {
    auto& [m1, m2, m3, m4, m5, m6, m7] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7);
  } else if constexpr (kCount == 8) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8);
  } else if constexpr (kCount == 9) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9);
  } else if constexpr (kCount == 10) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10);
  } else if constexpr (kCount == 11) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11);
  } else if constexpr (kCount == 12) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12);
  } else if constexpr (kCount == 13) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13);
  } else if constexpr (kCount == 14) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14);
  } else if constexpr (kCount == 15) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15);
  } else if constexpr (kCount == 16) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16);
  } else if constexpr (kCount == 17) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17);
  } else if constexpr (kCount == 18) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18);
  } else if constexpr (kCount == 19) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19] =
        value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19);
  } else if constexpr (kCount == 20) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
           m20] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19, m20);
  } else if constexpr (kCount == 21) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
           m20, m21] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19, m20, m21);
  } else if constexpr (kCount == 22) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
           m20, m21, m22] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19, m20, m21, m22);
  } else if constexpr (kCount == 23) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
           m20, m21, m22, m23] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19, m20, m21, m22, m23);
  } else if constexpr (kCount == 24) {
    auto& [m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
           m20, m21, m22, m23, m24] = value;
    return visit(m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18,
                 m19, m20, m21, m22, m23, m24);
  }
}

template <class T>
struct Shell {
  T value;
};
// A placeholder object that is never defined, because only its members' addresses are used.
#ifdef __clang__
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wundefined-var-template"
#pragma clang diagnostic ignored "-Wundefined-internal"
#endif
template <class T>
extern const Shell<T> kImagined;

template <class T, std::size_t at>
consteval auto address_of_field() {
  return take_apart(kImagined<T>.value,
                    [](const auto&... fields) { return std::get<at>(std::tuple{&fields...}); });
}
#ifdef __clang__
#pragma clang diagnostic pop
#endif

// These return const char*: with a class return type, g++ would append that type's name to
// __PRETTY_FUNCTION__.
template <auto value>
consteval const char* pretty_value() {
  return __PRETTY_FUNCTION__;
}
template <class T>
consteval const char* pretty_type() {
  return __PRETTY_FUNCTION__;
}

}  // namespace detail

namespace detail {
/// Implicitly converts to any base class of `T`, and to nothing else.
template <class T>
struct AnyBaseOf {
  template <class Base>
    requires(std::is_base_of_v<Base, T> && !std::is_same_v<Base, T>)
  operator Base() const;  // NOLINT(google-explicit-constructor)
};
/// Detects a base class: if an aggregate has one, the first initializer initializes it.
template <class T>
concept HasBase = requires { T{AnyBaseOf<T>{}}; };
}  // namespace detail

/// An aggregate whose fields can be reflected with structured bindings.
template <class T>
concept TakenApart = std::is_aggregate_v<T> && !std::is_array_v<T> && !ListsFields<T> &&
                     !requires { std::tuple_size<T>::value; } && !detail::HasBase<T>;

template <class T>
concept HasFields = ListsFields<T> || TakenApart<T>;

template <HasFields T>
consteval std::size_t field_count() {
  if constexpr (ListsFields<T>) {
    return std::tuple_size_v<decltype(T::fields())>;
  } else {
    return detail::count_fields<T>();
  }
}

/// The name of a field, as it is written in the struct.
template <HasFields T, std::size_t at>
consteval std::string_view field_name() {
  if constexpr (ListsFields<T>) {
    return std::get<at>(T::fields()).name;
  } else {
    return detail::last_name(detail::pretty_value<detail::address_of_field<T, at>()>());
  }
}

namespace detail {
template <class T, std::size_t at>
consteval auto type_of_field() {
  if constexpr (ListsFields<T>) {
    using Pointer = decltype(std::get<at>(T::fields()).pointer);
    return std::type_identity<std::remove_cvref_t<decltype(std::declval<T&>().*Pointer{})>>{};
  } else {
    using Pointer = decltype(address_of_field<T, at>());
    return std::type_identity<std::remove_cv_t<std::remove_pointer_t<Pointer>>>{};
  }
}
}  // namespace detail
template <HasFields T, std::size_t at>
using FieldType = typename decltype(detail::type_of_field<T, at>())::type;

/// Calls visit(name, field) for each field, in declaration order.
template <class T, class Visit>
  requires HasFields<std::remove_const_t<T>>
constexpr void visit_fields(T& value, Visit&& visit) {
  using Owner = std::remove_const_t<T>;
  if constexpr (ListsFields<Owner>) {
    std::apply([&](const auto&... member) { (visit(member.name, value.*member.pointer), ...); },
               Owner::fields());
  } else {
    detail::take_apart(value, [&](auto&... fields) {
      [&]<std::size_t... at>(std::index_sequence<at...>) {
        (visit(field_name<Owner, at>(), fields), ...);
      }(std::index_sequence_for<decltype(fields)...>{});
    });
  }
}

namespace detail {
// Works around g++ 12, which rejects a pack expansion of field_name() calls in an initializer list.
template <class T, std::size_t at>
inline constexpr std::string_view kFieldName = field_name<T, at>();

template <class T, std::size_t... at>
constexpr auto places_by_name(std::index_sequence<at...>) {
  const std::array<std::string_view, sizeof...(at)> names{kFieldName<T, at>...};
  std::array<std::size_t, sizeof...(at)> places{at...};
  std::sort(places.begin(), places.end(), [&](std::size_t a, std::size_t b) {
    return std::tie(names[a], a) < std::tie(names[b], b);
  });
  return places;
}
/// The field indexes, sorted by field name.
template <class T>
inline constexpr auto kPlacesByName =
    places_by_name<T>(std::make_index_sequence<field_count<T>()>{});
}  // namespace detail

/// Calls visit(field) for each field, in the order of their names.
template <class T, class Visit>
  requires HasFields<std::remove_const_t<T>>
constexpr void visit_fields_by_name(T& value, Visit&& visit) {
  using Owner = std::remove_const_t<T>;
  const auto in_order = [&](auto&... fields) {
    [[maybe_unused]] const auto all = std::tie(fields...);
    [&]<std::size_t... rank>(std::index_sequence<rank...>) {
      (visit(std::get<detail::kPlacesByName<Owner>[rank]>(all)), ...);
    }(std::index_sequence_for<decltype(fields)...>{});
  };
  if constexpr (ListsFields<Owner>) {
    std::apply([&](const auto&... member) { in_order(value.*member.pointer...); }, Owner::fields());
  } else {
    detail::take_apart(value, in_order);
  }
}

/// The name of a type without its namespaces and template arguments: "Add".
template <class T>
consteval std::string_view type_name() {
  std::string_view text = detail::pretty_type<T>();
  text.remove_prefix(text.find("T = ") + 4);
  std::size_t begin = 0;  // start of the last name component outside angle brackets
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (depth == 0 && (c == ';' || c == ']')) text = text.substr(0, at);
    if (depth == 0 && c == ':') begin = at + 1;
    if (c == '<') depth += 1;
    if (c == '>') depth -= 1;
  }
  text.remove_prefix(begin);
  return text.substr(0, text.find('<'));
}

/// The name of an enumerator, or empty if no enumerator has this value.
template <auto value>
consteval std::string_view enumerator_name() {
  const std::string_view text = detail::last_name(detail::pretty_value<value>());
  const char first = text.empty() ? '0' : text[0];
  return first >= '0' && first <= '9' ? std::string_view{} : text;
}

}  // namespace snowflk
