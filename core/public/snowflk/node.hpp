// A node of a cluster inside your process.
//
//   snowflk::Node<Counter> node{{.cluster_id = 1, .node_id = 1, .peers = {{1, "10.0.0.1:7101"}},
//                                .data_dir = "data", .bootstrap = true}};
//   std::int64_t total = node.submit(Add{5}).get();
//
// It runs on a thread of its own, and all callbacks run on a second one. Any thread may call it,
// and so may a callback. docs/build-on/NODE.md has the details.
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

/// The first members are keys of a server (docs/run/SERVER.md). They win over `settings`, and these
/// over `file`. A zero or an empty member is not given.
struct NodeConfig {
  std::uint64_t cluster_id = 0;
  std::uint32_t node_id = 0;
  std::map<std::uint32_t, std::string> peers{};  // the first members: {{1, "10.0.0.1:7101"}, ...}
  std::string data_dir{};
  std::string join{};            // a member's address for clients, for a newcomer
  std::string listen_peers{};    // not given: the node's own address in `peers`
  std::string listen_clients{};  // not given: the node has no port for clients

  std::map<std::string, std::string> settings{};  // any key: {{"segment_size", "4MiB"}}
  std::string file{};                             // a YAML file, as for `serve --config`
  bool bootstrap = false;                         // as `serve --bootstrap`
  bool trust_state = false;                       // as `serve --trust-state`

  /// How long a call may take, and how long it may wait for room before that.
  std::chrono::milliseconds patience = std::chrono::seconds{5};
  /// How many submits are in the cluster at a time, 1 to 512. With 1 they keep their order.
  std::size_t sessions = 256;
  /// How many calls the node holds. A call counts until it has ended and its callback has begun.
  std::size_t pending_max = 1024;
  /// If callbacks with so many bytes wait, the node skips entries and lines of the log.
  std::size_t backlog_bytes_max = std::size_t{64} << 20U;
  /// A callback that gets the lines of the log. Null: the node logs nothing.
  std::function<void(std::string_view level, std::string_view line)> log{};

  /// While it lives, local_cluster() gives the ports of this node to nobody else.
  std::shared_ptr<const void> reserved_ports{};
};

/// For tests: the nodes 1 to `count` of a new cluster, on free ports of the loopback, with small
/// files in folders below `directory`. Throws as the constructor of a Node does.
std::vector<NodeConfig> local_cluster(std::size_t count, const std::string& directory);
/// The same for a node that asks `member` how to join its cluster.
NodeConfig local_newcomer(const NodeConfig& member, const std::string& data_dir);

/// Who leads, as far as a node knows.
struct Leadership {
  std::uint32_t leader = 0;  // 0: it knows none
  std::uint64_t term = 0;    // of that leader
  bool is_self = false;
  friend bool operator==(const Leadership&, const Leadership&) = default;
};

struct NodeStatus {
  struct Member {
    std::uint32_t id = 0;
    std::string address{};  // for peers; empty: it is not known
    bool votes = false;
  };
  std::uint32_t id = 0;
  std::string state{};  // booting, waiting, running, refusing, removed or stopped
  Leadership leadership{};
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::vector<Member> members{};
  std::string problem{};         // why the node does not serve, or has failed; empty: it has none
  std::string callback_error{};  // what a callback has thrown last
  // Of a type with versions (docs/build-on/VERSIONS.md):
  std::uint32_t type_version = 1;  // the one in use; `problem` says why it is not the newest
  bool needs_older_type = false;   // The older versions cannot be removed from the program yet.
};

namespace detail {

/// A call that a node holds. It ends once, on the node's thread.
class PendingCall {
 public:
  PendingCall() = default;
  PendingCall(const PendingCall&) = delete;
  PendingCall& operator=(const PendingCall&) = delete;
  virtual ~PendingCall() = default;
  virtual void answer(const Received& received) = 0;
  virtual void fail(std::exception_ptr error) = 0;
  [[nodiscard]] virtual bool has_callback() const { return false; }
  /// After the end, on the thread of the callbacks.
  virtual void call_back() {}
};

/// A command that a node has applied, for any type.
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

/// What the nodes of all types can do.
class AnyNode {
 public:
  AnyNode(const AnyNode&) = delete;
  AnyNode& operator=(const AnyNode&) = delete;

