// The table of Redis commands, and the error replies for invalid requests.
//
// The table includes connection commands (PING, HELLO, INFO ...) so that COMMAND lists them. The
// server executes those itself; data commands map to state machine ops. A program that replicates a
// user-defined type builds its own table, with the same connection commands (core/typed).
#pragma once

#include <array>
#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "core/kv/op.hpp"

namespace snowflk::kv {

/// The text of an error reply, with its code: "ERR ...". One line.
struct CommandError {
  std::string text;
};

// Bits of `CommandSpec::flags`.
inline constexpr u16 kWrite = 1;            // changes the data: goes through the log
inline constexpr u16 kReadOnly = 2;         // reads the data: goes through ReadIndex
inline constexpr u16 kHandledByServer = 4;  // handled by the server, outside the core
inline constexpr u16 kDenyOom = 8;          // refused when memory is short
inline constexpr u16 kFastCommand = 16;
inline constexpr u16 kAllowedWithoutLeader = 32;  // answered while there is no leader
inline constexpr u16 kAllowedWhileLoading = 64;   // answered while the node starts
inline constexpr u16 kAdmin = 128;
inline constexpr u16 kNoAuth = 256;        // answered before the client has logged in
inline constexpr u16 kNodeCommand = 512;   // handled by the node (machine/node_command.hpp)
inline constexpr u16 kOverridable = 1024;  // a user-defined state machine may redefine it

struct ParsedCommand;
/// Parses the arguments after the command name into `parsed_command`.
using ArgParser = std::expected<void, CommandError> (*)(std::span<const Bytes> words,
                                                        ParsedCommand& parsed_command);

struct CommandSpec {
  std::string_view name;      // lower case
  std::string_view synopsis;  // argument syntax (synopsis.hpp)
  u16 flags = 0;              // command flag bits; kWrite or kReadOnly is derived from the op
  std::string_view group;     // command group in the Redis documentation, such as "string"
  std::string_view since;     // the Redis version that introduced the command
  std::string_view summary;   // one sentence, for COMMAND DOCS

  // Set only for state machine commands.
  Op op{};
  u16 op_flags = 0;
  ArgParser read = nullptr;  // argument parser; null selects `parse_default_args`

  // Set only for commands that Redis has deprecated.
  std::string_view deprecated_since = {};
  std::string_view replaced_by = {};

  // Derived from the synopsis and the op.
  i32 arity = 0;      // argument count including the name; -n means at least n
  i32 first_key = 0;  // position of the first key argument; 0 if there are no keys
  i32 last_key = 0;   // a negative position counts from the end
  i32 key_step = 0;

  u32 number = 0;  // for a user-defined state machine: the index in its command list
};

/// All commands that clients of a program can call. Borrows its rows.
class CommandTable {
 public:
  /// REQUIRES: sorted by name, in lower case.
  constexpr explicit CommandTable(std::span<const CommandSpec> rows) : rows_(rows) {
    for (auto position = static_cast<u32>(rows.size()); position > 0; --position) {
      first_index_by_initial_[static_cast<u8>(rows[position - 1].name.front())] = position - 1;
    }
  }

  [[nodiscard]] std::span<const CommandSpec> rows() const { return rows_; }
  /// Looks up `name` case-insensitively. Returns null if it is unknown.
  [[nodiscard]] const CommandSpec* find(Bytes name) const;
  /// Looks up the command `args[0]` and checks its arity. REQUIRES: `args` is not empty.
  [[nodiscard]] std::expected<const CommandSpec*, CommandError> check(
      std::span<const Bytes> args) const;

 private:
  std::span<const CommandSpec> rows_;
  std::array<u32, 256> first_index_by_initial_{};  // index into `rows_` for each initial letter
};

/// The commands of the key-value store.
const CommandTable& command_table();

/// "ERR wrong number of arguments for 'get' command".
CommandError wrong_arity(std::string_view name);
/// "ERR unknown subcommand 'X'. Try CLIENT HELP." `command` is shown in upper case.
CommandError unknown_subcommand(std::string_view command, Bytes subcommand);
CommandError unknown_command(std::span<const Bytes> args);
CommandError unsupported_option(Bytes option);
CommandError syntax_error();
inline constexpr std::string_view kInvalidCursorText = "ERR invalid cursor";
inline constexpr std::string_view kNotAnIntegerText = "ERR value is not an integer or out of range";

/// Case-insensitive comparison. REQUIRES: `lower_word` is in lower case.
bool equals_ignore_case(Bytes word, std::string_view lower_word);

}  // namespace snowflk::kv
