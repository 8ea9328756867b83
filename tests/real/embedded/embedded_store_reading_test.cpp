// An embedded store that is open for reading only.
#include <sys/wait.h>
#include <unistd.h>

#include <string>

#include "tests/catch.hpp"
#include "tests/real/embedded/content.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

using test::Content;
using test::content_of;
using test::kReading;
using test::Scratch;

/// The contents and mtime of each file, and the mtime of the directory.
Content files_with_times(const std::string& directory) {
  const auto time_of = [](const std::filesystem::path& path) {
    return std::to_string(std::filesystem::last_write_time(path).time_since_epoch().count());
  };
  Content files{{".", time_of(directory)}};
  for (const auto& entry : std::filesystem::directory_iterator{directory}) {
    files[entry.path().filename()] = time_of(entry.path()) + test::bytes_of(entry.path());
  }
  return files;
}

/// Makes a store with a snapshot, merged files, and entries after them.
Content make_aged_store(const std::string& path) {
  Bitcask store{path, test::kSmall};
  store.put("victim", "needle");
  store.sync();  // The next puts start a new segment, so this one can be merged.
  for (int i = 0; i < 900; ++i) store.put(std::to_string(i % 300), std::string(500, 'v'));
  store.merge();
  store.erase("7");
  for (int i = 0; i < 300; ++i) store.put("last" + std::to_string(i), "in the log");
  return content_of(store);
}

TEST_CASE("a reader sees all keys, and changes no byte") {
  const Scratch scratch;
  const Content expected = make_aged_store(scratch.path());
  const std::string lost = GENERATE("nothing", "LOCK", "meta.0", "ids.1");
  std::filesystem::remove(scratch.path() + "/" + lost);  // A writer would make the file again.
  const Content before = files_with_times(scratch.path());
  {
    Bitcask store{scratch.path(), kReading};
    CHECK(content_of(store) == expected);
    CHECK(store.get("last5") == "in the log");
    const std::string refusal = "the store is open for reading only";
    CHECK_THROWS_WITH(store.put("a", "1"), refusal);
    CHECK_THROWS_WITH(store.erase("1"), refusal);
    CHECK_THROWS_WITH(store.write({}), refusal);
    CHECK_THROWS_WITH(store.merge(), refusal);
    store.sync();
    CHECK(store.size() == expected.size());
  }
  const bool is_unchanged = files_with_times(scratch.path()) == before;
  CHECK(is_unchanged);
}

TEST_CASE("a reader needs no permission to write") {
  using std::filesystem::perms;
  const Scratch scratch;
  const Content expected = make_aged_store(scratch.path());
  for (const auto& entry : std::filesystem::directory_iterator{scratch.path()}) {
    std::filesystem::permissions(entry.path(), perms{0444});
  }
  std::filesystem::permissions(scratch.path(), perms{0555});
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    constexpr uid_t kNobody = 65534;  // Root would bypass file permissions.
    if (::chdir(scratch.path().c_str()) != 0) ::_exit(2);
    if (::geteuid() == 0 && ::setuid(kNobody) != 0) std::perror("setuid");
    try {
      Bitcask store{".", kReading};
      ::_exit(content_of(store) == expected ? 0 : 1);
    } catch (const BitcaskError&) {
      ::_exit(3);
    }
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  std::filesystem::permissions(scratch.path(), perms::owner_all);
  CHECK(status == 0);
}

TEST_CASE("a directory has one writer, or many readers") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  CHECK_THROWS_WITH(Bitcask(path, kReading), Catch::Contains("No such file or directory"));
  CHECK_THROWS_WITH(Bitcask(scratch.path(), kReading), Catch::Contains("holds no store"));
  CHECK(std::filesystem::is_empty(scratch.path()));
  const std::string in_use = "another Bitcask or program uses the directory " + path;
  {
    const Bitcask writer{path, test::kSmall};
    CHECK_THROWS_WITH(Bitcask(path, kReading), in_use);
  }
  const Bitcask first{path, kReading};
  const Bitcask second{path, kReading};
  CHECK_THROWS_WITH(Bitcask{path}, in_use);
}

TEST_CASE("a reader reports a damaged value, and leaves it as it is") {
  const Scratch scratch;
  make_aged_store(scratch.path());
  REQUIRE(test::overwrite(scratch.path(), "needle", "N"));
  const Content before = files_with_times(scratch.path());
  {
    Bitcask store{scratch.path(), kReading};
    CHECK_THROWS_WITH(store.get("victim"), Catch::Contains("key \"victim\" is damaged"));
    CHECK(store.get("last5") == "in the log");
  }
  const bool is_unchanged = files_with_times(scratch.path()) == before;
  CHECK(is_unchanged);
}

}  // namespace
}  // namespace snowflk::real
