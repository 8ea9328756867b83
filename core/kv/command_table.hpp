// The table of all commands that a client can call, one row each, and the errors about calls.
//
// It holds the commands of the connection, too (PING, HELLO, INFO ...), so that COMMAND lists them.
// The server carries those out; all others are ops of the machine. A program with another state
// machine has a table of its own, which shares the commands of the server (core/typed).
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

// What a command is: the bits of CommandSpec::flags.
inline constexpr u16 kWrite = 1;       // changes the data: goes through the log
inline constexpr u16 kReadOnly = 2;    // reads the data: goes through ReadIndex
inline constexpr u16 kConnection = 4;  // the server carries it out, on this connection
inline constexpr u16 kDenyOom = 8;     // refused when memory is short
inline constexpr u16 kFast = 16;
inline constexpr u16 kStale = 32;    // answered while there is no leader
inline constexpr u16 kLoading = 64;  // answered while the node starts
inline constexpr u16 kAdmin = 128;
inline constexpr u16 kNoAuth = 256;     // answered before the client has logged in
inline constexpr u16 kOfNode = 512;     // no machine carries it out (machine/node_command.hpp)
inline constexpr u16 kGivesWay = 1024;  // a user's type may have a command of this name instead

struct Draft;
/// Reads the words behind a command's name into `draft`.
using ReadWords = std::expected<void, CommandError> (*)(std::span<const Bytes> words, Draft& draft);

struct CommandSpec {
  std::string_view name;      // lower case
  std::string_view synopsis;  // the words behind it (synopsis.hpp)
  u16 flags = 0;              // of those above; kWrite or kReadOnly follows from the op
  std::string_view group;     // as in Redis' documentation
  std::string_view since;     // the version of Redis that had it first
  std::string_view summary;   // one sentence, for COMMAND DOCS

  // Of a command that the machine carries out.
  Op op{};
  u16 op_flags = 0;
  ReadWords read = nullptr;  // null: read_words (draft.hpp)

  // Of a command that Redis advises against: since which version, and what to use instead.
  std::string_view deprecated_since = {};
  std::string_view replaced_by = {};

  // These follow from the synopsis and from the op.
  i32 arity = 0;      // the number of words, with the name; -n: at least n
  i32 first_key = 0;  // its place among the words; 0: there is none
  i32 last_key = 0;   // negative: from the end
  i32 key_step = 0;

  u32 number = 0;  // of a command that a user's type has: its place there
};

/// All commands that clients of a program can call. Borrows its rows.
class CommandTable {
 public:
  /// REQUIRES: sorted by name, in lower case.
  constexpr explicit CommandTable(std::span<const CommandSpec> rows) : rows_(rows) {
    for (auto at = static_cast<u32>(rows.size()); at > 0; --at) {
      first_row_[static_cast<u8>(rows[at - 1].name.front())] = at - 1;
    }
  }

  [[nodiscard]] std::span<const CommandSpec> rows() const { return rows_; }
  /// The command called `name`, in any case; null if there is none.
  [[nodiscard]] const CommandSpec* find(Bytes name) const;
  /// Finds the command that a client calls, and checks the number of its words. REQUIRES: args is
  /// not empty.
  [[nodiscard]] std::expected<const CommandSpec*, CommandError> check(
      std::span<const Bytes> args) const;

 private:
  std::span<const CommandSpec> rows_;
  std::array<u32, 256> first_row_{};  // by the first letter of the name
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

/// Whether `word` is `lower_word`, in any case. REQUIRES: `lower_word` is in lower case.
bool is_word(Bytes word, std::string_view lower_word);

}  // namespace snowflk::kv
