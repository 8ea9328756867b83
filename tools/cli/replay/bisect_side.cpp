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

namespace snowflk::host::cli {
namespace {

std::unexpected<Exit> broken(const std::string& message) {
  complain(message);
  return std::unexpected(Exit::environment);
}

std::string complaints_beside(const std::string& file) { return file + ".err"; }

/// Makes glibc fill allocated and freed memory with junk.
constexpr const char* kStirred =
    "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0";

/// Runs `sim replay` with `words` and its output in `file`, and returns the exit code.
OrExit<int> run_replay(const Side& side, std::vector<std::string> words, const std::string& file) {
  words.insert(words.begin(), {side.binary, "sim", "replay", side.file});
  words.insert(words.end(), side.options.begin(), side.options.end());
  constexpr int kCannotRun = 127;
  constexpr int kAskAgainMs = 100;
  std::error_code absent;
  for (const std::string& old : {file, complaints_beside(file)}) {
    std::filesystem::remove(old, absent);
  }
  if (::access(words.front().c_str(), X_OK) != 0) {
    return broken(fmt::format("{}: {}", words.front(), std::generic_category().message(errno)));
  }
  auto child = real::Process::start(
      words, file,
      {.errors = complaints_beside(file), .variable = side.perturbs_memory ? kStirred : ""});
  if (!child) return broken(child.error().text);
  std::optional<real::ProcessEnd> end;
  while (!end && side.keep_waiting()) end = child->wait(kAskAgainMs);
  if (!end || !side.keep_waiting()) return std::unexpected(Exit::unfinished);
  if (end->signal != 0) return 128 + end->signal;
  if (end->exit_code == kCannotRun) return broken(words.front() + ": it cannot be started");
  return end->exit_code;
}

}  // namespace

OrExit<Read> read_side(const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected(refuse(text.error()));
  Read read;
  read.text = *std::move(text);
  auto recording = sim::chain::read_recording(read.text);
  if (!recording) return usage_error("{}: {}", file, recording.error());
  // The recording borrows from the text, whose bytes stay in place when it is moved.
  read.recording = *std::move(recording);
  return read;
}

OrExit<Read> Side::chain(const std::string& window) const {
  const std::string path = prefix + ".chain";
  const std::string out = prefix + ".out";
  std::vector<std::string> words{"--chain", path};
  if (!window.empty()) words.insert(words.end(), {"--window", window});
  const auto exit = run_replay(*this, words, out);
  const bool ran_nothing =
      exit == static_cast<int>(Exit::usage) || exit == static_cast<int>(Exit::environment);
  if (ran_nothing || (!exit && exit.error() != Exit::unfinished)) {
    fmt::print(stderr, "{}", read_file(complaints_beside(out)).value_or(""));
  }
  if (!exit) return std::unexpected(exit.error());
  const std::string build = binary == kThisBuild ? "this build" : binary;
  if (ran_nothing) {
    return broken(fmt::format("{}: {} could not run it (exit code {})", file, build, *exit));
  }
  if (std::error_code error; std::filesystem::exists(path, error)) return read_side(path);
  return usage_error(
      "{}: it wrote no chain file, so it is not a build of snowflk that can be compared", build);
}

OrExit<std::string> Side::state(u64 event) const {
  const std::string out = prefix + ".state";
  const auto exit = run_replay(*this, {"--at", std::to_string(event), "--state"}, out);
  if (!exit) return std::unexpected(exit.error());
  auto text = read_file(out);
  if (!text) return broken(text.error().message);
  return *std::move(text);
}

}  // namespace snowflk::host::cli
