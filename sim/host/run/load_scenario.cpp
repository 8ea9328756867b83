#include "sim/host/run/load_scenario.hpp"

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/run/bundled_scenarios.hpp"
#include "sim/host/run/wrong_command.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::host {
std::expected<u64, std::string> parse_seed(std::string_view text) {
  const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
  const auto seed = is_hex ? parse_number(text.substr(2), 16) : parse_number(text);
  if (seed) return *seed;
  return std::unexpected(fmt::format("expected a seed, an integer of at most 64 bits, found \"{}\"",
                                     text.substr(0, 40)));
}

std::expected<sim::SeedRange, std::string> parse_seeds(std::string_view text) {
  if (const auto dash = text.find('-'); dash != std::string_view::npos) {
    const auto from = parse_seed(text.substr(0, dash));
    const auto to = parse_seed(text.substr(dash + 1));
    if (from && to) {
      return std::unexpected(fmt::format("write a range with two dots: {}..{}", *from, *to));
    }
  }
  const auto dots = text.find("..");
  const auto first = parse_seed(text.substr(0, dots));
  if (!first) return std::unexpected(first.error());
  if (dots == std::string_view::npos) return sim::SeedRange{.first = *first, .last = *first};
  const auto last = parse_seed(text.substr(dots + 2));
  if (!last) return std::unexpected(last.error());
  if (*last < *first) {
    return std::unexpected(fmt::format("{} is an empty range: write the smaller seed first", text));
  }
  if (*first == 0 && *last == UINT64_MAX) {
    return std::unexpected("a range can have at most 2^64 - 1 seeds");
  }
  return sim::SeedRange{.first = *first, .last = *last};
}

OrExit<u64> seed_option(const std::string& text, u64 fallback) {
  const auto seed = text.empty() ? fallback : parse_seed(text);
  if (!seed) return usage_error("--seed: {}", seed.error());
  return *seed;
}

OrExit<LoadedScenario> load_scenario_text(const Target& target, const std::string& name,
                                          std::string text) {
  auto scenario = sim::scenario::parse(text, *target.service, target.user_code);
  if (!scenario) {
    const auto wrong_command_error = wrong_command_message(name, text, InputFileKind::scenario);
    return usage_error(
        "{}", wrong_command_error.value_or(sim::scenario::describe(name, scenario.error())));
  }
  return LoadedScenario{
      .name = name, .text = std::move(text), .scenario = *std::move(scenario), .target = target};
}

OrExit<LoadedScenario> load_scenario(const Target& target, const std::string& file) {
  auto text = read_file_or_bundled(target, file);
  if (!text) return std::unexpected(fail_with(text.error()));
  return load_scenario_text(target, file, *std::move(text));
}

// Defaults are left out of the text, because the hash of the text is part of a run's identity.
LoadedScenario swarm_scenario(const Target& target, sim::Mode mode) {
  std::string text = R"({"format": 3, "story": "A random world.", "swarm": true)";
  mode = target.swarm_mode(mode);
  if (mode != sim::Mode::swarm) text += fmt::format(R"(, "mode": "{}")", name_of(mode));
  auto loaded = load_scenario_text(target, "swarm", text + "}");
  return *std::move(loaded);
}

sim::scenario::Value migrated_file(const LoadedScenario& loaded) {
  sim::scenario::Value file = sim::scenario::parse_json(loaded.text).value();
  static_cast<void>(migrate(file, loaded.target.user_code));
  return file;
}

std::string reproducible_text(const LoadedScenario& loaded, u64 seed) {
  const sim::scenario::Scenario& scenario = loaded.scenario;
  if (scenario.swarm) return write_with_options(scenario, run_options(scenario, seed));
  sim::scenario::Value file = migrated_file(loaded);
  file.set("seed", sim::scenario::integer_value(static_cast<i64>(seed)));
  return write(file);
}

}  // namespace snowflk::host
