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

constexpr std::string_view kBeforeVersion = " version ";

std::string first_line(std::string_view name, u32 version) {
  if (version == 1) return std::string{name};
  return std::string{name}.append(kBeforeVersion).append(std::to_string(version));
}

std::string name_of_type(std::string_view description) {
  if (description.empty()) return "the key-value store";
  return std::string{take_line(description)};
}

/// Whether the command `here` is new, or is `there` with fields appended.
bool is_grown(std::string_view here, std::string_view there) {
  if (there.empty()) return true;
  if (!here.starts_with(there) || here.size() == there.size()) return false;
  return here[there.size()] == (there.contains(' ') ? ',' : ' ');
}

std::string quoted(std::string_view line) { return "'" + std::string{line.substr(0, 200)} + "'"; }

struct ShapeLine {
  std::string_view path;
  std::string_view kind;
  friend bool operator==(const ShapeLine&, const ShapeLine&) = default;
};

std::vector<ShapeLine> shape_lines(std::string_view shape) {
  std::vector<ShapeLine> lines;
  while (!shape.empty()) {
    const std::string_view line = take_line(shape);
    const std::string_view path = line.substr(0, line.find('='));
    lines.push_back({.path = path, .kind = line.substr(std::min(path.size() + 1, line.size()))});
  }
  return lines;
}

/// The first field of `lines` that `others` lacks, or null.
const ShapeLine* first_extra(const std::vector<ShapeLine>& lines,
                             const std::vector<ShapeLine>& others) {
  for (const ShapeLine& line : lines) {
    const auto count = [&](const auto& in) {
      return std::ranges::count(in, line.path, &ShapeLine::path);
    };
    if (count(lines) > count(others)) return &line;
  }
  return nullptr;
}

}  // namespace

std::string describe(const AnyType& type, u32 version) {
  const Program program{type};
  version = std::clamp(version, program.oldest(), program.newest());
  std::string text = first_line(type.name(), version) + "\n";
  for (const CommandShape& command : program.type(version).commands()) {
    text += command.name;
    std::string_view before = " ";
    for (const FieldShape& field : command.fields) {
      text.append(before).append(field.name).append("=").append(field.full);
      before = ", ";
    }
    text += "\n";
  }
  return text;
}

u32 version_in(std::string_view description) {
  const std::string_view line = take_line(description);
  const std::size_t at = line.rfind(kBeforeVersion);
  u32 version = 1;
  if (at != line.npos) {
    std::from_chars(line.data() + at + kBeforeVersion.size(), line.data() + line.size(), version);
  }
  return version;
}

std::string one_line(std::string_view text) {
  std::string line{text.substr(0, 1000)};
  std::ranges::replace_if(
      line, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, ' ');
  return line;
}

bool is_other_version(const AnyType* own, std::string_view other) {
  const u32 version = version_in(other);
  return own != nullptr && !Program{*own}.has(version) &&
         take_line(other) == first_line(own->name(), version);
}

std::optional<std::string> program_difference(const AnyType* own, std::string_view other,
                                              Growth growth) {
  const u32 version = version_in(other);
  if (is_other_version(own, other)) return "it replicates " + Program{*own}.lacks(version);
  return difference(own != nullptr ? describe(*own, version) : "", other, growth);
}

std::optional<std::string> difference(std::string_view own, std::string_view other, Growth growth) {
  if (own == other) return std::nullopt;
  const std::string ours = name_of_type(own);
  const std::string theirs = name_of_type(other);
  if (ours != theirs) return "it replicates " + theirs + ", but this program replicates " + ours;
  take_line(own);
  take_line(other);
  while (!own.empty() || !other.empty()) {
    const std::string_view here = take_line(own);
    const std::string_view there = take_line(other);
    if (here == there) continue;
    if (growth == Growth::allowed && is_grown(here, there)) continue;
    const std::string what = "its " + theirs + " differs from that of this program: ";
    if (there.empty()) return what + "it lacks the command " + quoted(here);
    if (here.empty()) return what + "it also has the command " + quoted(there);
    return what + "it has " + quoted(there) + ", and not " + quoted(here);
  }
  return std::nullopt;
}

std::optional<std::string> shape_difference(const AnyType& type, std::string_view other) {
  const std::vector<ShapeLine> here = shape_lines(type.shape());
  const std::vector<ShapeLine> there = shape_lines(other);
  const std::string its = "its " + std::string{type.name()};
  if (const ShapeLine* gone = first_extra(there, here)) {
    return its + " has the field " + quoted(gone->path) + ", which this program's type lacks";
  }
  if (const ShapeLine* added = first_extra(here, there)) {
    return its + " lacks the field " + quoted(added->path) + ", which this program's type has";
  }
  const auto [ours, theirs] = std::ranges::mismatch(here, there);
  if (ours == here.end()) return std::nullopt;
  return its + " has the field " + quoted(theirs->path) + " as " + quoted(theirs->kind) +
         ", but this program declares it as " + quoted(ours->kind);
}

}  // namespace snowflk::typed
