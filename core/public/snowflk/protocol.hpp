// Runs your own Raft in the simulator (docs/test/YOUR_SYSTEM.md).
//
//   int main(int argc, char** argv) { return snowflk::main<MyRaft>(argc, argv); }
//
// One object of your class is one server, from startup until it crashes. It is sans-IO: its Host
// provides time, randomness, a network and a disk. All callbacks run on one thread. An exception
// fails the run as a violation of `no_exception`.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <optional>
#include "snowflk/fields.hpp"
#include "snowflk/optional_members.hpp"

namespace snowflk {
namespace stores {

/// Special node counts for `Survives`: all nodes, or any minority of them.
inline constexpr std::uint32_t kAll = 100;
inline constexpr std::uint32_t kMinority = 101;

/// The fault model of a store or a Raft: the faults that it must survive. Random worlds stay within
/// it. The defaults allow every fault.
struct Survives {
  std::uint32_t down = kAll;                // nodes that are down at the same time
  std::uint32_t down_for_good = kMinority;  // nodes that never restart; one node always remains
  bool restarts = true;                     // false: every crash is permanent
  bool loss = true;                         // message loss and partitions
  bool reordering = true;                   // of the messages between two nodes
  bool duplicates = true;
  bool pauses = true;       // A process or its disk stalls while its clock keeps running.
  bool clock_jumps = true;  // A clock jumps ahead, or stands still for a while.
  std::uint32_t drift_ppm = 50'000;
  /// The maximum message delay, which also rules out pauses. 0: unbounded.
  std::chrono::nanoseconds delay{};
  /// How soon clients must be served after the faults stop. The default is scaled up for systems
  /// with long timeouts (`SimOptions::time_scale`).
  std::chrono::nanoseconds served_within = std::chrono::seconds{10};
  /// A crash may fall between two calls of one callback. Set it to false if your real host holds
  /// back all messages and replies until the callback has returned, and stores its writes together.
  bool partial_steps = true;
  bool repeated_values = true;  // false: clients never write the same value twice
  bool any_text = true;         // false: keys and values are short words, and never empty
};

}  // namespace stores

namespace protocol {

/// A reading of a server's own monotonic clock, or the span between two readings.
using Time = std::chrono::nanoseconds;

enum class Role : std::uint8_t { follower, pre_candidate, candidate, leader };

struct Entry {
  std::uint64_t term = 0;
  /// The bytes of a proposal. They are empty in an entry that no client proposed, such as a no-op.
  std::string command{};
};

/// A server's durable state, passed to its constructor at each start.
struct Stored {
  std::uint64_t term = 0;
  std::uint32_t vote = 0;    // votedFor in that term; 0 for none
  std::vector<Entry> log{};  // log[0] has the index 1
};

/// What a server has in memory, whether or not that is durable.
struct Status {
  Role role = Role::follower;
  std::uint64_t term = 0;
  std::uint32_t vote = 0;
  std::uint64_t last_index = 0;  // the last log index; 0 if the log is empty
  std::uint64_t commit_index = 0;
  std::uint32_t leader = 0;  // the known leader, for stories and HTML reports; 0 if not reported
};

/// A leader's nextIndex and matchIndex for one follower.
struct Progress {
  std::uint64_t next_index = 1;
  std::uint64_t match_index = 0;
};

using stores::Survives;

/// A server's configuration, constant during a run.
struct Settings {
  std::uint32_t id = 0;     // of this server
  std::uint32_t nodes = 0;  // The servers have the ids 1 to `nodes`, and all of them vote.
  Time election_timeout_min{};
  Time election_timeout_max{};
  Time heartbeat_interval{};
};

/// The simulated machine of one server. It outlives the server object. Not thread-safe: use it only
/// from the server's constructor and callbacks. An invalid argument does not throw: it fails the
/// run as a violation of `interface`, as do more than 100,000 sends and writes in one callback.
class Host {
 public:
  Host& operator=(const Host&) = delete;

  /// Returns this server's id, the cluster size and the timeouts.
  [[nodiscard]] virtual const Settings& settings() const = 0;
  /// Returns monotonic time, constant during a callback. Servers' clocks differ in origin and rate.
  [[nodiscard]] virtual Time now() const = 0;
  /// Returns a seeded random number in [0, bound). `bound` must not be 0.
  virtual std::uint64_t random(std::uint64_t bound) = 0;
  /// Returns a random election timeout within the configured range.
  Time election_timeout() {
    const Time spread = settings().election_timeout_max - settings().election_timeout_min;
    const std::uint64_t drawn = random(static_cast<std::uint64_t>(spread.count()) + 1);
    return settings().election_timeout_min + Time{static_cast<Time::rep>(drawn)};
  }
  /// Schedules one on_timeout() call, at or after `deadline`. There is a single timer, so this
  /// replaces the previous deadline. Time::max() cancels it.
  virtual void wake_at(Time deadline) = 0;

