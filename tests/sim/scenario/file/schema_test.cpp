// The JSON schema and the manual's tables match the parser. SNOWFLK_REWRITE=1 regenerates both.
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/schema/schema.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::scenario {
namespace {

const std::string kSchemaFile = SNOWFLK_SOURCE_DIR "/docs/scenario.schema.json";
const std::string kDocument = SNOWFLK_SOURCE_DIR "/docs/reference/SCENARIO_KEYS.md";

bool rewriting() { return std::getenv("SNOWFLK_REWRITE") != nullptr; }

std::string read(const std::string& file) {
  const std::ifstream in{file, std::ios::binary};
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

void write(const std::string& file, const std::string& text) {
  std::ofstream{file, std::ios::binary} << text;
}

TEST_CASE("docs/scenario.schema.json is made from the parser's own tables") {
  if (rewriting()) write(kSchemaFile, schema());
  CHECK(read(kSchemaFile) == schema());
}

TEST_CASE("the tables of docs/reference/SCENARIO_KEYS.md are made from the parser's own tables") {
  std::string text = read(kDocument);
  const auto mark = text.find("## ");
  REQUIRE(mark != std::string::npos);
  text.resize(mark);
  text += reference_tables();
  if (rewriting()) write(kDocument, text);
  CHECK(read(kDocument) == text);
}

void check_meanings(const ObjectSchema& form) {
  for (const Key& key : form.keys) {
    INFO(form.name << " " << key.name);
    CHECK(!key.help_text.empty());
    if (key.shape.kind == Kind::form) check_meanings(*key.shape.form);
  }
}

TEST_CASE("every key of a scenario says what it means") {
  check_meanings(scenario_schema());
  check_meanings(step_schema());
}

TEST_CASE("every verb has one row, which does something") {
  for (u8 verb = 1; verb <= static_cast<u8>(Verb::honest); ++verb) {
    INFO(static_cast<int>(verb));
    REQUIRE(std::ranges::count(verb_specs(), static_cast<Verb>(verb), &VerbSpec::verb) == 1);
    CHECK(row_of(static_cast<Verb>(verb)).execute != nullptr);
  }
}

TEST_CASE("the keys of a verb are different members of a step") {
  for (const VerbSpec& row : verb_specs()) {
    INFO(row.key.name);
    Step step{row.verb};
    std::vector<StepMember> members{row.key.member(step)};
    for (const auto& names : {row.needs, row.optional_keys}) {
      for (const std::string_view name : names) {
        const StepMember member = argument_key(name).member(step);
        INFO(name);
        CHECK(std::ranges::find(members, member) == members.end());
        members.push_back(member);
      }
    }
  }
}

TEST_CASE("every subject of a claim is a key of an expectation") {
  for (u8 subject = 0; subject <= static_cast<u8>(ExpectationKind::events_max_at); ++subject) {
    INFO(name_of(static_cast<ExpectationKind>(subject)));
    CHECK(expect_schema().find(name_of(static_cast<ExpectationKind>(subject))) != nullptr);
  }
  CHECK(expect_schema().keys.size() == static_cast<u8>(ExpectationKind::events_max_at) + 1UL);
}

}  // namespace
}  // namespace snowflk::sim::scenario
