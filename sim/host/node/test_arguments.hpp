// Maelstrom's own options, as the command line gives them.
#pragma once

#include <array>
#include <map>
#include <string>

#include "sim/host/base/output.hpp"
#include "sim/systems/maelstrom/test_options.hpp"

namespace snowflk::host::maelstrom {

struct TestFlag {
  const char* name;
  const char* value_name;
  const char* help;
};

inline constexpr auto kTestFlags = std::to_array<TestFlag>({
    {"--workload", "NAME",
     "Run this workload of Maelstrom, with only the faults that are asked for"},
    {"--time-limit", "SECONDS", "The length of the longest run [60]"},
    {"--rate", "N", "Requests per second in the whole cluster [5]"},
    {"--concurrency", "N", "The number of clients; 2n is two for each node [1n]"},
    {"--latency", "MS", "The mean delay of messages between nodes and to services [0]"},
    {"--latency-dist", "NAME", "constant, uniform or exponential [constant]"},
    {"--nemesis", "NAMES", "The faults: partition, kill, pause [none]"},
    {"--nemesis-interval", "SECONDS", "The longest mean length of a fault [10]"},
    {"--availability", "SHARE", "The share of requests that must succeed, or total [0]"},
    {"--topology", "NAME", "For broadcast: grid, line, tree2, tree3, tree4 or total [grid]"},
    {"--consistency-models", "NAMES", "What transactions must meet [strict-serializable]"},
    {"--key-count", "N", "For kafka and transactions: the keys in use at a time [10]"},
    {"--max-txn-length", "N", "The most operations in a transaction [4]"},
    {"--max-writes-per-key", "N", "How often a key is written before it is replaced [16]"},
});

/// The values that were given, by the names in kTestFlags.
using TestArguments = std::map<std::string, std::string>;

/// `fault_names` receives the names of --faults that --nemesis stands for.
OrExit<sim::maelstrom::TestOptions> read_test_options(const TestArguments& arguments,
                                                      std::vector<std::string>& fault_names);

}  // namespace snowflk::host::maelstrom
