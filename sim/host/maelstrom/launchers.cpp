#include "sim/host/maelstrom/launchers.hpp"

#include <unistd.h>

#include <cstdlib>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "core/base/quantity.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/maelstrom/step_protocol.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/run/run_report.hpp"

namespace snowflk::host::maelstrom {
namespace {

namespace protocol = snowflk::maelstrom;

/// A native launcher fixes the random numbers that its program draws while it loads, such as the
/// seed of Python's `random`. So each node has its own launchers, and a run picks one of these
/// many.
constexpr u64 kLaunchersPerNode = 4;

/// Returns the command for the WASI host if `command` has the form `[NAME=VALUE...] FILE.wasm
/// [ARGUMENT...]`, and otherwise an empty string.
std::string wasi_command_for(const std::string& command) {
  const std::vector<std::string> words = split_shell_words(command);
  const auto file = std::ranges::find_if(words, [](auto& word) { return !word.contains('='); });
  if (file == words.end() || !file->ends_with(".wasm")) return {};
  std::string result =
      "command -v node >/dev/null || { echo 'refused needs Node.js 18 or later as `node`, which "
      "runs WebAssembly'; exit; }; exec node -e 'eval(process.env.SNOWFLK_WASI_HOST)' --";
  for (const std::string& word : words) result += ' ' + shell_quote(word);
  return result;
}

// NOLINTBEGIN(concurrency-mt-unsafe): these functions run between fork and exec.
void prepare_wasi_host() {
  ::setenv("SNOWFLK_WASI_HOST", std::string{wasi_host_script()}.c_str(), 1);
}

void prepare_native_program(u64 seed, i64 now_ns) {
  const int library = os::open_memory_file("snowflk-preload");
  if (::write(library, preload_library().data(), preload_library().size()) < 0 ||
      ::dup2(library, protocol::kLibraryFile) < 0 || ::dup2(0, protocol::kCommandFile) < 0 ||
      ::dup2(1, protocol::kAnswerFile) < 0) {
    ::dprintf(1, "refused cannot be started; `ulimit -n` must be at least 1024\n");
    ::_exit(0);
  }
  ::close(library);
  const char* const other_libraries = std::getenv("LD_PRELOAD");
  const std::string libraries = fmt::format("/proc/self/fd/{} {}", protocol::kLibraryFile,
                                            other_libraries == nullptr ? "" : other_libraries);
  ::setenv("LD_PRELOAD", libraries.c_str(), 1);
  ::setenv(protocol::kStartupVariable, fmt::format("{:016x}{:016x}", seed, now_ns).c_str(), 1);
  ::setenv("PYTHONDONTWRITEBYTECODE", "1", 1);  // Nodes may not write files.
  // These vary from one command to the next, and would move the program's memory addresses.
  for (const char* name : {"_", "OLDPWD", "SHLVL"}) ::unsetenv(name);
  os::disable_address_randomization();
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace

std::optional<Launchers>& launchers_instance() {
  static std::optional<Launchers> instance;
  return instance;
}

Launchers::Launchers(ProgramOptions options)
    : options_(std::move(options)), wasi_command_(wasi_command_for(options_.command)) {}

std::shared_ptr<Launcher> Launchers::launcher_for(const NodeStart& start) {
  const bool is_wasi = !wasi_command_.empty();
  // After a restart, a program must not draw the same numbers again: it may use them as ids.
  if (options_.process_per_start || (start.is_restart && !is_wasi)) {
    return start_launcher(start.seed, start.now_ns);
  }
  const u64 seed =
      is_wasi ? 0 : mix64(start.node * kLaunchersPerNode + start.seed % kLaunchersPerNode);
  if (!is_wasi) last_seeds_[start.node] = seed;
  std::shared_ptr<Launcher>& launcher = shared_[seed];
  if (!launcher || !launcher->lines.is_usable()) launcher = start_launcher(seed, 0);
  return launcher;
}

void Launchers::renew() {
  for (const auto& [node, seed] : last_seeds_) shared_.erase(seed);
}

std::shared_ptr<Launcher> Launchers::start_launcher(u64 seed, i64 now_ns) const {
  if (wasi_command_.empty() && preload_library().empty()) {
    throw sim::NodeFailure{sim::interface_violation("is a native program, which needs x86-64"), {}};
  }
  const auto launcher = wasi_command_.empty()
                            ? std::make_shared<Launcher>(
                                  options_.command, [&] { prepare_native_program(seed, now_ns); })
                            : std::make_shared<Launcher>(wasi_command_, prepare_wasi_host);
  std::string greeting;
  try {
    greeting = launcher->lines.exchange(options_.timeout);
  } catch (sim::NodeFailure& failure) {
    if (failure.violation.rule != sim::kHangRule) throw;
    failure.violation.sentence = fmt::format(
        "does not start within {}. It must not redirect standard input or output, and must not "
        "spin; if it is only slow, raise --node-timeout",
        print(options_.timeout));
    throw;
  }
  launcher->startup_output = launcher->lines.printed();
  if (greeting == "ready") return launcher;
  constexpr std::string_view kRefused = "refused ";
  constexpr std::size_t kShownBytes = 500;
  const std::string text = sim::printable(greeting, kShownBytes);
  throw sim::NodeFailure{
      sim::interface_violation(text.starts_with(kRefused)
                                   ? text.substr(kRefused.size())
                                   : fmt::format("prints `{}` before the node starts", text)),
      launcher->startup_output};
}

}  // namespace snowflk::host::maelstrom
