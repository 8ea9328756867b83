// One process tests two types: the first is sound, and the second is not.
#include <snowflk/replicated.hpp>

namespace {

struct Next {};

struct Sound {
  using commands = snowflk::Commands<Next>;
  int count = 0;
  int apply(const Next&) { return ++count; }
};

struct Shared {
  using commands = snowflk::Commands<Next>;
  int count = 0;
  int apply(const Next&) {
    static int calls = 0;  // shared by all replicas
    return count = ++calls;
  }
};

}  // namespace

int main(int argc, char** argv) {
  constexpr int kViolation = 3;
  const bool first_holds = snowflk::main<Sound>(argc, argv) == 0;
  const bool second_fails = snowflk::main<Shared>(argc, argv) == kViolation;
  return first_holds && second_fails ? 0 : 1;
}
