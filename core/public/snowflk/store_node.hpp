// Runs any replicated store in the simulator (docs/test/YOUR_SYSTEM.md).
//
//   int main(int argc, char** argv) { return snowflk::main<MyNode>(argc, argv); }
//
// One object of your class is one node, from startup until it crashes. It is sans-IO: its Host
// provides time, randomness, a network and a disk. The simulator treats it as a black box, and runs
// all callbacks on one thread.
#pragma once

#include <map>
#include <utility>
#include <variant>

#include "snowflk/protocol.hpp"

namespace snowflk {
namespace stores {

using protocol::Time;

enum class Operation : std::uint8_t { read, write, cas };

struct Request {
  std::uint64_t id = 0;  // unique across all nodes of the run
  Operation operation = Operation::read;
  std::string key{};
  std::string value{};     // the new value of a write or a compare-and-swap (cas)
  std::string expected{};  // A cas writes only if the key has this value.
};

/// The result of a request. A read returns the value, or std::monostate for a missing key. A write
/// returns true. A cas returns whether it succeeded.
using Result = std::variant<std::monostate, bool, std::string>;

/// Passed to the node's constructor at each start.
struct Start {
  std::uint32_t id = 0;
  std::uint32_t nodes = 0;  // The ids are 1 to `nodes`.
  bool restarted = false;
  std::map<std::string, std::string> stored{};  // the durable values, by name
  Time time_scale{};  // the value of --time-scale, given or measured; 0 if there is none
};

using Fields = std::vector<std::pair<std::string, std::string>>;

/// The simulated machine of one node. It outlives the node object. Not thread-safe: use it only
/// from the node's constructor and callbacks. An invalid argument, such as a name longer than 200
/// bytes, does not throw: it fails the run as a violation of `interface`.
class Host {
 public:
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  /// Monotonic time, constant during a callback. The nodes' clocks differ in origin and rate.
  [[nodiscard]] virtual Time now() const = 0;
  /// Returns a seeded random number in [0, bound). `bound` must not be 0.
  virtual std::uint64_t random(std::uint64_t bound) = 0;
  /// Sends a message. `to` must be a node id, and `name` one of the class's `messages`. A message
  /// to the node itself is delivered as soon as the current callback returns.
  virtual void send(std::uint32_t to, std::string_view name, std::string_view bytes) = 0;
  /// Schedules one on_timer() call, replacing any timer of the same name. At most 1,000 timers may
  /// be pending.
  virtual void set_timer(std::string_view name, Time after) = 0;
  /// Cancels the named timer. Does nothing if it is not pending.
  virtual void cancel_timer(std::string_view name) = 0;
  /// Asynchronous atomic writes, which become durable in call order. Each returns a sequence number
  /// (from 1 at each start) that on_written() receives.
  virtual std::uint64_t write(std::string_view name, std::string_view value) = 0;
  virtual std::uint64_t remove(std::string_view name) = 0;

  /// Replies to a request that this node received. `result` must suit the operation (see Result). A
  /// second reply, or one after a restart, is ignored.
  virtual void reply(std::uint64_t request, const Result& result) = 0;
  /// Fails the request: it must never take effect. Redirects the client to `other` (0: any node).
  virtual void not_done(std::uint64_t request, std::uint32_t other) = 0;

  /// Asserts that all calls with this name, on any node, pass the same value (property
  /// `agreement`).
  virtual void agree(std::string_view name, std::string_view value) = 0;
  /// Fails the run as a violation of `assertion`, with `text` as the message. The call returns.
  virtual void fail(std::string_view text) = 0;
  /// Records a coverage point, which guides hunts and triggers targeted faults. A run may use at
  /// most 200 distinct names.
  virtual void reached(std::string_view name) = 0;
  /// Sets the label and up to 10 fields that stories and HTML reports display for this node.
  virtual void show(std::string_view label, const Fields& fields) = 0;
  /// Reports whether the node is recovering. A recovering node counts towards Survives::down.
  virtual void recovering(bool is_so) = 0;

