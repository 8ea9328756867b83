// A node's status report for `snowflk status`, as "name:value" lines.
//
// Readers ignore unknown names, so releases can add fields. Input is untrusted, and is sanitized to
// printable ASCII and newlines.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::real {

/// `text` with a question mark for each byte that is not printable ASCII.
std::string printable(std::string_view text);

class StatusReport {
 public:
  StatusReport() = default;
  /// Accepts arbitrary bytes, and replaces unprintable ones.
  explicit StatusReport(std::string_view lines);

  /// Appends a field, truncating a long value.
  void add(std::string_view name, std::string_view value);
  void add(std::string_view name, u64 value) { add(name, std::to_string(value)); }
  void add(std::string_view name, std::span<const NodeId> ids);
  void append(const StatusReport& other) { lines_ += other.lines_; }

  [[nodiscard]] std::string_view lines() const { return lines_; }
  /// The value in the first line of this name; empty if there is none.
  [[nodiscard]] std::string_view text(std::string_view name) const;
  /// Returns 0 if the field is missing or not a number.
  [[nodiscard]] u64 number(std::string_view name) const;
  [[nodiscard]] NodeId id(std::string_view name) const;
  [[nodiscard]] std::vector<NodeId> ids(std::string_view name) const;
  [[nodiscard]] bool field_contains(std::string_view name, NodeId node) const;

 private:
  std::string lines_;
};

}  // namespace snowflk::real
