// The options for testing other nodes: --node and its settings, and --example-raft.
#include <cstdlib>
#include <memory>

#include <CLI/CLI.hpp>

#include "sim/host/node/with_program.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/example_raft.hpp"

namespace snowflk::host::cli {

ActionMiddleware add_node_options(CLI::App& command) {
  const auto arguments = std::make_shared<ProgramOptions>();
  auto* node = command.add_option("--node", arguments->command,
                                  "Test the Raft or store that this shell command runs; see "
                                  "docs/test/ANY_LANGUAGE.md and ANY_STORE.md");
  node->option_text("COMMAND")->check(
      [](const std::string& text) { return text.empty() ? "the value is empty" : ""; });
  command
      .add_option("--node-timeout", arguments->timeout_text,
                  "The timeout for each reply of the --node program [10s]")
      ->needs(node);
  command
      .add_flag("--process-per-start", arguments->process_per_start,
                "Spawn a new --node process each time a node starts")
      ->needs(node);
  const auto example = std::make_shared<std::string>();  // "true" if the flag has no value
  command
      .add_flag(kExampleRaftFlag, *example,
                "Test the playground's example Raft; --example-raft=NAME or $MISTAKE enables a bug")
      ->excludes(node);
  return [arguments, example](const Target& target, const Action& action) {
    if (!example->empty() && *example != "false") {
      // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet.
      if (*example != "true") ::setenv("MISTAKE", example->c_str(), 1);
      return run_with_example_raft(target, action);
    }
    return arguments->command.empty() ? action(target)
                                      : run_with_program(target, *arguments, action);
  };
}

}  // namespace snowflk::host::cli
