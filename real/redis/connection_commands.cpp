#include "real/redis/connection_commands.hpp"

#include <algorithm>
#include <array>

#include "core/base/assert.hpp"
#include "core/kv/command_docs.hpp"
#include "core/kv/service.hpp"
#include "core/machine/reply.hpp"
#include "core/raft/quorum.hpp"
#include "core/typed/description.hpp"
#include "core/wire/resp_reply.hpp"
#include "real/os/text.hpp"
#include "real/redis/subscriptions.hpp"
#include "real/redis/transactions.hpp"

namespace snowflk::real {
namespace {

using kv::equals_ignore_case;
using wire::Protocol;

constexpr std::string_view kWrongPass =
    "WRONGPASS invalid username-password pair or user is disabled.";
constexpr std::string_view kHelloNeedsAuth =
    "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH "
    "<user> <pass> option can be used to authenticate the client and select the RESP protocol "
    "version at the same time";

/// `credentials` is "[user] password". Returns false if the login failed or its check is still
/// pending.
bool log_in(Call& call, std::span<const Bytes> credentials) {
  SharedUser user =
      login_user_name(credentials) == kDefaultUser ? call.server.users.anonymous() : nullptr;
  if (!user && !call.server.config.users_file.empty()) {
    if (!call.login_result) {
      call.login_arguments = credentials;
      return false;
    }
    user = *call.login_result;
  }
  if (!user) {
    reply_with_error(call, kWrongPass);
    return false;
  }
  call.session.user = std::move(user);
  return true;
}

/// Proxies use PING as a health check, so it fails on a node that rejects all commands.
void ping(Call& call) {
  if (call.args.size() > 2) return reply_with_error(call, kv::wrong_arity("ping").text);
  const NodeStatus& node = call.server.node;
  if (!node.refusing_reason.empty()) {
    return reply_with_error(call, "MISCONF " + node.refusing_reason);
  }
  if (node.removed) return reply_with_error(call, machine::kRemovedText);
  if (!node.running || !node.admitted) {
    return reply_with_error(call, "CLUSTERDOWN this node does not count: see INFO raft");
  }
  if (call.session.is_resp2_subscriber()) {
    return reply_with_strings(call, {"pong", call.args.size() == 2 ? as_text(call.args[1]) : ""});
  }
  if (call.args.size() == 1) return wire::append_simple(call.out, "PONG");
  wire::append_bulk(call.out, call.args[1]);
}

void auth(Call& call) {
  if (call.args.size() > 3) return reply_with_error(call, kv::syntax_error().text);
  if (call.args.size() == 2 && call.server.users.anonymous()) {
    return reply_with_error(call,
                            "ERR AUTH <password> called without any password configured for the "
                            "default user. Are you sure your configuration is correct?");
  }
  if (log_in(call, call.args.subspan(1))) reply_ok(call);
}

void select(Call& call) {
  const auto database = parse_integer_argument(call.args[1]);
  if (!database) return reply_with_error(call, "ERR value is not an integer or out of range");
  if (*database != 0) return reply_with_error(call, "ERR DB index is out of range");
  reply_ok(call);
}

void reset(Call& call) {
  Session& session = call.session;
  session.protocol = Protocol::resp2;
  if (session.replies != ReplyMode::skip_this) session.replies = ReplyMode::on;
  session.user = call.server.users.anonymous();
  session.name.clear();
  session.transaction = {};
  session.channels.clear();
  session.patterns.clear();
  wire::append_simple(call.out, "RESET");
}

void reply_to_hello(Call& call) {
  const Protocol protocol = call.session.protocol;
  const bool is_leader = call.server.node.role == raft::Role::leader;
  auto& out = call.out;
  wire::append_map(out, 7, protocol);
  wire::append_bulk(out, "server");
  wire::append_bulk(out, "redis");  // Clients check this name. INFO has snowflk_version.
  wire::append_bulk(out, "version");
  wire::append_bulk(out, kRedisVersion);
  wire::append_bulk(out, "proto");
  wire::append_integer(out, static_cast<i64>(protocol));
  wire::append_bulk(out, "id");
  wire::append_integer(out, static_cast<i64>(call.session.id));
  wire::append_bulk(out, "mode");
  wire::append_bulk(out, "standalone");
  wire::append_bulk(out, "role");
  wire::append_bulk(out, is_leader ? "master" : "replica");
  wire::append_bulk(out, "modules");
  wire::append_array(out, 0);
}

/// HELLO [protover [AUTH user password] [SETNAME name]]. Changes nothing if any part is wrong.
void hello(Call& call) {
  Protocol protocol = call.session.protocol;
  if (call.args.size() > 1) {
    const auto version = parse_integer_argument(call.args[1]);
    if (!version) {
      return reply_with_error(call, "ERR Protocol version is not an integer or out of range");
    }
    if (*version != 2 && *version != 3) {
      return reply_with_error(call, "NOPROTO unsupported protocol version");
    }
    protocol = *version == 2 ? Protocol::resp2 : Protocol::resp3;
  }
  std::optional<std::string> name;
  std::span<const Bytes> login_arguments;
  for (std::size_t i = 2; i < call.args.size();) {
    const std::size_t args_left = call.args.size() - i - 1;
    if (equals_ignore_case(call.args[i], "auth") && args_left >= 2) {
      login_arguments = call.args.subspan(i + 1, 2);
      i += 3;
    } else if (equals_ignore_case(call.args[i], "setname") && args_left >= 1) {
      name = as_text(call.args[i + 1]);
      i += 2;
    } else {
      return reply_with_error(
          call, "ERR Syntax error in HELLO option '" + std::string{as_text(call.args[i])} + "'");
    }
  }
  if (name && !is_visible_ascii(*name)) return reply_with_error(call, kBadClientNameText);
  if (!login_arguments.empty() && !log_in(call, login_arguments)) return;
  if (!call.session.user) return reply_with_error(call, kHelloNeedsAuth);
  call.session.protocol = protocol;
  if (name) call.session.name = *name;
  reply_to_hello(call);
}

void execute_time(Call& call) {
  const i64 ms = call.server.now.wall.value;
  reply_with_strings(call, {std::to_string(ms / 1000), std::to_string(ms % 1000 * 1000)});
}

/// ROLE, in Redis's reply format.
void role(Call& call) {
  const NodeStatus& node = call.server.node;
  const auto is_other_member = [&](const Member& candidate) {
    return candidate.id != call.server.config.options.self;
  };
  const auto offset = static_cast<i64>(node.applied_index.value);
  auto& out = call.out;
  if (node.role == raft::Role::leader) {
    wire::append_array(out, 3);
    wire::append_bulk(out, "master");
    wire::append_integer(out, offset);
    wire::append_array(
        out, static_cast<std::size_t>(std::ranges::count_if(node.members, is_other_member)));
    for (const auto& member : node.members) {
      if (!is_other_member(member)) continue;
      const Address address = client_address_of(call.server, member.id);
      reply_with_strings(call,
                         {address.host, std::to_string(address.port), std::to_string(offset)});
    }
    return;
  }
  const bool has_leader = !node.leader.nobody();
  const Address leader = client_address_of(call.server, node.leader);
  wire::append_array(out, 5);
  wire::append_bulk(out, "slave");
  wire::append_bulk(out, leader.host);
  wire::append_integer(out, leader.port);
  wire::append_bulk(out, has_leader ? "connected" : "connect");
  wire::append_integer(out, offset);
}

void cluster(Call& call) {
  reply_with_error(call, "ERR This instance has cluster support disabled");
}
void command(Call& call) {
  kv::write_command_introspection(call.server.config.service().commands(), call.args,
                                  call.session.protocol, call.out);
}
void echo(Call& call) { wire::append_bulk(call.out, call.args[1]); }
void quit(Call& call) {
  reply_ok(call);
  call.close_after_reply = true;
}

void flush_functions(Call& call) {
  if (kv::equals_ignore_case(call.args[1], "flush")) return reply_ok(call);
  reply_with_error(call, kv::unknown_command(call.args).text);
}

/// WAIT. An acknowledged write is already on a majority. Only the leader tracks further replicas,
/// so only the leader blocks. This handler is polled until it replies.
void wait_for_replicas(Call& call) {
  const auto required_replicas = parse_integer_argument(call.args[1]);
  const auto timeout_ms = parse_integer_argument(call.args[2]);
  if (!required_replicas) return reply_with_error(call, kv::kNotAnIntegerText);
  if (!timeout_ms) return reply_with_error(call, "ERR timeout is not an integer or out of range");
  if (*timeout_ms < 0) return reply_with_error(call, "ERR timeout is negative");
  const NodeStatus& node = call.server.node;
  const Instant now = call.server.now.monotonic;
  const AwaitedReplicas pending_wait = std::exchange(call.session.awaited_replicas, {})
                                           .value_or(AwaitedReplicas{node.commit_index, now});
  std::vector<LogIndex> matches(node.followers.size());
  std::ranges::transform(node.followers, matches.begin(), &FollowerStatus::match);
  const auto count = static_cast<i64>(
      kv::count_followers_with_entry(pending_wait.index, raft::majority(node.voters), matches));
  const bool timed_out =
      *timeout_ms != 0 && (now - pending_wait.since).value / 1'000'000 >= *timeout_ms;
  if (count >= *required_replicas || timed_out || node.role != raft::Role::leader) {
    return wire::append_integer(call.out, count);
  }
  call.session.awaited_replicas = pending_wait;
}

void execute_bgrewriteaof(Call& call) {
  const NodeStatus& node = call.server.node;
  if (!node.running) {
    return reply_with_error(call,
                            "ERR this node cannot merge while it is " + std::string{node.phase});
  }
  if (node.version < machine::kFullStateMinVersion) {
    return reply_with_error(call, "ERR nodes merge only after all members are upgraded");
  }
  call.merge_requested = true;
  wire::append_simple(call.out, "Background append only file rewriting started");
}

/// RAFT.STATUS [NEWCOMER]: the replicated type, followed by the reports from `cluster_reports`.
void execute_raft_status(Call& call) {
  const bool reserve_node_id =
      call.args.size() == 2 && equals_ignore_case(call.args[1], "newcomer");
  if (call.args.size() > 1 && !reserve_node_id) {
    return reply_with_error(call, kv::syntax_error().text);
  }
  if (call.server.node.loading) return reply_with_error(call, machine::kLoadingText);
  const std::vector<StatusReport> reports = call.server.source.cluster_reports(reserve_node_id);
  wire::append_array(call.out, 1 + reports.size());
  const AnyType* const type = call.server.config.service().type();
  wire::append_bulk(call.out,
                    type != nullptr ? typed::describe(*type, call.server.node.type_version) : "");
  for (const StatusReport& report : reports) wire::append_bulk(call.out, report.lines());
}

constexpr std::size_t kLocalCommandArgsMax = 1024;
constexpr std::size_t kLocalCommandBytesMax = 64 << 10;

/// Limits the size of commands where each argument can cost a search, a long reply or retained
/// memory.
bool is_too_long(const kv::CommandSpec& spec, std::span<const Bytes> args) {
  constexpr auto kSizeLimitedCommands =
      std::to_array<std::string_view>({"client", "command", "config", "hello", "info"});
  if (std::ranges::count(kSizeLimitedCommands, spec.name) == 0) return false;
  if (spec.name == "command" && args.size() > 1 && equals_ignore_case(args[1], "getkeys")) {
    return false;
  }
  std::size_t bytes = 0;
  for (const Bytes word : args) bytes += word.size();
  return args.size() > kLocalCommandArgsMax || bytes > kLocalCommandBytesMax;
}

struct Handler {
  std::string_view name;
  void (*execute)(Call&);
};
constexpr std::array kHandlers{
    Handler{"asking", reply_ok},
    Handler{"auth", auth},
    Handler{"bgrewriteaof", execute_bgrewriteaof},
    Handler{"client", execute_client},
    Handler{"cluster", cluster},
    Handler{"command", command},
    Handler{"config", execute_config},
    Handler{"discard", execute_discard},
    Handler{"echo", echo},
    Handler{"exec", execute_exec},
    Handler{"function", flush_functions},
    Handler{"hello", hello},
    Handler{"info", execute_info},
    Handler{"multi", execute_multi},
    Handler{"ping", ping},
    Handler{"psubscribe", execute_subscribe},
    Handler{"punsubscribe", execute_unsubscribe},
    Handler{"quit", quit},
    Handler{"raft.status", execute_raft_status},
    Handler{"readonly", reply_ok},
    Handler{"readwrite", reply_ok},
    Handler{"reset", reset},
    Handler{"role", role},
    Handler{"select", select},
    Handler{"sentinel", execute_sentinel},
    Handler{"subscribe", execute_subscribe},
    Handler{"time", execute_time},
    Handler{"unsubscribe", execute_unsubscribe},
    Handler{"unwatch", execute_unwatch},
    Handler{"wait", wait_for_replicas},
    Handler{"watch", execute_watch},
};

}  // namespace

void execute(const kv::CommandSpec& spec, Call& call) {
  const auto handler = std::ranges::find(kHandlers, spec.name, &Handler::name);
  // A test checks that every connection command in the command table has a handler.
  SNOWFLK_ASSERT(handler != kHandlers.end());
  if (is_too_long(spec, call.args)) {
    return reply_with_error(call, "ERR this command accepts at most " +
                                      std::to_string(kLocalCommandArgsMax) + " arguments and " +
                                      std::to_string(kLocalCommandBytesMax) + " bytes");
  }
  handler->execute(call);
}

Address client_address_of(const ServerView& server, NodeId id) {
  if (id == server.config.options.self) return server.config.listen_clients;
  const auto member = std::ranges::find(server.node.members, id, &Member::id);
  if (member == server.node.members.end()) return {};
  if (member->clients.is_set()) return member->clients;
  return {.host = member->address.host, .port = 0};
}

void reply_ok(Call& call) { wire::append_simple(call.out, "OK"); }

void reply_with_error(Call& call, std::string_view text) {
  call.server.counters.errors += 1;
  wire::append_error(call.out, text);
}

void reply_wrong_arity(Call& call, std::string_view subcommand) {
  reply_with_error(call,
                   kv::wrong_arity(lower_case(call.args[0]) + "|" + std::string{subcommand}).text);
}

void reply_with_lines(Call& call, std::span<const std::string_view> lines) {
  wire::append_array(call.out, lines.size());
  for (const auto line : lines) wire::append_simple(call.out, line);
}

void reply_with_strings(Call& call, std::initializer_list<std::string_view> strings) {
  wire::append_array(call.out, strings.size());
  for (const std::string_view text : strings) wire::append_bulk(call.out, text);
}

void reply_with_fields(Call& call, const ReplyFields& fields) {
  wire::append_map(call.out, fields.size(), call.session.protocol);
  for (const auto& [name, value] : fields) {
    wire::append_bulk(call.out, name);
    wire::append_bulk(call.out, value);
  }
}

std::optional<i64> parse_integer_argument(Bytes bytes) { return parse_int<i64>(as_text(bytes)); }

std::string lower_case(Bytes bytes) {
  std::string text{as_text(bytes)};
  for (char& letter : text) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  return text;
}

}  // namespace snowflk::real
