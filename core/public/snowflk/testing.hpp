// The simulator as functions, for your own tests (docs/build-on/TESTING.md).
//
//   TEST_CASE("the bank neither makes nor loses money") {
//     REQUIRE(snowflk::simulate<Bank>({.seeds = {1, 200}}));
//   }
//
// Each world (a simulated cluster with its faults and seed) runs in a child process. A failed
// assertion, a crash or a hang is therefore reported in the SimResult, as are invalid options, and
// your code's changes to memory are not visible to the caller. These functions install no signal
// handler in the calling process, and print only warnings.
//
// Every callback may use the assertions of Catch2, GoogleTest and RapidCheck. Include the framework
// before this header: then the first failure ends its world, is shrunk, and fails the test. If a
// program links Catch2 or GoogleTest and none of its files has that order, or if it links doctest
// or Boost.Test, each world that neither crashed nor hung runs again in the calling process, so
// that no failure is lost.
//
// SKIP, GTEST_SKIP, RC_PRE, RC_DISCARD and RC_SUCCEED end the simulation, and take effect in the
// caller: these functions then throw the framework's exception.
//
// These functions fork(), so call them only while no snowflk::Node is running and no other thread
// holds a lock that your type needs.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <span>
#include <string>
#include <vector>

#include "snowflk/replicated.hpp"
#include "snowflk/store_node.hpp"

#ifdef CATCH_TEST_MACROS_HPP_INCLUDED
#include "snowflk/frameworks/catch2_v3.hpp"
#elif defined(CATCH_VERSION_MAJOR) && CATCH_VERSION_MAJOR == 2 && CATCH_VERSION_MINOR == 13
#include "snowflk/frameworks/catch2_v2.hpp"
#endif
#ifdef GTEST_TEST
#include "snowflk/frameworks/googletest.hpp"
#endif
#ifdef RC_ASSERT
#include "snowflk/frameworks/rapidcheck.hpp"
#endif

namespace snowflk {

struct SimOptions {
  struct Seeds {
    std::uint64_t first = 1;
    std::uint64_t last = 0;  // inclusive; always give it, so that {100} does not mean one seed
  };
  /// simulate() runs one world per seed and stops at the first failure.
  Seeds seeds = {.first = 1, .last = 100};
  /// The scenario JSON to run with each seed. If empty, the random worlds of `sim swarm`.
  std::string scenario = {};
  /// Where to save a failure's scenario and HTML report. If empty, nothing is saved.
  std::string failures = {};
  /// How many worlds run at the same time.
  unsigned jobs = 1;
  /// The maximum number of runs spent on shrinking a failure; 0 disables shrinking.
  std::uint64_t shrink_runs = 20'000;
  /// The CPU time after which one call into your code counts as a hang; at most 10 seconds.
  std::chrono::milliseconds endless_after{2000};
  /// The longest timeout of your Raft or store. Fault durations are scaled to it. If 0, the
  /// simulator measures it.
  std::chrono::milliseconds time_scale{0};
  /// If set, a pass that has warnings gets the verdict "inconclusive".
  bool strict = true;
};

struct [[nodiscard]] SimResult {
  /// The reply counts of one command, summed over all passing worlds.
  struct Command {
    std::string name;
    std::uint64_t answered = 0;
    std::uint64_t without_error = 0;
  };

  /// "pass", or the kind of failure: "safety", "liveness", "linearizability", "nondeterminism" or
  /// "assertion" (includes crashes). "mistake" (invalid options, type or scenario), "environment"
  /// (no process could be started) and "inconclusive" mean that nothing was tested.
  std::string verdict;
  std::string property;      // the violated property, such as "invariant"
  std::string sentence;      // the failure message
  std::uint64_t seed = 0;    // the seed of the failing world
  std::uint64_t worlds = 0;  // the number of worlds that passed
  std::vector<Command> commands;

  // Set only on failure:
  std::string scenario;       // the shrunk scenario JSON, for replay()
  std::string page;           // the HTML report
  std::string scenario_file;  // the saved files; see SimOptions::failures
  std::string page_file;
  std::string remark;  // why shrinking was skipped, or why the report or a file is missing

  std::string evidence;               // for a pass: the operations answered and the faults injected
  std::vector<std::string> warnings;  // about weak test coverage; also printed to standard error

  /// Returns true if the verdict is "pass".
  explicit operator bool() const { return verdict == "pass"; }
};
/// Prints the verdict, the message, and the scenario or its path.
std::ostream& operator<<(std::ostream& out, const SimResult& result);

/// One simulated cluster with its faults and its seed.
struct SimWorld {
  std::string scenario;  // the text of a scenario file
};
/// Prints the world's scenario.
std::ostream& operator<<(std::ostream& out, const SimWorld& world);

/// Builds a world, calling `choose(low, high)` for each option to get a number in that inclusive
/// range. Lower numbers give a smaller world. Intended for generators such as that of
/// rapidcheck.hpp.
SimWorld choose_current_world(
    std::uint64_t seed, const std::function<std::uint64_t(std::uint64_t, std::uint64_t)>& choose);

/// The cluster's state after one event. Valid only until the property returns.
struct RunView {
  /// A node is `down` until it has recovered from disk, and whenever it is not running Raft.
  enum class Role : std::uint8_t { down, follower, pre_candidate, candidate, leader };

