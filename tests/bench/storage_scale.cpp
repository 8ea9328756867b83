// The storage engine with many keys: startup time, memory, pauses and write amplification.
#include <filesystem>
#include <fstream>
#include <optional>

#include <fmt/format.h>

#include "core/base/prng.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "snowflk/bitcask.hpp"
#include "tests/bench/bench.hpp"
#include "tests/bench/storage.hpp"

namespace snowflk::bench {
namespace {

/// Fills a keydir twice and keeps the faster time for each chunk of keys, to filter out preemption.
/// Returns the total in seconds.
double fill_keydir(u64 keys) {
  constexpr u64 kPiece = 16;
  std::vector<double> pieces(keys / kPiece, 1.0);
  std::vector<std::string> names(kPiece);
  u64 memory = 0;
  for (int round = 0; round < 2; ++round) {
    bitcask::Keydir keydir{1};
    for (u64 piece = 0; piece < pieces.size(); ++piece) {
      for (u64 at = 0; at < kPiece; ++at) names[at] = key_of(piece * kPiece + at);
      pieces[piece] = std::min(pieces[piece], seconds_of([&] {
                                 for (const std::string& name : names) {
                                   keydir.put(as_bytes(name), piece);
                                 }
                               }));
    }
    memory = keydir.memory();
  }
  double all = 0;
  for (const double seconds : pieces) all += seconds;
  fmt::print("  {} keys: {:.1f} bytes a key besides the key; {} puts take at most {:.2f} ms\n",
             keys, static_cast<double>(memory) / static_cast<double>(keys) - 16, kPiece,
             std::ranges::max(pieces) * 1e3);
  return all;
}

void read_hints(const std::string& directory) {
  std::vector<char> buffer(1 << 20);
  for (const auto& file : std::filesystem::directory_iterator{directory}) {
    if (file.path().extension() != ".idx") continue;
    std::ifstream in{file.path(), std::ios::binary};
    while (in.read(buffer.data(), static_cast<std::streamsize>(buffer.size()))) keep(buffer[0]);
  }
}

void restart_with(u64 keys, const std::string& directory) {
  const double inserts = fill_keydir(keys);
  std::optional<Bitcask> store{directory};
  const std::string value(100, 'v');
  for (u64 at = 0; at < keys; ++at) store->put(key_of(at), value);
  store.reset();
  const double start = seconds_of([&] { keep(store.emplace(directory).get(key_of(1))->size()); });
  const double bound = inserts + seconds_of([&] { read_hints(directory); });
  fmt::print("  {} keys: a start takes {:.2f} s, {:.2f} x reading hints and inserting keys\n", keys,
             start, start / bound);
  store.reset();
  std::filesystem::remove_all(directory);
}

/// Bytes written by this process so far.
double bytes_written() {
  std::ifstream counts{"/proc/self/io"};
  double count = 0;
  for (std::string name; counts >> name >> count && name != "wchar:";) {
  }
  return count;
}

/// 512 MB of keys with values of 1 KiB, in synced batches of 128; then three times as many
/// overwrites, of which the last third is measured.
void overwrite(const std::string& directory) {
  constexpr u64 kKeys = 500'000;
  constexpr double kLive = kKeys * (16 + 1024);
  Bitcask store{directory};
  const std::string value(1024, 'v');
  Prng random{1, 0, 0};
  for (int round = 0; round < 4; ++round) {
    const double before = bytes_written();
    std::vector<double> pauses;
    for (u64 at = 0; at < kKeys; ++at) {
      store.put(key_of(round == 0 ? at : random.below(kKeys)), value);
      if (at % 128 == 127) pauses.push_back(1e3 * seconds_of([&] { store.sync(); }));
    }
    if (round == 1 || round == 2) continue;
    double used = 0;
    for (const auto& file : std::filesystem::directory_iterator{directory}) {
      std::error_code removed;  // The store may be removing the file.
      const u64 size = file.file_size(removed);
      if (!removed) used += static_cast<double>(size);
    }
    std::ranges::sort(pauses);
    fmt::print(
        "  {} merges: {:.2f} bytes written a byte, at {:.1f} x the space; a sync takes {:.1f} ms, "
        "99 % {:.1f}, at most {:.1f}\n",
        round == 0 ? "before" : "with", (bytes_written() - before) / kLive, used / kLive,
        median(pauses), pauses[pauses.size() * 99 / 100], pauses.back());
  }
}

}  // namespace

void bench_storage_scale(const std::string& place) {
  restart_with(1'000'000, place + "/many");
  restart_with(10'000'000, place + "/many");
  overwrite(place + "/overwritten");
}

}  // namespace snowflk::bench
