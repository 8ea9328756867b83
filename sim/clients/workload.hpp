// Generates client commands over a small key set, to create contention. Most values are unique, so
// a read identifies the write that it observed. For a user-defined state machine, commands come
// from its own command list.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/history.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"
#include "sim/base/system.hpp"

namespace snowflk {
class AnyMachine;
}

namespace snowflk::sim {

class Workload {
 public:
  Workload() = default;
  /// `type` is a user-defined state machine, or null for the key-value store.
  explicit Workload(const WorkloadOptions& options, const AnyType* type = nullptr,
                    CommandMix commands = CommandMix::all, const NodeSettings& node = {});

  /// Replaces `words` with the next command of `client`. Three quarters of the keys hold strings
  /// ("k0", "k1" …), the rest counters ("n0" …); a few commands use the wrong kind. `values` is the
  /// random stream for value sizes and for commands from the full command table. `user_state` is
  /// passed to the `draw()` of a user-defined command; null means the initial state.
  void draw(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words,
            const AnyMachine* user_state = nullptr);
  /// The number of reads at the end of a run, which cover the keys or the read commands of a
  /// user-defined state machine.
  [[nodiscard]] std::size_t final_reads() const;
  /// Generates final read `number`, possibly batched with later ones. Returns the next number.
  std::size_t draw_final_read(std::size_t number, std::vector<std::string>& words,
                              const AnyMachine* user_state = nullptr) const;
  [[nodiscard]] bool uses_registers() const { return commands_ >= CommandMix::registers; }
  /// Records the reply to a WATCH, for use in the client's next transaction.
  void answered(u32 client, const History& history, const Operation& operation);

 private:
  std::size_t string_key(Prng& prng) const { return prng.below(string_keys_); }
  std::size_t counter_key(Prng& prng) const;
  std::size_t random_key(Prng& prng) const { return prng.below(keys_.size()); }
  std::string unique_value(u32 client, std::size_t key, Prng& values);
  void draw_from_command_table(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_basic_command(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words);
  std::string random_value(u32 client, std::size_t key, Prng& prng, bool may_be_long);
  static std::string random_number(Prng& prng);
  // Defined in workload_keyspace.cpp.
  void draw_keyspace_request(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_single_keyspace_command(u32 client, Prng& prng, std::vector<std::string>& words);

  const AnyType* type_ = nullptr;
  CommandMix commands_ = CommandMix::all;
  std::vector<u64> size_thresholds_;  // size thresholds at which a node changes code path
  WorkloadOptions options_;
  std::vector<std::string> keys_;         // string keys, then counters, then edge-case keys
  std::size_t string_keys_ = 0;           // number of keys that hold strings
  std::size_t counter_keys_ = 0;          // number of keys that hold counters
  std::vector<std::string> last_values_;  // by key: the last value generated, used for IFEQ
  u64 values_generated_ = 0;
  std::map<u32, std::vector<std::string>> watch_conditions_;  // by client: WATCH preconditions
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(type_, commands_, size_thresholds_), options_, keys_,
                string_keys_, counter_keys_, last_values_, values_generated_, watch_conditions_);
};

}  // namespace snowflk::sim
