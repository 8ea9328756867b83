// Measures the CPU time of `snowflk version` and of /bin/true, which take turns. It also measures
// the elapsed time from the restart of a node to its first write, where an fsync costs nothing.
#include <fcntl.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include "real/client/local_cluster.hpp"
#include "tests/bench/bench.hpp"

namespace snowflk::bench {
namespace {

/// Runs `program` without its output, and returns its CPU milliseconds. `argument` may be empty.
double cpu_ms_of(const std::string& program, const char* argument) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  std::string name = program;
  std::string word = argument;
  char* arguments[] = {name.data(), word.empty() ? nullptr : word.data(), nullptr};
  pid_t child = 0;
  const int error = ::posix_spawn(&child, program.c_str(), &actions, nullptr, arguments, environ);
  posix_spawn_file_actions_destroy(&actions);
  int status = 0;
  rusage used{};
  if (error != 0 || ::wait4(child, &status, 0, &used) != child || status != 0) {
    std::fprintf(stderr, "%s %s did not run\n", program.c_str(), argument);
    std::exit(2);
  }
  return static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1e3 +
         static_cast<double>(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e3;
}

using Clock = std::chrono::steady_clock;

double milliseconds_since(Clock::time_point begin) {
  return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}

void bench_version() {
  constexpr int kStarts = 301;
  std::vector<double> ours;
  std::vector<double> least;
  for (int round = 0; round < kStarts; ++round) {
    ours.push_back(cpu_ms_of(SNOWFLK_COMMAND, "version"));
    least.push_back(cpu_ms_of("/bin/true", ""));
  }
  std::printf("  version_ms=%.2f true_ms=%.2f ratio=%.2f\n", median(ours), median(least),
              median(ours) / median(least));
}

// ---- A node ------------------------------------------------------------------------------------

[[noreturn]] void give_up(const std::string& why) {
  std::fprintf(stderr, "a node did not start: %s\n", why.c_str());
  std::exit(2);
}

/// The time from the start of a single-node cluster to the reply to its first write.
double node_start_ms(real::LocalCluster& cluster) {
  real::LocalNode& node = cluster.nodes()[0];
  const real::Address address{.host = "127.0.0.1", .port = node.port};
  const auto begin = Clock::now();
  if (auto started = cluster.start(node); !started) give_up(started.error().text);
  for (;;) {
    if (milliseconds_since(begin) > 10'000) give_up("no answer in 10 seconds");
    auto client = real::RespClient::connect(address, seconds(1));
    if (client) {
      const auto reply = client->call({"SET", "key", "value"}, seconds(1));
      if (reply && reply->text == "OK") break;
    }
    ::usleep(100);
  }
  const double taken = milliseconds_since(begin);
  cluster.stop_all(5'000);
  return taken;
}

void bench_node() {
  char place[] = "/dev/shm/snowflk-bench-XXXXXX";  // a file system in memory, where fsync is free
  if (::mkdtemp(place) == nullptr) give_up("no directory in /dev/shm");
  auto cluster = real::LocalCluster::make(
      {.program = SNOWFLK_COMMAND, .directory = place, .nodes = 1, .extra_lines = {}});
  if (!cluster) give_up(cluster.error().text);
  // A single initial member delays serving clients, in case its cluster already exists.
  std::printf("  node_founding_ms=%.2f\n", node_start_ms(*cluster));
  std::vector<double> times(21);
  for (double& time : times) time = node_start_ms(*cluster);
  std::filesystem::remove_all(place);
  std::printf("  node_start_ms=%.2f ratio_to_goal=%.2f\n", median(times), 5.0 / median(times));
}

}  // namespace

void bench_start_up() {
  bench_version();
  bench_node();
}

}  // namespace snowflk::bench
