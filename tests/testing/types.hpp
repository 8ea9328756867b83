// Types as users write them, for the tests of snowflk/testing.hpp.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include "snowflk/testing.hpp"

namespace snowflk::testing {

struct Put {
  std::string shelf;
  std::uint8_t boxes = 0;
};
struct Move {
  std::string from;
  std::string to;
  std::uint8_t boxes = 0;
};
struct Shelves {};
struct Look {
  std::string shelf;
};
struct Shelf {
  std::string name;
  std::int64_t boxes = 0;
  std::vector<bool> full;
};

enum class Flaw : std::uint8_t { none, throws, aborts };

/// In the buggy variants, a move to the same shelf creates boxes. `kFlaw` selects how check()
/// reacts.
template <Flaw kFlaw>
struct Depot {
  using commands = Commands<Put, Move, Shelves, Look>;
  std::map<std::string, std::int64_t> boxes;
  std::int64_t total = 0;

  bool apply(const Put& put) {
    total += put.boxes;
    boxes[put.shelf] += put.boxes;
    return true;
  }
  void apply(const Move& move) {
    const std::int64_t before = read(Look{move.to}).boxes;
    if (read(Look{move.from}).boxes < move.boxes) throw std::runtime_error{"too few boxes"};
    boxes[move.from] -= move.boxes;
    boxes[move.to] = (kFlaw == Flaw::none ? boxes[move.to] : before) + move.boxes;
  }
  [[nodiscard]] std::vector<std::string> read(const Shelves&) const {
    std::vector<std::string> names;
    names.reserve(boxes.size());
    for (const auto& shelf : boxes) names.push_back(shelf.first);
    return names;
  }
  [[nodiscard]] Shelf read(const Look& look) const {
    const std::int64_t count = boxes.contains(look.shelf) ? boxes.at(look.shelf) : 0;
    return {.name = look.shelf, .boxes = count, .full = {count > 0, count > 100}};
  }
  void check() const {
    std::int64_t sum = 0;
    for (const auto& shelf : boxes) sum += shelf.second;
    if (sum == total) return;
    if (kFlaw == Flaw::throws) throw std::logic_error{"no box appears from nowhere"};
    std::fputs("my last words\n", stderr);
    std::abort();
  }
};
using SoundDepot = Depot<Flaw::none>;

/// One node without faults, and a few commands.
inline constexpr const char* kSmallWorld =
    R"({"format": 3, "story": "s", "nodes": 1, "duration": "1s", "workload": {"operations": 120}})";

}  // namespace snowflk::testing
