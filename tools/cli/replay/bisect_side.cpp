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

namespace snowflk::tools {
namespace {

std::unexpected<Exit> broken(const std::string& sentence) {
  complain(sentence);
  return std::unexpected(Exit::environment);
}

std::string complaints_beside(const std::string& file) { return file + ".err"; }

/// Makes glibc fill memory with other bytes when it is allocated and when it is freed.
constexpr const char* kStirred =
    "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0";

/// Runs `words` and returns the exit code. Prints what went wrong if it could not run.
OrExit<int> run_program(const std::vector<std::string>& words, const std::string& file,
                        bool stirred, const std::function<bool()>& goes_on) {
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
      words, file, {.errors = complaints_beside(file), .variable = stirred ? kStirred : ""});
  if (!child) return broken(child.error().text);
  std::optional<real::ProcessEnd> end;
  while (!end && goes_on()) end = child->wait(kAskAgainMs);
  if (!end || !goes_on()) return std::unexpected(Exit::unfinished);
  if (end->signal != 0) return 128 + end->signal;
  if (end->exit_code == kCannotRun) return broken(words.front() + ": it cannot be started");
  return end->exit_code;
}

void add_node_and_seed(const Target& target, std::vector<std::string>& words,
                       const std::string& seed) {
  words.insert(words.end(), target.node_arguments.begin(), target.node_arguments.end());
  if (seed.empty()) return;
  words.emplace_back("--seed");
  words.push_back(seed);
}

/// Prints what a child printed on its standard error.
void repeat_complaints(const std::string& file) {
  const auto text = read_file(complaints_beside(file));
  if (text) fmt::print(stderr, "{}", *text);
}

/// Whether the exit code says that nothing was run.
bool nothing_ran(int exit) {
  return exit == static_cast<int>(Exit::usage) || exit == static_cast<int>(Exit::environment);
}

}  // namespace

OrExit<Read> read_side(const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected(refuse(text.error()));
  Read read;
  read.text = *std::move(text);
  auto recording = sim::chain::read_recording(read.text);
  if (!recording) return std::unexpected(refuse(fmt::format("{}: {}", file, recording.error())));
  // The recording borrows from the text, whose bytes stay in place when it is moved.
  read.recording = *std::move(recording);
  return read;
}

std::string Side::build() const { return binary_ == kThisBuild ? "this build" : binary_; }

OrExit<std::string> Side::chain(const std::string& file, const std::string& seed,
                                const std::string& window) const {
  std::string chain = scratch_->file(name_ + ".chain");
  std::vector<std::string> words{binary_, "sim", "replay", file, "--chain", chain};
  if (!window.empty()) {
    words.emplace_back("--window");
    words.push_back(window);
  }
  add_node_and_seed(*target_, words, seed);
  const std::string out = scratch_->file(name_ + ".out");
  const auto exit = run_program(words, out, stirred_, goes_on_);
  const bool stopped = !exit && exit.error() == Exit::unfinished;
  if (!stopped && (!exit || nothing_ran(*exit))) repeat_complaints(out);
  if (!exit) return std::unexpected(exit.error());
  if (nothing_ran(*exit)) {
    return broken(fmt::format("{}: {} could not run it (exit code {})", file, build(), *exit));
  }
  if (std::error_code error; !std::filesystem::exists(chain, error)) {
    return std::unexpected(refuse(fmt::format(
        "{}: it wrote no chain file, so it is not a build of snowflk that can be compared",
        build())));
  }
  return chain;
}

OrExit<std::string> Side::state(const std::string& file, const std::string& seed, u64 event) const {
  const std::string out = scratch_->file(name_ + ".state");
  std::vector<std::string> words{binary_,  "sim", "replay", file, "--at", std::to_string(event),
                                 "--state"};
  add_node_and_seed(*target_, words, seed);
  const auto exit = run_program(words, out, stirred_, goes_on_);
  if (!exit) return std::unexpected(exit.error());
  auto text = read_file(out);
  if (!text) return broken(text.error().sentence);
  return *std::move(text);
}

}  // namespace snowflk::tools
