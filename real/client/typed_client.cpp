// The client for user-defined replicated types (snowflk/client.hpp).
#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "core/machine/error_codes.hpp"
#include "core/typed/description.hpp"
#include "real/client/replies.hpp"
#include "real/client/resp_client.hpp"
#include "real/os/clock.hpp"
#include "real/os/text.hpp"
#include "snowflk/client.hpp"

namespace snowflk {
namespace {

using Kind = wire::RespValue::Kind;
using machine::ErrorKind;
using real::is_session_lost_error;

constexpr Duration kNextNodeDelay = milliseconds(50);  // delay before trying the next node

/// Error messages of older servers, which do not reserve their error prefixes. A user-defined type
/// can use the same prefixes there, so the whole text is compared. These texts are released and
/// must not change.
constexpr auto kErrorsOfOlderServers = std::to_array<std::string_view>({
    "ABORTED another command was committed in its place",
    "BUSY snowflk proposal queue full",
    "CLUSTERDOWN No Raft leader",
    "CLUSTERDOWN this node does not count: see INFO raft",
    "CLUSTERDOWN this node is too old for its cluster: upgrade it",
    "LOADING snowflk is loading the dataset in memory",
    "MISCONF snowflk disk error: writes disabled",
    "MISCONF snowflk disk is full: delete keys, or make room",
    "TIMEOUT no quorum for read",
    "TIMEOUT outcome unknown",
});

real::Address address_of(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  const u16 port = real::parse_int<u16>(text.substr(colon + 1)).value_or(0);
  if (colon == text.npos || colon == 0 || port == 0) {
    throw std::invalid_argument{"'" + text + "' is not an address: expected HOST:PORT"};
  }
  const bool has_brackets = text.front() == '[' && text[colon - 1] == ']';
  return {.host = has_brackets ? text.substr(1, colon - 2) : text.substr(0, colon), .port = port};
}

real::ClientAccess access_from_credentials(const Credentials& credentials) {
  real::ClientAccess access{.user = credentials.user, .password = credentials.password};
  const auto loaded = access.use_tls(
      credentials.tls,
      {.cert = credentials.tls_cert, .key = credentials.tls_key, .ca = credentials.tls_ca});
  if (!loaded) throw std::invalid_argument{loaded.error().text};
  return access;
}

/// Extracts the server's type description (core/typed/description.hpp) from INFO. Returns the
/// newest version that `client_type` also has, or else the oldest.
std::string parse_server_type(const std::string& info, const AnyType& client_type) {
  std::vector<std::string> versions(1);
  for (std::size_t at = 0; at < info.size();) {
    const std::size_t end = std::min(info.find("\r\n", at), info.size());
    const std::string_view line = std::string_view{info}.substr(at, end - at);
    if (line.starts_with("later_type:")) versions.emplace_back();
    for (const std::string_view key :
         {"type:", "type_command:", "later_type:", "later_type_command:"}) {
      if (line.starts_with(key)) versions.back().append(line.substr(key.size())).append("\n");
    }
    at = end + 2;
  }
  while (versions.size() > 1 && typed::is_unsupported_version(&client_type, versions.back())) {
    versions.pop_back();
  }
  return versions.back();
}

/// Round-robin over all addresses of all nodes. Host names are resolved again on every pass.
class EndpointRotation {
 public:
  explicit EndpointRotation(const std::vector<std::string>& addresses) {
    for (const std::string& text : addresses) addresses_.push_back(address_of(text));
    if (addresses.empty()) throw std::invalid_argument{"a client needs at least one node address"};
  }

  real::Result<real::Endpoint> current() {
    if (endpoints_.empty()) {
      auto found = real::Endpoint::find(addresses_[address_index_]);
      if (!found) return std::unexpected{found.error()};
      endpoints_ = std::move(*found);
    }
    return endpoints_[endpoint_index_];
  }
  void advance() {
    if (++endpoint_index_ < endpoints_.size()) return;
    endpoints_.clear();
    endpoint_index_ = 0;
    address_index_ = (address_index_ + 1) % addresses_.size();
  }
  /// Whether there is no other node to ask.
  [[nodiscard]] bool is_single_endpoint() const {
    return addresses_.size() == 1 && endpoints_.size() == 1;
  }

 private:
  std::vector<real::Address> addresses_;
  std::size_t address_index_ = 0;
  std::vector<real::Endpoint> endpoints_;  // the current address's IPs; empty until resolved
  std::size_t endpoint_index_ = 0;
};

/// The deadline of one call, and the timeout for each attempt within it.
class CallDeadline {
 public:
  explicit CallDeadline(Duration timeout) : deadline_(real::monotonic_now() + timeout) {}

  [[nodiscard]] Duration remaining() const { return deadline_ - real::monotonic_now(); }
  [[nodiscard]] Duration attempt_timeout() const {
    return std::min(attempt_timeout_, remaining() / 2);
  }
  /// Doubles the per-attempt timeout if this attempt timed out, in case all nodes are slow.
  void finish_attempt(Instant started_at) {
    if (real::monotonic_now() - started_at >= attempt_timeout_) {
      attempt_timeout_ = attempt_timeout_ * 2;
    }
  }

