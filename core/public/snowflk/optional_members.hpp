// Detects the optional members of a user's class. A member that is declared wrongly must not be
// mistaken for an absent one, or a test would pass without ever calling it.
#pragma once

#include <stdexcept>
#include <type_traits>
#include <variant>

namespace snowflk::detail {

/// The names that SNOWFLK_DECLARES can look for.
struct OptionalMembers {
  int check, draw, has_cas, on_written, survives;
};
/// A name of OptionalMembers is ambiguous here if `T` has it too, whatever its access or signature.
template <class T>
struct WithOptionalMembers : std::conditional_t<std::is_final_v<T>, std::monostate, T>,
                             OptionalMembers {};

/// Whether `T` has any member of this name. In a final class, only a public one without overloads.
#define SNOWFLK_DECLARES(T, name) \
  (requires { &T::name; } || !requires { &::snowflk::detail::WithOptionalMembers<T>::name; })

/// Like SNOWFLK_DECLARES, but public data members, enumerators and types do not count.
#define SNOWFLK_DECLARES_FUNCTION(T, name)                            \
  (                                                                   \
      SNOWFLK_DECLARES(T, name) && !requires { typename T::name; } && \
      !requires { requires std::is_object_v<decltype(T::name)>; })

/// Calls a property, and throws if it returns false.
template <class Property>
void enforce(const Property& property) {
  using Result = std::remove_cvref_t<decltype(property())>;
  // Other types are ambiguous: an int or a std::optional may hold a success or an error.
  static_assert(std::is_void_v<Result> || std::is_same_v<Result, bool>,
                "a property or check() must return void or bool; to report a message, throw it");
  if constexpr (std::is_same_v<Result, bool>) {
    if (!property()) throw std::logic_error{"it returned false"};
  } else {
    property();
  }
}

template <class T>
concept Checks = requires(T& object) { object.check(); };

/// Calls the check() of a Raft or a store, if it has one.
template <class Node>
void check_node(const Node& node) {
  static_assert(Checks<const Node> || !Checks<Node>, "a node's check() must be const");
  if constexpr (Checks<const Node>) enforce([&] { return node.check(); });
}

}  // namespace snowflk::detail
