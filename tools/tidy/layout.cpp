// Line length and whitespace checks, and source statistics.
#include <algorithm>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

constexpr int kColumnsMax = 100;
constexpr int kLongFileLines = 400;

/// Counts characters by skipping UTF-8 continuation bytes.
int columns_of(std::string_view line) {
  return static_cast<int>(std::ranges::count_if(
      line, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; }));
}

/// Whether the column limit applies. Prose and data files are exempt.
bool has_column_limit(std::string_view path) {
  return !path.ends_with(".md") && !path.ends_with(".json") && !path.ends_with(".golden") &&
         !path.ends_with(".mutant") && !path.ends_with(".txt") && !path.ends_with(".html") &&
         !path.ends_with(".corpus");
}

}  // namespace

std::vector<Finding> check_layout(const Source& source) {
  std::vector<Finding> findings;
  if (source.path.ends_with(".input")) return findings;  // Fuzzer inputs are binary.
  const bool code = source.path.ends_with(".cpp") || source.path.ends_with(".hpp");
  int number = 0;
  for (const std::string_view line : lines_of(source.text)) {
    ++number;
    const int columns = columns_of(line);
    if (columns > kColumnsMax && has_column_limit(source.path)) {
      findings.push_back({source.path, number,
                          "line has " + std::to_string(columns) + " columns; the limit is 100"});
    }
    if (line.ends_with(' ') || line.ends_with('\t') || line.ends_with('\r')) {
      findings.push_back({source.path, number, "trailing whitespace"});
    }
    if (code && line.find('\t') != std::string_view::npos) {
      findings.push_back({source.path, number, "tab character: indent with spaces"});
    }
  }
  if (!source.text.empty() && !source.text.ends_with('\n')) {
    findings.push_back({source.path, number, "no newline at the end of the file"});
  }
  return findings;
}

SourceStats source_stats_of(std::span<const Source> sources) {
  SourceStats stats;
  std::vector<int> lengths;
  for (const Source& source : sources) {
    if (!source.path.ends_with(".cpp") && !source.path.ends_with(".hpp")) continue;
    const int length = static_cast<int>(lines_of(source.text).size());
    lengths.push_back(length);
    stats.lines += length;
    stats.files_with_header_comment += source.text.starts_with("//") ? 1 : 0;
    stats.files_over_400_lines += length > kLongFileLines ? 1 : 0;
    if (length > stats.longest_file_lines) {
      stats.longest_file_lines = length;
      stats.longest = source.path;
    }
    if (!source.path.starts_with("core/")) continue;
    const std::string code = blank_comments_and_literals(source.text);
    for (const std::string_view line : lines_of(code)) {
      stats.core_lines += line.find_first_not_of(' ') != std::string_view::npos ? 1 : 0;
      stats.core_asserts += line.find("SNOWFLK_ASSERT(") != std::string_view::npos ? 1 : 0;
    }
  }
  std::ranges::sort(lengths);
  stats.files = static_cast<int>(lengths.size());
  if (!lengths.empty()) stats.lines_median = lengths[lengths.size() / 2];
  return stats;
}

std::string to_text(const SourceStats& stats) {
  const auto text = [](int number) { return std::to_string(number); };
  return "files=" + text(stats.files) + " lines=" + text(stats.lines) +
         " lines_median=" + text(stats.lines_median) +
         " files_over_400=" + text(stats.files_over_400_lines) + " longest=" + stats.longest + ":" +
         text(stats.longest_file_lines) +
         " head_comments=" + text(stats.files_with_header_comment) +
         " core_code_lines=" + text(stats.core_lines) + " core_asserts=" + text(stats.core_asserts);
}

}  // namespace snowflk::tidy
