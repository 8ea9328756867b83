// An in-memory disk that simulates power loss. It tracks cached and durable contents separately,
// for each sector-sized unit and for directory entries.
//
// Operations wait in their I/O queues (lanes) until the test executes them one at a time. After a
// power cut, each unsynced unit holds either its old or its new contents, and a prefix of the
// unsynced directory changes survives.
#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/prng.hpp"
#include "core/bitcask/format/directory_ids.hpp"
#include "core/bitcask/io/layout.hpp"
#include "core/bitcask/testing/memory_disk.hpp"
#include "core/io/disk.hpp"

namespace snowflk::testing {

class CrashDisk {
 public:
  using FileId = bitcask::FileId;
  using FileBytes = bitcask::FileBytes;

  CrashDisk() = default;
  /// All of `files` is durable.
  explicit CrashDisk(const std::map<FileId, FileBytes>& files) {
    for (const auto& [file, bytes] : files) {
      names_[file] = inodes_.size();
      inodes_.push_back({.durable = bytes, .cache = bytes, .lost = {}});
    }
    durable_names_ = names_;
  }

  void submit(const bitcask::DiskRequests& requests) { submit(requests.operations()); }
  void submit(const std::vector<bitcask::DiskOp>& operations) {
    for (const bitcask::DiskOp& op : operations) {
      QueuedCrashDiskOp pending{.op = op, .bytes = {}};
      if (const auto* write = std::get_if<bitcask::Write>(&op.action)) {
        pending.bytes.assign(write->bytes.begin(), write->bytes.end());
      }
      const auto* sync = std::get_if<bitcask::Sync>(&op.action);
      if (sync != nullptr && sync->receipt) {
        pending.bytes.assign(sync->receipt->bytes.begin(), sync->receipt->bytes.end());
      }
      lanes_[static_cast<unsigned>(op.lane)].push_back(std::move(pending));
    }
  }
  [[nodiscard]] bool idle(bitcask::Lane lane) const {
    return lanes_[static_cast<unsigned>(lane)].empty();
  }
  [[nodiscard]] const bitcask::DiskOp& next(bitcask::Lane lane) const {
    return lanes_[static_cast<unsigned>(lane)].front().op;
  }
  /// Executes the lane's next operation and returns its sequence number.
  u64 execute_next(bitcask::Lane lane) {
    const QueuedCrashDiskOp pending = take(lane);
    apply(pending);
    return pending.op.sequence;
  }
  /// Dequeues the lane's next operation without executing it, so that the test can fail it.
  u64 refuse(bitcask::Lane lane) { return take(lane).op.sequence; }
  /// Fails a sync and marks its pages clean. They stay readable from the cache, but no later sync
  /// persists them unless they are rewritten. If the next operation is a write, it fails instead.
  u64 fail_sync(bitcask::Lane lane) {
    const QueuedCrashDiskOp pending = take(lane);
    if (const auto* sync = std::get_if<bitcask::Sync>(&pending.op.action)) {
      inodes_[names_.at(sync->file)].mark_dirty_as_lost();
    }
    if (const auto* write = std::get_if<bitcask::Write>(&pending.op.action)) {
      files_with_failed_write_.insert(write->file);
    }
    return pending.op.sequence;
  }

  [[nodiscard]] Bytes read(const bitcask::DiskRead& read) const {
    const auto name = names_.find(read.file);
    if (name == names_.end()) return {};
    const FileBytes& bytes = inodes_[name->second].cache;
    if (read.offset >= bytes.size()) return {};
    const u64 length = std::min<u64>(read.length, bytes.size() - read.offset);
    return Bytes{bytes}.subspan(read.offset, length);
  }
  [[nodiscard]] std::vector<bitcask::FoundFile> list() const {
    std::vector<bitcask::FoundFile> found;
    for (const auto& [file, inode] : names_) {
      found.push_back({.file = file, .size = inodes_[inode].cache.size()});
    }
    return found;
  }

