// The options of `maelstrom test`.
#pragma once

#include <CLI/CLI.hpp>

#include "sim/host/node/test_arguments.hpp"

namespace snowflk::host::cli {

/// Adds the option `name` of kTestFlags. `arguments` must outlive the parsing.
inline CLI::Option* add_test_option(CLI::App& command, const std::string& name,
                                    maelstrom::TestArguments& arguments) {
  const auto& flag = *std::ranges::find(maelstrom::kTestFlags, name, &maelstrom::TestFlag::name);
  const auto set = [&arguments, name](const std::string& value) { arguments[name] = value; };
  return command
      .add_option_function<std::string>(name == "--workload" ? "-w," + name : name, set, flag.help)
      ->option_text(flag.value_name);
}

/// Adds them all. Only the help of `sim hunt` lists more than -w.
inline void add_test_options(CLI::App& command, maelstrom::TestArguments& arguments) {
  for (const maelstrom::TestFlag& flag : maelstrom::kTestFlags) {
    CLI::Option* const option = add_test_option(command, flag.name, arguments);
    if (command.get_name() != "hunt" && &flag != maelstrom::kTestFlags.data()) option->group("");
  }
  // These have no effect: a budget replaces the first, and stories the others.
  command.add_option("--test-count")->group("");
  command.add_flag("--log-stderr,--log-net-send,--log-net-recv")->group("");
}

}  // namespace snowflk::host::cli
