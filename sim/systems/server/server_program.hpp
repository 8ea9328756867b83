// How a user describes a test of an unmodified server: --server, --client and their settings.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/systems/server/supervisor_protocol.hpp"
#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim {

/// The groups of faults that --faults and --no-faults name. The defaults come first.
inline constexpr auto kServerFaultNames =
    std::to_array<std::string_view>({"partitions", "resets", "kills", "power-cuts", "stops",
                                     "pauses", "stalls", "clocks", "disk-errors", "disk-full"});
inline constexpr std::size_t kDefaultServerFaultCount = 7;

struct ServerProgram {
  std::string server_command;
  std::string client_command;  // empty for the built-in RESP client
  u16 resp_port = 0;
  std::vector<std::string> environment;  // NAME=VALUE, for all programs
  std::vector<std::string_view> faults;
  const maelstrom::WorkloadSpec* workload = nullptr;  // of the client; null for a store's
  maelstrom::WorkloadSettings workload_settings{};
  bool has_strict_disks = false;
  Duration start_time = milliseconds(kWorldEpochMs);  // since 1970
  Duration cpu_time_max;
  std::unique_ptr<server::SupervisorLink> (*start_supervisor)(const server::Setup&) = nullptr;
};

namespace server {

/// REQUIRES: the world tests a server.
const ServerProgram& program_of(const WorldOptions& options);

/// The machine for which a command is expanded.
struct Placement {
  u32 machine = 0;
  u32 nodes = 0;
  u32 start = 1;  // how often the machine's command has run, including this time
};

/// Replaces the placeholders of docs/test/SERVERS.md. Other braces stay, since the shell uses them.
std::string expand_placeholders(std::string_view command, const Placement& placement);

}  // namespace server
}  // namespace snowflk::sim
