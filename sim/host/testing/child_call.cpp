#include "sim/host/testing/child_call.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/os/linux.hpp"

namespace snowflk::host {
namespace {

/// Drops the inherited signal and exit handlers and the output, so that the test framework does not
/// report this child's death as its own.
void detach_from_caller() {
  for (int signal = 1; signal < NSIG; ++signal) {
    if (signal != SIGPROF) std::signal(signal, SIG_DFL);  // SIGPROF is the worker's watchdog.
  }
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  os::skip_exit_handlers();
  const rlimit no_core_files{.rlim_cur = 0, .rlim_max = 0};
  ::setrlimit(RLIMIT_CORE, &no_core_files);
  const int dev_null = ::open("/dev/null", O_WRONLY);
  ::dup2(dev_null, STDOUT_FILENO);
  ::dup2(dev_null, STDERR_FILENO);
}

}  // namespace

SimResult make_sim_result(std::string verdict, std::string sentence) {
  SimResult result;
  result.verdict = std::move(verdict);
  result.sentence = std::move(sentence);
  return result;
}

SimResult run_in_child(const TestCall& call, const std::function<SimResult(const Target&)>& work) {
  const auto child_result = sim::run_isolated([&] {
    detach_from_caller();
    intercept_assertions();
    std::optional<UserCodeGuard> code;
    if (call.type != nullptr) code.emplace(*call.type);
    if (call.raft != nullptr) code.emplace(*call.raft);
    watch_user_code_for_library(call.options.endless_after);
    return encode(work(code ? code->target() : Target{}));
  });
  if (!child_result) return make_sim_result("environment", "cannot start the simulator process");
  if (child_result->status != sim::RunStatus::finished) {
    return make_sim_result("environment", "the simulator process died: " + child_result->text);
  }
  SimResult result;
  const bool decoded = decode(child_result->text, result);
  SNOWFLK_ASSERT(decoded);
  return result;
}

StderrCapture::StderrCapture()
    : saved_stderr_(::dup(STDERR_FILENO)), file_(os::open_memory_file("stderr")) {
  ::fcntl(file_, F_SETFL, O_APPEND);
  ::dup2(file_, STDERR_FILENO);
}

StderrCapture::~StderrCapture() {
  ::dup2(saved_stderr_, STDERR_FILENO);
  ::close(saved_stderr_);
  ::close(file_);
}

std::string StderrCapture::last_lines() const {
  constexpr off_t kBytesMax = 2000;
  constexpr int kLinesMax = 4;
  std::string text(kBytesMax, '\0');
  const off_t from = std::max<off_t>(::lseek(file_, 0, SEEK_END) - kBytesMax, 0);
  const ssize_t bytes_read = ::pread(file_, text.data(), text.size(), from);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(bytes_read, 0)));
  while (text.ends_with('\n')) text.pop_back();
  while (std::ranges::count(text, '\n') >= kLinesMax) text.erase(0, text.find('\n') + 1);
  const std::string name = std::string{program_name()} + ": ";
  return text.starts_with(name) ? text.substr(name.size()) : text;
}

// Weak references that detect which test frameworks are linked. They are never called.
[[gnu::weak]] void catch2_symbol() asm("_ZN5Catch16AssertionHandler8completeEv");
[[gnu::weak]] void catch2_benchmark_symbol() asm(
    "_ZN5Catch10RunContext17benchmarkStartingERKNS_13BenchmarkInfoE");
[[gnu::weak]] void googletest_symbol() asm("_ZN7testing8UnitTest11GetInstanceEv");
[[gnu::weak]] void doctest_symbol() asm("_ZN7doctest6detail13ResultBuilder3logEv");
[[gnu::weak]] void boost_test_symbol() asm("_ZN5boost9unit_test9framework17master_test_suiteEv");

namespace {

std::map<std::string_view, detail::TestFramework>& adapters() {
  static std::map<std::string_view, detail::TestFramework> by_name;
  return by_name;
}

std::map<std::string_view, void (*)(const std::string&)>& skip_macros() {
  static std::map<std::string_view, void (*)(const std::string&)> by_name;
  return by_name;
}

/// The start of the result of a skipped run; the macro's message follows.
std::string skip_prefix(std::string_view macro) { return fmt::format("{} ends the run: ", macro); }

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

bool is_skipped(const SimResult& result) {
  return std::ranges::any_of(skip_macros(), [&](const auto& macro) {
    return result.sentence.contains(skip_prefix(macro.first));
  });
}

void repeat_skip(const SimResult& result) {
  for (const auto& [macro, repeat] : skip_macros()) {
    const std::string prefix = skip_prefix(macro);
    const std::size_t at = result.sentence.find(prefix);
    if (at != std::string::npos) repeat(result.sentence.substr(at + prefix.size()));
  }
}

bool has_framework_without_adapter() {
  return &doctest_symbol != nullptr || &boost_test_symbol != nullptr ||
         (&catch2_symbol != nullptr && !adapters().contains(detail::kCatch2)) ||
         (&googletest_symbol != nullptr && !adapters().contains(detail::kGoogleTest));
}

}  // namespace snowflk::host

namespace snowflk::detail {

bool register_framework(const TestFramework& framework) {
  host::adapters().emplace(framework.name, framework);
  return true;
}

bool register_skip(std::string_view macro, void (*repeat)(const std::string&)) {
  host::skip_macros().emplace(macro, repeat);
  return true;
}

void skip_run(std::string_view macro, const std::string& message) {
  sim::abort_worker_run(host::skip_prefix(macro) + message);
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
