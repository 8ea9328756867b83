// The `snowflk` command, which replicates the key-value store.
#include "tools/cli/program.hpp"

int main(int argc, char** argv) {
  return snowflk::tools::run_command({}, snowflk::tools::all_commands(), argc, argv);
}