 protected:
  Host() = default;
  ~Host() = default;
};

}  // namespace stores

/// A node of a store. These members are optional:
///
///   void on_timer(stores::Host&, std::string_view name);
///   void on_written(stores::Host&, std::uint64_t number);
///   void check() const;  // called after each callback; it throws, or returns a bool
///   static constexpr bool has_cas = true;
///   static constexpr stores::Survives survives{.restarts = false};
///   static constexpr std::array states{"conflict"};  // A report says which were never reached.
///   static std::string describe(std::string_view name, std::string_view bytes);  // for reports
template <class Node>
concept StoreNode = requires(Node& node, stores::Host& host, const stores::Start& start,
                             const stores::Request& request, std::uint32_t from,
                             std::string_view name, std::string_view bytes) {
  { *std::begin(Node::messages) } -> std::convertible_to<std::string_view>;
  Node(host, start);
  node.on_message(host, from, name, bytes);
  node.on_request(host, request);
};

// ---- Type-erased interface used by the library ----

class AnyStoreNode {
 public:
  AnyStoreNode() = default;
  AnyStoreNode(const AnyStoreNode&) = delete;
  AnyStoreNode& operator=(const AnyStoreNode&) = delete;
  virtual ~AnyStoreNode() = default;
  virtual void on_message(stores::Host& host, std::uint32_t from, std::string_view name,
                          std::string_view bytes) = 0;
  virtual void on_request(stores::Host& host, const stores::Request& request) = 0;
  virtual void on_timer(stores::Host& host, std::string_view name) = 0;
  virtual void on_written(stores::Host& host, std::uint64_t number) = 0;
  /// See AnyServer::printed() and AnyServer::is_lost().
  [[nodiscard]] virtual std::string_view printed() const { return {}; }
  [[nodiscard]] virtual bool is_lost() const { return false; }
  /// If the node has threads, one line for each that says what it waits for.
  virtual std::string describe_threads() { return {}; }
};

struct AnyStore {
  std::unique_ptr<AnyStoreNode> (*start)(stores::Host&, const stores::Start&) = nullptr;
  bool has_cas = false;
  stores::Survives survives{};
  std::vector<std::string> states{};
};

namespace detail {

template <class Node>
concept MeantAsStore = MeantAsProtocol<Node> && !Protocol<Node> && requires { &Node::on_request; };

template <class Node>
concept HandlesWrites = requires(Node& node, stores::Host& host, std::uint64_t number) {
  node.on_written(host, number);
};
template <class Node>
concept HasUnusableOnWritten = !HandlesWrites<Node> && SNOWFLK_DECLARES(Node, on_written);
template <class Node>
concept HasUnusableCasFlag = !requires { Node::has_cas; } && SNOWFLK_DECLARES(Node, has_cas);

template <StoreNode Node>
class StoreNodeOf final : public AnyStoreNode {
  static_assert(!HasUnusableOnWritten<Node>,
                "on_written() must be public and take (stores::Host&, std::uint64_t)");
  static_assert(!HasUnusableCasFlag<Node>, "`has_cas` must be a public static bool");
  static_assert(!HasUnusableFaultModel<Node>, "`survives` must be a public static Survives");

 public:
  StoreNodeOf(stores::Host& host, const stores::Start& start) : node_(host, start) {}

  static AnyStore store() {
    AnyStore made{.start = [](stores::Host& host, const stores::Start& start) {
      return std::unique_ptr<AnyStoreNode>{std::make_unique<StoreNodeOf>(host, start)};
    }};
    if constexpr (requires { Node::has_cas; }) made.has_cas = Node::has_cas;
    if constexpr (requires { Node::survives; }) made.survives = Node::survives;
    if constexpr (requires { Node::states; }) {
      for (const auto& name : Node::states) made.states.emplace_back(name);
    }
    return made;
  }
  static std::string describe(std::string_view name, std::string_view bytes) {
    if constexpr (Describes<Node> || requires { &Node::describe; }) {
      return Node::describe(name, bytes);
    }
    return std::string{bytes};
  }
  void on_message(stores::Host& host, std::uint32_t from, std::string_view name,
                  std::string_view bytes) override {
    node_.on_message(host, from, name, bytes);
    check_node(node_);
  }
  void on_request(stores::Host& host, const stores::Request& request) override {
    node_.on_request(host, request);
    check_node(node_);
  }
  void on_timer(stores::Host& host, std::string_view name) override {
    if constexpr (requires { &Node::on_timer; }) {
      node_.on_timer(host, name);
      return check_node(node_);
    }
    host.fail("the node set a timer, but has no public on_timer(Host&, std::string_view)");
  }
  void on_written(stores::Host& host, std::uint64_t number) override {
    if constexpr (HandlesWrites<Node>) node_.on_written(host, number);
    check_node(node_);
  }

 private:
  Node node_;
};

}  // namespace detail

template <detail::MeantAsStore Node>
const AnyProtocol& protocol_of() {
  static const AnyStore kStore = detail::StoreNodeOf<Node>::store();
  static const AnyProtocol kProtocol{
      .name = std::string{type_name<Node>()},
      .messages = std::vector<std::string>(std::begin(Node::messages), std::end(Node::messages)),
      .describe = detail::StoreNodeOf<Node>::describe,
      .store = &kStore};
  return kProtocol;
}

/// Runs the simulator's command line on your store. Returns the exit code.
template <detail::MeantAsStore Node>
int main(int argc, char** argv) {
  return run_program(protocol_of<Node>(), argc, argv);
}

}  // namespace snowflk
