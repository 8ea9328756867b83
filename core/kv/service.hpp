// A `Service` pairs a replicated state machine with its Redis commands. It is either the key-value
// store of this folder or a user-defined type (core/typed).
//
// A key-value request is looked up (command_table.hpp), parsed and encoded (command.hpp) once, on
// the node that receives it. The same bytes are then forwarded, logged and applied (key_value.cpp).
// The effect of a command depends only on the log: expiry uses entry timestamps, INCRBYFLOAT uses
// integer arithmetic, and size limits do not depend on which values are cached.
#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "core/kv/command_table.hpp"
#include "core/machine/machine.hpp"

namespace snowflk {
class AnyType;
namespace typed {
struct RunningCommand;
}
}  // namespace snowflk

namespace snowflk::kv {

class Service : public machine::Type {
 public:
  /// A display name, such as "the key-value store" or "Counter".
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual const CommandTable& commands() const = 0;
  /// Encodes the client request `args` (command name, then arguments) and appends it to `out`. On
  /// error `out` is unchanged. REQUIRES: `args` is not empty, and the size of `out` is a multiple
  /// of 8.
  std::expected<void, CommandError> encode(std::span<const Bytes> args,
                                           std::vector<std::byte>& out) const;
  /// The schema of the type's commands as text (core/typed/description.hpp), for every type version
  /// that the program supports. Empty for the key-value store.
  [[nodiscard]] virtual std::string description() const { return {}; }
  /// The user-defined state machine type (core/typed), or null for the key-value store.
  [[nodiscard]] virtual const AnyType* type() const { return nullptr; }
  /// The service as it was before the newest version of its user-defined state machine was added.
  /// Null if the state machine has only one version.
  [[nodiscard]] virtual const Service* older() const { return nullptr; }
  /// Tracks which command of a user-defined type is executing, for diagnostics. May be null.
  [[nodiscard]] virtual typed::RunningCommand* running() const { return nullptr; }

 private:
  /// Implements encode() for state machine commands, as opposed to those of
  /// machine/node_command.hpp.
  virtual std::expected<void, CommandError> encode_machine_command(
      std::span<const Bytes> args, std::vector<std::byte>& out) const = 0;
  std::expected<void, CommandError> encode_session_call(std::span<const Bytes> args,
                                                        std::vector<std::byte>& out) const;
};

const Service& key_value_type();

/// Strips a SNOWFLK.CALL wrapper and returns the inner command. Other requests are returned as is.
std::span<const Bytes> without_session(std::span<const Bytes> args);

/// Downcasts the type found in node or simulator options. Every `machine::Type` is a `Service`.
inline const Service& service_of(const machine::Type* type) {
  return *static_cast<const Service*>(type);
}

}  // namespace snowflk::kv
