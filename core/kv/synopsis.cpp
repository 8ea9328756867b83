// Parses a command's argument syntax into the structure that COMMAND DOCS reports.
#include "core/kv/synopsis.hpp"

#include <algorithm>

namespace snowflk::kv {
namespace {

std::vector<std::string_view> split(std::string_view text, std::string_view separator) {
  std::vector<std::string_view> parts;
  while (true) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + separator.size());
  }
}

/// Parses "GET", "IFEQ old" or "AUTH user password".
Choice parse_alternative(std::string_view text) {
  std::vector<std::string_view> words = split(text, " ");
  Choice choice{.name = words.back()};
  if (words[0][0] >= 'A' && words[0][0] <= 'Z') {
    choice.token = words[0];
    words.erase(words.begin());
  }
  if (words.size() < 2) return choice;
  choice.name = choice.token;
  for (const std::string_view word : words) choice.parts.push_back({.name = word});
  return choice;
}

Argument parse_optional_argument(std::string_view text) {
  const std::vector<std::string_view> choices = split(text, " | ");
  if (choices.size() > 1) {
    Argument option{.name = "option", .optional = true, .one_of = true};
    for (const std::string_view choice : choices) option.parts.push_back(parse_alternative(choice));
    return option;
  }
  const Choice only_choice = parse_alternative(text);
  Argument option{.name = only_choice.name, .token = only_choice.token, .optional = true};
  for (const Word& part : only_choice.parts) option.parts.push_back({part.name, part.token});
  return option;
}

/// Handles a repetition, "[names ...]". If the last elements of `arguments` have these names, marks
/// them as repeatable. Otherwise appends a new optional, repeatable argument.
void add_repetition(const std::vector<std::string_view>& names, std::vector<Argument>& arguments) {
  Argument repeated{.name = names[0], .optional = true};
  if (arguments.size() >= names.size() &&
      arguments[arguments.size() - names.size()].name == names[0]) {
    const auto first = arguments.end() - static_cast<std::ptrdiff_t>(names.size());
    if (names.size() == 1) {
      repeated = *first;
    } else {
      repeated = {.name = "group"};
      std::for_each(first, arguments.end(), [&](const Argument& argument) {
        repeated.parts.push_back({argument.name, argument.token});
      });
    }
    arguments.erase(first, arguments.end());
  }
  repeated.multiple = true;
  arguments.push_back(std::move(repeated));
}

}  // namespace

std::vector<Argument> parse_synopsis(std::string_view synopsis) {
  constexpr std::string_view kEllipsis = " ...";
  std::vector<Argument> arguments;
  while (!synopsis.empty()) {
    const bool in_brackets = synopsis.front() == '[';
    const std::size_t end = std::min(synopsis.find(in_brackets ? ']' : ' '), synopsis.size());
    std::string_view text = synopsis.substr(0, end);
    if (!in_brackets) {
      arguments.push_back({.name = text});
    } else if (text.remove_prefix(1); text.ends_with(kEllipsis)) {
      text.remove_suffix(kEllipsis.size());
      add_repetition(split(text, " "), arguments);
    } else {
      arguments.push_back(parse_optional_argument(text));
    }
    synopsis.remove_prefix(std::min(synopsis.size(), end + (in_brackets ? 2 : 1)));
  }
  return arguments;
}

}  // namespace snowflk::kv