  /// A node's log. Its indexes begin at 1.
  class Log {
   public:
    Log() = default;
    Log(const Log&) = delete;
    Log& operator=(const Log&) = delete;
    virtual ~Log() = default;
    /// Returns the index of the last entry, or 0 if the log is empty.
    [[nodiscard]] virtual std::uint64_t last_index() const = 0;
    /// The entry's term, even if it was compacted; 0 if the log has no such index.
    [[nodiscard]] virtual std::uint64_t term_at(std::uint64_t index) const = 0;
    /// Display text such as "add 5", with long arguments truncated. Empty if the entry is absent.
    [[nodiscard]] virtual std::string text_at(std::uint64_t index) const = 0;
  };

  /// One node's state. If the node is down, all numbers except `id` are 0 and the log is empty.
  struct Node {
    std::uint32_t id = 0;  // from 1
    Role role = Role::down;
    std::uint64_t term = 0;
    std::uint32_t vote = 0;  // votedFor in that term; 0 for none
    std::uint64_t commit_index = 0;
    std::uint64_t applied_index = 0;
    std::uint64_t state_digest = 0;       // equal on nodes that have applied the same entries
    const Log* log = nullptr;             // never null
    const AnyMachine* machine = nullptr;  // the user-defined state machine, if any
    bool* is_state_requested = nullptr;   // set by state(), if not null

    [[nodiscard]] bool leads() const { return role == Role::leader; }
    /// Returns the state machine at `applied_index`, or null if the node is down or `State` is not
    /// the replicated type.
    template <class State>
    [[nodiscard]] const State* state() const {
      if (is_state_requested != nullptr) *is_state_requested = true;
      return machine == nullptr ? nullptr : machine->as<State>();
    }
  };

  std::chrono::nanoseconds time{};  // virtual, since the run began
  std::uint64_t event = 0;          // from 1
  std::span<const Node> nodes;      // by id - 1
};

/// A property to check after each event, in a child process. It signals a violation by throwing,
/// by failing an assertion, or by returning false. If it holds, the world is run again in the
/// caller, which therefore sees the changes to captured variables.
struct SimProperty : std::function<void(const RunView&)> {
  SimProperty() = default;
  template <class Property>
    requires std::invocable<Property&, const RunView&>
  SimProperty(Property property)  // NOLINT(google-explicit-constructor)
      : function([property = std::move(property)](const RunView& run) mutable {
          detail::enforce([&] { return property(run); });
        }) {}
};

// Type-erased overloads, called by the templates below.
SimResult simulate(const AnyType& type, const SimOptions& options);
SimResult replay(const AnyType& type, const std::string& file, const SimOptions& options);
/// Pass a null `type` to run the built-in key-value store.
SimResult watch(const AnyType* type, const SimWorld& world, const SimProperty& property,
                const SimOptions& options);

/// Runs one world per seed with all checkers, replicating `State`. Returns a pass, or the first
/// failure after shrinking it.
template <class State>
[[nodiscard]] SimResult simulate(const SimOptions& options = {}) {
  return simulate(type_of<State>(), options);
}

namespace detail {
// For always() of rapidcheck.hpp.
std::string counterexample_directory(const char* file, std::uint32_t line);
/// Prints the commands that show a saved failure, and returns the failure's message.
std::string report_counterexample(SimResult result, bool of_key_value_store);

template <class Older, class Newer>
constexpr bool comes_before() {
  if constexpr (HasPrevious<Newer>) {
    using Previous = typename Newer::previous;
    return std::is_same_v<Previous, Older> || comes_before<Older, Previous>();
  }
  return false;
}
}  // namespace detail

/// Simulates an upgrade from `Older`, which must be in the `previous` chain of `Newer`. In most
/// worlds the nodes start on an older version, as they do for simulate<Newer>().
template <class Older, class Newer>
[[nodiscard]] SimResult simulate(const SimOptions& options = {}) {
  static_assert(detail::comes_before<Older, Newer>(),
                "the older type must be a `previous` of the newer one; for one struct with several "
                "versions, call simulate<T>()");
  return simulate<Newer>(options);
}

/// Replays a scenario or trace file with its own seed and all checks.
template <class State>
[[nodiscard]] SimResult replay(const std::string& file, const SimOptions& options = {}) {
  return replay(type_of<State>(), file, options);
}

/// Runs a world through its faults and two fault-free seconds, checking only `property`. Shrinking
/// a failure is left to the world's generator.
template <class State>
[[nodiscard]] SimResult watch(const SimWorld& world, const SimProperty& property,
                              const SimOptions& options = {}) {
  return watch(&type_of<State>(), world, property, options);
}

// Overloads for your own Raft (protocol.hpp); watch() omits file faults. simulate() and replay()
// also accept your own store (store_node.hpp).
SimResult simulate(const AnyProtocol& raft, const SimOptions& options);
SimResult replay(const AnyProtocol& raft, const std::string& file, const SimOptions& options);
SimResult watch(const AnyProtocol& raft, const SimWorld& world, const SimProperty& property,
                const SimOptions& options);

template <detail::MeantAsProtocol Raft>
[[nodiscard]] SimResult simulate(const SimOptions& options = {}) {
  return simulate(protocol_of<Raft>(), options);
}
template <detail::MeantAsProtocol Raft>
[[nodiscard]] SimResult replay(const std::string& file, const SimOptions& options = {}) {
  return replay(protocol_of<Raft>(), file, options);
}
template <detail::MeantAsProtocol Raft>
[[nodiscard]] SimResult watch(const SimWorld& world, const SimProperty& property,
                              const SimOptions& options = {}) {
  return watch(protocol_of<Raft>(), world, property, options);
}

}  // namespace snowflk
