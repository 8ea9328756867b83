#include "sim/host/testing/property_run.hpp"

#include <array>
#include <stdexcept>

#include <fmt/format.h>

#include "sim/base/user/user_hook.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/story/entries.hpp"

namespace snowflk::host {
namespace {

constexpr std::string_view kPropertyFailurePrefix = "your property, after event ";

class HostLog final : public RunView::Log {
 public:
  /// Selects the node whose log is exposed. `host` is null if the node is down.
  void attach(const sim::World& world, const sim::Host* host) {
    world_ = &world;
    host_ = host;
  }
  [[nodiscard]] u64 last_index() const override {
    return host_ == nullptr ? 0 : log().last_index().value;
  }
  [[nodiscard]] u64 term_at(u64 index) const override {
    return index == 0 || index > last_index() ? 0 : log().term_at(LogIndex{index}).value;
  }
  [[nodiscard]] std::string text_at(u64 index) const override {
    if (term_at(index) == 0 || index < log().first_index().value) return {};
    return sim::story::describe_log_entry(sim::story::actor_of(*world_, host_->id),
                                          LogIndex{index});
  }

 private:
  [[nodiscard]] const raft::Log& log() const { return *host_->replica().view()->log; }
  const sim::World* world_ = nullptr;
  const sim::Host* host_ = nullptr;
};

RunView::Role role_in_view(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return RunView::Role::follower;
    case raft::Role::pre_candidate: return RunView::Role::pre_candidate;
    case raft::Role::candidate: return RunView::Role::candidate;
    case raft::Role::leader: return RunView::Role::leader;
  }
  return RunView::Role::down;
}

RunView::Node node_in_view(const sim::World& world, const sim::Host& host, HostLog& log) {
  const auto raft = host.running ? host.replica().view() : std::nullopt;
  log.attach(world, !raft ? nullptr : &host);
  if (!raft) return {.id = host.id.value, .log = &log};
  return {.id = host.id.value,
          .role = role_in_view(raft->role),
          .term = raft->term.value,
          .vote = raft->vote.value,
          .commit_index = raft->commit.value,
          .applied_index = host.replica().applied_index().value,
          .state_digest = host.replica().state_digest(),
          .log = &log,
          .machine = host.replica().user_state_machine()};
}

class PropertyWatcher final : public sim::scenario::Watcher {
 public:
  explicit PropertyWatcher(const SimProperty& property) : property_(&property) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    for (u32 at = 0; at < world.size(); ++at) {
      nodes_[at] = node_in_view(world, world.host(NodeId{at + 1}), logs_[at]);
    }
    const auto failure_message = check_property({.time = std::chrono::nanoseconds{record.at.value},
                                                 .event = record.event.value,
                                                 .nodes = std::span{nodes_}.first(world.size())});
    if (!failure_message) return;
    violation_ = sim::Violation{
        .property = "your_property",
        .kind = sim::ViolationKind::safety,
        .sentence = fmt::format("after event {}, at {}: {}", record.event.value,
                                sim::text_of(Instant{record.at.value}), *failure_message)};
  }
  [[nodiscard]] bool should_keep_running() const override { return !violation_; }
  [[nodiscard]] const sim::Finding& violation() const { return violation_; }

 private:
  [[nodiscard]] std::optional<std::string> check_property(const RunView& view) const {
    const sim::UserHook hook{fmt::format("{}{}", kPropertyFailurePrefix, view.event)};
    return detail::text_thrown_by([&] { (*property_)(view); });
  }

  const SimProperty* property_;
  std::array<HostLog, sim::kNodesMax> logs_;
  std::array<RunView::Node, sim::kNodesMax> nodes_;
  sim::Finding violation_;
};

}  // namespace

CompletedRun run_with_property(const LoadedScenario& loaded, u64 seed,
                               const SimProperty& property) {
  PropertyWatcher watcher{property};
  CompletedRun run = run_timed(loaded, seed, &watcher);
  if (watcher.violation()) run.result.violation = watcher.violation();
  return run;
}

void rerun_with_property(const sim::scenario::Scenario& scenario, u64 seed,
                         const SimProperty& property) {
  PropertyWatcher watcher{property};
  static_cast<void>(sim::scenario::run(scenario, seed, &watcher));
}

SimProperty property_reproducing_crash(const std::string& crash) {
  const std::size_t at = crash.rfind(fmt::format("\nin {}", kPropertyFailurePrefix));
  if (at == std::string::npos) return {};
  const u64 event = std::stoull(crash.substr(crash.rfind(' ')));
  return [event, error = std::runtime_error{crash.substr(0, at)}](const RunView& run) {
    if (run.event == event) throw std::runtime_error{error};
  };
}

}  // namespace snowflk::host
