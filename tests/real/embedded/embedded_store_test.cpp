// The storage engine inside a program: snowflk/bitcask.hpp.
#include "snowflk/bitcask.hpp"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "core/base/prng.hpp"
#include "tests/catch.hpp"
#include "tests/real/embedded/content.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

using test::bytes_in;
using test::Content;
using test::content_of;
using test::Scratch;

TEST_CASE("an embedded store equals a map, also after it was opened again") {
  const Scratch directory;
  const std::string path = directory.path() + "/data";
  Content expected;
  Prng random{7, 0, 0};
  for (int life = 0; life < 4; ++life) {
    Bitcask store{path};
    REQUIRE(content_of(store) == expected);
    for (int i = 0; i < 3000; ++i) {
      const std::string key = "k" + std::to_string(random.below(300));
      const u64 die = random.below(20);
      if (die == 0) {
        store.erase(key);
        expected.erase(key);
      } else if (die == 1) {
        const auto found = expected.find(key);
        const auto value = store.get(key);
        REQUIRE(value.has_value() == (found != expected.end()));
        if (value) REQUIRE(*value == found->second);
      } else if (die == 2) {
        store.sync();
      } else {
        expected[key] =
            std::string(random.below(die == 3 ? 100'000 : 200), static_cast<char>('a' + i % 26));
        store.put(key, expected[key]);
      }
    }
    CHECK(store.size() == expected.size());
    REQUIRE(content_of(store) == expected);
  }
}

TEST_CASE("a merge reclaims the space of what was overwritten") {
  const Scratch directory;
  const std::string path = directory.path() + "/data";
  Bitcask store{path};
  const std::string value(100'000, 'v');
  for (int i = 0; i < 3000; ++i) store.put("k" + std::to_string(i % 10), value);
  store.merge();
  CHECK(store.size() == 10);
  CHECK(store.get("k3") == value);
  CHECK(bytes_in(path) < 4 * (64ULL << 20) + 3 * 10 * value.size());
}

TEST_CASE("of many puts at once, the last one of each key counts, also in a snapshot") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  {
    Bitcask store{path};
    for (int i = 0; i < 1001; ++i) store.put(std::to_string(i / 2), std::to_string(i));
    store.merge();
  }
  Bitcask store{path};
  CHECK(store.size() == 501);
  for (int i = 0; i <= 500; ++i) {
    REQUIRE(store.get(std::to_string(i)) == std::to_string(std::min(2 * i + 1, 1000)));
  }
}

TEST_CASE("gets and erases see many puts that were never synced") {
  const Scratch scratch;
  Bitcask store{scratch.path() + "/store"};
  const auto value_of = [](int i) { return std::to_string(i) + std::string(1000, 'v'); };
  for (int i = 0; i < 5000; ++i) {
    store.put(std::to_string(i), value_of(i));
    if (i > 3000) REQUIRE(store.get(std::to_string(i - i % 1500)) == value_of(i - i % 1500));
  }
  for (int i = 1; i < 5000; ++i) store.erase(std::to_string(i));
  CHECK(store.get("4999") == std::nullopt);
  CHECK(content_of(store) == Content{{"0", value_of(0)}});
}

TEST_CASE("a store that is replaced by another one syncs") {
  const Scratch scratch;
  Bitcask store{scratch.path() + "/first"};
  store.put("name", "value");
  store = Bitcask{scratch.path() + "/second"};
  CHECK(Bitcask{scratch.path() + "/first"}.get("name") == "value");
}

TEST_CASE("an embedded store does without its hints, and reports a value that it cannot read") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  const auto files_with = [&](std::string_view extension) {
    std::vector<std::filesystem::path> files{std::filesystem::directory_iterator{path}, {}};
    std::erase_if(files, [&](const auto& file) { return file.extension() != extension; });
    REQUIRE_FALSE(files.empty());
    return files;
  };
  const std::string value(1000, 'v');
  {
    Bitcask store{path};
    for (int i = 0; i < 1000; ++i) store.put(std::to_string(i), value);
    store.merge();
  }
  for (const auto& file : files_with(".idx")) std::filesystem::remove(file);
  Bitcask store{path};
  store.merge();
  CHECK(store.get("0") == value);
  for (const auto& file : files_with(".dat")) std::filesystem::resize_file(file, 0);
  CHECK_THROWS_WITH(store.get("999"), Catch::Contains("is damaged at byte"));
}

TEST_CASE("a damaged value of an embedded store fails alone") {
  const Scratch directory;
  const std::string path = directory.path() + "/data";
  const auto check_only_it_fails = [](Bitcask& store) {
    CHECK_THROWS_WITH(store.get("bad"), Catch::Contains("the value of key \"bad\" is damaged"));
    CHECK(store.get("7") == "good");
    u64 visited = 0;
    CHECK_THROWS_WITH(store.fold([&](std::string_view, std::string_view) { visited += 1; }),
                      Catch::Contains("key \"bad\""));
    CHECK(visited == 300);
    CHECK(store.size() == 301);
  };
  {
    Bitcask store{path};
    store.put("bad", "needle");
    // more than the cache holds
    for (int i = 0; i < 300; ++i) store.put(std::to_string(i), "good");
    store.sync();
    std::fstream file{path + "/seg-0000000000000001.log"};
    std::string head(64 << 10, '\0');
    file.read(head.data(), std::ssize(head));
    REQUIRE(head.contains("needle"));
    file.seekp(static_cast<std::streamoff>(head.find("needle"))).put('N').flush();
    check_only_it_fails(store);
  }
  Bitcask store{path};
  check_only_it_fails(store);
  store.merge();
  check_only_it_fails(store);
  store.put("bad", "mended");
  CHECK(content_of(store).at("bad") == "mended");
}

TEST_CASE("zeros in the last batch of a closed store are damage, and no torn write") {
  // The batch ends in each block of a segment in turn, also in the last one.
  const std::size_t blocks = GENERATE(range(1U, 20U));
  CAPTURE(blocks);
  const Scratch scratch;
  Bitcask{scratch.path(), test::kSmall}.put("key", std::string(blocks * 4096, 'v'));
  REQUIRE(test::overwrite(scratch.path(), std::string(2000, 'v'), std::string(512, '\0'), 512));
  CHECK_THROWS_WITH(Bitcask(scratch.path(), test::kSmall).get("key"), Catch::Contains("damaged"));
}

TEST_CASE("closing a synced store does not harm the child of a fork that continued with it") {
  const Scratch scratch;
  {
    Bitcask store{scratch.path(), test::kSmall};
    store.put("parent", "1");
    store.sync();
    const pid_t child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) {
      store.put("child", "2");
      store.sync();
      ::_exit(0);
    }
    REQUIRE(::waitpid(child, nullptr, 0) == child);
  }
  Bitcask store{scratch.path()};
  CHECK(content_of(store) == Content{{"child", "2"}, {"parent", "1"}});
}

