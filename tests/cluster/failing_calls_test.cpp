// Real programs while their system calls fail (failing_calls.cc).
#include <fcntl.h>
#include <sys/resource.h>

#include <filesystem>
#include <fstream>

#include "real/disk/file_table.hpp"
#include "snowflk/bitcask.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {
namespace {

struct Fault {
  std::string call;
  int error = 0;
  std::string file;  // substring of the file name
  unsigned every = 1;

  [[nodiscard]] std::string error_text() const { return std::generic_category().message(error); }
};

/// Manages the fault injection rules for programs launched with starter().
class FailingCalls {
 public:
  [[nodiscard]] StandaloneNode::Words starter() const {
    return {"/usr/bin/env", "LD_PRELOAD=" SNOWFLK_BINARY_DIR "/tests/libfailing_calls.so",
            "FAILING_CALLS=" + scratch_.path("rules")};
  }
  [[nodiscard]] testing::Ran run(const std::string& arguments) const {
    std::string line;
    for (const std::string& word : starter()) line += word + " ";
    return testing::run_program(scratch_, line + program(), arguments);
  }
  void set(const std::vector<Fault>& faults) const {
    std::string rules;
    for (const Fault& it : faults) {
      rules += it.call + " " + std::to_string(it.error) + " " + std::to_string(it.every) + " " +
               it.file + "\n";
    }
    std::filesystem::rename(scratch_.file("next", rules), scratch_.path("rules"));
  }

