#include "core/wire/resp.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/wire/number.hpp"

namespace snowflk::wire {
namespace {

bool is_blank(char ch) { return ch == ' ' || (ch >= '\t' && ch <= '\r') || ch == '\0'; }

int hex_digit(char ch) {
  if (ch >= '0' && ch <= '9') return ch - '0';
  if (ch >= 'a' && ch <= 'f') return ch - 'a' + 10;
  if (ch >= 'A' && ch <= 'F') return ch - 'A' + 10;
  return -1;
}

char unescape(char ch) {
  switch (ch) {
    case 'n': return '\n';
    case 'r': return '\r';
    case 't': return '\t';
    case 'b': return '\b';
    case 'a': return '\a';
  }
  return ch;
}

/// Reads one word of a line and its quotes, as Redis' sdssplitargs does.
class WordReader {
 public:
  WordReader(std::string_view line, std::vector<std::byte>& out) : line_(line), out_(&out) {}

  /// Returns false at the end of the line.
  bool skip_blanks() {
    while (position_ < line_.size() && is_blank(line_[position_])) ++position_;
    return position_ < line_.size();
  }
  /// Reads one word. Returns false if its quoting is malformed.
  bool read_word() {
    while (position_ < line_.size() && !is_blank(line_[position_])) {
      const char ch = line_[position_++];
      if (ch == '"' || ch == '\'') return read_quoted(ch);
      put(ch);
    }
    return true;
  }

 private:
  bool read_quoted(char quote) {
    while (position_ < line_.size()) {
      const char ch = line_[position_++];
      if (ch == quote) return position_ == line_.size() || is_blank(line_[position_]);
      if (ch == '\\' && position_ < line_.size()) {
        read_escape(quote);
      } else {
        put(ch);
      }
    }
    return false;
  }
  void read_escape(char quote) {
    const char ch = line_[position_];
    if (quote == '\'') {  // Only the quote itself can be escaped.
      if (ch == '\'') ++position_;
      put(ch == '\'' ? '\'' : '\\');
      return;
    }
    if (ch == 'x' && position_ + 2 < line_.size()) {
      const int high = hex_digit(line_[position_ + 1]);
      const int low = hex_digit(line_[position_ + 2]);
      if (high >= 0 && low >= 0) {
        position_ += 3;
        put(static_cast<char>(high * 16 + low));
        return;
      }
    }
    ++position_;
    put(unescape(ch));
  }
  void put(char ch) { out_->push_back(static_cast<std::byte>(ch)); }

