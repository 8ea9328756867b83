// The syncs and file deletions that an embedded store runs on background threads.
#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <string>
#include <thread>

#include "tests/catch.hpp"
#include "tests/real/embedded/content.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

/// While in scope, delays other threads' syncs of files whose path contains `name`.
struct SlowSyncs {
  explicit SlowSyncs(std::string part, int fails_with = 0)
      : name(std::move(part)), error(fails_with) {
    current() = this;
  }
  ~SlowSyncs() { current() = nullptr; }
  SlowSyncs(const SlowSyncs&) = delete;
  SlowSyncs& operator=(const SlowSyncs&) = delete;

  static std::atomic<const SlowSyncs*>& current() {
    static std::atomic<const SlowSyncs*> syncs;
    return syncs;
  }

  /// Returns the errno of the sync, or 0.
  int delay(int fd) const {
    const std::string path = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd));
    if (std::this_thread::get_id() == caller || !path.contains(name)) return 0;
    sigset_t blocked{};
    ::pthread_sigmask(SIG_BLOCK, nullptr, &blocked);
    if (::sigismember(&blocked, SIGTERM) == 0) takes_signals = true;
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
    ended += 1;
    return error;
  }

  std::string name;
  int error;
  std::thread::id caller = std::this_thread::get_id();
  mutable std::atomic<int> ended = 0;
  mutable std::atomic<bool> takes_signals = false;
};

/// Each key takes about 1,000 bytes, in the log and in a hint.
void put_long_keys(Bitcask& store, int count, const std::string& value = "v") {
  for (int key = 0; key < count; ++key) {
    store.put(std::string(1000, 'k') + std::to_string(key), value);
  }
}

constexpr Bitcask::Options kMediumSegments{.segment_bytes = 32 << 20};

TEST_CASE("sync() waits for the thread that syncs, which takes no signal") {
  const test::Scratch scratch;
  const SlowSyncs syncs{"/seg-"};
  Bitcask store{scratch.path()};
  for (int round = 1; round <= 3; ++round) {
    put_long_keys(store, 100);
    const int before = syncs.ended;
    store.sync();
    CHECK(syncs.ended > before);
  }
  CHECK(!syncs.takes_signals);
}

TEST_CASE("a batch whose sync fails on a thread is neither acknowledged nor read") {
  const test::Scratch scratch;
  {
    const SlowSyncs syncs{"/seg-", EIO};
    Bitcask store{scratch.path()};
    store.put("early", "1");
    store.sync();
    store.put("late", std::string(100'000, 'v'));
    const auto names_it = Catch::Contains(".log: Input/output error");
    CHECK_THROWS_WITH(store.sync(), names_it);
    CHECK_THROWS_WITH(store.sync(), names_it);
    CHECK_THROWS_WITH(store.get("late"), names_it);
    CHECK(syncs.ended == 1);
  }
  CHECK(Bitcask{scratch.path()}.get("early") == "1");
}

TEST_CASE("a hint whose sync fails on a thread ends the store") {
  const test::Scratch scratch;
  {
    const SlowSyncs syncs{"/hint-", EIO};
    Bitcask store{scratch.path(), kMediumSegments};
    put_long_keys(store, 2000);
    const auto make_progress = [&] {
      for (int round = 0; round < 1000; ++round) {
        put_long_keys(store, 500);
        store.sync();
      }
    };
    CHECK_THROWS_WITH(make_progress(),
                      Catch::Contains("/hint-") && Catch::Contains("Input/output error"));
  }
  CHECK(Bitcask{scratch.path()}.size() == 2000);
}

TEST_CASE("the child of a fork continues with a store whose thread was syncing") {
  const test::Scratch scratch;
  const pid_t parent = ::fork();
  REQUIRE(parent >= 0);
  int status = -1;
  if (parent == 0) {
    [&]() noexcept {
      const SlowSyncs syncs{"/seg-"};
      Bitcask store{scratch.path()};
      put_long_keys(store, 3500);
      if (::fork() != 0) ::_exit(::wait(&status) > 0 && status == 0 ? 0 : 1);
      ::alarm(60);
      store.sync();
    }();
    ::_exit(0);
  }
  REQUIRE(::waitpid(parent, &status, 0) == parent);
  CHECK(status == 0);
  CHECK(Bitcask{scratch.path()}.size() == 3500);
}

TEST_CASE("threads reclaim the space of large files, also with few descriptors") {
  const test::Scratch scratch;
  const std::string& path = scratch.path();
  const std::size_t descriptors = GENERATE(3U, 5U, 34U);
  const pid_t child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    [&]() noexcept {
      std::vector<Fd> lowest(descriptors);
      for (Fd& fd : lowest) fd = Fd{::open("/dev/null", O_RDONLY | O_CLOEXEC)};
      const rlim_t limit = static_cast<rlim_t>(lowest.back().get()) + 1;
      const rlimit few{.rlim_cur = limit, .rlim_max = limit};
      lowest.clear();
      if (::setrlimit(RLIMIT_NOFILE, &few) != 0) ::_exit(1);
      Bitcask store{path, kMediumSegments};
      for (int round = 1; round <= 80; ++round) put_long_keys(store, 1500, std::to_string(round));
      store.merge();
    }();
    ::_exit(0);
  }
  int status = -1;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(status == 0);
  CHECK(test::bytes_in(path) < 120'000'000);
  Bitcask store{path, test::kReading};
  const test::Content content = test::content_of(store);
  CHECK(std::ranges::count(content, "80", &test::Content::value_type::second) == 1500);
}

}  // namespace
}  // namespace snowflk::real

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int fdatasync(int fd) {
  const auto* const syncs = snowflk::real::SlowSyncs::current().load();
  const int error = syncs == nullptr ? 0 : syncs->delay(fd);
  if (error == 0) return static_cast<int>(::syscall(SYS_fdatasync, fd));
  errno = error;
  return -1;
}
