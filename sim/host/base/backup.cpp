#include "sim/host/base/backup.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"

namespace snowflk::host {
namespace {

struct FormatSignature {
  std::string_view prefix;
  std::string_view marker{};  // within the first kSignatureBytes
};
constexpr std::size_t kSignatureBytes = 1024;

/// Formats that a rerun can regenerate. Client histories are excluded, because a real system's
/// history cannot be distinguished from a simulated one.
constexpr FormatSignature kReproducibleFormats[] = {
    {R"({"schema":"snowflk.trace/)"},
    {R"({"schema":"snowflk.chain/)"},
    {R"({"schema":"snowflk.tla/)"},
    {R"({"seeds":)", R"(,"pairs":{)"},            // --ledger
    {"[\n", R"("args":{"name":"world"})"},        // --chrome
    {R"((?<event>.*)\n(?<host>\S+))"},            // --shiviz
    {"sequenceDiagram\n  participant n"},         // --mermaid
    {"<?xml", R"(<testsuites name="snowflk">)"},  // --junit
    {"<!", "<title>snowflk"},                     // HTML reports
    {".TH ", "\n.nh\n.ad l\n.SH NAME\n"}};        // man pages

std::string first_bytes_of(const std::string& path, std::size_t count) {
  std::string bytes(count, '\0');
  std::ifstream file{path, std::ios::binary};
  bytes.resize(static_cast<std::size_t>(file.read(bytes.data(), std::ssize(bytes)).gcount()));
  return bytes;
}

bool is_reproducible(const std::string& path) {
  const std::string head = first_bytes_of(path, kSignatureBytes);
  return std::ranges::any_of(kReproducibleFormats, [&](const FormatSignature& format) {
    return head.starts_with(format.prefix) && head.contains(format.marker);
  });
}

std::set<std::filesystem::path>& files_without_backup() {
  thread_local std::set<std::filesystem::path> paths;
  return paths;
}

}  // namespace

bool needs_backup(const std::string& path, Backup backup, std::optional<std::string_view> text) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (backup == Backup::never || error || size == 0) return false;
  if (files_without_backup().contains(std::filesystem::absolute(path, error))) return false;
  if (backup == Backup::unless_reproducible && is_reproducible(path)) return false;
  return !text || text->size() != size || first_bytes_of(path, size) != *text;
}

int make_backup(const std::string& path) {
  for (unsigned number = 1;; ++number) {
    const std::string name = fmt::format("{}.~{}~", path, number);
    std::error_code error;
    std::filesystem::create_hard_link(path, name, error);
    if (error && error != std::errc::file_exists) std::filesystem::copy_file(path, name, error);
    if (error == std::errc::file_exists) continue;
    if (!error) print_error(fmt::format("{}: the previous contents are kept in {}", path, name));
    return error.value();
  }
}

void skip_future_backups(const std::string& path) {
  std::error_code error;
  auto absolute = std::filesystem::absolute(path, error);
  if (!error) files_without_backup().insert(std::move(absolute));
}

}  // namespace snowflk::host
