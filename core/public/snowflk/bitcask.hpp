// An embedded key-value store: snowflk's storage engine, without a server or a cluster.
//
//   snowflk::Bitcask store{"data"};
//   store.put("name", "value");  // survives the end of the process
//   store.sync();                // and now a power failure too
//   std::optional<std::string> value = store.get("name");
//
// Values are appended to a log, and an in-memory index (24 bytes per key, plus the key) locates
// them. Files that hold mostly dead records are merged. Merges and index snapshots run
// incrementally within your calls; short-lived helper threads only wait for the disk.
//
// Thread safety: a Bitcask must be used by one thread at a time, even for reads. A directory can be
// opened by one writer or by any number of readers. After a fork(), the process that first
// changes the store keeps it, and calls in the other one throw.
//
// Errors are thrown as BitcaskError. After a failed disk write or sync, reopen the store.
//
// Link with snowflk::bitcask, which has no dependencies.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace snowflk {

/// The directory is unusable, the disk has failed or is full, a value is corrupt, a size limit is
/// exceeded, or the store is read-only.
struct BitcaskError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Bitcask {
 public:
  struct Options {
    /// The size of a log segment: a multiple of 4096, from 64 KiB to 1 GiB. The store also reserves
    /// this much space (at least 1 MiB) for recovering from a full disk.
    std::uint64_t segment_bytes = 64U << 20;
    /// Opens an existing store without modifying any file. Calls that write throw.
    bool read_only = false;
  };

  /// An atomic batch for write(). Copies its keys and values. The last change to a key wins.
  class Batch {
   public:
    /// write() throws if bytes() exceeds this limit.
    static constexpr std::uint64_t kBytesMax = 4'000'000;
    static constexpr std::uint64_t kChangeBytes = 24;

    void put(std::string_view key, std::string_view value) { change(key, std::string{value}); }
    void erase(std::string_view key) { change(key, std::nullopt); }
    void clear() { changes_.clear(); }
    [[nodiscard]] bool empty() const { return changes_.empty(); }
    /// The total size of the keys and values, plus kChangeBytes per key.
    [[nodiscard]] std::uint64_t bytes() const { return empty() ? 0 : bytes_; }

   private:
    friend class Bitcask;
    void change(std::string_view key, std::optional<std::string> value);

    std::map<std::string, std::optional<std::string>> changes_;  // nullopt erases the key
    std::uint64_t bytes_ = 0;
  };

  /// Opens the store in `directory`, creating it if necessary. Only its owner may read it.
  /// Recovers every change that had returned; after a power failure, at least those that were
  /// synced. Throws if the directory is in use or cannot be recovered.
  explicit Bitcask(const std::string& directory);
  Bitcask(const std::string& directory, const Options& options);
  /// Syncs and finishes any snapshot in progress. If that fails, the changes still survive the
  /// process; call sync() first to know that they survive a power failure.
  ~Bitcask();
  Bitcask(const Bitcask&) = delete;
  Bitcask& operator=(const Bitcask&) = delete;
  Bitcask(Bitcask&&) noexcept;
  Bitcask& operator=(Bitcask&&) noexcept;

  /// Returns the value, or nullopt if the key is absent or has expired. Sees all earlier writes,
  /// even unsynced ones. Throws if the value is corrupt.
  [[nodiscard]] std::optional<std::string> get(std::string_view key);
  /// Sets `key` (at most 64 KiB) to `value` (at most 1 MiB). Once this returns, the change survives
  /// the end of the process, but a power failure may undo it until sync() returns. Throws if the
  /// key or value is too large, or if the change cannot be kept, as on a full disk.
  void put(std::string_view key, std::string_view value);
  /// Deletes `key` if it exists, with the guarantees of put(). Works on a full disk.
  void erase(std::string_view key);
  /// Blocks until all puts and erases survive a power failure. They are not atomic as a group: use
  /// write() for that. fold(), size() and merge() also sync.
  void sync();
  /// Syncs, then applies `batch` and blocks until it is durable. The batch is atomic, even after a
  /// crash or an error.
  void write(const Batch& batch);

  /// Calls `visit` for each key, in unspecified order. `visit` must not modify the store. If some
  /// values are corrupt, visits all the others and then throws.
  void fold(const std::function<void(std::string_view key, std::string_view value)>& visit);
  /// Syncs, and returns the number of keys.
  [[nodiscard]] std::uint64_t size();
  /// Reclaims the space of all overwritten and erased values. Optional: files that hold mostly dead
  /// records are merged automatically.
  void merge();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace snowflk
