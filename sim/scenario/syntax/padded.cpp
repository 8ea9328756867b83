#include "sim/scenario/syntax/padded.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/base/text/json_bytes.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr i64 kPaddedBytesMax = 256L << 20;  // total size of a file's padded strings

// The recursion is at most as deep as the file is nested: kDepthMax.
std::optional<ParseError> expand_padded_recursively(Value& value, i64& bytes_left) {
  const Value* const size = value.find("padded_to");
  const Value* const start = value.find("text");
  if (size == nullptr || start == nullptr || value.items.size() != 2) {
    for (Value& item : value.items) {
      if (auto failure = expand_padded_recursively(item, bytes_left)) return failure;
    }
    return std::nullopt;
  }
  if (start->kind != ValueKind::text || size->kind != ValueKind::integer ||
      size->integer < std::ssize(start->text) || std::cmp_greater(size->integer, kFileBytesMax)) {
    return ParseError{
        value.line,
        {},
        R"("text" must be a string, and "padded_to" a size from its length to 4 MiB)"};
  }
  bytes_left -= size->integer;
  if (bytes_left < 0) {
    return ParseError{value.line,
                      {},
                      fmt::format("the strings expanded by \"padded_to\" total more than {} bytes",
                                  kPaddedBytesMax)};
  }
  Value expanded = *start;
  expanded.text.resize(static_cast<std::size_t>(size->integer), '.');
  value = std::move(expanded);
  return std::nullopt;
}

}  // namespace

std::optional<ParseError> expand_padded_strings(Value& file) {
  i64 bytes_left = kPaddedBytesMax;
  return expand_padded_recursively(file, bytes_left);
}

void append_padded_json(std::string_view word, std::string& out) {
  constexpr std::size_t kPaddingDotsMin = 32;
  const std::string_view start = word.substr(0, word.find_last_not_of('.') + 1);
  if (word.size() - start.size() < kPaddingDotsMin || !is_utf8(start)) {
    append_bytes_as_json(word, out);
    return;
  }
  out += R"({"text": )";
  append_bytes_as_json(start, out);
  out += fmt::format(R"(, "padded_to": {}}})", word.size());
}

}  // namespace snowflk::sim::scenario
