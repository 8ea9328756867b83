#include "tools/cli/base/progress.hpp"

#include <fmt/format.h>

namespace snowflk::tools {

std::string progress_text(const ProgressState& state) {
  std::string text =
      fmt::format("{} of {} seeds, {} failed", state.done, state.seeds, state.failed);
  const auto elapsed_ms = static_cast<u64>(state.elapsed.count());
  if (elapsed_ms == 0) return text;
  if (state.done_here == 0) {
    return text + ", " + time_text(std::chrono::duration_cast<std::chrono::seconds>(state.elapsed));
  }
  const u64 rate_tenths = state.done_here * 10'000 / elapsed_ms;
  text += rate_tenths < 100 ? fmt::format(", {}.{}/s", rate_tenths / 10, rate_tenths % 10)
                            : fmt::format(", {}/s", rate_tenths / 10);
  if (rate_tenths > 0) {
    text +=
        fmt::format(", {} left",
                    time_text(std::chrono::seconds{(state.seeds - state.done) * 10 / rate_tenths}));
  }
  return text;
}

void Progress::show(u64 done, u64 failed) {
  done_ = done;
  failed_ = failed;
  refresh();
}

void Progress::refresh() {
  line_.show(
      [this] {
        return progress_text({.seeds = seeds_,
                              .done = done_,
                              .done_here = done_ - done_before_,
                              .failed = failed_,
                              .elapsed = line_.elapsed()});
      },
      done_ == seeds_);
}

}  // namespace snowflk::tools
