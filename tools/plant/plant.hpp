// Applies a mutant to the sources. Mutants match code by its text instead of by file and line, so
// they survive moves and reformatting (tests/mutants/README.md).
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk::plant {

struct File {
  std::string path;
  std::string text;
  friend bool operator==(const File&, const File&) = default;
};

/// The set of source files that mutants are matched against.
class Tree {
 public:
  explicit Tree(std::vector<File> files);

  /// Returns the mutated copies of the files that `mutant` changes, or an error message.
  [[nodiscard]] std::expected<std::vector<File>, std::string> with(std::string_view mutant) const;
  [[nodiscard]] const std::vector<File>& files() const { return files_; }

 private:
  std::vector<File> files_;
  std::vector<std::string> stripped_code_;  // each file's text without whitespace and comments
};

}  // namespace snowflk::plant
