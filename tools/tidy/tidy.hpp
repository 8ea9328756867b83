// A linter for project rules that the compiler cannot check: layering, banned identifiers,
// whitespace, unused headers, and the symbols that the core may import. Together they keep the core
// sans-IO and the simulator deterministic.
//
// The checks are pure functions of the text, and findings cannot be suppressed. They do not parse
// C++ or expand macros, so they miss a banned construct behind an alias.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk::tidy {

/// A source file. `path` is relative to the repository root, with forward slashes.
struct Source {
  std::string path;
  std::string text;
};

/// A rule violation, printed as "path:line: message". Line 0 means the whole file.
struct Finding {
  std::string path;
  int line = 0;
  std::string message;
  friend bool operator==(const Finding&, const Finding&) = default;
};

std::string to_text(const Finding& finding);

/// Splits `text` into lines, without the newlines.
std::vector<std::string_view> lines_of(std::string_view text);

/// Whether `c` can be part of an identifier.
bool is_word_char(char c);

/// Returns C++ source with comments and the contents of literals blanked. Line numbers are
/// preserved.
std::string blank_comments_and_literals(std::string_view text);

/// Checks includes against the layering: base <- trace <- {raft, bitcask, wire} <- machine <- {kv,
/// node} <- {sim, real} <- {tests, tools}. Core may otherwise include only the standard library.
std::vector<Finding> check_layering(const Source& source);

/// Finds identifiers that are banned in the file's folder, and suggests replacements.
std::vector<Finding> check_banned_words(const Source& source);

/// Requires at most 100 columns, no trailing whitespace, no tabs, and a final newline.
std::vector<Finding> check_layout(const Source& source);

/// Headers that no file in `sources` includes.
std::vector<Finding> check_unused_headers(std::span<const Source> sources);

/// Include cycles in C++ and TypeScript: between files, and between sibling folders at any depth.
/// The files directly in a folder count as one sibling of its subfolders. Every file or folder on
/// a cycle appears in at least one finding.
std::vector<Finding> check_cycles(std::span<const Source> sources);

/// Finds disallowed undefined symbols in the core's archive. `nm` is the output of `nm -P -g
/// ARCHIVE`.
std::vector<Finding> check_symbols(std::string_view archive, std::string_view nm);

/// Source statistics. They are printed, not enforced.
struct SourceStats {
  int files = 0;
  int lines = 0;
  int lines_median = 0;
  int files_over_400_lines = 0;
  std::string longest;
  int longest_file_lines = 0;
  int files_with_header_comment = 0;  // files whose first line is a comment
  int core_lines = 0;                 // excluding comments and blank lines
  int core_asserts = 0;
};
SourceStats source_stats_of(std::span<const Source> sources);
std::string to_text(const SourceStats& stats);

}  // namespace snowflk::tidy
