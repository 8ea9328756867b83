// "Did you mean" suggestions for mistyped words.
#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace snowflk {

/// Returns the first word of `candidates` with the smallest edit distance to `word`. Returns
/// nullopt if that distance exceeds both 2 and a third of the suggested word's length.
std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> candidates);

}  // namespace snowflk
