// The system under test: the built-in store, a user's state machine, a user's C++ Raft or store, or
// an external program (--node).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "sim/base/system.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::host {

/// How much of snowflk's own implementation a feature needs. Each level includes those before it.
enum class RequiredTarget : u8 { any_raft, built_in_raft, store };

struct Target;

/// Naming and help text for each kind of target. Simulation behaviour is in its sim::System.
struct TargetKind {
  RequiredTarget level;
  std::string_view (*name)(const Target&);
  std::string (*id_suffix)(const Target&);  // see program_id()
  std::string_view description;             // the first line of --help; {} is the target's name
  std::string_view mode_help{};             // replaces the help of --mode
  std::string_view scenario_name{};         // used by the testing API; empty: use name()
};
extern const TargetKind kBuiltInStoreTarget, kUserStateMachineTarget, kUserClassTarget,
    kUserProgramTarget;

/// The default is snowflk's own key-value store. The pointers are borrowed.
struct Target {
  const TargetKind* kind = &kBuiltInStoreTarget;
  const kv::Service* service = &kv::key_value_type();  // the replicated state machine
  const AnyProtocol* user_code = nullptr;     // a user's Raft or store, in place of our nodes
  std::vector<std::string> node_arguments{};  // the options that select it, such as --node

  /// The user-defined state machine, or null for the built-in key-value store.
  [[nodiscard]] const AnyType* user_type() const { return service->type(); }
  [[nodiscard]] std::string_view name() const { return kind->name(*this); }
  [[nodiscard]] bool provides(RequiredTarget required_level) const {
    return required_level <= kind->level;
  }
  /// The sim::System that runs this target in the default mode.
  [[nodiscard]] const sim::System& system() const { return sim::system_of(user_code); }
  /// Returns an error message if the target does not support `feature`, else an empty string.
  [[nodiscard]] std::string error_if_unsupported(sim::WhiteBoxFeature feature) const {
    return system().nodes->white_box_feature_error(feature, user_code);
  }
  /// The mode for random worlds: `requested`, unless the target supports only one mode.
  [[nodiscard]] sim::Mode swarm_mode(sim::Mode requested) const {
    return system().traits.fixed_mode.value_or(requested);
  }
};

/// The body of a command.
using Action = std::function<Exit(const Target&)>;

/// Hashes the contents. A file that cannot be read gets a random number.
u32 hash_of_file(const std::string& path);

/// build_id(), followed by the name and a hash of the user's code, if there is any:
/// "0.2.0+1a2b3c4d5e6f.MyRaft.9f3c01d2". Editing the code therefore invalidates saved results.
std::string program_id(const Target& target);

}  // namespace snowflk::host
