// Generates client commands over a small key set, to create contention. Most values are unique, so
// a read identifies the write that it observed. For a user-defined state machine, commands come
// from its own command list.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/kv/service.hpp"
#include "sim/base/options.hpp"
#include "sim/engine/clients/workload.hpp"

namespace snowflk::sim {

enum class CommandMix : u8 {
  all,
  get_and_set,  // mostly SET
  set,
  registers,  // as many GETs as SETs; a node may redirect the client
  registers_with_cas,
  integer_registers  // like registers_with_cas, with integers as keys and values
};

class CommandWorkload final : public Workload {
 public:
  explicit CommandWorkload(const WorkloadOptions& options,
                           const kv::Service& service = kv::key_value_type(),
                           CommandMix commands = CommandMix::all, const NodeSettings& node = {},
                           u64 seed = 0);
  [[nodiscard]] std::unique_ptr<Workload> clone() const override {
    return std::make_unique<CommandWorkload>(*this);
  }
  void walk(state::Visitor& visitor) const override;

  /// Three quarters of the keys hold strings ("k0", "k1" …), the rest counters ("n0" …); a few
  /// commands use the wrong kind.
  void draw(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words,
            const AnyMachine* user_state) override;
  /// They cover the keys, or the read commands of a user-defined state machine.
  [[nodiscard]] std::size_t final_reads() const override;
  std::size_t draw_final_read(std::size_t number, std::vector<std::string>& words,
                              const AnyMachine* user_state) const override;
  /// Records the reply to a WATCH, for use in the client's next transaction.
  void answered(u32 client, const History& history, const Operation& operation) override;
  std::expected<void, std::string> encode(std::span<const std::string_view> words,
                                          std::vector<std::byte>& request) const override;
  [[nodiscard]] bool is_read(std::string_view name) const override {
    return (service_->commands().find(as_bytes(name))->flags & kv::kReadOnly) != 0;
  }
  [[nodiscard]] bool follows_redirects() const override { return uses_registers(); }

 private:
  [[nodiscard]] bool uses_registers() const { return commands_ >= CommandMix::registers; }
  std::size_t string_key(Prng& prng) const { return prng.below(string_keys_); }
  std::size_t counter_key(Prng& prng) const;
  std::size_t random_key(Prng& prng) const { return prng.below(keys_.size()); }
  /// A value to write: unique, unless `distinct_values` or `empty_ppm` is set.
  std::string next_value(u32 client, std::size_t key, Prng& values);
  std::string repeated_value(Prng& values) const;
  void draw_register_write(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words);
  void draw_from_command_table(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_basic_command(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words);
  std::string random_value(u32 client, std::size_t key, Prng& prng, bool may_be_long);
  static std::string random_number(Prng& prng);
  // Defined in workload_keyspace.cpp.
  void draw_keyspace_request(u32 client, Prng& prng, std::vector<std::string>& words);
  void draw_single_keyspace_command(u32 client, Prng& prng, std::vector<std::string>& words);

  const kv::Service* service_;
  const AnyType* type_;  // a user-defined state machine, or null for the key-value store
  CommandMix commands_ = CommandMix::all;
  std::vector<u64> size_thresholds_;  // size thresholds at which a node changes code path
  u64 first_odd_text_ = 0;            // where this world's choice of unusual keys and values begins
  WorkloadOptions options_;
  std::vector<std::string> keys_;         // string keys, then counters, then edge-case keys
  std::size_t string_keys_ = 0;           // number of keys that hold strings
  std::size_t counter_keys_ = 0;          // number of keys that hold counters
  std::vector<std::string> last_values_;  // by key: the last value generated, used for IFEQ
  u64 values_generated_ = 0;
  std::map<u32, std::vector<std::string>> watch_conditions_;  // by client: WATCH preconditions
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(service_, type_, commands_, size_thresholds_, first_odd_text_),
                options_, keys_, string_keys_, counter_keys_, last_values_, values_generated_,
                watch_conditions_);
};

/// For System::make_workload.
template <CommandMix kMix>
std::unique_ptr<Workload> make_command_workload(const WorldOptions& world) {
  return std::make_unique<CommandWorkload>(world.workload, kv::service_of(world.type), kMix,
                                           world.node, world.seed);
}

}  // namespace snowflk::sim
