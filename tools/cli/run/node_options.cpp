// The options for testing other nodes: --node, --maelstrom, --server, their settings, and
// --example-raft.
#include <cstdlib>
#include <memory>

#include <CLI/CLI.hpp>

#include "sim/host/base/output.hpp"
#include "sim/host/maelstrom/with_maelstrom.hpp"
#include "sim/host/server/with_server.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/example_raft.hpp"
#include "tools/cli/run/maelstrom_options.hpp"

namespace snowflk::host::cli {
namespace {

Exit run_with_chosen_program(const Target& target, ProgramOptions& arguments,
                             const std::string& example, const Action& action) {
  if (arguments.flag == "--server") return run_with_server(target, arguments, action);
  if (arguments.flag == "--maelstrom") return run_with_maelstrom(target, arguments, action);
  if (!arguments.test_arguments.empty()) {
    return fail_with(arguments.test_arguments.rbegin()->first + " requires --maelstrom");
  }
  if (!arguments.added_faults.empty() || !arguments.removed_faults.empty()) {
    return fail_with(std::string{arguments.added_faults.empty() ? "--no-faults" : "--faults"} +
                     " requires --maelstrom or --server");
  }
  if (!arguments.command.empty()) return run_with_program(target, arguments, action);
  if (arguments.process_per_start || !arguments.timeout_text.empty()) {
    return fail_with(
        std::string{arguments.process_per_start ? "--process-per-start" : "--node-timeout"} +
        " requires --node or --maelstrom");
  }
  if (example.empty() || example == "false") return action(target);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet.
  if (example != "true") ::setenv("MISTAKE", example.c_str(), 1);
  return run_with_example_raft(target, action);
}

/// Makes --node-count stand for --nodes.
void set_cluster_size(CLI::App& command, const std::string& count) {
  CLI::Option* const nodes = command.get_option_no_throw("--nodes");
  if (nodes == nullptr) return;
  if (nodes->count() == 0) nodes->add_result(count)->run_callback();
  const std::string& sizes = nodes->results().back();
  if (sizes != count && sizes != count + ".." + count) {
    throw CLI::ValidationError{"it contradicts --nodes"};
  }
}

}  // namespace

ActionMiddleware add_node_options(CLI::App& command) {
  const auto arguments = std::make_shared<ProgramOptions>();
  const auto add_program = [&](const char* flag, const char* description) {
    return command.add_option(flag, arguments->command, description)
        ->option_text("COMMAND")
        ->check([](const std::string& text) { return text.empty() ? "the value is empty" : ""; });
  };
  auto* node = add_program("--node",
                           "Test the Raft or store that this shell command runs; see "
                           "docs/test/YOUR_SYSTEM.md");
  auto* maelstrom = add_program("--maelstrom,--bin",
                                "Test the unmodified Maelstrom node that this shell command "
                                "runs; see docs/test/MAELSTROM.md");
  maelstrom->excludes(node)->each([arguments](const auto&) { arguments->flag = "--maelstrom"; });
  command
      .add_option("--node-count", arguments->node_count,
                  "For --maelstrom: use this many nodes, and name them from n0 as Maelstrom does")
      ->check(CLI::Range(1U, sim::kHostsMax))
      ->each([&command](const std::string& count) { set_cluster_size(command, count); })
      ->needs(maelstrom);
  add_test_options(command, arguments->test_arguments);
  auto* server =
      add_program("--server",
                  "Test the unmodified server that this shell command runs, with "
                  "placeholders such as {id}, {ip} and {peers}; see docs/test/SERVERS.md");
  server->excludes(node, maelstrom)->each([arguments](const auto&) {
    arguments->flag = "--server";
  });
  command
      .add_option("--client", arguments->client,
                  "For --server: resp:PORT, or a shell command that prints a history")
      ->needs(server);
  command
      .add_option(
          "--disk", arguments->disk,
          "For --server: what a power cut keeps, as on ext4 or only as POSIX promises [ext4]")
      ->check(CLI::IsMember({"ext4", "strict"}))
      ->needs(server);
  command
      .add_option("--date", arguments->date,
                  "For --server: the day on which each run begins [2023-11-14]")
      ->needs(server);
  const auto add_faults = [&](const char* flag, std::vector<std::string>& names, const char* help) {
    command.add_option(flag, names, help)->delimiter(',')->allow_extra_args(false);
  };
  add_faults("--faults", arguments->added_faults,
             "Add these faults to the defaults. For --maelstrom: duplicates, drift, restarts. For "
             "--server: clocks, disk-errors, disk-full");
  add_faults("--no-faults", arguments->removed_faults,
             "Remove these default faults. For --maelstrom: pauses, crashes, restarts. For "
             "--server: partitions, resets, kills, power-cuts, stops, pauses, stalls");
  command.add_option("--node-timeout", arguments->timeout_text,
                     "The timeout for each reply of the --node or --maelstrom program, or for "
                     "computing without a system call in a --server [10s]");
  command
      .add_flag("--process-per-start", arguments->process_per_start,
                "Start the --node or --maelstrom program from scratch each time a node starts")
      ->excludes(server);
  const auto example = std::make_shared<std::string>();  // "true" if the flag has no value
  command
      .add_flag(kExampleRaftFlag, *example,
                "Test the playground's example Raft; --example-raft=NAME or $MISTAKE enables a bug")
      ->excludes(node, maelstrom, server);
  return [arguments, example](const Target& target, const Action& action) {
    return run_with_chosen_program(target, *arguments, *example, action);
  };
}

}  // namespace snowflk::host::cli
