#include "sim/host/base/program_id.hpp"

#include <cctype>
#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "sim/host/base/build_id.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::tools {
namespace {

u32 hash_of_file(const std::string& path) {
  std::ifstream file{path, std::ios::binary};
  if (!file) return std::random_device{}();  // Then no earlier result is taken for this program's.
  std::string piece(64 << 10, '\0');
  u64 hash = 0;
  while (file.read(piece.data(), std::ssize(piece)).gcount() > 0) {
    hash = hash64(as_bytes(piece).first(static_cast<std::size_t>(file.gcount())), hash);
  }
  return static_cast<u32>(hash);
}

/// It covers the command, and the files that its words name.
u32 hash_of_command(const std::string& command) {
  u64 hash = hash64(as_bytes(command), 0);
  std::istringstream words{command};
  std::error_code error;
  for (std::string word; words >> word;) {
    if (std::filesystem::is_regular_file(word, error)) hash = mix64(hash + hash_of_file(word));
  }
  return static_cast<u32>(hash);
}

}  // namespace

std::string program_id(const Target& target) {
  if (target.provides(Needs::store)) return std::string{build_id()};
  if (!target.node_arguments.empty()) {
    return fmt::format("{}.node.{:08x}", build_id(), hash_of_command(target.protocol->command));
  }
  static const u32 kHash = hash_of_file("/proc/self/exe");
  std::string name{target.name()};
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  return fmt::format("{}.{:.40}.{:08x}", build_id(), name, kHash);
}

}  // namespace snowflk::tools