  /// Sends a message. `to` must be another server, and `name` one of the class's `messages`. The
  /// message may be lost, delayed, reordered or duplicated, but is never corrupted. One callback
  /// may send at most 64 MiB.
  virtual void send(std::uint32_t to, std::string_view name, std::string_view bytes) = 0;

  /// Synchronous writes: durable on return. `entries` replace the log from index `first`, which
  /// must leave no gap. A call without entries truncates the log.
  virtual void store_vote(std::uint64_t term, std::uint32_t vote) = 0;
  virtual void store_entries(std::uint64_t first, std::span<const Entry> entries) = 0;
  /// Asynchronous writes, completed in call order. Each returns a sequence number (from 1 at each
  /// start) that on_written() receives. A crash before then may or may not lose the write.
  virtual std::uint64_t write_vote(std::uint64_t term, std::uint32_t vote) = 0;
  virtual std::uint64_t write_entries(std::uint64_t first, std::span<const Entry> entries) = 0;

 protected:
  Host() = default;
  Host(const Host&) = default;
  ~Host() = default;
};

}  // namespace protocol

/// A Raft that the simulator can run. These members are optional:
///
///   void on_written(protocol::Host&, std::uint64_t number);  // needed if a write completes later
///   static std::string describe(std::string_view name, std::string_view bytes);  // for reports
///   protocol::Progress progress(std::uint32_t follower) const;  // checked while it leads
///   void check() const;  // called after each callback; it throws, or returns a bool
///   static constexpr protocol::Survives survives{.reordering = false, .duplicates = false};
///   static constexpr bool copyable = true;  // A copy shares nothing with the original, and the
///                                           // class keeps no Host. Then a run forks faster.
template <class Raft>
concept Protocol = requires(Raft& raft, const Raft& seen, protocol::Host& host,
                            const protocol::Stored& stored, std::uint32_t from, std::uint64_t index,
                            std::string_view name, std::string_view bytes) {
  { *std::begin(Raft::messages) } -> std::convertible_to<std::string_view>;
  Raft(host, stored);
  raft.on_message(host, from, name, bytes);
  raft.on_timeout(host);
  raft.on_proposal(host, bytes);  // Called only while status() reports the leader role.
  { seen.status() } -> std::convertible_to<protocol::Status>;
  { seen.entry(index) } -> std::convertible_to<protocol::Entry>;  // 1 <= index <= last_index
};

// ---- Type-erased interface used by the library ----

/// Forwards each call to the user's Raft; see the `Protocol` concept.
class AnyServer {
 public:
  AnyServer() = default;
  AnyServer(const AnyServer&) = delete;
  AnyServer& operator=(const AnyServer&) = delete;
  virtual ~AnyServer() = default;
  virtual void on_message(protocol::Host& host, std::uint32_t from, std::string_view name,
                          std::string_view bytes) = 0;
  virtual void on_timeout(protocol::Host& host) = 0;
  virtual void on_proposal(protocol::Host& host, std::string_view command) = 0;
  /// Returns false if the class has no on_written().
  virtual bool on_written(protocol::Host& host, std::uint64_t number) = 0;
  [[nodiscard]] virtual protocol::Status status() const = 0;
  virtual void read_entry(std::uint64_t index, protocol::Entry& into) const = 0;
  /// Returns null if the class is not copyable.
  [[nodiscard]] virtual std::unique_ptr<AnyServer> copy() const = 0;
  /// For an external program: its output during the last call, and whether its process is gone.
  [[nodiscard]] virtual std::string_view printed() const { return {}; }
  [[nodiscard]] virtual bool is_lost() const { return false; }
  /// Returns nullopt if the server does not report its progress.
  [[nodiscard]] virtual std::optional<protocol::Progress> progress(
      std::uint32_t /*follower*/) const {
    return std::nullopt;
  }
};

struct AnyStore;
namespace sim {
struct ServerProgram;
struct System;
}  // namespace sim

struct AnyProtocol {
  std::string name;
  std::vector<std::string> messages;
  bool copyable = false;
  std::unique_ptr<AnyServer> (*start)(protocol::Host&, const protocol::Stored&) = nullptr;
  std::string (*describe)(std::string_view name, std::string_view bytes) = nullptr;
  // `command` and `renew` are set only for an external program (`--node`).
  std::string command{};
  void (*renew)() = nullptr;        // Servers that start later get a new process.
  const AnyStore* store = nullptr;  // Null for a Raft. A store (store_node.hpp) has no `start`.
  const stores::Survives* survives = nullptr;  // a Raft's fault model, or null
  void (*isolate)(bool) = nullptr;  // If true, the next few nodes each start in a new process.
  const char* maelstrom_faults = nullptr;      // their names; null without --maelstrom
  const sim::System* system = nullptr;         // null: the usual system for a Raft or a store
  const sim::ServerProgram* server = nullptr;  // null without --server
};

int run_program(const AnyProtocol& raft, int argc, char** argv);

namespace detail {

/// A loose match, so that an incomplete class gets a compiler error naming the missing member.
template <class Raft>
concept MeantAsProtocol = !requires { typename Raft::commands; } &&
                          (requires { Raft::messages; } || requires { &Raft::on_message; });

template <class Raft>
concept SaysCopyable = requires { requires Raft::copyable; };

template <class Raft>
concept ReportsProgress = requires(const Raft& raft) {
  { raft.progress(1U) } -> std::convertible_to<std::optional<protocol::Progress>>;
};
// A private member does not count, because many Rafts have a field of this name.
template <class Raft>
concept HasUnusableProgress = !ReportsProgress<Raft> && requires {
  requires std::is_member_function_pointer_v<decltype(&Raft::progress)>;
};

template <class Node>
concept Describes = requires(std::string_view text) { Node::describe(text, text); };
template <class Node>
concept HasUnusableDescribe =
    !Describes<Node> && requires(Node& node, std::string_view text) { node.describe(text, text); };

template <class Raft>
concept DeclaresFaultModel = requires {
  { &Raft::survives } -> std::convertible_to<const protocol::Survives*>;
};
template <class Node>
concept HasUnusableFaultModel = !DeclaresFaultModel<Node> && SNOWFLK_DECLARES(Node, survives);

template <Protocol Raft>
class ServerOf final : public AnyServer {
  static_assert(!HasUnusableProgress<Raft>,
                "declare `protocol::Progress progress(std::uint32_t) const`, or rename progress()");
  static_assert(!HasUnusableDescribe<Raft>, "describe() must be static");
  static_assert(!HasUnusableFaultModel<Raft>, "`survives` must be a public static Survives");

