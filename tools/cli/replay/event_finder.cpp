#include "tools/cli/replay/event_finder.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "sim/page/event_text.hpp"
#include "tools/cli/base/lowered.hpp"

namespace snowflk::tools {

EventFinder::EventFinder(std::string_view words, Output& out) : out_(out) {
  std::istringstream all{lowered(words)};
  for (std::string word; all >> word;) words_.push_back(word);
}

void EventFinder::event(const sim::World& world, const sim::StepRecord& record) {
  number_ += 1;
  std::string line = record.node.nobody() ? "" : fmt::format("n{} ", record.node.value);
  line += sim::page::event_title(record);
  if (const std::string text = sim::page::event_text(world, record); !text.empty()) {
    line += ": " + text;
  }
  const std::string lower = lowered(line);
  const bool fits = std::ranges::all_of(
      words_, [&](const std::string& word) { return lower.find(word) != lower.npos; });
  if (!fits) return;
  found_ += 1;
  out_.line(fmt::format("{:>8}  {}.{:06}  {}", number_, record.at.value / 1'000'000'000,
                        record.at.value % 1'000'000'000 / 1'000, line));
}

}  // namespace snowflk::tools
