// The text form of a recipe, as in a hunt's corpus.
#include "sim/search/hunt/recipe.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::hunt {
namespace {

TEST_CASE("a corpus line of release 0.4 still parses, and loses its generator version") {
  const std::optional<Recipe> recipe = parse_recipe("w4711 g14 r12");
  REQUIRE(recipe);
  CHECK(recipe->nodes == &kFullNodes);
  CHECK(recipe->seed == 4711);
  CHECK(print(*recipe) == "w4711 r12");
  CHECK_FALSE(invalid(options_of({}, *recipe)));
  for (const std::string rest : {"", " r12 d0 e1500 f830.7.2"}) {
    CHECK(print(parse_recipe("w4711 g14" + rest).value()) == "w4711" + rest);
  }
}

TEST_CASE("a corpus line with a generator version that no release wrote is refused") {
  for (const char* line : {"w4711 g15 r12", "w4711 g r12", "w4711 g141 r12", "w4711 g14 g14",
                           "w4711 r1 g142", "g14"}) {
    CAPTURE(line);
    CHECK_FALSE(parse_recipe(line));
  }
}

}  // namespace
}  // namespace snowflk::sim::hunt
