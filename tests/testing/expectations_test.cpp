// Scenario expectations on list and struct replies, and on state fields.
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/testing/types.hpp"

namespace snowflk::testing {
namespace {

/// Why `expect` does not hold after two puts; empty: it holds.
std::string unmet(const std::string& expect) {
  const std::string scenario = R"({"format": 3, "story": "s", "script": [{"until": "leader"},
    {"propose": ["put", "a", 5], "as": "put"}, {"propose": ["put", "b", 2]}, {"until": "answered"},
    {"propose": ["shelves"], "as": "names"}, {"propose": ["look", "a"], "as": "a"},
    {"until": "answered"}], "expect": )" +
                               expect + "}";
  return simulate<SoundDepot>({.seeds = {1, 1}, .scenario = scenario, .shrink_runs = 0}).sentence;
}

TEST_CASE("a scenario expects an answer that is a list or a struct") {
  using Catch::Contains;
  CHECK(unmet(R"({"reply": {"names": ["a", "b"], "put": true,
                  "a": {"boxes": 5, "name": "a", "full": [true, false]}}})")
            .empty());
  CHECK_THAT(unmet(R"({"reply": {"names": ["b", "a"]}})"),
             Contains(R"(answered ["a", "b"], expected ["b", "a"])"));
  CHECK_THAT(unmet(R"({"reply": {"a": {"name": "a"}}})"), Contains(R"("boxes": 5)"));
  CHECK_FALSE(
      unmet(R"({"reply": {"a": {"boxes": 5, "name": "a", "full": [true, true]}}})").empty());
  CHECK_FALSE(unmet(R"({"reply": {"put": [1]}})").empty());
  CHECK_FALSE(unmet(R"({"reply": {"put": false}})").empty());
}

TEST_CASE("a number in place of a list is its length") {
  CHECK(unmet(R"({"reply": {"names": 2, "a": "6", "put": 1}})").empty());
  CHECK_FALSE(unmet(R"({"reply": {"names": 3}})").empty());
}

TEST_CASE("the key-value store answers with lists too, and has no fields") {
  const auto with = [](const std::string& expect) {
    return sim::scenario::parse(R"({"format": 3, "story": "s", "script": [{"until": "leader"},
      {"propose": ["SET", "x", "null"]}, {"until": "answered"},
      {"propose": ["MGET", "x", "y"], "as": "both"}], "expect": )" +
                                expect + "}");
  };
  const auto holds = [&](const std::string& expect) {
    return !sim::scenario::run(with(expect).value(), 1, nullptr).violation;
  };
  CHECK(holds(R"({"reply": {"both": ["null", null]}})"));
  CHECK_FALSE(holds(R"({"reply": {"both": [null, null]}})"));
  CHECK_FALSE(with(R"({"state": {"x": 1}})").has_value());
}

TEST_CASE("a scenario expects a field of the state") {
  using Catch::Contains;
  CHECK(
      unmet(
          R"({"state": {"total": 7, "boxes": {"b": 2, "a": 5}}, "state_at": {"2": {"total": 7}}})")
          .empty());
  CHECK_THAT(unmet(R"({"state": {"total": 8}})"), Contains("has 7 in the field total, expected 8"));
  CHECK_THAT(unmet(R"({"state_at": {"3": {"boxes": {}}}})"), Contains(R"(n3 has {"a":5,"b":2})"));
  CHECK_THAT(unmet(R"({"state": {"totl": 7}})"),
             Contains(R"(no field "totl"; the nearest is "total")"));
}

}  // namespace
}  // namespace snowflk::testing
