#include "sim/host/run/load_scenario.hpp"

#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/run/bundled_scenarios.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/report/chain/chain_file.hpp"
#include "sim/report/trace_file/trace_file.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/systems/full/journal/journal.hpp"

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

namespace {

/// Parses the trace footer in the last line of `text`, if there is one.
std::optional<sim::trace_file::TraceFooter> parse_trace_footer(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return sim::trace_file::parse_footer(text.substr(text.rfind('\n') + 1));
}

}  // namespace

OrExit<LoadedScenario> load_recorded_scenario(const Target& target, const std::string& file,
                                              const sim::trace_file::Identity& identity) {
  auto loaded = load_scenario_text(target, identity.scenario, identity.scenario_text);
  if (!loaded) return loaded;
  loaded->trace = file;
  // Only the traces of release 0.4 and earlier leave their world to the generator.
  if (loaded->scenario.swarm) mark_world_as_lost(loaded->scenario.file, identity.seed);
  if (loaded->scenario.hash != identity.scenario_hash) {
    return usage_error("{}: the embedded scenario does not match the recorded hash", file);
  }
  return loaded;
}

OrExit<LoadedRun> load_run(const Target& target, const std::string& file, const std::string& seed) {
  auto text = read_file_or_bundled(target, file);
  if (!text) return std::unexpected(fail_with(text.error()));
  const std::string_view first = std::string_view{*text}.substr(0, text->find('\n'));
  auto identity = sim::trace_file::parse_header(first);
  if (!identity) identity = sim::trace_file::parse_header(first, sim::chain::kSchema);
  // If this fails, load_scenario_text() reports the syntax error below.
  const auto strict_json = sim::scenario::to_strict_json(*text);
  const std::size_t begin = strict_json ? strict_json->find_first_not_of(" \t\r\n") : 0;
  if (!identity && strict_json && (begin == std::string::npos || (*strict_json)[begin] != '{')) {
    const auto wrong_command_error = wrong_command_message(file, *text, InputFileKind::scenario);
    if (wrong_command_error) return std::unexpected(fail_with(*wrong_command_error));
    return std::unexpected(fail_with(file + ": neither a scenario, nor a trace, nor a chain file"));
  }
  if (identity && !seed.empty()) {
    return usage_error("{}: this run was recorded with seed {}; --seed is for scenarios only", file,
                       identity->seed);
  }
  const auto footer = identity ? parse_trace_footer(*text) : std::nullopt;
  auto loaded = identity ? load_recorded_scenario(target, file, *identity)
                         : load_scenario_text(target, file, *std::move(text));
  if (!loaded) return std::unexpected(loaded.error());
  const auto number = seed_option(seed, identity ? identity->seed : loaded->scenario.seed);
  if (!number) return std::unexpected(number.error());
  return LoadedRun{.loaded = *std::move(loaded), .seed = *number, .recorded = footer};
}

namespace {

struct InputFileCommand {
  std::string_view name;
  std::string_view command;
  std::string_view effect;
};

/// Indexed by InputFileKind.
constexpr auto kInputFileCommands = std::to_array<InputFileCommand>({
    {"a scenario", "run", "runs it"},
    {"a trace", "replay", "runs it again"},
    {"a chain file", "replay", "runs it again"},
    {"the journal of a server", "replay", "runs it again"},
    {"a history", "check", "checks it"},
});

std::optional<InputFileKind> recognize_input_file(std::string_view text) {
  if (text.starts_with(sim::journal::kJournalMagic)) return InputFileKind::journal;
  const std::string_view first = text.substr(0, text.find('\n'));
  if (sim::trace_file::parse_header(first)) return InputFileKind::trace;
  if (sim::trace_file::parse_header(first, sim::chain::kSchema)) return InputFileKind::chain;
  const auto json = sim::scenario::parse_json(text);
  if (json && (json->find("story") != nullptr || json->find("script") != nullptr)) {
    return InputFileKind::scenario;
  }
  // A heuristic, because the minimal snowflk_runner executable does not link the history parsers.
  if (text.contains(":invoke") || text.contains(R"("invoke")")) return InputFileKind::history;
  return std::nullopt;
}

}  // namespace

std::optional<std::string> wrong_command_message(const std::string& file, std::string_view text,
                                                 InputFileKind expected) {
  const auto kind = recognize_input_file(text);
  if (!kind || *kind == expected) return std::nullopt;
  const InputFileCommand& use = kInputFileCommands.at(static_cast<std::size_t>(*kind));
  return fmt::format("{}: {}, not {}: {} sim {} {} {}", file, use.name,
                     kInputFileCommands.at(static_cast<std::size_t>(expected)).name, program_name(),
                     use.command, shell_quote(file), use.effect);
}

std::string unexpected_argument_hint(const std::string& word) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(word, ignored)) return {};
  const auto kind = recognize_input_file(read_file(word).value_or(""));
  if (!kind) return {};
  const InputFileCommand& use = kInputFileCommands.at(static_cast<std::size_t>(*kind));
  return fmt::format("; {} is {}: {} sim {} {} {}", word, use.name, program_name(), use.command,
                     shell_quote(word), use.effect);
}

}  // namespace snowflk::host
