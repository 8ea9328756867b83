// A failure of a hunt must replay from its file alone.
#include "sim/hunt/recipe.hpp"

#include "sim/host/hunt/corpus_files.hpp"
#include "sim/hunt/coverage_run.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/trace_file/trace_file.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::hunt {
namespace {

TEST_CASE("each world of a corpus can be written as a scenario with the same run") {
  constexpr std::size_t kRunOneIn = 100;
  host::Corpus corpus{parse_recipe("p1 e500 f0.0.9 f4294967295.4294967295.0").value()};
  REQUIRE_FALSE(host::parse_corpus("shipped", host::shipped_corpus(), corpus));
  CoverageMap reached;
  for (std::size_t at = 0; at < corpus.size(); ++at) {
    CAPTURE(print(corpus[at]));
    const auto world = scenario::parse(scenario_text({}, corpus[at]));
    INFO((world ? "" : world.error().text));
    REQUIRE(world);
    if (at % kRunOneIn != 0) continue;
    const auto result = scenario::run(*world, world->seed, nullptr);
    CHECK(hash64(as_bytes(trace_file::print(result.digest)), 0) ==
          run_with_coverage({}, corpus[at], reached, true).digest);
  }
}

}  // namespace
}  // namespace snowflk::sim::hunt
