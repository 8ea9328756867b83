// Formats and parses the store's file names.
#include "core/io/disk.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace snowflk::bitcask {
namespace {

constexpr std::string_view kMetaPrefix = "meta.";
constexpr std::string_view kManifestPrefix = "MANIFEST.";
constexpr std::string_view kManifestNewPrefix = "MANIFEST.new.";
constexpr std::string_view kIdsPrefix = "ids.";
constexpr std::string_view kReservePrefix = "RESERVE.";
constexpr std::string_view kPendingPrefix = "PENDING.";
constexpr std::string_view kLogEndName = "LOG_END";
constexpr std::size_t kHexDigits = 16;

/// Files that are numbered in hexadecimal digits.
struct FileNamePattern {
  FileKind kind;
  std::string_view prefix;
  std::string_view suffix;
};
constexpr std::array kFileNamePatterns{FileNamePattern{FileKind::segment, "seg-", ".log"},
                                       FileNamePattern{FileKind::merged, "merged-", ".dat"},
                                       FileNamePattern{FileKind::hint, "hint-", ".idx"},
                                       FileNamePattern{FileKind::hint_copy, "keys-", ".dat"}};

std::string format_file_number(u64 number) {
  std::array<char, 24> text{};
  const auto end = std::to_chars(text.data(), text.data() + text.size(), number).ptr;
  return {text.data(), end};
}

std::string to_padded_hex(u64 number) {
  std::array<char, kHexDigits> text{};
  const auto end = std::to_chars(text.data(), text.data() + text.size(), number, 16).ptr;
  const std::string digits{text.data(), end};
  return std::string(kHexDigits - digits.size(), '0') + digits;
}

/// Parses all of `text` as a number in `base`.
std::optional<u64> parse_file_number(std::string_view text, int base) {
  u64 number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::optional<FileId> parse_file_id(FileKind kind, std::string_view number, int base) {
  const auto value = parse_file_number(number, base);
  if (!value) return std::nullopt;
  return FileId{.kind = kind, .number = *value};
}

std::optional<FileId> parse_file_name_leniently(std::string_view name) {
  if (name == kLogEndName) return FileId{.kind = FileKind::log_end, .number = 0};
  if (name.starts_with(kMetaPrefix)) {
    return parse_file_id(FileKind::meta, name.substr(kMetaPrefix.size()), 10);
  }
  if (name.starts_with(kIdsPrefix)) {
    return parse_file_id(FileKind::ids, name.substr(kIdsPrefix.size()), 10);
  }
  if (name.starts_with(kReservePrefix)) {
    return parse_file_id(FileKind::reserve, name.substr(kReservePrefix.size()), 10);
  }
  if (name.starts_with(kPendingPrefix)) {
    return parse_file_id(FileKind::pending, name.substr(kPendingPrefix.size()), 10);
  }
  if (name.starts_with(kManifestNewPrefix)) {
    return parse_file_id(FileKind::manifest_new, name.substr(kManifestNewPrefix.size()), 10);
  }
  if (name.starts_with(kManifestPrefix)) {
    return parse_file_id(FileKind::manifest, name.substr(kManifestPrefix.size()), 10);
  }
  for (const FileNamePattern& pattern : kFileNamePatterns) {
    const std::size_t affix_bytes = pattern.prefix.size() + pattern.suffix.size();
    if (name.size() < affix_bytes || !name.starts_with(pattern.prefix) ||
        !name.ends_with(pattern.suffix)) {
      continue;
    }
    return parse_file_id(pattern.kind,
                         name.substr(pattern.prefix.size(), name.size() - affix_bytes), 16);
  }
  return std::nullopt;
}

}  // namespace

std::string file_name(FileId file) {
  switch (file.kind) {
    case FileKind::meta: return std::string(kMetaPrefix) + format_file_number(file.number);
    case FileKind::manifest: return std::string(kManifestPrefix) + format_file_number(file.number);
    case FileKind::manifest_new:
      return std::string(kManifestNewPrefix) + format_file_number(file.number);
    case FileKind::ids: return std::string(kIdsPrefix) + format_file_number(file.number);
    case FileKind::reserve: return std::string(kReservePrefix) + format_file_number(file.number);
    case FileKind::log_end: return std::string(kLogEndName);
    case FileKind::pending: return std::string(kPendingPrefix) + format_file_number(file.number);
    case FileKind::segment:
    case FileKind::merged:
    case FileKind::hint:
    case FileKind::hint_copy: break;
  }
  for (const FileNamePattern& pattern : kFileNamePatterns) {
    if (pattern.kind != file.kind) continue;
    return std::string(pattern.prefix) + to_padded_hex(file.number) + std::string(pattern.suffix);
  }
  return {};
}

std::optional<FileId> parse_file_name(std::string_view name) {
  const auto file = parse_file_name_leniently(name);
  // Accept only the canonical spelling: seg-1.log and meta.01 are foreign files.
  if (!file || file_name(*file) != name) return std::nullopt;
  const bool mirrored = file->kind == FileKind::meta || file->kind == FileKind::ids;
  if (mirrored && file->number > 1) return std::nullopt;
  return file;
}

bool has_file(std::span<const FoundFile> files, FileId file, u64 size) {
  const auto found = std::ranges::find(files, file, &FoundFile::file);
  return found != files.end() && found->size == size;
}

}  // namespace snowflk::bitcask
