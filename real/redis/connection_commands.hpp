// Commands about the connection or the server rather than the data. They execute locally, without
// the core.
//
// There is a file for each family: connection_commands.cpp, client_command.cpp, config_command.cpp,
// info.cpp, sentinel_command.cpp, subscriptions.cpp, transactions.cpp. Their names and arities are
// in the core's table of commands, and were checked before a call comes here.
#pragma once

#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/kv/command_table.hpp"
#include "real/redis/server_view.hpp"

namespace snowflk::real {

/// The version of Redis whose protocol we speak. INFO also has our own version.
inline constexpr std::string_view kRedisVersion = "7.2.0";

inline constexpr std::string_view kBadClientNameText =
    "ERR Client names cannot contain spaces, newlines or special characters.";

/// The arguments, context and results of one command invocation.
struct Call {
  std::span<const Bytes> args;  // the command name, then its arguments
  Session& session;
  const ServerView& server;
  std::vector<std::byte>& out;       // the reply is appended here
  bool close_after_reply = false;    // close the connection after the reply
  bool merge_requested = false;      // ask the node to merge (compact) its data files
  std::vector<u64> killed_sessions;  // other sessions to close (CLIENT KILL)
  /// Set to "[user] password" to request an asynchronous password check. The command is then run
  /// again with the result.
  std::span<const Bytes> login_arguments{};
  std::optional<SharedUser> login_result{};  // result of the password check; null if it failed
  // if set, a command for the core, which will produce the reply
  std::vector<std::byte> core_command{};
  bool is_read_only = false;  // `core_command` is read-only
};

/// Returns the user name in "[user] password".
inline std::string_view login_user_name(std::span<const Bytes> login_arguments) {
  return login_arguments.size() == 2 ? as_text(login_arguments[0]) : kDefaultUser;
}

/// Executes a command that has the kHandledByServer flag.
void execute(const kv::CommandSpec& spec, Call& call);

// One handler per command family. REQUIRES: the command's arity was checked.
void execute_client(Call& call);
void execute_config(Call& call);
void execute_info(Call& call);
void execute_sentinel(Call& call);

/// The client address of member `id`. If only its peer address is known, returns that host with
/// port 0.
Address client_address_of(const ServerView& server, NodeId id);

// Shared reply helpers.
void reply_ok(Call& call);
void reply_with_error(Call& call, std::string_view text);
/// "ERR wrong number of arguments for 'client|id' command".
void reply_wrong_arity(Call& call, std::string_view subcommand);
void reply_with_lines(Call& call, std::span<const std::string_view> lines);
/// Replies with an array of bulk strings.
void reply_with_strings(Call& call, std::initializer_list<std::string_view> strings);
using ReplyFields = std::vector<std::pair<std::string, std::string>>;
void reply_with_fields(Call& call, const ReplyFields& fields);
/// Parses a decimal integer.
std::optional<i64> parse_integer_argument(Bytes bytes);
std::string lower_case(Bytes bytes);

}  // namespace snowflk::real
