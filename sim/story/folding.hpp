// When a node does the same thing again and again, it is told once and then counted.
//
// All sentences of a step are compared together, so two lines that belong together are counted
// together.
#pragma once

#include <string>
#include <vector>

#include "sim/base/virtual_time.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

enum class Tone : u8 { plain, fault, success };

struct Sentence {
  std::string text;
  Tone tone = Tone::plain;
};
/// The sentences of one step, in order.
using Sentences = std::vector<Sentence>;

/// Repeated sentences: how often they came, and when last.
struct Repeats {
  u64 times = 0;  // 0: nothing
  VirtualTime last;
  Actor actor;  // as it was then
  std::string text;
};

class Folding {
 public:
  /// If `told` equals what was told last, it is counted, and the result is true.
  bool fold(VirtualTime at, const Actor& actor, const Sentences& told);
  /// `told` has been printed. REQUIRES: take() was called before.
  void remember(const Sentences& told);
  /// What was counted. Afterwards nothing is remembered.
  Repeats take();

 private:
  Repeats repeats_;
};

}  // namespace snowflk::sim::story
