// Applies a mutant to sources. A mutant names text, not places (tests/mutants/README.md).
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

/// The sources in which mutants look for their texts.
class Tree {
 public:
  explicit Tree(std::vector<File> files);

  /// The files that `mutant` changes, with their new texts; or why it does not apply.
  [[nodiscard]] std::expected<std::vector<File>, std::string> with(std::string_view mutant) const;
  [[nodiscard]] const std::vector<File>& files() const { return files_; }

 private:
  std::vector<File> files_;
  std::vector<std::string> code_;  // by file: its text without white space and comments
};

}  // namespace snowflk::plant
