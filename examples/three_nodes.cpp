// Three nodes of a counter in one process. The argument is a directory for their data.
#include <deque>
#include <iostream>

#include <snowflk/node.hpp>

namespace {

struct Add {
  std::int32_t by = 0;
};
struct Get {};

struct Counter {
  using commands = snowflk::Commands<Add, Get>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
  [[nodiscard]] std::int64_t read(const Get&) const { return total; }
};

void count(const std::string& directory) {
  using Node = snowflk::Node<Counter>;
  const Node::Callbacks callbacks{.on_leader = [](const snowflk::Leadership& now) {
    if (now.is_self) std::cout << "node " + std::to_string(now.leader) + " leads\n";
  }};
  std::deque<Node> nodes;
  for (const snowflk::NodeConfig& config : snowflk::local_cluster(3, directory)) {
    nodes.emplace_back(config, callbacks);
  }

  nodes[0].submit(Add{5}).get();
  nodes[0].stop();  // The other two are a majority.
  nodes[1].submit(Add{2}).get();
  const std::int64_t total = nodes[2].read(Get{}).get();
  std::cout << "the total is " + std::to_string(total) + "\n";
}

}  // namespace

int main(int argc, char** argv) {
  try {
    if (argc != 2) throw std::invalid_argument{"usage: three_nodes DIRECTORY"};
    count(argv[1]);
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