TEST_CASE("after a fork, closing a store still protects the last batch of either process") {
  const bool child_writes = GENERATE(false, true);
  const std::string last(3000, 'v');
  const Scratch scratch;
  std::optional<Bitcask> store{std::in_place, scratch.path(), test::kSmall};
  store->put("key", child_writes ? "older" : last);
  store->sync();
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    if (child_writes) {
      store->put("key", last);
      store.reset();
    }
    ::_exit(0);
  }
  REQUIRE(::waitpid(child, nullptr, 0) == child);
  store.reset();
  // The zeros also cover the sync marker that may follow.
  REQUIRE(test::overwrite(scratch.path(), last.substr(1000), std::string(16 << 10, '\0'), 512));
  CHECK_THROWS_WITH(Bitcask(scratch.path(), test::kSmall), Catch::Contains("damaged"));
}

TEST_CASE("after a fork, the first process to change a store keeps it") {
  const Scratch scratch;
  std::optional<Bitcask> store{std::in_place, scratch.path(), test::kSmall};
  store->put("before", "1");
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    store->put("child", "2");
    store->sync();
    store->put("before", "3");
    ::_exit(0);
  }
  REQUIRE(::waitpid(child, nullptr, 0) == child);
  const auto refusal = Catch::Contains("another process has continued with the store");
  CHECK_THROWS_WITH(store->put("parent", "4"), refusal);
  CHECK_THROWS_WITH(store->get("before"), refusal);
  CHECK_THROWS_WITH(store->sync(), refusal);
  CHECK_THROWS_WITH(store->merge(), refusal);
  store.reset();
  store.emplace(scratch.path());
  CHECK(content_of(*store) == Content{{"before", "3"}, {"child", "2"}});
}

