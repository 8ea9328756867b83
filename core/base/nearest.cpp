// Levenshtein distance between short words.
#include "core/base/nearest.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <numeric>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk {
namespace {

constexpr std::size_t kComparedWordLengthMax = 64;  // longer words are not compared

/// Returns the Levenshtein distance. REQUIRES: neither string is longer than
/// `kComparedWordLengthMax`.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  SNOWFLK_ASSERT(b.size() <= kComparedWordLengthMax);
  std::array<std::size_t, kComparedWordLengthMax + 1> row{};
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = std::exchange(row.front(), i);
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t substitution_cost = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({substitution_cost, row[j] + 1, row[j - 1] + 1});
    }
  }
  return row[b.size()];
}

}  // namespace

std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> candidates) {
  if (word.size() > kComparedWordLengthMax) return std::nullopt;
  std::optional<std::string_view> best;
  std::size_t best_distance = 0;
  for (const auto candidate : candidates) {
    if (candidate.size() > kComparedWordLengthMax) continue;
    const std::size_t edits = edit_distance(word, candidate);
    if (best && edits >= best_distance) continue;
    best = candidate;
    best_distance = edits;
  }
  if (best && best_distance > std::max<std::size_t>(2, best->size() / 3)) return std::nullopt;
  return best;
}

}  // namespace snowflk
