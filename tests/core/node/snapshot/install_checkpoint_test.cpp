// The checkpoint from which a snapshot install resumes after a restart.
#include "core/node/snapshot/install_checkpoint.hpp"

#include "core/bitcask/format/hint.hpp"
#include "tests/catch.hpp"
#include "tests/support/store_rig.hpp"

namespace snowflk::node {
namespace {

void write_checkpoint(testing::StoreRig& rig, u64 next_part, bool synced) {
  const bitcask::FileId file{bitcask::FileKind::hint, rig.store.allocate_file_number()};
  const InstallCheckpoint checkpoint{
      .from = {2}, .index = {9}, .term = {1}, .next_part = next_part};
  std::vector<std::byte> bytes;
  bitcask::HintEncoder{file.number}.state(encode_checkpoint(checkpoint), bytes);
  constexpr auto kLane = bitcask::Lane::background;
  rig.requests.issue(kLane, bitcask::Create{.file = file, .size = bitcask::kBlockBytes});
  rig.requests.issue(kLane, bitcask::Write{.file = file, .offset = 0, .bytes = bytes});
  if (synced) rig.requests.issue(kLane, bitcask::Sync{.file = file});
  rig.settle();
}

/// Restarts the store. Returns the part at which the install resumes, or 0 without a checkpoint.
u64 resumed_part(testing::StoreRig& rig) {
  rig.reopen();
  rig.settle();
  CheckpointSearch search;
  search.begin(rig.store.recovered().unlisted);
  auto found = search.make_progress(rig.store, rig.output());
  while (search.active()) {
    const bitcask::DiskRead read = rig.requests.reads().back();
    rig.requests.clear();
    search.on_read(read.id, rig.disk.read(read), rig.output());
    found = search.make_progress(rig.store, rig.output());
  }
  rig.settle();
  return found ? found->next_part : 0;
}

TEST_CASE("a checkpoint left unsynced by a kill is synced before its predecessor is deleted") {
  testing::StoreRig rig;
  rig.settle();
  write_checkpoint(rig, 4, true);
  write_checkpoint(rig, 8, false);
  REQUIRE(resumed_part(rig) == 8);
  rig.disk.cut(rig.disk.unsynced_names(), [](std::size_t) { return false; });
  CHECK(resumed_part(rig) == 8);
}

}  // namespace
}  // namespace snowflk::node