 private:
  testing::Scratch scratch_;
};

bool speaks_of_damage(const std::string& text) {
  return text.contains("lost") || text.contains("damaged") || text.contains("rot_found");
}

void check_stops_at(StandaloneNode& server, const Fault& fault) {
  const std::string end = server.end();
  INFO(fault.call << " of " << fault.file << ": " << fault.error_text() << "\n" << server.log());
  REQUIRE(end == "with exit code 2");
  const std::string line = server.last_line();
  CHECK(line.starts_with("snowflk: cannot "));
  CHECK(line.contains(server.node().data));
  CHECK(line.contains(fault.file));
  CHECK(line.ends_with(": " + fault.error_text()));
  CHECK(!speaks_of_damage(server.log()));
}

bool makes_progress(const Load& load, u64 increments) {
  for (const u64 wanted = load.progress() + increments; load.progress() < wanted;) {
    const u64 before = load.progress();
    if (!wait_until(kEnough, [&] { return load.progress() > before; })) return false;
  }
  return true;
}

bool hints_have_copies(const std::string& directory) {
  return std::ranges::all_of(list_directory(directory).value(), [&](const std::string& name) {
    const auto file = bitcask::parse_file_name(name);
    if (!file || file->kind != bitcask::FileKind::hint) return true;
    return std::filesystem::exists(
        path_of(directory, {bitcask::FileKind::hint_copy, file->number}));
  });
}

/// Leaves a directory with a snapshot, whose values are in older files.
void fill_and_stop(StandaloneNode& server) {
  server.start({"--bootstrap"});
  REQUIRE(server.serves());
  for (int key = 0; key < 20; ++key) {
    REQUIRE(answers(server.node(), {"SET", std::to_string(key), std::string(9000, 'v')}, "OK"));
  }
  const testing::Scratch scratch;
  const std::string at = "127.0.0.1:" + std::to_string(server.node().port);
  REQUIRE(testing::snowflk(scratch, "merge --at " + at).exit == 0);
  REQUIRE(wait_until(kEnough, [&] { return hints_have_copies(server.node().data); }));
  server.stop();
}

TEST_CASE("writes are acknowledged while the sync of LOG_END hangs or lacks space") {
  const int error = GENERATE(-1, ENOSPC);
  const FailingCalls calls;
  StandaloneNode server;
  server.start({"--bootstrap"}, calls.starter());
  REQUIRE(server.serves());
  calls.set({{"fdatasync", error, "LOG_END"}});
  REQUIRE(server.serves());
  REQUIRE(server.logs(error == -1 ? "hangs" : "LOG_END"));
  CHECK(server.serves());
}

TEST_CASE("an interrupted first start is completed by exactly one of the two commands") {
  const Fault fault = GENERATE(Fault{"fallocate", EFBIG, "seg-"}, Fault{"rename", EIO, "MANIFEST"},
                               Fault{"write", EIO, "meta.0"}, Fault{"write", EIO, "meta.1"},
                               Fault{"open", EIO, "ids.1"});
  CAPTURE(fault.call, fault.file);
  const FailingCalls calls;
  StandaloneNode server;
  calls.set({fault});
  server.start({"--bootstrap"}, calls.starter());
  REQUIRE(server.end() == "with exit code 2");
  const StandaloneNode::Words flag{"--bootstrap"};
  const bool needs_flag = !is_bootstrapped(server.node().data);
  server.start(needs_flag ? StandaloneNode::Words{} : flag);
  CHECK(server.end() == "with exit code 1");
  CHECK(server.last_line().contains(needs_flag ? "with --bootstrap" : "without --bootstrap"));
  server.start(needs_flag ? flag : StandaloneNode::Words{});
  CHECK(server.serves());
}

TEST_CASE("a node under load stops at a failed write, reports it, and loses nothing") {
  StandaloneNode server;
  const FailingCalls calls;
  server.start({"--bootstrap"}, calls.starter());
  Load load{server.nodes(), 3};
  for (const Fault& fault : std::vector<Fault>{{"write", EIO, "seg-"},
                                               {"write", ENOSPC, "seg-"},
                                               {"write", EROFS, "meta."},
                                               {"fdatasync", EIO, "seg-"},
                                               {"fdatasync", EDQUOT, "meta."},
                                               {"fsync", EIO, "node1"},
                                               {"fallocate", EFBIG, "seg-"},
                                               {"open", EMFILE, "seg-"},
                                               {"open", EACCES, "MANIFEST"},
                                               {"rename", EPERM, "MANIFEST"}}) {
    REQUIRE(makes_progress(load, 10));
    calls.set({fault});
    check_stops_at(server, fault);
    calls.set({});
    server.start({}, calls.starter());
  }
  REQUIRE(makes_progress(load, 10));
  CHECK(verify_writes(load.stop(), server.nodes()).empty());
}

TEST_CASE("a node under load tolerates interrupted, short and refused system calls") {
  StandaloneNode server{{"value_cache: 64KiB"}};
  const FailingCalls calls;
  calls.set({{"write", EINTR, "node1/", 3},
             {"write", 0, "node1/", 2},
             {"read", EINTR, "node1/", 3},
             {"read", 0, "node1/", 2},
             {"open", ENFILE, "seg-", 4},
             {"fallocate", EINTR, "node1/", 3},
             {"fallocate", EOPNOTSUPP, "seg-", 2},
             {"unlink", EBUSY, "MANIFEST", 2},
             {"send", 0, "socket", 2},
             {"send", ENOBUFS, "socket", 97},
             {"accept", ECONNABORTED, "socket", 2}});
  server.start({"--bootstrap"}, calls.starter());
  Load load{server.nodes(), 3};
  CHECK(makes_progress(load, 150));
  calls.set({{"fallocate", ENOSPC, "node1/"}});
  CHECK(server.logs(" bytes: No space left on device"));
  calls.set({{"read", EINTR, "node1/", 3}, {"read", 0, "node1/", 2}});
  CHECK(makes_progress(load, 30));
  const Ledger& ledger = load.stop();
  INFO(server.log());
  CHECK(!speaks_of_damage(server.log()));
  server.stop();
  server.start({}, calls.starter());
  CHECK(verify_writes(ledger, server.nodes()).empty());
}

TEST_CASE("a file that a node cannot read is not taken for a lost one") {
  StandaloneNode server{{"value_cache: 64KiB"}};
  const FailingCalls calls;
  fill_and_stop(server);
  const auto before = server.contents();
  for (const Fault& fault : std::vector<Fault>{{"open", EACCES, "meta.0"},
                                               {"open", EACCES, "ids."},
                                               {"open", EACCES, "hint-"},
                                               {"open", EACCES, "TYPE"},
                                               {"open", EMFILE, "MANIFEST"},
                                               {"read", EIO, "ids."},
                                               {"read", EIO, "meta."},
                                               {"read", ENOMEM, "meta.1"},
                                               {"read", ESTALE, "seg-"}}) {
    calls.set({fault});
    server.start({}, calls.starter());
    check_stops_at(server, fault);
    CHECK(server.contents() == before);
  }

  // Recovery falls back to the copy of an unreadable hint file.
  calls.set({{"read", EIO, "hint-"}});
  server.start({}, calls.starter());
  REQUIRE(server.serves());
  CHECK(server.log().contains(".idx at byte 0: Input/output error"));
  server.stop();
}

TEST_CASE("inspect, backup and restore name a failed call, and report no damage") {
  StandaloneNode server;
  const FailingCalls calls;
  fill_and_stop(server);
  const std::string& data = server.node().data;
  REQUIRE(calls.run("backup " + data + " good").exit == 0);
  const auto check_names = [&](const std::string& arguments, const Fault& fault) {
    calls.set({fault});
    const testing::Ran ran = calls.run(arguments);
    INFO(arguments << ": " << fault.call << " of " << fault.file << "\n" << ran.out << ran.err);
    CHECK(ran.exit == 2);
    CHECK(ran.out.empty());
    CHECK(ran.err.contains(fault.file));
    CHECK(ran.err.ends_with(": " + fault.error_text() + "\n"));
    CHECK(!speaks_of_damage(ran.err));
  };
  for (const std::string& arguments : std::vector<std::string>{
           "inspect --verify " + data, "backup " + data + " copy", "restore good copy"}) {
    for (const Fault& fault : std::vector<Fault>{{"open", EACCES, "seg-"},
                                                 {"open", EACCES, "TYPE"},
                                                 {"read", EIO, "meta."},
                                                 {"read", ESTALE, "MANIFEST"},
                                                 {"read", EIO, "hint-"},
                                                 {"read", ENOMEM, "seg-"}}) {
      check_names(arguments, fault);
    }
  }
  check_names("backup " + data + " copy", {"write", EDQUOT, "copy/seg-"});
  check_names("backup " + data + " copy", {"read", EIO, "copy/seg-"});
  check_names("restore good copy", {"fdatasync", EROFS, "copy/meta."});
}

/// While in scope, limits the process to opening `count` more files.
class FewDescriptors {
 public:
  explicit FewDescriptors(std::size_t count) {
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &before_) == 0);
    std::vector<Fd> lowest;
    while (lowest.size() < count) lowest.emplace_back(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    const rlimit few{.rlim_cur = static_cast<rlim_t>(lowest.back().get()) + 1,
                     .rlim_max = before_.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &few) == 0);
  }
  ~FewDescriptors() { ::setrlimit(RLIMIT_NOFILE, &before_); }
  FewDescriptors(const FewDescriptors&) = delete;
  FewDescriptors& operator=(const FewDescriptors&) = delete;

 private:
  rlimit before_{};
};

