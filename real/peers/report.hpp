// What a node says of itself for `snowflk status`: lines of "name:value".
//
// A reader passes over the names that it does not know, so versions may differ in them. The text
// may come from anybody, but holds nothing except printable ASCII and the ends of lines.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::real {

/// `text` with a question mark for each byte that is not printable ASCII.
std::string printable(std::string_view text);

class Report {
 public:
  Report() = default;
  /// Takes any bytes.
  explicit Report(std::string_view lines);

  /// A long value is cut short.
  void add(std::string_view name, std::string_view value);
  void add(std::string_view name, u64 value) { add(name, std::to_string(value)); }
  void add(std::string_view name, std::span<const NodeId> ids);
  void append(const Report& other) { lines_ += other.lines_; }

  [[nodiscard]] std::string_view lines() const { return lines_; }
  /// The value in the first line of this name; empty if there is none.
  [[nodiscard]] std::string_view text(std::string_view name) const;
  /// 0 if it is no number.
  [[nodiscard]] u64 number(std::string_view name) const;
  [[nodiscard]] NodeId id(std::string_view name) const;
  [[nodiscard]] std::vector<NodeId> ids(std::string_view name) const;
  [[nodiscard]] bool lists(std::string_view name, NodeId node) const;

 private:
  std::string lines_;
};

}  // namespace snowflk::real
