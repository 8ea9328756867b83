#include "sim/host/hunt/corpus_files.hpp"

#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "core/base/byte_order_mark.hpp"
#include "core/base/hash.hpp"
#include "sim/host/base/parse.hpp"

namespace snowflk::host {
namespace {

constexpr std::string_view kCorpusHeader = "snowflk corpus 1";

std::string_view take_corpus_line(std::string_view& rest) {
  const std::string_view line = take_line(rest);
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

}  // namespace

std::string corpus_text(const Corpus& corpus) {
  std::string text = std::string{kCorpusHeader} + '\n';
  for (const sim::hunt::Recipe& recipe : corpus) text += print(recipe) + '\n';
  return text;
}

std::optional<FileError> parse_corpus(const std::string& name, std::string_view text,
                                      Corpus& corpus) {
  text = strip_byte_order_mark(text).value_or(text);
  if (!text.empty() && take_corpus_line(text) != kCorpusHeader) {
    return make_line_error(
        name, 1,
        fmt::format("not a corpus file: expected UTF-8 text that begins with the line \"{}\"",
                    kCorpusHeader));
  }
  for (u64 number = 2; !text.empty(); ++number) {
    const std::string_view line = take_corpus_line(text);
    if (line.empty() || line.starts_with('#') || line == kCorpusHeader) continue;
    const auto recipe = sim::hunt::parse_recipe(line);
    if (!recipe) {
      return make_line_error(name, number, "invalid corpus entry, or one from a newer release");
    }
    corpus.push_back(*recipe);
  }
  return std::nullopt;
}

std::optional<FileError> read_corpora(const std::string& directory, Corpus& corpus) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::set<std::string> paths;
  fs::create_directories(directory, error);
  for (auto at = error ? fs::directory_iterator{} : fs::directory_iterator{directory, error};
       !error && at != fs::directory_iterator{}; at.increment(error)) {
    if (at->path().filename().string().starts_with('.')) continue;  // Editors leave such files.
    if (at->path().extension() == ".corpus") paths.insert(at->path().string());
  }
  if (error) return FileError{.message = fmt::format("{}: {}", directory, error.message())};
  for (const std::string& path : paths) {
    const auto text = read_file(path);
    // A concurrent hunt may have removed the file since the directory was listed.
    if (!text && !fs::exists(fs::symlink_status(path, error))) continue;
    if (!text) return text.error();
    if (auto problem = parse_corpus(path, *text, corpus)) return problem;
  }
  return std::nullopt;
}

CorpusWriter::CorpusWriter(std::string directory, const Corpus& initial_corpus)
    : directory_(std::move(directory)) {
  for (const sim::hunt::Recipe& recipe : initial_corpus) known_entries_.insert(print(recipe));
}

bool CorpusWriter::save(const Corpus& worlds) {
  if (directory_.empty()) return true;
  for (const sim::hunt::Recipe& recipe : worlds) {
    if (known_entries_.insert(print(recipe)).second) new_entries_.push_back(recipe);
  }
  if (new_entries_.empty()) return true;
  const std::string text = corpus_text(new_entries_);
  const std::string path = fmt::format("{}/{:016x}.corpus", directory_, hash64(as_bytes(text), 0));
  std::error_code ignored;  // A leftover checkpoint is harmless: it only has duplicates.
  if (path == path_ && std::filesystem::exists(path, ignored)) return true;
  if (!save_file(path, text)) return false;
  if (path != path_) std::filesystem::remove(std::exchange(path_, path), ignored);
  return true;
}

}  // namespace snowflk::host
