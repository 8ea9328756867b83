// The server's disk layer in isolation: operations, ordering, errors and reads.
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <optional>
#include <thread>

#include "core/base/prng.hpp"
#include "real/disk/file_disk.hpp"
#include "tests/catch.hpp"

namespace snowflk::real {
namespace {

using bitcask::DiskAction;
using bitcask::DiskError;
using bitcask::FileId;
using bitcask::FileKind;
using bitcask::Lane;

constexpr FileId kSegment{FileKind::segment, 1};
constexpr FileId kManifest{FileKind::manifest, 1};
constexpr FileId kManifestNew{FileKind::manifest_new, 1};

std::string new_directory() {
  std::string name = (std::filesystem::temp_directory_path() / "snowflk-disk-XXXXXX").string();
  REQUIRE(::mkdtemp(name.data()) != nullptr);
  return name;
}

/// A temporary directory. The destructor removes it.
struct Place {
  std::string path = new_directory();
  Place() = default;
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;
  ~Place() { std::filesystem::remove_all(path); }
};

struct Harness {
  Place place;
  Directory directory = *Directory::open(place.path, false);
  std::unique_ptr<FileDisk> disk = *FileDisk::start(directory, FileDisk::kOpenFilesMin);
  u64 issued[bitcask::kLaneCount] = {};
  u64 read = 0;

