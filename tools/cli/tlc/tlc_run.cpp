#include "tools/cli/tlc/tlc_run.hpp"

#include <unistd.h>

#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include <fmt/format.h>

#include "real/os/process.hpp"
#include "real/os/text.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/base/stop_signals.hpp"
#include "tools/cli/tlc/tlc_module.hpp"

namespace snowflk::host::cli {
namespace {

std::unexpected<Exit> tlc_environment_error(const std::string& description) {
  return std::unexpected(report_error(Exit::environment, description));
}

/// The first executable file `name` in the directories of PATH; empty: there is none.
std::string find_program(std::string_view name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): this process has one thread.
  const char* variable = std::getenv("PATH");
  std::string_view rest = variable == nullptr ? "" : variable;
  while (!rest.empty()) {
    const auto path = std::filesystem::path{real::take_field(rest, ':')} / name;
    std::error_code ignored;
    const bool is_file = std::filesystem::is_regular_file(path, ignored);
    if (is_file && ::access(path.c_str(), X_OK) == 0) return path.string();
  }
  return {};
}

/// Writes the modules, and symlinks the jar so that no user-supplied path appears in the classpath.
OrExit<void> write_tlc_inputs(const ScratchDirectory& scratch, const TlcLines& lines,
                              const TlcFiles& files) {
  std::error_code error;
  const auto jar = std::filesystem::absolute(files.jar, error);
  if (!error) std::filesystem::create_symlink(jar, scratch.file("tla2tools.jar"), error);
  if (!error) std::filesystem::create_directory(scratch.file(".tlaplus"), error);
  if (error) return tlc_environment_error(fmt::format("{}: {}", scratch.file(""), error.message()));
  const std::pair<std::string_view, std::string_view> texts[] = {
      {"raft.tla", files.raft},
      {"snowflk_trace.tla", tlc_module()},
      {"snowflk_trace.cfg", tlc_settings()},
      {"snowflk_lines.tla", lines.module},
      // Without this file, TLC looks for a host that collects statistics.
      {".tlaplus/esc.txt", "NO_STATISTICS\n"}};
  for (const auto& [name, text] : texts) {
    if (const auto problem = write_file(scratch.file(name), text)) {
      return std::unexpected(fail_with(*problem));
    }
  }
  return {};
}

}  // namespace

OrExit<std::string> run_tlc(const TlcLines& lines, const TlcFiles& files) {
  const std::string java = find_program("java");
  if (java.empty()) return tlc_environment_error("java: not found in PATH; TLC needs it");
  const StopSignals signals;
  ScratchDirectory scratch;
  if (!scratch.make()) return std::unexpected(Exit::environment);
  if (const auto prepared = write_tlc_inputs(scratch, lines, files); !prepared) {
    return std::unexpected(prepared.error());
  }
  // A trace is a single behaviour, so one worker suffices. -deadlock stops TLC from reporting its
  // end as a deadlock.
  const std::vector<std::string> words{java,
                                       "-XX:+UseSerialGC",
                                       "-Duser.home=" + scratch.file(""),
                                       "-Djava.io.tmpdir=" + scratch.file(""),
                                       "-cp",
                                       scratch.file("tla2tools.jar"),
                                       "tlc2.TLC",
                                       "-workers",
                                       "1",
                                       "-deadlock",
                                       "-metadir",
                                       scratch.file("states"),
                                       "-config",
                                       scratch.file("snowflk_trace.cfg"),
                                       scratch.file("snowflk_trace.tla")};
  const std::string log = scratch.file("log");
  auto process = real::Process::start(words, log);
  if (!process) return tlc_environment_error(process.error().text);
  constexpr int kPollMs = 100;
  while (!process->wait(kPollMs)) {
    if (!StopSignals::was_requested()) continue;
    print_error("stopped before TLC had read the whole trace");
    return std::unexpected(Exit::unfinished);
  }
  auto tlc_output = read_file(log);
  if (!tlc_output) return tlc_environment_error(tlc_output.error().message);
  return *std::move(tlc_output);
}

std::optional<TraceLineError> tlc_report(std::string_view tlc_output) {
  constexpr std::string_view kReportPrefix = "\"snowflk: ";
  const std::size_t start = tlc_output.find(kReportPrefix);
  if (start == std::string_view::npos) return std::nullopt;
  std::string_view text = tlc_output.substr(start + kReportPrefix.size());
  text = text.substr(0, text.find("\"\n"));
  TraceLineError report;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), report.line);
  if (error != std::errc{} || end == text.data() + text.size()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()) + 1);
  report.variable = real::take_field(text, ' ');
  report.description = text;
  return report;
}

std::string tlc_error(std::string_view tlc_output) {
  constexpr std::string_view kErrorMarkers[] = {"Error: ", "rror", "xception"};
  for (const std::string_view error_marker : kErrorMarkers) {
    const std::size_t at = tlc_output.find(error_marker);
    if (at == std::string_view::npos) continue;
    const std::size_t start = tlc_output.rfind('\n', at) + 1;  // npos + 1 is 0.
    return std::string{tlc_output.substr(start, tlc_output.find('\n', at) - start)};
  }
  return "its output contains no error message";
}

}  // namespace snowflk::host::cli
