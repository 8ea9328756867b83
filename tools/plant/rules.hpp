// Makes mutants by rule, at any place of a source: a statement is dropped, a condition is negated
// or halved, a bound is off by one, a sync is left out.
//
// The rules read lines as clang-format leaves them. They know no types, so some of their mutants do
// not compile. Assertions and marks are not changed.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/plant/plant.hpp"

namespace snowflk::plant {

/// One line of a source, and what a rule makes of it.
struct Change {
  std::string path;
  std::size_t line = 0;  // 1 is the first
  std::string_view rule{};
  std::string before{};
  std::string after{};
};

std::vector<Change> changes_of(const File& file);

/// Puts `changes` into the order that `seed` gives them. The rank of a change depends on its text,
/// not on its line, so a seed draws nearly the same sample from a later commit.
void shuffle(std::vector<Change>& changes, std::string_view seed);

/// The text of a mutant's file; empty if no lines around the change tell it from all others.
/// REQUIRES: `change` is one of `file`, which is in `tree`.
std::string mutant_of(const Change& change, const File& file, const Tree& tree);

}  // namespace snowflk::plant