  /// Simulates a process crash: queued operations are lost, and the page cache survives.
  void process_crash() {
    for (auto& lane : lanes_) lane.clear();
    files_with_failed_write_.clear();
  }
  /// Simulates power loss. In-flight operations may take partial effect.
  void power_cut(Prng& prng) {
    for (auto& lane : lanes_) {
      if (!lane.empty() && prng.chance({1, 2})) apply(lane.front());
    }
    process_crash();
    const std::size_t kept = unsynced_names_.empty() ? 0 : prng.below(unsynced_names_.size() + 1);
    for (std::size_t i = 0; i < kept; ++i) {
      apply_directory_change(durable_names_, unsynced_names_[i]);
    }
    unsynced_names_.clear();
    names_ = durable_names_;
    // Unsynced units are all lost (0), all kept (1), or kept at random (otherwise).
    const u64 style = prng.below(4);
    for (Inode& inode : inodes_) {
      cut(inode, style, prng);
      inode.lost.clear();
      inode.cache = inode.durable;
    }
  }

  // ---- Scripted power cuts: call begin(), then cut() ----

  /// Begins the lane's next operation. After a power cut it may be done, partly or wholly.
  void begin(bitcask::Lane lane) { apply(lanes_[static_cast<unsigned>(lane)].front()); }
  /// The number of units that a power cut may lose.
  [[nodiscard]] std::size_t unsynced_units() {
    std::size_t count = 0;
    for (Inode& inode : inodes_) inode.for_each_dirty([&](u64, u64) { count += 1; });
    return count;
  }
  [[nodiscard]] std::size_t unsynced_names() const { return unsynced_names_.size(); }
  /// Simulates power loss. Unsynced unit `i` survives if keeps_unit(i), and so do the first `names`
  /// unsynced directory changes.
  template <class KeepsUnit>
  void cut(std::size_t names, KeepsUnit&& keeps_unit) {
    process_crash();
    for (std::size_t i = 0; i < names; ++i) {
      apply_directory_change(durable_names_, unsynced_names_[i]);
    }
    unsynced_names_.clear();
    names_ = durable_names_;
    std::size_t unit = 0;
    for (Inode& inode : inodes_) {
      inode.for_each_dirty([&](u64 at, u64 count) {
        if (keeps_unit(unit)) inode.persist(at, count);
        unit += 1;
      });
      inode.lost.clear();
      inode.cache = inode.durable;
    }
  }

  /// Hashes the file contents and the set of unsynced changes.
  [[nodiscard]] u64 digest() {
    u64 hash = unsynced_names_.size();
    for (const DirectoryChange& change : unsynced_names_) {
      hash = hash64(as_bytes(file_name(change.file)), hash);
    }
    for (const auto& [file, number] : names_) {
      Inode& inode = inodes_[number];
      hash = hash64(inode.cache, hash64(as_bytes(file_name(file)), hash));
      inode.for_each_dirty([&](u64 at, u64) { hash = mix64(hash + at + 1); });
      for (const u64 at : inode.lost) hash = mix64(hash + at + 2);
    }
    return hash;
  }
  /// Both directory ID files, which a driver reads before it starts a node. See `node::Booted`.
  [[nodiscard]] FileBytes ids() const {
    FileBytes both;
    for (u64 number = 0; number < bitcask::kIdsFiles; ++number) {
      const Bytes held = read({{}, {bitcask::FileKind::ids, number}, 0, bitcask::kIdsFileBytes});
      both.insert(both.end(), held.begin(), held.end());
      both.resize((number + 1) * bitcask::kIdsFileBytes);
    }
    return both;
  }
  [[nodiscard]] std::map<FileId, FileBytes> files() const {
    std::map<FileId, FileBytes> files;
    for (const auto& [file, inode] : names_) files[file] = inodes_[inode].cache;
    return files;
  }
  [[nodiscard]] FileBytes& bytes_of(FileId file) {
    Inode& inode = inodes_[names_.at(file)];
    return inode.cache;
  }

 private:
  struct Inode {
    FileBytes durable;
    FileBytes cache;
    std::set<u64> lost;  // units that a failed sync marked clean without persisting them

