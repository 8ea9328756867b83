// Replays a killed server's execution from its journal.
#include <filesystem>
#include <fstream>

#include "tests/catch.hpp"
#include "tests/cluster/support.hpp"
#include "tests/tools/command.hpp"

namespace snowflk::real::test {
namespace {

using testing::Ran;
using testing::Scratch;

/// A single-node server with a small journal.
class Recorded {
 public:
  explicit Recorded(u32 id = 1) {
    const auto ports = free_ports(first_port(), 2);
    REQUIRE(ports);
    port_ = ports->front();
    std::ofstream{config()} << "cluster_id: 7\nnode_id: " << id << "\npeers:\n"
                            << "  - { id: " << id << ", address: 127.0.0.1:" << ports->back()
                            << " }\n"
                            << "listen_clients: 127.0.0.1:" << port_ << "\n"
                            << "data_dir: " << directory_.path() << "/data\n"
                            << "journal: " << journal() << "\njournal_size: 1MiB\n"
                            << "value_cache: 64KiB\n";
    start(true);
  }
  void start(bool bootstrap) {
    std::vector<std::string> words{program(), "serve", "--config", config()};
    if (bootstrap) words.emplace_back("--bootstrap");
    auto process = Process::start(words, directory_.path() + "/log");
    REQUIRE(process);
    process_.emplace(std::move(*process));
  }
  void set(int keys, std::size_t bytes) {
    const bool connects = wait_until(seconds(20), [&] {
      auto client = RespClient::connect({.host = "127.0.0.1", .port = port_}, seconds(5));
      if (!client) return false;
      const std::string value(bytes, 'v');
      for (int key = 0; key < keys; ++key) {
        const auto said = client->call({"SET", "key:" + std::to_string(key), value}, seconds(5));
        if (!said || said->is_error()) return false;
      }
      return true;
    });
    REQUIRE(connects);
  }
  void kill() {
    process_->signal(SIGKILL);
    process_->wait(5000);
  }
  /// The exit code of a server that does not start.
  int ended_with() {
    const auto end = process_->wait(20'000);
    return end ? end->exit_code : -1;
  }
  [[nodiscard]] std::string journal() const { return directory_.path() + "/journal"; }
  [[nodiscard]] std::string log() const {
    return testing::read_whole_file(directory_.path() + "/log");
  }

 private:
  [[nodiscard]] std::string config() const { return directory_.path() + "/node.yml"; }
  TemporaryDirectory directory_;
  u16 port_ = 0;
  std::optional<Process> process_;
};

TEST_CASE("the journal of a killed server is replayed with identical effects") {
  Recorded server;
  server.set(300, 20);
  server.kill();
  const Scratch scratch;
  const Ran ran = testing::snowflk(scratch, "sim replay " + server.journal());
  INFO(ran.out << ran.err);
  CHECK(ran.exit == 0);
  CHECK(testing::contains(
      ran.out, "the replay reproduced the recorded effects of all inputs\nverdict=pass"));
  const Ran last =
      testing::snowflk(scratch, "sim replay --find \"SET key:299\" " + server.journal());
  CHECK(testing::contains(last.out, "n1 request arrived: SET key:299"));
  CHECK(testing::contains(last.out, "returned: SET key:299 vvvvvvvvvvvvvvvvvvvv: ok, OK"));
  const Ran moment = testing::snowflk(scratch, "sim replay --at 100 " + server.journal());
  CHECK(moment.exit == 0);
  CHECK(!testing::contains(moment.out, "disks and clocks"));  // A journal has no disks.
  CHECK(testing::contains(testing::snowflk(scratch, "sim run " + server.journal()).err,
                          "the journal of a server, not a scenario: snowflk sim replay "));
  const Ran page = testing::snowflk(scratch, "sim replay --page run.html " + server.journal());
  CHECK(page.exit == 0);
  CHECK(std::filesystem::file_size(scratch.path("run.html")) > 10'000);
}

TEST_CASE("a journal and its report are private, even if they replace public files") {
  namespace fs = std::filesystem;
  Recorded server;
  server.set(3, 20);
  server.kill();
  std::ofstream{server.journal() + ".new"} << "a beginning";
  fs::permissions(server.journal() + ".new", fs::perms{0666});
  server.start(false);
  server.set(3, 20);
  server.kill();
  CHECK(fs::status(server.journal()).permissions() == fs::perms{0600});
  const Scratch scratch;
  fs::permissions(scratch.file("old.html", "old"), fs::perms{0644});
  for (const std::string page : {"new.html", "old.html"}) {
    CHECK(testing::snowflk(scratch, "sim replay --page " + page + " " + server.journal()).exit ==
          0);
    CHECK(fs::status(scratch.path(page)).permissions() == fs::perms{0600});
  }
}

TEST_CASE("the journal of a node with a high number shows that number") {
  Recorded server{1000};
  server.set(20, 20);
  server.kill();
  const Scratch scratch;
  const auto replay = [&](const std::string& options) {
    const Ran ran = testing::snowflk(scratch, "sim replay " + options + " " + server.journal());
    INFO(options << ": " << ran.err);
    CHECK(ran.exit == 0);
    return ran.out;
  };
  CHECK(replay("--page run.html").contains("verdict=pass"));
  CHECK(replay("--find key:19").contains("n1000 request arrived: SET key:19"));
  CHECK(replay("--at 60").contains("n1000 leader"));
}

TEST_CASE("a full journal continues in a new file, which begins with the state of the node") {
  Recorded server;
  server.set(600, 4000);
  REQUIRE(std::filesystem::exists(server.journal() + ".old"));
  server.kill();
  const Scratch scratch;
  for (const char* const end : {"", ".old"}) {
    const std::string file = server.journal() + end;
    const Ran ran = testing::snowflk(scratch, "sim replay " + file);
    INFO(file << ": " << ran.out << ran.err);
    CHECK(ran.exit == 0);
  }
  // The node's log is now larger than the journal.
  server.start(false);
  server.set(5, 20);
  server.kill();
  const Ran again = testing::snowflk(scratch, "sim replay " + server.journal());
  INFO(again.out << again.err);
  CHECK(again.exit == 0);
  CHECK(testing::contains(again.out, "verdict=pass"));
}

TEST_CASE("startup keeps the journals of earlier ones, and every other file") {
  Recorded server;
  server.set(3, 20);
  server.kill();
  const std::string crashed = testing::read_whole_file(server.journal());
  for (int start = 0; start < 2; ++start) {
    server.start(false);
    server.set(3, 20);
    server.kill();
  }
  CHECK(testing::read_whole_file(server.journal() + ".2") == crashed);
  std::ofstream{server.journal()} << "precious";
  server.start(false);
  CHECK(server.ended_with() == 1);
  CHECK(testing::read_whole_file(server.journal()) == "precious");
}

TEST_CASE("a journal that is truncated restarts, and the node continues") {
  Recorded server;
  server.set(300, 4000);
  const std::string old = testing::read_whole_file(server.journal() + ".old");
  std::filesystem::resize_file(server.journal(), 0);
  server.set(3, 20);
  server.kill();
  CHECK(server.log().contains("/journal was truncated: starting a new one"));
  CHECK((testing::read_whole_file(server.journal() + ".old") == old));
  const Scratch scratch;
  CHECK(testing::snowflk(scratch, "sim replay " + server.journal()).exit == 0);
  CHECK(testing::read_whole_file(server.journal()).contains("key:2"));
}

TEST_CASE("startup takes a journal that has lost its contents") {
  Recorded server;
  server.set(1, 20);
  for (const u64 zeros : {0U, 100'000U}) {
    server.kill();
    std::filesystem::resize_file(server.journal(), 0);
    std::filesystem::resize_file(server.journal(), zeros);
    server.start(false);
    server.set(1, 20);
  }
}

TEST_CASE("a damaged journal is read up to the damage, or refused") {
  Recorded server;
  server.set(100, 20);
  server.kill();
  const Scratch scratch;
  const std::string whole = testing::read_whole_file(server.journal());
  std::string text = whole;
  text[text.find("key:50")] ^= 1;
  scratch.file("damaged", text);
  const Ran damaged = testing::snowflk(scratch, "sim replay damaged");
  CHECK(damaged.exit == 8);
  CHECK(testing::contains(damaged.err, "damaged: damaged or cut off at byte "));
  CHECK(testing::contains(damaged.out, "verdict=unfinished"));
  scratch.file("cut", whole.substr(0, 20));
  const Ran cut = testing::snowflk(scratch, "sim replay cut");
  CHECK(cut.exit == 1);
  CHECK(testing::contains(cut.err, "the journal's header is corrupt or truncated"));
  CHECK(testing::snowflk(scratch, "sim replay --seed 3 damaged").exit == 1);
}

}  // namespace
}  // namespace snowflk::real::test
