#include "sim/host/testing/frameworks.hpp"

#include <cstdlib>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/base/workers.hpp"
#include "sim/host/base/user_code.hpp"

namespace snowflk::host {

// Weak references that detect which test frameworks are linked. They are never called.
[[gnu::weak]] void catch2_symbol() asm("_ZN5Catch16AssertionHandler8completeEv");
[[gnu::weak]] void catch2_benchmark_symbol() asm(
    "_ZN5Catch10RunContext17benchmarkStartingERKNS_13BenchmarkInfoE");
[[gnu::weak]] void googletest_symbol() asm("_ZN7testing8UnitTest11GetInstanceEv");

namespace {

std::map<std::string_view, detail::TestFramework>& adapters() {
  static std::map<std::string_view, detail::TestFramework> by_name;
  return by_name;
}

/// The start of an assertion failure message; "FILE:LINE\n" follows.
std::string assertion_prefix(std::string_view framework) {
  return fmt::format("a {} assertion fails at ", framework);
}

void report_once(const detail::TestFramework& framework, const std::string& location,
                 const std::string& message) {
  static std::mutex mutex;
  static std::string last;
  static std::set<std::string> files;  // Catch2 keeps the pointers.
  const std::scoped_lock lock{mutex};
  const std::string key = framework.current_test() + "\n" + location;
  if (std::exchange(last, key) == key) return;
  const std::size_t colon = location.rfind(':');
  framework.report(files.insert(location.substr(0, colon)).first->c_str(),
                   std::atoi(location.substr(colon + 1).c_str()), message);
}

}  // namespace

void intercept_assertions() {
  for (const auto& [name, framework] : adapters()) framework.intercept();
}

void report_assertion(const SimResult& result) {
  const std::string& text = result.sentence;
  for (const auto& [name, framework] : adapters()) {
    const std::string prefix = assertion_prefix(name);
    const std::size_t at = text.find(prefix);
    if (at == std::string::npos) continue;
    const std::size_t begin = at + prefix.size();
    const std::size_t end = text.find('\n', begin);
    report_once(
        framework, text.substr(begin, end - begin),
        fmt::format("{}\nin the simulated world of seed {}", text.substr(end + 1), result.seed));
  }
}

bool has_framework_without_adapter() {
  return (&catch2_symbol != nullptr && !adapters().contains(detail::kCatch2)) ||
         (&googletest_symbol != nullptr && !adapters().contains(detail::kGoogleTest));
}

}  // namespace snowflk::host

namespace snowflk::detail {

bool register_framework(const TestFramework& framework) {
  host::adapters().emplace(framework.name, framework);
  return true;
}

bool catch2_has_benchmarks() { return &host::catch2_benchmark_symbol != nullptr; }

// The shrinker identifies a failure by its first line, so that line has no values.
void fail_run(std::string_view framework, const char* file, int line, const std::string& message) {
  std::string text = fmt::format("{}{}:{}\n{}", host::assertion_prefix(framework),
                                 file != nullptr ? file : "unknown file", line, message);
  if (const std::string callback = host::running_callback(); !callback.empty()) {
    text += "\nin " + callback;
  }
  sim::abort_worker_run(text);
  std::abort();
}

}  // namespace snowflk::detail
