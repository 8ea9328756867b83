// Finds seeds that fail, so that no test depends on the world that one seed generates.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "tests/tools/command.hpp"

namespace snowflk::testing {

/// The first `count` seeds for which `program sim COMMAND` violates `property`, and that `suits`.
inline std::vector<std::string> failing_seeds(
    const Scratch& scratch, const std::string& program, const std::string& command,
    const std::string& property, std::size_t count,
    const std::function<bool(const std::string& seed)>& suits = {}) {
  constexpr int kBatch = 20;
  constexpr int kSeedMax = 3000;
  std::vector<std::string> seeds;
  for (int first = 1; first <= kSeedMax && seeds.size() < count; first += kBatch) {
    const Ran ran = run_program(
        scratch, program, "sim " + command + " --json --failures none --twice 0 --jobs 2 --seeds",
        std::to_string(first) + ".." + std::to_string(first + kBatch - 1));
    for (const std::string& line : lines_of(ran.out)) {
      const auto result = nlohmann::json::parse(line);
      if (result.value("property", "") != property) continue;
      const std::string seed = result["seed"].dump();
      if (!suits || suits(seed)) seeds.push_back(seed);
    }
  }
  REQUIRE(seeds.size() >= count);
  seeds.resize(count);
  return seeds;
}

}  // namespace snowflk::testing
