// Bitcask::write() applies a batch atomically under all failures.
#include <fcntl.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <string>

#include "core/base/prng.hpp"
#include "tests/catch.hpp"
#include "tests/real/embedded/content.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

using test::Content;
using test::content_of;
using test::Scratch;

/// A simulated disk quota for one directory. 0 means unlimited.
struct SmallDisk {
  std::string directory;
  u64 bytes = 0;
};

SmallDisk& small_disk() {
  thread_local SmallDisk disk;
  return disk;
}

/// A directory where syncs are cheap. The page cache survives a kill, so no real disk is needed.
std::filesystem::path quick_place() {
  return ::access("/dev/shm", W_OK) == 0 ? "/dev/shm" : std::filesystem::temp_directory_path();
}

constexpr u64 kItems = 8;

/// A queue of items after `moves` moves. Each move erases the oldest item and puts a new one. Some
/// items are larger than a segment.
Content queue_after(u64 moves) {
  Content content{{"moves", std::to_string(moves)}};
  for (u64 item = moves - std::min(moves, kItems); item < moves; ++item) {
    content["item" + std::to_string(item)] =
        std::string(item % 7 == 0 ? 90'000 : 300, static_cast<char>('a' + item % 26));
  }
  return content;
}

u64 moves_in(Bitcask& store) { return std::stoull(store.get("moves").value_or("0")); }

void move_item(Bitcask& store, u64 item) {
  const std::string key = "item" + std::to_string(item);
  Bitcask::Batch batch;
  if (item >= kItems) batch.erase("item" + std::to_string(item - kItems));
  batch.put(key, queue_after(item + 1).at(key));
  batch.put("moves", std::to_string(item + 1));
  store.write(batch);
}

/// Writes the number of moves to `pipe`: once the store is open, and after each move.
[[noreturn]] void move_until_killed(const std::string& path, int pipe) {
  try {
    Bitcask store{path, test::kSmall};
    for (u64 moves = moves_in(store); ::write(pipe, &moves, sizeof moves) > 0; ++moves) {
      move_item(store, moves);
    }
  } catch (const BitcaskError& error) {
    std::fprintf(stderr, "%s\n", error.what());
  }
  ::_exit(1);
}

/// Kills the writer process after `reports` progress reports and a pause. Returns its last report.
u64 kill_mover(const std::string& path, u64 reports, u64 pause_us) {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const Fd reading{ends[0]};
  Fd writing{ends[1]};
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    ::close(reading.get());
    move_until_killed(path, writing.get());
  }
  writing.reset();
  u64 acknowledged = 0;
  const auto hear = [&] { return ::read(reading.get(), &acknowledged, sizeof acknowledged) > 0; };
  while (reports > 0 && hear()) reports -= 1;
  ::usleep(static_cast<useconds_t>(pause_us));
  ::kill(child, SIGKILL);
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  REQUIRE(WIFSIGNALED(status));
  REQUIRE(WTERMSIG(status) == SIGKILL);
  while (hear()) {
  }
  return acknowledged;
}

TEST_CASE("a batch is whole or absent after each of 100 kills") {
  const Scratch scratch{quick_place()};
  Bitcask{scratch.path(), test::kSmall}.put("moves", "0");
  Prng random{33, 0, 0};
  u64 moves = 0;
  for (int kill = 0; kill < 100; ++kill) {
    CAPTURE(kill);
    const u64 reports = random.below(10);  // 0: it may die while it opens the store.
    const u64 acknowledged =
        std::max(moves, kill_mover(scratch.path(), reports, random.below(3000)));
    // A read-only open leaves crash recovery to the next writer process.
    Bitcask store{scratch.path(), kill % 4 == 0 ? test::kSmall : test::kReading};
    moves = moves_in(store);
    REQUIRE(moves >= acknowledged);
    REQUIRE(moves <= acknowledged + 1);
    const bool is_whole = content_of(store) == queue_after(moves);
    REQUIRE(is_whole);
  }
  CHECK(moves > 200);
}

TEST_CASE("a batch that a power cut has torn is absent") {
  const Scratch scratch;
  const std::string path = scratch.path() + "/store";
  const std::string cut = scratch.path() + "/cut";
  Bitcask store{path, test::kSmall};
  store.put("old", "1");
  Bitcask::Batch batch;
  batch.erase("old");
  batch.put("a", "2");
  batch.put("b", std::string(5000, 'v'));
  const std::string earlier_end = scratch.path() + "/earlier_end";
  std::filesystem::copy(path + "/LOG_END", earlier_end);
  store.write(batch);
  std::filesystem::copy(path, cut);
  const Content whole{{"a", "2"}, {"b", std::string(5000, 'v')}};
  CHECK(Bitcask(cut, test::kReading).get("b") == whole.at("b"));
  // One sector in the middle of the last value never reached the disk.
  REQUIRE(test::overwrite(cut, std::string(2000, 'v'), std::string(512, '\0'), 512));
  // Once LOG_END has the batch, this is corruption. A power cut leaves the earlier record.
  CHECK_THROWS_WITH(Bitcask(cut, test::kReading), Catch::Contains("is damaged"));
  std::filesystem::rename(earlier_end, cut + "/LOG_END");
  Bitcask after{cut, test::kSmall};
  CHECK(content_of(after) == Content{{"old", "1"}});
  CHECK(content_of(store) == whole);
}

