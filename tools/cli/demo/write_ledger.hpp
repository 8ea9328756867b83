// The acknowledged writes of the demo's load, and how many of them were found again.
//
// The load writes a fixed number of keys in turn. Each write returns the value that it replaces,
// which checks the write before it. So every write is checked, in bounded memory.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/types.hpp"

namespace snowflk::host::cli {

class WriteLedger {
 public:
  /// What a key holds; nothing: there is no such key.
  using Found = std::optional<std::string>;
  struct Write {
    std::string key;
    std::string value;
  };

  explicit WriteLedger(std::size_t keys) : generations_(keys) {}

  Write next();
  // The outcome of the write that next() gave last. After a failure nothing is called.
  void acknowledged(const Write& write, const Found& replaced);
  /// The write may take effect at any later time, so its key is not used again.
  void unknown(const Write& write);

  /// The keys whose values it knows.
  [[nodiscard]] std::vector<std::string> keys() const;
  void read_back(const std::string& key, const Found& found);

  /// How many acknowledged writes it has looked for, and how many of those were gone.
  [[nodiscard]] u64 checked() const { return checked_; }
  [[nodiscard]] u64 lost() const { return lost_; }

 private:
  struct Expected {
    std::string value;
    bool checked = false;
  };

  std::vector<u64> generations_;  // how often each key was given up
  std::map<std::string, Expected> expected_;
  u64 writes_ = 0;
  u64 checked_ = 0;
  u64 lost_ = 0;
};

}  // namespace snowflk::host::cli
