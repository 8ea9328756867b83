// The client for user-defined replicated types (snowflk/client.hpp).
#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "core/machine/error_codes.hpp"
#include "core/typed/description.hpp"
#include "real/client/answers.hpp"
#include "real/client/resp_client.hpp"
#include "real/os/clock.hpp"
#include "real/os/text.hpp"
#include "snowflk/client.hpp"

namespace snowflk {
namespace {

using Kind = wire::RespValue::Kind;
using machine::ErrorKind;
using real::ends_session;

constexpr Duration kPause = milliseconds(50);  // delay before trying the next node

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
    throw std::invalid_argument{"'" + text + "' is not an address: HOST:PORT is expected"};
  }
  const bool has_brackets = text.front() == '[' && text[colon - 1] == ']';
  return {.host = has_brackets ? text.substr(1, colon - 2) : text.substr(0, colon), .port = port};
}

real::Access access_with(const Credentials& given) {
  real::Access access{.user = given.user, .password = given.password};
  const auto loaded =
      access.use_tls(given.tls, {.cert = given.tls_cert, .key = given.tls_key, .ca = given.tls_ca});
  if (!loaded) throw std::invalid_argument{loaded.error().text};
  return access;
}

/// Extracts the server's type description (core/typed/description.hpp) from INFO. Returns the
/// newest version that `own` also has, or else the oldest.
std::string type_in(const std::string& info, const AnyType& own) {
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
  while (versions.size() > 1 && typed::is_other_version(&own, versions.back())) versions.pop_back();
  return versions.back();
}

/// Round-robin over all addresses of all nodes. Host names are resolved again on every pass.
class NodeRound {
 public:
  explicit NodeRound(const std::vector<std::string>& addresses) {
    for (const std::string& text : addresses) addresses_.push_back(address_of(text));
    if (addresses.empty()) throw std::invalid_argument{"a client needs an address"};
  }

  real::Result<real::Endpoint> current() {
    if (endpoints_.empty()) {
      auto found = real::Endpoint::find(addresses_[address_]);
      if (!found) return std::unexpected{found.error()};
      endpoints_ = std::move(*found);
    }
    return endpoints_[endpoint_];
  }
  void advance() {
    if (++endpoint_ < endpoints_.size()) return;
    endpoints_.clear();
    endpoint_ = 0;
    address_ = (address_ + 1) % addresses_.size();
  }
  /// Whether there is no other node to ask.
  [[nodiscard]] bool has_one() const { return addresses_.size() == 1 && endpoints_.size() == 1; }

 private:
  std::vector<real::Address> addresses_;
  std::size_t address_ = 0;
  std::vector<real::Endpoint> endpoints_;  // of the current address; empty until it is resolved
  std::size_t endpoint_ = 0;
};

/// The deadline of one call, and the timeout for each attempt within it.
class CallTime {
 public:
  explicit CallTime(Duration timeout) : end_(real::monotonic_now() + timeout) {}

  [[nodiscard]] Duration left() const { return end_ - real::monotonic_now(); }
  [[nodiscard]] Duration turn() const { return std::min(turn_, left() / 2); }
  /// Doubles the per-attempt timeout if this attempt timed out, in case all nodes are slow.
  void end_turn(Instant begun) {
    if (real::monotonic_now() - begun >= turn_) turn_ = turn_ * 2;
  }

 private:
  Instant end_;
  Duration turn_ = milliseconds(500);
};

using NodeAnswer = real::Result<wire::RespValue>;

/// Converts an error reply into a failure.
NodeAnswer without_error(NodeAnswer answer) {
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
bool knows_no_calls(std::string_view error) {
  return error.starts_with("ERR unknown command 'SNOWFLK.CALL'") ||
         error.starts_with("ERR not all members know this command");
}

}  // namespace

struct AnyClient::State {
  const AnyType& type;
  NodeRound nodes;
  Duration timeout;
  real::Access access;
  std::optional<real::RespClient> connection;
  bool reserves_codes = false;  // the connected node reserves its error prefixes
  ClientSession session{};

  /// The timeout for a request that can be retried on another node.
  [[nodiscard]] Duration wait(const CallTime& time) const {
    return nodes.has_one() ? time.left() : time.turn();
  }

  /// Connects to the current node, and checks what it replicates.
  NodeAnswer connect(const CallTime& time) {
    const auto endpoint = nodes.current();
    if (!endpoint) return std::unexpected{endpoint.error()};
    auto made = real::RespClient::dial(*endpoint, wait(time), access);
    NodeAnswer info = made ? without_error(made->call({"INFO", "server"}, wait(time)))
                           : std::unexpected{made.error()};
    if (!info &&
        (info.error().text.starts_with("WRONGPASS") || real::is_denial(info.error().text))) {
      throw CommandError{endpoint->text() + ": " + info.error().text};
    }
    if (!info && info.error().lasting) info.error().text.insert(0, endpoint->text() + ": ");
    if (!info) return info;
    const auto other =
        typed::program_difference(&type, type_in(info->text, type), typed::Growth::refused);
    if (other) throw CommandError{endpoint->text() + ": " + *other};
    reserves_codes = info->text.contains("\nerror_codes:reserved\r");
    connection = std::move(*made);
    return info;
  }

