// Checks the command line, then runs the subcommand that it names.
#include "tools/cli/program.hpp"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <exception>
#include <memory>
#include <new>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/kv/service.hpp"
#include "core/typed/typed_service.hpp"
#include "sim/scenario/form.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/current_run.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/stop_signals.hpp"
#include "tools/cli/base/user_code.hpp"

namespace snowflk::tools {
namespace {

/// Help that fits into a terminal: an option has its name and, unless it is a flag, the kind of its
/// value; the description is wrapped, and ends with the default.
class HelpFormatter final : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_type_size() == 0 || option->get_positional()) return {};
    const std::string type = option->get_type_name();
    if (type.empty()) return {};
    const std::string kind = type.substr(0, type.find(':'));  // "UINT:UINT in [1 - 64]"
    return kind == "UINT" ? " N" : " VALUE";
  }
  std::string make_option_desc(const CLI::Option* option) const override {
    std::string text = option->get_description();
    if (!option->get_default_str().empty()) text += " [" + option->get_default_str() + "]";
    return wrapped(text);
  }

 private:
  static std::string wrapped(const std::string& text) {
    constexpr std::size_t kColumns = 68;
    std::string lines;
    std::size_t column = 0;
    std::istringstream words{text};
    for (std::string word; words >> word;) {
      const bool fits = column + 1 + word.size() <= kColumns;
      if (column != 0) lines += fits ? ' ' : '\n';
      column = column != 0 && fits ? column + 1 + word.size() : word.size();
      lines += word;
    }
    return lines;
  }
};

std::string exit_code_table() {
  std::string table = "Exit codes:\n";
  for (int code = 0; code < 256; ++code) {
    const std::string_view meaning = meaning_of(static_cast<Exit>(code));
    if (!meaning.empty()) table += fmt::format("  {}  {}\n", code, meaning);
  }
  return table;
}

void add_commands(CLI::App& root, Action& action) {
  auto& sim = *root.add_subcommand("sim", "Run clusters in the simulator");
  sim.require_subcommand(1);
  for (AddCommand* add : kSimCommands) add(sim, action);
  for (AddCommand* add : kCommands) add(root, action);
}

/// If `word` is an option that `command` does not have: the complaint, with the nearest option.
/// Else empty.
std::string unknown_option(const CLI::App& command, std::string_view word) {
  if (!word.starts_with("--") || word.size() == 2) return {};
  const std::string_view name = word.substr(2, word.find('=') - 2);
  std::vector<std::string> known;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& each : option->get_lnames()) known.push_back("--" + each);
  }
  const std::string option = fmt::format("--{}", name);
  if (std::ranges::find(known, option) != known.end()) return {};
  const std::vector<std::string_view> names{known.begin(), known.end()};
  return fmt::format("{} has no option {}{} (see --help)", command.get_name(), option.substr(0, 42),
                     sim::scenario::hint(option, names));
}

/// The complaint about the first word that is no command where one is expected, or about the first
/// unknown option. Empty if there is neither.
std::string unknown_word(const CLI::App& root, int argc, char** argv) {
  const CLI::App* parent = &root;
  for (int at = 1; at < argc; ++at) {
    const std::string_view word = argv[at];
    const auto commands = parent->get_subcommands([](const CLI::App*) { return true; });
    if (commands.empty() || word.starts_with('-')) {
      if (std::string what = unknown_option(*parent, word); !what.empty()) return what;
      continue;
    }
    std::vector<std::string_view> names;
    names.reserve(commands.size());
    const CLI::App* named = nullptr;
    for (const CLI::App* command : commands) {
      names.emplace_back(command->get_name());
      if (command->get_name() == word) named = command;
    }
    if (named == nullptr) {
      return fmt::format("{} has no command \"{}\"{} (see --help)", parent->get_name(),
                         word.substr(0, 40), sim::scenario::hint(word, names));
    }
    parent = named;
  }
  return {};
}

/// Prints help on standard output if it was asked for, else one line on standard error.
Exit report(const CLI::App& root, const CLI::ParseError& error, int argc, char** argv) {
  if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::Success)) {
    std::ostringstream help;
    root.exit(error, help, help);
    Output out;
    out.write(help.str());
    return out.finish(Exit::pass);
  }
  const std::string unknown = unknown_word(root, argc, argv);
  return refuse(unknown.empty() ? fmt::format("{} (see --help)", error.what()) : unknown);
}

Exit run(int argc, char** argv) {
  CLI::App root{fmt::format("A cluster that replicates {}, and the simulator that tests it",
                            served().name())};
  root.name(std::string{program_name()});
  root.formatter(std::make_shared<HelpFormatter>());
  root.footer(exit_code_table());
  root.require_subcommand(1);
  root.set_version_flag("--version", [] { return version_line(); });
  Action action;
  add_commands(root, action);
  try {
    root.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return report(root, error, argc, argv);
  }
  SNOWFLK_ASSERT(action != nullptr);
  if (root.got_subcommand("sim")) end_on_signals();
  return action();
}

/// Prints which assertion failed and how to repeat the run, and ends the process.
void end_on_assertion(const AssertInfo& info) {
  if (Output* story = CurrentStory::output()) story->flush();
  complain(fmt::format("assertion failed: {} ({}:{})", info.expression, info.file, info.line));
  const std::string& command = CurrentRun::command();
  if (!command.empty()) complain(fmt::format("to repeat it: {}", command));
  ::_exit(static_cast<int>(Exit::assertion));
}

}  // namespace

int run_command(int argc, char** argv) {
  // Output sees a reader that closes the pipe as EPIPE (tools/cli/base/output.hpp).
  std::signal(SIGPIPE, SIG_IGN);
  set_assert_handler(end_on_assertion);
  try {
    return static_cast<int>(run(argc, argv));
  } catch (const std::bad_alloc&) {
    complain("out of memory");
    return static_cast<int>(Exit::environment);
  } catch (const std::exception& error) {
    complain(error.what());
    return static_cast<int>(Exit::assertion);
  }
}

}  // namespace snowflk::tools

namespace snowflk {

int run_program(const AnyType& type, int argc, char** argv) {
  if (argc > 0) tools::set_program_name(argv[0]);
  if (const auto wrong = typed::invalid(type)) return static_cast<int>(tools::refuse(*wrong));
  // One process may run the programs of several types, one after the other.
  const tools::ServedType served{type};
  return tools::run_command(argc, argv);
}

}  // namespace snowflk