  std::string_view line_;
  std::size_t position_ = 0;
  std::vector<std::byte>* out_;
};

}  // namespace

Bytes Words::operator[](std::size_t i) const {
  SNOWFLK_ASSERT(i < word_ends_.size());
  const u32 from = i == 0 ? 0 : word_ends_[i - 1];
  return Bytes{text_}.subspan(from, word_ends_[i] - from);
}

void Words::clear() {
  text_.clear();
  word_ends_.clear();
}

bool split_line(std::string_view line, Words& words) {
  words.clear();
  WordReader reader(line, words.text_);
  while (reader.skip_blanks()) {
    if (!reader.read_word()) return false;
    words.word_ends_.push_back(static_cast<u32>(words.text_.size()));
  }
  return true;
}

// ---- RequestParser -------------------------------------------------------------------------

RequestParser::Status RequestParser::parse(Bytes unread, RequestLimits limits) {
  if (!fault_.empty()) return Status::fault;
  consumed_ = 0;
  if (returned_request_) restart();
  while (true) {
    switch (parse_next_part(unread, limits)) {
      case ParseStep::made_progress: continue;
      case ParseStep::incomplete: return Status::need_more;
      case ParseStep::fault: return Status::fault;
      case ParseStep::request:
        consumed_ = position_;
        returned_request_ = true;
        return Status::request;
    }
  }
}

std::span<const Bytes> RequestParser::args(Bytes unread) {
  SNOWFLK_ASSERT(returned_request_);
  args_.clear();
  if (is_inline_) {
    for (std::size_t i = 0; i < words_.size(); ++i) args_.push_back(words_[i]);
  } else {
    for (const Range& range : arg_ranges_) args_.push_back(unread.subspan(range.from, range.size));
  }
  SNOWFLK_ASSERT(!args_.empty());
  return args_;
}

void RequestParser::restart() {
  arg_ranges_.clear();
  words_.clear();
  position_ = 0;
  scan_position_ = 0;
  bulks_left_ = 0;
  bulk_size_ = -1;
  is_inline_ = false;
  returned_request_ = false;
}

/// Parses the next part of a request: its first line or its next bulk string. Empty lines and empty
/// arrays are skipped.
RequestParser::ParseStep RequestParser::parse_next_part(Bytes unread, RequestLimits limits) {
  if (bulks_left_ > 0) return parse_bulk(unread, limits);
  if (position_ >= unread.size()) {
    consumed_ = position_;
    position_ = 0;
    scan_position_ = 0;
    return ParseStep::incomplete;
  }
  const ParseStep step = unread[position_] == std::byte{'*'} ? parse_array_header(unread, limits)
                                                             : parse_inline_command(unread, limits);
  if (step == ParseStep::incomplete && position_ > 0) {
    consumed_ = position_;  // Empty lines before the request: the caller drops them.
    scan_position_ -= std::min(scan_position_, position_);
    position_ = 0;
  }
  return step;
}

RequestParser::ParseStep RequestParser::fail(std::string_view message) {
  fault_ = "ERR Protocol error: ";
  fault_ += message;
  return ParseStep::fault;
}

bool RequestParser::read_line(Bytes unread, std::string_view& text, std::size_t& next) {
  const std::size_t from = std::max(position_, scan_position_);
  const std::string_view input = as_text(unread);
  const std::size_t end = input.find('\n', from);
  if (end == std::string_view::npos) {
    scan_position_ = unread.size();
    return false;
  }
  text = input.substr(position_, end - position_);
  if (text.ends_with('\r')) text.remove_suffix(1);
  next = end + 1;
  return true;
}

RequestParser::ParseStep RequestParser::parse_inline_command(Bytes unread, RequestLimits limits) {
  std::string_view text;
  std::size_t next = 0;
  const bool has_full_line = read_line(unread, text, next);
  if ((has_full_line ? next : unread.size()) - position_ >
      (limits.authenticated ? kInlineBytesMax : kUnauthenticatedBulkBytesMax)) {
    return fail("too big inline request");
  }
  if (!has_full_line) return ParseStep::incomplete;
  if (!split_line(text, words_)) return fail("unbalanced quotes in request");
  if (words_.size() > kUnauthenticatedArgumentsMax && !limits.authenticated) {
    return fail("unauthenticated multibulk length");
  }
  position_ = next;
  scan_position_ = next;
  if (words_.size() == 0) return ParseStep::made_progress;
  is_inline_ = true;
  return ParseStep::request;
}

RequestParser::ParseStep RequestParser::parse_array_header(Bytes unread, RequestLimits limits) {
  std::string_view text;
  std::size_t next = 0;
  const bool has_full_line = read_line(unread, text, next);
  if ((has_full_line ? next : unread.size()) - position_ > kInlineBytesMax) {
    return fail("too big mbulk count string");
  }
  if (!has_full_line) return ParseStep::incomplete;
  const auto number = parse_integer(text.substr(1));
  if (!number || *number > i64{kArgumentsMax}) {
    return fail("invalid multibulk length");
  }
  if (*number > i64{kUnauthenticatedArgumentsMax} && !limits.authenticated) {
    return fail("unauthenticated multibulk length");
  }
  position_ = next;
  scan_position_ = next;
  if (*number <= 0) return ParseStep::made_progress;
  bulks_left_ = static_cast<u32>(*number);
  return ParseStep::made_progress;
}

RequestParser::ParseStep RequestParser::parse_bulk(Bytes unread, RequestLimits limits) {
  if (bulk_size_ < 0) {
    const ParseStep step = parse_bulk_header(unread, limits);
    if (step != ParseStep::made_progress) return step;
  }
  const auto size = static_cast<std::size_t>(bulk_size_);
  if (unread.size() - position_ < size + 2) return ParseStep::incomplete;
  if (as_text(unread.subspan(position_ + size, 2)) != "\r\n") {
    return fail("expected CRLF after a bulk string");
  }
  arg_ranges_.push_back(Range{.from = static_cast<u32>(position_), .size = static_cast<u32>(size)});
  position_ += size + 2;
  scan_position_ = position_;
  bulk_size_ = -1;
  bulks_left_ -= 1;
  return bulks_left_ == 0 ? ParseStep::request : ParseStep::made_progress;
}

RequestParser::ParseStep RequestParser::parse_bulk_header(Bytes unread, RequestLimits limits) {
  if (position_ < unread.size() && unread[position_] != std::byte{'$'}) {
    return fail_unexpected_byte(unread[position_]);
  }
  std::string_view text;
  std::size_t next = 0;
  const bool has_full_line = read_line(unread, text, next);
  if ((has_full_line ? next : unread.size()) - position_ > kInlineBytesMax) {
    return fail("too big bulk count string");
  }
  if (!has_full_line) return ParseStep::incomplete;
  const auto number = parse_integer(text.substr(1));
  if (!number || *number < 0 || *number > i64{kBulkBytesMax}) {
    return fail("invalid bulk length");
  }
  if (*number > i64{kUnauthenticatedBulkBytesMax} && !limits.authenticated) {
    return fail("unauthenticated bulk length");
  }
  if (next + static_cast<u64>(*number) > kRequestBytesMax) return fail("too big request");
  position_ = next;
  scan_position_ = next;
  bulk_size_ = *number;
  return ParseStep::made_progress;
}

RequestParser::ParseStep RequestParser::fail_unexpected_byte(std::byte actual) {
  std::string message = "expected '$', got '";
  const char ch = static_cast<char>(actual);
  message += ch == '\r' || ch == '\n' ? ' ' : ch;  // Error replies must be a single line.
  message += '\'';
  return fail(message);
}

}  // namespace snowflk::wire
