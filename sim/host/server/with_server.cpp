#include "sim/host/server/with_server.hpp"

#include <cstdlib>
#include <ctime>
#include <filesystem>

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/node/test_arguments.hpp"
#include "sim/host/server/program_environment.hpp"
#include "sim/host/supervisor/supervisor.hpp"
#include "sim/systems/server/server_program.hpp"
#include "sim/systems/server/server_system.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host {
namespace {

/// A variable that differs between two shells would make a replay differ. So the programs get only
/// those that say where things are installed.
std::vector<std::string> server_environment() {
  std::vector<std::string> variables = repeatable_environment();
  variables.insert(variables.begin(), {"USER=snowflk", "LOGNAME=snowflk", "LANG=C.UTF-8", "TZ=UTC",
                                       "TERM=dumb", "NO_COLOR=1"});
  for (const std::string_view name :
       {"PATH", "HOME", "LD_LIBRARY_PATH", "JAVA_HOME", "CLASSPATH", "NODE_PATH", "PYTHONPATH"}) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet.
    const char* const inherited = std::getenv(std::string{name}.c_str());
    std::string value = inherited == nullptr ? "" : inherited;
    // `python3 -m` lists its directory to find a module, and that of a server is empty.
    if (name == "PYTHONPATH") {
      value += (value.empty() ? "" : ":") + std::filesystem::current_path().string();
    }
    if (!value.empty()) variables.push_back(fmt::format("{}={}", name, value));
  }
  return variables;
}

OrExit<void> read_client(const std::string& client, sim::ServerProgram& program) {
  constexpr std::string_view kRespPrefix = "resp:";
  if (client.empty()) {
    return usage_error("--server needs --client: resp:PORT, or the command of your own client");
  }
  if (client != "resp" && !client.starts_with(kRespPrefix)) {
    program.client_command = client;
    return {};
  }
  const auto port =
      parse_number(std::string_view{client}.substr(std::min(client.size(), kRespPrefix.size())));
  if (!port || *port == 0 || *port > UINT16_MAX) {
    return usage_error("--client: expected a port from 1 to 65535, as in resp:6379, found '{}'",
                       sim::printable(client, 60));
  }
  program.resp_port = static_cast<u16>(*port);
  return {};
}

OrExit<void> read_workload(const ProgramOptions& options, sim::ServerProgram& program,
                           std::vector<std::string>& words) {
  for (const auto& [flag, value] : options.test_arguments) {
    if (flag != "--workload" && flag != "--consistency-models") {
      return usage_error("{} requires --maelstrom", flag);
    }
    if (program.client_command.empty()) return usage_error("{} requires your own --client", flag);
    words.insert(words.end(), {flag, value});
  }
  std::vector<std::string> no_faults;
  const auto test = maelstrom::read_test_options(options.test_arguments, no_faults);
  if (!test) return std::unexpected(test.error());
  program.workload = test->workload;
  program.workload_settings = test->settings;
  return {};
}

OrExit<Duration> read_date(const std::string& text) {
  std::tm date{};
  const char* const rest = ::strptime(text.c_str(), "%Y-%m-%d", &date);
  const int day = date.tm_mday;
  const std::time_t start = ::timegm(&date);  // It changes a day that the month lacks.
  if (rest == nullptr || *rest != '\0' || date.tm_mday != day || start < 0 || date.tm_year >= 200) {
    return usage_error("--date: expected a day from 1970-01-01 to 2099-12-31, found '{}'",
                       sim::printable(text, 60));
  }
  return seconds(start);
}

}  // namespace

Exit run_with_server(const Target& target, ProgramOptions& options, const Action& action) {
  auto words = prepare_program_options(target, options, sim::kServerFaultNames);
  if (!words) return words.error();
  sim::ServerProgram program{.server_command = options.command,
                             .client_command = {},
                             .environment = server_environment(),
                             .faults = {},
                             .has_strict_disks = options.disk == "strict",
                             .cpu_time_max = options.timeout,
                             .start_supervisor = supervisor::start_supervisor};
  if (const auto has_client = read_client(options.client, program); !has_client) {
    return has_client.error();
  }
  words->insert(words->begin() + 2, {"--client", options.client});
  if (const auto is_valid = read_workload(options, program, *words); !is_valid) {
    return is_valid.error();
  }
  if (program.has_strict_disks) words->insert(words->end(), {"--disk", options.disk});
  if (!options.date.empty()) {
    const auto start_time = read_date(options.date);
    if (!start_time) return start_time.error();
    program.start_time = *start_time;
    words->insert(words->end(), {"--date", options.date});
  }
  for (std::size_t at = 0; const std::string_view name : sim::kServerFaultNames) {
    const bool is_wanted =
        at++ < sim::kDefaultServerFaultCount || std::ranges::count(options.added_faults, name) != 0;
    if (is_wanted && std::ranges::count(options.removed_faults, name) == 0) {
      program.faults.push_back(name);
    }
  }
  const AnyProtocol code{.name = "the server",
                         .messages = {},
                         .command = options.command,
                         .system = &sim::server_system(),
                         .server = &program};
  const UserCodeGuard guard{code, *std::move(words)};
  return action(guard.target());
}

}  // namespace snowflk::host
