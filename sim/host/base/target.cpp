#include "sim/host/base/target.hpp"

#include <cctype>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/hash.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/parse.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/systems/server/server_program.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host {
namespace {

/// Hashes the --node command and the files that it names, but not those that they load. The result
/// is cached, so that a search does not attribute its earlier runs to code edited in the meantime.
std::string command_suffix(const Target& target) {
  thread_local std::map<std::string, std::string> suffixes;
  const std::string& command = target.user_code->command;
  std::string& suffix = suffixes[command];
  if (!suffix.empty()) return suffix;
  u64 hash = hash64(as_bytes(command), 0);
  if (const char* faults = target.user_code->maelstrom_faults) {
    hash = hash64(as_bytes(std::string_view{faults}), hash);
  }
  std::string commands = command;
  if (const sim::ServerProgram* server = target.user_code->server) {
    commands += ' ' + server->client_command;
    const std::string settings = fmt::format("{} {}", fmt::join(target.node_arguments, " "),
                                             fmt::join(server->environment, " "));
    hash = hash64(as_bytes(settings), hash);
  }
  for (const std::string& word : split_shell_words(commands)) {
    std::error_code error;
    if (std::filesystem::is_regular_file(word, error)) hash = mix64(hash + hash_of_file(word));
  }
  return suffix = fmt::format(".node.{:08x}", static_cast<u32>(hash));
}

std::string executable_suffix(const Target& target) {
  static const u32 kHash = hash_of_file(os::kOwnExecutablePath);
  std::string name{target.name()};
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  return fmt::format(".{:.40}.{:08x}", name, kHash);
}

std::string no_suffix(const Target& /*target*/) { return {}; }
std::string_view service_name(const Target& target) { return target.service->name(); }
std::string_view user_code_name(const Target& target) { return target.user_code->name; }

constexpr const char* kServerAndSimulatorHelp =
    "A cluster that replicates {}, and the simulator that tests it";
constexpr const char* kSimulatorOnlyHelp = "A simulator that tests {}";
constexpr const char* kProtocolModeOnlyHelp = "This program supports only --mode protocol";

}  // namespace

const TargetKind kBuiltInStoreTarget{RequiredTarget::store,   service_name, no_suffix,
                                     kServerAndSimulatorHelp, {},           "world"};
const TargetKind kUserStateMachineTarget{RequiredTarget::built_in_raft, service_name,
                                         executable_suffix, kServerAndSimulatorHelp};
const TargetKind kUserClassTarget{RequiredTarget::any_raft, user_code_name, executable_suffix,
                                  kSimulatorOnlyHelp, kProtocolModeOnlyHelp};
const TargetKind kUserProgramTarget{RequiredTarget::any_raft, user_code_name, command_suffix,
                                    kSimulatorOnlyHelp, kProtocolModeOnlyHelp};

u32 hash_of_file(const std::string& path) {
  std::ifstream file{path, std::ios::binary};
  if (!file) return std::random_device{}();  // A random hash matches no saved results.
  std::string read_buffer(64 << 10, '\0');
  u64 hash = 0;
  while (file.read(read_buffer.data(), std::ssize(read_buffer)).gcount() > 0) {
    hash = hash64(as_bytes(read_buffer).first(static_cast<std::size_t>(file.gcount())), hash);
  }
  return static_cast<u32>(hash);
}

std::string program_id(const Target& target) {
  return std::string{build_id()} + target.kind->id_suffix(target);
}

}  // namespace snowflk::host
