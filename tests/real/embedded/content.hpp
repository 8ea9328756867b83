// What an embedded store and its directory hold.
#pragma once

#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "core/base/types.hpp"
#include "snowflk/bitcask.hpp"

namespace snowflk::real::test {

inline constexpr Bitcask::Options kSmall{.segment_bytes = 64 << 10};
inline constexpr Bitcask::Options kReading{.read_only = true};

using Content = std::map<std::string, std::string>;

inline Content content_of(Bitcask& store) {
  Content content;
  store.fold([&](std::string_view key, std::string_view value) {
    content.emplace(std::string{key}, std::string{value});
  });
  return content;
}

inline u64 bytes_in(const std::string& directory) {
  u64 bytes = 0;
  for (const auto& entry : std::filesystem::directory_iterator{directory}) {
    std::error_code removed;  // An open store may be removing the file.
    const u64 size = entry.file_size(removed);
    if (!removed) bytes += size;
  }
  return bytes;
}

inline std::string bytes_of(const std::filesystem::path& file) {
  std::string bytes(std::filesystem::file_size(file), '\0');
  std::ifstream{file}.read(bytes.data(), std::ssize(bytes));
  return bytes;
}

/// Overwrites the first occurrence of `needle` in the directory's files with `bytes`, rounding the
/// offset up to `alignment`. Returns false if `needle` is not found.
inline bool overwrite(const std::string& directory, std::string_view needle, std::string_view bytes,
                      std::size_t alignment = 1) {
  bool found = false;
  for (const auto& entry : std::filesystem::directory_iterator{directory}) {
    const std::size_t at = bytes_of(entry.path()).find(needle);
    if (at == std::string::npos) continue;
    const std::size_t aligned = (at + alignment - 1) / alignment * alignment;
    std::fstream{entry.path()}.seekp(static_cast<std::streamoff>(aligned)) << bytes;
    found = true;
  }
  return found;
}

}  // namespace snowflk::real::test
