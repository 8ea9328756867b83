// A seeded generator of test values for simulated clients. Deterministic, and not thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "snowflk/kinds.hpp"

namespace snowflk {

class Random {
 public:
  explicit Random(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {  // splitmix64
    state_ += 0x9e3779b97f4a7c15;
    std::uint64_t mixed = state_;
    mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9;
    mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
    return mixed ^ (mixed >> 31);
  }
  /// Returns a random number in [0, bound). REQUIRES: bound > 0.
  std::uint64_t below(std::uint64_t bound) { return next() % bound; }
  /// Returns true with probability 1 / `times`. REQUIRES: times > 0.
  bool one_in(std::uint64_t times) { return below(times) == 0; }

  /// Overwrites `value` with a random one. Favors small numbers and a few short strings, so that
  /// clients contend for the same keys. Occasionally produces boundary values.
  template <class T>
  void draw(T& value) {
    if constexpr (std::is_enum_v<T>) {
      draw_enum(value);
    } else if constexpr (std::is_same_v<T, bool>) {
      value = one_in(2);
    } else if constexpr (std::is_floating_point_v<T>) {
      value = static_cast<T>(below(2001)) / 8 - 100;
    } else if constexpr (Whole<T>) {
      draw_whole(value);
    } else if constexpr (Text<T>) {
      draw_text(value);
    } else if constexpr (Span<T>) {
      value = T{static_cast<typename T::rep>(below(10))};
    } else if constexpr (Moment<T>) {
      value = T{typename T::duration{static_cast<typename T::duration::rep>(below(1000))}};
    } else if constexpr (Maybe<T>) {
      value.reset();
      if (one_in(2)) draw(value.emplace());
    } else if constexpr (OneOf<T>) {
      draw_one_of(value, below(std::variant_size_v<T>));
    } else if constexpr (Row<T>) {
      draw_row(value);
    } else if constexpr (Several<T>) {
      std::apply([&](auto&... parts) { (draw(parts), ...); }, value);
    } else {
      depth_ += 1;
      visit_fields(value, [&](std::string_view, auto& field) { draw(field); });
      depth_ -= 1;
    }
  }

 private:
  template <class T>
  void draw_whole(T& value) {
    using Limits = std::numeric_limits<T>;
    const std::uint64_t die = below(16);
    if (die == 0) {
      value = one_in(2) ? Limits::max() : Limits::min();
    } else {
      const auto small = static_cast<int>(below(die < 4 ? 100 : 5));
      value = static_cast<T>(std::is_signed_v<T> && one_in(8) ? -small : small);
    }
  }
  void draw_text(std::string& text) {
    constexpr std::string_view kOdd[] = {"", " ", "a b", "\"", "\\", "\r\n", "\xff", "{}", "null"};
    const std::uint64_t die = below(32);
    if (die == 0) {
      text = kOdd[below(std::size(kOdd))];
    } else if (die == 1) {
      text.assign(below(2000), 'x');
    } else {
      text.assign(1, static_cast<char>('a' + below(5)));
    }
  }
  template <class T>
  void draw_enum(T& value) {
    std::uint64_t count = 0;
    const auto named = [&](auto visit) {
      [&]<std::size_t... number>(std::index_sequence<number...>) {
        ((enumerator_name<static_cast<T>(number)>().empty() ? void()
                                                            : visit(static_cast<T>(number))),
         ...);
      }(std::make_index_sequence<64>{});
    };
    named([&](T) { count += 1; });
    std::uint64_t chosen = below(count == 0 ? 1 : count);
    named([&](T one) {
      if (chosen-- == 0) value = one;
    });
  }
  template <class... Ts>
  void draw_one_of(std::variant<Ts...>& value, std::uint64_t index) {
    const auto draw_if = [&]<std::size_t own>() {
      if (own == index) draw(value.template emplace<own>());
    };
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      (draw_if.template operator()<at>(), ...);
    }(std::index_sequence_for<Ts...>{});
  }
  template <class T>
  void draw_row(T& value) {
    if constexpr (!Growing<T>) {
      for (auto& element : value) draw(element);
    } else {
      value.clear();
      for (std::uint64_t left = depth_ < 3 ? below(4) : 0; left > 0; --left) {
        detail::Element<T> element{};
        draw(element);
        detail::add_element(value, std::move(element));
      }
    }
  }

  std::uint64_t state_;
  int depth_ = 0;  // struct nesting depth
};

}  // namespace snowflk
