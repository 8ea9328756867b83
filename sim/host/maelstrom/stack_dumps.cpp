#include "sim/host/maelstrom/stack_dumps.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>

#include "sim/host/base/parse.hpp"

namespace snowflk::host::maelstrom {
namespace {

constexpr std::string_view kGoroutine = "goroutine ";

bool is_library_frame(std::string_view line) {
  constexpr auto kPrefixes = std::to_array<std::string_view>(
      {"\t", "created by ", "bufio.", "internal/", "os.", "os/", "reflect.", "runtime.", "runtime/",
       "sync.", "syscall.", "time."});
  return std::ranges::any_of(kPrefixes, [&](auto prefix) { return line.starts_with(prefix); });
}

/// A goroutine has a line such as "goroutine 7 [chan receive, 1 minutes]:", and then two for each
/// frame: "main.serve(0x1)" and "\t/src/node.go:12 +0x2b".
std::string summarize_goroutines(std::string_view dumps) {
  std::map<std::string, int> counts;
  for (std::string_view state; !dumps.empty();) {
    const std::string_view line = take_line(dumps);
    if (line.starts_with(kGoroutine) && line.contains('[')) {
      state = line.substr(line.find('[') + 1);
      state = state.substr(0, state.find_first_of(",]"));
    } else if (line.empty()) {
      state = {};
    } else if (!state.empty() && !is_library_frame(line)) {
      std::string_view place = take_line(dumps);
      place.remove_prefix(place.rfind('/') + 1);
      counts[fmt::format("{} in {} ({})", std::exchange(state, {}), line.substr(0, line.rfind('(')),
                         place.substr(0, place.find(' ')))] += 1;
    }
  }
  std::string text;
  for (const auto& [place, count] : counts) {
    text += fmt::format("{} goroutine{}: {}\n", count, count == 1 ? "" : "s", place);
  }
  return text;
}

}  // namespace

std::string summarize_stack_dumps(std::string_view dumps) {
  constexpr int kLinesMax = 16;
  if (dumps.contains(fmt::format("\n{}", kGoroutine))) return summarize_goroutines(dumps);
  std::string text;
  for (int count = 0; count < kLinesMax && !dumps.empty();) {
    const std::string_view line = take_line(dumps);
    if (line.empty() || line.contains("Aborted")) continue;
    text.append(line).push_back('\n');
    count += 1;
  }
  return text;
}

}  // namespace snowflk::host::maelstrom
