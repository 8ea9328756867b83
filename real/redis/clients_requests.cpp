// Parses the requests of a client, and answers them or passes them to the core.
#include <utility>

#include "core/kv/service.hpp"
#include "core/machine/reply.hpp"
#include "real/os/clock.hpp"
#include "real/redis/clients.hpp"
#include "real/redis/connection_commands.hpp"
#include "real/redis/member_addresses.hpp"
#include "real/redis/subscriptions.hpp"
#include "real/redis/transactions.hpp"

namespace snowflk::real {
namespace {

constexpr u32 kRequestsPerClockCheck = 16;
constexpr std::size_t kSmallRequestBytes = 1024;
constexpr Duration kPollInterval = milliseconds(5);
/// After a request with more arguments than this, the parser's memory is freed.
constexpr std::size_t kParserRetainedArgsMax = 1024;

/// Detects HTTP, to block cross-protocol scripting: a web page can make a browser send a request
/// here, whose body would otherwise be executed as commands.
bool looks_like_http(Bytes word) {
  return kv::equals_ignore_case(word, "post") || kv::equals_ignore_case(word, "host:");
}

/// Looks up the command. A read wrapped in a session call counts as a read, because the core does
/// not order it with writes.
auto spec_of(const kv::CommandTable& commands, std::span<const Bytes> args) {
  auto spec = commands.check(args);
  if (!spec || ((*spec)->flags & kv::kNodeCommand) == 0) return spec;
  const kv::CommandSpec* inner = commands.find(kv::without_session(args)[0]);
  if (inner != nullptr && (inner->flags & kv::kReadOnly) != 0) spec = inner;
  return spec;
}

bool should_send_reply(Session& session) {
  if (session.replies == ReplyMode::skip_next) {
    session.replies = ReplyMode::on;
    return false;
  }
  return session.replies == ReplyMode::on;
}

}  // namespace

/// Whether the next request of `client` must wait for earlier requests or for memory.
bool Clients::must_block_request(Client& client, const kv::CommandSpec& spec,
                                 std::span<const Bytes> args) {
  const bool is_read = client.in_flight_kind == RequestKind::read;
  if (client.in_flight > 0 && !kv::can_pipeline(client.session.last_command, is_read, spec)) {
    return true;
  }
  if ((spec.flags & kv::kHandledByServer) != 0 && spec.name != "exec") return false;
  return has_memory_pressure() && block_if_over_fair_share(client, spec, args);
}

void Clients::process_requests(Client& client, node::Now now) {
  client.is_throttled = false;
  while (!client.is_draining && client.close_reason.empty() && !client.awaits_login) {
    client.is_throttled = !has_capacity(client);
    if (client.is_throttled) return;
    if (!client.blocked && !next_request(client)) return;
    const auto args = client.parser.args(client.stream.input.unread());
    if (looks_like_http(args[0])) {
      client.end("the client speaks HTTP: possible cross-protocol scripting from a web page");
      return;
    }
    handle_request(client, args, now);
    if (client.blocked) return;
    client.memory_needed_bytes = 0;
    client.last_progress = now.monotonic;
    counters_.commands += 1;
    // Small requests cost little more than reading the clock, so check the time only occasionally.
    const bool skip_clock_check = client.in_flight % kRequestsPerClockCheck != 0 &&
                                  client.parser.consumed() < kSmallRequestBytes;
    if (!client.is_draining) client.stream.input.consume(client.parser.consumed());
    if (args.size() > kParserRetainedArgsMax) client.parser = wire::RequestParser{};
    client.is_throttled =
        !skip_clock_check && !client.stream.input.empty() && monotonic_now() >= time_slice_end_;
    if (client.is_throttled) return;
  }
}

/// Answers or submits the request, or sets `client.blocked` if it must wait.
void Clients::handle_request(Client& client, std::span<const Bytes> args, node::Now now) {
  client.blocked = false;
  const auto spec = spec_of(config_.service().commands(), args);
  if (reject_if_unauthorized(client, spec.value_or(nullptr), args)) return;
  if (!spec && kv::equals_ignore_case(args[0], "exec") && config_.service().type() == nullptr) {
    return fail(client, abort_transaction(client.session, spec.error().text));
  }
  if (!spec) return fail(client, spec.error().text);
  if (client.session.transaction.should_queue(**spec)) {
    return queue_in_transaction(client, **spec, args);
  }
  if (const auto error = subscriber_mode_error(client.session, **spec)) return fail(client, *error);
  client.blocked = must_block_request(client, **spec, args);
  if (!client.blocked) execute_next(client, **spec, args, now);
}

/// Parses the next request. Returns false if it is incomplete or malformed.
bool Clients::next_request(Client& client) {
  using Status = wire::RequestParser::Status;
  auto& input = client.stream.input;
  switch (client.parser.parse(input.unread(), {.authenticated = client.session.user != nullptr})) {
    case Status::request: return true;
    case Status::fault:
      fail(client, client.parser.fault());
      client.is_draining = true;
      return false;
    case Status::need_more: break;
  }
  input.consume(client.parser.consumed());
  if (input.size() >= config_.limits.query_bytes_max) {
    fail(client, "ERR Protocol error: the request is larger than query_buffer_max");
    client.is_draining = true;
  }
  return false;
}

void Clients::execute_next(Client& client, const kv::CommandSpec& spec, std::span<const Bytes> args,
                           node::Now now) {
  client.session.last_command = spec.name;
  if ((spec.flags & kv::kHandledByServer) != 0) return execute_locally(client, spec, args, now);
  const bool is_read = (spec.flags & kv::kReadOnly) != 0;
  encode_and_submit(client, is_read ? RequestKind::read : RequestKind::write, args, now.monotonic);
}

void Clients::execute_locally(Client& client, const kv::CommandSpec& spec,
                              std::span<const Bytes> args, node::Now now) {
  const NodeStatus status = status_source_.status();
  const ServerView view{.config = config_,
                        .users = secrets_.users,
                        .sentinel = sentinel_,
                        .node = status,
                        .source = status_source_,
                        .sessions = sessions_,
                        .counters = counters_,
                        .now = now,
                        .started = started_at_,
                        .run_id = run_id_};
  resp_.clear();
  ReplyMode& replies = client.session.replies;
  if (replies == ReplyMode::skip_next) replies = ReplyMode::skip_this;
  Call call{.args = args,
            .session = client.session,
            .server = view,
            .out = resp_,
            .killed_sessions = {},
            .login_result = std::exchange(client.login_result, {})};
  // Like Redis, reject most commands while loading. Scripts use PING to wait for readiness.
  if (status.loading && (spec.flags & kv::kAllowedWhileLoading) == 0) {
    reply_with_error(call, machine::kLoadingText);
  } else {
    execute(spec, call);
  }
  if (!call.login_arguments.empty()) {
    const std::string& address = client.session.address;
    logins_.submit_login(client.session.id, address.substr(0, address.rfind(':')),
                         login_user_name(call.login_arguments),
                         as_text(call.login_arguments.back()));
    client.blocked = true;
    client.awaits_login = true;
    return;
  }
  if (client.session.awaited_replicas) {
    client.blocked = true;
    client.is_draining = client.input_ended;
    wait_command_clients_.insert(client.session.id);
    wait_command_poll_at_ = std::min(wait_command_poll_at_, now.monotonic + kPollInterval);
    return;
  }
  update_auth_state(client, now.monotonic);
  // The mode that CLIENT REPLY sets applies to its own reply as well.
  const bool suppress_reply = replies != ReplyMode::on;
  if (replies == ReplyMode::skip_this) replies = ReplyMode::on;
  if (!call.core_command.empty()) {
    const RequestKind kind = call.is_read_only ? RequestKind::read : RequestKind::write;
    return submit(client, kind, call.core_command, suppress_reply, now.monotonic);
  }
  client.enqueue_local_reply(resp_, suppress_reply);
  client.is_draining = client.is_draining || call.close_after_reply;
  if (call.merge_requested) input_sink_.step(node::Compact{});
  for (const u64 id : call.killed_sessions) {
    Client& other = clients_.find(id)->second;  // Each session has a client.
    other.end("closed by another client's CLIENT KILL");
    schedule(other);
  }
}

void Clients::encode_and_submit(Client& client, RequestKind kind, std::span<const Bytes> args,
                                Instant now) {
  command_.clear();
  const auto encoded = config_.service().encode(args, command_);
  if (!encoded) return fail(client, encoded.error().text);
  if (const auto error = validate_member_addresses(command_)) return fail(client, *error);
  submit(client, kind, command_, !should_send_reply(client.session), now);
}

void Clients::submit(Client& client, RequestKind kind, Bytes command, bool suppress_reply,
                     Instant now) {
  if (kind == RequestKind::write) counters_.writes += 1;
  if (config_.close_without_leader) client.session.close_if_leaderless = true;
  if (client.in_flight == 0) client.longest_value_bytes = 0;
  const ReplySizePrediction predicted =
      maybe_predict_reply_size(client.session.last_command, command);
  const RequestMemory request_memory{
      .request_bytes = request_bytes(command, client.longest_value_bytes),
      .reply_bytes = std::max(client.expected_reply_bytes(kind), predicted.reply_bytes),
      .predicted_bytes = predicted.reply_bytes};
  client.in_flight += 1;
  client.in_flight_kind = kind;
  const auto request =
      client.enqueue_request(suppress_reply, request_memory, predicted.last_reply_size, now);
  const u64 reserved = request_memory.request_bytes + request_memory.reply_bytes;
  total_memory_.reserved += reserved;
  client.accounted_memory.reserved += reserved;
  total_memory_.predicted += request_memory.predicted_bytes;
  client.accounted_memory.predicted += request_memory.predicted_bytes;
  const bool more_requests_follow = client.stream.input.size() > client.parser.consumed() ||
                                    client.session.id != clients_being_served_.back();
  input_sink_.step(node::ClientRequest{.client = node::ClientId{client.session.id},
                                       .request = request,
                                       .command = command,
                                       .more_requests_follow = more_requests_follow});
}

void Clients::queue_in_transaction(Client& client, const kv::CommandSpec& spec,
                                   std::span<const Bytes> args) {
  client.session.last_command = spec.name;
  const auto queued = client.session.transaction.queue(args);
  if (!queued) return fail(client, queued.error().text);
  resp_.clear();
  wire::append_simple(resp_, "QUEUED");
  client.enqueue_local_reply(resp_, !should_send_reply(client.session));
}

void Clients::fail(Client& client, std::string_view error) {
  if (client.session.transaction.is_open) client.session.transaction.has_error = true;
  counters_.errors += 1;
  resp_.clear();
  wire::append_error(resp_, error);
  client.enqueue_local_reply(resp_, !should_send_reply(client.session));
}

}  // namespace snowflk::real
