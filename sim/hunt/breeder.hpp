// Chooses the next worlds of a hunt. It keeps those that have reached new states, changes and forks
// them, and shares the work among its methods by what each still finds. Only integers decide.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/hunt/scout.hpp"

namespace snowflk::sim::hunt {

/// The names of all methods. The first one draws a new seed.
std::vector<std::string_view> method_names();

class Breeder {
 public:
  /// One way to make a world, for one kind of nodes.
  struct Method {
    std::string_view name;
    const NodeKind* nodes = nullptr;
    u64 runs = 0;
    u64 work = 0;
    u64 states = 0;
    // Older runs count less and less in these.
    u64 recent_work = 0;
    u64 recent_gain = 0;
  };
  struct Plan {
    Recipe recipe;
    std::size_t method = SIZE_MAX;  // SIZE_MAX: it comes from a corpus
  };

  /// `without`: names of methods, or "protocol" or "whole". REQUIRES: some kind of nodes is left.
  Breeder(const Subject& subject, u64 seed, const std::set<std::string, std::less<>>& without);

  Plan plan();
  /// The run has passed, and has reached `states` new states.
  void learn(const Plan& plan, const Report& report, u64 states);
  void end_round();
  [[nodiscard]] const std::vector<Method>& methods() const { return methods_; }

 private:
  struct Kept {
    Recipe recipe;
    std::vector<Moment> moments;
    u64 price = 0;  // its work for each unit of gain
    u64 children = 0;
  };
  std::size_t draw_method();
  const Kept& draw_parent(std::vector<Kept>& kept);
  void fork(const Kept& parent, bool with_fault, Recipe& child);
  u32 draw_number() { return static_cast<u32>(prng_.below(1'000'000)); }

  Subject subject_;
  Prng prng_;
  std::vector<Method> methods_;
  std::map<Mode, std::vector<Kept>> kept_;
};

}  // namespace snowflk::sim::hunt
