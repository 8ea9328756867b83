// Real files that are damaged and repaired, inspected, backed up and restored.
#include <filesystem>
#include <fstream>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/io/disk.hpp"
#include "snowflk/bitcask.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/restoring.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test {
namespace {

const std::vector<std::string> kSmallFiles{"segment_size: 64KiB", "batch_size: 16KiB"};

/// Corrupts one byte of `text` wherever it occurs in the directory's files.
void corrupt_text(const std::string& directory, const std::string& text) {
  bool found = false;
  for (const auto& file : std::filesystem::directory_iterator{directory}) {
    const auto at = testing::read_whole_file(file.path()).find(text);
    if (at == std::string::npos) continue;
    std::fstream{file.path(), std::ios::in | std::ios::out}
        .seekp(static_cast<std::streamoff>(at))
        .put('?');
    found = true;
  }
  REQUIRE(found);
}

/// Checks the commands on a directory marked with suspected, then confirmed, divergence.
void check_diverged_state(const testing::Scratch& scratch, const std::string& data,
                          const std::string& new_id) {
  for (const bool state_has_diverged : {false, true}) {
    auto ids =
        bitcask::decode_directory_ids(as_bytes(testing::read_whole_file(data + "/ids.0"))).value();
    ids.generation += 2;
    ids.state_has_diverged = state_has_diverged;
    ids.suspect_slice_midpoint = 1;
    std::vector<std::byte> bytes(bitcask::kIdsFileBytes);
    bitcask::encode_directory_ids(ids, bytes);
    std::ofstream{data + "/ids.0", std::ios::binary} << as_text(bytes);
    const std::string said = state_has_diverged ? "holds wrong data" : "may have diverged";
    const std::string to = state_has_diverged ? " wrong" : " doubted";
    for (const std::string& copy :
         {std::string{"backup --allow-stale "}.append(data).append(to),
          std::string{"restore"}.append(to).append(to).append("-restored").append(new_id)}) {
      const auto refused = testing::snowflk(scratch, copy);
      CHECK(refused.exit == 3);
      CHECK(refused.err.contains("--allow-diverged"));
      const auto allowed = testing::snowflk(scratch, copy + " --allow-diverged");
      CHECK(allowed.exit == 0);
      CHECK(allowed.err.contains(said));
    }
    const auto inspected = testing::snowflk(scratch, "inspect " + data);
    CHECK(inspected.err.contains(said));
    CHECK(inspected.out.contains(state_has_diverged ? "verdict=refuses" : "verdict=starts"));
    CHECK(inspected.exit == (state_has_diverged ? 3 : 0));
  }
}

}  // namespace

TEST_CASE("real nodes repair each other's logs") {
  const testing::Scratch scratch;
  TestCluster cluster{{"segment_size: 1MiB", "batch_size: 64KiB"}};
  INFO(cluster.logs());
  auto& nodes = cluster.nodes();
  for (const LocalNode& node : nodes) {
    REQUIRE(answers(node, {"SET", node.config, node.log}, "OK"));
  }
  for (const LocalNode& node : nodes) {
    REQUIRE(answers(node, {"GET", nodes[2].config}, nodes[2].log));
  }
  for (LocalNode& node : nodes) cluster.kill(node);
  for (LocalNode& node : nodes) {
    corrupt_text(node.data, node.log);
    CHECK(testing::snowflk(scratch, "inspect " + node.data).exit == 3);
    cluster.start(node);
  }
  for (const LocalNode& node : nodes) {
    CHECK(answers(node, {"GET", node.config}, node.log));
    CHECK(ask(node, {"INFO", "bitcask"}).contains("bitcask_repairs:1"));
  }
}

