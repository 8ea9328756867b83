#include "sim/host/testing/child_call.hpp"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>

#include "core/base/assert.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/testing/frameworks.hpp"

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

}  // namespace snowflk::host