TEST_CASE("a child that only closes a store with unsynced puts leaves it to its parent") {
  const Scratch scratch;
  const Scratch crashed;
  std::optional<Bitcask> store{std::in_place, scratch.path(), test::kSmall};
  store->put("before", "1");
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    store.reset();
    ::_exit(0);
  }
  REQUIRE(::waitpid(child, nullptr, 0) == child);
  store->put("after", "2");
  std::filesystem::copy(scratch.path(), crashed.path());
  Bitcask recovered{crashed.path(), test::kReading};
  CHECK(content_of(recovered) == Content{{"after", "2"}, {"before", "1"}});
}

TEST_CASE("a store refuses changes during a fold") {
  const Scratch scratch;
  Bitcask store{scratch.path(), test::kSmall};
  store.put("key", "1");
  CHECK_THROWS_WITH(store.fold([&](std::string_view key, std::string_view) { store.erase(key); }),
                    Catch::Contains("cannot change during fold()"));
  store.put("later", "2");
  CHECK(store.size() == 2);
}

TEST_CASE("only the owner may read the files of a store, whatever the umask") {
  using std::filesystem::perms;
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  const mode_t old_mask = ::umask(0);
  Bitcask store{path, test::kSmall};
  store.put("key", "1");
  store.merge();
  ::umask(old_mask);
  CHECK(std::filesystem::status(path).permissions() == perms::owner_all);
  for (const auto& entry : std::filesystem::directory_iterator{path}) {
    CAPTURE(entry.path());
    CHECK(entry.status().permissions() == (perms::owner_read | perms::owner_write));
  }
}

TEST_CASE("a store leaves the numbers of closed standard streams free") {
  const Scratch scratch;
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    for (int fd = 0; fd < 3; ++fd) ::close(fd);
    Bitcask store{scratch.path(), test::kSmall};
    for (int i = 0; i < 100; ++i) store.put(std::to_string(i), std::string(5000, 'v'));
    store.merge();
    int open_streams = 0;
    for (int fd = 0; fd < 3; ++fd) open_streams += ::fcntl(fd, F_GETFD) >= 0 ? 1 : 0;
    ::_exit(open_streams);
  }
  int status = -1;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
}

