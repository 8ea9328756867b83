#include "sim/host/run/outside_files.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/systems/server/server_program.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::host {
namespace {

constexpr std::string_view kMissingInput = "missing";

std::string hash_of_path(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_regular_file(path, error)) {
    return fmt::format("{:08x}", hash_of_file(path));
  }
  u64 sum = 0;  // independent of the order of the names
  for (const auto& entry : std::filesystem::directory_iterator{path, error}) {
    const std::string name = entry.path().filename();
    if (!sim::server::is_output_of_snowflk(name)) sum += hash64(as_bytes(name), 0);
  }
  return error ? std::string{kMissingInput} : fmt::format("{:08x}", static_cast<u32>(sum));
}

std::string describe_input(const std::string& name) {
  if (name == "$PYTHONPATH") return "the directory where snowflk is started, or $PYTHONPATH";
  std::error_code error;
  const bool is_directory = std::filesystem::is_directory(name, error);
  return (is_directory ? "the list of files in " : "") + sim::printable(name);
}

}  // namespace

InputHashes hash_inputs(const Target& target, const std::vector<std::string>& outside_files) {
  InputHashes hashes;
  if (target.user_code == nullptr || target.user_code->server == nullptr) return hashes;
  for (const std::string& path : outside_files) hashes[path] = hash_of_path(path);
  for (const std::string& variable : target.user_code->server->environment) {
    hashes['$' + variable.substr(0, variable.find('='))] =
        fmt::format("{:08x}", static_cast<u32>(hash64(as_bytes(variable), 0)));
  }
  return hashes;
}

std::string describe_changed_inputs(const Target& target, const InputHashes& recorded) {
  constexpr int kLinesMax = 10;
  std::vector<std::string> paths;
  for (const auto& [name, hash] : recorded) {
    if (!name.starts_with('$')) paths.push_back(name);
  }
  std::string text;
  int count = 0;
  InputHashes current = hash_inputs(target, paths);
  for (const auto& [name, hash] : recorded) current.try_emplace(name, kMissingInput);
  for (const auto& [name, hash] : current) {
    const auto found = recorded.find(name);
    if (recorded.empty() || (found != recorded.end() && found->second == hash) ||
        ++count > kLinesMax) {
      continue;
    }
    text += fmt::format("{} since the recording: {}\n", hash == kMissingInput ? "gone" : "changed",
                        describe_input(name));
  }
  return count > kLinesMax
             ? text + fmt::format("and {} more inputs have changed\n", count - kLinesMax)
             : text;
}

}  // namespace snowflk::host
