// The compact binary encoding of replies, used within a node and for forwarded requests.
//
// A value is a tag byte and its content:
//
//   0 nil      1 ok      2 integer: i64      3 bulk: u32 length, bytes
//   4 array: u32 count, values      5 error: kind u8, u32 length, text
//   6 simple: u32 length, text      7 nil in place of an array
//
// An error's kind tells the client whether a retry is safe: 1 the command was executed, 2 it was
// not and never will be, 3 the outcome is unknown. Nested arrays and tag 7 occur only in replies to
// commands of protocol version 5 or later.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/wire/resp_reply.hpp"

namespace snowflk::machine {

enum class ErrorKind : u8 {
  command = 1,  // the command was executed, and this error is its result
  refused = 2,  // definite failure: not executed and never will be, so a retry is safe
  unknown = 3,  // indeterminate: the command may have been executed, or may be later
};
SNOWFLK_NAMES(ErrorKind, command, refused, unknown);

enum class ReplyKind : u8 {
  nil = 0,
  ok = 1,
  integer = 2,
  bulk = 3,
  array = 4,
  error = 5,
  simple = 6,
  nil_array = 7,
};
SNOWFLK_NAMES(ReplyKind, nil, ok, integer, bulk, array, error, simple, nil_array);

// The errors for requests that a node cannot execute. Clients match on the first word, so it must
// not change. The wording follows RedisRaft where it has an equivalent error.
inline constexpr std::string_view kNoLeaderText = "CLUSTERDOWN No Raft leader";
inline constexpr std::string_view kRemovedText =
    "CLUSTERDOWN this node was removed from its cluster: ask another one";
inline constexpr std::string_view kBusyText = "BUSY snowflk proposal queue full";
inline constexpr std::string_view kLoadingText = "LOADING snowflk is loading the dataset in memory";
inline constexpr std::string_view kDiskErrorText = "MISCONF snowflk disk error: writes disabled";
inline constexpr std::string_view kDiskFullText =
    "MISCONF snowflk disk is full: delete keys, or make room";
inline constexpr std::string_view kNoQuorumForReadText = "TIMEOUT no quorum for read";
inline constexpr std::string_view kOutcomeUnknownText = "TIMEOUT outcome unknown";
inline constexpr std::string_view kMalformedText = "ERR malformed command";
inline constexpr std::string_view kEntryOverwrittenText =
    "ABORTED another command was committed in its place";

/// Appends a reply to a buffer, which it borrows as long as it lives.
class ReplyWriter {
 public:
  static constexpr u32 kBulkHeaderBytes = 5;
  static constexpr u32 kArrayHeaderBytes = 5;

  explicit ReplyWriter(std::vector<std::byte>& out) : out_(&out) {}

  void nil() { append_tag(ReplyKind::nil); }
  void nil_array() { append_tag(ReplyKind::nil_array); }
  void ok() { append_tag(ReplyKind::ok); }
  void integer(i64 number);
  void bulk(Bytes bytes);
  /// A RESP simple string, such as the reply to TYPE. Must be one line.
  void simple(std::string_view text);
  /// Writes an array header. The caller then writes `count` values.
  void array(u32 count);
  /// Writes an error. `text` is one line, and begins with the error code, as in "ERR …".
  void error(ErrorKind kind, std::string_view text);

  [[nodiscard]] std::vector<std::byte>& buffer() const { return *out_; }
  /// The current write offset. Pass it to since() to get the bytes appended afterwards.
  [[nodiscard]] std::size_t position() const { return out_->size(); }
  [[nodiscard]] Bytes since(std::size_t position) const { return Bytes{*out_}.subspan(position); }

 private:
  void append_tag(ReplyKind kind) { out_->push_back(static_cast<std::byte>(kind)); }
  void number(u32 count);
  void append_length_prefixed(Bytes bytes);
  std::vector<std::byte>* out_;
};

/// One value of a reply. Borrows its bytes.
struct ReplyValue {
  ReplyKind kind = ReplyKind::nil;
  ErrorKind error = ErrorKind::command;  // set if `kind` is error
  i64 integer = 0;                       // set if `kind` is integer
  u32 count = 0;                         // for an array: the number of items that follow
  Bytes bytes;                           // the content of a bulk string, simple string or error
};

/// A view of a validated reply: a single value, or an array header followed by its items.
class ReplyView {
 public:
  [[nodiscard]] const ReplyValue& head() const { return head_; }
  /// Calls visit(ReplyValue) for each item of an array. The items of an inner array follow it.
  template <class Visit>
  void for_each_item(Visit&& visit) const {
    Bytes rest = items_;
    while (!rest.empty()) visit(next(rest));
  }

 private:
  friend std::optional<ReplyView> decode_reply(Bytes reply);
  static ReplyValue next(Bytes& rest);
  ReplyValue head_;
  Bytes items_;
};

/// Validates untrusted bytes. Returns nullopt if they are not a well-formed reply.
std::optional<ReplyView> decode_reply(Bytes reply);

/// Appends `reply` as RESP. If it is malformed, appends nothing and returns false.
bool write_resp(Bytes reply, wire::Protocol protocol, std::vector<std::byte>& out);

}  // namespace snowflk::machine
