// Folds the repetitive stretches of a story, such as idle timer ticks or an endless retry loop.
//
// A line is repetitive once three similar ones were printed. A long stretch of such lines becomes a
// summary. Its last lines stay if they differ, because they lead to what happens next.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::sim::story {

/// Removes all numbers except node ids, so that similar lines become equal.
std::string without_numbers(std::string_view text);

class LineFolder {
 public:
  explicit LineFolder(std::string& out) : out_(&out) {}

  /// Appends `line` now, later, or as part of a summary. Lines with an equal `pattern` are similar.
  /// A line with an empty pattern is never folded.
  void add(std::string line, const std::string& pattern);
  /// Ends the current stretch.
  void flush();

 private:
  struct BufferedLine {
    std::string line;
    std::string pattern;
  };
  void fold_oldest();

  std::string* out_;
  std::map<std::string, u64> times_seen_;     // by pattern
  std::deque<BufferedLine> buffered_lines_;   // the latest lines of the current stretch
  std::map<std::string, u64> folded_counts_;  // counts of its earlier lines, by pattern
};

}  // namespace snowflk::sim::story
