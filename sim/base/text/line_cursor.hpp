// An input iterator that counts the lines that a parser has consumed.
#pragma once

#include <cstddef>
#include <iterator>

#include "core/base/types.hpp"

namespace snowflk::sim {

/// The parser reads one character beyond a number, which may be the end of its line. So `line` is
/// the line of the character that was read last.
struct LinePosition {
  u32 next_line = 1;
  u32 line = 1;
};

class LineCursor {
 public:
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = const char&;

  LineCursor(const char* at, LinePosition* position) : at_(at), position_(position) {}
  reference operator*() const { return *at_; }
  LineCursor& operator++() {
    position_->line = position_->next_line;
    if (*at_ == '\n') position_->next_line += 1;
    ++at_;
    return *this;
  }
  LineCursor operator++(int) {
    const LineCursor before = *this;
    ++*this;
    return before;
  }
  friend bool operator==(const LineCursor& a, const LineCursor& b) { return a.at_ == b.at_; }

 private:
  const char* at_;
  LinePosition* position_;
};

}  // namespace snowflk::sim
