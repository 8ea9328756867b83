// The storage engine alone, inside your program: keys and values in one directory.
//
//   snowflk::Bitcask store{"data"};
//   store.put("name", "value");
//   store.sync();  // durable from here on
//   std::optional<std::string> value = store.get("name");
//
// It is the engine of a node without its cluster: each value is written once, in the log; an index
// in memory says where (24 bytes a key, besides the key); files that are mostly dead are merged.
// Both happen within your calls, in small pieces. Short-lived threads only wait for the disk.
//
// A directory has one writer or any number of readers at a time. One thread can use a Bitcask.
// A program links snowflk::bitcask, which needs no other library.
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

/// The directory cannot be used, the disk has failed or is full, or a change is too large.
struct BitcaskError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Bitcask {
 public:
  struct Options {
    /// The size of the log's files: a multiple of 4096, from 64 KiB to 1 GiB. The store also keeps
    /// so many bytes free for a full disk, and at least 1 MiB.
    std::uint64_t segment_bytes = 64U << 20;
    /// The store must exist, and no byte of it is changed. Calls that would change it throw.
    bool read_only = false;
  };

  /// Puts and erases for write(). It copies keys and values. The last change of each key counts.
  class Batch {
   public:
    /// write() refuses a batch with more bytes().
    static constexpr std::uint64_t kBytesMax = 4'000'000;
    static constexpr std::uint64_t kChangeBytes = 24;

    void put(std::string_view key, std::string_view value) { change(key, std::string{value}); }
    void erase(std::string_view key) { change(key, std::nullopt); }
    void clear() { changes_.clear(); }
    [[nodiscard]] bool empty() const { return changes_.empty(); }
    /// Each key counts with its own bytes, those of its value, and kChangeBytes.
    [[nodiscard]] std::uint64_t bytes() const { return empty() ? 0 : bytes_; }

   private:
    friend class Bitcask;
    void change(std::string_view key, std::optional<std::string> value);

    std::map<std::string, std::optional<std::string>> changes_;  // no value: the key is erased
    std::uint64_t bytes_ = 0;
  };

  /// Opens the store in `directory`, and makes it if it is missing. After a crash, all that was
  /// synced is there.
  explicit Bitcask(const std::string& directory);
  Bitcask(const std::string& directory, const Options& options);
  /// Syncs, and completes a snapshot that is under way. Call sync() first to learn of errors.
  ~Bitcask();
  Bitcask(const Bitcask&) = delete;
  Bitcask& operator=(const Bitcask&) = delete;
  Bitcask(Bitcask&&) noexcept;
  Bitcask& operator=(Bitcask&&) noexcept;

  /// Nothing if there is no such key. Sees all puts and erases before it, durable or not.
  [[nodiscard]] std::optional<std::string> get(std::string_view key);
  /// `key`: at most 64 KiB. `value`: at most 1 MiB. Puts are gathered, and written together.
  void put(std::string_view key, std::string_view value);
  void erase(std::string_view key);
  /// Returns once all puts and erases are durable. The puts since the last sync() or erase() become
  /// durable together, if they are at most 16,384 and take less than 1 MiB. fold(), size() and
  /// merge() sync too. If it throws for a full disk, some of the puts were dropped: repeat them.
  void sync();
  /// Syncs, then makes all changes of `batch`, and returns once they are durable. After a crash or
  /// an error the store has all of them or none.
  void write(const Batch& batch);

  /// Calls `visit` for each key, in no order. `visit` must not change the store. If values are
  /// damaged, it visits all others and then throws.
  void fold(const std::function<void(std::string_view key, std::string_view value)>& visit);
  /// How many keys there are.
  [[nodiscard]] std::uint64_t size();
  /// Gives back the space of everything that was overwritten or erased. It is not needed: files
  /// that are mostly dead are merged anyway.
  void merge();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace snowflk
