// Runs a cluster member inside your process.
//
//   snowflk::Node<Counter> node{{.cluster_id = 1, .node_id = 1, .peers = {{1, "10.0.0.1:7101"}},
//                                .data_dir = "data", .bootstrap = is_first_start}};
//   std::int64_t total = node.submit(Add{5}).get();
//
// Thread safety: the node runs on its own thread, and all callbacks run on a second one. Its
// methods may be called from any thread and from callbacks, but not from the type's apply() or
// read(). See docs/build-on/NODE.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "snowflk/client.hpp"

namespace snowflk {

/// The fields up to `listen_clients` are server settings (docs/run/SERVER.md). They override
/// `settings`, which overrides `file`. Zero or empty means unset.
struct NodeConfig {
  std::uint64_t cluster_id = 0;
  std::uint32_t node_id = 0;
  std::map<std::uint32_t, std::string> peers{};  // initial members: {{1, "10.0.0.1:7101"}, ...}
  std::string data_dir{};
  std::string join{};            // to join an existing cluster: a member's client address
  std::string listen_peers{};    // defaults to this node's address in `peers`
  std::string listen_clients{};  // if unset, the node accepts no client connections

  std::map<std::string, std::string> settings{};  // any setting: {{"segment_size", "4MiB"}}
  std::string file{};                             // a YAML file, as for `serve --config`
  bool bootstrap = false;                         // first start only, as `serve --bootstrap`
  bool trust_state = false;                       // as `serve --trust-state`

  /// The timeout of a call. If `pending_max` calls are pending, a new one may first block for this
  /// long until one of them completes.
  std::chrono::milliseconds patience = std::chrono::seconds{5};
  /// The maximum number of submits in flight, 1 to 512. With 1, submits are applied in order.
  std::size_t sessions = 256;
  /// The maximum number of pending calls. A call counts until it completes and its callback starts.
  std::size_t pending_max = 1024;
  /// The size limit of the callback queue. Beyond it, on_applied events and log messages are
  /// dropped.
  std::size_t backlog_bytes_max = std::size_t{64} << 20U;
  /// Receives diagnostic log messages. If null, the node logs nothing.
  std::function<void(std::string_view level, std::string_view line)> log{};

  /// Set by local_cluster(). Keeps this node's ports reserved, and lets `bootstrap` stay set.
  std::shared_ptr<const void> reserved_ports{};
};

/// For tests: configures nodes 1 to `count` of a new cluster, with free loopback ports, small
/// files, and data directories under `directory`. Throws the same errors as Node's constructor.
std::vector<NodeConfig> local_cluster(std::size_t count, const std::string& directory);
/// Like local_cluster(), for one node that will join the cluster of `member`.
NodeConfig local_newcomer(const NodeConfig& member, const std::string& data_dir);

/// The current leader, as far as a node knows. It may be stale, so do not use it as a lock.
struct Leadership {
  std::uint32_t leader = 0;  // 0 if unknown
  std::uint64_t term = 0;    // the leader's term
  bool is_self = false;
  friend bool operator==(const Leadership&, const Leadership&) = default;
};

struct NodeStatus {
  struct Member {
    std::uint32_t id = 0;
    std::string address{};  // peer address; empty if unknown
    bool votes = false;
  };
  std::uint32_t id = 0;
  // booting, waiting (for admission), running, refusing (damaged data), removed or stopped
  std::string state{};
  Leadership leadership{};
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::vector<Member> members{};
  std::string problem{};         // why the node is not serving or has failed; empty if healthy
  std::string callback_error{};  // the message of the last exception thrown by a callback
  // For versioned types (docs/build-on/VERSIONS.md):
  std::uint32_t type_version = 1;  // version in use; if not the newest, `problem` says why
  bool needs_older_type = false;   // true while the program must keep its older type versions
};

namespace detail {

/// A pending call. It is completed exactly once, on the node's thread.
class PendingCall {
 public:
  PendingCall() = default;
  PendingCall(const PendingCall&) = delete;
  PendingCall& operator=(const PendingCall&) = delete;
  virtual ~PendingCall() = default;
  virtual void answer(const Received& received) = 0;
  virtual void fail(std::exception_ptr error) = 0;
  [[nodiscard]] virtual bool has_callback() const { return false; }
  /// Runs the user's callback on the callback thread, after the call has completed.
  virtual void call_back() {}
};

/// The type-erased form of `Node::Entry`.
struct AnyEntry {
  Context context;
  std::size_t command = 0;
  std::string fields;
  Received answer;
  std::string error;
};

struct AnyCallbacks {
  std::function<void(const Leadership&)> on_leader;
  std::function<void(AnyEntry)> on_applied;
  std::function<void(std::uint64_t)> on_skipped;
  std::function<void(const std::string&)> on_failure;
};

}  // namespace detail

/// The part of `Node` that does not depend on the replicated type.
class AnyNode {
 public:
  AnyNode(const AnyNode&) = delete;
  AnyNode& operator=(const AnyNode&) = delete;

