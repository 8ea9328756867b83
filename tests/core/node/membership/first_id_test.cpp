// A directory from before directory ids gets its first id.
#include <set>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/format/meta.hpp"
#include "core/node/membership/member_directories.hpp"
#include "tests/catch.hpp"
#include "tests/core/node/bench_cluster.hpp"

namespace snowflk::test {
namespace {

void remove_directory_ids(Host& host) {
  auto& files = host.disk.contents();
  std::erase_if(files, [](const auto& one) { return one.first.kind == bitcask::FileKind::ids; });
  files.erase(bitcask::kLogEndFile);
  for (u64 file = 0; file < bitcask::kMetaFiles; ++file) {
    for (const u64 parity : {0U, 1U}) {
      const MutableBytes slot = MutableBytes{files.at({bitcask::FileKind::meta, file})}.subspan(
          parity * bitcask::kMetaSlotBytes, bitcask::kMetaSlotBytes);
      bitcask::Meta meta = bitcask::decode_meta(slot, parity).value();
      meta.has_ids = false;
      bitcask::encode_meta(meta, slot);
    }
  }
  host.has_preassigned_ids = false;
  host.options.always_sends_handshake = true;
}

bool is_own_id_in_both_files(Host& host) {
  return std::ranges::all_of(std::array<u64, 2>{0, 1}, [&](u64 number) {
    const auto file = host.disk.contents().find({bitcask::FileKind::ids, number});
    if (file == host.disk.contents().end()) return false;
    const auto ids = bitcask::decode_directory_ids(file->second);
    return ids && ids->early &&
           bitcask::own_directory_id(*ids, host.options.voters) == host.node->directories().own();
  });
}

TEST_CASE("an upgraded node participates only after it has stored both copies of its ids") {
  // The first start is killed before its first disk operation, then before its second, and so on.
  bool has_participated = false;
  for (u32 operations = 0; !has_participated; ++operations) {
    CAPTURE(operations);
    REQUIRE(operations < 200);
    BenchCluster cluster{3, 64ULL << 10};
    REQUIRE(cluster.ask(cluster.elect(), {"SET", "k", "v"}) == "+OK");
    cluster.run(milliseconds(100));
    for (const u32 id : {1U, 2U, 3U}) remove_directory_ids(cluster.host(id));

    Host& host = cluster.host(1);
    u32 operations_left = operations;
    std::set<u64> synced_files;
    host.fails_before = [&](const bitcask::DiskAction& action) {
      if (operations_left == 0) return true;
      operations_left -= 1;
      const auto* sync = std::get_if<bitcask::Sync>(&action);
      if (sync != nullptr && sync->file.kind == bitcask::FileKind::ids) {
        synced_files.insert(sync->file.number);
      }
      return false;
    };
    bool is_participating = false;
    host.after_step = [&] {
      if (host.node->raft() == nullptr || std::exchange(is_participating, true)) return;
      CHECK(is_own_id_in_both_files(host));
      CHECK(synced_files.size() == bitcask::kIdsFiles);
    };
    for (const u32 id : {1U, 2U, 3U}) cluster.restart(id);
    cluster.settle();
    has_participated = std::exchange(is_participating, false);

    operations_left = UINT32_MAX;
    host.disk_stopped = false;
    cluster.restart(1);
    cluster.settle();
    CHECK(cluster.ask(1, {"GET", "k"}) == bulk("v"));
    CHECK(is_participating);
  }
}

}  // namespace
}  // namespace snowflk::test
