// The stores that `tools/bench storage` compares: each in its own directory.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace snowflk::bench {

using Pair = std::pair<std::string, std::string>;

class Store {
 public:
  virtual ~Store() = default;
  /// The pairs are atomic, and survive the end of the process on return. If `sync` is set, all
  /// writes so far also survive a power failure.
  virtual void put(std::span<const Pair> pairs, bool sync) = 0;
  /// Returns the size of the value.
  virtual std::size_t get(std::string_view key) = 0;
};

struct StoreKind {
  std::string_view name;
  std::unique_ptr<Store> (*open)(const std::string& directory);
};

extern "C" const StoreKind kSnowflkStore;

/// The third-party stores that are installed.
std::vector<StoreKind> peer_stores();

/// Returns a 16-byte key.
std::string key_of(std::uint64_t number);
/// Returns the wall time that `work` takes.
double seconds_of(const std::function<void()>& work);

/// Measures startup time, memory, pauses and write amplification with many keys. Creates its files
/// in `place`.
void bench_storage_scale(const std::string& place);

/// One workload, and the operations a second of each store. Ours is the first.
struct Rates {
  std::string_view what;
  std::vector<std::pair<std::string_view, double>> stores;
};
/// A bar chart as SVG.
std::string plot_of(const std::vector<Rates>& rates);

}  // namespace snowflk::bench