TEST_CASE("a full disk refuses a whole batch, unless it only erases") {
  const Scratch scratch{quick_place()};
  small_disk() = {.directory = scratch.path(), .bytes = 5 << 20};
  const std::string value(100'000, 'v');
  Bitcask store{scratch.path(), test::kSmall};
  Bitcask::Batch batch;
  const auto write_next = [&](u64 number) {
    batch.clear();
    batch.erase("last" + std::to_string(number));
    batch.put("last" + std::to_string(number + 1), "");
    batch.put(std::to_string(number), value);
    store.write(batch);
  };
  u64 written = 0;
  const auto fill = [&] {
    for (; written < 1000; ++written) write_next(written);
  };
  CHECK_THROWS_WITH(fill(), "the disk is full: erase keys, or free disk space");
  CHECK(store.size() == written + 1);
  CHECK(store.get("last" + std::to_string(written)).has_value());

  batch.clear();
  for (u64 number = 0; number < written; ++number) batch.erase(std::to_string(number));
  store.write(batch);
  store.merge();
  write_next(written);
  CHECK(store.size() == 2);
  small_disk() = {};
}

TEST_CASE("on a full disk a put throws, and every put that has returned is kept") {
  const std::size_t value_bytes = GENERATE(100U, 10'000U, 100'000U);
  const bool is_closed = GENERATE(false, true);
  CAPTURE(value_bytes, is_closed);
  const Scratch scratch{quick_place()};
  const Scratch crashed{quick_place()};
  small_disk() = {.directory = scratch.path(), .bytes = 5 << 20};
  const std::string value(value_bytes, 'v');
  std::optional<Bitcask> store{std::in_place, scratch.path(), test::kSmall};
  u64 kept = 0;
  const auto fill = [&] {
    for (; kept < 100'000; ++kept) store->put(std::to_string(kept), value);
  };
  CHECK_THROWS_WITH(fill(), "the disk is full: erase keys, or free disk space");
  store->erase("0");
  if (!is_closed) {
    std::filesystem::copy(scratch.path(), crashed.path());
    small_disk().directory = crashed.path();
  }
  store.reset();
  store.emplace(small_disk().directory, test::kSmall);
  CHECK(store->size() == kept - 1);
  CHECK(store->get(std::to_string(kept - 1)) == value);

  for (u64 key = 1; key < kept; ++key) store->erase(std::to_string(key));
  store->merge();
  store->put("again", value);
  CHECK(store->size() == 1);
  small_disk() = {};
}

TEST_CASE("a store that is closed on a full disk has a sync marker for its last batch") {
  const std::size_t blocks = GENERATE(range(1U, 20U));
  CAPTURE(blocks);
  const Scratch scratch{quick_place()};
  {
    Bitcask store{scratch.path(), test::kSmall};
    store.put("key", std::string(blocks * 4096, 'v'));
    store.sync();
    small_disk() = {.directory = scratch.path(), .bytes = test::bytes_in(scratch.path())};
  }
  small_disk() = {};
  REQUIRE(test::overwrite(scratch.path(), std::string(2000, 'v'), std::string(512, '\0'), 512));
  CHECK_THROWS_WITH(Bitcask(scratch.path(), test::kSmall).get("key"), Catch::Contains("damaged"));
}

TEST_CASE("a batch comes after earlier changes, and the last change of each key counts") {
  const Scratch scratch;
  const Content expected{{"", ""}, {"back", "2"}, {"kept", "1"}};
  {
    Bitcask store{scratch.path(), test::kSmall};
    for (const char* key : {"kept", "back", "gone"}) store.put(key, "1");
    Bitcask::Batch batch;
    store.write(batch);
    store.put("late", "1");
    batch.erase("late");
    batch.erase("back");
    batch.put("back", "2");
    batch.put("gone", "22");
    batch.erase("gone");
    batch.put("", "");
    CHECK(batch.bytes() == 13 + 4 * Bitcask::Batch::kChangeBytes);
    store.write(batch);
    CHECK(content_of(store) == expected);
  }
  for (const char* from : {"the log", "a snapshot"}) {
    CAPTURE(from);
    Bitcask store{scratch.path(), test::kSmall};
    CHECK(content_of(store) == expected);
    store.merge();
  }
}

TEST_CASE("a batch at the limit is written, and a larger one changes nothing") {
  const Scratch scratch;
  Bitcask store{scratch.path(), test::kSmall};
  store.put("e", "1");
  Bitcask::Batch batch;
  batch.erase("e");
  batch.put("a", std::string((1 << 20) + 1, 'v'));
  CHECK_THROWS_WITH(store.write(batch), "the value is larger than 1 MiB");
  for (const char* key : {"a", "b", "c", "d"}) batch.put(key, std::string(990'000, 'v'));
  const u64 left = Bitcask::Batch::kBytesMax - batch.bytes();
  batch.put("d", std::string(990'000 + left + 1, 'v'));
  CHECK_THROWS_WITH(store.write(batch),
                    "the write batch is too large: 4000001 bytes, but the limit is 4000000");
  CHECK(content_of(store) == Content{{"e", "1"}});
  batch.put("d", std::string(990'000 + left, 'v'));
  store.write(batch);
  CHECK(store.size() == 4);
  CHECK(store.get("e") == std::nullopt);
}

}  // namespace
}  // namespace snowflk::real

// Enforces the quota: the store allocates all its disk space through fallocate.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int fallocate(int fd, int mode, off_t offset, off_t size) {
  const auto& [directory, bytes] = snowflk::real::small_disk();
  if (bytes != 0 &&
      snowflk::real::test::bytes_in(directory) + static_cast<snowflk::u64>(size) > bytes) {
    errno = ENOSPC;
    return -1;
  }
  return static_cast<int>(::syscall(SYS_fallocate, fd, mode, offset, size));
}
