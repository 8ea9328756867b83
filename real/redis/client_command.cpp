// CLIENT: reads and sets the properties of a connection, and lists or closes connections.
#include <algorithm>
#include <array>
#include <expected>

#include <fmt/format.h>

#include "core/wire/resp_reply.hpp"
#include "real/os/text.hpp"
#include "real/redis/connection_commands.hpp"

namespace snowflk::real {
namespace {

using kv::equals_ignore_case;

i64 whole_seconds(Duration span) { return span.value / 1'000'000'000; }

std::string_view user_name_of(const Session& session) {
  return session.user ? session.user->name : kDefaultUser;
}

std::string client_info_line(const Session& session, Instant now) {
  const kv::TransactionState& transaction = session.transaction;
  return fmt::format(
      "id={} addr={} laddr={} fd={} name={} age={} idle={} flags=N db=0 sub={} psub={} ssub=0 "
      "multi={} cmd={} user={} redir=-1 resp={} lib-name={} lib-ver={}\n",
      session.id, session.address, session.local_address, session.fd, session.name,
      whole_seconds(now - session.since), whole_seconds(now - session.last_active),
      session.channels.size(), session.patterns.size(),
      transaction.is_open ? std::to_string(transaction.commands) : "-1", session.last_command,
      user_name_of(session), static_cast<int>(session.protocol), session.library_name,
      session.library_version);
}

/// CLIENT LIST [TYPE type | ID id ...]
void list_clients(Call& call) {
  std::vector<u64> requested_ids;
  bool matches_nothing = false;
  if (call.args.size() > 2) {
    const bool filters_by_id = equals_ignore_case(call.args[2], "id") && call.args.size() > 3;
    const bool filters_by_type = equals_ignore_case(call.args[2], "type") && call.args.size() == 4;
    if (!filters_by_id && !filters_by_type) return reply_with_error(call, kv::syntax_error().text);
    for (const Bytes arg : call.args.subspan(3)) {
      if (filters_by_type) {
        matches_nothing = !equals_ignore_case(arg, "normal");
        continue;
      }
      const auto id = parse_integer_argument(arg);
      if (!id || *id < 1) return reply_with_error(call, "ERR Invalid client ID");
      requested_ids.push_back(static_cast<u64>(*id));
    }
  }
  std::string text;
  for (const auto& [id, session] : call.server.sessions) {
    if (matches_nothing ||
        (!requested_ids.empty() && std::ranges::find(requested_ids, id) == requested_ids.end())) {
      continue;
    }
    text += client_info_line(session, call.server.now.monotonic);
  }
  wire::append_bulk(call.out, text);
}

void set_name(Call& call) {
  if (!is_visible_ascii(as_text(call.args[2]))) return reply_with_error(call, kBadClientNameText);
  call.session.name = as_text(call.args[2]);
  reply_ok(call);
}

void set_info(Call& call) {
  const bool name = equals_ignore_case(call.args[2], "lib-name");
  if (!name && !equals_ignore_case(call.args[2], "lib-ver")) {
    return reply_with_error(call,
                            fmt::format("ERR Unrecognized option '{}'", as_text(call.args[2])));
  }
  if (!is_visible_ascii(as_text(call.args[3]))) {
    return reply_with_error(call, std::string{"ERR "} + (name ? "lib-name" : "lib-ver") +
                                      " cannot contain spaces, newlines or special characters.");
  }
  (name ? call.session.library_name : call.session.library_version) = as_text(call.args[3]);
  reply_ok(call);
}

/// NO-EVICT and NO-TOUCH are accepted, and have no effect.
void accept_on_off(Call& call) {
  if (equals_ignore_case(call.args[2], "on") || equals_ignore_case(call.args[2], "off")) {
    return reply_ok(call);
  }
  reply_with_error(call, kv::syntax_error().text);
}

/// CLIENT REPLY ON|OFF|SKIP. Only ON is acknowledged.
void set_reply_mode(Call& call) {
  if (equals_ignore_case(call.args[2], "on")) {
    call.session.replies = ReplyMode::on;
    return reply_ok(call);
  }
  if (equals_ignore_case(call.args[2], "off")) {
    call.session.replies = ReplyMode::off;
  } else if (equals_ignore_case(call.args[2], "skip")) {
    if (call.session.replies != ReplyMode::off) call.session.replies = ReplyMode::skip_next;
  } else {
    reply_with_error(call, kv::syntax_error().text);
  }
}

void refuse_caching(Call& call) {
  reply_with_error(call, "ERR client-side caching is not supported");
}

/// The server sends no invalidation messages, but some clients enable tracking on connect and give
/// up if that fails. ON OPTIN is safe to accept: it tracks keys only after CLIENT CACHING YES,
/// which we reject, so nothing is ever cached.
void set_tracking(Call& call) {
  if (call.args.size() < 3) return reply_wrong_arity(call, "tracking");
  const bool has_optin_argument =
      call.args.size() == 4 && equals_ignore_case(call.args[3], "optin");
  if (equals_ignore_case(call.args[2], "on") && !has_optin_argument) return refuse_caching(call);
  accept_on_off(call);
}

/// Whether the property `name` of `session` has the value `filter_value`. An error if there is no
/// such property, or it cannot have such a value.
std::expected<bool, std::string> matches_filter(const Session& session, Bytes name,
                                                Bytes filter_value) {
  if (equals_ignore_case(name, "addr")) return session.address == as_text(filter_value);
  if (equals_ignore_case(name, "laddr")) return session.local_address == as_text(filter_value);
  if (equals_ignore_case(name, "user")) return as_text(filter_value) == user_name_of(session);
  if (equals_ignore_case(name, "id")) {
    const auto id = parse_integer_argument(filter_value);
    if (!id || *id < 1) return std::unexpected{"ERR client-id should be greater than 0"};
    return session.id == static_cast<u64>(*id);
  }
  if (equals_ignore_case(name, "type")) return equals_ignore_case(filter_value, "normal");
  return std::unexpected{kv::syntax_error().text};
}

/// Whether `session` matches all `filters`, which are name and value pairs.
std::expected<bool, std::string> matches_all_filters(const Session& session,
                                                     std::span<const Bytes> filters) {
  bool matches_all = true;
  for (std::size_t i = 0; i < filters.size(); i += 2) {
    if (equals_ignore_case(filters[i], "skipme")) continue;
    const auto matched = matches_filter(session, filters[i], filters[i + 1]);
    if (!matched) return matched;
    matches_all = matches_all && *matched;
  }
  return matches_all;
}

/// The value of the last SKIPME option (default yes), or nullopt if one is invalid.
std::optional<bool> parse_skipme(std::span<const Bytes> filters) {
  bool skip_caller = true;
  for (std::size_t i = 0; i < filters.size(); i += 2) {
    if (!equals_ignore_case(filters[i], "skipme")) continue;
    skip_caller = equals_ignore_case(filters[i + 1], "yes");
    if (!skip_caller && !equals_ignore_case(filters[i + 1], "no")) return std::nullopt;
  }
  return skip_caller;
}

void kill_session(Call& call, u64 id) {
  if (id == call.session.id) {
    call.close_after_reply = true;
  } else {
    call.killed_sessions.push_back(id);
  }
}

/// KILL addr:port.
void kill_by_address(Call& call) {
  bool found = false;
  for (const auto& [id, session] : call.server.sessions) {
    if (session.address != as_text(call.args[2])) continue;
    found = true;
    kill_session(call, id);
  }
  if (!found) return reply_with_error(call, "ERR No such client");
  reply_ok(call);
}

/// KILL name value …: closes the connections that match all filters. The caller's own is skipped
/// unless SKIPME is no.
void kill_clients(Call& call) {
  if (call.args.size() < 3) return reply_wrong_arity(call, "kill");
  if (call.args.size() == 3) return kill_by_address(call);
  const auto filters = call.args.subspan(2);
  if (filters.size() % 2 != 0) return reply_with_error(call, kv::syntax_error().text);
  const auto skip_caller = parse_skipme(filters);
  if (!skip_caller) return reply_with_error(call, kv::syntax_error().text);
  std::vector<u64> found;
  for (const auto& [id, session] : call.server.sessions) {
    const auto is_match = matches_all_filters(session, filters);
    if (!is_match) return reply_with_error(call, is_match.error());
    const bool is_skipped = *skip_caller && id == call.session.id;
    if (*is_match && !is_skipped) found.push_back(id);
  }
  for (const u64 id : found) kill_session(call, id);
  wire::append_integer(call.out, static_cast<i64>(found.size()));
}

void reply_with_client_id(Call& call) {
  wire::append_integer(call.out, static_cast<i64>(call.session.id));
}

void reply_with_client_info(Call& call) {
  wire::append_bulk(call.out, client_info_line(call.session, call.server.now.monotonic));
}

void reply_with_client_name(Call& call) {
  if (call.session.name.empty()) return wire::append_null(call.out, call.session.protocol);
  wire::append_bulk(call.out, call.session.name);
}

constexpr std::array<std::string_view, 16> kClientHelp{
    "CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
    "GETNAME",
    "    Return the name of the current connection.",
    "ID | INFO",
    "    Return the ID, or all properties, of the current connection.",
    "KILL <ip:port> | (ID|ADDR|LADDR|USER|TYPE) <value> ... [SKIPME (YES|NO)]",
    "    Close the matching connections.",
    "LIST [TYPE normal | ID <id> ...]",
    "    Return information about client connections.",
    "REPLY (ON|OFF|SKIP)",
    "    Control the replies sent to the current connection.",
    "SETNAME <name> | SETINFO (LIB-NAME|LIB-VER) <value>",
    "    Name the current connection.",
    "TRACKING (ON OPTIN|OFF)",
    "    Accepted for client compatibility. Nothing is tracked.",
    "NO-EVICT (ON|OFF) | NO-TOUCH (ON|OFF)"};

struct Subcommand {
  std::string_view name;
  std::size_t arity;  // arity, including CLIENT; 0 means any
  void (*execute)(Call&);
};
constexpr std::array kSubcommands{
    Subcommand{"caching", 3, refuse_caching},
    Subcommand{"getname", 2, reply_with_client_name},
    Subcommand{"help", 2, [](Call& call) { reply_with_lines(call, kClientHelp); }},
    Subcommand{"id", 2, reply_with_client_id},
    Subcommand{"info", 2, reply_with_client_info},
    Subcommand{"kill", 0, kill_clients},
    Subcommand{"list", 0, list_clients},
    Subcommand{"no-evict", 3, accept_on_off},
    Subcommand{"no-touch", 3, accept_on_off},
    Subcommand{"reply", 3, set_reply_mode},
    Subcommand{"setinfo", 4, set_info},
    Subcommand{"setname", 3, set_name},
    Subcommand{"tracking", 0, set_tracking},
};

}  // namespace

void execute_client(Call& call) {
  const std::string name = lower_case(call.args[1]);
  const auto subcommand = std::ranges::find(kSubcommands, name, &Subcommand::name);
  if (subcommand == kSubcommands.end()) {
    return reply_with_error(call, kv::unknown_subcommand("client", call.args[1]).text);
  }
  if (subcommand->arity != 0 && call.args.size() != subcommand->arity) {
    return reply_wrong_arity(call, subcommand->name);
  }
  subcommand->execute(call);
}

}  // namespace snowflk::real