TEST_CASE("if the disk or the loop hangs, one signal ends the node in time, and two at once") {
  const Fault hang = GENERATE(Fault{"fdatasync", -1, "seg-"}, Fault{"send", -1, "socket"});
  const bool twice = GENERATE(false, true);
  CAPTURE(hang.call, twice);
  const FailingCalls calls;
  StandaloneNode server;
  server.start({"--bootstrap", "--heartbeat-interval=20ms", "--election-timeout-min=100ms",
                twice ? "--election-timeout-max=10s" : "--election-timeout-max=200ms"},
               calls.starter());
  REQUIRE(server.serves());
  calls.set({hang});
  auto client = RespClient::connect({"127.0.0.1", server.node().port}, kEnough);
  REQUIRE(client);
  CHECK(!client->call({"SET", "k", "v"}, milliseconds(100)));
  REQUIRE(server.logs("hangs"));
  if (twice) server.node().process->signal(SIGINT);
  server.stop();
  CHECK(server.last_line().contains("has not stopped in time"));
  server.start();
  CHECK(answers(server.node(), {"GET", "serves"}, "yes"));
}

TEST_CASE("an embedded store works in a program that has few descriptors left") {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/store";
  const std::string value(20'000, 'v');
  {
    const FewDescriptors few{3};
    for (int life = 0; life < 3; ++life) {
      Bitcask store{path};
      store.put("large" + std::to_string(life), value);
      store.put("small" + std::to_string(life), "v");
      store.merge();
      CHECK(store.get("large0") == value);
      CHECK(store.get("small0") == "v");
    }
  }
  const FewDescriptors too_few{2};
  CHECK_THROWS_WITH(Bitcask{path}, "cannot list " + path + ": Too many open files");
}

}  // namespace
}  // namespace snowflk::real::test
