#include "sim/check/rest/rest.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "sim/check/rest/little_room.hpp"
#include "sim/check/rest/memory.hpp"
#include "sim/check/rest/repair_in_place.hpp"
#include "sim/check/rest/restart.hpp"
#include "sim/check/rest/timely_expiry.hpp"
#include "sim/check/rest/whole_scan.hpp"
#include "sim/world/disk_rules/metadata.hpp"

namespace snowflk::sim {
namespace {

// The bounds; docs/test/CHECKS.md explains them.
constexpr Duration kAnswerMax = milliseconds(10);  // where nothing takes longer than it must
constexpr u64 kOperationsPerWriteMax = 6;  // writes, and as many syncs: its batch and a witness,
                                           // or these and a new segment
constexpr u64 kWithSnapshotMax = 30;       // syncs, if it also leads to a snapshot and a merge
constexpr u64 kPerSnapshotMax = 20;        // syncs for each of several snapshots in a row,
constexpr u64 kWithMergesMax = 120;        // and for all of them
constexpr u64 kFilesMax = 6;               // besides data and hints: two each of metadata, ids,
                                           // manifests
constexpr i64 kIdleHeartbeats = 20;
constexpr u64 kSmallHintsBytes = 144 << 10;  // that hints and their copies may take in any case

class Trial {
 public:
  Trial(const World& world, const Checks& checks) : trial_(world, checks) { trial_.hasten(); }

  Finding judge() {
    // Nodes that wait to be added introduce themselves all the time, and one that is down may not
    // know of its removal.
    for (const NodeId node : world_.nodes()) {
      const bool is_removed = world_.is_up(node) && world_.node(node).directories().is_removed();
      if (world_.members().has(node) || is_removed) continue;
      trial_.controls().leave_out(node, LastingFault::down);
    }
    for (const NodeId node : world_.member_ids()) {
      unless(serves_again(node), fmt::format("n{} takes no write", node.value));
    }
    // By then each request was answered or refused, and the last batch has its witness.
    const i64 repairs = options().repairs ? limits::kRepairWaitTimeouts + 1 : 0;
    run_for(std::max({options().request_timeout, options().park_timeout,
                      options().election_timeout_max * repairs}));
    if (!finding_) finding_ = judge_expiry(trial_);
    // A node stores the end of a doubt, which takes a comparison of all keys.
    const auto is_in_doubt = [&](NodeId id) { return world_.node(id).directories().doubt() != 0; };
    unless(trial_.wait(world_.options().converge_within,
                       [&] { return std::ranges::none_of(world_.member_ids(), is_in_doubt); }),
           "the state of a node stays in doubt");
    run_for(kSettling);
    keeps_nothing();
    keeps_older_programs_out();
    for (const NodeId node : world_.member_ids()) stays_small(node);
    if (!idles(true)) idles(false);
    for (const NodeId node : world_.member_ids()) {
      writes_once(node);
      reads(node);
    }
    keeps_nothing();
    const auto goes_on = [&] { return !finding_ && !trial_.violation() && !trial_.found_damage(); };
    if (goes_on()) finding_ = judge_scan(trial_);
    if (goes_on()) finding_ = judge_memory(world_);
    if (goes_on()) finding_ = judge_little_room(trial_);
    if (goes_on()) finding_ = judge_restart(trial_);
    if (goes_on()) finding_ = judge_repair_in_place(trial_);
    if (options().compacts) gives_space_back();
    return finding_ ? finding_ : trial_.violation();
  }

 private:
  static constexpr std::array<std::string_view, 3> kWrite{"SET", "rest", "1"};
  static constexpr std::array<std::string_view, 2> kRead{"GET", "rest"};
  static constexpr Duration kReconnecting = seconds(30);
  static constexpr Duration kSettling = milliseconds(200);

