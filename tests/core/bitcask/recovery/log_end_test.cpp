// The LOG_END file detects a lost log tail, without false positives.
#include "core/bitcask/format/log_end.hpp"

#include "tests/catch.hpp"
#include "tests/support/store_rig.hpp"

namespace snowflk::bitcask {
namespace {

class RecordingStore : public testing::StoreRig {
 public:
  using Files = std::map<FileId, FileBytes>;
  static constexpr u64 kDirectory = 41;

  explicit RecordingStore(const Files& files = {}, u64 directory = kDirectory, u64 entropy = 1)
      : StoreRig(testing::CrashDisk{files}, options_with(directory, entropy)) {
    settle();
    if (is_ready() && store.recovered().term == Term{}) store.set_hard_state(Term{1}, NodeId{1});
    settle();
  }

  [[nodiscard]] bool is_ready() const { return store.state() == StoreState::ready; }
  void wait(Duration time) {
    now = now + time;
    settle();
  }
  /// Writes one batch for each entry.
  void write(int entries) {
    for (int left = entries; left > 0; --left) {
      append("entry");
      settle();
    }
  }
  Files write_and_idle(int entries) {
    write(entries);
    wait(Store::kSyncMarkerDelay);
    return disk.files();
  }
  /// The newest record, apart from the receipt.
  LogEndRecord recorded() {
    const Bytes synced_slots = Bytes{disk.bytes_of(kLogEndFile)}.first(kLogEndReceiptOffset);
    return decode_log_end(synced_slots, kDirectory).newest().value();
  }
  Files without_recorded_batch() {
    Files files = disk.files();
    zero_from(files.at({FileKind::segment, recorded().segment}), recorded().offset);
    return files;
  }
  static void zero_from(MutableBytes file, u64 offset) {
    std::ranges::fill(file.subspan(offset), std::byte{0});
  }