  /// Classifies `error`: the command failed, was not executed, or has an unknown outcome.
  ErrorKind kind_of(const std::string& error, const CallTime& time) {
    const ErrorKind told = machine::kind_told_by(error);
    if (reserves_codes) return told;
    if (std::ranges::find(kErrorsOfOlderServers, error) != kErrorsOfOlderServers.end()) return told;
    // A node with corrupt data appends a reason to this prefix, and reports the same reason in
    // INFO.
    constexpr std::string_view kDamaged = "MISCONF ";
    if (!error.starts_with(kDamaged)) return ErrorKind::command;
    const auto info = without_error(connection->call({"INFO", "raft"}, time.left()));
    if (!info) return ErrorKind::unknown;
    const std::string line = "\nraft_refusing_reason:" + error.substr(kDamaged.size()) + "\r";
    return info->text.contains(line) ? ErrorKind::refused : ErrorKind::command;
  }

  NodeAnswer read(Request request, const CallTime& time) {
    if (!connection) {
      if (auto info = connect(time); !info) return info;
    }
    NodeAnswer reply = connection->call(request, wait(time));
    if (reply && reply->is_error() && kind_of(reply->text, time) == ErrorKind::command) {
      throw CommandError{reply->text};
    }
    return without_error(std::move(reply));
  }

  /// Opens a session if there is none, or else sends PING. This checks that the node is alive
  /// before it gets a write: since the last call it may have been paused or have closed the
  /// connection.
  NodeAnswer prepare_write(const CallTime& time) {
    if (!connection) {
      if (auto info = connect(time); !info || session.is_open()) return info;
    }
    if (session.is_open()) return without_error(connection->call({"PING"}, wait(time)));
    NodeAnswer opened = connection->call({"SNOWFLK.SESSION", "OPEN"}, wait(time));
    if (opened && opened->kind == Kind::integer) session = {.id = std::to_string(opened->integer)};
    if (!opened || !opened->is_error()) return opened;
    return real::has_no_sessions(opened->text) ? opened : without_error(std::move(opened));
  }

  NodeAnswer write_without_session(Request request, const CallTime& time) {
    NodeAnswer reply = connection->call(request, time.left());
    if (reply && !reply->is_error()) return reply;
    const std::string why = reply ? reply->text : reply.error().text;
    const ErrorKind kind = reply ? kind_of(why, time) : ErrorKind::unknown;
    if (kind == ErrorKind::command) throw CommandError{why};
    if (kind == ErrorKind::refused) return real::fail(why);
    leave();
    throw OutcomeUnknown{std::string{request.front()} + ": " + why};
  }

  /// `doubt` holds the error of an earlier attempt whose outcome is unknown, or is empty.
  NodeAnswer write_in_session(Request request, const CallTime& time, std::string& doubt) {
    const std::string sequence = std::to_string(session.sequence);
    std::vector<std::string_view> call{"SNOWFLK.CALL", session.id, sequence};
    call.insert(call.end(), request.begin(), request.end());
    NodeAnswer reply = connection->call(call, wait(time));
    if (reply && !reply->is_error()) return reply;
    const std::string why = reply ? reply->text : reply.error().text;
    // No node can append a call this large to its log, so earlier attempts had no effect either.
    if (why == "ERR command is too large for a session") {
      return write_without_session(request, time);
    }
    const ErrorKind kind = reply ? machine::kind_told_by(why) : ErrorKind::unknown;
    if (kind == ErrorKind::unknown) doubt = why;
    // The permission may have been revoked after an earlier attempt was executed.
    if (!doubt.empty() && real::is_denial(why)) return real::fail(why);
    if (reply && ends_session(why)) {
      session = {};
      if (!doubt.empty()) throw OutcomeUnknown{std::string{request.front()} + ": " + why};
    } else if (kind == ErrorKind::command && !knows_no_calls(why)) {
      throw CommandError{why};
    }
    return real::fail(why);
  }

  NodeAnswer write(Request request, const CallTime& time, std::string& doubt) {
    try {
      if (auto ready = prepare_write(time); !ready) return ready;
    } catch (const CommandError& other_type) {
      if (doubt.empty()) throw;
      return real::fail(other_type.what());
    }
    return session.is_open() ? write_in_session(request, time, doubt)
                             : write_without_session(request, time);
  }

  /// Tries the nodes in turn until one replies. Throws on a timeout or a non-retryable error.
  wire::RespValue ask(const CommandShape& shape, Request request) {
    CallTime time{timeout};
    std::string why = "no node could be reached";
    std::string doubt;
    while (time.left() > Duration{0}) {
      const Instant begun = real::monotonic_now();
      NodeAnswer reply = shape.reads ? read(request, time) : write(request, time, doubt);
      if (reply) return std::move(*reply);
      if (connection || reply.error().lasting) why = reply.error().text;
      if (ends_session(reply.error().text)) continue;
      time.end_turn(begun);
      leave();
      real::sleep_for(kPause);
    }
    if (!doubt.empty()) throw OutcomeUnknown{shape.name + ": " + doubt};
    if (knows_no_calls(why)) session = {};
    throw Unavailable{shape.name + ": " + why};
  }

  /// If this fails, the session expires later.
  void close_session() {
    if (!connection || !session.is_open()) return;
    std::ignore = connection->call({"SNOWFLK.SESSION", "CLOSE", session.id}, kPause);
  }

  void leave() {
    connection.reset();
    nodes.advance();
  }
};

AnyClient::AnyClient(const AnyType& type, const std::vector<std::string>& addresses,
                     std::chrono::milliseconds patience, const Credentials& credentials)
    : state_(new State{.type = type,
                       .nodes = NodeRound{addresses},
                       .timeout = milliseconds(patience.count()),
                       .access = access_with(credentials),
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
  return real::received(state_->ask(shape, request));
}

}  // namespace snowflk