    template <class Visit>
    void for_each_dirty(Visit&& visit) {
      durable.resize(cache.size());
      for (u64 at = 0; at < cache.size(); at += bitcask::kDiskSectorBytes) {
        const u64 count = std::min<u64>(bitcask::kDiskSectorBytes, cache.size() - at);
        if (lost.contains(at) || std::memcmp(&cache[at], &durable[at], count) == 0) continue;
        visit(at, count);
      }
    }
    void persist(u64 at, u64 count) { std::memcpy(&durable[at], &cache[at], count); }
    void sync() {
      for_each_dirty([&](u64 at, u64 count) { persist(at, count); });
    }
    void mark_dirty_as_lost() {
      for_each_dirty([&](u64 at, u64) { lost.insert(at); });
    }
    void write(u64 offset, Bytes bytes) {
      if (cache.size() < offset + bytes.size()) cache.resize(offset + bytes.size());
      std::ranges::copy(bytes, cache.begin() + static_cast<std::ptrdiff_t>(offset));
      lost.erase(lost.lower_bound(offset / bitcask::kDiskSectorBytes * bitcask::kDiskSectorBytes),
                 lost.lower_bound(offset + bytes.size()));
    }
  };
  struct QueuedCrashDiskOp {
    bitcask::DiskOp op;
    FileBytes bytes;
  };
  // A directory change: `file` now points to `inode`, or is unlinked. For a rename, `removed` is
  // the old name.
  struct DirectoryChange {
    FileId file;
    std::optional<std::size_t> inode;
    std::optional<FileId> removed;
  };

  QueuedCrashDiskOp take(bitcask::Lane lane) {
    auto& queue = lanes_[static_cast<unsigned>(lane)];
    QueuedCrashDiskOp pending = std::move(queue.front());
    queue.pop_front();
    return pending;
  }

  static void cut(Inode& inode, u64 style, Prng& prng) {
    inode.for_each_dirty([&](u64 at, u64 count) {
      const bool taken = style == 0 ? false : style == 1 ? true : prng.chance({1, 2});
      if (taken) inode.persist(at, count);
    });
  }

  static void apply_directory_change(std::map<FileId, std::size_t>& names,
                                     const DirectoryChange& change) {
    if (change.removed) names.erase(*change.removed);
    if (change.inode) {
      names[change.file] = *change.inode;
    } else {
      names.erase(change.file);
    }
  }
  void record_directory_change(const DirectoryChange& change) {
    apply_directory_change(names_, change);
    unsynced_names_.push_back(change);
  }

  void apply(const QueuedCrashDiskOp& pending) {
    std::visit(
        Overloaded{
            [&](const bitcask::Create& create) {
              inodes_.push_back(
                  {.durable = FileBytes(create.size), .cache = FileBytes(create.size), .lost = {}});
              record_directory_change(
                  {.file = create.file, .inode = inodes_.size() - 1, .removed = {}});
            },
            [&](const bitcask::Write& write) {
              inodes_[names_.at(write.file)].write(write.offset, pending.bytes);
            },
            [&](const bitcask::Sync& sync) {
              inodes_[names_.at(sync.file)].sync();
              if (files_with_failed_write_.contains(sync.file)) return;
              if (!sync.receipt || !names_.contains(sync.receipt->file)) return;
              Inode& inode = inodes_[names_.at(sync.receipt->file)];
              if (sync.receipt->offset + pending.bytes.size() > inode.cache.size()) return;
              inode.write(sync.receipt->offset, pending.bytes);
            },
            [&](const bitcask::SyncDirectory&) {
              durable_names_ = names_;
              unsynced_names_.clear();
            },
            [&](const bitcask::Rename& rename) {
              record_directory_change(
                  {.file = rename.to, .inode = names_.at(rename.from), .removed = rename.from});
            },
            [&](const bitcask::Unlink& unlink) {
              record_directory_change({.file = unlink.file, .inode = {}, .removed = {}});
            }},
        pending.op.action);
  }

  std::vector<Inode> inodes_;
  std::map<FileId, std::size_t> names_;
  std::map<FileId, std::size_t> durable_names_;
  std::vector<DirectoryChange> unsynced_names_;
  std::set<FileId> files_with_failed_write_;  // Their syncs write no receipt.
  std::array<std::deque<QueuedCrashDiskOp>, bitcask::kLaneCount> lanes_;
};

}  // namespace snowflk::testing
