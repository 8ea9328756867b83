// A recipe names a world of a hunt: a seed and its generator version, changes of its options, and
// forks. It is one short line in a corpus, such as "w4711 g14 r12 d0 e1500 f830.7.2".
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::hunt {

/// What a hunt tests.
struct Subject {
  const machine::Type* type = &kv::key_value_type();
  const AnyProtocol* user_code = nullptr;
  Scope scope{};
};

struct Change {
  char letter = 0;
  u32 number = 0;  // It decides all draws of the change.
};

struct ChangeRow {
  char letter = 0;
  std::string_view name;
  void (*apply)(u32 number, WorldOptions& options) = nullptr;
};
std::span<const ChangeRow> change_rows();

struct Recipe {
  static constexpr std::size_t kPartsMax = 24;  // of changes, and of forks
  static constexpr u32 kImpliedGenerator = 13;  // of a line that names none
  bool protocol = false;
  u32 seed = 0;
  u32 generator = kImpliedGenerator;
  std::vector<Change> changes{};
  u32 end_ms = 0;  // The faults stop at this time at the latest; 0: no limit.
  std::vector<scenario::ForkPoint> forks{};
};

std::string print(const Recipe& recipe);
/// Nothing if print() cannot have written `line`.
std::optional<Recipe> parse_recipe(std::string_view line);

/// Whether `subject` can run in such worlds.
bool suits(const Subject& subject, bool protocol);
/// REQUIRES for both: suits(subject, recipe.protocol).
WorldOptions options_of(const Subject& subject, const Recipe& recipe);
/// The world as a scenario file, which needs neither the recipe nor a generator.
std::string scenario_text(const Subject& subject, const Recipe& recipe);

}  // namespace snowflk::sim::hunt
