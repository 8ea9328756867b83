// A directory that passes between the embedded store, the server and the tools.
#include <fstream>
#include <regex>
#include <thread>

#include "snowflk/bitcask.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {
namespace {

constexpr Bitcask::Options kSmallStore{.segment_bytes = 64 << 10};

void use_cluster_id_of_embedded_stores(const LocalNode& node) {
  const std::string text = testing::read_whole_file(node.config);
  std::ofstream{node.config} << std::regex_replace(text, std::regex{"cluster_id: .*"},
                                                   "cluster_id: 1");
}

u64 inspected_entries(const testing::Scratch& scratch, const std::string& directory) {
  const auto ran = testing::snowflk(scratch, "inspect --verify " + directory);
  REQUIRE(ran.exit == 0);
  return std::stoull(ran.out.substr(ran.out.rfind(" entries=") + 9));
}

}  // namespace

TEST_CASE("inspect, backup, restore and serve see the unsynced changes of an embedded store") {
  const testing::Scratch scratch;
  Bitcask store{scratch.path("store"), kSmallStore};
  store.put("erased", "1");
  store.sync();
  const u64 synced_entries = inspected_entries(scratch, "store");
  store.put("unsynced", "2");
  store.erase("erased");
  CHECK(inspected_entries(scratch, "store") == synced_entries + 2);

  StandaloneNode server;
  use_cluster_id_of_embedded_stores(server.node());
  SECTION("after a crash") { std::filesystem::copy(scratch.path("store"), server.node().data); }
  SECTION("from a backup") {
    REQUIRE(testing::snowflk(scratch, "backup store copy").exit == 0);
    REQUIRE(testing::snowflk(scratch, "restore copy " + server.node().data).exit == 0);
  }
  server.start();
  CHECK(answers(server.node(), {"GET", "unsynced"}, "2"));
  CHECK(answers(server.node(), {"SET", "erased", "3", "NX"}, "OK"));
  server.stop();
  CHECK(Bitcask(server.node().data, kSmallStore).get("erased") == "3");
}

TEST_CASE("a backup that has lost unsynced changes is reported as damaged") {
  const testing::Scratch scratch;
  Bitcask store{scratch.path("store"), kSmallStore};
  for (const char* key : {"a", "b", "c"}) store.put(key, "unsynced");
  REQUIRE(testing::snowflk(scratch, "backup store copy").exit == 0);
  const std::string pending = scratch.path("copy/PENDING.0");
  SECTION("the file is missing") { REQUIRE(std::filesystem::remove(pending)); }
  SECTION("the file is cut short") { std::filesystem::resize_file(pending, 100); }
  for (const char* command : {"inspect copy", "restore copy new", "backup copy second"}) {
    const auto ran = testing::snowflk(scratch, command);
    CHECK(ran.exit == 3);
    CHECK(ran.err.contains("the backup is damaged or incomplete"));
  }
}

TEST_CASE("an embedded store hides a key as soon as it expires") {
  StandaloneNode server;
  use_cluster_id_of_embedded_stores(server.node());
  server.start({"--bootstrap"});
  REQUIRE(answers(server.node(), {"SET", "lasting", "1", "EX", "3600"}, "OK"));
  REQUIRE(answers(server.node(), {"SET", "brief", "2", "EX", "3"}, "OK"));
  server.stop();
  const Bitcask::Options options{.segment_bytes = 64 << 10, .read_only = GENERATE(false, true)};
  Bitcask store{server.node().data, options};
  std::this_thread::sleep_for(std::chrono::milliseconds{3100});
  CHECK(store.get("brief") == std::nullopt);
  CHECK(store.size() == 1);
  std::string visited;
  store.fold([&](std::string_view key, std::string_view) { visited += key; });
  CHECK(visited == "lasting");
}

TEST_CASE("a server that starts without standard streams keeps nothing in their place") {
  StandaloneNode server;
  server.start({"--bootstrap"}, {"/bin/sh", "-c", R"(exec "$0" "$@" <&- >&- 2>&-)"});
  REQUIRE(server.serves());
  const std::string descriptors = "/proc/" + std::to_string(server.node().process->id()) + "/fd/";
  for (const char* fd : {"0", "1", "2"}) {
    CHECK(std::filesystem::read_symlink(descriptors + fd) == "/");
  }
  server.stop();
}

}  // namespace snowflk::real::test
