// The help of every command is complete and true, also in a program with a user type.
#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "tests/tools/command.hpp"
#include "tools/cli/program.hpp"

namespace snowflk::testing {
namespace {

/// The lines below `title` that are indented by exactly two columns.
std::vector<std::string> items_below(const std::string& help, const std::string& title) {
  const std::vector<std::string> lines = lines_of(help);
  std::vector<std::string> items;
  auto at = std::ranges::find(lines, title);
  if (at == lines.end()) return items;
  for (++at; at != lines.end() && !at->empty(); ++at) {
    if (!at->starts_with("   ")) items.push_back(at->substr(2));
  }
  return items;
}

std::string exit_codes_in(const std::string& help) {
  std::string codes;
  for (const std::string& item : items_below(help, "Exit codes:")) {
    codes += (codes.empty() ? "" : " ") + words_in(item).front();
  }
  return codes;
}

/// The examples are only read, and never run: some would start a server.
void check_examples(const std::string& program, const std::string& command,
                    const std::string& help) {
  const std::vector<std::string> examples = items_below(help, "Examples:");
  CHECK_FALSE(examples.empty());
  for (const std::string& example : examples) {
    INFO(example);
    REQUIRE(example.starts_with(program + command));
    CHECK(host::cli::read_command_line({}, host::cli::all_commands(),
                                       words_in(example.substr(program.size())))
              .has_value());
  }
}

TEST_CASE("each help has examples that parse, names its values, and lists exit codes") {
  const std::string program = GENERATE("snowflk", "counter");
  const Scratch scratch;
  std::vector<std::string> commands{""};
  for (std::size_t at = 0; at < commands.size(); ++at) {
    const std::string command = commands[at];
    const Ran ran = run_program(scratch, SNOWFLK_BINARY_DIR "/bin/" + program, "help" + command);
    INFO(program << command << "\n" << ran.out);
    CHECK(ran.exit == 0);
    CHECK(contains(ran.out, "Usage: " + program + command + " "));
    check_examples(program, command, ran.out);
    CHECK_FALSE(exit_codes_in(ran.out).empty());
    CHECK(ran.out.find("Exit codes") == ran.out.rfind("Exit codes"));
    CHECK_FALSE(contains(ran.out, " VALUE"));
    if (program != "snowflk") CHECK_FALSE(contains(ran.out, "  snowflk "));
    for (const std::string& line : lines_of(ran.out)) CHECK(line.size() <= 100);
    for (const std::string& item : items_below(ran.out, "Subcommands:")) {
      commands.push_back(command + " " + words_in(item).front());
    }
  }
  CHECK(std::ranges::find(commands, " sim campaign merge") != commands.end());
}

TEST_CASE("a help lists only the exit codes of its command") {
  const Scratch scratch;
  const auto codes = [&](const std::string& command) {
    return exit_codes_in(snowflk(scratch, command + " --help").out);
  };
  CHECK(codes("sim check") == "0 1 2 3 4 5 8");
  CHECK(codes("sim campaign run") == "0 1 2 8 42");
  CHECK(codes("status") == "0 1 2 4");
  CHECK(codes("member add") == "0 1 2");
}

TEST_CASE("help, --help and the program alone print the same help") {
  const Scratch scratch;
  CHECK(snowflk(scratch, "help sim run").out == snowflk(scratch, "sim run --help").out);
  const Ran alone = snowflk(scratch, "");
  CHECK(alone.exit == 1);
  CHECK(contains(alone.out, "Subcommands:"));
  CHECK(alone.out == snowflk(scratch, "help").out);
  CHECK(alone.out == snowflk(scratch, "--help").out);
}

TEST_CASE("help suggests the nearest match") {
  const Scratch scratch;
  const std::pair<std::string, std::string> advice[] = {
      {"senario", R"(The nearest help topic is "scenario".)"},
      {"vote_onc", R"(The nearest help topic is "vote_once".)"},
      {"settings", R"(The other help topics are "scenario", "checks" and "faults".)"},
      {"scenario propos", R"(The nearest is "propose".)"},
      {"scenario everything", R"(The tables are "scenario", "network", )"},
      {"scenario node release", "It takes only one name."}};
  for (const auto& [words, sentence] : advice) check_refused(scratch, "help " + words, sentence);
}

TEST_CASE("help explains each setting in the faults line of a random run") {
  const Scratch scratch;
  const std::string help = snowflk(scratch, "help faults --markdown").out;
  const std::string out = snowflk(scratch, "sim swarm --seeds 1..1 --verbose").out;
  const std::size_t first = out.find(" chaos=");
  REQUIRE(first != std::string::npos);
  std::istringstream settings{out.substr(first, out.find(" with ", first) - first)};
  for (std::string setting; settings >> setting;) {
    CAPTURE(setting);
    CHECK(contains(help, '`' + setting.substr(0, setting.find('=')) + '`'));
  }
  CHECK(contains(help, "| `jam_every` | duration | "));
}

TEST_CASE("help explains the keys of scenarios, the checks, and one property") {
  const Scratch scratch;
  CHECK(contains(snowflk(scratch, "help scenario --markdown").out, "| `power_cut` |"));
  const std::string row = snowflk(scratch, "help scenario transfer").out;
  CHECK((contains(row, "ask") && !contains(row, "power_cut")));
  const std::string table = snowflk(scratch, "help scenario faults").out;
  CHECK((contains(table, "crash_every") && !contains(table, "think_mean")));
  CHECK(contains(snowflk(scratch, "help scenario nothing").err, "one of its tables or rows"));
  CHECK(contains(snowflk(scratch, "help checks --markdown").out, "| `vote_once` | safety |"));
  CHECK(contains(snowflk(scratch, "help checks").out,
                 "\nvote_once: safety\n  A node votes for at most one candidate"));
  const auto lines = lines_of(snowflk(scratch, "help scenario").out);
  REQUIRE_FALSE(lines.empty());
  for (const auto& line : lines) CHECK(line.size() <= 100);
  const Ran one = snowflk(scratch, "help vote_once");
  CHECK(one.exit == 0);
  CHECK(one.out.starts_with("vote_once (safety): A node votes for at most one candidate"));
  check_refused(scratch, "help vote_twice", R"(no command "vote_twice")");
}

TEST_CASE("a command in the wrong place, or a range with a dash, gets the right form") {
  const Scratch scratch;
  check_refused(scratch, "run figure8", R"(no command "run"; did you mean "snowflk sim run"?)");
  check_refused(scratch, "help swarm", R"(did you mean "snowflk sim swarm"?)");
  check_refused(scratch, "help sim swam", R"(sim has no command "swam"; the nearest is "swarm")");
  check_refused(scratch, "help version more", R"(version has no command "more")");
  check_refused(scratch, "sim campaign", "needs a subcommand: run, merge, report");
  check_refused(scratch, "sim swarm --seeds 1-5", "1..5");
  CHECK(contains(run_program(scratch, SNOWFLK_BINARY_DIR "/bin/counter", "swarm").err,
                 R"(did you mean "counter sim swarm"?)"));
}

}  // namespace
}  // namespace snowflk::testing
