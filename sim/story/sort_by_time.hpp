#pragma once

#include <algorithm>
#include <functional>
#include <vector>

namespace snowflk::sim::story {

/// Stable insertion sort by `time`. It is quadratic, but only a few lines are ever buffered.
/// std::stable_sort would trigger a deprecation warning with one of the supported compilers.
template <typename Line, typename Time>
void stable_sort_by_time(std::vector<Line>& lines, Time time) {
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    const auto place =
        std::ranges::upper_bound(lines.begin(), line, std::invoke(time, *line), {}, time);
    std::rotate(place, line, line + 1);
  }
}

}  // namespace snowflk::sim::story