  [[nodiscard]] const NodeTimes& options() const { return world_.options().node; }
  [[nodiscard]] const DiskCounters& disk(NodeId node) const {
    return world_.host(node).disk.counters();
  }
  /// How many operations its disk has done. Reads count too, unless there is a scrub, or they
  /// are for a comparison of the members' states.
  [[nodiscard]] u64 disk_work(NodeId node) const {
    const bool scrubs = options().repairs && options().scrub_interval != Duration{0};
    const u64 reads = disk(node).reads - world_.node(node).comparison().hash().reads();
    return disk(node).writes + disk(node).syncs + (scrubs ? 0 : reads);
  }
  void run_for(Duration span) { trial_.run_for(span); }
  /// The bounds do not apply during a repair.
  void unless(bool holds, std::string_view what) {
    if (holds || finding_ || trial_.violation() || trial_.found_damage()) return;
    finding_ = Violation{.property = "rest",
                         .kind = ViolationKind::liveness,
                         .sentence = fmt::format("the cluster was at rest, but {}", what)};
  }

  /// A node may notice late that a peer has lost its power, and connects to it only then.
  bool serves_again(NodeId node) {
    const VirtualTime end = world_.now() + kReconnecting;
    while (world_.now() < end && !trial_.violation()) {
      if (ask(node, kWrite)) return true;
      run_for(heartbeat_);
    }
    return false;
  }

  void keeps_nothing() {
    for (const NodeId node : world_.member_ids()) {
      const std::size_t held = world_.node(node).unanswered();
      unless(held == 0, fmt::format("n{} still keeps {} requests", node.value, held));
      std::vector<bitcask::FoundFile> files;
      world_.host(node).disk.list(files);
      const auto others = static_cast<u64>(std::ranges::count_if(files, [](const auto& found) {
        const bitcask::FileKind kind = found.file.kind;
        return !bitcask::is_numbered(kind) && kind != bitcask::FileKind::reserve;
      }));
      // The next start makes up for a removal that has failed.
      unless(others <= kFilesMax + disk(node).ordered_errors,
             fmt::format("the directory of n{} has {} files besides data and hints", node.value,
                         others));
    }
  }

  void gives_space_back() {
    constexpr std::size_t kDeletedMax = 256;
    const NodeId asked = world_.member_ids().front();
    std::vector<std::string> call{"DEL"};
    world_.node(asked).replica().records().keydir().for_each([&](Bytes key, u64) {
      if (call.size() <= kDeletedMax) call.emplace_back(as_text(key));
    });
    if (call.size() == 1 || !ask(asked, std::vector<std::string_view>(call.begin(), call.end()))) {
      return;
    }
    run_for(heartbeat_ * 2 + kSettling);
    for (const NodeId node : world_.member_ids()) stays_small(node);
  }

  void stays_small(NodeId id) {
    const node::Node& node = world_.node(id);
    // An error may have ended a merge or a removal. The next snapshot or start makes up for it.
    const DiskCounters& errors = disk(id);
    const u64 failed_reads = errors.read_errors + errors.short_reads + errors.bad_sector_reads;
    const bool failed = failed_reads + errors.no_space + errors.ordered_errors != 0;
    if (!node.can_compact() || failed || !world_.host(id).disk.damages().empty()) return;
    const bitcask::Manifest& manifest = node.store().counted();
    std::vector<bitcask::FoundFile> files;
    world_.host(id).disk.list(files);
    const auto found = static_cast<std::size_t>(std::ranges::count_if(files, [](const auto& one) {
      return one.file.kind == bitcask::FileKind::merged || one.file.kind == bitcask::FileKind::hint;
    }));
    const std::size_t listed = manifest.merged.size() + manifest.hints.size();
    unless(found == listed,
           fmt::format("n{} has {} merged files and hints, and lists {}", id.value, found, listed));
    if (options().copies_hints && !node.is_full()) has_copies(id, files);
    keeps_its_bound(id);
  }

