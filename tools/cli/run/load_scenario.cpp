#include "tools/cli/run/load_scenario.hpp"

#include <charconv>

#include <fmt/format.h>

#include "sim/journal/journal.hpp"
#include "sim/trace_file/trace_file.hpp"
#include "tools/cli/base/files.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/run/bundled_scenarios.hpp"
#include "tools/cli/run/run_report.hpp"

namespace snowflk::tools {
std::expected<u64, std::string> parse_seed(std::string_view text) {
  std::string_view digits = text;
  int base = 10;
  if (digits.starts_with("0x") || digits.starts_with("0X")) {
    digits.remove_prefix(2);
    base = 16;
  }
  u64 seed = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), seed, base);
  if (error == std::errc{} && end == digits.data() + digits.size() && !digits.empty()) return seed;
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

OrExit<Loaded> load_text(const std::string& name, std::string text) {
  auto scenario = sim::scenario::parse(text, served(), tested_raft());
  if (!scenario) return std::unexpected(refuse(sim::scenario::describe(name, scenario.error())));
  return Loaded{.name = name, .text = std::move(text), .scenario = *std::move(scenario)};
}

OrExit<Loaded> load_scenario(const std::string& file) {
  auto text = read_file_or_bundled(file);
  if (!text) return std::unexpected(refuse(text.error()));
  const std::string_view first = std::string_view{*text}.substr(0, text->find('\n'));
  std::string_view what;
  if (sim::trace_file::parse_header(first)) what = "a trace";
  if (text->starts_with(sim::journal::kMark)) what = "the journal of a server";
  if (!what.empty()) {
    return std::unexpected(
        refuse(fmt::format("{}: {}, not a scenario: {} sim replay {} runs it again", file, what,
                           program_name(), shell_word(file))));
  }
  return load_text(file, *std::move(text));
}

// Defaults are left out of the text, because the hash of the text is part of a run's identity.
Loaded swarm_scenario(sim::Mode mode, u32 generator) {
  std::string text = R"({"story": "A random world.", "swarm": true)";
  if (tested_raft() != nullptr) mode = sim::Mode::protocol;
  if (mode != sim::Mode::swarm) text += fmt::format(R"(, "mode": "{}")", name_of(mode));
  if (generator != sim::kGeneratorVersion) text += fmt::format(R"(, "generator": {})", generator);
  auto loaded = load_text("swarm", text + "}");
  return *std::move(loaded);
}

}  // namespace snowflk::tools