  [[nodiscard]] NodeStatus status() const;
  /// Reads the users and the certificates again, as SIGHUP does for `serve`. Throws
  /// std::runtime_error if a file is wrong. Its old contents then stay in use.
  void reload();

  // These wait for the end, as `snowflk member` does, and can be repeated. They throw CommandError
  // if the change is refused, and one of the other errors if nothing moves for `timeout`.
  static constexpr std::chrono::seconds kChangeTimeout{30};
  /// Makes a newcomer a learner, and waits until it has caught up.
  void add_learner(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Makes a learner a voter.
  void promote(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Does both.
  void add_member(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  void remove_member(std::uint32_t id, std::chrono::milliseconds timeout = kChangeTimeout);
  /// Lets the voter `id` lead; 0: any other than the present leader.
  void transfer(std::uint32_t id = 0, std::chrono::milliseconds timeout = kChangeTimeout);

  /// A leader hands over first. Then every call has ended, and the directory and the ports are
  /// free. All callbacks have run as well, unless one of them has called this.
  void stop();

 protected:
  AnyNode(const AnyType& type, const NodeConfig& config, detail::AnyCallbacks callbacks);
  ~AnyNode();

  /// If it throws, the node has not taken the call.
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

  /// REQUIRES: the node has applied such a command, so its fields decode.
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

  /// A command that this node has applied, from any node or client.
  struct Entry {
    Context context;
    typename detail::OneOf<typename T::commands>::type command;  // a std::variant
    std::string error;  // empty, unless the command was answered with an error
    Received answer;

    /// What apply() has returned. Throws CommandError if there is an error.
    template <class Command>
    [[nodiscard]] Result<Command> result() const {
      static_cast<void>(std::get<Command>(command));
      if (!error.empty()) throw CommandError{error};
      return detail::CallOf<T, Command>::result(answer);
    }
  };

  /// Each may be null. They run one at a time, in the order of the events, and can begin before the
  /// constructor has returned.
  struct Callbacks {
    std::function<void(const Leadership&)> on_leader{};
    std::function<void(const Entry&)> on_applied{};
    /// on_applied misses entries up to this index: they came in a snapshot, or it was too slow.
    std::function<void(std::uint64_t index)> on_skipped{};
    /// The node has stopped by itself, for example because its disk has failed.
    std::function<void(const std::string& reason)> on_failure{};
  };

  /// Returns when the node has read its directory. Throws std::invalid_argument for a wrong
  /// configuration, and std::runtime_error if the directory, a port or the cluster refuses it.
  explicit Node(const NodeConfig& config, Callbacks callbacks = {})
      : AnyNode(type_of<T>(), config, untyped(std::move(callbacks))) {}

  /// The command is applied at most once, and once if the future has a result. Else the future has
  /// one of the errors of client.hpp.
  template <class Command>
  std::future<Result<Command>> submit(const Command& command) {
    static_assert(detail::Applies<T, Command>, "this command changes nothing: use read()");
    return with_future(command);
  }
  /// The answer reflects every submit that has ended before, at any node.
  template <class Command>
  std::future<Result<Command>> read(const Command& command) {
    static_assert(!detail::Applies<T, Command>, "this command changes the state: use submit()");
    return with_future(command);
  }

  // The callback gets the future when it is ready. If the node does not take the call, these two
  // throw the error, and the callback does not run.
  template <class Command, class Callback>
  void submit(const Command& command, Callback callback) {
    static_assert(detail::Applies<T, Command>, "this command changes nothing: use read()");
    with_callback(command, std::move(callback));
  }
  template <class Command, class Callback>
  void read(const Command& command, Callback callback) {
    static_assert(!detail::Applies<T, Command>, "this command changes the state: use submit()");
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
