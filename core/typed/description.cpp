#include "core/typed/description.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

namespace snowflk::typed {
namespace {

/// Takes the first line off `text`.
std::string_view take_line(std::string_view& text) {
  const std::size_t end = text.find('\n');
  const std::string_view line = text.substr(0, end);
  text.remove_prefix(end == text.npos ? text.size() : end + 1);
  return line;
}

constexpr std::string_view kVersionSeparator = " version ";

std::string type_header_line(std::string_view name, u32 version) {
  if (version == 1) return std::string{name};
  return std::string{name}.append(kVersionSeparator).append(std::to_string(version));
}

std::string name_of_type(std::string_view description) {
  if (description.empty()) return "the key-value store";
  return std::string{take_line(description)};
}

/// Whether the command `local` is new, or is `remote` with fields appended.
bool extends_command(std::string_view local, std::string_view remote) {
  if (remote.empty()) return true;
  if (!local.starts_with(remote) || local.size() == remote.size()) return false;
  return local[remote.size()] == (remote.contains(' ') ? ',' : ' ');
}

std::string quoted(std::string_view line) { return "'" + std::string{line.substr(0, 200)} + "'"; }

struct SchemaField {
  std::string_view path;
  std::string_view kind;
  friend bool operator==(const SchemaField&, const SchemaField&) = default;
};

std::vector<SchemaField> parse_schema(std::string_view shape) {
  std::vector<SchemaField> lines;
  while (!shape.empty()) {
    const std::string_view line = take_line(shape);
    const std::string_view path = line.substr(0, line.find('='));
    lines.push_back({.path = path, .kind = line.substr(std::min(path.size() + 1, line.size()))});
  }
  return lines;
}

/// The first field of `lines` that `others` lacks, or null.
const SchemaField* first_extra_field(const std::vector<SchemaField>& lines,
                                     const std::vector<SchemaField>& others) {
  for (const SchemaField& line : lines) {
    const auto count = [&](const auto& list) {
      return std::ranges::count(list, line.path, &SchemaField::path);
    };
    if (count(lines) > count(others)) return &line;
  }
  return nullptr;
}

}  // namespace

std::string describe(const AnyType& type, u32 version) {
  const SupportedVersions versions{type};
  version = std::clamp(version, versions.oldest(), versions.newest());
  std::string text = type_header_line(type.name(), version) + "\n";
  for (const CommandShape& command : versions.type(version).commands()) {
    text += command.name;
    std::string_view separator = " ";
    for (const FieldShape& field : command.fields) {
      text.append(separator).append(field.name).append("=").append(field.full);
      separator = ", ";
    }
    text += "\n";
  }
  return text;
}

u32 parse_type_version(std::string_view description) {
  const std::string_view line = take_line(description);
  const std::size_t separator_index = line.rfind(kVersionSeparator);
  u32 version = 1;
  if (separator_index != line.npos) {
    std::from_chars(line.data() + separator_index + kVersionSeparator.size(),
                    line.data() + line.size(), version);
  }
  return version;
}

std::string sanitize_to_one_line(std::string_view text) {
  std::string line{text.substr(0, 1000)};
  std::ranges::replace_if(
      line, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, ' ');
  return line;
}

bool is_unsupported_version(const AnyType* own, std::string_view other) {
  const u32 version = parse_type_version(other);
  return own != nullptr && !SupportedVersions{*own}.has(version) &&
         take_line(other) == type_header_line(own->name(), version);
}

std::optional<std::string> type_mismatch(const AnyType* own, std::string_view other,
                                         SchemaExtensionPolicy schema_extension) {
  const u32 version = parse_type_version(other);
  if (is_unsupported_version(own, other)) {
    return "it replicates " + SupportedVersions{*own}.unsupported_version_text(version);
  }
  return difference(own != nullptr ? describe(*own, version) : "", other, schema_extension);
}

std::optional<std::string> difference(std::string_view own, std::string_view other,
                                      SchemaExtensionPolicy schema_extension) {
  if (own == other) return std::nullopt;
  const std::string ours = name_of_type(own);
  const std::string theirs = name_of_type(other);
  if (ours != theirs) return "it replicates " + theirs + ", but this program replicates " + ours;
  take_line(own);
  take_line(other);
  while (!own.empty() || !other.empty()) {
    const std::string_view local = take_line(own);
    const std::string_view remote = take_line(other);
    if (local == remote) continue;
    if (schema_extension == SchemaExtensionPolicy::allowed && extends_command(local, remote)) {
      continue;
    }
    const std::string error_prefix = "the two definitions of " + theirs + " differ: ";
    if (remote.empty()) return error_prefix + "only this program has the command " + quoted(local);
    if (local.empty()) return error_prefix + "this program lacks the command " + quoted(remote);
    return error_prefix + "this program has " + quoted(local) + " instead of " + quoted(remote);
  }
  return std::nullopt;
}

std::optional<std::string> schema_mismatch(const AnyType& type, std::string_view other) {
  const std::vector<SchemaField> local = parse_schema(type.shape());
  const std::vector<SchemaField> remote = parse_schema(other);
  const std::string prefix = "its " + std::string{type.name()};
  if (const SchemaField* removed = first_extra_field(remote, local)) {
    return prefix + " has the field " + quoted(removed->path) + ", which this program's type lacks";
  }
  if (const SchemaField* added = first_extra_field(local, remote)) {
    return prefix + " lacks the field " + quoted(added->path) + ", which this program's type has";
  }
  const auto [ours, theirs] = std::ranges::mismatch(local, remote);
  if (ours == local.end()) return std::nullopt;
  return prefix + " has the field " + quoted(theirs->path) + " as " + quoted(theirs->kind) +
         ", but this program declares it as " + quoted(ours->kind);
}

}  // namespace snowflk::typed
