#include "tools/cli/base/program_id.hpp"

#include <cctype>
#include <fstream>
#include <random>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "tools/cli/base/build_id.hpp"
#include "tools/cli/base/user_code.hpp"

namespace snowflk::tools {
namespace {

u32 hash_of_own_file() {
  std::ifstream file{"/proc/self/exe", std::ios::binary};
  if (!file) return std::random_device{}();  // Then no earlier result is taken for this program's.
  std::string piece(64 << 10, '\0');
  u64 hash = 0;
  while (file.read(piece.data(), std::ssize(piece)).gcount() > 0) {
    hash = hash64(as_bytes(piece).first(static_cast<std::size_t>(file.gcount())), hash);
  }
  return static_cast<u32>(hash);
}

}  // namespace

std::string program_id() {
  if (tested_raft() == nullptr && served().type() == nullptr) return std::string{build_id()};
  static const u32 kHash = hash_of_own_file();
  std::string name{user_name()};
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  return fmt::format("{}.{:.40}.{:08x}", build_id(), name, kHash);
}

}  // namespace snowflk::tools