  /// The size of the record, as the disk has it; 0: there is none.
  [[nodiscard]] u64 true_size(NodeId id, u64 slot) const {
    if (!bitcask::Records::is_placed(slot)) return 0;
    const auto place = bitcask::RecordLocation::unpack(slot);
    if (place == bitcask::kDamageMark) return 0;
    std::vector<std::byte> bytes(place.length);
    bytes.resize(world_.host(id).disk.peek(bitcask::data_file(place.segment), place.offset, bytes));
    const auto record = world_.node(id).store().check_record(place, bytes);
    return record ? record->bytes : 0;
  }

  void keeps_its_bound(NodeId id) {
    const node::Node& node = world_.node(id);
    const bitcask::Manifest& manifest = node.store().counted();
    u64 live = 0;
    u64 keys = 0;
    node.replica().records().keydir().for_each([&](Bytes key, u64 slot) {
      live += true_size(id, slot);
      keys += key.size();
    });
    u64 old = 0;
    for (const auto& file : manifest.merged) old += file.bytes;
    for (const auto& row : manifest.segments) old += row.compacted && !row.doomed ? row.bytes : 0;
    unless(
        old <= 3 * live + options().segment_bytes,
        fmt::format("n{} keeps {} bytes besides its log for {} live bytes", id.value, old, live));
    if (node.is_full()) return;  // It may have no room to write its hints anew.
    for (const auto& hint : manifest.hints) old += 2 * hint.bytes;
    std::vector<std::byte> state;
    node.replica().machine().save(state);
    node.replica().sessions().save(state);
    live += keys + state.size();
    unless(old <= 3 * live + options().segment_bytes + kSmallHintsBytes,
           fmt::format("n{} keeps {} bytes with its hints and their copies for {} live bytes",
                       id.value, old, live));
  }

  void has_copies(NodeId id, std::span<const bitcask::FoundFile> files) {
    const auto content = [&](bitcask::FileId file, u64 size) {
      std::vector<std::byte> bytes(size);
      bytes.resize(world_.host(id).disk.peek(file, 0, bytes));
      return bytes;
    };
    std::vector<bitcask::ManifestFile> copies;
    for (const auto& [file, size] : files) {
      if (file.kind != bitcask::FileKind::hint_copy) continue;
      copies.push_back({file.number, size});
      unless(content(file, size) == content({bitcask::FileKind::hint, file.number}, size),
             fmt::format("{} of n{} is no copy of a hint", file_name(file), id.value));
    }
    unless(std::ranges::is_permutation(copies, world_.node(id).store().counted().hints),
           fmt::format("n{} does not keep exactly one copy of each hint", id.value));
  }

  /// Older versions must refuse each directory: they would skip the newer commands in its log.
  void keeps_older_programs_out() {
    for (const NodeId node : world_.member_ids()) {
      const Host& host = world_.host(node);
      const u16 version = host.node.whole().versions().begun_by(host.node.applied_index()).second;
      if (version == 0 || !host.disk.damages().empty()) continue;
      unless(is_too_new_for(host, static_cast<u16>(version - 1)),
             fmt::format("an earlier version would open the directory of n{}", node.value));
    }
  }

