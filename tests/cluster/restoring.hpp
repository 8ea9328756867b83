// Replaces the nodes of a test cluster with nodes that are restored from a backup.
#pragma once

#include <filesystem>
#include <fstream>

#include "tests/cluster/asking.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test {

inline u64 configured_cluster_id(const LocalNode& node) {
  return std::stoull(testing::words_in(testing::read_whole_file(node.config)).at(1));
}

/// Starts `node` from a backup, as a member of the cluster `id`. `from` may end with options.
inline void restore_as(u64 id, const testing::Scratch& scratch, TestCluster& cluster,
                       LocalNode& node, const std::string& from) {
  std::filesystem::remove_all(node.data);
  const std::string owner =
      " --cluster-id " + std::to_string(id) + " --node-id " + std::to_string(node.id.value);
  const testing::Ran ran = testing::snowflk(scratch, "restore " + from + " " + node.data + owner);
  INFO(ran.err);
  REQUIRE(ran.exit == 0);
  for (const char* ids : {"/ids.0", "/ids.1"}) CHECK(std::filesystem::exists(node.data + ids));
  const std::string config = testing::read_whole_file(node.config);
  std::ofstream{node.config} << "cluster_id: " << id << config.substr(config.find('\n'));
  cluster.start(node);
}

inline void restore_all_as(u64 id, const testing::Scratch& scratch, TestCluster& cluster,
                           const std::string& from) {
  for (LocalNode& node : cluster.nodes()) cluster.kill(node);
  for (LocalNode& node : cluster.nodes()) restore_as(id, scratch, cluster, node, from);
}

}  // namespace snowflk::real::test
