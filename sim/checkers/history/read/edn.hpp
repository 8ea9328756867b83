// Extensible Data Notation, as Clojure prints it, read one value at a time.
//
// Reads all of EDN that histories use. A tag is read and ignored. Nesting is bounded, so that no
// input can exhaust the stack.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "sim/checkers/history/history_text.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(EdnKind, nil, boolean, number, string, keyword, symbol, sequence, set, map);

struct Edn {
  using Kind = EdnKind;
  Kind kind = Kind::nil;
  std::string text = {};  // a scalar's text; keywords omit the colon
  /// The elements of a sequence or set, or alternating keys and values for a map.
  std::vector<Edn> items = {};
  u64 line = 0;

  /// Returns the value for the keyword `name`, or null if it is absent or this is not a map.
  [[nodiscard]] const Edn* find(std::string_view name) const;
};

class EdnReader {
 public:
  static constexpr u32 kDepthMax = 64;

  /// `text` must outlive the reader.
  explicit EdnReader(std::string_view text) : remaining_text_(text) {}
  /// Skips whitespace and comments, and returns whether any text remains.
  bool has_more();
  /// The next value. REQUIRES: has_more().
  std::expected<Edn, InputError> next();
  /// The text after the last value.
  [[nodiscard]] std::string_view rest() const { return remaining_text_; }

 private:
  using Result = std::expected<Edn, InputError>;
  Result value(u32 depth);
  Result parse_collection(char close, Edn::Kind kind, u32 depth);
  Result string();
  Result parse_hash_prefix(u32 depth);
  Edn parse_atom();
  Edn take_symbol(std::size_t size);
  void advance(std::size_t count);
  [[nodiscard]] std::unexpected<InputError> parse_error(std::string what) const;

  std::string_view remaining_text_;
  u64 line_ = 1;
};

}  // namespace snowflk::sim
