// Compile-time reflection. A "described" struct lists its fields once, and the binary codec, text
// printer, JSON writer and digest (core/trace) are all driven by that list.
//
//   struct VoteGranted {
//     static constexpr std::string_view kName = "vote_granted";
//     Term term;
//     NodeId candidate;
//     SNOWFLK_FIELDS(VoteGranted, term, candidate);
//   };
//
// A field is a bool, an unsigned or signed integer, an enum (with `name_of`), a scalar type
// (base/types.hpp), Bytes (borrowed), or a described struct. A struct whose fields have other names
// than its members, or a help text, writes fields() by hand.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>

namespace snowflk {

template <class Struct, class Member>
struct Field {
  std::string_view name;
  Member Struct::* member;
  std::string_view help = {};  // help text for an option, without the final full stop
};
template <class Struct, class Member>
Field(const char*, Member Struct::*) -> Field<Struct, Member>;
template <class Struct, class Member>
Field(const char*, Member Struct::*, const char*) -> Field<Struct, Member>;

/// The return value of fields(). A closure, because std::tuple adds seconds to each compilation.
template <class... Fields>
constexpr auto field_list(Fields... fields) {
  return [fields...](auto&& fields_consumer) { return fields_consumer(fields...); };
}

/// Calls `fields_consumer` once, with every Field of `T` as an argument, and returns its result.
template <class T, class Use>
constexpr auto apply_to_fields(Use&& fields_consumer) {
  constexpr auto kFields = T::fields();
  return kFields(fields_consumer);
}

template <class T>
inline constexpr std::size_t kFieldCount =
    apply_to_fields<T>([](const auto&... field) { return sizeof...(field); });

template <class T>
concept Described = requires {
  { T::kName } -> std::convertible_to<std::string_view>;
  T::fields();
};

template <class T>
concept Scalar = requires(T t) {
  requires T::kScalar;
  requires std::integral<decltype(t.value)>;
};

/// An enum for which argument-dependent lookup finds `std::string_view name_of(Enum)`.
template <class T>
concept NamedEnum = std::is_enum_v<T> && requires(T t) {
  { name_of(t) } -> std::convertible_to<std::string_view>;
};

namespace detail {

/// Which of the 256 values of a one-byte enum have a name.
template <NamedEnum T>
  requires(sizeof(T) == 1)
inline constexpr auto kIsNamed = [] {
  std::array<bool, 256> named{};
  for (std::size_t number = 0; number < named.size(); ++number) {
    named[number] = name_of(static_cast<T>(number)) != "?";
  }
  return named;
}();

}  // namespace detail

/// Whether `value` is a declared enumerator. Used to validate decoded input.
template <NamedEnum T>
constexpr bool is_named(T value) {
  if constexpr (sizeof(T) == 1) {
    return detail::kIsNamed<T>[static_cast<unsigned char>(value)];
  } else {
    return name_of(value) != "?";
  }
}

/// Calls visit(name, member) for each field, in the order of the list.
template <class T, class Visit>
  requires Described<std::remove_cvref_t<T>>
constexpr void for_each_field(T& value, Visit&& visit) {
  apply_to_fields<std::remove_cvref_t<T>>(
      [&](const auto&... field) { (visit(field.name, value.*field.member), ...); });
}

/// Combines lambdas into one overload set, for std::visit.
template <class... Fs>
struct Overloaded : Fs... {
  using Fs::operator()...;
};
template <class... Fs>
Overloaded(Fs...) -> Overloaded<Fs...>;

}  // namespace snowflk

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are identifiers, not expressions.

/// Defines `Struct::fields()` from a list of member names.
#define SNOWFLK_FIELDS(Struct, ...)                                        \
  static constexpr auto fields() {                                         \
    return ::snowflk::field_list(SNOWFLK_FIELD_LIST(Struct, __VA_ARGS__)); \
  }                                                                        \
  static_assert(true)

/// Defines name_of() for `Enum`. Omitting an enumerator is a compile error.
#define SNOWFLK_NAMES(Enum, ...)                                     \
  constexpr std::string_view name_of(Enum named) {                   \
    switch (named) { SNOWFLK_EACH(SNOWFLK_CASE, Enum, __VA_ARGS__) } \
    return "?";                                                      \
  }                                                                  \
  static_assert(true)

/// Declares an enum of one byte, with its name_of().
#define SNOWFLK_ENUM(Enum, ...)                   \
  enum class Enum : std::uint8_t { __VA_ARGS__ }; \
  SNOWFLK_NAMES(Enum, __VA_ARGS__)

#define SNOWFLK_FIELD_LIST(Struct, first, ...) \
  ::snowflk::Field{#first, &Struct::first} SNOWFLK_EACH(SNOWFLK_FIELD, Struct, __VA_ARGS__)
#define SNOWFLK_FIELD(Struct, member) \
  , ::snowflk::Field { #member, &Struct::member }
#define SNOWFLK_CASE(Enum, name) \
  case Enum::name: return #name;

// Expands to make(Type, name) for each name. Each preprocessor rescan handles one more name, up to
// about twenty.
#define SNOWFLK_EACH(make, Type, ...) \
  __VA_OPT__(SNOWFLK_SCAN_16(SNOWFLK_NEXT(make, Type, __VA_ARGS__)))
#define SNOWFLK_NEXT(make, Type, name, ...) \
  make(Type, name) __VA_OPT__(SNOWFLK_DEFER_NEXT SNOWFLK_EMPTY_PARENS(make, Type, __VA_ARGS__))
#define SNOWFLK_DEFER_NEXT() SNOWFLK_NEXT
#define SNOWFLK_EMPTY_PARENS ()
#define SNOWFLK_SCAN_16(...) \
  SNOWFLK_SCAN_4(SNOWFLK_SCAN_4(SNOWFLK_SCAN_4(SNOWFLK_SCAN_4(__VA_ARGS__))))
#define SNOWFLK_SCAN_4(...) SNOWFLK_SCAN(SNOWFLK_SCAN(SNOWFLK_SCAN(SNOWFLK_SCAN(__VA_ARGS__))))
#define SNOWFLK_SCAN(...) __VA_ARGS__

// NOLINTEND(bugprone-macro-parentheses)