 private:
  static StoreOptions options_with(u64 directory, u64 entropy) {
    StoreOptions made = testing::rig_options();
    made.directory = directory;
    made.entropy = entropy;
    return made;
  }
};

TEST_CASE("zeros from any sector to the end of an idle log lose no entry silently") {
  const int entries = GENERATE(1, 12, 13, 14, 20);  // around the end of the first segment
  RecordingStore original;
  const auto intact = original.write_and_idle(entries);
  const LogEndRecord end = original.recorded();
  for (u64 offset = 0; offset < testing::kRigSegmentBytes; offset += kDiskSectorBytes) {
    CAPTURE(entries, offset);
    auto files = intact;
    RecordingStore::zero_from(files.at({FileKind::segment, end.segment}), offset);
    const RecordingStore restarted{files};
    if (restarted.is_ready()) {
      CHECK(restarted.store.last_index() == original.store.last_index());
    } else {
      CHECK(restarted.store.state() == StoreState::refusing);
      CHECK(offset < end.offset + kBlockBytes);  // Losing only the sync marker is harmless.
    }
  }
}

TEST_CASE("under load the end of the log is recorded once a second, and no batch waits for that") {
  RecordingStore rig;
  const BatchId first = rig.recorded().batch;
  rig.write(2);
  CHECK(rig.recorded().batch == first);
  rig.now = rig.now + LogEndWriter::kUpdateInterval;
  const BatchId synced = rig.store.synced();
  const u64 ticket = rig.append("in flight while the record is written");
  rig.flush();
  REQUIRE(!rig.disk.idle(Lane::background));
  while (rig.step(Lane::log)) {
  }
  CHECK(rig.store.durable_ticket() == ticket);
  rig.settle();
  CHECK(rig.recorded().batch == synced);
}

TEST_CASE("many batches within a second make the record due") {
  RecordingStore rig;
  const BatchId first = rig.recorded().batch;
  rig.write(LogEndWriter::kBatchesPerUpdate - 1);
  CHECK(rig.recorded().batch == first);
  rig.write(1);
  CHECK(rig.recorded().batch == rig.store.synced());
}

TEST_CASE("LOG_END names a batch when its sync returns, and leaves the synced slots alone") {
  RecordingStore rig;
  const auto before = decode_log_end(rig.disk.bytes_of(kLogEndFile), RecordingStore::kDirectory);
  const auto named = [&] {
    return decode_log_end(rig.disk.bytes_of(kLogEndFile), RecordingStore::kDirectory).newest();
  };
  rig.write(3);
  const LogEndRecord last = named().value();
  CHECK(last.batch == rig.store.synced());
  CHECK(rig.recorded().batch == before.newest().value().batch);

  rig.append("written, but not synced");
  rig.flush();
  rig.step(Lane::log);
  CHECK(named().value().batch == last.batch);
  auto files = rig.disk.files();
  CHECK(RecordingStore{files}.is_ready());
  RecordingStore::zero_from(files.at({FileKind::segment, last.segment}), last.offset);
  CHECK(!RecordingStore{files}.is_ready());
}

TEST_CASE("a closing store takes no more entries, and records its last batch at once") {
  RecordingStore rig;
  rig.write(2);
  rig.store.close();
  CHECK(!rig.store.can_append(1));
  CHECK(!rig.store.log_end().has_no_pending_io());
  rig.settle();
  CHECK(rig.store.log_end().has_no_pending_io());
  CHECK(rig.recorded().batch == rig.store.synced());
}

TEST_CASE("a torn record leaves the previous one in force") {
  RecordingStore rig;
  rig.write_and_idle(2);
  const LogEndRecord previous = rig.recorded();
  auto files = rig.write_and_idle(2);
  const u64 newest =
      1 - decode_log_end(files.at(kLogEndFile), RecordingStore::kDirectory).older_slot();
  files.at(kLogEndFile).at(newest * kLogEndSlotBytes + 32) ^= std::byte{0x40};
  RecordingStore::zero_from(files.at(kLogEndFile), kLogEndReceiptOffset);
  CHECK(RecordingStore{files}.is_ready());
  RecordingStore::zero_from(files.at({FileKind::segment, previous.segment}), previous.offset);
  CHECK(!RecordingStore{files}.is_ready());
}

TEST_CASE("a missing, short or garbled LOG_END is written again") {
  auto files = RecordingStore{}.write_and_idle(3);
  SECTION("missing") { files.erase(kLogEndFile); }
  SECTION("another size") {
    files.at(kLogEndFile).resize(GENERATE(0U, 30U, 4100U, 8192U, 20'000U));
  }
  SECTION("garbled") { files.at(kLogEndFile).assign(kLogEndBytes, std::byte{0xa5}); }
  RecordingStore restarted{files};
  REQUIRE(restarted.is_ready());
  CHECK(restarted.store.last_index() == LogIndex{3});
  CHECK(restarted.recorded().batch == restarted.store.synced());
}

TEST_CASE("the record of another directory, or of a copy that has diverged, proves nothing") {
  const auto [directory, entropy] = GENERATE(std::pair<u64, u64>{RecordingStore::kDirectory + 1, 1},
                                             std::pair<u64, u64>{RecordingStore::kDirectory, 2});
  auto files = RecordingStore{}.write_and_idle(2);
  files.at(kLogEndFile) = RecordingStore{{}, directory, entropy}.write_and_idle(8).at(kLogEndFile);
  CHECK(RecordingStore{files}.is_ready());
}

TEST_CASE("a record that a downgraded node has left behind raises no alarm") {
  RecordingStore original;
  auto files = original.write_and_idle(5);
  if (GENERATE(false, true)) files = original.without_recorded_batch();
  // Release 0.3 neither reads nor writes LOG_END.
  const FileBytes left_behind = files.at(kLogEndFile);
  files.erase(kLogEndFile);
  RecordingStore downgraded{files};
  downgraded.store.truncate(LogIndex{2});
  files = downgraded.write_and_idle(1);
  files.at(kLogEndFile) = left_behind;
  RecordingStore upgraded{files};
  REQUIRE(upgraded.is_ready());
  CHECK(upgraded.store.last_index() == LogIndex{2});
  upgraded.write_and_idle(1);
  CHECK(!RecordingStore{upgraded.without_recorded_batch()}.is_ready());
}

TEST_CASE("a record for which the disk has no space is retried, and an I/O error stops the store") {
  RecordingStore rig;
  rig.write(1);
  rig.store.close();
  rig.flush();
  if (GENERATE(false, true)) rig.step(Lane::background);  // The sync fails, and not the write.
  const DiskError error = GENERATE(DiskError::no_space, DiskError::io);
  rig.store.on_disk_error(Lane::background, rig.disk.fail_sync(Lane::background), error,
                          rig.output());
  rig.settle();
  REQUIRE(rig.is_ready() == (error == DiskError::no_space));
  if (error == DiskError::io) return;
  CHECK(rig.store.log_end().has_no_pending_io());  // A shutdown need not wait for space.
  const BatchId synced = rig.store.synced();
  rig.wait(LogEndWriter::kUpdateInterval);
  rig.disk.cut(0, [](std::size_t) { return false; });
  CHECK(rig.recorded().batch == synced);
}

TEST_CASE("zeros in both metadata files do not hide the first vote of a new directory") {
  auto files = RecordingStore{}.disk.files();
  const u64 slot = GENERATE(0U, 1U);
  for (u64 number = 0; number < kMetaFiles; ++number) {
    RecordingStore::zero_from(MutableBytes{files.at({FileKind::meta, number})}.subspan(
                                  slot * kMetaSlotBytes, kMetaSlotBytes),
                              0);
  }
  const RecordingStore restarted{files};
  CHECK((!restarted.is_ready() || restarted.store.recovered().vote == NodeId{1}));
}

}  // namespace
}  // namespace snowflk::bitcask
