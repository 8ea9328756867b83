// JSON survives parsing and printing without loss.
#include "sim/base/text/exact_json.hpp"

#include "tests/catch.hpp"

namespace snowflk::sim {

TEST_CASE("wide JSON numbers keep their digits") {
  for (const std::string text :
       {"18446744073709551616", "-9223372036854775809", "100000000000000000000", "1e-999",
        "9007199254740993.0", "0.10000000000000000000001",
        R"({"a\n":[1,{},[18446744073709551617]],"b":"c"})"}) {
    CHECK(dump_exact_json(parse_exact_json(text).value()) == text);
  }
}

// Digests depend on this form.
TEST_CASE("other JSON is printed in canonical form") {
  const std::string text = R"({"b": [1.50, 1E3, -0.0, 0.10000000000000001, 1e23, 5e-324],
                               "a": 18446744073709551615, "c": null, "c": null})";
  CHECK(dump_exact_json(parse_exact_json(text).value()) == nlohmann::json::parse(text).dump());
}

TEST_CASE("JSON errors and the elements of the root array have their lines") {
  std::vector<u64> lines;
  REQUIRE(parse_exact_json("[1\n,\n[2,\n3],{}]", &lines));
  CHECK(lines == std::vector<u64>{1, 3, 4});
  const JsonError conflict = parse_exact_json("[0,{\"a\":1,\n\"a\":[\n]}]").error();
  CHECK(conflict.kind == JsonError::Kind::conflicting_key);
  CHECK(conflict.line == 2);
  CHECK(conflict.path == "$[1]");
  CHECK(parse_exact_json(std::string{"1\n"} + '\0' + "\n2").error().line == 2);
}

}  // namespace snowflk::sim
