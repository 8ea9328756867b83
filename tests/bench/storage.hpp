// The stores that `tools/bench storage` compares: each in a directory of its own.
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
  /// `sync`: all pairs so far are durable when it returns.
  virtual void put(std::span<const Pair> pairs, bool sync) = 0;
  /// The size of the value.
  virtual std::size_t get(std::string_view key) = 0;
};

struct StoreKind {
  std::string_view name;
  std::unique_ptr<Store> (*open)(const std::string& directory);
};

extern "C" const StoreKind kSnowflkStore;

/// Those that are installed.
std::vector<StoreKind> peer_stores();

/// 16 bytes.
std::string key_of(std::uint64_t number);
/// Elapsed time.
double seconds_of(const std::function<void()>& work);

/// Starts, memory and pauses with many keys, and how many bytes are written. Uses `place` for
/// files.
void bench_storage_scale(const std::string& place);

/// One workload, and the operations a second of each store. Ours is the first.
struct Rates {
  std::string_view what;
  std::vector<std::pair<std::string_view, double>> stores;
};
/// A bar chart as SVG.
std::string plot_of(const std::vector<Rates>& rates);

}  // namespace snowflk::bench
