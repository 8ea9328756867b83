#include "sim/host/node/with_program.hpp"

#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/system.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/node/node_program.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::host {
namespace program {
namespace {

void discard_shared_process() { node_program_instance()->renew(); }

/// Gives only the first few node starts their own process. That is enough to expose global state,
/// and spawning a process can cost as much as a whole run.
void isolate_nodes(bool enabled) {
  constexpr u32 kNodeStartsInOwnProcess = 12;
  node_program_instance()->isolate_next_node_starts(enabled ? kNodeStartsInOwnProcess : 0);
}

OrExit<AnyProtocol> open_program(const ProgramOptions& options) {
  NodeProgram& program = node_program_instance().emplace(options);
  std::at_quick_exit(discard_shared_process);  // Reaps the program when a worker exits.
  try {
    program.process();
  } catch (const sim::NodeFailure& failure) {
    print_error(fmt::format("--node: `{}` gives no valid greeting: it {}",
                            sim::printable(options.command), failure.violation.sentence));
    fmt::print(stderr, "{}", sim::format_stderr_tail(failure.printed));
    if (failure.violation.rule == sim::kHangRule) {
      print_error("if it is a Maelstrom node, use --maelstrom instead of --node");
    }
    return std::unexpected(Exit::usage);
  }
  return AnyProtocol{.name = "the program",
                     .messages = program.messages(),
                     .start = start_raft,
                     .describe = describe_message_body,
                     .command = options.command,
                     .renew = discard_shared_process,
                     .store = program.store(),
                     .survives = program.survives(),
                     .isolate = options.process_per_start ? nullptr : isolate_nodes};
}

}  // namespace
}  // namespace program

// Scalars come first, because long text is truncated.
std::string describe_message_body(std::string_view /*name*/, std::string_view bytes) {
  const program::Json body = sim::parse_exact_json(bytes).value_or(program::Json{});
  if (!body.is_object()) return std::string{bytes};
  std::string text;
  for (const bool selects_nested_values : {false, true}) {
    for (auto field = body.begin(); field != body.end(); ++field) {
      if (field->is_structured() != selects_nested_values || field.key().starts_with('_')) continue;
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", field.key(),
                          sim::dump_exact_json(*field));
    }
  }
  return text;
}

OrExit<std::vector<std::string>> prepare_program_options(
    const Target& target, ProgramOptions& options, std::span<const std::string_view> fault_names) {
  const std::string& flag = options.flag;
  // Depends on the kind of node: the flag would silently replace the user's compiled-in code.
  if (!target.provides(RequiredTarget::store)) {
    return usage_error(
        "{}: this executable was built to test only {}; use snowflk itself (the standard binary) "
        "for this flag",
        flag, target.name());
  }
  std::vector<std::string> words{flag, options.command};
  if (options.process_per_start) words.emplace_back("--process-per-start");
  if (!options.timeout_text.empty()) {
    options.timeout = sim::scenario::parse_duration(options.timeout_text).value_or(Duration{0});
    if (options.timeout <= Duration{0}) {
      return usage_error("--node-timeout: expected a duration above 0, such as 30s");
    }
    words.insert(words.end(), {"--node-timeout", options.timeout_text});
  }
  for (const auto& [option, names] : {std::pair{"--faults", &options.added_faults},
                                      std::pair{"--no-faults", &options.removed_faults}}) {
    for (const std::string& name : *names) {
      if (std::ranges::count(fault_names, name) != 0) continue;
      return usage_error("{}: expected {}, found '{}'{}", option, fmt::join(fault_names, ", "),
                         sim::printable(name, 60),
                         flag == "--maelstrom" ? "; with -w, --nemesis adds partitions" : "");
    }
    if (!names->empty()) {
      words.insert(words.end(), {option, fmt::format("{}", fmt::join(*names, ","))});
    }
  }
  return words;
}

Exit run_with_program(const Target& target, ProgramOptions& arguments, const Action& action) {
  auto words = prepare_program_options(target, arguments);
  if (!words) return words.error();
  const auto raft = program::open_program(arguments);
  if (!raft) return raft.error();
  if (const auto problem = sim::invalid(*raft)) return fail_with("--node: " + *problem);
  const UserCodeGuard code{*raft, *std::move(words)};
  return action(code.target());
}

}  // namespace snowflk::host
