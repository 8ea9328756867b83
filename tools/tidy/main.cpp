// Command line of the project linter (tidy.hpp).
//
// usage: snowflk_tidy tree TOP            checks every file of the tree at TOP
//        snowflk_tidy symbols ARCHIVE     checks which symbols the core's archive needs
//
// Prints a line for each finding. Exit codes: 0 no findings, 1 findings, 2 unreadable files.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <memory>
#include <optional>

#include "tools/tidy/tidy.hpp"

namespace {

namespace fs = std::filesystem;
using snowflk::tidy::Finding;
using snowflk::tidy::Source;

constexpr const char* kCheckedPaths[] = {
    "core",      "sim",   "real", "tools",          "tests",    "docs",
    "scenarios", "cmake", ".ci",  "CMakeLists.txt", "README.md"};

Source read_source(const fs::path& repo_root, const fs::path& file) {
  std::ifstream stream(file, std::ios::binary);
  return {fs::relative(file, repo_root).generic_string(),
          std::string{std::istreambuf_iterator<char>{stream}, std::istreambuf_iterator<char>{}}};
}

/// Third-party packages, caches, archives and images are not checked.
bool is_excluded(const fs::path& file) {
  return file.extension() == ".gz" || file.extension() == ".gif" ||
         std::ranges::any_of(file, [](const fs::path& part) {
           return part == "node_modules" || part == "__pycache__";
         });
}

std::vector<Source> read_tree(const fs::path& repo_root) {
  std::vector<Source> sources;
  for (const char* checked_path : kCheckedPaths) {
    const fs::path path = repo_root / checked_path;
    if (fs::is_regular_file(path)) sources.push_back(read_source(repo_root, path));
    if (!fs::is_directory(path)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(path)) {
      if (entry.is_regular_file() && !is_excluded(entry.path())) {
        sources.push_back(read_source(repo_root, entry.path()));
      }
    }
  }
  std::ranges::sort(sources, {}, &Source::path);
  return sources;
}

int report(const std::vector<Finding>& findings) {
  for (const Finding& finding : findings) std::cout << to_text(finding) << "\n";
  return findings.empty() ? 0 : 1;
}

int check_tree(const fs::path& repo_root) {
  if (!fs::is_directory(repo_root / "core")) {
    std::cerr << "snowflk_tidy: no core/ in " << repo_root.string() << "\n";
    return 2;
  }
  const std::vector<Source> sources = read_tree(repo_root);
  std::vector<Finding> findings;
  const auto add = [&](const std::vector<Finding>& new_findings) {
    findings.insert(findings.end(), new_findings.begin(), new_findings.end());
  };
  for (const Source& source : sources) {
    add(snowflk::tidy::check_layering(source));
    add(snowflk::tidy::check_banned_words(source));
    add(snowflk::tidy::check_layout(source));
  }
  add(snowflk::tidy::check_unused_headers(sources));
  add(snowflk::tidy::check_cycles(sources));
  const int code = report(findings);
  std::cout << to_text(snowflk::tidy::source_stats_of(sources)) << "\n";
  return code;
}

std::optional<std::string> output_of(const std::string& command) {
  const auto close = [](std::FILE* pipe) { ::pclose(pipe); };
  const std::unique_ptr<std::FILE, decltype(close)> pipe(::popen(command.c_str(), "r"), close);
  if (!pipe) return std::nullopt;
  std::string text;
  char buffer[4096];
  for (std::size_t bytes_read = 0;
       (bytes_read = std::fread(buffer, 1, sizeof buffer, pipe.get())) > 0;) {
    text.append(buffer, bytes_read);
  }
  return text;
}

int check_archive(const std::string& archive) {
  if (!fs::is_regular_file(archive) || archive.find('\'') != std::string::npos) {
    std::cerr << "snowflk_tidy: no archive at " << archive << "\n";
    return 2;
  }
  const auto nm = output_of("nm -P -g '" + archive + "'");
  if (!nm) {
    std::cerr << "snowflk_tidy: cannot run nm\n";
    return 2;
  }
  return report(snowflk::tidy::check_symbols(archive, *nm));
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> args(argv + 1, argv + argc);
  if (args.size() == 2 && args[0] == "tree") return check_tree(args[1]);
  if (args.size() == 2 && args[0] == "symbols") return check_archive(args[1]);
  std::cerr << "usage: snowflk_tidy tree TOP | snowflk_tidy symbols ARCHIVE\n";
  return 2;
}
