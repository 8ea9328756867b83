// Liveness check: once the faults are healed, a user's store must serve a read and then a write of
// each key (up to eight keys).
#include <set>

#include <fmt/format.h>

#include "sim/systems/user/user_system.hpp"
#include "sim/systems/user_store/store_node.hpp"
#include "sim/systems/user_store/store_rules.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Retries one operation until some node completes it.
class FinalOperation {
 public:
  FinalOperation(RunState& run, VirtualTime limit, std::string key, stores::Operation kind)
      : run_(run), limit_(limit), key_(std::move(key)), kind_(kind) {}

  /// Reads go to every node, because any of them may have a stale value. The timeout doubles each
  /// round, so that competing attempts cannot livelock. Returns false on a violation.
  bool retry_until_served() {
    const Duration timeout_max = run_.world.options().converge_within / 8 / i64{run_.world.size()};
    for (Duration timeout = milliseconds(10); !is_done();
         timeout = std::min(timeout * 2, timeout_max)) {
      if (run_.world.now() >= limit_) return report_not_served();
      const VirtualTime end = run_.world.now() + timeout * i64{run_.world.size()};
      for (const NodeId node : run_.world.nodes()) {
        if (!(is_write() && is_done()) && !run_.violation) send_attempt(node, timeout);
      }
      while (!is_done() && !run_.violation && run_.advance(end)) {
      }
      if (run_.violation) return false;
    }
    return true;
  }

 private:
  [[nodiscard]] const Operation& operation(OperationId id) const {
    return run_.world.history().operation(id);
  }
  [[nodiscard]] std::ptrdiff_t count(Outcome outcome) const {
    return std::ranges::count(attempts_, outcome,
                              [&](OperationId id) { return operation(id).outcome; });
  }
  [[nodiscard]] bool is_write() const { return kind_ != stores::Operation::read; }
  [[nodiscard]] bool is_done() const { return count(Outcome::ok) != 0; }

  /// A value that no client has written.
  [[nodiscard]] std::string final_value(std::size_t attempt) const {
    return run_.world.system().traits.needs_integers ? std::to_string(1'000'000 + attempt)
                                                     : fmt::format("last.{}", attempt);
  }

  void send_attempt(NodeId node, Duration timeout) {
    if (!run_.world.is_up(node) || run_.world.has_permanent_fault(node)) return;
    const std::string value = final_value(attempts_.size() + 1);
    const std::string first_value = final_value(1);
    std::vector<std::string_view> words{is_write() ? "SET" : "GET", key_};
    if (is_write()) words.emplace_back(value);
    if (kind_ == stores::Operation::cas) words.insert(words.end(), {"IFEQ", first_value});
    attempts_.push_back(run_.controls().propose(node, words, run_.world.options().converge_within));
    const VirtualTime end = run_.world.now() + timeout;
    while (operation(attempts_.back()).outcome == Outcome::pending && run_.advance(end)) {
    }
  }

  bool report_not_served() {
    const char* write_name = kind_ == stores::Operation::cas ? "CAS" : "write";
    const auto refused_count = count(Outcome::failed);
    return report_convergence_failure(
        run_,
        fmt::format(
            "no node has served a {} of {}: {} requests got \"not done\", and {} got no answer",
            is_write() ? write_name : "read", key_, refused_count,
            std::ssize(attempts_) - refused_count));
  }

  RunState& run_;
  VirtualTime limit_;
  std::string key_;
  stores::Operation kind_;
  std::vector<OperationId> attempts_;
};

/// Checks that the store serves a compare-and-set.
bool serves_cas(RunState& run, const std::string& key) {
  const WorldOptions& options = run.world.options();
  if (!options.user_code->store->has_cas) return true;
  return FinalOperation{run, run.world.now() + options.converge_within, key, stores::Operation::cas}
      .retry_until_served();
}

/// A node that never finishes recovering counts as down, which could suppress all further crashes.
bool recovers_in_time(RunState& run, NodeId node, VirtualTime limit) {
  const World& world = run.world;
  while (world.is_up(node) && !world.has_permanent_fault(node) &&
         observed_state_of(world.host(node)).reports_recovering) {
    if (run.advance(limit)) continue;
    return !run.violation &&
           report_convergence_failure(run, fmt::format("n{} is still recovering", node.value));
  }
  return true;
}

constexpr std::size_t kFinalKeysMax = 8;

std::set<std::string> keys_to_probe(const World& world) {
  std::set<std::string> keys;
  for (const Operation& operation : world.history().operations()) {
    if (keys.size() < kFinalKeysMax) keys.emplace(world.history().word(operation, 1));
  }
  if (keys.empty()) keys.emplace(world.system().traits.needs_integers ? "1" : "k0");
  return keys;
}

}  // namespace

FinalProbes probe_reads_and_writes(RunState& run, VirtualTime limit) {
  minimize_latency(run.change());
  run.change().limit_operations(0);
  const std::set<std::string> keys = keys_to_probe(run.world);
  bool all_were_read = true;
  for (const bool is_write : {false, true}) {
    const auto kind = is_write ? stores::Operation::write : stores::Operation::read;
    for (const std::string& key : keys) {
      if (FinalOperation{run, limit, key, kind}.retry_until_served()) continue;
      // If the liveness violation is waived, keep reading the other keys to detect lost writes.
      if (is_write || key == *keys.rbegin() || !run.apply_waiver()) return FinalProbes::failed;
      all_were_read = false;
      limit = run.world.now() + run.world.options().converge_within / i64{kFinalKeysMax};
    }
    if (!all_were_read) return FinalProbes::waived;
  }
  return FinalProbes::served;
}

bool check_store_liveness(RunState& run, VirtualTime limit) {
  const std::string first_key = *keys_to_probe(run.world).begin();
  const FinalProbes probes = probe_reads_and_writes(run, limit);
  if (probes != FinalProbes::served) return probes == FinalProbes::waived;
  for (const NodeId node : run.world.nodes()) {
    if (!recovers_in_time(run, node, limit)) return false;
  }
  if (!serves_cas(run, first_key)) return false;
  run.checks->checked().note("convergence");
  run.narrate("the store has served a read and a write of each probed key");
  return true;
}

}  // namespace snowflk::sim::scenario
