#include "sim/host/maelstrom/with_maelstrom.hpp"

#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/maelstrom/launchers.hpp"
#include "sim/host/maelstrom/lin_kv_node.hpp"
#include "sim/systems/maelstrom/maelstrom_system.hpp"

namespace snowflk::host {
namespace {

constexpr auto kMaelstromFaultNames =
    std::to_array<std::string_view>({"duplicates", "pauses", "drift", "crashes", "restarts"});

/// Sorts the names of --faults, and removes repeated ones.
OrExit<std::vector<std::string_view>> parse_maelstrom_faults(
    const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (std::ranges::count(kMaelstromFaultNames, name) != 0) continue;
    return usage_error(
        "--faults: expected {}, found '{}'; partitions, delay and loss are always on",
        fmt::join(kMaelstromFaultNames, ", "), sim::printable(name, 60));
  }
  std::vector<std::string_view> faults;
  std::ranges::copy_if(kMaelstromFaultNames, std::back_inserter(faults),
                       [&](std::string_view name) { return std::ranges::count(names, name) != 0; });
  return faults;
}

stores::Survives maelstrom_fault_model(const std::vector<std::string_view>& faults) {
  const auto has = [&](std::string_view name) { return std::ranges::count(faults, name) != 0; };
  const u32 down_for_good = has("crashes") ? stores::kMinority : 0;
  return {.down = has("restarts") ? stores::kAll : down_for_good,
          .down_for_good = down_for_good,
          .restarts = has("restarts"),
          .duplicates = has("duplicates"),
          .pauses = has("pauses"),
          .clock_jumps = false,
          .drift_ppm = has("drift") ? stores::Survives{}.drift_ppm : 0};
}

void discard_launchers() { maelstrom::launchers_instance()->clear(); }

}  // namespace

Exit run_with_maelstrom(const Target& target, ProgramOptions& options, const Action& action) {
  auto words = prepare_program_options(target, options);
  if (!words) return words.error();
  const auto faults = parse_maelstrom_faults(options.maelstrom_faults);
  if (!faults) return faults.error();
  const std::string faults_text = fmt::format("{}", fmt::join(*faults, ","));
  if (!faults->empty()) words->insert(words->end(), {"--faults", faults_text});

  std::at_quick_exit(discard_launchers);  // Reaps the programs when a worker exits.
  try {
    maelstrom::launchers_instance().emplace(options).launcher_for({.node = 1});
  } catch (const sim::NodeFailure& failure) {
    print_error(fmt::format("--maelstrom: `{}` {}", sim::printable(options.command),
                            failure.violation.sentence));
    fmt::print(stderr, "{}", sim::format_stderr_tail(failure.printed));
    return Exit::usage;
  }
  const AnyStore store{.start = maelstrom::start_lin_kv_node,
                       .has_cas = true,
                       .survives = maelstrom_fault_model(*faults)};
  const AnyProtocol program{.name = "the program",
                            .messages = {std::string{sim::kAnyMessageName}},
                            .describe = maelstrom::describe_message,
                            .command = options.command,
                            .renew = [] { maelstrom::launchers_instance()->renew(); },
                            .store = &store,
                            .maelstrom_faults = faults_text.c_str(),
                            .system = &sim::maelstrom_system()};
  const UserCodeGuard code{program, *std::move(words)};
  return action(code.target());
}

}  // namespace snowflk::host
