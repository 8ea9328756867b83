// Links a replicated type, the embedded store and the Raft library, to check for name clashes.
#include "snowflk/bitcask.hpp"
#include "snowflk/raft.hpp"
#include "snowflk/replicated.hpp"

struct Add {
  std::int32_t by = 0;
};

struct Sum {
  using commands = snowflk::Commands<Add>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
};

int main(int argc, char** argv) {
  snowflk::Bitcask store{"sum.data", {.segment_bytes = 64 << 10}};
  store.put("voters", std::to_string(snowflk::raft::Configuration{{{1}, {2}}}.ids().size()));
  return store.get("voters") == "2" ? snowflk::main<Sum>(argc, argv) : 1;
}
