// A node that makes and removes hundreds of files keeps its descriptors, memory and disk in bounds.
#include <filesystem>

#include "tests/catch.hpp"
#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {
namespace {

constexpr u64 kSoakKeys = 100;
constexpr u64 kSoakValueBytes = 30'000;
constexpr u64 kSoakLiveBytes = kSoakKeys * kSoakValueBytes;  // some 30 segments
constexpr u64 kSegmentsAndReserve = 3 * (128U << 10) + (1U << 20);

std::string soak_value(u64 round, u64 key) {
  std::string value(kSoakValueBytes, static_cast<char>('a' + (round + key) % 26));
  return value;
}

/// Overwrites all keys, and then reads each through a new connection.
void soak(const LocalNode& node, u64 round) {
  auto client = RespClient::connect({"127.0.0.1", node.port}, kEnough);
  REQUIRE(client);
  for (u64 key = 0; key < kSoakKeys; ++key) {
    const auto set = client->call({"SET", std::to_string(key), soak_value(round, key)}, kEnough);
    REQUIRE((set ? set->text : set.error().text) == "OK");
  }
  for (u64 key = 0; key < kSoakKeys; ++key) {
    REQUIRE(answers(node, {"GET", std::to_string(key)}, soak_value(round, key)));
  }
}

/// The files that the node has open in its directory, also those that it has removed.
std::vector<std::string> open_files_of(const LocalNode& node) {
  std::vector<std::string> files;
  const std::string all = "/proc/" + std::to_string(node.process->id()) + "/fd";
  for (const auto& entry : std::filesystem::directory_iterator{all}) {
    std::error_code closed;
    std::string file = std::filesystem::read_symlink(entry.path(), closed);
    if (file.contains("/node1/") && !file.ends_with("/LOCK")) files.push_back(std::move(file));
  }
  return files;
}

u64 resident_bytes_of(const LocalNode& node) {
  const std::string info = ask(node, {"INFO", "memory"});
  constexpr std::string_view kField = "used_memory_rss:";
  REQUIRE(info.contains(kField));
  return std::stoull(info.substr(info.find(kField) + kField.size()));
}

u64 disk_bytes_of(const LocalNode& node) {
  u64 bytes = 0;
  for (const auto& entry : std::filesystem::directory_iterator{node.data}) {
    std::error_code removed;
    const u64 size = entry.file_size(removed);
    if (!removed) bytes += size;
  }
  return bytes;
}

TEST_CASE("a node that runs for long keeps its descriptors, memory and disk within bounds") {
  StandaloneNode server{{"connections_max: 20", "value_cache: 256KiB", "request_timeout: 20s"}};
  // This limit leaves 16 descriptors for the files.
  server.start({"--bootstrap", "--segment-size", "128KiB"},
               {"/bin/sh", "-c", R"(ulimit -n 64; exec "$0" "$@")"});
  REQUIRE(server.serves());
  const LocalNode& node = server.node();
  u64 warm = 0;
  for (u64 round = 0; round < 5; ++round) {
    soak(node, round);
    CHECK(open_files_of(node).size() <= 16);
    CHECK(disk_bytes_of(node) < 4 * kSoakLiveBytes + kSegmentsAndReserve);
    if (round == 1) warm = resident_bytes_of(node);
  }
  // Since warm-up, the node has written and read three times its data size.
  CHECK(resident_bytes_of(node) < warm + kSoakLiveBytes);
  CHECK(wait_until(
      kEnough, [&] { return disk_bytes_of(node) <= 3 * kSoakLiveBytes + kSegmentsAndReserve; }));
  CHECK(wait_until(kEnough, [&] {
    return std::ranges::none_of(open_files_of(node),
                                [](const auto& file) { return file.ends_with("(deleted)"); });
  }));
  CHECK(!server.log().contains(" error: "));
  server.stop();

  // A backup has two such directories open.
  const testing::Scratch scratch;
  const testing::Ran ran =
      testing::run_program(scratch, "ulimit -n 64; " + program(), "backup " + node.data + " copy");
  CHECK(ran.err.empty());
  CHECK(ran.exit == 0);
}

}  // namespace
}  // namespace snowflk::real::test
