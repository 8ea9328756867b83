// A streaming JSON writer, with support for structs declared with SNOWFLK_FIELDS.
//
// Text outside ASCII is written byte by byte as \u00HH, so any bytes give valid JSON and can be
// recovered. Numbers are written whole, up to 64 bits; a reader that keeps numbers as doubles loses
// the low bits of those above 2^53, so digests are better written as text (trace::append_hex).
#pragma once

#include <string>
#include <variant>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/trace/text.hpp"

namespace snowflk::trace {

/// Appends `bytes` as a JSON string, quotes included.
void append_json_string(std::string& out, Bytes bytes);

/// Appends one JSON value to a string, inserting commas as needed. The string must outlive it.
class JsonWriter {
 public:
  explicit JsonWriter(std::string& out) : out_(&out) {}

  JsonWriter& begin_object() { return open('{'); }
  JsonWriter& end_object() { return close('}'); }
  JsonWriter& begin_array() { return open('['); }
  JsonWriter& end_array() { return close(']'); }

  /// REQUIRES: within an object; the member's value comes next.
  JsonWriter& key(std::string_view name) {
    write_separator();
    append_json_string(*out_, as_bytes(name));
    *out_ += ':';
    omit_comma_ = true;  // No comma between a key and its value.
    return *this;
  }

  JsonWriter& value(std::string_view text) {
    write_separator();
    append_json_string(*out_, as_bytes(text));
    return *this;
  }
  JsonWriter& value(const char* text) { return value(std::string_view{text}); }
  JsonWriter& value(Bytes bytes) { return value(as_text(bytes)); }
  JsonWriter& value(bool flag) { return raw(flag ? "true" : "false"); }
  template <std::integral I>
    requires(!std::is_same_v<I, bool>)
  JsonWriter& value(I number) {
    write_separator();
    append_number(*out_, number);
    return *this;
  }
  JsonWriter& null() { return raw("null"); }
  /// Appends `json` verbatim. REQUIRES: it is one valid JSON value.
  JsonWriter& raw(std::string_view json) {
    write_separator();
    *out_ += json;
    return *this;
  }

  template <class T>
  JsonWriter& member(std::string_view name, const T& field_value) {
    key(name);
    return value(field_value);
  }

  /// Writes each field of `object_value` as a member of the current object.
  template <Described T>
  JsonWriter& members(const T& object_value) {
    for_each_field(object_value, [&](std::string_view name, const auto& member_value) {
      key(name);
      write_field_value(member_value);
    });
    return *this;
  }

 private:
  template <class T>
  void write_field_value(const T& field_value) {
    if constexpr (Described<T>) {
      begin_object();
      members(field_value);
      end_object();
    } else if constexpr (NamedEnum<T>) {
      value(name_of(field_value));
    } else if constexpr (std::is_enum_v<T>) {
      value(static_cast<std::underlying_type_t<T>>(field_value));
    } else if constexpr (Scalar<T>) {
      value(field_value.value);
    } else {
      value(field_value);
    }
  }

  JsonWriter& open(char bracket) {
    write_separator();
    *out_ += bracket;
    depth_ += 1;
    omit_comma_ = true;
    return *this;
  }
  JsonWriter& close(char bracket) {
    SNOWFLK_ASSERT(depth_ > 0);
    *out_ += bracket;
    depth_ -= 1;
    omit_comma_ = false;
    return *this;
  }
  void write_separator() {
    if (!omit_comma_) *out_ += ',';
    omit_comma_ = false;
  }

  std::string* out_;
  u32 depth_ = 0;
  bool omit_comma_ = true;
};

/// Appends {"event":"name","key":value,…}.
template <Described T>
void append_json(std::string& out, const T& value) {
  JsonWriter writer(out);
  writer.begin_object().member("event", T::kName).members(value).end_object();
}

/// Appends the active alternative of a variant. Variants may be nested.
template <class... Ts>
void append_json(std::string& out, const std::variant<Ts...>& value) {
  std::visit([&](const auto& alternative) { append_json(out, alternative); }, value);
}

template <class T>
std::string to_json(const T& value) {
  std::string out;
  append_json(out, value);
  return out;
}

}  // namespace snowflk::trace
