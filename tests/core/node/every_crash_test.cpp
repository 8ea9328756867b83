// A node writes three batches, takes snapshots and merges. It crashes after each disk operation, in
// each way that the disk allows; then again while it recovers and merges, and so on.
#include <cstdio>
#include <set>
#include <string>

#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "core/kv/key_value.hpp"
#include "core/node/node.hpp"
#include "tests/catch.hpp"
#include "tests/support/crash_disk.hpp"
#include "tests/support/property.hpp"

namespace snowflk::test {
namespace {

/// The state after each command, the first of which is done before any crash. The second computes a
/// value, the third is refused, and the fourth deletes.
const std::array<std::vector<std::string_view>, 4> kScript{
    {{"MSET", "a", "1", "b", "2", "c", "3"}, {"INCR", "a"}, {"SETNX", "b", "9"}, {"DEL", "c"}}};
constexpr std::array<std::string_view, 5> kStateAfter{"---", "123", "223", "223", "22-"};

/// A disk, and how many commands it must hold, and may hold.
struct Crashed {
  testing::CrashDisk disk;
  std::size_t least = 0;
  std::size_t most = 0;
};

/// One incarnation of a single node. `after` sees the disk after each operation.
class Life {
 public:
  Life(Crashed from, std::function<void(const Crashed&)> after)
      : at_(std::move(from)), after_(std::move(after)), node_(options()) {
    std::vector<std::byte> ids(bitcask::kIdsFileBytes);
    encode_ids(bitcask::agreed_ids({ClusterId{1}, NodeId{1}}, {NodeId{1}}), ids);
    step(node::Booted{.entropy = 1, .files = at_.disk.list(), .ids = ids});
    settle();
    REQUIRE(node_.store().reason().empty());
    const std::string found = state();
    while (at_.most > at_.least && kStateAfter[at_.most] != found) at_.most -= 1;
    REQUIRE(found == kStateAfter[at_.most]);
    at_.least = at_.most;  // A client may have seen it.
  }

  void write_next() {
    std::vector<std::byte> command;
    REQUIRE(kv::encode_command(kScript[at_.most++], command).has_value());
    step(node::ClientRequest{.client = {1}, .request = {at_.most}, .command = command});
    settle();
    REQUIRE(at_.least == at_.most);
  }
  void merge() {
    step(node::Compact{});
    settle();
    REQUIRE(!node_.store().counted().merged.empty());
    REQUIRE(state() == kStateAfter[at_.most]);
  }
  [[nodiscard]] const Crashed& at() const { return at_; }

 private:
  static node::Options options() {
    node::Options options;
    options.type = &kv::key_value_type();
    options.cluster = {1};
    options.self = {1};
    options.voters = {options.self};
    options.bootstrap = true;
    options.first_version = options.version;
    options.segment_bytes = 64 << 10;
    options.batch_bytes_max = 16 << 10;
    options.value_cache_bytes = 0;
    options.repairs = options.reserves = false;
    return options;
  }

  void step(const node::Input& input) {
    node_.step({}, input, effects_);
    at_.disk.submit(effects_.disk);
    at_.least += effects_.replies.size();
    reads_.insert(reads_.end(), effects_.reads.begin(), effects_.reads.end());
  }

  void settle() {
    using bitcask::Lane;
    while (node_.phase() != node::Phase::stopped) {
      const Lane lane = at_.disk.idle(Lane::log) ? Lane::background : Lane::log;
      if (!reads_.empty()) {
        const bitcask::DiskRead read = reads_.back();
        reads_.pop_back();
        step(node::ReadDone{.id = read.id, .bytes = at_.disk.read(read)});
      } else if (!at_.disk.idle(lane)) {
        step(node::DiskDone{.lane = lane, .up_to = at_.disk.let_through(lane)});
        if (after_) after_(at_);
      } else if (effects_.deadline == Instant{}) {
        step(node::DeadlinePassed{});
      } else {
        return;
      }
    }
  }

  [[nodiscard]] std::string state() const {
    std::string values;
    for (const std::string_view key : {"a", "b", "c"}) {
      const machine::Found found = node_.replica().records().find(as_bytes(key));
      if (found.where != machine::Found::Where::file) {
        values += found.value.empty() ? "-" : as_text(found.value);
        continue;
      }
      const auto& place = found.location;
      const Bytes read =
          at_.disk.read({{}, bitcask::data_file(place.segment), place.offset, place.length});
      const auto record = node_.store().check_record(place, read);
      values += record ? as_text(record->value) : "?";
    }
    return values;
  }

  Crashed at_;
  std::function<void(const Crashed&)> after_;
  node::Node node_;
  node::Effects effects_;
  std::vector<bitcask::DiskRead> reads_;
};

class CrashSearch {
 public:
  void live(Crashed from, unsigned crashes, bool writes) {
    if (crashes == 0) {
      const Life last{std::move(from), {}};
      return;
    }
    Life life{std::move(from), [&](const Crashed& at) { crash(at, crashes - 1); }};
    while (writes && life.at().most < kScript.size()) life.write_next();
    life.merge();
  }
  [[nodiscard]] std::size_t states() const { return seen_.size(); }

 private:
  void crash(Crashed at, unsigned more) {
    at.disk.process_crash();
    const std::size_t units = at.disk.unsynced_units();
    REQUIRE(units <= 12);
    for (std::size_t names = 0; names <= at.disk.unsynced_names(); ++names) {
      for (u32 kept = 0; kept < 1U << units; ++kept) {
        Crashed cut = at;
        cut.disk.cut(names, [&](std::size_t unit) { return (kept >> unit & 1U) != 0; });
        u64 hash = more << 16 | at.least << 8 | at.most;
        for (const auto& [file, size] : cut.disk.list()) {
          hash = hash64(as_bytes(file_name(file)), hash);
          hash = hash64(cut.disk.bytes_of(file), hash);
        }
        if (seen_.insert(hash).second) live(std::move(cut), more, false);
      }
    }
  }

  std::set<u64> seen_;
};

TEST_CASE("every power cut of a node that writes, merges and recovers") {
  Life first{Crashed{}, {}};
  first.write_next();
  const Life second{first.at(), {}};  // It leaves that write in a segment that can be merged.
  const unsigned depth = testing::cases_of(1, 2, 3);
  CrashSearch search;
  search.live(second.at(), depth, true);
  std::printf("crashes=%u states=%zu\n", depth, search.states());
  CHECK(search.states() > 100);
}

}  // namespace
}  // namespace snowflk::test
