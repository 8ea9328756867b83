// Data directories that earlier versions wrote are still served, and restored.
//
// tests/kept/make shows what is in those of disk format 0: several segments, restarts, and a log
// from which a leader's entries were removed. tests/kept/make_format shows later ones: snapshots,
// merged files, and entries after them. tests/kept/make_log shows, for every release, whole logs
// with each kind of write and a torn tail.
#include <array>
#include <cstdlib>
#include <fstream>
#include <map>

#include "core/wire/frame.hpp"
#include "snowflk/bitcask.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/support.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test {
namespace {

constexpr Duration kAnswerPatience = seconds(10);
constexpr int kKeys = 300;

/// The value that tests/kept/make left in "key:N"; empty: it was deleted.
std::string value_of(int key) {
  if (key % 10 == 1) return {};
  if (key % 3 == 1) return "second:" + std::to_string(key);
  return "first:" + std::to_string(key) + std::string(300, '-');
}

void unpack(const std::string& name, const TemporaryDirectory& into) {
  const std::string archive = SNOWFLK_SOURCE_DIR "/tests/kept/" + name + ".tar.gz";
  REQUIRE(std::system(("tar -C " + into.path() + " -xzf " + archive).c_str()) == 0);
}

/// The three nodes of an archive in tests/kept, on free ports of the loopback.
class ArchivedCluster {
 public:
  explicit ArchivedCluster(const std::string& archive, const std::string& program_name = "snowflk",
                           bool is_restored = false, int running_nodes = 3)
      : program_(program(program_name)),
        sizes_(archive.ends_with("_log") ? "segment_size: 8MiB\n"
                                         : "segment_size: 64KiB\nbatch_size: 16KiB\n") {
    unpack(archive, directory_);
    if (is_restored) restore_from_first_node();
    const auto first = static_cast<u16>(20'000 + ::getpid() % 500 * 20);
    const auto ports = free_ports(first, 8);
    REQUIRE(ports);
    ports_ = *ports;
    std::string peers;
    for (int id = 1; id <= 3; ++id) {
      peers += "  - { id: " + std::to_string(id) + ", address: " + peer_address(id) +
               ", clients: " + client_address(id) + " }\n";
    }
    const std::string cluster_id = is_restored ? "8" : "7";
    cluster_settings_ = "cluster_id: " + cluster_id + "\npeers:\n" + peers;
    for (int id = 1; id <= running_nodes; ++id) start_member(id);
  }

  void start_member(int id) { start(id, cluster_settings_); }
  void give_up(int id) const {
    run("member give-up " + std::to_string(id) + " --at " + client_address(1));
  }

  /// Adds node 4, which gets the old log or snapshot from the leader.
  void add_member() {
    ask(1, {"PING"});
    start(4, "listen_peers: " + peer_address(4) + "\nlisten_clients: " + client_address(4) + "\n",
          {"--join", client_address(1)});
    run("member add 4 --at " + client_address(1));
  }

  [[nodiscard]] std::string data(int id) const {
    return directory_.path() + "/data/node" + std::to_string(id);
  }
  std::optional<wire::RespValue> call(int id, std::initializer_list<std::string_view> words) {
    auto client = RespClient::connect({"127.0.0.1", client_port(id)}, kAnswerPatience);
    if (!client) return std::nullopt;
    auto answer = client->call(words, kAnswerPatience);
    return answer ? std::optional{std::move(*answer)} : std::nullopt;
  }
  /// The answer of a node, which may need a moment until it knows a leader.
  wire::RespValue ask(int id, std::initializer_list<std::string_view> words) {
    std::optional<wire::RespValue> answer;
    REQUIRE(wait_until(seconds(20), [&] {
      answer = call(id, words);
      return answer && !answer->is_error();
    }));
    return *std::move(answer);
  }
  /// A numeric field of INFO.
  u64 info(int id, const std::string& field) {
    const std::string text = ask(id, {"INFO"}).text;
    const std::size_t at = text.find("\n" + field + ":");
    REQUIRE(at != std::string::npos);
    return std::stoull(text.substr(at + field.size() + 2));
  }

 private:
  [[nodiscard]] u16 client_port(int id) const { return ports_[static_cast<std::size_t>(id - 1)]; }
  [[nodiscard]] std::string client_address(int id) const {
    return "127.0.0.1:" + std::to_string(client_port(id));
  }
  [[nodiscard]] std::string peer_address(int id) const { return client_address(id + 4); }

  void start(int id, const std::string& settings, std::vector<std::string> arguments = {}) {
    const std::string config = directory_.path() + "/" + std::to_string(id) + ".yml";
    std::ofstream{config} << "node_id: " << id << "\ndata_dir: " << data(id) << "\n"
                          << sizes_ << settings;
    arguments.insert(arguments.begin(), {program_, "serve", "--config", config});
    auto node = Process::start(arguments, config + ".log");
    REQUIRE(node);
    nodes_.push_back(std::move(*node));
  }

  void run(const std::string& arguments) const {
    const testing::Ran ran = testing::run_program(scratch_, program_, arguments);
    INFO(ran.err);
    REQUIRE(ran.exit == 0);
  }

  void restore_from_first_node() const {
    run("backup --allow-stale " + data(1) + " saved");
    for (int id = 1; id <= 3; ++id) {
      std::filesystem::remove_all(data(id));
      run("restore saved " + data(id) + " --cluster-id 8 --node-id " + std::to_string(id));
    }
  }

  TemporaryDirectory directory_;
  testing::Scratch scratch_;
  std::string program_;
  std::string sizes_;  // the settings with which the archive was written
  std::string cluster_settings_;
  std::vector<u16> ports_;  // four for clients, then four for peers
  std::vector<Process> nodes_;
};

TEST_CASE("disk format 0: three nodes start on kept directories, and each has every key") {
  ArchivedCluster cluster{"data", "snowflk", GENERATE(false, true)};
  cluster.add_member();
  for (int id = 1; id <= 4; ++id) {
    CAPTURE(id);
    for (int key = 1; key <= kKeys; ++key) {
      CAPTURE(key);
      const auto answer = cluster.ask(id, {"GET", "key:" + std::to_string(key)});
      CHECK(answer.text == value_of(key));
    }
    CHECK(cluster.ask(id, {"GET", "counter"}).text == "20");
    CHECK(cluster.ask(id, {"GET", "appended"}).text == std::string(20, 'x'));
    CHECK(cluster.ask(id, {"GET", "last"}).text == "written");
    CHECK(cluster.ask(id, {"EXISTS", "lost:1", "lost:2", "lost:3", "lost:4", "lost:5"}).integer ==
          0);
  }
  // New writes continue the old log.
  CHECK(cluster.ask(1, {"INCR", "counter"}).integer == 21);
  CHECK(cluster.ask(2, {"GET", "counter"}).text == "21");
}

TEST_CASE("disk formats 1 to 3: a store with snapshots and merged files has every key") {
  ArchivedCluster cluster{
      GENERATE("format1_store", "format2_store", "format3_store", "format3_log_end_store"),
      "snowflk", GENERATE(false, true)};
  cluster.add_member();
  for (int id = 1; id <= 4; ++id) {
    CAPTURE(id);
    for (int key = 1; key <= kKeys; ++key) {
      CAPTURE(key);
      CHECK(cluster.ask(id, {"GET", "key:" + std::to_string(key)}).text == value_of(key));
    }
    CHECK(cluster.ask(id, {"GET", "counter"}).text == "40");
    CHECK(cluster.ask(id, {"DBSIZE"}).integer == kKeys - kKeys / 10 + 1);
  }
  CHECK(cluster.ask(1, {"INCR", "counter"}).integer == 41);
  CHECK(cluster.ask(2, {"GET", "counter"}).text == "41");
  CHECK(cluster.ask(1, {"EXPIREAT", "counter", "4000000000"}).integer == 1);
  CHECK(cluster.ask(2, {"EXPIRETIME", "counter"}).integer == 4'000'000'000);
  CHECK(cluster.ask(3, {"PEXPIRE", "key:2", "50"}).integer == 1);
  CHECK(wait_until(seconds(20), [&] { return cluster.ask(1, {"EXISTS", "key:2"}).integer == 0; }));
}

/// An archive of release 0.1 or 0.2, whose nodes cannot talk to this release.
struct OldRelease {
  const char* archive;
  u64 version;  // the active protocol version
};
constexpr auto kOldReleases =
    std::to_array<OldRelease>({{"data", 3}, {"format1_store", 4}, {"format2_store", 5}});

void check_old_keys(ArchivedCluster& cluster, int id) {
  for (int key = 1; key <= kKeys; ++key) {
    CAPTURE(id, key);
    CHECK(cluster.ask(id, {"GET", "key:" + std::to_string(key)}).text == value_of(key));
  }
}

/// Writes enough to make a snapshot due.
void fill_segments(ArchivedCluster& cluster) {
  for (int i = 0; i < 40; ++i) cluster.ask(i % 2 + 1, {"SET", "filler", std::string(10'000, 'f')});
}

void check_upgraded(ArchivedCluster& cluster, int id) {
  CAPTURE(id);
  REQUIRE(wait_until(seconds(20),
                     [&] { return cluster.info(id, "raft_version") == wire::kProtocolVersion; }));
  check_old_keys(cluster, id);
  CHECK(cluster.ask(id, {"SET", "expiring", "1", "EX", "1000"}).text == "OK");
  const u64 upgraded_at = cluster.info(id, "raft_commit_index");
  fill_segments(cluster);
  CHECK(wait_until(seconds(20),
                   [&] { return cluster.info(id, "bitcask_snapshot_index") > upgraded_at; }));
}

TEST_CASE("a cluster of release 0.1 or 0.2 upgrades by stopping all nodes") {
  const OldRelease old = GENERATE(from_range(kOldReleases));
  CAPTURE(old.archive);
  ArchivedCluster cluster{old.archive};
  for (int id = 1; id <= 3; ++id) check_upgraded(cluster, id);
}

TEST_CASE("a cluster of release 0.1 or 0.2 serves with a member down, and upgrades later") {
  const OldRelease old = GENERATE(from_range(kOldReleases));
  const bool is_given_up = GENERATE(false, true);
  CAPTURE(old.archive, is_given_up);
  ArchivedCluster cluster{old.archive, "snowflk", false, 2};
  fill_segments(cluster);
  for (int id = 1; id <= 2; ++id) {
    CAPTURE(id);
    check_old_keys(cluster, id);
    CHECK(cluster.ask(id, {"INCR", "meanwhile"}).integer == id);
    CHECK(cluster.info(id, "raft_version") == old.version);
    if (old.version == 5) continue;  // It has expiry times and snapshots.
    CHECK(cluster.call(id, {"SET", "expiring", "1", "EX", "1000"}).value().text ==
          "ERR not all members know this command: upgrade member 3 first");
    CHECK(cluster.call(id, {"BGREWRITEAOF"}).value().text ==
          "ERR nodes merge only after all members are upgraded");
    CHECK(cluster.info(id, "bitcask_snapshots_taken") == 0);
  }
  if (is_given_up) {
    cluster.give_up(3);
    for (int id = 1; id <= 2; ++id) check_upgraded(cluster, id);
  }
  cluster.start_member(3);
  for (int id = 1; id <= 3; ++id) check_upgraded(cluster, id);
  CHECK(cluster.ask(3, {"GET", "meanwhile"}).text == "2");
}

TEST_CASE("the whole log of each release gives the state that the release itself had") {
  const std::string archive = GENERATE("format0_log", "format1_log", "format2_log", "format3_log",
                                       "format3_log_end_log", "upgraded_log");
  const bool is_restored = GENERATE(false, true);
  CAPTURE(archive, is_restored);
  ArchivedCluster cluster{archive, "snowflk", is_restored};
  const auto lines_in = [&](const std::string& file) {
    return testing::lines_of(testing::read_whole_file(cluster.data(1) + "/../" + file));
  };
  cluster.add_member();
  // The session has probably expired. Either way, its last call must not run again.
  for (const std::string& line : lines_in("sessions")) {
    const std::vector<std::string> words = testing::words_in(line);
    const auto reply = cluster.call(4, {"SNOWFLK.CALL", words.at(0), "3", "INCR", words.at(1)});
    REQUIRE(reply);
    CHECK((reply->integer == 3 || reply->text.starts_with("NOSESSION")));
  }
  const std::vector<std::string> answers = lines_in("answers");
  REQUIRE(answers.size() > 60);
  for (int id = 1; id <= 4; ++id) {
    CAPTURE(id);
    for (const std::string& line : answers) {
      const std::vector<std::string> words = testing::words_in(line);
      const wire::RespValue reply = cluster.ask(id, {words.at(0), words.at(1)});
      const std::string text = words[0] == "GET" ? reply.text : std::to_string(reply.integer);
      CHECK(words[0] + " " + words[1] + " " + text == line);
    }
    CHECK(cluster.ask(id, {"EXISTS", "torn"}).integer == 0);
  }
}

TEST_CASE("disk formats 2 and 3: expiry times and the tokens of WATCH still hold") {
  ArchivedCluster cluster{GENERATE("format2_store", "format3_store", "format3_log_end_store")};
  std::string token;
  std::ifstream{cluster.data(1) + "/../token"} >> token;
  CHECK(cluster.ask(1, {"EXPIRETIME", "key:3"}).integer == 4'000'000'000);
  cluster.ask(2, {"SNOWFLK.EXEC", "3", "UNCHANGED", "key:4", token, "3", "SET", "no", "1"});
  cluster.ask(2, {"SNOWFLK.EXEC", "3", "UNCHANGED", "key:5", token, "3", "SET", "yes", "1"});
  CHECK(cluster.ask(3, {"EXISTS", "no"}).integer == 0);
  CHECK(cluster.ask(3, {"EXISTS", "yes"}).integer == 1);
}

TEST_CASE("disk formats 1 to 3: a type continues from its snapshot") {
  ArchivedCluster cluster{
      GENERATE("format1_type", "format2_type", "format3_type", "format3_log_end_type"), "locks",
      GENERATE(false, true)};
  cluster.add_member();
  // Locking a held lock returns its owner.
  for (int lock = 1; lock <= 30; ++lock) {
    CAPTURE(lock);
    const std::string number = std::to_string(lock);
    CHECK(cluster.ask(lock % 4 + 1, {"lock", "door:" + number, "late", "1"}).text ==
          (lock % 10 == 1 ? "late" : "owner:" + number));
  }
}

TEST_CASE("disk formats 1 to 3: an embedded store has every key") {
  const TemporaryDirectory directory;
  unpack(GENERATE("format1_embedded", "format2_embedded", "format3_embedded",
                  "format3_log_end_embedded"),
         directory);
  std::map<std::string, std::string> expected;
  for (int key = 1; key <= kKeys; ++key) {
    if (!value_of(key).empty()) expected["key:" + std::to_string(key)] = value_of(key);
  }
  for (const char* start : {"first", "second"}) {
    Bitcask store{directory.path() + "/data"};
    std::map<std::string, std::string> found;
    store.fold([&](std::string_view key, std::string_view value) { found.emplace(key, value); });
    CHECK(found == expected);
    store.put(start, "start");
    expected[start] = "start";
  }
}

}  // namespace
}  // namespace snowflk::real::test
