// Several versions of the program for tests/typed/till.hpp in one binary. A ".program" file next to
// the node's configuration selects one; `sim` uses version 2.
#include <fstream>

#include "tests/typed/till.hpp"

namespace {

enum class Poison : std::uint8_t { aborts, throws };

/// Version 1 with a command that crashes the process, and the fixed program.
template <Poison kPoison>
struct Till {
  using commands = till::V1::commands;
  std::map<std::string, std::int64_t> sold;
  std::int64_t euros = 0;
  std::int64_t apply(const till::v1::Sell& sell) {
    if (sell.item == "poison" && kPoison == Poison::aborts) std::abort();
    if (sell.item == "poison") throw std::invalid_argument{"no such item"};
    sold[sell.item] += sell.euros;
    return euros += sell.euros;
  }
  [[nodiscard]] std::int64_t read(const till::Total&) const { return euros; }
};

}  // namespace

int main(int argc, char** argv) {
  std::string program = "2";
  for (int at = 1; at + 1 < argc; ++at) {
    if (std::string_view{argv[at]} != "--config") continue;
    program = "1";
    std::ifstream{std::string{argv[at + 1]} + ".program"} >> program;
  }
  if (program == "2") return snowflk::main<till::V2>(argc, argv);
  if (program == "only2") return snowflk::main<till::only2::Till>(argc, argv);
  if (program == "mended") return snowflk::main<Till<Poison::throws>>(argc, argv);
  return snowflk::main<Till<Poison::aborts>>(argc, argv);
}
