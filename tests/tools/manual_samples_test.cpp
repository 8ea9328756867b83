// The manual's examples run, and print the output that it quotes.
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

TEST_CASE("every line that the README quotes is printed by its first command") {
  const std::string readme = read_whole_file(std::string{SNOWFLK_SOURCE_DIR} + "/README.md");
  constexpr std::string_view kCommand = "tools/snowflk sim run ";
  const std::size_t at = readme.find(kCommand);
  REQUIRE(at != std::string::npos);
  const std::size_t after = at + kCommand.size();
  const std::string arguments = readme.substr(after, readme.find('\n', after) - after);
  const std::size_t begin = readme.find("```\n", after) + 4;
  const std::string quoted = readme.substr(begin, readme.find("```\n", begin) - begin);

  const Scratch scratch;
  const auto printed =
      lines_of(snowflk(scratch, "sim run " SNOWFLK_SOURCE_DIR "/" + arguments).out);
  auto next = printed.begin();
  for (const std::string& line : lines_of(quoted)) {
    INFO(line);
    next = std::find(next, printed.end(), line);
    REQUIRE(next != printed.end());
  }
}

TEST_CASE("the summaries that the manual quotes are printed by their commands") {
  struct Sample {
    std::string page;
    std::string arguments;
  };
  const Sample samples[] = {{"SEARCH.md", "sim hunt --runs 10 --seed 1"},
                            {"SEARCH.md", "sim swarm --seeds 1..20 --jobs all"},
                            {"CHECKS.md", "sim swarm --seeds 1..20 --quiet --junit results.xml"}};
  const Scratch scratch;
  for (const Sample& sample : samples) {
    const std::string page = read_whole_file(SNOWFLK_SOURCE_DIR "/docs/test/" + sample.page);
    const std::size_t command = page.find("    snowflk " + sample.arguments);
    REQUIRE(command != std::string::npos);
    const std::size_t begin = page.find("```\n", command) + 4;
    const std::string output = snowflk(scratch, sample.arguments).out;
    const std::vector<std::string> printed = words_in(output);
    for (const std::string& word : words_in(page.substr(begin, page.find('\n', begin) - begin))) {
      INFO(sample.page << " quotes " << word << ", but the output is:\n" << output);
      CHECK((word == "..." || std::ranges::find(printed, word) != printed.end()));
    }
  }
}

/// The complete scenarios that docs/test/SCENARIOS.md begins with: each is a block of JSON.
std::vector<std::string> example_scenarios() {
  const std::string page =
      read_whole_file(std::string{SNOWFLK_SOURCE_DIR} + "/docs/test/SCENARIOS.md");
  constexpr std::string_view kBegin = "```json\n";
  std::vector<std::string> examples;
  for (auto at = page.find(kBegin); at != std::string::npos; at = page.find(kBegin, at)) {
    at += kBegin.size();
    examples.push_back(page.substr(at, page.find("```\n", at) - at));
  }
  return examples;
}

TEST_CASE("each example of docs/test/SCENARIOS.md passes") {
  const Scratch scratch;
  const std::vector<std::string> examples = example_scenarios();
  CHECK(examples.size() == 4);
  for (const std::string& example : examples) {
    INFO(example);
    const std::string file = scratch.file("example.json", example);
    CHECK(snowflk(scratch, "sim run " + file + " --seeds 1..20").exit == 0);
  }
}

}  // namespace
}  // namespace snowflk::testing
