#include "core/kv/glob.hpp"

#include <algorithm>

namespace snowflk::kv {
namespace {

/// Consumes a character class, starting after its '['. Returns whether it matches `letter`.
bool match_char_class(std::string_view& pattern, char letter) {
  const bool is_negated = pattern.starts_with('^');
  if (is_negated) pattern.remove_prefix(1);
  bool in_class = false;
  while (!pattern.empty() && pattern[0] != ']') {
    const bool is_escaped = pattern[0] == '\\' && pattern.size() > 1;
    if (is_escaped) pattern.remove_prefix(1);
    const std::size_t last = !is_escaped && pattern.size() > 2 && pattern[1] == '-' ? 2 : 0;
    const auto [low, high] =
        std::minmax({static_cast<u8>(pattern[0]), static_cast<u8>(pattern[last])});
    in_class = in_class || (low <= static_cast<u8>(letter) && static_cast<u8>(letter) <= high);
    pattern.remove_prefix(last + 1);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return in_class != is_negated;
}

/// Consumes one literal, '?' or character class. Returns whether it matches `letter`.
bool match_one_char(std::string_view& pattern, char letter) {
  if (pattern.empty()) return false;
  const bool is_escaped = pattern[0] == '\\' && pattern.size() > 1;
  const char first = pattern[is_escaped ? 1 : 0];
  pattern.remove_prefix(is_escaped ? 2 : 1);
  if (!is_escaped && first == '[') return match_char_class(pattern, letter);
  return first == letter || (!is_escaped && first == '?');
}

}  // namespace

// On a mismatch, backtrack by letting the last '*' absorb one more character. Earlier stars never
// need backtracking.
bool Glob::matches(std::string_view text) {
  std::string_view pattern = pattern_;
  std::string_view after_star;
  std::string_view backtrack_text;
  for (; !is_exhausted(); ++steps_) {
    if (pattern == "*") return true;
    if (pattern.starts_with('*')) {
      after_star = pattern = pattern.substr(1);
      backtrack_text = text;
      continue;
    }
    if (text.empty()) return pattern.empty();
    const std::size_t pattern_size_before = pattern.size();
    const bool char_matches = match_one_char(pattern, text[0]);
    steps_ += (pattern_size_before - pattern.size()) / 2;
    text.remove_prefix(1);
    if (char_matches) continue;
    if (backtrack_text.empty()) return false;
    pattern = after_star;
    text = backtrack_text = backtrack_text.substr(1);
  }
  return false;
}

}  // namespace snowflk::kv
