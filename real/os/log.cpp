#include "real/os/log.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>

#include <nlohmann/json.hpp>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

spdlog::level::level_enum level_of(LogLevel level) {
  switch (level) {
    case LogLevel::trace: return spdlog::level::trace;
    case LogLevel::debug: return spdlog::level::debug;
    case LogLevel::info: return spdlog::level::info;
    case LogLevel::warn: return spdlog::level::warn;
    case LogLevel::error: break;
  }
  return spdlog::level::err;
}

constexpr std::array<std::string_view, 5> kLevelNames{"trace", "debug", "info", "warn", "error"};

// NOLINTNEXTLINE(*-avoid-non-const-global-variables): each thread has its own.
thread_local const ThreadLog* thread_log = nullptr;

class JsonFormatter final : public spdlog::formatter {
 public:
  explicit JsonFormatter(NodeId self) : self_(self) {}

  void format(const spdlog::details::log_msg& said, spdlog::memory_buf_t& out) override {
    static_assert(spdlog::level::trace == 0 && spdlog::level::err == kLevelNames.size() - 1);
    const auto level = static_cast<LogLevel>(std::min(said.level, spdlog::level::err));
    out.append(json_log_line(level, self_, {said.payload.data(), said.payload.size()}) + "\n");
  }
  [[nodiscard]] std::unique_ptr<formatter> clone() const override {
    return std::make_unique<JsonFormatter>(self_);
  }

 private:
  NodeId self_;
};

}  // namespace

std::string json_log_line(LogLevel level, NodeId self, std::string_view message) {
  using nlohmann::json;
  const auto time =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
  return fmt::format(R"({{"time":"{}.{:03}Z","level":"{}","node":{},"message":{}}})",
                     utc_text(time / 1000), time % 1000, kLevelNames[std::to_underlying(level)],
                     self.value,
                     json(message).dump(-1, ' ', false, json::error_handler_t::replace));
}

ThreadLog::ThreadLog(std::string_view level, Write write)
    : least_(static_cast<std::size_t>(std::ranges::find(kLevelNames, level) - kLevelNames.begin())),
      write_(std::move(write)) {
  thread_log = this;
}

ThreadLog::~ThreadLog() { thread_log = nullptr; }

void ThreadLog::write(LogLevel level, std::string_view line) const {
  if (takes(level)) write_(kLevelNames[std::to_underlying(level)], line);
}

void start_log(std::string_view level, NodeId self, bool as_json) {
  auto logger = std::make_shared<spdlog::logger>("node " + std::to_string(self.value),
                                                 std::make_shared<spdlog::sinks::stderr_sink_mt>());
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%e %n %l: %v");
  if (as_json) logger->set_formatter(std::make_unique<JsonFormatter>(self));
  logger->set_level(spdlog::level::from_str(std::string{level}));
  logger->flush_on(spdlog::level::trace);
  spdlog::set_default_logger(std::move(logger));
}

bool logs(LogLevel level) {
  return thread_log != nullptr ? thread_log->takes(level) : spdlog::should_log(level_of(level));
}

void log_line(LogLevel level, std::string_view line) {
  if (thread_log != nullptr) return thread_log->write(level, line);
  spdlog::default_logger_raw()->log(level_of(level), line);
}

}  // namespace snowflk::real
