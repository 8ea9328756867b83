#include "tools/plant/plant.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>

namespace snowflk::plant {
namespace {

struct Edit {
  std::string find;
  std::string replace;
};

/// Source text with whitespace and comments stripped.
struct StrippedCode {
  std::string text;
  std::vector<std::size_t> offsets;  // each character's offset in the original text
};

StrippedCode strip_code(std::string_view text) {
  StrippedCode code;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!in_string && text.substr(at).starts_with("//")) at = text.find('\n', at);
    if (at == std::string_view::npos) break;
    if (text[at] == '"' && (at == 0 || text[at - 1] != '\\')) in_string = !in_string;
    if (text[at] == '\n') in_string = false;
    if (std::isspace(static_cast<unsigned char>(text[at])) != 0) continue;
    code.text += text[at];
    code.offsets.push_back(at);
  }
  return code;
}

std::expected<std::vector<Edit>, std::string> parse_mutant_edits(std::string_view mutant) {
  const std::unexpected<std::string> unpaired_block_error{
      "a mutant needs one or more pairs of 'find:' and 'replace:' blocks"};
  std::vector<Edit> edits;
  bool is_in_find_block = false;
  std::istringstream lines{std::string{mutant}};
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (line == "find:" || line == "replace:") {
      if (is_in_find_block == (line == "find:")) return unpaired_block_error;
      is_in_find_block = !is_in_find_block;
      if (is_in_find_block) edits.emplace_back();
    } else if (!edits.empty() && !line.empty()) {
      (is_in_find_block ? edits.back().find : edits.back().replace) += line + "\n";
    }
  }
  if (edits.empty() || is_in_find_block) return unpaired_block_error;
  return edits;
}

/// Returns false if `text` does not contain `edit.find`.
bool apply(const Edit& edit, std::string& text) {
  const StrippedCode code = strip_code(text);
  const std::string pattern = strip_code(edit.find).text;
  const std::size_t at = code.text.find(pattern);
  if (at == std::string::npos) return false;
  std::string replacement = edit.replace;
  replacement.erase(0, replacement.find_first_not_of(" \n"));
  const StrippedCode replacement_code = strip_code(replacement);
  replacement.resize(replacement_code.offsets.empty() ? 0 : replacement_code.offsets.back() + 1);
  text.replace(code.offsets[at], code.offsets[at + pattern.size() - 1] + 1 - code.offsets[at],
               replacement);
  return true;
}

}  // namespace

Tree::Tree(std::vector<File> files) : files_(std::move(files)) {
  stripped_code_.reserve(files_.size());
  for (const File& file : files_) stripped_code_.push_back(strip_code(file.text).text);
}

std::expected<std::vector<File>, std::string> Tree::with(std::string_view mutant) const {
  const auto edits = parse_mutant_edits(mutant);
  if (!edits) return std::unexpected{edits.error()};
  std::vector<File> changed;
  for (const Edit& edit : *edits) {
    const std::string pattern = strip_code(edit.find).text;
    if (pattern.empty()) return std::unexpected{"a 'find:' block is empty"};
    std::vector<const File*> found;
    for (std::size_t file = 0; file < files_.size(); ++file) {
      for (std::size_t at = 0; (at = stripped_code_[file].find(pattern, at)) != std::string::npos;
           ++at) {
        found.push_back(&files_[file]);
      }
    }
    if (found.size() != 1) {
      return std::unexpected{"this 'find:' block matches the sources " +
                             std::to_string(found.size()) + " times, not once:\n" + edit.find};
    }
    auto file = std::ranges::find(changed, found[0]->path, &File::path);
    if (file == changed.end()) file = changed.insert(file, *found[0]);
    if (!apply(edit, file->text)) return std::unexpected{"two edits overlap:\n" + edit.find};
  }
  return changed;
}

}  // namespace snowflk::plant
