#include "sim/host/search/progress.hpp"

#include <fmt/format.h>

namespace snowflk::host {

std::string progress_text(const ProgressState& state) {
  std::string text =
      fmt::format("{} of {} seeds, {} failed", state.done, state.seeds, state.failed);
  const auto elapsed_ms = static_cast<u64>(state.elapsed.count());
  if (elapsed_ms == 0) return text;
  if (state.done_by_this_process == 0) return text + ", " + time_text(state.elapsed);
  const u64 rate_tenths = state.done_by_this_process * 10'000 / elapsed_ms;
  text += rate_tenths < 100 ? fmt::format(", {}.{}/s", rate_tenths / 10, rate_tenths % 10)
                            : fmt::format(", {}/s", rate_tenths / 10);
  if (rate_tenths == 0) return text;
  const std::chrono::seconds time_left{(state.seeds - state.done) * 10 / rate_tenths};
  return fmt::format("{}, {} left", text, time_text(time_left));
}

std::string progress_bar(u64 done, u64 total) {
  constexpr u64 kWidth = 20;
  return fmt::format("[{:-<{}}] ", std::string(done * kWidth / total, '#'), kWidth);
}

}  // namespace snowflk::host
