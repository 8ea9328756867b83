// Writes and parses replies in RESP2 and RESP3, and prints them as redis-cli does.
#include "core/wire/resp_reply.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>

#include "core/base/assert.hpp"
#include "core/trace/text.hpp"
#include "core/wire/number.hpp"

namespace snowflk::wire {
namespace {

void append_text(std::vector<std::byte>& out, std::string_view text) {
  const Bytes bytes = as_bytes(text);
  out.insert(out.end(), bytes.begin(), bytes.end());
}

/// Appends a type byte, a number and CRLF.
template <std::integral I>
void append_number_line(std::vector<std::byte>& out, char type, I number) {
  char head[24] = {type};
  char* const end = std::to_chars(head + 1, std::end(head) - 2, number).ptr;
  append_text(out, {head, std::copy_n("\r\n", 2, end)});
}

void append_line(std::vector<std::byte>& out, char type, std::string_view text) {
  out.push_back(static_cast<std::byte>(type));
  for (const char ch : text) {
    out.push_back(static_cast<std::byte>(ch == '\r' || ch == '\n' ? ' ' : ch));
  }
  append_text(out, "\r\n");
}

}  // namespace

void append_simple(std::vector<std::byte>& out, std::string_view text) {
  append_line(out, '+', text);
}
void append_error(std::vector<std::byte>& out, std::string_view text) {
  append_line(out, '-', text);
}
void append_null_array(std::vector<std::byte>& out, Protocol protocol) {
  append_text(out, protocol == Protocol::resp2 ? "*-1\r\n" : "_\r\n");
}
void append_integer(std::vector<std::byte>& out, i64 number) {
  append_number_line(out, ':', number);
}
void append_bulk(std::vector<std::byte>& out, Bytes bytes) {
  append_number_line(out, '$', bytes.size());
  out.insert(out.end(), bytes.begin(), bytes.end());
  append_text(out, "\r\n");
}
void append_null(std::vector<std::byte>& out, Protocol protocol) {
  append_text(out, protocol == Protocol::resp3 ? "_\r\n" : "$-1\r\n");
}
void append_array(std::vector<std::byte>& out, u64 count) { append_number_line(out, '*', count); }
void append_map(std::vector<std::byte>& out, u64 pairs, Protocol protocol) {
  if (protocol == Protocol::resp3) {
    append_number_line(out, '%', pairs);
  } else {
    append_array(out, 2 * pairs);
  }
}
void append_set(std::vector<std::byte>& out, u64 count, Protocol protocol) {
  append_number_line(out, protocol == Protocol::resp3 ? '~' : '*', count);
}
void append_request(std::vector<std::byte>& out, std::span<const Bytes> args) {
  append_array(out, args.size());
  for (const Bytes arg : args) append_bulk(out, arg);
}
void append_request(std::vector<std::byte>& out, std::span<const std::string_view> args) {
  append_array(out, args.size());
  for (const std::string_view arg : args) append_bulk(out, arg);
}

std::string_view name_of(RespValue::Kind kind) {
  using enum RespValue::Kind;
  switch (kind) {
    case null: return "null";
    case simple: return "simple";
    case error: return "error";
    case integer: return "integer";
    case bulk: return "bulk";
    case real: return "real";
    case boolean: return "boolean";
    case big: return "big";
    case array: return "array";
    case map: return "map";
  }
  return "?";
}

// ---- ReplyParser ---------------------------------------------------------------------------

namespace {

enum class Framing : u8 { line, length_prefixed, aggregate, none };

/// Returns how a value with this type byte is delimited.
Framing framing_of(char type) {
  switch (type) {
    case '+':
    case '-':
    case ':':
    case '_':
    case ',':
    case '#':
    case '(': return Framing::line;
    case '$':
    case '!':
    case '=': return Framing::length_prefixed;
    case '*':
    case '%':
    case '~':
    case '>': return Framing::aggregate;
  }
  return Framing::none;
}

RespValue text_value(RespValue::Kind kind, std::string_view text) {
  return RespValue{.kind = kind, .integer = 0, .text = std::string(text), .items = {}};
}

RespValue integer_value(RespValue::Kind kind, i64 number) {
  return RespValue{.kind = kind, .integer = number, .text = {}, .items = {}};
}

/// Parses a single-line value. Returns nullopt if `line` is invalid for `type`.
std::optional<RespValue> parse_line_value(char type, std::string_view line) {
  using enum RespValue::Kind;
  switch (type) {
    case '+': return text_value(simple, line);
    case '-': return text_value(error, line);
    case ',': return text_value(real, line);
    case '(': return text_value(big, line);
    case '_': return line.empty() ? std::optional{RespValue{}} : std::nullopt;
    case '#':
      if (line != "t" && line != "f") return std::nullopt;
      return integer_value(boolean, line == "t" ? 1 : 0);
  }
  SNOWFLK_ASSERT(type == ':');
  const auto number = parse_integer(line);
  if (!number) return std::nullopt;
  return integer_value(integer, *number);
}

}  // namespace

ReplyParser::Status ReplyParser::parse(Bytes unread) {
  if (!fault_.empty()) return Status::fault;
  consumed_ = 0;
  if (done_) {
    done_ = false;
    position_ = 0;
    scan_position_ = 0;
  }
  while (!done_) {
    if (!parse_item(unread)) return fault_.empty() ? Status::need_more : Status::fault;
  }
  consumed_ = position_;
  return Status::reply;
}

bool ReplyParser::fail(std::string_view message) {
  fault_ = message;
  return false;
}

bool ReplyParser::parse_item(Bytes unread) {
  if (bulk_size_ >= 0) return parse_bulk_payload(unread);
  const std::string_view input = as_text(unread);
  const std::size_t end = input.find("\r\n", std::max(position_, scan_position_));
  if (end == std::string_view::npos) {
    // The last byte may be the CR of a CRLF.
    scan_position_ = unread.empty() ? 0 : unread.size() - 1;
    if (unread.size() - position_ > kBulkBytesMax) return fail("RESP line is too long");
    return false;
  }
  const std::string_view line = input.substr(position_, end - position_);
  position_ = end + 2;
  scan_position_ = position_;
  if (line.empty()) return fail("expected a RESP value, got an empty line");
  return begin(line.front(), line.substr(1));
}

bool ReplyParser::begin(char type, std::string_view line) {
  switch (framing_of(type)) {
    case Framing::none: return fail("unknown RESP type byte");
    case Framing::line: {
      auto value = parse_line_value(type, line);
      if (!value) return fail("malformed RESP integer, boolean or null");
      complete_value(std::move(*value));
      return true;
    }
    case Framing::length_prefixed: return begin_bulk(type, line);
    case Framing::aggregate: return begin_aggregate(type, line);
  }
  return false;
}

bool ReplyParser::begin_bulk(char type, std::string_view line) {
  const auto size = parse_integer(line);
  if (!size || *size < -1 || *size > i64{kBulkBytesMax}) {
    return fail("invalid RESP bulk string length");
  }
  if (*size < 0) {
    complete_value(RespValue{});
    return true;
  }
  bulk_size_ = *size;
  bulk_type_ = type;
  return true;
}

bool ReplyParser::begin_aggregate(char type, std::string_view line) {
  const auto count = parse_integer(line);
  if (!count || *count < -1 || *count > i64{kArgumentsMax}) {
    return fail("invalid RESP array or map length");
  }
  if (*count < 0) {
    complete_value(RespValue{});
    return true;
  }
  const bool map = type == '%';
  RespValue value{.kind = map ? RespValue::Kind::map : RespValue::Kind::array,
                  .integer = 0,
                  .text = {},
                  .items = {}};
  if (*count == 0) {
    complete_value(std::move(value));
    return true;
  }
  if (open_aggregates_.size() >= kReplyDepthMax) return fail("RESP arrays are nested too deeply");
  const u64 items_left = static_cast<u64>(*count) * (map ? 2 : 1);
  open_aggregates_.push_back(PartialAggregate{.value = std::move(value), .items_left = items_left});
  return true;
}

bool ReplyParser::parse_bulk_payload(Bytes unread) {
  const auto size = static_cast<std::size_t>(bulk_size_);
  if (unread.size() - position_ < size + 2) return false;
  if (as_text(unread.subspan(position_ + size, 2)) != "\r\n") {
    return fail("expected CRLF after a RESP bulk string");
  }
  std::string_view text = as_text(unread.subspan(position_, size));
  position_ += size + 2;
  scan_position_ = position_;
  bulk_size_ = -1;
  if (bulk_type_ == '=') {
    if (text.size() < 4 || text[3] != ':') {
      return fail("RESP verbatim string lacks a format prefix such as 'txt:'");
    }
    text.remove_prefix(4);
  }
  complete_value(
      text_value(bulk_type_ == '!' ? RespValue::Kind::error : RespValue::Kind::bulk, text));
  return true;
}

/// Puts a complete value into the innermost array, which may then be complete itself.
void ReplyParser::complete_value(RespValue value) {
  while (!open_aggregates_.empty()) {
    PartialAggregate& innermost = open_aggregates_.back();
    innermost.value.items.push_back(std::move(value));
    innermost.items_left -= 1;
    if (innermost.items_left > 0) return;
    value = std::move(innermost.value);
    open_aggregates_.pop_back();
  }
  reply_ = std::move(value);
  done_ = true;
}

// ---- As redis-cli prints it ----------------------------------------------------------------

namespace {

/// An array or map that is being printed, the next item, and its indentation.
struct AggregatePrintState {
  const RespValue* value;
  std::size_t next;
  std::size_t indent;
  std::size_t width;  // digits in the largest item number