 private:
  Instant deadline_;
  Duration attempt_timeout_ = milliseconds(500);
};

using ReplyResult = real::Result<wire::RespValue>;

/// Converts an error reply into a failure.
ReplyResult error_to_failure(ReplyResult answer) {
  if (answer && answer->is_error()) return real::fail(answer->text);
  return answer;
}

using Request = std::span<const std::string_view>;

/// Within a session, the cluster deduplicates retries, so a write executes at most once.
struct ClientSession {
  std::string id{};  // empty if no session is open
  u64 sequence = 1;  // sequence number of the current call
  [[nodiscard]] bool is_open() const { return !id.empty(); }
};

/// Whether `error` means that the node or its cluster does not support SNOWFLK.CALL.
bool is_call_unsupported(std::string_view error) {
  return error.starts_with("ERR unknown command 'SNOWFLK.CALL'") ||
         error.starts_with("ERR not all members know this command");
}

}  // namespace

struct AnyClient::State {
  const AnyType& type;
  EndpointRotation nodes;
  Duration timeout;
  real::ClientAccess access;
  std::optional<real::RespClient> connection;
  bool reserves_error_prefixes = false;  // the node never lets commands use its error prefixes
  ClientSession session{};

  /// The timeout for a request that can be retried on another node.
  [[nodiscard]] Duration retry_timeout(const CallDeadline& deadline) const {
    return nodes.is_single_endpoint() ? deadline.remaining() : deadline.attempt_timeout();
  }

  /// Connects to the current node, and checks that it replicates the same type as this client.
  ReplyResult connect(const CallDeadline& deadline) {
    const auto endpoint = nodes.current();
    if (!endpoint) return std::unexpected{endpoint.error()};
    auto new_connection = real::RespClient::dial(*endpoint, retry_timeout(deadline), access);
    ReplyResult info =
        new_connection
            ? error_to_failure(new_connection->call({"INFO", "server"}, retry_timeout(deadline)))
            : std::unexpected{new_connection.error()};
    if (!info &&
        (info.error().text.starts_with("WRONGPASS") || real::is_access_denied(info.error().text))) {
      throw CommandError{endpoint->text() + ": " + info.error().text};
    }
    if (!info && info.error().permanent) info.error().text.insert(0, endpoint->text() + ": ");
    if (!info) return info;
    const auto mismatch = typed::type_mismatch(&type, parse_server_type(info->text, type),
                                               typed::SchemaExtensionPolicy::refused);
    if (mismatch) throw CommandError{endpoint->text() + ": " + *mismatch};
    reserves_error_prefixes = info->text.contains("\nerror_codes:reserved\r");
    connection = std::move(*new_connection);
    return info;
  }

  /// Classifies `error`: the command failed, was not executed, or has an unknown outcome.
  ErrorKind classify_error(const std::string& error, const CallDeadline& deadline) {
    const ErrorKind prefix_kind = machine::error_kind_from_text(error);
    if (reserves_error_prefixes) return prefix_kind;
    if (std::ranges::find(kErrorsOfOlderServers, error) != kErrorsOfOlderServers.end()) {
      return prefix_kind;
    }
    // A node with corrupt data appends a reason to this prefix, and reports the same reason in
    // INFO.
    constexpr std::string_view kCorruptionPrefix = "MISCONF ";
    if (!error.starts_with(kCorruptionPrefix)) return ErrorKind::command;
    const auto info = error_to_failure(connection->call({"INFO", "raft"}, deadline.remaining()));
    if (!info) return ErrorKind::unknown;
    const std::string line =
        "\nraft_refusing_reason:" + error.substr(kCorruptionPrefix.size()) + "\r";
    return info->text.contains(line) ? ErrorKind::refused : ErrorKind::command;
  }

  ReplyResult read(Request request, const CallDeadline& deadline) {
    if (!connection) {
      if (auto info = connect(deadline); !info) return info;
    }
    ReplyResult reply = connection->call(request, retry_timeout(deadline));
    if (reply && reply->is_error() && classify_error(reply->text, deadline) == ErrorKind::command) {
      throw CommandError{reply->text};
    }
    return error_to_failure(std::move(reply));
  }

  /// Opens a session if there is none, or else sends PING. This checks that the node is alive
  /// before it gets a write: since the last call it may have been paused or have closed the
  /// connection.
  ReplyResult prepare_write(const CallDeadline& deadline) {
    if (!connection) {
      if (auto info = connect(deadline); !info || session.is_open()) return info;
    }
    if (session.is_open()) {
      return error_to_failure(connection->call({"PING"}, retry_timeout(deadline)));
    }
    ReplyResult open_session_reply =
        connection->call({"SNOWFLK.SESSION", "OPEN"}, retry_timeout(deadline));
    if (open_session_reply && open_session_reply->kind == Kind::integer) {
      session = {.id = std::to_string(open_session_reply->integer)};
    }
    if (!open_session_reply || !open_session_reply->is_error()) return open_session_reply;
    return real::sessions_unavailable(open_session_reply->text)
               ? open_session_reply
               : error_to_failure(std::move(open_session_reply));
  }

