// Writes RESP replies, and parses them for our own clients: simulator, tests and tools.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/types.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::wire {

/// The version of the protocol that a connection uses (HELLO 3).
enum class Protocol : u8 { resp2 = 2, resp3 = 3 };

// Each function appends to `out`. In simple strings and errors, line breaks become spaces.
void append_simple(std::vector<std::byte>& out, std::string_view text);  // +OK
void append_error(std::vector<std::byte>& out, std::string_view text);   // -ERR …, with its code
void append_integer(std::vector<std::byte>& out, i64 number);
void append_bulk(std::vector<std::byte>& out, Bytes bytes);
inline void append_bulk(std::vector<std::byte>& out, std::string_view text) {
  append_bulk(out, as_bytes(text));
}
void append_null(std::vector<std::byte>& out, Protocol protocol);        // $-1, or _
void append_null_array(std::vector<std::byte>& out, Protocol protocol);  // *-1, or _
/// Appends an array header; the caller appends `count` values.
void append_array(std::vector<std::byte>& out, u64 count);
/// Appends a map header; the caller appends alternating keys and values. An array in RESP2.
void append_map(std::vector<std::byte>& out, u64 pairs, Protocol protocol);
/// Appends a set header; the caller appends `count` values. An array in RESP2.
void append_set(std::vector<std::byte>& out, u64 count, Protocol protocol);
/// Appends a request, encoded as an array of bulk strings.
void append_request(std::vector<std::byte>& out, std::span<const Bytes> args);
void append_request(std::vector<std::byte>& out, std::span<const std::string_view> args);

/// A parsed reply. Equivalent RESP types share one `Kind`.
struct RespValue {
  enum class Kind : u8 {
    null,     // $-1, *-1, _
    simple,   // +text
    error,    // -text, !bulk
    integer,  // :1
    bulk,     // $bulk, =verbatim (without its "txt:")
    real,     // ,1.5 as text
    boolean,  // #t: integer is 1
    big,      // (123 as text
    array,    // *items, ~items, >items
    map,      // %pairs: key, value, key, value …
  };
  Kind kind = Kind::null;
  i64 integer = 0;
  std::string text;
  std::vector<RespValue> items;

  [[nodiscard]] bool is_error() const { return kind == Kind::error; }
  friend bool operator==(const RespValue&, const RespValue&) = default;
};
std::string_view name_of(RespValue::Kind kind);

/// Formats `value` like redis-cli: `"text"`, `(integer) 1`, `(nil)`, `(error) ERR …`, `1) …`. There
/// is no trailing newline.
std::string to_text(const RespValue& value);

/// An incremental reply parser, used like `RequestParser`.
class ReplyParser {
 public:
  enum class Status : u8 { need_more, reply, fault };

  /// Parses the connection's unconsumed bytes. After each call, drop the first consumed() bytes.
  Status parse(Bytes unread);
  [[nodiscard]] std::size_t consumed() const { return consumed_; }
  /// REQUIRES: parse() has just returned `reply`.
  [[nodiscard]] const RespValue& reply() const { return reply_; }
  RespValue take() { return std::move(reply_); }
  /// The error message. REQUIRES: parse() returned `fault`.
  [[nodiscard]] std::string_view fault() const { return fault_; }

 private:
  struct PartialAggregate {
    RespValue value;
    u64 items_left = 0;
  };
  /// Parses the next line or bulk payload. Returns false on error or if more bytes are needed.
  bool parse_item(Bytes unread);
  bool begin(char type, std::string_view line);
  bool begin_bulk(char type, std::string_view line);
  bool begin_aggregate(char type, std::string_view line);
  bool parse_bulk_payload(Bytes unread);
  void complete_value(RespValue value);
  bool fail(std::string_view message);

  std::vector<PartialAggregate> open_aggregates_;  // incomplete arrays and maps, outermost first
  RespValue reply_;
  std::string_view fault_;
  std::size_t consumed_ = 0;
  std::size_t position_ = 0;
  std::size_t scan_position_ = 0;
  i64 bulk_size_ = -1;
  char bulk_type_ = '$';
  bool done_ = false;
};

}  // namespace snowflk::wire
