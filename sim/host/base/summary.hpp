// The last line of a command, built once for both of its forms: key=value words and a JSON object.
#pragma once

#include <fmt/format.h>

#include <string>

#include "core/trace/json.hpp"

namespace snowflk::host {

class Summary {
 public:
  Summary() { json_.begin_object(); }
  Summary(const Summary&) = delete;
  Summary& operator=(const Summary&) = delete;
  ~Summary() = default;

  /// Adds a field to both forms.
  Summary& add(std::string_view key, const auto& value) {
    json_.member(key, value);
    return text(key, value);
  }
  /// The same, but the text omits a zero.
  Summary& add_count(std::string_view key, u64 count) {
    json_.member(key, count);
    return count == 0 ? *this : text(key, count);
  }

  // These add to one form only.
  Summary& text(std::string_view key, const auto& value) {
    return words(fmt::format(" {}={}", key, value));
  }
  Summary& text(std::string_view key, bool value) { return text(key, value ? "yes" : "no"); }
  /// Adds a count to the text, unless it is zero or the text has that key already.
  Summary& text_once(std::string_view key, u64 count) {
    return count == 0 || text_.contains(fmt::format(" {}=", key)) ? *this : text(key, count);
  }
  /// Each word of `more` follows a space.
  Summary& words(std::string_view more) {
    text_ += more;
    return *this;
  }
  trace::JsonWriter& json() { return json_; }

  /// REQUIRES: that form has a field.
  [[nodiscard]] std::string line(bool as_json) const {
    return as_json ? object_ + '}' : text_.substr(1);
  }

 private:
  std::string text_;
  std::string object_;
  trace::JsonWriter json_{object_};
};

}  // namespace snowflk::host
