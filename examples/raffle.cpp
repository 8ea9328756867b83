// A raffle with a determinism bug, which the simulator finds: `raffle sim swarm --seeds 1..20`.
//
// The winner is the first name in a hash table. Iteration order depends on how the table grew, so a
// replica that was restored from a snapshot picks a different winner.
#include <stdexcept>
#include <unordered_set>

#include <snowflk/replicated.hpp>

struct Join {
  static constexpr std::string_view help = "Takes part.";
  std::string name;
};
struct Draw {
  static constexpr std::string_view help = "Returns the winner, who is out.";
};

struct Raffle {
  using commands = snowflk::Commands<Join, Draw>;
  std::unordered_set<std::string> names;

  void apply(const Join& join) { names.insert(join.name); }
  std::string apply(const Draw&) {
    if (names.empty()) throw std::runtime_error("nobody takes part");
    std::string winner = *names.begin();
    names.erase(names.begin());
    return winner;
  }
};

int main(int argc, char** argv) { return snowflk::main<Raffle>(argc, argv); }
