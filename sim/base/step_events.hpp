// The events of one node step, indexed by type, so that a checker pays only for the steps that
// have an event it handles.
#pragma once

#include <span>
#include <type_traits>
#include <variant>
#include <vector>

#include "core/base/types.hpp"
#include "core/io/events.hpp"

namespace snowflk::sim {
namespace detail {

/// The position of `T` in a variant, or the variant's size if it is no alternative.
template <class T, class Variant>
inline constexpr std::size_t kAlternativeIndex = 0;
template <class T, class... Ts>
inline constexpr std::size_t kAlternativeIndex<T, std::variant<Ts...>> = [] {
  std::size_t index = 0;
  for (const bool matches : {std::is_same_v<T, Ts>...}) {
    if (matches) break;
    index += 1;
  }
  return index;
}();

template <class T, class Variant>
inline constexpr bool kIsAlternative = kAlternativeIndex<T, Variant> < std::variant_size_v<Variant>;

/// The alternative of `node::Event` that holds events of type `T`.
template <class T>
using ModuleOf = std::conditional_t<
    kIsAlternative<T, node::NodeEvent>, node::NodeEvent,
    std::conditional_t<kIsAlternative<T, raft::Event>, raft::Event, bitcask::Event>>;

/// The first bit of each module's events in a set of event types.
template <class Module>
inline constexpr std::size_t kFirstBit = 0;
template <>
inline constexpr std::size_t kFirstBit<raft::Event> = std::variant_size_v<node::NodeEvent>;
template <>
inline constexpr std::size_t kFirstBit<bitcask::Event> =
    kFirstBit<raft::Event> + std::variant_size_v<raft::Event>;
static_assert(kFirstBit<bitcask::Event> + std::variant_size_v<bitcask::Event> <= 64);

template <class T>
  requires kIsAlternative<T, ModuleOf<T>>
inline constexpr u64 kEventBit =
    u64{1} << (kFirstBit<ModuleOf<T>> + kAlternativeIndex<T, ModuleOf<T>>);

template <class Handler, class T>
T parameter_of(void (Handler::*)(const T&) const);
template <class Handler>
using HandledEvent = decltype(parameter_of(&Handler::operator()));

}  // namespace detail

/// Returns the event as a `T`, or null if it has another type.
template <class T>
const T* get_event_if(const node::Event& event) {
  return std::get_if<T>(std::get_if<detail::ModuleOf<T>>(&event));
}

class StepEvents : public std::span<const node::Event> {
 public:
  StepEvents() = default;
  // NOLINTBEGIN(google-explicit-constructor): a view of its argument, like std::span
  StepEvents(const std::vector<node::Event>& events) : StepEvents(events.data(), events.size()) {}
  StepEvents(std::span<const node::Event> events) : StepEvents(events.data(), events.size()) {}
  // NOLINTEND(google-explicit-constructor)
  StepEvents(const node::Event* first, std::size_t count) : span(first, count) {
    for (const node::Event& event : *this) {
      types_ |= std::visit(
          []<class Module>(const Module& module) {
            return u64{1} << (detail::kFirstBit<Module> + module.index());
          },
          event);
    }
  }

  /// Whether there is an event of any of these types.
  template <class... Ts>
  [[nodiscard]] bool has() const {
    return (types_ & (detail::kEventBit<Ts> | ...)) != 0;
  }

  /// Passes each event, in order, to the handler that takes its type, if there is one.
  template <class... Handlers>
  void for_each(const Handlers&... handlers) const {
    if (!has<detail::HandledEvent<Handlers>...>()) return;
    for (const node::Event& event : *this) (handle(event, handlers), ...);
  }

 private:
  template <class Handler>
  static void handle(const node::Event& event, const Handler& handler) {
    if (const auto* typed = get_event_if<detail::HandledEvent<Handler>>(event)) handler(*typed);
  }

  u64 types_ = 0;  // one bit for each type of event that is present
};

template <class T>
bool has_event(const StepEvents& events) {
  return events.has<T>();
}

}  // namespace snowflk::sim
