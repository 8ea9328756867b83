// Applies mutants (deliberately injected bugs) to the sources in core/ and sim/. TOP is the
// repository root.
//
// usage: snowflk_plant where TOP MUTANT...     prints each mutant with the sources that it changes
//        snowflk_plant copy TOP MUTANT OUTPUT  writes the changed sources into one file
//        snowflk_plant edit TOP MUTANT         changes the sources themselves
//        snowflk_plant draw TOP SEED N FOLDER  makes N random mutants: FOLDER/R1.mutant and so on;
//                                              prints the number of candidates
//
// Exit codes: 0 done, 1 a mutant does not apply, 2 wrong arguments.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "tools/plant/plant.hpp"
#include "tools/plant/rules.hpp"

namespace {

namespace fs = std::filesystem;
using snowflk::plant::Change;
using snowflk::plant::File;
using snowflk::plant::Tree;

std::string text_of(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream{file, std::ios::binary}.rdbuf();
  return text.str();
}

/// Leaves an unchanged file untouched, so that it is not recompiled.
bool write_if_changed(const fs::path& file, const std::string& text) {
  if (text_of(file) == text) return true;
  if (std::ofstream{file, std::ios::binary} << text << std::flush) return true;
  std::cerr << "snowflk_plant: cannot write " << file.string() << "\n";
  return false;
}

Tree read_source_tree(const fs::path& repo_root) {
  std::vector<File> files;
  for (const char* folder : {"core", "real", "sim"}) {
    for (const auto& entry : fs::recursive_directory_iterator{repo_root / folder}) {
      if (entry.path().extension() != ".cpp") continue;
      files.push_back({fs::relative(entry.path(), repo_root).string(), text_of(entry.path())});
    }
  }
  return Tree{std::move(files)};
}

/// Returns the mutated files. If the mutant does not apply, prints why and returns none.
std::vector<File> files_changed_by_mutant(const Tree& tree, const std::string& mutant) {
  auto changed = tree.with(text_of(mutant));
  if (changed) return std::move(*changed);
  std::cerr << mutant << ": " << (fs::exists(mutant) ? changed.error() : "no such file") << "\n";
  return {};
}

/// Whether this source is eligible for random mutation.
bool is_eligible_for_mutation(const std::string& path) {
  const auto is_below = [&](const char* folder) { return path.starts_with(folder); };
  return std::ranges::any_of(
             std::array{"core/raft/", "core/node/", "core/bitcask/", "core/machine/"}, is_below) &&
         !is_below("core/bitcask/testing/") && !path.ends_with("/invariants.cpp");
}

bool write_random_mutants(const Tree& tree, const std::string& seed, std::size_t mutant_count,
                          const fs::path& folder) {
  std::vector<Change> changes;
  for (const File& file : tree.files()) {
    if (is_eligible_for_mutation(file.path)) {
      std::ranges::move(possible_mutations_of(file), std::back_inserter(changes));
    }
  }
  shuffle(changes, seed);
  std::size_t mutants_written = 0;
  for (std::size_t at = 0; at < changes.size() && mutants_written < mutant_count; ++at) {
    const File& file = *std::ranges::find(tree.files(), changes[at].path, &File::path);
    const std::string mutant = mutant_file_text(changes[at], file, tree);
    if (mutant.empty()) continue;
    mutants_written += 1;
    if (!write_if_changed(folder / ("R" + std::to_string(mutants_written) + ".mutant"), mutant)) {
      return false;
    }
  }
  std::cout << changes.size() << "\n";
  return true;
}

bool run(const std::vector<std::string>& args) {
  const fs::path repo_root = args[1];
  const Tree tree = read_source_tree(repo_root);
  if (args[0] == "draw") {
    return write_random_mutants(tree, args[2], std::strtoul(args[3].c_str(), nullptr, 10), args[4]);
  }
  bool succeeded = true;
  const std::size_t end = args[0] == "where" ? args.size() : 3;
  for (std::size_t at = 2; at < end; ++at) {
    const std::vector<File> changed = files_changed_by_mutant(tree, args[at]);
    succeeded = succeeded && !changed.empty();
    std::string concatenated_sources;
    for (const File& file : changed) {
      if (args[0] == "edit") {
        succeeded = write_if_changed(repo_root / file.path, file.text) && succeeded;
      }
      if (args[0] != "copy") std::cout << args[at] << " " << file.path << "\n";
      concatenated_sources += "#line 1 \"" + file.path + "\"\n" + file.text;
    }
    if (args[0] == "copy") succeeded = succeeded && write_if_changed(args[3], concatenated_sources);
  }
  return succeeded;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> args(argv + 1, argv + argc);
  const bool is_valid_usage =
      args.size() >= 3 &&
      (args[0] == "where" || (args[0] == "copy" && args.size() == 4) ||
       (args[0] == "edit" && args.size() == 3) || (args[0] == "draw" && args.size() == 5));
  if (is_valid_usage && fs::is_directory(args[1] + "/core") && fs::is_directory(args[1] + "/sim")) {
    return run(args) ? 0 : 1;
  }
  std::cerr << "usage: snowflk_plant where TOP MUTANT... | copy TOP MUTANT OUTPUT | edit TOP "
               "MUTANT | draw TOP SEED N FOLDER\n";
  return 2;
}
