// Splits a user's command into words, without running it.
#pragma once

#include <wordexp.h>

#include <string>
#include <vector>

namespace snowflk::host {

/// Expands quotes, variables and patterns as the shell does. Returns no words unless `command` is a
/// simple command, without operators, redirections or command substitutions.
inline std::vector<std::string> split_shell_words(const std::string& command) {
  wordexp_t expansion{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread changes the environment.
  if (::wordexp(command.c_str(), &expansion, WRDE_NOCMD) != 0) return {};
  std::vector<std::string> words(expansion.we_wordv, expansion.we_wordv + expansion.we_wordc);
  ::wordfree(&expansion);
  return words;
}

}  // namespace snowflk::host
