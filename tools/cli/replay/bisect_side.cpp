#include "tools/cli/replay/bisect_side.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "real/os/process.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host::cli {
namespace {

std::unexpected<Exit> environment_failure(const std::string& message) {
  print_error(message);
  return std::unexpected(Exit::environment);
}

std::string stderr_path_for(const std::string& file) { return file + ".err"; }

/// Makes glibc fill allocated and freed memory with junk.
constexpr const char* kMallocPerturbEnv =
    "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0";

/// Runs `sim replay` with `words` and its output in `file`, and returns the exit code.
OrExit<int> run_replay(const BisectSide& side, std::vector<std::string> words,
                       const std::string& file) {
  words.insert(words.begin(), {side.binary, "sim", "replay", side.file});
  words.insert(words.end(), side.options.begin(), side.options.end());
  constexpr int kCannotRunExitCode = 127;
  constexpr int kStopPollIntervalMs = 100;
  std::error_code ignored;
  for (const std::string& stale_path : {file, stderr_path_for(file)}) {
    std::filesystem::remove(stale_path, ignored);
  }
  if (::access(words.front().c_str(), X_OK) != 0) {
    return environment_failure(
        fmt::format("{}: {}", words.front(), std::generic_category().message(errno)));
  }
  auto child = real::Process::start(
      words, file,
      {.errors = stderr_path_for(file), .variable = side.perturbs_memory ? kMallocPerturbEnv : ""});
  if (!child) return environment_failure(child.error().text);
  std::optional<real::ProcessExit> end;
  while (!end && side.keep_waiting()) end = child->wait(kStopPollIntervalMs);
  if (!end || !side.keep_waiting()) return std::unexpected(Exit::unfinished);
  if (end->signal != 0) return 128 + end->signal;
  if (end->exit_code == kCannotRunExitCode) {
    return environment_failure(words.front() + ": it cannot be started");
  }
  return end->exit_code;
}

}  // namespace

OrExit<ParsedRunFile> read_run_file(const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected(fail_with(text.error()));
  ParsedRunFile read;
  read.text = *std::move(text);
  auto recording = sim::chain::parse_run_file(read.text);
  if (!recording) {
    const auto advice = wrong_command_message(file, read.text, InputFileKind::trace);
    return usage_error("{}", advice.value_or(fmt::format("{}: {}", file, recording.error())));
  }
  // The recording borrows from the text, whose bytes stay in place when it is moved.
  read.recording = *std::move(recording);
  return read;
}

OrExit<ParsedRunFile> BisectSide::chain(const std::string& window) const {
  const std::string path = prefix + ".chain";
  const std::string out = prefix + ".out";
  std::vector<std::string> words{"--chain", path};
  if (!window.empty()) words.insert(words.end(), {"--window", window});
  const auto exit = run_replay(*this, words, out);
  const bool failed_to_run =
      exit == static_cast<int>(Exit::usage) || exit == static_cast<int>(Exit::environment);
  if (failed_to_run || (!exit && exit.error() != Exit::unfinished)) {
    fmt::print(stderr, "{}", read_file(stderr_path_for(out)).value_or(""));
  }
  if (!exit) return std::unexpected(exit.error());
  const std::string build = binary == os::kOwnExecutablePath ? "this build" : binary;
  if (failed_to_run) {
    return environment_failure(
        fmt::format("{}: {} could not run it (exit code {})", file, build, *exit));
  }
  if (std::error_code error; std::filesystem::exists(path, error)) return read_run_file(path);
  return usage_error(
      "{}: it wrote no digest file for --chain, so it is not a build of snowflk that can be "
      "compared",
      build);
}

OrExit<std::string> BisectSide::state(u64 event) const {
  const std::string out = prefix + ".state";
  const auto exit = run_replay(*this, {"--at", std::to_string(event), "--state"}, out);
  if (!exit) return std::unexpected(exit.error());
  auto text = read_file(out);
  if (!text) return environment_failure(text.error().message);
  return *std::move(text);
}

}  // namespace snowflk::host::cli