TEST_CASE("a node that the cluster cannot spare logs a corrupt value once, and keeps serving") {
  TestCluster cluster{{"value_cache: 0B"}};
  const LocalNode& leader = cluster.leader();
  REQUIRE(answers(leader, {"SET", "victim", "precious"}, "OK"));
  for (const LocalNode& node : cluster.nodes()) {
    REQUIRE(answers(node, {"GET", "victim"}, "precious"));
  }
  cluster.kill(cluster.follower());  // Pauses the scrub on the other two nodes.
  const std::string warning = "is corrupt or unreadable. This node keeps serving";
  const auto log = [&] { return testing::read_whole_file(leader.log); };
  REQUIRE_FALSE(log().contains(warning));

  corrupt_text(leader.data, "precious");
  const bool has_warned = wait_until(kEnough, [&] { return log().contains(warning); });
  INFO(cluster.logs());
  REQUIRE(has_warned);
  CHECK(answers(leader, {"SET", "other", "fine"}, "OK"));
  CHECK(log().find(warning) == log().rfind(warning));
}

TEST_CASE("a damaged value of a single node stays marked in a backup and in a cluster made of it") {
  const testing::Scratch scratch;
  const std::string lone = scratch.path("lone");
  {
    Bitcask store{lone};
    store.put("victim", "precious");
    store.put("other", "fine");
    store.sync();
    store.put("last", "A start writes the last batch again.");
  }
  Bitcask{lone}.merge();  // Moves the values out of the log segments.
  corrupt_text(lone, "precious");
  const auto backup = testing::snowflk(scratch, "backup lone b");
  REQUIRE(backup.exit == 0);
  CHECK(backup.err.contains("marked as damaged: 1;"));
  const auto inspected = testing::snowflk(scratch, "inspect b");
  CHECK(inspected.exit == 3);
  CHECK(inspected.out.contains(R"(rule=marked-as-damaged key="victim")"));
  // A multi-node restore is rejected: every member would have to find the same corruption.
  CHECK(testing::snowflk(scratch, "restore lone new --cluster-id 77 --members 1,2,3").exit == 3);

  TestCluster cluster{kSmallFiles};
  INFO(cluster.logs());
  auto& nodes = cluster.nodes();
  restore_all_as(77, scratch, cluster, "b --members 1,2,3");
  const std::string refusal =
      "MISCONF the value of a key is damaged: unless another member restores it, delete or "
      "overwrite the key";
  for (const LocalNode& node : nodes) {
    CHECK(answers(node, {"GET", "other"}, "fine"));
    CHECK(answers(node, {"GET", "victim"}, refusal));
    CHECK(answers(node, {"APPEND", "victim", "x"}, refusal));
  }
  // Snapshots carry the marker for a corrupt value.
  LocalNode& away = cluster.follower();
  cluster.kill(away);
  const LocalNode& leader = cluster.leader();
  const auto info = [](const LocalNode& node) { return ask(node, {"INFO", "bitcask"}); };
  for (int i = 0; i < 16; ++i) {
    REQUIRE(answers(leader, {"SET", "k", std::string(50'000, 'v')}, "OK"));
  }
  cluster.start(away);
  CHECK(answers(away, {"GET", "victim"}, refusal));
  CHECK(info(away).contains("bitcask_snapshots_installed:1"));
  CHECK(answers(away, {"SET", "victim", "new"}, "OK"));
  CHECK(answers(leader, {"GET", "victim"}, "new"));
}

TEST_CASE("a backup of a busy node is restored as a new cluster") {
  const testing::Scratch scratch;
  TestCluster cluster{kSmallFiles};
  INFO(cluster.logs());
  auto& nodes = cluster.nodes();
  REQUIRE(answers(nodes[0], {"SET", "old\n", "precious"}, "OK"));
  Load load{nodes, 2};
  REQUIRE(wait_until(kEnough, [&] { return load.progress() > 100; }));
  const LocalNode& source = cluster.leader();
  for (const std::string name : {"a", "b", "c"}) {
    REQUIRE(answers(source, {"SET", "last", name}, "OK"));
    const auto ran = testing::snowflk(scratch, "backup " + source.data + " " + name);
    REQUIRE(ran.err.empty());
    REQUIRE(ran.exit == 0);
  }
  load.stop();
  REQUIRE(answers(source, {"SET", "last", "too late"}, "OK"));
  for (LocalNode& node : nodes) cluster.kill(node);
  const u64 id = configured_cluster_id(source) + 1;
  const std::string new_id = " --cluster-id " + std::to_string(id);

  testing::check_refused(scratch, "backup b a", "the destination is not empty");
  testing::check_refused(scratch, "restore c new", "needs a --cluster-id from");
  testing::check_refused(scratch, "restore c new --node-id 4" + new_id, "not among the members");
  CHECK(testing::snowflk(scratch, "serve --data-dir c --config " + source.config)
            .err.contains("is a backup"));
  CHECK(
      testing::snowflk(scratch, "inspect --records a").out.contains(R"(rule=intact key="old\n")"));
  CHECK(testing::snowflk(scratch, "inspect a").err.contains("this is a backup"));
  CHECK(testing::snowflk(scratch, "inspect " + source.data).err.empty());
  check_diverged_state(scratch, source.data, new_id);
  for (const char* ids : {"/ids.0", "/ids.1"}) std::filesystem::remove(source.data + ids);
  CHECK(
      testing::snowflk(scratch, "inspect " + source.data).err.contains("no ids.* file is intact"));
  // Either copy of a hint file is enough. The newest hints may not have a copy yet.
  const std::vector<std::filesystem::path> files{
      std::filesystem::directory_iterator{scratch.path("c")}, {}};
  for (const auto& file : files) {
    const auto hint = bitcask::parse_file_name(file.filename().native());
    if (!hint || hint->kind != bitcask::FileKind::hint) continue;
    std::filesystem::rename(
        file,
        file.parent_path() / bitcask::file_name({bitcask::FileKind::hint_copy, hint->number}));
  }
  const auto without_hints = testing::snowflk(scratch, "inspect --verify c");
  CHECK(without_hints.exit == 0);
  CHECK(without_hints.out.contains("class=rotten"));
  corrupt_text(scratch.path("a"), "precious");
  const auto verified = testing::snowflk(scratch, "inspect --verify --json a");
  CHECK(verified.exit == 3);
  CHECK(verified.out.contains(R"("class":"rotten","rule":"read-back-differs")"));
  CHECK(testing::snowflk(scratch, "restore a new" + new_id).exit == 3);
  CHECK(!std::filesystem::exists(scratch.path("new/meta.0")));

  const auto restore = [&](LocalNode& node, const std::string& backup) {
    restore_as(id, scratch, cluster, node, backup);
  };
  restore(nodes[0], "c");
  restore(nodes[1], "c");
  restore(nodes[2], "b");
  CHECK(tells(nodes[0], "waiting for member 3. All must be restored from the same backup"));
  cluster.kill(nodes[2]);
  restore(nodes[2], "c");
  for (const LocalNode& node : nodes) {
    CHECK(answers(node, {"GET", "last"}, "c"));
    CHECK(answers(node, {"GET", "old\n"}, "precious"));
    CHECK(answers(node, {"SET", "new", "value"}, "OK"));
  }
}

TEST_CASE("nodes that are restored from different backups of equal length do not form a cluster") {
  const testing::Scratch scratch;
  std::vector<std::string> lengths;
  for (const std::string name : {"a", "b"}) {
    {
      Bitcask store{scratch.path("store-" + name)};
      store.put("key", name);
      store.sync();
    }
    const std::string out = testing::snowflk(scratch, "backup store-" + name + " " + name).out;
    lengths.push_back(out.substr(0, out.find(" files=")));
  }
  REQUIRE(lengths[0] == lengths[1]);

  TestCluster cluster{kSmallFiles};
  INFO(cluster.logs());
  auto& nodes = cluster.nodes();
  for (LocalNode& node : nodes) cluster.kill(node);
  for (LocalNode& node : nodes) {
    const std::string backup = node.id.value == 3 ? "b" : "a";
    restore_as(77, scratch, cluster, node, backup + " --members 1,2,3");
  }
  CHECK(tells(nodes[0], "waiting for member 3. All must be restored from the same backup"));
  cluster.kill(nodes[2]);
  restore_as(77, scratch, cluster, nodes[2], "a --members 1,2,3");
  CHECK(answers(nodes[2], {"GET", "key"}, "a"));
}

}  // namespace snowflk::real::test
