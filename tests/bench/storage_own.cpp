// Our engine as a Store. It uses only the public header, so `tools/bench --against` can also
// compile it against another installation, as a module.
#include "snowflk/bitcask.hpp"
#include "tests/bench/storage.hpp"

namespace snowflk::bench {
namespace {

class OwnStore final : public Store {
 public:
  explicit OwnStore(const std::string& directory) : store_(directory) {}
  void put(std::span<const Pair> pairs, bool sync) override {
    if (pairs.size() == 1) {
      store_.put(pairs.front().first, pairs.front().second);
      if (sync) store_.sync();
      return;
    }
    Bitcask::Batch batch;
    for (const auto& [key, value] : pairs) batch.put(key, value);
    store_.write(batch);
  }
  std::size_t get(std::string_view key) override { return store_.get(key)->size(); }

 private:
  Bitcask store_;
};

}  // namespace

const StoreKind kSnowflkStore{"snowflk",
                              [](const std::string& directory) -> std::unique_ptr<Store> {
                                return std::make_unique<OwnStore>(directory);
                              }};

}  // namespace snowflk::bench