  /// Returns a copy of the node's current status.
  [[nodiscard]] NodeStatus status() const;
  /// Reloads the users file and the TLS certificates, as SIGHUP does for `serve`. Throws
  /// std::runtime_error if a file is invalid, and keeps using its previous contents.
  void reload();

  // The membership calls below block until the change completes, and are safe to retry. They throw
  // CommandError if the change is rejected, and Unavailable or OutcomeUnknown if there is no
  // progress for `timeout`.
  static constexpr std::chrono::seconds kChangeTimeout{30};
  /// Adds a joining node as a learner, and waits until it has caught up.
  void add_learner(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Promotes a learner to voter.
  void promote(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Equivalent to add_learner() followed by promote().
  void add_member(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Removes a voter or a learner from the cluster.
  void remove_member(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Transfers leadership to voter `id`, or to any other voter if `id` is 0.
  void transfer(std::uint32_t id = 0, std::chrono::milliseconds timeout = kChangeTimeout);

  /// Stops the node; a leader first transfers leadership. On return, all calls have completed and
  /// the data directory and ports are released. All callbacks have run too, unless stop() was
  /// called from one.
  void stop();

 protected:
  AnyNode(const AnyType& type, const NodeConfig& config, detail::AnyCallbacks callbacks);
  ~AnyNode();

  /// Queues a call. If this throws, the call was not accepted.
  void call(std::size_t command, const std::vector<std::string>& words,
            std::shared_ptr<detail::PendingCall> pending);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

namespace detail {

template <class Call>
class FutureCall : public PendingCall {
 public:
  using Result = typename Call::Result;

  void answer(const Received& received) override {
    if constexpr (std::is_void_v<Result>) {
      promise_.set_value();
    } else {
      promise_.set_value(Call::result(received));
    }
  }
  void fail(std::exception_ptr error) override { promise_.set_exception(std::move(error)); }
  std::future<Result> future() { return promise_.get_future(); }

 private:
  std::promise<Result> promise_;
};

template <class Call, class Callback>
class CallbackCall final : public FutureCall<Call> {
 public:
  explicit CallbackCall(Callback callback) : callback_(std::move(callback)) {}
  [[nodiscard]] bool has_callback() const override { return true; }
  void call_back() override { callback_(this->future()); }

 private:
  Callback callback_;
};

template <class List>
struct OneOf;
template <class... Command>
struct OneOf<Commands<Command...>> {
  using type = std::variant<Command...>;

  /// Decodes the command with index `place`. REQUIRES: it was applied, so `fields` is valid.
  static type decoded(std::size_t place, std::string_view fields) {
    type command;
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      static_cast<void>(((at == place && decode(fields, command.template emplace<at>())) || ...));
    }(std::index_sequence_for<Command...>{});
    return command;
  }
};

}  // namespace detail

template <class T>
class Node : public AnyNode {
 public:
  /// What apply() or read() returns for a command.
  template <class Command>
  using Result = typename detail::CallOf<T, Command>::Result;

  /// A command that this node has applied, wherever it was submitted.
  struct Entry {
    Context context;
    typename detail::OneOf<typename T::commands>::type command;  // a std::variant
    std::string error;  // empty, unless the command was answered with an error
    Received answer;

    /// The result of apply(). Throws CommandError if the command failed, and
    /// std::bad_variant_access if the entry is not a `Command`.
    template <class Command>
    [[nodiscard]] Result<Command> result() const {
      static_cast<void>(std::get<Command>(command));
      if (!error.empty()) throw CommandError{error};
      return detail::CallOf<T, Command>::result(answer);
    }
  };

  /// All callbacks are optional. They run one at a time in event order, possibly before the
  /// constructor returns. Exceptions from them are caught and logged.
  struct Callbacks {
    /// Called when this node's view of the leader changes.
    std::function<void(const Leadership&)> on_leader{};
    /// Called for each applied command in log order, including those replayed after a restart.
    std::function<void(const Entry&)> on_applied{};
    /// Called when on_applied missed entries up to `index`, because they were loaded from a
    /// snapshot or the callback queue overflowed.
    std::function<void(std::uint64_t index)> on_skipped{};
    /// Called when a fatal error, such as a disk failure, has stopped the node.
    std::function<void(const std::string& reason)> on_failure{};
  };

  /// Starts the node and waits for recovery to finish. Throws std::invalid_argument for an invalid
  /// configuration, and std::runtime_error if the data directory or a port is unusable or the
  /// cluster rejects the node.
  explicit Node(const NodeConfig& config, Callbacks callbacks = {})
      : AnyNode(type_of<T>(), config, untyped(std::move(callbacks))) {}

  /// Submits a write. It is applied at most once, and exactly once if the future yields a result.
  /// Otherwise the future throws CommandError, Unavailable or OutcomeUnknown (client.hpp).
  template <class Command>
  std::future<Result<Command>> submit(const Command& command) {
    static_assert(detail::Applies<T, Command>,
                  "this command is read-only: call read(), not submit()");
    return with_future(command);
  }
  /// Performs a linearizable read: it reflects every submit that completed earlier, on any node.
  /// Errors are delivered through the future, as for submit().
  template <class Command>
  std::future<Result<Command>> read(const Command& command) {
    static_assert(!detail::Applies<T, Command>,
                  "this command is a write: call submit(), not read()");
    return with_future(command);
  }

  // Callback versions of submit() and read(). The callback receives a ready future. If the node
  // does not accept the call, they throw and the callback never runs.
  template <class Command, class Callback>
  void submit(const Command& command, Callback callback) {
    static_assert(detail::Applies<T, Command>,
                  "this command is read-only: call read(), not submit()");
    with_callback(command, std::move(callback));
  }
  template <class Command, class Callback>
  void read(const Command& command, Callback callback) {
    static_assert(!detail::Applies<T, Command>,
                  "this command is a write: call submit(), not read()");
    with_callback(command, std::move(callback));
  }

 private:
  template <class Command>
  std::future<Result<Command>> with_future(const Command& command) {
    using Call = detail::CallOf<T, Command>;
    const auto pending = std::make_shared<detail::FutureCall<Call>>();
    auto future = pending->future();
    try {
      call(Call::kPlace, Call::words(command), pending);
    } catch (const std::runtime_error&) {
      pending->fail(std::current_exception());
    }
    return future;
  }

  template <class Command, class Callback>
  void with_callback(const Command& command, Callback callback) {
    static_assert(std::is_invocable_v<Callback&, std::future<Result<Command>>>,
                  "the callback must take a std::future of the command's result");
    using Call = detail::CallOf<T, Command>;
    call(Call::kPlace, Call::words(command),
         std::make_shared<detail::CallbackCall<Call, Callback>>(std::move(callback)));
  }

  static detail::AnyCallbacks untyped(Callbacks given) {
    detail::AnyCallbacks any{.on_leader = std::move(given.on_leader),
                             .on_applied = {},
                             .on_skipped = std::move(given.on_skipped),
                             .on_failure = std::move(given.on_failure)};
    if (!given.on_applied) return any;
    any.on_applied = [tell = std::move(given.on_applied)](detail::AnyEntry entry) {
      tell({.context = entry.context,
            .command = detail::OneOf<typename T::commands>::decoded(entry.command, entry.fields),
            .error = std::move(entry.error),
            .answer = std::move(entry.answer)});
    };
    return any;
  }
};

}  // namespace snowflk
