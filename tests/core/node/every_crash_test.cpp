// A node writes three batches, takes snapshots and merges. It crashes after each disk operation, in
// each way that the disk allows; then again while it recovers, and so on. A power cut loses any
// part of what was not synced. A kill leaves that in the cache, where the next start reads it.
#include <cstdio>
#include <set>
#include <string>

#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/node.hpp"
#include "tests/catch.hpp"
#include "tests/support/crash_disk.hpp"
#include "tests/support/property.hpp"

namespace snowflk::test {
namespace {

/// The state after each command, the first of which is done before any crash. The second computes a
/// value, the third is rejected, and the fourth deletes.
const std::array<std::vector<std::string_view>, 4> kScript{
    {{"MSET", "a", "1", "b", "2", "c", "3"}, {"INCR", "a"}, {"SETNX", "b", "9"}, {"DEL", "c"}}};
constexpr std::array<std::string_view, 5> kStateAfter{"---", "123", "223", "223", "22-"};

/// A disk, with the minimum and maximum number of commands that must be recovered from it.
struct Crashed {
  testing::CrashDisk disk;
  std::size_t least = 0;
  std::size_t most = 0;
  u64 id = 0;  // the directory ID, once the node has run with it
};

constexpr u64 kLifeSegmentBytes = 64 << 10;

/// Called after each disk operation.
using Watcher = std::function<void(const Crashed&)>;

/// One run of a single node, from startup to crash.
class Life {
 public:
  /// With `only_start`, calls `after` for each startup operation, but later only when idle.
  Life(Crashed from, Watcher after, bool only_start = false)
      : at_(std::move(from)), after_(std::move(after)), only_start_(only_start), node_(options()) {
    // A directory that has lost its ID generates a different one.
    step(node::Booted{.entropy = at_.id + 1, .files = at_.disk.list(), .ids = at_.disk.ids()});
    settle();
    REQUIRE(node_.store().reason().empty());
    const std::string found = state();
    while (at_.most > at_.least && kStateAfter[at_.most] != found) at_.most -= 1;
    REQUIRE(found == kStateAfter[at_.most]);
    at_.least = at_.most;  // A client may have seen it.
    if (after_) after_(at_);
  }

  void watch(Watcher after) { after_ = std::move(after); }
  void write_next() {
    ask(kScript[at_.most++]);
    REQUIRE(at_.least == at_.most);
  }
  /// Issues writes that change no value, until the next batch needs a new segment.
  void fill_segment() {
    constexpr u64 kBatches =
        (kLifeSegmentBytes - bitcask::kSegmentHeaderBytes) / bitcask::kBlockBytes;
    while (batches_ < kBatches) ask({"DEL", "absent"});
    at_.least = at_.most;
  }
  /// Writes the next command, whose batch is the only one in its segment.
  void write_alone() {
    const u64 batches = batches_;
    const std::size_t sealed = node_.store().sealed_segments();
    write_next();
    REQUIRE(batches_ == batches + 1);
    REQUIRE(node_.store().sealed_segments() == sealed + 1);
  }
  void merge() {
    step(node::Compact{});
    settle();
    REQUIRE(!node_.store().durable_manifest().merged.empty());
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
    options.segment_bytes = kLifeSegmentBytes;
    options.batch_bytes_max = 16 << 10;
    options.value_cache_bytes = 0;
    options.reserves = false;
    return options;
  }

  void ask(const std::vector<std::string_view>& words) {
    std::vector<std::byte> command;
    REQUIRE(kv::encode_command(words, command).has_value());
    step(node::ClientRequest{.client = {1}, .request = {batches_}, .command = command});
    settle();
  }

