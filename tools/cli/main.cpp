// The `snowflk` command, which replicates the key-value store.
#include "tools/cli/program.hpp"

int main(int argc, char** argv) {
  return snowflk::host::cli::run_command({}, snowflk::host::cli::all_commands(), argc, argv);
}
