#include "core/kv/glob.hpp"

#include <algorithm>

namespace snowflk::kv {
namespace {

/// Consumes a character class, starting after its '['. Returns whether it matches `letter`.
bool take_set(std::string_view& pattern, char letter) {
  const bool is_negated = pattern.starts_with('^');
  if (is_negated) pattern.remove_prefix(1);
  bool has = false;
  while (!pattern.empty() && pattern[0] != ']') {
    const bool is_escaped = pattern[0] == '\\' && pattern.size() > 1;
    if (is_escaped) pattern.remove_prefix(1);
    const std::size_t last = !is_escaped && pattern.size() > 2 && pattern[1] == '-' ? 2 : 0;
    const auto [low, high] =
        std::minmax({static_cast<u8>(pattern[0]), static_cast<u8>(pattern[last])});
    has = has || (low <= static_cast<u8>(letter) && static_cast<u8>(letter) <= high);
    pattern.remove_prefix(last + 1);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return has != is_negated;
}

/// Consumes one literal, '?' or character class. Returns whether it matches `letter`.
bool take_letter(std::string_view& pattern, char letter) {
  if (pattern.empty()) return false;
  const bool is_escaped = pattern[0] == '\\' && pattern.size() > 1;
  const char first = pattern[is_escaped ? 1 : 0];
  pattern.remove_prefix(is_escaped ? 2 : 1);
  if (!is_escaped && first == '[') return take_set(pattern, letter);
  return first == letter || (!is_escaped && first == '?');
}

}  // namespace

// On a mismatch, backtrack by letting the last '*' absorb one more character. Earlier stars never
// need backtracking.
bool Glob::matches(std::string_view text) {
  std::string_view pattern = pattern_;
  std::string_view after_star;
  std::string_view left_by_star;
  for (; !is_spent(); ++steps_) {
    if (pattern == "*") return true;
    if (pattern.starts_with('*')) {
      after_star = pattern = pattern.substr(1);
      left_by_star = text;
      continue;
    }
    if (text.empty()) return pattern.empty();
    const std::size_t before = pattern.size();
    const bool fits = take_letter(pattern, text[0]);
    steps_ += (before - pattern.size()) / 2;
    text.remove_prefix(1);
    if (fits) continue;
    if (left_by_star.empty()) return false;
    pattern = after_star;
    text = left_by_star = left_by_star.substr(1);
  }
  return false;
}

}  // namespace snowflk::kv
