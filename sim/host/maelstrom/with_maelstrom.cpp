#include "sim/host/maelstrom/with_maelstrom.hpp"

#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/maelstrom/launchers.hpp"
#include "sim/host/maelstrom/lin_kv_node.hpp"
#include "sim/systems/maelstrom/maelstrom_faults.hpp"
#include "sim/systems/maelstrom/maelstrom_system.hpp"
#include "sim/systems/user/time_scale.hpp"

namespace snowflk::host {
namespace {

/// Runs the program in a worker, because it may crash or hang.
bool uses_its_disk(const AnyProtocol& program) {
  const auto result = sim::run_isolated([&] {
    sim::discard_stderr();
    return sim::writes_to_disk(*sim::with_maelstrom_faults(program, "")) ? "yes" : "no";
  });
  return result && result->text == "yes";
}

/// The default faults with --faults and --no-faults applied, separated by commas.
std::string chosen_faults(const AnyProtocol& program, const ProgramOptions& options) {
  const auto is_removed = [&](std::string_view name) {
    return std::ranges::count(options.removed_faults, name) != 0;
  };
  std::vector<std::string_view> names;
  for (const std::string_view name : sim::kMaelstromFaultNames) {
    if (is_removed(name)) continue;
    if (std::ranges::count(options.added_faults, name) != 0 || name == "pauses" ||
        name == "crashes" || (name == "restarts" && uses_its_disk(program))) {
      names.push_back(name);
    }
  }
  return fmt::format("{}", fmt::join(names, ","));
}

void discard_launchers() { maelstrom::launchers_instance()->clear(); }

}  // namespace

Exit run_with_maelstrom(const Target& target, ProgramOptions& options, const Action& action) {
  auto words = prepare_program_options(target, options, sim::kMaelstromFaultNames);
  if (!words) return words.error();

  std::at_quick_exit(discard_launchers);  // Reaps the programs when a worker exits.
  try {
    maelstrom::launchers_instance().emplace(options).launcher_for({.node = 1});
  } catch (const sim::NodeFailure& failure) {
    print_error(fmt::format("--maelstrom: `{}` {}", sim::printable(options.command),
                            failure.violation.sentence));
    fmt::print(stderr, "{}", sim::format_stderr_tail(failure.printed));
    return Exit::usage;
  }
  const AnyStore store{.start = maelstrom::start_lin_kv_node, .has_cas = true};
  const AnyProtocol program{.name = "the program",
                            .messages = {std::string{sim::kAnyMessageName}},
                            .describe = maelstrom::describe_message,
                            .command = options.command,
                            .renew = [] { maelstrom::launchers_instance()->renew(); },
                            .store = &store,
                            .system = &sim::maelstrom_system()};
  const UserCodeGuard code{*sim::with_maelstrom_faults(program, chosen_faults(program, options)),
                           *std::move(words)};
  return action(code.target());
}

}  // namespace snowflk::host
