// The rules of this tree that no compiler checks: which folder may include which, words that a
// folder must not use, layout, unused headers, and the symbols that the core may need from outside.
//
// Owns the rules, not the files: everything here judges text that it is given. There are no
// exemptions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk::tidy {

/// A file of the tree. `path` is relative to its top, with slashes.
struct Source {
  std::string path;
  std::string text;
};

/// What is wrong, where, and what to do instead. Printed as `path:line: sentence`; line 0 means the
/// whole file.
struct Finding {
  std::string path;
  int line = 0;
  std::string sentence;
  friend bool operator==(const Finding&, const Finding&) = default;
};

std::string to_text(const Finding& finding);

/// Lines without their ends.
std::vector<std::string_view> lines_of(std::string_view text);

/// Whether `c` can be part of an identifier.
bool is_word_char(char c);

/// The code of a C++ file: comments and the contents of literals are replaced by blanks, and every
/// line stays where it was.
std::string code_of(std::string_view text);

/// Which folder may include which: base <- trace <- {raft, bitcask, wire} <- kv <- node <- {sim,
/// real} <- {tests, tools}. Besides its own headers, core includes only the standard library.
std::vector<Finding> check_arrows(const Source& source);

/// Words that a folder must not use, each with what to use instead.
std::vector<Finding> check_words(const Source& source);

/// 100 columns, no trailing space, no tabs, an end of line at the end.
std::vector<Finding> check_layout(const Source& source);

/// Headers that no file in `sources` includes.
std::vector<Finding> check_unused_headers(std::span<const Source> sources);

/// Include cycles in C++ and TypeScript: between files, and between sibling folders at any depth.
/// The files directly in a folder count as one sibling of its subfolders. Every file or folder on
/// a cycle appears in at least one finding.
std::vector<Finding> check_cycles(std::span<const Source> sources);

/// Symbols that the core's archive needs from outside and that are not allowed. `nm` is the output
/// of `nm -P -g ARCHIVE`.
std::vector<Finding> check_symbols(std::string_view archive, std::string_view nm);

/// Figures that are printed and not enforced.
struct Figures {
  int files = 0;
  int lines = 0;
  int lines_median = 0;
  int files_over_400 = 0;
  std::string longest;
  int longest_lines = 0;
  int head_comments = 0;  // files whose first line is a comment
  int core_lines = 0;     // of code, without comments and blanks
  int core_asserts = 0;
};
Figures figures_of(std::span<const Source> sources);
std::string to_text(const Figures& figures);

}  // namespace snowflk::tidy