TEST_CASE("zeros in the last synced batch are damage, even if the store was never closed") {
  const int earlier_syncs = GENERATE(0, 3);
  const std::string last(GENERATE(3000U, 100'000U), 'v');  // A thread syncs the larger one.
  const Scratch scratch;
  const Scratch crashed;
  Bitcask store{scratch.path(), test::kSmall};
  for (int left = earlier_syncs; left >= 0; --left) {
    store.put("key", left == 0 ? last : "older");
    store.sync();
  }
  std::filesystem::copy(scratch.path(), crashed.path());
  const std::string zeros(last.size() < 4096 ? 16 << 10 : 512, '\0');
  REQUIRE(test::overwrite(crashed.path(), last.substr(1000), zeros, 512));
  CHECK_THROWS_WITH(Bitcask(crashed.path(), test::kSmall), Catch::Contains("damaged"));
}

TEST_CASE("synced and unsynced puts survive the end of the process") {
  const Scratch directory;
  const std::string path = directory.path() + "/data";
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    Bitcask store{path};
    store.put("kept", "1");
    store.sync();
    store.put("unsynced", "2");
    ::kill(::getpid(), SIGKILL);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  Bitcask store{path};
  CHECK(content_of(store) == Content{{"kept", "1"}, {"unsynced", "2"}});
}

TEST_CASE("an embedded store whose directory was removed syncs nothing") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  Bitcask store{path};
  store.put("a", "1");
  store.merge();
  std::filesystem::remove_all(path);
  store.put("b", "2");
  std::string error;
  try {
    store.sync();
  } catch (const BitcaskError& thrown) {
    error = thrown.what();
  }
  CHECK(error.contains(path + "/"));
  CHECK(error.ends_with(": No such file or directory"));
}

TEST_CASE("an embedded store gives descriptive errors") {
  const Scratch directory;
  const std::string path = directory.path() + "/data";
  {
    Bitcask store{path};
    CHECK_THROWS_AS(store.put(std::string(70'000, 'k'), ""), BitcaskError);
    CHECK_THROWS_AS(store.put("k", std::string(2 << 20, 'v')), BitcaskError);
    CHECK_THROWS_WITH(Bitcask{path}, "another Bitcask or program uses the directory " + path);
    store.put("", "empty keys are keys");
    CHECK(store.get("") == "empty keys are keys");
  }
  const std::string foreign = directory.path() + "/foreign";
  std::filesystem::create_directory(foreign);
  std::ofstream{foreign + "/letter.txt"} << "Dear Ada";
  CHECK_THROWS_WITH(Bitcask{foreign}, "the directory " + foreign +
                                          " holds 'letter.txt', which is not a store file: use a "
                                          "new or empty directory");
  std::ofstream{path + "/TYPE"} << "Counter\n";
  CHECK_THROWS_WITH(Bitcask{path}, Catch::Contains("holds a replicated type"));
}

TEST_CASE("an embedded store without its metadata does not speak of votes") {
  const Scratch scratch;
  const std::string& path = scratch.path();
  Bitcask{path, test::kSmall}.put("a", "1");
  const auto spoil = [&](const char* name) {
    std::ofstream{path + name} << std::string(8192, 'x');
  };
  std::fstream{path + "/meta.0"} << std::string(64, 'x');
  spoil("/meta.1");
  CHECK_THROWS_WITH(Bitcask{path}, "the newest metadata may be lost in both files");
  spoil("/meta.0");
  CHECK_THROWS_WITH(Bitcask{path}, "neither copy of the metadata can be read");
  std::filesystem::remove(path + "/meta.0");
  std::filesystem::remove(path + "/meta.1");
  CHECK_THROWS_WITH(Bitcask{path}, "there is a log but no metadata");
  CHECK_THROWS_WITH(Bitcask(path, test::kReading), "the directory has no metadata");
}

TEST_CASE("an embedded store with small segments is small, and takes the largest values") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  for (const u64 wrong : {u64{0}, u64{4096}, u64{100'000}, u64{2} << 30}) {
    CHECK_THROWS_WITH(Bitcask(path, {.segment_bytes = wrong}), Catch::Contains("from 64 KiB"));
  }
  CHECK_FALSE(std::filesystem::exists(path));
  const std::string value(1 << 20, 'v');
  {
    Bitcask store{path, test::kSmall};
    store.merge();
    CHECK(bytes_in(path) < 1'500'000);
    for (int i = 0; i < 8; ++i) store.put(std::to_string(i % 2), value);
    store.merge();
    CHECK(bytes_in(path) < 5 * value.size());
  }
  CHECK(Bitcask{path, {.segment_bytes = 2 << 20}}.get("1") == value);
}

}  // namespace
}  // namespace snowflk::real
