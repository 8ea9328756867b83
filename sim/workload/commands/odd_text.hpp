// Keys and values that an encoding, a comparison or a test for absence could get wrong. All are
// valid UTF-8, so that programs can receive them as JSON strings.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "sim/base/random.hpp"

namespace snowflk::sim {

/// Most resemble "k0", which every world has. A store may use a key in the name of a write, which
/// has at most 200 bytes, so none is very long.
inline constexpr auto kOddKeys = std::to_array<std::string_view>(
    {"", "K0", "k0 ", "k00", "0", "k0/1", "k0:1", "k0=1", "k0,k0", "k0\n", "\"k0\"", "k0\xc3\xa9",
     "k0.................................................................1",
     "k0.................................................................2"});

/// Neighbours are easily confused.
inline constexpr auto kOddValues =
    std::to_array<std::string_view>({"0", "00", "0.0", "-0", "false", "null", "None", "nil", " ",
                                     "a ", "a", "A", "1", "true", "\"1\"", "[]"});

/// Makes `value` long, or puts an awkward character before, inside or after it.
inline void add_odd_text(Prng& prng, std::string& value) {
  using std::literals::operator""sv;
  constexpr std::array kCharacters{" "sv,  "\n"sv, "\t"sv, "\0"sv,       "\""sv,
                                   "\\"sv, ","sv,  ":"sv,  ";"sv,        "|"sv,
                                   "="sv,  "/"sv,  "%"sv,  "\xc3\xa9"sv, "\xf0\x9f\x8c\xa8"sv};
  if (prng.chance({1, 8})) {
    value.insert(0, log_uniform(prng, 32, 4'095), '+');
    return;
  }
  const std::size_t position =
      std::array{std::size_t{0}, std::size_t{1}, value.size()}[prng.below(3)];
  value.insert(position, kCharacters[prng.below(kCharacters.size())]);
}

}  // namespace snowflk::sim