  /// Late messages may still arrive, and are answered. False: one of them was a write or a
  /// TimeoutNow, and the trial must be repeated.
  bool idles(bool expects_write) {
    const NodeId leader = world_.leader();
    const LogIndex last = world_.node(world_.member_ids().front()).store().last_index();
    const u64 sent = world_.links().network().counters().sent;
    std::vector<u64> work;
    for (const NodeId node : world_.member_ids()) work.push_back(disk_work(node));
    const u64 timeouts_now = trial_.timeouts_now();
    run_for(heartbeat_ * kIdleHeartbeats);
    if (expects_write && trial_.timeouts_now() != timeouts_now) {
      run_for(options().election_timeout_max * 2 + kSettling);
      return false;
    }
    unless(world_.leader() == leader,
           fmt::format("n{} lost its leadership to n{}", leader.value, world_.leader().value));
    if (expects_write && world_.node(world_.member_ids().front()).store().last_index() != last) {
      run_for(heartbeat_ * 2 + kSettling);
      return false;
    }
    for (const NodeId node : world_.member_ids()) {
      const u64 done = disk_work(node) - work[world_.members().position(node)];
      unless(done == 0, fmt::format("the disk of n{} did {} operations", node.value, done));
    }
    const u64 messages = world_.links().network().counters().sent - sent;
    const u64 each = options().leases ? 4 : 2;
    // Late messages of former members may also reach a cluster of one.
    const u64 peers = std::max<u64>(world_.member_ids().size(), std::min(world_.size(), 2U)) - 1;
    const u64 needed = static_cast<u64>(kIdleHeartbeats) * each * peers;
    unless(messages <= needed * 2,
           fmt::format("the nodes sent {} messages, and heartbeats need {}", messages, needed));
    return true;
  }

  /// Whether the answer came in time.
  bool ask(NodeId node, std::span<const std::string_view> words) {
    const OperationId asked = trial_.controls().propose(node, words, options().request_timeout);
    return trial_.wait(kAnswerMax,
                       [&] { return world_.history().operation(asked).outcome == Outcome::ok; });
  }

  [[nodiscard]] bool all_have_applied() const {
    const LogIndex last = world_.node(world_.member_ids().front()).store().last_index();
    return std::ranges::all_of(world_.member_ids(), [&](NodeId node) {
      return world_.node(node).applied_index() >= last;
    });
  }

  void writes_once(NodeId asked) {
    std::vector<DiskCounters> before;
    std::vector<u64> snapshots;
    for (const NodeId node : world_.member_ids()) {
      before.push_back(disk(node));
      snapshots.push_back(world_.node(node).store().snapshots());
    }
    unless(ask(asked, kWrite),
           fmt::format("n{} did not answer a write within {}", asked.value, print(kAnswerMax)));
    reads(world_.membership().after(asked));  // Another node has not applied it yet.
    const Duration timeout = heartbeat_ * 2 + kAnswerMax;
    unless(trial_.wait(timeout, [&] { return all_have_applied(); }),
           fmt::format("not all nodes applied a write within {}", print(timeout)));
    run_for(kSettling);
    for (const NodeId node : world_.member_ids()) {
      const DiskCounters& old = before[world_.members().position(node)];
      const u64 writes = disk(node).writes - old.writes;
      const u64 syncs = disk(node).syncs - old.syncs;
      unless(world_.node(node).store().is_quiet(),
             fmt::format("the last batch of n{} has no witness after {}", node.value,
                         print(kSettling)));
      // A snapshot writes as much as has changed since the one before. Each may lead to a merge,
      // and that to the next snapshot.
      const u64 taken =
          world_.node(node).store().snapshots() - snapshots[world_.members().position(node)];
      const u64 allowed = std::clamp(kPerSnapshotMax * taken, kWithSnapshotMax, kWithMergesMax);
      const bool few =
          options().compacts ? syncs <= allowed : std::max(writes, syncs) <= kOperationsPerWriteMax;
      unless(few, fmt::format("n{} needed {} writes and {} syncs of its disk for one SET",
                              node.value, writes, syncs));
    }
  }

  void reads(NodeId asked) {
    unless(ask(asked, kRead),
           fmt::format("n{} did not answer a read within {}", asked.value, print(kAnswerMax)));
  }

  WatchedWorld trial_;
  const World& world_ = trial_.world();
  Duration heartbeat_ = options().heartbeat_interval;
  Finding finding_;
};

}  // namespace

Finding judge_rest(const World& world, const Checks& checks) {
  return Trial{world, checks}.judge();
}

}  // namespace snowflk::sim