  u64 submit(const DiskAction& action, Lane lane = Lane::log) {
    const u64 sequence = ++issued[static_cast<unsigned>(lane)];
    disk->submit(bitcask::DiskOp{.lane = lane, .sequence = sequence, .action = action});
    return sequence;
  }
  void submit_read(FileId file, u64 offset, u32 length) {
    disk->submit(bitcask::DiskRead{
        .id = bitcask::DiskReadId{++read}, .file = file, .offset = offset, .length = length});
  }
  /// Collects results until enough(results). Fails if none comes for ten seconds.
  template <class Enough>
  std::vector<DiskResult> collect_until(Enough&& enough) {
    disk->submit_queued();
    std::vector<DiskResult> results;
    while (!enough(results)) {
      pollfd ready{.fd = disk->ready_fd(), .events = POLLIN, .revents = 0};
      REQUIRE(::poll(&ready, 1, 10'000) == 1);
      disk->collect_results(results);
      disk->read_from_cache([&](const node::ReadDone& done) {
        results.emplace_back(
            ReadResult{.id = done.id,
                       .file = {},
                       .bytes = std::vector<std::byte>{done.bytes->begin(), done.bytes->end()}});
      });
      disk->submit_queued();
    }
    return results;
  }
  std::vector<DiskResult> collect_done(u64 up_to, Lane lane = Lane::log) {
    return collect_until([&](const std::vector<DiskResult>& results) {
      for (const auto& result : results) {
        const auto* done = std::get_if<node::DiskDone>(&result);
        if (done != nullptr && done->lane == lane && done->up_to == up_to) return true;
        const auto* failed = std::get_if<FailedOperation>(&result);
        if (failed != nullptr && failed->refused.sequence == up_to) return true;
      }
      return false;
    });
  }
  ReadResult collect_read() {
    auto results = collect_until([](const auto& got) { return !got.empty(); });
    REQUIRE(results.size() == 1);
    return std::get<ReadResult>(std::move(results[0]));
  }
};

}  // namespace

TEST_CASE("what is written, synced and read back is the same") {
  Harness disk;
  const std::string text = "snowflk";
  disk.submit(bitcask::Create{.file = kSegment, .size = 65536});
  disk.submit(bitcask::Write{.file = kSegment, .offset = 4096, .bytes = as_bytes(text)});
  disk.submit(bitcask::Sync{.file = kSegment});
  const auto results = disk.collect_done(disk.submit(bitcask::SyncDirectory{}));
  for (const auto& result : results) CHECK(std::holds_alternative<node::DiskDone>(result));

  disk.submit_read(kSegment, 4096, 7);
  const auto read = disk.collect_read();
  CHECK(read.id == bitcask::DiskReadId{1});
  REQUIRE(read.bytes);
  CHECK(as_text(*read.bytes) == text);
  CHECK(disk.directory.files()->size() == 1);
  CHECK(disk.directory.files()->front().size == 65536);
}

TEST_CASE("the zeros ahead of small writes change no byte of a segment, nor its size") {
  constexpr u64 kBlock = 4096;
  constexpr u64 kBlocks = 100;
  const Place place;
  const Directory directory = *Directory::open(place.path, false);
  Prng random{GENERATE(range(u64{0}, u64{20})), 0, 0};
  FileTable files{directory, 1};
  REQUIRE(!files.perform(bitcask::Create{.file = kSegment, .size = kBlocks * kBlock}));
  std::string expected(kBlocks * kBlock, '\0');
  for (u64 next = 0; next < kBlocks; ++next) {
    // Repairs write at arbitrary offsets, and opening another file may close this one.
    const u64 offset = (random.chance({1, 30}) ? random.below(kBlocks) : next) * kBlock;
    if (random.chance({1, 100})) {
      REQUIRE(!files.perform(bitcask::Create{.file = kManifest, .size = 1}));
    }
    const std::string block(1 + random.below(kBlock), static_cast<char>(1 + next));
    REQUIRE(!files.perform(
        bitcask::Write{.file = kSegment, .offset = offset, .bytes = as_bytes(block)}));
    expected.replace(offset, block.size(), block);
  }
  std::vector<std::byte> found(expected.size() + 1);
  found.resize(pread_fully(files.open(kSegment)->get(), found, 0).value());
  CHECK((as_text(found) == expected));
}

TEST_CASE("the write and the sync of a batch wake the loop once") {
  Harness disk;
  disk.collect_done(disk.submit(bitcask::Create{.file = kSegment, .size = 65536}));
  const bitcask::Write write{.file = kSegment, .offset = 0, .bytes = as_bytes("batch")};
  for (int batch = 0; batch < 20; ++batch) {
    disk.submit(write);
    CHECK(disk.collect_done(disk.submit(bitcask::Sync{.file = kSegment})).size() == 1);
  }
  CHECK(disk.collect_done(disk.submit(write)).size() == 1);  // No sync follows this one.
}

TEST_CASE("a new file reads as zeros, even if it replaces another one") {
  Harness disk;
  const std::string text(100, 'x');
  disk.submit(bitcask::Create{.file = kSegment, .size = 4096});
  disk.submit(bitcask::Write{.file = kSegment, .offset = 0, .bytes = as_bytes(text)});
  disk.collect_done(disk.submit(bitcask::Create{.file = kSegment, .size = 8192}));
  disk.submit_read(kSegment, 0, 8192);
  const auto read = disk.collect_read();
  REQUIRE(read.bytes);
  CHECK(*read.bytes == std::vector<std::byte>(8192));
}

TEST_CASE("a read past the end of a file returns the bytes before the end") {
  Harness disk;
  disk.collect_done(disk.submit(bitcask::Create{.file = kSegment, .size = 4096}));
  disk.submit_read(kSegment, 4000, 500);
  const auto read = disk.collect_read();
  REQUIRE(read.bytes);
  CHECK(read.bytes->size() == 96);
}

TEST_CASE("a read of a missing file is an error, not an empty result") {
  Harness disk;
  disk.submit_read(kSegment, 0, 10);
  CHECK(disk.collect_read().bytes.error().text == "cannot read " +
                                                      path_of(disk.place.path, kSegment) +
                                                      " at byte 0: No such file or directory");
}

TEST_CASE("after a rename, reads see the file that has the name now") {
  Harness disk;
  const std::string old_text = "old";
  const std::string new_text = "new";
  disk.submit(bitcask::Create{.file = kManifest, .size = 0});
  disk.collect_done(
      disk.submit(bitcask::Write{.file = kManifest, .offset = 0, .bytes = as_bytes(old_text)}));
  disk.submit_read(kManifest, 0, 3);
  CHECK(as_text(*disk.collect_read().bytes) == "old");
  disk.submit(bitcask::Create{.file = kManifestNew, .size = 0});
  disk.submit(bitcask::Write{.file = kManifestNew, .offset = 0, .bytes = as_bytes(new_text)});
  disk.collect_done(disk.submit(bitcask::Rename{.from = kManifestNew, .to = kManifest}));
  disk.submit_read(kManifest, 0, 3);
  CHECK(as_text(*disk.collect_read().bytes) == "new");
  disk.collect_done(disk.submit(bitcask::Unlink{.file = kManifest}));
  CHECK(disk.directory.files()->empty());
}

TEST_CASE("the operations of both lanes are done, each lane in its order") {
  Harness disk;
  const std::string text = "abc";
  disk.submit(bitcask::Create{.file = kSegment, .size = 4096});
  disk.submit(bitcask::Create{.file = kManifest, .size = 0}, Lane::background);
  for (u64 i = 0; i < 100; ++i) {
    disk.submit(bitcask::Write{.file = kSegment, .offset = i * 3, .bytes = as_bytes(text)});
    disk.submit(bitcask::Write{.file = kManifest, .offset = i * 3, .bytes = as_bytes(text)},
                Lane::background);
  }
  u64 last[bitcask::kLaneCount] = {};
  disk.collect_until([&](std::vector<DiskResult>& results) {
    for (const auto& result : results) {
      const auto& done = std::get<node::DiskDone>(result);
      CHECK(done.up_to > last[static_cast<unsigned>(done.lane)]);
      last[static_cast<unsigned>(done.lane)] = done.up_to;
    }
    results.clear();
    return last[0] == 101 && last[1] == 101;
  });
}

TEST_CASE("a write to a full disk is refused with no_space, and later operations are done") {
  Harness disk;
  // A link to /dev/full behaves like a file on a full disk.
  const std::string name = disk.place.path + "/" + bitcask::file_name(kManifest);
  REQUIRE(::symlink("/dev/full", name.c_str()) == 0);
  const std::string text = "abc";
  const u64 refused_at =
      disk.submit(bitcask::Write{.file = kManifest, .offset = 0, .bytes = as_bytes(text)});
  const auto results = disk.collect_done(disk.submit(bitcask::SyncDirectory{}));
  bool seen = false;
  for (const auto& result : results) {
    const auto* failed = std::get_if<FailedOperation>(&result);
    if (failed == nullptr) continue;
    seen = true;
    CHECK(failed->refused.sequence == refused_at);
    CHECK(failed->refused.error == DiskError::no_space);
    CHECK(failed->failure.text ==
          "cannot write 3 bytes to " + name + " at byte 0: No space left on device");
  }
  CHECK(seen);
}

TEST_CASE("a file that cannot be created in full size leaves nothing behind") {
  Harness disk;
  const u64 too_large = 1ULL << 60;
  const auto results =
      disk.collect_done(disk.submit(bitcask::Create{.file = kSegment, .size = too_large}));
  REQUIRE(results.size() == 1);
  CHECK(std::get<FailedOperation>(results[0])
            .failure.text.starts_with("cannot make " + path_of(disk.place.path, kSegment) +
                                      " of 1152921504606846976 bytes: "));
  CHECK(disk.directory.files()->empty());
}

TEST_CASE("a sync of a file that is gone is refused as an I/O error") {
  Harness disk;
  SECTION("it was never there") {}
  SECTION("it was removed while it was open") {
    disk.collect_done(disk.submit(bitcask::Create{.file = kSegment, .size = 4096}));
    std::filesystem::remove(path_of(disk.place.path, kSegment));
  }
  const auto results = disk.collect_done(disk.submit(bitcask::Sync{.file = kSegment}));
  REQUIRE(results.size() == 1);
  CHECK(std::get<FailedOperation>(results[0]).refused.error == DiskError::io);
}

TEST_CASE("few files stay open, however many are made and read") {
  Harness disk;
  const auto open_files = [] {
    return std::distance(std::filesystem::directory_iterator{"/proc/self/fd"}, {});
  };
  const auto most = open_files() + std::ptrdiff_t{FileDisk::kOpenFilesMin};
  constexpr u64 kFiles = 100;
  for (u64 number = 1; number <= kFiles; ++number) {
    disk.submit(bitcask::Create{.file = {FileKind::segment, number}, .size = number});
  }
  disk.collect_done(kFiles);
  CHECK(open_files() <= most);
  // The page cache cannot satisfy these reads in full, so they all go to the disk thread.
  for (u64 number = 1; number <= kFiles; ++number) {
    disk.submit_read({FileKind::segment, number}, 0, 4096);
  }
  CHECK(open_files() <= most);
  for (const auto& result : disk.collect_until([](auto& got) { return got.size() == kFiles; })) {
    const auto& read = std::get<ReadResult>(result);
    CHECK(read.bytes.value().size() == read.file.number);
  }
}

TEST_CASE("a file that waits for its sync stays open") {
  const Place place;
  const auto directory = Directory::open(place.path, false);
  FileTable files{*directory, 2};
  REQUIRE(!files.perform(bitcask::Create{.file = kManifest, .size = 0}));
  REQUIRE(!files.perform(bitcask::Write{.file = kManifest, .offset = 0, .bytes = as_bytes("a")}));
  const std::weak_ptr<Fd> written = files.open(kManifest);
  const auto make_others = [&] {
    for (u64 number = 1; number <= 2; ++number) {
      REQUIRE(!files.perform(bitcask::Create{.file = {FileKind::segment, number}, .size = 0}));
    }
  };
  make_others();
  CHECK(!written.expired());
  REQUIRE(!files.perform(bitcask::Sync{.file = kManifest}));
  make_others();
  CHECK(written.expired());
}

TEST_CASE("a sync writes its receipt, unless a write to its file has failed") {
  const bool write_fails = GENERATE(false, true);
  const Place place;
  const auto directory = Directory::open(place.path, false);
  FileTable files{*directory};
  for (const FileId file : {kSegment, kManifest}) {
    REQUIRE(!files.perform(bitcask::Create{.file = file, .size = 0}));
  }
  const u64 offset = write_fails ? 1ULL << 63 : 0;
  const auto failure =
      files.perform(bitcask::Write{.file = kSegment, .offset = offset, .bytes = as_bytes("a")});
  REQUIRE(failure.has_value() == write_fails);
  const bitcask::Write receipt{.file = kManifest, .offset = 0, .bytes = as_bytes("r")};
  REQUIRE(!files.perform(bitcask::Sync{.file = kSegment, .receipt = receipt}));
  CHECK(std::filesystem::file_size(path_of(place.path, kManifest)) == (write_fails ? 0 : 1));
}

TEST_CASE("two servers never share a directory") {
  const Place place;
  const auto first = Directory::open(place.path, false);
  REQUIRE(first);
  const auto second = Directory::open(place.path, false);
  REQUIRE(!second);
  CHECK(second.error().text == "another server uses the directory " + place.path);
  REQUIRE(std::filesystem::remove(place.path + "/LOCK"));
  CHECK(!Directory::open(place.path, false));
}

TEST_CASE("a server waits for its predecessor to exit") {
  const Place place;
  auto first = std::make_optional(*Directory::open(place.path, false));
  std::thread ends{[&] {
    std::this_thread::sleep_for(std::chrono::milliseconds{100});
    first.reset();
  }};
  CHECK(Directory::open(place.path, false, seconds(60)));
  ends.join();
}

TEST_CASE("a directory is created only on request") {
  const Place place;
  const std::string below = place.path + "/n1";
  CHECK(!Directory::open(below, false));
  CHECK(Directory::open(below, true));
  CHECK(Directory::open(below, false));
  CHECK(Directory::open(place.path + "/a/b/c/", true));
  CHECK(!Directory::open("/proc/no/such", true));
}

TEST_CASE("a node is not created in a directory with other files, but may start in one") {
  const Place place;
  std::ofstream{place.path + "/notes.txt"} << "mine";
  const auto refused = Directory::open(place.path, true);
  REQUIRE(!refused);
  CHECK(refused.error().text == "the directory " + place.path +
                                    " holds 'notes.txt', which is not a snowflk file: "
                                    "bootstrap in a new or empty directory");
  CHECK(!std::filesystem::exists(place.path + "/LOCK"));
  std::ofstream{place.path + "/" + bitcask::file_name({bitcask::FileKind::meta, 0})} << "";
  CHECK(Directory::open(place.path, true));
}

TEST_CASE("files that are not ours are not listed") {
  const Place place;
  std::ofstream{place.path + "/notes.txt"} << "mine";
  const auto directory = Directory::open(place.path, false);
  REQUIRE(directory);
  CHECK(directory->files()->empty());
}

TEST_CASE("a reserve that cannot be refilled stays as an empty file") {
  const Place place;
  const Directory directory = *Directory::open(place.path, false);
  FileTable files{directory};
  constexpr FileId kReserve{FileKind::reserve, 1ULL << 60};
  REQUIRE(files.perform(bitcask::Create{.file = kReserve, .size = kReserve.number}));
  CHECK(directory.files()->empty());
  REQUIRE(!files.perform(bitcask::Create{.file = kReserve, .size = 0}));
  REQUIRE(files.perform(bitcask::Create{.file = kReserve, .size = kReserve.number}));
  CHECK(bitcask::has_file(*directory.files(), kReserve, 0));
}

// tests/cluster/file_systems.sh runs this on file systems that cannot hold two such files.
TEST_CASE("the space of a removed file can be allocated again at once") {
  const Place place;
  const Directory directory = *Directory::open(place.path, false);
  FileTable files{directory};
  const u64 size = std::min<u64>(std::filesystem::space(place.path).available / 3 * 2, 256 << 20);
  for (int round = 0; round < 20; ++round) {
    REQUIRE(!files.perform(bitcask::Create{.file = kSegment, .size = size}));
    REQUIRE(!files.perform(bitcask::Unlink{.file = kSegment}));
  }
}

}  // namespace snowflk::real
