#include "tools/cli/replay/event_finder.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/report/page/event_text.hpp"
#include "tools/cli/base/ascii_case.hpp"

namespace snowflk::host::cli {

namespace {

struct EventFinder final : sim::scenario::Watcher {
  Output out;
  std::vector<std::string> words;
  u64 number = 0;
  u64 found = 0;

  void event(const sim::World& world, const sim::StepRecord& record) override {
    number += 1;
    std::string line =
        record.node.nobody() ? "" : fmt::format("n{} ", sim::shown_number(record.node));
    line += sim::page::event_title(record);
    if (const std::string text = sim::page::event_text(world, record); !text.empty()) {
      line += ": " + text;
    }
    const std::string lower = to_lower_ascii(line);
    if (!std::ranges::all_of(words, [&](const auto& word) { return lower.contains(word); })) return;
    found += 1;
    out.line(fmt::format("{:>8}  {}.{:06}  {}", number, record.at.value / 1'000'000'000,
                         record.at.value % 1'000'000'000 / 1'000, line));
  }
};

}  // namespace

Exit find_events(std::string_view words, const std::function<void(sim::scenario::Watcher*)>& run) {
  EventFinder finder;
  std::istringstream all{to_lower_ascii(words)};
  for (std::string word; all >> word;) finder.words.push_back(word);
  if (finder.words.empty()) return fail_with("--find: expected words, found none");
  run(&finder);
  finder.out.line(fmt::format("found={}", finder.found));
  return finder.out.finish(Exit::pass);
}

}  // namespace snowflk::host::cli
