// A command that never returns. The simulator must report it.
#include "snowflk/replicated.hpp"

struct Wait {
  int loops = 0;
};
struct Endless {
  using commands = snowflk::Commands<Wait>;
  unsigned turns = 0;
  void apply(const Wait&) {
    const volatile bool waits = true;
    while (waits) turns += 1;
  }
};

int main(int argc, char** argv) { return snowflk::main<Endless>(argc, argv); }