  void step(const node::Input& input) {
    node_.step({}, input, effects_);
    for (const node::Event& event : effects_.events) {
      const auto* stored = std::get_if<bitcask::Event>(&event);
      if (stored != nullptr && std::holds_alternative<bitcask::BatchWritten>(*stored)) ++batches_;
    }
    if (!ran_ && node_.phase() == node::Phase::running) {
      ran_ = true;
      if (at_.id == 0) at_.id = node_.directories().own();
      REQUIRE(node_.directories().own() == at_.id);
    }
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
        const bool watched = after_ && !(only_start_ && ran_);
        step(node::DiskDone{.lane = lane, .up_to = at_.disk.execute_next(lane)});
        if (watched) after_(at_);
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
      const bitcask::KeyLookup found = node_.replica().records().find(as_bytes(key));
      if (found.where != bitcask::KeyLookup::Where::file) {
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
  Watcher after_;
  bool only_start_;
  bool ran_ = false;
  u64 batches_ = 0;
  node::Node node_;
  node::Effects effects_;
  std::vector<bitcask::DiskRead> reads_;
};

/// How far past a restart the next crash may be injected.
enum class Reach : u8 { start, merge };

/// A plan lists crashes in their order: K kills the process, P cuts the power.
class CrashSearch {
 public:
  explicit CrashSearch(Reach reach) : reach_(reach) {}

  /// Returns a callback that tries `plan` from every disk state passed to it.
  Watcher crashes(std::string_view plan) {
    if (plan.empty()) return {};
    return [this, plan](const Crashed& at) {
      if (plan.front() == 'K') return kill(at, plan.substr(1));
      cut_power(at, plan.substr(1));
    };
  }
  std::size_t states(std::string_view plan) const {
    std::printf("crashes=%s states=%zu\n", std::string{plan}.c_str(), seen_.size());
    return seen_.size();
  }

 private:
  /// Also tries a failed sync, which kills the process and leaves pages cached but never written.
  void kill(const Crashed& at, std::string_view plan) {
    live(at, plan);
    for (const bitcask::Lane lane : {bitcask::Lane::log, bitcask::Lane::background}) {
      if (at.disk.idle(lane) || !std::holds_alternative<bitcask::Sync>(at.disk.next(lane).action)) {
        continue;
      }
      Crashed failed = at;
      failed.disk.fail_sync(lane);
      live(std::move(failed), plan);
    }
  }

  void cut_power(Crashed at, std::string_view plan) {
    if (!is_new(at, plan.size(), tried_)) return;
    const std::size_t units = at.disk.unsynced_units();
    REQUIRE(units <= 12);
    for (std::size_t names = 0; names <= at.disk.unsynced_names(); ++names) {
      for (u32 kept = 0; kept < 1U << units; ++kept) {
        Crashed cut = at;
        cut.disk.cut(names, [&](std::size_t unit) { return (kept >> unit & 1U) != 0; });
        live(std::move(cut), plan);
      }
    }
  }

  void live(Crashed from, std::string_view plan) {
    if (!is_new(from, plan.size(), seen_)) return;
    from.disk.process_crash();
    Life life{std::move(from), crashes(plan), reach_ == Reach::start};
    if (reach_ == Reach::merge && !plan.empty()) life.merge();
  }

  static bool is_new(Crashed& at, std::size_t crashes, std::set<u64>& known) {
    const u64 claims = crashes << 16 | at.least << 8 | at.most;
    return known.insert(at.disk.digest() ^ mix64(claims ^ mix64(at.id))).second;
  }

  Reach reach_;
  std::set<u64> seen_;   // disks on which a node has started
  std::set<u64> tried_;  // disk states whose power cut outcomes were all tried
};

bool is_long_run() { return testing::iteration_count(0, 0, 1) == 1; }

TEST_CASE("every power cut of a node that writes, merges and recovers") {
  Life first{Crashed{}, {}};
  first.write_next();
  const Life second{first.at(), {}};  // It leaves that write in a segment that can be merged.
  const std::string plan(testing::iteration_count(1, 2, 3), 'P');
  CrashSearch search{Reach::merge};
  Life third{second.at(), search.crashes(plan)};
  while (third.at().most < kScript.size()) third.write_next();
  third.merge();
  CHECK(search.states(plan) > 100);
}

TEST_CASE("every two kills and a power cut, with the last batch alone in its segment") {
  const std::string_view plan = testing::iteration_count(0, 1, 1) == 0 ? "KP" : "KKP";
  CrashSearch search{Reach::start};
  Life life{Crashed{}, {}};
  life.write_next();
  life.fill_segment();
  // A kill before this batch is synced multiplies the number of power cut outcomes by 16.
  if (is_long_run()) life.watch(search.crashes(plan));
  life.write_alone();
  search.crashes(plan)(life.at());
  CHECK(search.states(plan) > (plan == "KP" ? 20U : 500U));
}

TEST_CASE("a new directory keeps the id with which it has run, after kills and a power cut") {
  const std::string_view plan = is_long_run() ? "KKP" : "KP";
  CrashSearch search{Reach::start};
  const Life life{Crashed{}, search.crashes(plan), true};
  CHECK(search.states(plan) > 100);
}

}  // namespace
}  // namespace snowflk::test
