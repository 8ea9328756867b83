// What a command or a library call tests. Everything in sim/host and tools/cli that depends on the
// kind of node asks this class.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk {
struct AnyProtocol;
}

namespace snowflk::sim {
enum class Mode : u8;
struct Scope;
struct Violation;
}  // namespace snowflk::sim

namespace snowflk::tools {

/// How much of snowflk's own implementation a feature needs. Each level includes those before it.
enum class Needs : u8 { any_raft, our_raft, store };

/// The default is snowflk's own key-value store. The pointers are borrowed.
struct Target {
  const kv::Service* service = &kv::key_value_type();  // the replicated state machine
  const AnyProtocol* protocol = nullptr;      // a user's Raft or store, in place of our nodes
  std::vector<std::string> node_arguments{};  // --node and its options; empty: no external program

  /// Null for the key-value store.
  [[nodiscard]] const AnyType* user_type() const { return service->type(); }
  [[nodiscard]] std::string_view name() const;
  [[nodiscard]] bool provides(Needs needs) const;
  /// Whether the simulator can see the nodes' roles, terms and logs.
  [[nodiscard]] bool exposes_raft_state() const;
  /// The states that the nodes promise to report. Null if such nodes report none.
  [[nodiscard]] const std::vector<std::string>* declared_states() const;
  /// The mode in which random worlds run if `requested` is asked for.
  [[nodiscard]] sim::Mode swarm_mode(sim::Mode requested) const;
  /// Why --nodes, --stage or --waive do not apply. Empty if they do.
  [[nodiscard]] std::string scope_error(const sim::Scope& scope, bool has_protocol_nodes) const;
  /// The lines that follow a violation's message: its details, and the rule in the Raft paper.
  [[nodiscard]] std::string notes_on(const sim::Violation& violation) const;
};

/// The body of a command.
using Action = std::function<Exit(const Target&)>;

/// Whether `scope` excludes some cluster sizes.
bool limits_size(const sim::Scope& scope);

}  // namespace snowflk::tools
