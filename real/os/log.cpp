#include "real/os/log.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <string>

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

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

}  // namespace

ThreadLog::ThreadLog(std::string_view level, Write write)
    : least_(static_cast<std::size_t>(std::ranges::find(kLevelNames, level) - kLevelNames.begin())),
      write_(std::move(write)) {
  thread_log = this;
}

ThreadLog::~ThreadLog() { thread_log = nullptr; }

void ThreadLog::write(LogLevel level, std::string_view line) const {
  if (takes(level)) write_(kLevelNames[std::to_underlying(level)], line);
}

void start_log(std::string_view level, NodeId self) {
  auto logger = std::make_shared<spdlog::logger>("node " + std::to_string(self.value),
                                                 std::make_shared<spdlog::sinks::stderr_sink_mt>());
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%e %n %l: %v");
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
