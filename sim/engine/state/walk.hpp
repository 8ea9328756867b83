// Traverses every field of a value with a `Visitor`, to hash, dump or measure a simulation's state.
//
// A class is traversed through its SNOWFLK_STATE list (core/base/state.hpp), a struct through its
// SNOWFLK_FIELDS list, and a container through its elements. Equal states produce identical
// traversals: nothing visited depends on addresses, capacities or padding.
#pragma once

#include <algorithm>
#include <array>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "sim/base/time/schedule.hpp"
#include "sim/engine/state/visitor.hpp"

namespace snowflk::sim::state {

/// A member as its class's SNOWFLK_STATE lists it.
struct ListedMember {
  std::string_view name;  // without the trailing underscore
  bool is_state = true;
};

/// Parses a stringified member list, such as "SNOWFLK_NOT_STATE(options_), log_".
template <std::size_t kCount>
consteval std::array<ListedMember, kCount> parse_member_list(std::string_view list) {
  std::array<ListedMember, kCount> members;
  bool is_state = true;
  for (ListedMember& member : members) {
    const std::size_t open = list.find_first_of("(,");
    if (open != list.npos && list[open] == '(') {
      is_state = false;
      list.remove_prefix(open + 1);
    }
    const std::size_t end = std::min(list.find_first_of("),"), list.size());
    member = {.name = list.substr(0, end), .is_state = is_state};
    if (member.name.ends_with('_')) member.name.remove_suffix(1);
    if (end < list.size() && list[end] == ')') is_state = true;
    list.remove_prefix(std::min(list.find_first_not_of("), ", end), list.size()));
  }
  return members;
}

}  // namespace snowflk::sim::state

namespace snowflk {

namespace machine {
class MachineHolder;
}

struct StateAccess {
  template <class T>
  static constexpr bool kHasMemberList = requires { T::kMembers; };

  /// Calls visit(member...) with all members of `value`.
  template <class T, class Visit>
  static void visit(const T& value, Visit&& visit) {
    T::bind_members(value);  // Fails to compile if the list omits a member.
    value.visit_members(visit);
  }
  template <class T, std::size_t kCount>
  static constexpr auto kList = sim::state::parse_member_list<kCount>(T::kMembers);
};

}  // namespace snowflk

namespace snowflk::sim::state {

template <class T>
void walk(Visitor& visitor, const T& value);

template <bool kIsState = true, class T>
void walk_member(Visitor& visitor, std::string_view name, const T& member) {
  if constexpr (kIsState) {
    visitor.enter(name);
    walk(visitor, member);
    visitor.leave();
  }
}

template <class T>
void walk_members(Visitor& visitor, const T& value) {
  StateAccess::visit(value, [&]<class... Members>(const Members&... members) {
    static constexpr const auto& kList = StateAccess::kList<T, sizeof...(Members)>;
    [&]<std::size_t... kAt>(std::index_sequence<kAt...>) {
      (walk_member<kList[kAt].is_state>(visitor, kList[kAt].name, members), ...);
    }(std::index_sequence_for<Members...>{});
  });
}

template <class Container>
void walk_elements(Visitor& visitor, const Container& container) {
  walk_member(visitor, "size", u64{container.size()});
  for (std::size_t at = 0; at < container.size(); ++at) {
    visitor.enter(at);
    if constexpr (std::is_same_v<Container, std::vector<bool>>) {
      const bool bit = container[at];  // libc++ returns a proxy.
      walk(visitor, bit);
    } else {
      walk(visitor, container[at]);
    }
    visitor.leave();
  }
}

/// Visits a presence flag, and then the value if there is one.
template <class T>
void walk_nullable(Visitor& visitor, const T* contents) {
  visitor.value(contents != nullptr);
  if (contents != nullptr) walk(visitor, *contents);
}

// Overloads for containers and wrappers, which have no member list.
template <class T>
void walk_container(Visitor& visitor, const std::optional<T>& value) {
  walk_nullable(visitor, value ? &*value : nullptr);
}
template <class T>
void walk_container(Visitor& visitor, const std::shared_ptr<T>& value) {
  walk_nullable(visitor, value.get());
}
template <class... Ts>
void walk_container(Visitor& visitor, const std::variant<Ts...>& value) {
  visitor.value(u64{value.index()});
  std::visit([&](const auto& contents) { walk(visitor, contents); }, value);
}
template <class Map>
  requires requires { typename Map::mapped_type; }
void walk_container(Visitor& visitor, const Map& value) {
  walk_member(visitor, "size", u64{value.size()});
  std::size_t at = 0;
  for (const auto& [key, contents] : value) {
    visitor.enter(at++);
    walk_member(visitor, "key", key);
    walk(visitor, contents);
    visitor.leave();
  }
}
template <class T>
void walk_container(Visitor& visitor, const std::vector<T>& value) {
  walk_elements(visitor, value);
}
template <class T>
void walk_container(Visitor& visitor, const Ring<T>& value) {
  if (visitor.is_measuring()) return walk_elements(visitor, value.slots());
  walk_elements(visitor, value);
}
template <class T, std::size_t kSize>
void walk_container(Visitor& visitor, const std::array<T, kSize>& value) {
  walk_elements(visitor, value);
}
template <class T, std::size_t kSize>
void walk_container(Visitor& visitor, const T (&value)[kSize]) {
  walk_elements(visitor, std::span<const T>{value});
}

template <class T>
void walk(Visitor& visitor, const T& value) {
  if constexpr (Number<T>) {
    visitor.value(value);
  } else if constexpr (std::is_same_v<T, machine::MachineHolder>) {
    std::vector<std::byte> saved;
    value->save(saved);
    if (!saved.empty()) visitor.bytes(saved);
  } else if constexpr (requires { value.walk(visitor); }) {
    value.walk(visitor);
  } else if constexpr (std::is_same_v<T, PageBytes>) {
    visitor.page(value);
  } else if constexpr (std::is_convertible_v<const T&, std::span<const std::byte>>) {
    visitor.bytes(value);
  } else if constexpr (std::is_convertible_v<const T&, std::span<const char>>) {
    visitor.bytes(std::as_bytes(std::span<const char>{value}));
  } else if constexpr (StateAccess::kHasMemberList<T>) {
    walk_members(visitor, value);
    if constexpr (std::is_same_v<T, Schedule>) {
      // Visit the events in sorted order: the heap layout depends on the standard library.
      walk_member(visitor, "pending", value.events_in_order());
    }
  } else if constexpr (Described<T>) {
    for_each_field(value, [&](std::string_view name, const auto& member) {
      walk_member(visitor, name, member);
    });
  } else {
    walk_container(visitor, value);
  }
}

}  // namespace snowflk::sim::state
