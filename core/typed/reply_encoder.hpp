// Turns what a command of a user-defined type answers into the node's reply encoding.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/machine/error_codes.hpp"
#include "core/machine/limits.hpp"
#include "core/machine/reply.hpp"
#include "core/typed/description.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::typed {

inline constexpr std::string_view kReplyTooLargeText = "reply is too large";
/// Replicas compare their replies, so the prefix FAILED starts at this version's log entry.
inline constexpr u16 kFailedPrefixMinVersion = 7;

/// Error messages are reduced to one line, and an oversized reply is replaced by an error.
class ReplyEncoder final : public Answer {
 public:
  /// With `is_executed_write`, errors get the prefix FAILED instead of ERR, which would tell the
  /// client that nothing has changed.
  explicit ReplyEncoder(std::vector<std::byte>& out, bool is_executed_write = false)
      : out_(out), reply_start_(out.size()), is_executed_write_(is_executed_write), reply_(out) {}

  void done() override { reply_.ok(); }
  void nothing() override { reply_.nil(); }
  void number(std::int64_t number) override { reply_.integer(number); }
  void text(std::string_view text) override {
    text_bytes_ += text.size();
    if (text_bytes_ <= machine::kReplyBytesMax) reply_.bulk(as_bytes(text));
  }
  void list(std::size_t elements) override { reply_.array(static_cast<u32>(elements)); }
  void error(std::string_view text) override {
    const bool has_own_prefix =
        has_error_prefix(text) && !(is_executed_write_ && machine::has_server_prefix(text));
    const char* const prefix = is_executed_write_ ? "FAILED " : "ERR ";
    reply_.error(machine::ErrorKind::command,
                 (has_own_prefix ? "" : prefix) + sanitize_to_one_line(text));
  }
  void finish() {
    if (out_.size() - reply_start_ <= machine::kReplyBytesMax &&
        text_bytes_ <= machine::kReplyBytesMax) {
      return;
    }
    out_.resize(reply_start_);
    error(kReplyTooLargeText);
  }

 private:
  /// Whether the text begins with a Redis error prefix such as "WRONGTYPE".
  static bool has_error_prefix(std::string_view text) {
    const std::size_t end = text.find(' ');
    return end != text.npos && end >= 3 &&
           std::ranges::all_of(text.substr(0, end), [](char c) { return c >= 'A' && c <= 'Z'; });
  }

  std::vector<std::byte>& out_;
  std::size_t reply_start_;
  bool is_executed_write_;
  u64 text_bytes_ = 0;
  machine::ReplyWriter reply_;
};

}  // namespace snowflk::typed
