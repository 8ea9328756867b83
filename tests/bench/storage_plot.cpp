// The rates of the stores as bars. Each workload has its own scale.
#include <algorithm>

#include <fmt/format.h>

#include "tests/bench/storage.hpp"

namespace snowflk::bench {

std::string plot_of(const std::vector<Rates>& rates) {
  std::string shapes;
  int y = 0;
  const auto label = [&](double x, std::string_view weight, std::string_view text) {
    shapes +=
        fmt::format("<text x='{:.0f}' y='{}' font-weight='{}'>{}</text>\n", x, y, weight, text);
  };
  for (const Rates& load : rates) {
    y += 28;
    label(10, "bold", fmt::format("{}, thousands a second", load.what));
    double most = 0;
    for (const auto& [name, rate] : load.stores) most = std::max(most, rate);
    for (const auto& [name, rate] : load.stores) {
      y += 17;
      const double width = 420 * rate / most;
      label(10, "normal", name);
      shapes += fmt::format("<rect x='90' y='{}' width='{:.0f}' height='13' fill='{}'/>\n", y - 11,
                            width, name == load.stores.front().first ? "#1f6feb" : "#9aa4af");
      label(96 + width, "normal", fmt::format("{:.1f}", rate / 1000));
    }
  }
  return fmt::format(
      "<svg xmlns='http://www.w3.org/2000/svg' width='580' height='{}'\n"
      " font-family='sans-serif' font-size='12'>\n"
      "<rect width='100%' height='100%' fill='white'/>\n{}</svg>\n",
      y + 14, shapes);
}

}  // namespace snowflk::bench
