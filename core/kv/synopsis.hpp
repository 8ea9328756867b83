// A synopsis describes a command's argument syntax, for example "key value [NX | XX] [GET]".
//
//   word              a required argument
//   [word]            an optional argument
//   [WORD]            an optional keyword; [WORD a b] is a keyword with two arguments
//   [A | B value]     alternatives
//   a b [a b ...]     repetition
#pragma once

#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::kv {

/// A single argument.
struct Word {
  std::string_view name;
  std::string_view token = {};  // the keyword that precedes the argument
};
/// One of several alternatives. If `parts` is empty, it is a single argument or a bare keyword.
struct Choice {
  std::string_view name;
  std::string_view token = {};
  std::vector<Word> parts = {};
};
/// One argument, as Redis' COMMAND DOCS describes it. Borrows the synopsis.
struct Argument {
  std::string_view name;
  std::string_view token = {};
  bool optional = false;
  bool multiple = false;
  bool one_of = false;             // true if `parts` are alternatives, false if a sequence
  std::vector<Choice> parts = {};  // empty for a single argument or a bare keyword
};
std::vector<Argument> parse_synopsis(std::string_view synopsis);

/// The Redis arity: the argument count including the command name. -n means at least n.
constexpr i32 arity_of(std::string_view synopsis) {
  i32 words = 1;
  bool in_brackets = false;
  char previous_char = ' ';
  for (const char letter : synopsis) {
    if (letter == '[') in_brackets = true;
    if (previous_char == ' ' && !in_brackets) words += 1;
    if (letter == ']') in_brackets = false;
    previous_char = letter;
  }
  return synopsis.find('[') == std::string_view::npos ? words : -words;
}
static_assert(arity_of("") == 1);
static_assert(arity_of("key start end") == 4);
static_assert(arity_of("key value [key value ...]") == -3);

}  // namespace snowflk::kv
