// What a node replicates, and the commands that its clients can call.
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
struct Running;
}
}  // namespace snowflk

namespace snowflk::kv {

class Service : public machine::Type {
 public:
  /// For people: "the key-value store", "Counter".
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual const CommandTable& commands() const = 0;
  /// Encodes the command that a client calls, and appends it to `out`. `args`: its name and its
  /// arguments. After an error `out` is unchanged. REQUIRES: args is not empty, the size of `out`
  /// is a multiple of 8.
  std::expected<void, CommandError> encode(std::span<const Bytes> args,
                                           std::vector<std::byte>& out) const;
  /// The type with its commands and their fields, a line each (core/typed/description.hpp), in
  /// all versions of the program. Empty for the key-value store.
  [[nodiscard]] virtual std::string description() const { return {}; }
  /// A user's type (core/typed); null: this is the key-value store.
  [[nodiscard]] virtual const AnyType* type() const { return nullptr; }
  /// The same program before the newest version of its type; null: it has no earlier one.
  [[nodiscard]] virtual const Service* older() const { return nullptr; }
  /// Where the commands of a user's type are noted while they run; null: nowhere.
  [[nodiscard]] virtual typed::Running* running() const { return nullptr; }

 private:
  /// The same for all commands but those of machine/node_command.hpp.
  virtual std::expected<void, CommandError> encode_own(std::span<const Bytes> args,
                                                       std::vector<std::byte>& out) const = 0;
  std::expected<void, CommandError> encode_call(std::span<const Bytes> args,
                                                std::vector<std::byte>& out) const;
};

const Service& key_value_type();

/// The words of the command that SNOWFLK.CALL wraps; `args` itself for any other command.
std::span<const Bytes> without_session(std::span<const Bytes> args);

/// The service of the type that a node's or a world's options name. Every machine::Type is a
/// Service.
inline const Service& service_of(const machine::Type* type) {
  return *static_cast<const Service*>(type);
}

}  // namespace snowflk::kv
