// The stories of whole runs as text, for tests.
#pragma once

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/story/story.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::story {

/// Collects the story of a whole run.
class StoryCollector final : public scenario::Watcher {
 public:
  explicit StoryCollector(bool prints_every_operation)
      : story_(Style{.colour = false, .prints_every_operation = prints_every_operation}, text) {}
  void event(const World& world, const StepRecord& record) override {
    story_.observe(record, actor_of(world, record.node), world.history());
  }
  void narrate(const World& world, std::string_view line) override {
    story_.narrate(world.now(), line);
  }
  void finish() { story_.finish(); }
  std::string text;

 private:
  Story story_;
};

inline std::string told(const std::string& scenario_text, u64 seed,
                        bool prints_every_operation = true) {
  const auto scenario = scenario::parse(scenario_text);
  if (!scenario) FAIL(describe("scenario", scenario.error()));
  StoryCollector teller{prints_every_operation};
  const auto result = scenario::run(*scenario, seed, &teller);
  teller.finish();
  INFO((result.violation ? result.violation->sentence : std::string{}));
  CHECK(!result.violation);
  return teller.text;
}

inline std::string read_scenario(const std::filesystem::path& path) {
  const std::ifstream in{path, std::ios::binary};
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

/// Reads a file under scenarios/, such as "election/split_vote.json".
inline std::string file(const std::string& name) {
  return read_scenario(std::filesystem::path{SNOWFLK_SOURCE_DIR} / "scenarios" / name);
}

inline std::size_t count_of(const std::string& text, std::string_view part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    count += 1;
  }
  return count;
}

inline bool has(const std::string& text, std::string_view part) {
  UNSCOPED_INFO("looked for: " << part << "\n" << text);
  return count_of(text, part) > 0;
}

}  // namespace snowflk::sim::story
