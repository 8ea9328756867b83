// A real node whose state differs from the majority's is rebuilt, and keeps a copy of its files.
#include <atomic>
#include <deque>
#include <filesystem>

#include "core/typed/typed_service.hpp"
#include "real/admin/directory_copy.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/nodes.hpp"

namespace snowflk::real::test::outvoted_test {
namespace {

struct Charge {};
struct Total {};
/// The first replica that applies a command charges another fee.
struct Fees {
  using commands = Commands<Charge, Total>;
  std::int64_t total = 0;
  void apply(const Charge&) {
    static std::atomic<bool> is_first{true};
    total += is_first.exchange(false) ? 1000 : 7;
  }
  [[nodiscard]] std::int64_t read(const Total&) const { return total; }
};

TEST_CASE("an outvoted node keeps its files as a backup before it is rebuilt") {
  const TemporaryDirectory directory;
  std::vector<NodeConfig> configs = local_cluster(3, directory.path());
  std::deque<Node<Fees>> nodes;
  for (NodeConfig& config : configs) {
    config.patience = inside::kLong;
    nodes.emplace_back(config);
  }
  nodes[0].submit(Charge{}).get();
  for (Node<Fees>& node : nodes) {
    REQUIRE(inside::soon([&] { return node.read(Total{}).get() == 7; }));
  }

  std::vector<std::string> copies;
  for (const NodeConfig& config : configs) {
    const std::string path = std::filesystem::path{config.data_dir} / "diverged";
    if (std::filesystem::exists(path)) copies.push_back(path);
  }
  REQUIRE(copies.size() == 1);
  auto source = CopySource::open(copies[0], &type_of<Fees>());
  REQUIRE(source);
  CHECK(source->may_have_diverged());
  const auto service = typed::make_service(type_of<Fees>());
  const RestoreTarget target{.identity = {.cluster = {configs[0].cluster_id + 1}, .node = {1}},
                             .members = {NodeId{1}},
                             .type = service.get()};
  CHECK(copy_directory(*source, directory.path() + "/restored", target));
}

}  // namespace
}  // namespace snowflk::real::test::outvoted_test
