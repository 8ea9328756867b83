// A replicated table of user profiles. Values stay on disk, so the data may exceed memory.
//
//   build/release/bin/profiles demo    then: redis-cli -p PORT put ann ann@example.org 33
#include <snowflk/map.hpp>

struct Profile {
  std::string mail;
  unsigned age = 0;
};

int main(int argc, char** argv) {
  return snowflk::main<snowflk::Map<std::string, Profile>>(argc, argv);
}