 public:
  ServerOf(protocol::Host& host, const protocol::Stored& stored) : raft_(host, stored) {}
  explicit ServerOf(const Raft& raft) : raft_(raft) {}

  static std::unique_ptr<AnyServer> start(protocol::Host& host, const protocol::Stored& stored) {
    return std::make_unique<ServerOf>(host, stored);
  }
  static std::string describe(std::string_view name, std::string_view bytes) {
    if constexpr (Describes<Raft>) return Raft::describe(name, bytes);
    return {};
  }
  void on_message(protocol::Host& host, std::uint32_t from, std::string_view name,
                  std::string_view bytes) override {
    raft_.on_message(host, from, name, bytes);
    check_node(raft_);
  }
  void on_timeout(protocol::Host& host) override {
    raft_.on_timeout(host);
    check_node(raft_);
  }
  void on_proposal(protocol::Host& host, std::string_view command) override {
    raft_.on_proposal(host, command);
    check_node(raft_);
  }
  bool on_written(protocol::Host& host, std::uint64_t number) override {
    constexpr bool kHasIt = requires { raft_.on_written(host, number); };
    if constexpr (kHasIt) raft_.on_written(host, number);
    check_node(raft_);
    return kHasIt;
  }
  [[nodiscard]] protocol::Status status() const override { return raft_.status(); }
  void read_entry(std::uint64_t index, protocol::Entry& into) const override {
    into = raft_.entry(index);
  }
  [[nodiscard]] std::optional<protocol::Progress> progress(std::uint32_t follower) const override {
    if constexpr (ReportsProgress<Raft>) return raft_.progress(follower);
    return std::nullopt;
  }
  static const protocol::Survives* survives() {
    if constexpr (DeclaresFaultModel<Raft>) return &Raft::survives;
    return nullptr;
  }
  [[nodiscard]] std::unique_ptr<AnyServer> copy() const override {
    if constexpr (SaysCopyable<Raft>) return std::make_unique<ServerOf>(raft_);
    return nullptr;
  }

 private:
  Raft raft_;
};

}  // namespace detail

template <Protocol Raft>
const AnyProtocol& protocol_of() {
  static const AnyProtocol kProtocol{
      .name = std::string{type_name<Raft>()},
      .messages = std::vector<std::string>(std::begin(Raft::messages), std::end(Raft::messages)),
      .copyable = detail::SaysCopyable<Raft>,
      .start = detail::ServerOf<Raft>::start,
      .describe = detail::ServerOf<Raft>::describe,
      .survives = detail::ServerOf<Raft>::survives()};
  return kProtocol;
}

/// Runs the simulator's command line on your Raft. Returns the exit code.
template <detail::MeantAsProtocol Raft>
int main(int argc, char** argv) {
  return run_program(protocol_of<Raft>(), argc, argv);
}

}  // namespace snowflk
