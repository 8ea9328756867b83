// Helpers for tests of nodes inside the test's process (snowflk/node.hpp).
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <vector>

#include "snowflk/node.hpp"
#include "tests/catch.hpp"
#include "tests/cluster/support.hpp"

namespace snowflk::real::test::inside {

struct Mark {
  std::int32_t number = 0;
  std::string padding{};
};
struct Marks {};
struct Refuse {
  std::string why;
};
struct Counts {
  std::int64_t applied = 0;
  std::int64_t numbers = 0;  // how many distinct numbers were marked
};

/// Counts how often each number is marked.
struct Sheet {
  using commands = Commands<Mark, Marks, Refuse>;
  std::map<std::int32_t, std::int32_t> times;
  std::int64_t applied = 0;

  std::int64_t apply(const Mark& mark) {
    times[mark.number] += 1;
    return ++applied;
  }
  static void apply(const Refuse& refuse) { throw std::runtime_error{refuse.why}; }
  [[nodiscard]] Counts read(const Marks&) const {
    return {.applied = applied, .numbers = static_cast<std::int64_t>(times.size())};
  }
};
using SheetNode = Node<Sheet>;

/// A generous timeout, because sanitizer builds on a busy machine are slow.
inline constexpr std::chrono::seconds kLong{120};

template <class Enough>
bool soon(Enough enough) {
  return wait_until(seconds(kLong.count()), enough);
}

/// Returns the kind and message of the exception that `call` throws, or an empty string.
template <class Call>
std::string thrown_by(Call call) {
  const auto named = [](std::string kind, const std::exception& error) {
    return kind.append(": ").append(error.what());
  };
  try {
    call();
  } catch (const CommandError& error) {
    return named("CommandError", error);
  } catch (const Unavailable& error) {
    return named("Unavailable", error);
  } catch (const OutcomeUnknown& error) {
    return named("OutcomeUnknown", error);
  } catch (const std::invalid_argument& error) {
    return named("invalid_argument", error);
  } catch (const std::runtime_error& error) {
    return named("runtime_error", error);
  }
  return "";
}

/// The shared future must outlive the catch block. ThreadSanitizer cannot see an exception's
/// reference count, and may report a race if the node's thread frees the exception.
template <class Future>
std::string error_in(Future&& future) {
  const auto shared = future.share();
  return thrown_by([&] { shared.get(); });
}

/// The notifications that one node's callbacks received.
struct ObservedCallbacks {
  std::vector<Leadership> leaders;
  std::vector<std::int32_t> marks;
  // log indexes of Mark commands and of the ends of skipped ranges
  std::vector<std::uint64_t> indexes;
  std::uint64_t skipped = 0;
  std::string failure;
};

class CallbackRecorder {
 public:
  SheetNode::Callbacks callbacks() {
    return {
        .on_leader = [this](const Leadership& now) { note([&] { told_.leaders.push_back(now); }); },
        .on_applied = [this](const SheetNode::Entry& entry) { note([&] { take(entry); }); },
        .on_skipped =
            [this](std::uint64_t index) {
              note([&] { told_.indexes.push_back(told_.skipped = index); });
            },
        .on_failure = [this](const std::string& why) { note([&] { told_.failure = why; }); }};
  }
  ObservedCallbacks told() {
    const std::lock_guard lock{mutex_};
    return told_;
  }

 private:
  template <class Change>
  void note(Change change) {
    const std::lock_guard lock{mutex_};
    change();
  }
  void take(const SheetNode::Entry& entry) {
    const Mark* mark = std::get_if<Mark>(&entry.command);
    if (mark == nullptr) return;
    told_.marks.push_back(mark->number);
    told_.indexes.push_back(entry.context.index);
  }

  std::mutex mutex_;
  ObservedCallbacks told_;
};

/// The nodes of a new cluster, not yet started, indexed from 0.
struct Nodes {
  explicit Nodes(std::size_t count)
      : configs(local_cluster(count, directory.path())), witnesses(count), nodes(count) {
    for (NodeConfig& config : configs) config.patience = kLong;
  }

  SheetNode& operator[](std::size_t at) { return *nodes[at]; }
  SheetNode& start(std::size_t at) {
    nodes[at].reset();
    witnesses[at] = std::make_unique<CallbackRecorder>();
    nodes[at] = std::make_unique<SheetNode>(configs[at], witnesses[at]->callbacks());
    return *nodes[at];
  }
  void start_all() {
    for (std::size_t at = 0; at < nodes.size(); ++at) start(at);
  }
  /// The index of a node whose latest callback reported that it is the leader.
  std::size_t leader() {
    std::size_t at = 0;
    REQUIRE(soon([&] {
      at = (at + 1) % nodes.size();
      const std::vector<Leadership> leaders = witnesses[at]->told().leaders;
      return !leaders.empty() && leaders.back().is_self;
    }));
    return at;
  }

  TemporaryDirectory directory;
  std::vector<NodeConfig> configs;
  std::vector<std::unique_ptr<CallbackRecorder>> witnesses;
  std::vector<std::unique_ptr<SheetNode>> nodes;
};

}  // namespace snowflk::real::test::inside
