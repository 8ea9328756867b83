// A recipe reproduces one world of a hunt: a seed, option mutations and fork points.
// It is one line in a corpus file, such as "w4711 r12 d0 e1500 f830.7.2".
#pragma once

#include <array>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/workload/swarm/swarm.hpp"

namespace snowflk::sim::hunt {

/// What a hunt tests.
struct HuntTarget {
  const machine::Type* type = &kv::key_value_type();
  const AnyProtocol* user_code = nullptr;
  Scope scope{};
};

struct OptionMutation {
  char letter = 0;
  u32 number = 0;  // the mutation's random seed
};

struct MutationOperator {
  char letter = 0;
  std::string_view name;
  void (*apply)(u32 number, WorldOptions& options) = nullptr;
};
std::span<const MutationOperator> mutation_operators();

/// A node implementation that a hunt can test: full nodes or Raft-only nodes.
struct NodeKind {
  char letter;            // the first character of a corpus line
  std::string_view name;  // the name accepted by --without
  bool is_raft_only;      // the value of "protocol" in the JSON summary
  Mode mode;
};
inline constexpr NodeKind kFullNodes{'w', "whole", false, Mode::swarm};
inline constexpr NodeKind kRaftOnlyNodes{'p', "protocol", true, Mode::protocol};
inline constexpr std::array kNodeKinds{&kFullNodes, &kRaftOnlyNodes};

struct Recipe {
  static constexpr std::size_t kMutationsOrForksMax = 24;  // limit on mutations, and on fork points
  const NodeKind* nodes = &kFullNodes;
  u32 seed = 0;
  u32 time_scale_ms = 0;  // 0 selects the default time scale
  std::vector<OptionMutation> changes{};
  u32 fault_phase_end_ms = 0;  // The faults stop at this time at the latest; 0: no limit.
  std::vector<scenario::ForkPoint> forks{};
  /// So many events repeat a run whose coverage is known, and are the same in the neighbouring
  /// recipes. This only saves work, so a corpus line omits it.
  u64 shared_events = 0;
  bool checks_global_state = false;  // also omitted; other recipes are only sampled
};

std::string print(const Recipe& recipe);
/// The inverse of `print()`, but skips the generator version in a line of release 0.4, "g14".
/// Returns nullopt for any other text.
std::optional<Recipe> parse_recipe(std::string_view text);

/// The kinds that can run `target` and are not named in `disabled_features`. The first is the main
/// one.
std::vector<const NodeKind*> node_kinds(
    const HuntTarget& target, const std::set<std::string, std::less<>>& disabled_features = {});
/// Generates the world options for `recipe`. This and scenario_text() require that `recipe.nodes`
/// is one of the target's node_kinds().
WorldOptions options_of(const HuntTarget& target, const Recipe& recipe);
/// The world as a scenario file, which needs neither the recipe nor a generator.
std::string scenario_text(const HuntTarget& target, const Recipe& recipe);

}  // namespace snowflk::sim::hunt
