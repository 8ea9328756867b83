// The box of the live page: SET and GET through any node, and what each node answers for the key
// that was used last. Any thread may use it.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "tools/cli/demo/witness.hpp"

namespace snowflk::host::cli {

class KeyBox {
 public:
  struct Said {
    sim::Outcome outcome = sim::Outcome::pending;
    std::optional<std::string>
        text{};                 // the value, "OK" or an error; nothing: there is no such key
    Instant deadline = kNever;  // of the key
  };
  struct Values {
    std::optional<std::string> key;
    std::map<u32, Said> by_node;  // of those that have been asked
  };

  /// Both must outlive it.
  KeyBox(Recording& recording, Witness& witness);
  KeyBox(const KeyBox&) = delete;
  KeyBox& operator=(const KeyBox&) = delete;
  ~KeyBox();

  /// SET, or GET if there is no `value`. Waits for the answer.
  Said ask(const NodeView& node, const std::string& key, const std::optional<std::string>& value);
  [[nodiscard]] Values values() const;

 private:
  void keep_reading(const std::stop_token& stop, NodeId id);

  Recording& recording_;
  Witness& witness_;
  mutable std::mutex mutex_;  // of all below
  Values values_;
  u64 asks_ = 0;
  std::map<u32, std::jthread> readers_;  // by node; the last member: they use the others
};

}  // namespace snowflk::host::cli