  [[nodiscard]] bool map() const { return value->kind == RespValue::Kind::map; }
};

/// Prints what precedes the next item: its number on a new line, or "=>" before a map's value.
void print_before_item(const AggregatePrintState& level, std::string& out) {
  if (level.map() && level.next % 2 == 1) {
    out += " => ";
    return;
  }
  if (level.next > 0) out += '\n' + std::string(level.indent, ' ');
  const std::string number = std::to_string(level.next / (level.map() ? 2 : 1) + 1);
  out += std::string(level.width - number.size(), ' ') + number + (level.map() ? "# " : ") ");
}

/// Prints a single value, or opens a new level for an array or a map.
void print(const RespValue& value, std::size_t indent, std::vector<AggregatePrintState>& open,
           std::string& out) {
  using enum RespValue::Kind;
  switch (value.kind) {
    case null: out += "(nil)"; return;
    case error: out += "(error) " + value.text; return;
    case integer: out += "(integer) " + std::to_string(value.integer); return;
    case real: out += "(double) " + value.text; return;
    case boolean: out += value.integer != 0 ? "(true)" : "(false)"; return;
    case simple:
    case big: out += value.text; return;
    case bulk: trace::append_quoted(out, as_bytes(value.text), SIZE_MAX); return;
    case array:
    case map: break;
  }
  const std::size_t count = value.items.size() / (value.kind == map ? 2 : 1);
  if (count == 0) {
    out += value.kind == map ? "(empty hash)" : "(empty array)";
    return;
  }
  open.push_back(AggregatePrintState{
      .value = &value, .next = 0, .indent = indent, .width = std::to_string(count).size()});
}

}  // namespace

std::string to_text(const RespValue& value) {
  std::string out;
  std::vector<AggregatePrintState> open;
  print(value, 0, open, out);
  while (!open.empty()) {
    AggregatePrintState& innermost = open.back();
    if (innermost.next == innermost.value->items.size()) {
      open.pop_back();
      continue;
    }
    print_before_item(innermost, out);
    const RespValue& item = innermost.value->items[innermost.next];
    innermost.next += 1;
    print(item, innermost.indent + innermost.width + 2, open, out);
  }
  return out;
}

}  // namespace snowflk::wire
