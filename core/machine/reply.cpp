// Writes and checks replies, and turns them into RESP.
#include "core/machine/reply.hpp"

#include <string>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/machine/error_codes.hpp"

namespace snowflk::machine {

void ReplyWriter::number(u32 count) {
  const std::size_t start = out_->size();
  out_->resize(start + sizeof count);
  bitcask::store_le(out_->data() + start, count);
}

void ReplyWriter::integer(i64 number) {
  append_tag(ReplyKind::integer);
  const std::size_t start = out_->size();
  out_->resize(start + sizeof number);
  bitcask::store_le(out_->data() + start, number);
}

void ReplyWriter::append_length_prefixed(Bytes bytes) {
  number(static_cast<u32>(bytes.size()));
  out_->insert(out_->end(), bytes.begin(), bytes.end());
}

void ReplyWriter::bulk(Bytes bytes) {
  append_tag(ReplyKind::bulk);
  append_length_prefixed(bytes);
}

void ReplyWriter::simple(std::string_view text) {
  append_tag(ReplyKind::simple);
  append_length_prefixed(as_bytes(text));
}

void ReplyWriter::array(u32 count) {
  append_tag(ReplyKind::array);
  number(count);
}

void ReplyWriter::error(ErrorKind kind, std::string_view text) {
  append_tag(ReplyKind::error);
  out_->push_back(static_cast<std::byte>(kind));
  append_length_prefixed(as_bytes(text));
}

// ---- Validation ----------------------------------------------------------------------------

namespace {

/// A bounds-checked reader. After a read runs past the end, all later reads fail too.
class Cursor {
 public:
  explicit Cursor(Bytes rest) : rest_(rest) {}
  template <class Number>
  Number number() {
    const Bytes consumed = bytes(sizeof(Number));
    return ok_ ? bitcask::load_le<Number>(consumed.data()) : Number{0};
  }
  Bytes bytes(std::size_t size) {
    ok_ = ok_ && size <= rest_.size();
    if (!ok_) return {};
    const Bytes consumed = rest_.first(size);
    rest_ = rest_.subspan(size);
    return consumed;
  }
  [[nodiscard]] bool ok() const { return ok_; }
  [[nodiscard]] Bytes rest() const { return rest_; }

 private:
  Bytes rest_;
  bool ok_ = true;
};

/// Consumes one value from `rest`. Returns false if it is truncated or malformed.
bool decode_next_value(Bytes& rest, ReplyValue& value) {
  Cursor cursor(rest);
  value = ReplyValue{};
  value.kind = static_cast<ReplyKind>(cursor.number<u8>());
  if (!cursor.ok() || !is_named(value.kind)) return false;
  switch (value.kind) {
    case ReplyKind::nil:
    case ReplyKind::nil_array:
    case ReplyKind::ok: break;
    case ReplyKind::integer: value.integer = cursor.number<i64>(); break;
    case ReplyKind::bulk:
    case ReplyKind::simple: value.bytes = cursor.bytes(cursor.number<u32>()); break;
    case ReplyKind::array: value.count = cursor.number<u32>(); break;
    case ReplyKind::error:
      value.error = static_cast<ErrorKind>(cursor.number<u8>());
      if (!is_named(value.error)) return false;
      value.bytes = cursor.bytes(cursor.number<u32>());
      break;
  }
  if (!cursor.ok()) return false;
  rest = cursor.rest();
  return true;
}

/// Prefixes "ERR " to an error from a user-defined type that looks like a retryable error.
/// Otherwise clients would resend a command that was already executed. For the same reason, a write
/// that met a corrupt value must not report "ERR".
void write_error(const ReplyValue& value, std::vector<std::byte>& out) {
  const std::string_view text = as_text(value.bytes);
  if (value.error == ErrorKind::command && error_kind_from_text(text) != ErrorKind::command) {
    return wire::append_error(out, std::string{"ERR "}.append(text));
  }
  if (value.error == ErrorKind::unknown && text.starts_with("ERR ")) {
    return wire::append_error(out, std::string{"FAILED"}.append(text.substr(text.find(' '))));
  }
  wire::append_error(out, text);
}

void write_value(const ReplyValue& value, wire::Protocol protocol, std::vector<std::byte>& out) {
  switch (value.kind) {
    case ReplyKind::nil: wire::append_null(out, protocol); return;
    case ReplyKind::nil_array: wire::append_null_array(out, protocol); return;
    case ReplyKind::ok: wire::append_simple(out, "OK"); return;
    case ReplyKind::integer: wire::append_integer(out, value.integer); return;
    case ReplyKind::bulk: wire::append_bulk(out, value.bytes); return;
    case ReplyKind::array: wire::append_array(out, value.count); return;
    case ReplyKind::error: write_error(value, out); return;
    case ReplyKind::simple: wire::append_simple(out, as_text(value.bytes)); return;
  }
}

}  // namespace

std::optional<ReplyView> decode_reply(Bytes reply) {
  ReplyView view;
  Bytes rest = reply;
  if (!decode_next_value(rest, view.head_)) return std::nullopt;
  view.items_ = rest;
  for (u64 items_left = view.head_.count; items_left > 0; --items_left) {
    ReplyValue item;
    if (!decode_next_value(rest, item)) return std::nullopt;
    items_left += item.count;
  }
  if (!rest.empty()) return std::nullopt;
  return view;
}

ReplyValue ReplyView::next(Bytes& rest) {
  ReplyValue value;
  const bool consumed = decode_next_value(rest, value);
  SNOWFLK_ASSERT(consumed);  // decode_reply() has checked it.
  return value;
}

bool write_resp(Bytes reply, wire::Protocol protocol, std::vector<std::byte>& out) {
  const auto view = decode_reply(reply);
  if (!view) return false;
  write_value(view->head(), protocol, out);
  view->for_each_item([&](const ReplyValue& item) { write_value(item, protocol, out); });
  return true;
}

}  // namespace snowflk::machine
