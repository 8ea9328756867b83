// The commands of simulated clients: a mix over few keys, so that clients compete. Most values are
// written once, so a read tells which write it saw. Clients of a user's type draw from its
// commands.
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
  /// `type`: a user's; null: the key-value store.
  explicit Workload(const WorkloadOptions& options, const AnyType* type = nullptr,
                    CommandMix commands = CommandMix::all, const NodeTimes& node = {});

  /// Replaces `words` by the next command of `client`. Three quarters of the keys hold strings
  /// ("k0", "k1" …), the rest counters ("n0" …); few commands use the wrong kind. `values` decides
  /// which values are empty, and draws the calls that are picked from the whole table of commands.
  /// `seen`: the state that the draw() of a user's command gets; null: a new one.
  void draw(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words,
            const AnyMachine* seen = nullptr);
  /// The final reads are numbered from 0. Together they read all that clients can see: each key, or
  /// what a user's type answers.
  [[nodiscard]] std::size_t final_reads() const;
  /// Replaces `words` by the final read `number`, or by several together. Returns the next number.
  std::size_t draw_final_read(std::size_t number, std::vector<std::string>& words,
                              const AnyMachine* seen = nullptr) const;
  [[nodiscard]] bool uses_registers() const { return commands_ >= CommandMix::registers; }
  /// `client` has got the reply to `operation`.
  void answered(u32 client, const History& history, const Operation& operation);

 private:
  std::size_t string_key(Prng& prng) const { return prng.below(string_keys_); }
  std::size_t counter_key(Prng& prng) const;
  std::size_t any_key(Prng& prng) const { return prng.below(keys_.size()); }
  std::string fresh_value(u32 client, std::size_t key, Prng& values);
  void draw_any(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_usual(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words);
  std::string any_value(u32 client, std::size_t key, Prng& prng, bool may_be_long);
  static std::string any_number(Prng& prng);
  // workload_keyspace.cpp
  void draw_keyspace(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_single(u32 client, Prng& prng, std::vector<std::string>& words);

  const AnyType* type_ = nullptr;
  CommandMix commands_ = CommandMix::all;
  std::vector<u64> edges_;  // the sizes at which a node takes another path
  WorkloadOptions options_;
  std::vector<std::string> keys_;         // for strings, then for counters, then odd ones
  std::size_t string_keys_ = 0;           // how many hold strings
  std::size_t counter_keys_ = 0;          // how many hold counters
  std::vector<std::string> last_values_;  // by key: the last value of any command, for IFEQ
  u64 written_ = 0;
  std::map<u32, std::vector<std::string>> watched_;  // by client: the words of its preconditions
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(type_, commands_, edges_), options_, keys_, string_keys_,
                counter_keys_, last_values_, written_, watched_);
};

}  // namespace snowflk::sim
