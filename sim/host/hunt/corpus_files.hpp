// Corpus files of the coverage-guided search: a format version line, then one `Recipe` (the
// parameters of a world) per line. Lines that start with # are comments.
#pragma once

#include <expected>
#include <set>
#include <string>
#include <vector>

#include "sim/host/base/files.hpp"
#include "sim/search/hunt/recipe.hpp"

namespace snowflk::host {

using Corpus = std::vector<sim::hunt::Recipe>;

/// The text of sim/search/hunt/shipped.corpus.
std::string_view shipped_corpus();

std::string corpus_text(const Corpus& corpus);
/// Appends the entries in `text` to `corpus`. `name` is used in error messages.
std::optional<FileError> parse_corpus(const std::string& name, std::string_view text,
                                      Corpus& corpus);
/// Appends the entries of all *.corpus files, in name order. Creates the directory if it is
/// missing.
std::optional<FileError> read_corpora(const std::string& directory, Corpus& corpus);

/// Writes one hunt's new corpus entries. The file is named by its content hash, so concurrent hunts
/// can share a directory.
class CorpusWriter {
 public:
  /// Writes nothing if `directory` is empty. Entries of `initial_corpus` are never written.
  CorpusWriter(std::string directory, const Corpus& initial_corpus);

  /// Writes the entries of `worlds` that are not in the initial corpus, replacing the file from the
  /// previous call. Prints an error and returns false on failure.
  /// REQUIRES: the previous call's `worlds` is a prefix of this one's.
  bool save(const Corpus& worlds);

 private:
  std::string directory_;
  std::set<std::string> known_entries_;
  Corpus new_entries_;
  std::string path_;  // empty: nothing has been written
};

}  // namespace snowflk::host
