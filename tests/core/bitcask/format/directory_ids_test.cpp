// The two files with ids: each stands in for the other.
#include "core/bitcask/format/directory_ids.hpp"

#include "tests/catch.hpp"
#include "tests/support/crash_disk.hpp"

namespace snowflk::bitcask {
namespace {

FileBytes file_with_ids(u64 generation) {
  DirectoryIds ids = agreed_ids({ClusterId{7}, NodeId{1}}, {NodeId{1}, NodeId{2}});
  ids.generation = generation;
  FileBytes bytes(kIdsFileBytes);
  encode_ids(ids, bytes);
  return bytes;
}

TEST_CASE("a start mends a file with ids, and no power cut meanwhile loses them") {
  const u64 number = GENERATE(0U, 1U);
  const std::string_view harm = GENERATE("none", "older", "missing", "short", "flipped");
  CAPTURE(number, harm);
  const FileId file{FileKind::ids, number};
  const FileBytes right = file_with_ids(3);
  const std::map<FileId, FileBytes> twins{{{FileKind::ids, 0}, right}, {{FileKind::ids, 1}, right}};
  auto files = twins;
  if (harm == "older") files[file] = file_with_ids(2);  // as earlier versions leave it
  if (harm == "missing") files.erase(file);
  if (harm == "short") files[file].resize(kUnitBytes);
  if (harm == "flipped") files[file][20] ^= std::byte{1};
  testing::CrashDisk disk{files};
  DiskRequests requests;
  std::vector<Event> events;
  IdsWriter writer;
  writer.open(disk.list(), disk.ids());
  while (!writer.confirm({requests, events})) {
    disk.submit(requests);
    requests.clear();
    CHECK_FALSE(writer.on_done(disk.let_through(Lane::background), {requests, events}));
    testing::CrashDisk cut = disk;
    cut.cut(cut.unsynced_names(), [](std::size_t) { return false; });
    CHECK(decode_ids(cut.ids()) == decode_ids(right));
  }
  disk.cut(0, [](std::size_t) { return false; });
  CHECK(disk.files() == twins);
  REQUIRE(events.size() == (harm == "none" || harm == "older" ? 0U : 1U));
  for (const Event& event : events) CHECK(std::get<FileMended>(event).number == number);
}

}  // namespace
}  // namespace snowflk::bitcask
