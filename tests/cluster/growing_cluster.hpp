// A real cluster that begins with one node. The others are started with --join, as a user does it.
#pragma once

#include <signal.h>

#include "tests/catch.hpp"
#include "tests/cluster/asking.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test {

class GrowingCluster {
 public:
  using Words = std::vector<std::string>;
  static constexpr std::size_t kNodes = 5;

  /// Starts node 1. `flags` are passed to every node.
  explicit GrowingCluster(Words flags = {}) : flags_(std::move(flags)) {
    const auto ports = free_ports(first_port(), 2 * kNodes);
    REQUIRE(ports);
    for (u32 at = 0; at < kNodes; ++at) {
      LocalNode& made = nodes_.emplace_back();
      made.id = NodeId{at + 1};
      made.port = (*ports)[at];
      made.peer_port = (*ports)[kNodes + at];
      made.data = path("n" + std::to_string(at + 1));
      made.log = made.data + ".log";
    }
    found();
    REQUIRE(answers(node(1), {"SET", "first", "yes"}, "OK"));
  }
  void found() { restart_first({"--bootstrap"}); }
  void restart_first(Words flags = {}) {
    flags.insert(flags.end(),
                 {"--cluster-id", "7", "--node-id", "1", "--peers", "1=" + peer_at(1)});
    start(1, flags);
  }

  std::vector<LocalNode>& nodes() { return nodes_; }
  LocalNode& node(u32 id) { return nodes_[id - 1]; }
  std::string at(u32 id) { return "127.0.0.1:" + std::to_string(node(id).port); }
  std::string peer_at(u32 id) { return "127.0.0.1:" + std::to_string(node(id).peer_port); }
  [[nodiscard]] std::string path(const std::string& name) const { return scratch_.path(name); }

  void start(u32 id, const Words& flags) {
    Words words{program(),        "serve",     "--data-dir",       node(id).data,
                "--listen-peers", peer_at(id), "--listen-clients", at(id),
                "--segment-size", "1MiB"};
    words.insert(words.end(), flags.begin(), flags.end());
    words.insert(words.end(), flags_.begin(), flags_.end());
    auto process = Process::start(words, node(id).log);
    REQUIRE(process);
    node(id).process = std::move(*process);
  }
  /// Starts a joining node, and waits until it has been assigned `id`.
  void join(u32 id, u32 asked) {
    start(id, {"--join", at(asked)});
    REQUIRE(tells(node(id), "raft_node_id:" + std::to_string(id) + "\r\nraft_state:waiting"));
  }
  void grow_to_three() {
    join(2, 1);
    join(3, 1);
    REQUIRE(ends_with_line(1, "member add 2 3", "voters: 1,2,3; leader: 1"));
  }
  void kill(u32 id) { node(id).process.reset(); }

  testing::Ran run(const std::string& words) { return testing::snowflk(scratch_, words); }
  testing::Ran run(u32 asked, const std::string& words) {
    return run(words + " --at " + at(asked));
  }
  /// Whether the command succeeds, and its last line begins with `line`.
  bool ends_with_line(u32 asked, const std::string& words, const std::string& line) {
    const testing::Ran ran = run(asked, words);
    if (ran.exit == 0 && testing::lines_of(ran.out).back().starts_with(line)) return true;
    UNSCOPED_INFO(ran.out << ran.err << run(asked, "status").out);
    return false;
  }
  bool becomes_healthy(u32 asked) {
    return wait_until(kEnough, [&] { return run(asked, "status").exit == 0; }) ||
           ends_with_line(asked, "status", "cluster");
  }
  /// Whether the command exits with code `exit` and prints `why`.
  bool fails(const std::string& words, int exit, const std::string& why) {
    const testing::Ran ran = run(words);
    if (ran.exit == exit && (ran.out + ran.err).contains(why)) return true;
    UNSCOPED_INFO(ran.exit << ": " << ran.out << ran.err);
    return false;
  }
  bool fails(u32 asked, const std::string& words, int exit, const std::string& why) {
    return fails(words + " --at " + at(asked), exit, why);
  }

 private:
  testing::Scratch scratch_;
  Words flags_;
  std::vector<LocalNode> nodes_;
};

}  // namespace snowflk::real::test
