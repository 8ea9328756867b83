// A failure of a hunt must replay from its file alone.
#include "sim/search/hunt/recipe.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/host/hunt/corpus_files.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/search/hunt/coverage_run.hpp"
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
    CHECK(hash64(as_bytes(digest_text(result.digest)), 0) ==
          CoverageRunner({}, true).run(corpus[at], reached).digest);
  }
}

TEST_CASE("a fork from a copied prefix is the run that its corpus line describes") {
  CoverageMap reached;
  CoverageRunner runner{{}, true};
  std::set<u64> digests;
  u64 branch_count = 0;
  for (const char* line :
       {"w5 e2500 f100.1.0 f600.1.0", "w5 e2500 f100.1.0 f600.2.1", "w5 e2500 f100.1.0 f640.3.0",
        "w5 e2500 f100.2.0 f640.3.0", "p5 e2500 f600.1.0"}) {
    CAPTURE(line);
    Recipe recipe = parse_recipe(line).value();
    const CoverageReport whole = CoverageRunner({}, true).run(recipe, reached);
    recipe.shared_events = 600;
    const CoverageReport branch = runner.run(recipe, reached);
    CHECK(branch.digest == whole.digest);
    CHECK(branch.states == CoverageRunner({}, true).run(recipe, reached).states);
    digests.insert(branch.digest);
    if (branch.shared_work != 0 && branch.work < whole.work) branch_count += 1;
  }
  CHECK(digests.size() == 5);
  CHECK(branch_count >= 4);  // One run in 64 is repeated from its start.
}

}  // namespace
}  // namespace snowflk::sim::hunt
