#include "sim/host/base/status_line.hpp"

#include <fmt/format.h>

#include "sim/host/base/output.hpp"

namespace snowflk::host {
namespace {

constexpr std::chrono::milliseconds kMinRedrawInterval{100};

}  // namespace

StatusLine::StatusLine() : enabled_(stderr_is_terminal()) {}

void StatusLine::show(const std::function<std::string()>& text, bool is_final) {
  if (!enabled_) return;
  const Clock::time_point now = Clock::now();
  if (!is_final && now - last_redraw_ < kMinRedrawInterval) return;
  last_redraw_ = now;
  show_status(text());
}

void StatusLine::clear() {
  clear_status();
  last_redraw_ = {};
}

std::chrono::milliseconds StatusLine::elapsed() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - started_at_);
}

std::string time_text(std::chrono::duration<long double> time) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(time).count();
  if (seconds < 60) return fmt::format("{}s", seconds);
  if (seconds < 3600) return fmt::format("{}m {}s", seconds / 60, seconds % 60);
  return fmt::format("{}h {}m", seconds / 3600, seconds % 3600 / 60);
}

}  // namespace snowflk::host
