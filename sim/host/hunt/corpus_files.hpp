// A corpus file has a first line that names its format version, and then one recipe a line. A line
// that begins with # is a comment.
#pragma once

#include <expected>
#include <set>
#include <string>
#include <vector>

#include "sim/host/base/files.hpp"
#include "sim/hunt/recipe.hpp"

namespace snowflk::host {

using Corpus = std::vector<sim::hunt::Recipe>;

/// The text of sim/hunt/shipped.corpus.
std::string_view shipped_corpus();

std::string corpus_text(const Corpus& corpus);
/// Appends the worlds of `text`. `name` is for the message.
std::optional<FileProblem> parse_corpus(const std::string& name, std::string_view text,
                                        Corpus& corpus);
/// Appends those of all files *.corpus, by their names. Makes the directory if there is none.
std::optional<FileProblem> read_corpora(const std::string& directory, Corpus& corpus);

/// The file that one hunt adds to a corpus directory. Its name comes from its text, so hunts that
/// share a directory overwrite nothing.
class CorpusWriter {
 public:
  /// Writes nothing if `directory` is empty. `known`: the worlds with which the hunt begins.
  CorpusWriter(std::string directory, const Corpus& known);

  /// Writes the new ones of `worlds`, and then removes the file of the previous call. Prints an
  /// error and returns false if that fails. REQUIRES: `worlds` begins with those of the previous
  /// call.
  bool save(const Corpus& worlds);

 private:
  std::string directory_;
  std::set<std::string> known_;
  Corpus added_;
  std::string path_;  // empty: nothing has been written
};

}  // namespace snowflk::host
