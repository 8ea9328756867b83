#include "sim/host/maelstrom/with_maelstrom.hpp"

#include <unistd.h>

#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/maelstrom/node_process.hpp"
#include "sim/host/maelstrom/program_node.hpp"
#include "sim/host/node/test_arguments.hpp"
#include "sim/host/server/program_environment.hpp"
#include "sim/systems/maelstrom/maelstrom_faults.hpp"
#include "sim/systems/maelstrom/maelstrom_system.hpp"
#include "sim/systems/user/time_scale.hpp"

namespace snowflk::host {
namespace {

/// A node that never syncs also counts, if it reads its files again after a restart. One that only
/// writes a log does not. Runs the program in a worker, because it may crash or hang.
bool uses_its_disk(const AnyProtocol& program) {
  const auto result = sim::run_isolated([&] {
    sim::discard_stderr();
    const maelstrom::Launcher& launcher = maelstrom::launcher();
    const AnyProtocol& code = *sim::with_maelstrom_faults(program, "restarts");
    if (sim::writes_to_disk(code)) return "yes";
    if (!launcher.has_written_files) return "no";
    sim::write_and_restart(code);
    return launcher.has_read_files_after_restart ? "yes" : "no";
  });
  return result && result->text == "yes";
}

/// The default faults with --faults and --no-faults applied, separated by commas.
std::string chosen_faults(const AnyProtocol& program, const ProgramOptions& options) {
  const auto is_removed = [&](std::string_view name) {
    return std::ranges::count(options.removed_faults, name) != 0;
  };
  const auto is_default = [&](std::string_view name) {
    return !sim::maelstrom::current_test() && (name == "pauses" || name == "crashes" ||
                                               (name == "restarts" && uses_its_disk(program)));
  };
  std::vector<std::string_view> names;
  for (const std::string_view name : sim::kMaelstromFaultNames) {
    if (is_removed(name)) continue;
    if (std::ranges::count(options.added_faults, name) != 0 || is_default(name)) {
      names.push_back(name);
    }
  }
  return fmt::format("{}", fmt::join(names, ","));
}

/// A node inherits the user's variables, as in Maelstrom, apart from those that vary from one
/// command to the next.
std::vector<std::string> node_environment() {
  std::vector<std::string> variables = repeatable_environment();
  variables.emplace_back("PYTHONFAULTHANDLER=1");
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    const std::string_view prefix = variable.substr(0, variable.find('=') + 1);
    if (prefix == "_=" || prefix == "OLDPWD=" || prefix == "SHLVL=") continue;
    const auto own =
        std::ranges::find_if(variables, [&](auto& it) { return it.starts_with(prefix); });
    if (own == variables.end()) {
      variables.emplace_back(variable);
    } else if (prefix.ends_with("SAN_OPTIONS=") || prefix == "GORACE=" || prefix == "ERL_ZFLAGS=") {
      *own = fmt::format("{} {}", variable, own->substr(prefix.size()));
    }
  }
  return variables;
}

OrExit<supervisor::NodeProgram> read_node_program(const ProgramOptions& options) {
  const std::vector<std::string> words = split_shell_words(options.command);
  const auto name = std::ranges::find_if(words, [](auto& word) { return !word.contains('='); });
  if (name != words.end() && name->ends_with(".wasm")) {
    return usage_error(
        "--maelstrom: {} is WebAssembly. Build a native program instead; for Go: go build -o node",
        sim::printable(*name));
  }
  return supervisor::NodeProgram{.command = options.command,
                                 .arguments = {name, words.end()},
                                 .environment = node_environment(),
                                 .assignments = {words.begin(), name},
                                 .cpu_time_max = options.timeout};
}

/// Sets the test of this process, if Maelstrom's options ask for one, and adds them to `words`.
OrExit<void> set_up_test(ProgramOptions& options, std::vector<std::string>& words) {
  if (options.node_count != 0) {
    words.insert(words.end(), {"--node-count", std::to_string(options.node_count)});
  }
  if (options.test_arguments.empty()) return {};
  const bool has_power_cuts = std::ranges::count(options.added_faults, "restarts") != 0;
  auto test = maelstrom::read_test_options(options.test_arguments, options.added_faults);
  if (!test) return std::unexpected(test.error());
  test->has_power_cuts = has_power_cuts;
  if (options.node_count != 0) test->text += fmt::format(" --node-count {}", options.node_count);
  for (const auto& [flag, value] : options.test_arguments) words.insert(words.end(), {flag, value});
  sim::maelstrom::current_test() = *std::move(test);
  return {};
}

}  // namespace

Exit run_with_maelstrom(const Target& target, ProgramOptions& options, const Action& action) {
  auto words = prepare_program_options(target, options, sim::kMaelstromFaultNames);
  if (!words) return words.error();
  const auto node_program = read_node_program(options);
  if (!node_program) return node_program.error();
  maelstrom::launcher() = {.program = *node_program,
                           .loads_at_each_start = options.process_per_start};
  sim::node_named_zero() = NodeId{options.node_count};
  if (const auto is_valid = set_up_test(options, *words); !is_valid) return is_valid.error();
  std::at_quick_exit([] { maelstrom::launcher().link.reset(); });  // Reaps a worker's programs.
  try {
    maelstrom::NodeProcess{}.start({.node = 1});
  } catch (const sim::NodeFailure& failure) {
    print_error(fmt::format("--maelstrom: `{}` {}", sim::printable(options.command),
                            failure.violation.sentence));
    fmt::print(stderr, "{}{}", failure.violation.details, sim::format_stderr_tail(failure.printed));
    return failure.violation.kind == sim::ViolationKind::limit ? Exit::unfinished : Exit::usage;
  }
  const AnyStore store{.start = maelstrom::start_program_node, .has_cas = true};
  const AnyProtocol program{.name = "the program",
                            .messages = {std::string{sim::kAnyMessageName}},
                            .describe = maelstrom::describe_message,
                            .command = options.command,
                            .renew = maelstrom::forget_loaded_programs,
                            .store = &store,
                            .system = sim::maelstrom::current_test() ? &sim::maelstrom_test_system()
                                                                     : &sim::maelstrom_system()};
  const UserCodeGuard code{*sim::with_maelstrom_faults(program, chosen_faults(program, options)),
                           *std::move(words)};
  return action(code.target());
}

}  // namespace snowflk::host
