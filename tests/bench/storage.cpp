// Compares the storage engine with LevelDB, RocksDB and LMDB by wall time, in one run on one disk.
// Each workload runs on all stores, in alternating order.
#include "tests/bench/storage.hpp"

#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

#include <fmt/format.h>

#include "core/base/prng.hpp"
#include "core/bitcask/format/batch.hpp"
#include "core/bitcask/format/record.hpp"
#include "tests/bench/bench.hpp"

namespace snowflk::bench {
namespace {

constexpr std::size_t kStoredKeys = 200'000;
/// Enough to fill two segments. With fewer, one workload would pay for all snapshots and merges.
constexpr std::size_t kPuts = 5 * kStoredKeys;
constexpr std::size_t kBatch = 1'000;
constexpr std::size_t kSingles = 3'000;
constexpr std::size_t kGets = 200'000;
constexpr int kStorageRounds = 5;

/// Our engine, another build of it if tools/bench supplies one, and the third-party stores.
std::vector<StoreKind> compared_stores() {
  std::vector<StoreKind> kinds{kSnowflkStore};
  if (const char* const path = std::getenv("SNOWFLK_OTHER_STORE")) {
    // NOLINTNEXTLINE(clang-analyzer-optin.taint.GenericTaint): the caller chooses the module.
    void* const library = ::dlopen(path, RTLD_NOW);
    const void* const kind = library == nullptr ? nullptr : ::dlsym(library, "kSnowflkStore");
    if (kind == nullptr) {
      fmt::print(stderr, "bench: {}\n", ::dlerror());
      std::exit(2);
    }
    kinds.push_back({"other", static_cast<const StoreKind*>(kind)->open});
  }
  const char* const peers = std::getenv("PEERS");
  if (peers != nullptr && std::string_view{peers} == "none") return kinds;
  for (const StoreKind& kind : peer_stores()) kinds.push_back(kind);
  return kinds;
}

struct PutLoad {
  std::string_view what;
  std::size_t count;
  std::size_t at_once;
  bool syncs;  // sync every batch, rather than once at the end
};
constexpr std::array kPutLoads{PutLoad{"puts", kPuts, 1, false},
                               PutLoad{"puts in synced batches", kPuts, kBatch, true},
                               PutLoad{"synced puts", kSingles, 1, true}};
constexpr std::array<std::string_view, 2> kGetLoads{"gets after a start", "gets again"};

struct Measured {
  StoreKind kind;
  std::string directory;
  std::unique_ptr<Store> store = nullptr;
  std::map<std::string_view, std::vector<double>> rates{};  // operations a second
};

void measure_puts(Measured& it, const PutLoad& load, std::span<const Pair> pairs) {
  ::sync();  // A store must not pay for the dirty pages and deleted files of the previous one.
  const double seconds = seconds_of([&] {
    for (std::size_t at = 0; at < load.count; at += load.at_once) {
      it.store->put(pairs.subspan(at % kStoredKeys, load.at_once),
                    load.syncs || at + load.at_once == load.count);
    }
  });
  it.rates[load.what].push_back(static_cast<double>(load.count) / seconds);
}

void measure_gets(Measured& it, std::span<const std::string> asked) {
  it.store.reset();
  it.store = it.kind.open(it.directory);
  for (const std::string_view what : kGetLoads) {
    it.rates[what].push_back(kGets / seconds_of([&] {
                               for (const std::string& key : asked) keep(it.store->get(key));
                             }));
  }
}

/// Upper bound on puts per second: only writes each batch to a preallocated file and syncs it.
double bare_appends(const std::string& directory, const PutLoad& load) {
  const std::string path = directory + "/bare";
  const int file = ::open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  const std::vector<char> batch(
      bitcask::layout_for_body(load.at_once * bitcask::record_bytes(16, 100)).bytes(), 'b');
  const auto size = static_cast<off_t>(load.count / load.at_once * batch.size());
  if (file < 0 || ::fallocate(file, 0, 0, size) != 0) std::exit(2);
  const double seconds = seconds_of([&] {
    for (off_t at = 0; at < size; at += static_cast<off_t>(batch.size())) {
      if (::pwrite(file, batch.data(), batch.size(), at) < 0 || ::fdatasync(file) != 0) {
        std::exit(2);
      }
    }
  });
  ::close(file);
  return static_cast<double>(load.count) / seconds;
}

Rates print_rates(std::string_view what, const std::vector<Measured>& all) {
  Rates rates{.what = what, .stores = {}};
  const double ours = median(all.front().rates.at(what));
  fmt::print("  {:<23} {:>9.0f} /s; ratio to", what, ours);
  for (const Measured& each : all) {
    if (!each.rates.contains(what)) continue;
    rates.stores.emplace_back(each.kind.name, median(each.rates.at(what)));
    if (&each == all.data()) continue;
    fmt::print(" {}={}", each.kind.name,
               paired_ratio(all.front().rates.at(what), each.rates.at(what)));
  }
  fmt::print("\n");
  return rates;
}

}  // namespace

std::string key_of(std::uint64_t number) { return fmt::format("key{:013}", number); }

double seconds_of(const std::function<void()>& work) {
  const auto begin = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
}

void bench_storage() {
  std::string place = (std::filesystem::temp_directory_path() / "snowflk-bench-XXXXXX").string();
  if (::mkdtemp(place.data()) == nullptr) std::exit(2);
  std::vector<Measured> all;
  for (const StoreKind& kind : compared_stores()) {
    all.push_back({.kind = kind, .directory = place + "/" + std::string{kind.name}});
  }
  Measured bare{.kind = {"bare_write", nullptr}, .directory = {}};
  for (Measured& each : all) each.store = each.kind.open(each.directory);
  Prng random{1, 0, 0};
  const char* const wanted = std::getenv("ROUNDS");
  const int rounds = wanted == nullptr ? kStorageRounds : std::max(std::atoi(wanted), 1);
  for (int round = 0; round < rounds; ++round) {
    std::vector<Pair> pairs;
    std::vector<std::string> asked;
    const std::string value(100, static_cast<char>('a' + round));
    for (u64 at = 0; at < kStoredKeys; ++at) {
      pairs.emplace_back(key_of(at * 7919 % kStoredKeys), value);
    }
    for (u64 at = 0; at < kGets; ++at) asked.push_back(key_of(random.below(kStoredKeys)));
    std::vector<std::reference_wrapper<Measured>> order{all.begin(), all.end()};
    if (round % 2 == 1) std::ranges::reverse(order);
    for (const PutLoad& load : kPutLoads) {
      for (Measured& each : order) measure_puts(each, load, pairs);
    }
    for (Measured& each : order) measure_gets(each, asked);
    for (const PutLoad& load : kPutLoads) {
      if (load.syncs) bare.rates[load.what].push_back(bare_appends(place, load));
    }
  }
  all.push_back(std::move(bare));
  std::vector<Rates> rates;
  for (const PutLoad& load : kPutLoads) rates.push_back(print_rates(load.what, all));
  for (const std::string_view what : kGetLoads) rates.push_back(print_rates(what, all));
  const char* const plot = SNOWFLK_SOURCE_DIR "/build/storage.svg";
  if (std::ofstream{plot} << plot_of(rates)) fmt::print("  plot: {}\n", plot);
  std::fflush(stdout);
  all.clear();
  bench_storage_scale(place);
  std::filesystem::remove_all(place);
}

}  // namespace snowflk::bench
