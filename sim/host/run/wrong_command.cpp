#include "sim/host/run/wrong_command.hpp"

#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "sim/chain/chain_file.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/journal/journal.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::host {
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
