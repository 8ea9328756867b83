// `snowflk version`: which build this is.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/build_id.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {
namespace {

#if defined(__SANITIZE_ADDRESS__)
constexpr const char* kSanitizers = "address";
#elif defined(__SANITIZE_THREAD__)
constexpr const char* kSanitizers = "thread";
#else
constexpr const char* kSanitizers = "none";
#endif

Exit run(const Target& target, bool verbose) {
  Output out;
  out.line(version_line(target));
  if (verbose) {
    out.line(fmt::format("compiler={} sanitizers={}", __VERSION__, kSanitizers));
  }
  return out.finish(Exit::pass);
}

}  // namespace

std::string version_line(const Target& target) {
  std::string line = fmt::format("snowflk {}", build_id());
  if (program_name() == "snowflk") return line;
  return fmt::format("{}: {} in {}", program_name(), target.name(), line);
}

void add_version(CLI::App& root, Action& action) {
  auto* command = root.add_subcommand("version", "Print the version and the commit of this build");
  const CLI::Option* verbose =
      command->add_flag("--verbose")->description("Print the compiler and the sanitizers too");
  set_action(*command, action,
             [verbose](const Target& target) { return run(target, verbose->count() > 0); });
}

}  // namespace snowflk::host::cli
