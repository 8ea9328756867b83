#include "sim/report/story/line_folder.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::sim::story {
namespace {

constexpr u64 kSimilarLinesPrinted = 3;
constexpr std::size_t kUnfoldedStretchMax = 10;
constexpr std::size_t kLastLinesKept = 4;

}  // namespace

std::string without_numbers(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (c < '0' || c > '9' || pattern == "n" || pattern.ends_with(" n")) {
      pattern += c;
    } else if (!pattern.ends_with('#')) {
      pattern += '#';
    }
  }
  return pattern;
}

void LineFolder::add(std::string line, const std::string& pattern) {
  if (pattern.empty() || ++times_seen_[pattern] <= kSimilarLinesPrinted) {
    flush();
    *out_ += line;
    return;
  }
  buffered_lines_.push_back({std::move(line), pattern});
  if (buffered_lines_.size() > kUnfoldedStretchMax) fold_oldest();
}

void LineFolder::fold_oldest() {
  folded_counts_[buffered_lines_.front().pattern] += 1;
  buffered_lines_.pop_front();
}

void LineFolder::flush() {
  const bool is_uniform = buffered_lines_.size() > 2 &&
                          std::ranges::count(buffered_lines_, buffered_lines_.back().pattern,
                                             &BufferedLine::pattern) == std::ssize(buffered_lines_);
  if (is_uniform || !folded_counts_.empty()) {
    while (buffered_lines_.size() > (is_uniform ? 1 : kLastLinesKept)) fold_oldest();
    u64 total = 0;
    for (const auto& [pattern, count] : folded_counts_) total += count;
    const auto& [pattern, count] = *std::ranges::max_element(
        folded_counts_, {}, [](const auto& pattern_count) { return pattern_count.second; });
    *out_ += fmt::format("{:>11}  ({} similar lines, which --verbose prints; {} of them: {})\n",
                         "...", total, count, pattern);
  }
  for (const BufferedLine& buffered : buffered_lines_) *out_ += buffered.line;
  buffered_lines_.clear();
  folded_counts_.clear();
}

}  // namespace snowflk::sim::story
