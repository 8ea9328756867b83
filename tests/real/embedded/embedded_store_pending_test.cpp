// Unsynced puts and erases survive the end of their process, through the PENDING file.
#include <signal.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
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

/// While set, the file system is of an unknown type, on which the store maps no file for writing.
bool& hides_file_system() {
  thread_local bool hides = false;
  return hides;
}

struct NumberedChange {
  std::string key;
  std::optional<std::string> value;
};

/// Every fifth change is an erase, and a few values are too large for PENDING.
NumberedChange change_number(u64 number) {
  NumberedChange change{.key = std::to_string(number * 7 % 101), .value = std::nullopt};
  const u64 padding = number % 499 == 0 ? 70'000 : number % 900;
  if (number % 5 != 0) change.value = std::to_string(number) + std::string(padding, 'v');
  return change;
}

void apply_change(u64 number, Content& content) {
  const auto [key, value] = change_number(number);
  content.erase(key);
  if (value) content[key] = *value;
}

[[noreturn]] void change_until_killed(const std::string& path,
                                      std::atomic<u64>& returned) noexcept {
  Bitcask store{path, test::kSmall};
  for (;; ++returned) {
    const auto [key, value] = change_number(returned);
    value ? store.put(key, *value) : store.erase(key);
  }
}

std::filesystem::path pending_file_in(const std::string& directory) {
  for (const auto& entry : std::filesystem::directory_iterator{directory}) {
    if (entry.path().stem() == "PENDING") return entry.path();
  }
  return {};
}

TEST_CASE("each put and erase that has returned survives a kill inside a later one") {
  hides_file_system() = GENERATE(false, true);
  void* const page = ::mmap(nullptr, 8, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  REQUIRE(page != MAP_FAILED);
  std::atomic<u64>& returned = *new (page) std::atomic<u64>{0};
  const Scratch scratch;
  Prng random{5, 0, 0};
  Content expected;
  u64 applied = 0;
  for (int kill = 0; kill < 40; ++kill) {
    CAPTURE(hides_file_system(), kill);
    const u64 goal = applied + 1 + random.below(1000);
    const pid_t child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) change_until_killed(scratch.path(), returned);
    while (returned < goal && ::waitpid(child, nullptr, WNOHANG) == 0) ::usleep(50);
    REQUIRE(returned >= goal);
    ::kill(child, SIGKILL);
    REQUIRE(::waitpid(child, nullptr, 0) == child);

    for (; applied < returned; ++applied) apply_change(applied, expected);
    Content with_interrupted = expected;
    apply_change(applied, with_interrupted);
    Bitcask store{scratch.path(), kill % 4 == 0 ? test::kSmall : test::kReading};
    const Content found = content_of(store);
    const bool is_as_expected = found == expected || found == with_interrupted;
    REQUIRE(is_as_expected);
  }
  ::munmap(page, 8);
  hides_file_system() = false;
}

TEST_CASE("a power cut that brings back an old PENDING file undoes no later change") {
  const Scratch scratch;
  const Scratch cut;
  Bitcask store{scratch.path(), test::kSmall};
  store.put("key", "old");
  const std::string old_bytes = test::bytes_of(pending_file_in(scratch.path()));
  REQUIRE(old_bytes.contains("old"));
  store.put("key", "new");
  store.sync();
  std::filesystem::copy(scratch.path(), cut.path());
  std::ofstream{pending_file_in(cut.path())} << old_bytes;
  CHECK(Bitcask(cut.path(), test::kSmall).get("key") == "new");
}

TEST_CASE("however a power cut tears PENDING, a prefix of the unsynced puts remains") {
  const Scratch scratch;
  Bitcask store{scratch.path(), test::kSmall};
  const auto put_all = [&](char letter) {
    for (char key = 'a'; key <= 'z'; ++key) store.put({&key, 1}, std::string(200, letter));
  };
  put_all('1');
  const std::string old_bytes = test::bytes_of(pending_file_in(scratch.path()));
  put_all('2');
  store.sync();
  put_all('3');
  const std::size_t offset = GENERATE(range(0U, 12U)) * 512U;
  const std::string sector =
      GENERATE(0, 1) == 0 ? old_bytes.substr(offset, 512) : std::string(512, 'x');
  const Scratch cut;
  std::filesystem::copy(scratch.path(), cut.path());
  std::fstream{pending_file_in(cut.path())}.seekp(static_cast<std::streamoff>(offset)) << sector;
  Bitcask recovered{cut.path(), test::kReading};
  std::string letters;
  for (const auto& [key, value] : content_of(recovered)) letters += value.front();
  const std::size_t kept = letters.find('2');
  CAPTURE(offset, letters);
  REQUIRE(kept < 26);
  CHECK(letters == std::string(kept, '3') + std::string(26 - kept, '2'));
  CHECK(kept + 2 > offset / 248);  // Each put takes 248 bytes.
}

TEST_CASE("recovery rewrites the largest batch together with a full PENDING file") {
  const Scratch scratch;
  const Scratch crashed;
  Bitcask store{scratch.path(), {.segment_bytes = 16 << 20}};
  Bitcask::Batch batch;
  for (const char* key : {"a", "b", "c", "d"}) batch.put(key, std::string(999'000, 'v'));
  store.write(batch);
  for (int i = 0; i < 26'000; ++i) store.erase("");
  store.erase("a");
  std::filesystem::copy(scratch.path(), crashed.path());
  CHECK(Bitcask{crashed.path()}.size() == 3);
}

TEST_CASE("unsynced puts take no block each, and a closed store has no PENDING file") {
  const Scratch scratch;
  const Scratch crashed;
  {
    Bitcask store{scratch.path(), test::kSmall};
    for (int i = 0; i < 10'000; ++i) i % 2 == 0 ? store.put("key", "value") : store.erase("key");
    CHECK(test::bytes_in(scratch.path()) < 2'000'000);
    std::filesystem::copy(scratch.path(), crashed.path());
  }
  CHECK(pending_file_in(scratch.path()).empty());
  REQUIRE(!pending_file_in(crashed.path()).empty());
  Bitcask{crashed.path(), test::kSmall}.merge();
  CHECK(pending_file_in(crashed.path()).empty());
}

}  // namespace
}  // namespace snowflk::real

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int fstatfs(int fd, struct statfs* status) noexcept {
  const auto result = static_cast<int>(::syscall(SYS_fstatfs, fd, status));
  if (snowflk::real::hides_file_system()) status->f_type = 0;
  return result;
}