  ReplyResult write_without_session(Request request, const CallDeadline& deadline) {
    ReplyResult reply = connection->call(request, deadline.remaining());
    if (reply && !reply->is_error()) return reply;
    const std::string why = reply ? reply->text : reply.error().text;
    const ErrorKind kind = reply ? classify_error(why, deadline) : ErrorKind::unknown;
    if (kind == ErrorKind::command) throw CommandError{why};
    if (kind == ErrorKind::refused) return real::fail(why);
    try_next_endpoint();
    throw OutcomeUnknown{std::string{request.front()} + ": " + why};
  }

  /// `indeterminate_error` holds the error of an earlier attempt whose outcome is unknown, or is
  /// empty.
  ReplyResult write_in_session(Request request, const CallDeadline& deadline,
                               std::string& indeterminate_error) {
    const std::string sequence = std::to_string(session.sequence);
    std::vector<std::string_view> call{"SNOWFLK.CALL", session.id, sequence};
    call.insert(call.end(), request.begin(), request.end());
    ReplyResult reply = connection->call(call, retry_timeout(deadline));
    if (reply && !reply->is_error()) return reply;
    const std::string why = reply ? reply->text : reply.error().text;
    // No node can append a call this large to its log, so earlier attempts had no effect either.
    if (why == "ERR command is too large for a session") {
      return write_without_session(request, deadline);
    }
    const ErrorKind kind = reply ? machine::error_kind_from_text(why) : ErrorKind::unknown;
    if (kind == ErrorKind::unknown) indeterminate_error = why;
    // The permission may have been revoked after an earlier attempt was executed.
    if (!indeterminate_error.empty() && real::is_access_denied(why)) return real::fail(why);
    if (reply && is_session_lost_error(why)) {
      session = {};
      if (!indeterminate_error.empty()) {
        throw OutcomeUnknown{std::string{request.front()} + ": " + why};
      }
    } else if (kind == ErrorKind::command && !is_call_unsupported(why)) {
      throw CommandError{why};
    }
    return real::fail(why);
  }

  ReplyResult write(Request request, const CallDeadline& deadline,
                    std::string& indeterminate_error) {
    try {
      if (auto ready = prepare_write(deadline); !ready) return ready;
    } catch (const CommandError& connect_failure) {
      if (indeterminate_error.empty()) throw;
      return real::fail(connect_failure.what());
    }
    return session.is_open() ? write_in_session(request, deadline, indeterminate_error)
                             : write_without_session(request, deadline);
  }

  /// Tries the nodes in turn until one replies. Throws on a timeout or a non-retryable error.
  wire::RespValue call_with_retries(const CommandShape& shape, Request request) {
    CallDeadline deadline{timeout};
    std::string why = "no node could be reached";
    std::string indeterminate_error;
    while (deadline.remaining() > Duration{0}) {
      const Instant started_at = real::monotonic_now();
      ReplyResult reply =
          shape.reads ? read(request, deadline) : write(request, deadline, indeterminate_error);
      if (reply) return std::move(*reply);
      if (connection || reply.error().permanent) why = reply.error().text;
      if (is_session_lost_error(reply.error().text)) continue;
      deadline.finish_attempt(started_at);
      try_next_endpoint();
      real::sleep_for(kNextNodeDelay);
    }
    if (!indeterminate_error.empty()) throw OutcomeUnknown{shape.name + ": " + indeterminate_error};
    if (is_call_unsupported(why)) session = {};
    throw Unavailable{shape.name + ": " + why};
  }

  /// Best effort: a session that cannot be closed expires later.
  void close_session() {
    if (!connection || !session.is_open()) return;
    std::ignore = connection->call({"SNOWFLK.SESSION", "CLOSE", session.id}, kNextNodeDelay);
  }

  void try_next_endpoint() {
    connection.reset();
    nodes.advance();
  }
};

AnyClient::AnyClient(const AnyType& type, const std::vector<std::string>& addresses,
                     std::chrono::milliseconds patience, const Credentials& credentials)
    : state_(new State{.type = type,
                       .nodes = EndpointRotation{addresses},
                       .timeout = milliseconds(patience.count()),
                       .access = access_from_credentials(credentials),
                       .connection = {}}) {}
AnyClient::~AnyClient() {
  if (state_) state_->close_session();
}
AnyClient::AnyClient(AnyClient&&) noexcept = default;
AnyClient& AnyClient::operator=(AnyClient&&) noexcept = default;

Received AnyClient::call(std::size_t command, const std::vector<std::string>& words) {
  const CommandShape& shape = state_->type.commands()[command];
  std::vector<std::string_view> request{shape.name};
  request.insert(request.end(), words.begin(), words.end());
  // Every write gets a new sequence number, whatever the outcome of the previous one.
  if (!shape.reads) state_->session.sequence += 1;
  return real::to_received_reply(state_->call_with_retries(shape, request));
}

}  // namespace snowflk
