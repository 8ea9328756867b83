// Text helpers: splitting lines, and blanking comments and literals.
#include <algorithm>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {

std::string to_text(const Finding& finding) {
  std::string text = finding.path;
  if (finding.line > 0) text += ":" + std::to_string(finding.line);
  return text + ": " + finding.message;
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    lines.push_back(text.substr(0, end));
    if (end == std::string_view::npos) break;
    text.remove_prefix(end + 1);
  }
  return lines;
}

namespace {

/// Replaces [from, to) of `code` with spaces, keeping newlines. Returns the end position.
std::size_t blank_out(std::string& code, std::size_t from, std::size_t to) {
  to = std::min(to, code.size());
  for (std::size_t i = from; i < to; ++i) {
    if (code[i] != '\n') code[i] = ' ';
  }
  return to;
}

/// The position just past the next `end` at or after `from`.
std::size_t position_after(std::string_view text, std::string_view end, std::size_t from) {
  const std::size_t found = text.find(end, from);
  return found == std::string_view::npos ? text.size() : found + end.size();
}

/// The position just past the closing quote of the literal that starts at `open`.
std::size_t literal_end(std::string_view text, std::size_t open) {
  const char quote = text[open];
  std::size_t at = open + 1;
  while (at < text.size() && text[at] != quote && text[at] != '\n') {
    at += text[at] == '\\' ? 2U : 1U;
  }
  return std::min(at + 1, text.size());
}

/// The path in an #include must not be blanked, because check_layering() reads it.
bool on_include_line(std::string_view text, std::size_t at) {
  const std::size_t line = text.rfind('\n', at) + 1;  // npos + 1 is 0
  return text.substr(line).starts_with("#include");
}

}  // namespace

bool is_word_char(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

std::string blank_comments_and_literals(std::string_view text) {
  std::string code{text};
  std::size_t at = 0;
  while (at < text.size()) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("//")) {
      at = blank_out(code, at, std::min(text.find('\n', at), text.size()));
    } else if (rest.starts_with("/*")) {
      at = blank_out(code, at, position_after(text, "*/", at + 2));
    } else if (rest.starts_with("R\"") && (at == 0 || !is_word_char(text[at - 1]))) {
      const std::size_t open = std::min(text.find('(', at), text.size());
      const std::string end = ")" + std::string{text.substr(at + 2, open - at - 2)} + "\"";
      at = blank_out(code, at, position_after(text, end, open));
    } else if (rest.front() == '"' && !on_include_line(text, at)) {
      const std::size_t end = literal_end(text, at);
      blank_out(code, at + 1, end - 1);
      at = end;
    } else if (rest.front() == '\'' && (at == 0 || !is_word_char(text[at - 1]))) {
      // A character literal, not a digit separator.
      const std::size_t end = literal_end(text, at);
      blank_out(code, at + 1, end - 1);
      at = end;
    } else {
      ++at;
    }
  }
  return code;
}

}  // namespace snowflk::tidy
