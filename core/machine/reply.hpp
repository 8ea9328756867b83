// Replies of the machine and of the node, in the compact form in which one node sends them to
// another.
//
// A value is a tag byte and its content:
//
//   0 nil      1 ok      2 integer: i64      3 bulk: u32 length, bytes
//   4 array: u32 count, values      5 error: kind u8, u32 length, text
//   6 simple: u32 length, text      7 nil in place of an array
//
// The kind of an error says whether the command was carried out, so that a client knows whether it
// may try again: 1 it was, 2 it was not and never will be, 3 the outcome is unknown. Nested arrays
// and tag 7 answer only commands of minor 5.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/wire/resp_reply.hpp"

namespace snowflk::machine {

enum class ErrorKind : u8 {
  command = 1,  // the command was carried out, and the error is its answer
  refused = 2,  // it was not carried out and never will be: the client may try again
  unknown = 3,  // it may have been carried out, or may be later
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

// What a node answers when it cannot carry out a request. Clients look at the first word, so it
// must not change. Where RedisRaft has such an error, these are its words.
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
inline constexpr std::string_view kOverriddenText =
    "ABORTED another command was committed in its place";

/// Appends a reply to a buffer, which it borrows as long as it lives.
class ReplyWriter {
 public:
  static constexpr u32 kBulkHeadBytes = 5;
  static constexpr u32 kArrayHeadBytes = 5;

  explicit ReplyWriter(std::vector<std::byte>& out) : out_(&out) {}

  void nil() { tag(ReplyKind::nil); }
  void nil_array() { tag(ReplyKind::nil_array); }
  void ok() { tag(ReplyKind::ok); }
  void integer(i64 number);
  void bulk(Bytes bytes);
  /// A word of the machine's own, such as a type: one line.
  void simple(std::string_view text);
  /// `count` values follow.
  void array(u32 count);
  /// `text` begins with its code: "ERR …". One line.
  void error(ErrorKind kind, std::string_view text);

  [[nodiscard]] std::vector<std::byte>& buffer() const { return *out_; }
  /// The present end of the buffer, and the bytes from `position` to the end.
  [[nodiscard]] std::size_t position() const { return out_->size(); }
  [[nodiscard]] Bytes since(std::size_t position) const { return Bytes{*out_}.subspan(position); }

 private:
  void tag(ReplyKind kind) { out_->push_back(static_cast<std::byte>(kind)); }
  void number(u32 count);
  void sized(Bytes bytes);
  std::vector<std::byte>* out_;
};

/// One value of a reply. Borrows its bytes.
struct ReplyValue {
  ReplyKind kind = ReplyKind::nil;
  ErrorKind error = ErrorKind::command;  // of an error
  i64 integer = 0;                       // of an integer
  u32 count = 0;                         // of an array: its items come next
  Bytes bytes;                           // of a bulk; the text of an error or a simple reply
};

/// Reads a reply whose bytes were checked: a single value, or an array's head and then its items.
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

/// Checks `reply`, which may be any bytes. Nothing if they are no reply.
std::optional<ReplyView> decode_reply(Bytes reply);

/// Appends `reply` as RESP. If it is no reply, appends nothing and returns false.
bool write_resp(Bytes reply, wire::Protocol protocol, std::vector<std::byte>& out);

}  // namespace snowflk::machine
