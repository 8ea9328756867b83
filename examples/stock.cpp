// Version 2 of a replicated type. Version 1 counted boxes of twelve; version 2 counts pieces. A
// cluster moves from one to the other by a rolling upgrade (docs/build-on/VERSIONS.md).
#include <stdexcept>

#include <snowflk/replicated.hpp>

struct Deliver {
  std::uint16_t boxes = 0;
};
struct Count {};  // returns the number of full boxes

namespace v1 {
struct Stock {
  using commands = snowflk::Commands<Deliver, Count>;
  std::int64_t boxes = 0;
  void apply(const Deliver& deliver) { boxes += deliver.boxes; }
  [[nodiscard]] std::int64_t read(const Count&) const { return boxes; }
};
}  // namespace v1

struct Take {
  std::uint8_t pieces = 0;
};

struct Stock {
  static constexpr snowflk::Version version{2};
  using previous = v1::Stock;
  using commands = snowflk::Commands<Deliver, Count, Take>;
  std::int64_t pieces = 0;
  static Stock upgrade(const v1::Stock& older) { return {.pieces = older.boxes * 12}; }
  void apply(const Deliver& deliver) { pieces += std::int64_t{deliver.boxes} * 12; }
  void apply(const Take& take) {
    if (take.pieces > pieces) throw std::runtime_error{"there are not so many"};
    pieces -= take.pieces;
  }
  [[nodiscard]] std::int64_t read(const Count&) const { return pieces / 12; }
};

int main(int argc, char** argv) { return snowflk::main<Stock>(argc, argv); }
