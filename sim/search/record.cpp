#include "sim/search/record.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <utility>

#include "sim/search/rewrites.hpp"
#include "sim/workers/runner.hpp"

namespace snowflk::sim::search {

using scenario::NodeRef;
using scenario::Step;
using scenario::Verb;

namespace {

/// A counter that a child process of ours increases and that outlives the child.
class SharedCount {
 public:
  SharedCount()
      : page_(::mmap(nullptr, sizeof(u64), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1,
                     0)) {
    SNOWFLK_ASSERT(page_ != MAP_FAILED);
  }
  ~SharedCount() { ::munmap(page_, sizeof(u64)); }
  SharedCount(const SharedCount&) = delete;
  SharedCount& operator=(const SharedCount&) = delete;
  u64& value() { return *static_cast<u64*>(page_); }

 private:
  void* page_;
};

/// How many of the last messages before a failed assertion are tried. Each one costs a run.
constexpr std::size_t kMessagesTried = 400;

/// Counts events, and also records them if there is a recorder. Stops at a limit.
class Limited final : public UntilStopped {
 public:
  Limited(u64& count, Recorder* recorder, u64 limit, Effort& effort)
      : UntilStopped(effort), count_(&count), recorder_(recorder), limit_(limit) {}
  void event(const World& world, const StepRecord& record) override {
    *count_ += 1;
    if (recorder_ != nullptr) recorder_->event(world, record);
  }
  void say(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->say(world, text);
  }
  [[nodiscard]] bool goes_on() const override {
    return *count_ < limit_ && UntilStopped::goes_on();
  }

 private:
  u64* count_;
  Recorder* recorder_;
  u64 limit_;
};

bool ended_by_check(const Failure& failure) {
  return !failure.property.starts_with("assertion: ") && !failure.property.starts_with("crash: ");
}

/// The number of events before an assertion or a crash ended the run. The run happens in a process
/// of its own, which ends with it.
u64 events_until_crash(const scenario::Scenario& scenario, const WorldOptions& options,
                       Effort& effort) {
  SharedCount count;
  const auto work = [&](u64) {
    Effort alone;
    Limited watcher{count.value(), nullptr, UINT64_MAX, alone};
    static_cast<void>(scenario::run_in(scenario, options, &watcher));
    return std::string{};
  };
  static_cast<void>(run_seeds(
      SeedRange{.first = 0, .last = 0}, 1, work, [](const SeedResult&) { return false; },
      [&] { return effort.goes_on(); }));
  return count.value();
}

Step step_at(Verb verb, NodeId node, VirtualTime at) {
  Step step;
  step.verb = verb;
  step.nodes.push_back(NodeRef{.number = node.value, .name = {}});
  step.not_before = at;
  return step;
}

Step news_at(Verb verb, NodeId peer, NodeId node, VirtualTime at) {
  Step step = step_at(verb, node, at);
  step.links.push_back({.from = NodeRef{.number = peer.value, .name = {}}, .to = step.nodes[0]});
  step.nodes.clear();
  return step;
}

/// Everything that could happen next at the end of a recording.
class NextSteps final : public UntilStopped {
 public:
  using UntilStopped::UntilStopped;
  void event(const World& world, const StepRecord&) override { collect(world); }
  void say(const World& world, std::string_view) override { collect(world); }
  [[nodiscard]] const std::vector<Step>& steps() const { return steps_; }

 private:
  void collect(const World& world) {
    steps_.clear();
    const bool are_whole = !world.options().protocol;
    const auto held = world.links().holds().messages();
    for (auto message = held.rbegin(); message != held.rend(); ++message) {
      if (steps_.size() == kMessagesTried) break;
      Step step;
      step.verb = Verb::deliver;
      step.links.push_back({.from = NodeRef{.number = message->from.value, .name = {}},
                            .to = NodeRef{.number = message->to.value, .name = {}}});
      step.word = message->kind;
      step.frame = frame_hash(message->bytes);
      step.not_before = world.now();
      steps_.push_back(std::move(step));
    }
    for (const NodeId node : world.nodes()) {
      steps_.push_back(step_at(Verb::finish, node, world.now()));
      if (are_whole) steps_.push_back(step_at(Verb::finish_read, node, world.now()));
      steps_.push_back(step_at(Verb::wake, node, world.now()));
      steps_.push_back(step_at(Verb::restart, node, world.now()));
      for (const NodeId peer : world.nodes()) {
        if (peer == node || !are_whole) continue;
        steps_.push_back(news_at(Verb::stream_up, peer, node, world.now()));
        steps_.push_back(news_at(Verb::stream_down, peer, node, world.now()));
      }
    }
  }

  std::vector<Step> steps_;
};

/// Adds, at the end, a second copy of the message that is delivered at `at`.
Recording with_late_copy(const Recording& recording, std::size_t at) {
  Recording longer = recording;
  Step copy = recording.scenario.script[at];
  copy.not_before = recording.scenario.script.back().not_before;
  longer.scenario.script[at].verb = Verb::duplicate;
  longer.scenario.script.push_back(std::move(copy));
  return longer;
}

std::vector<std::size_t> deliveries(const Recording& recording) {
  std::vector<std::size_t> found;
  const auto& script = recording.scenario.script;
  for (std::size_t at = script.size(); at > 0 && found.size() < kMessagesTried; --at) {
    if (script[at - 1].verb == Verb::deliver) found.push_back(at - 1);
  }
  return found;
}

/// An assertion fails in the middle of an event, before any watcher sees the event. So this tries
/// everything that could have come next, and then a second copy of each earlier message.
std::optional<Recording> with_last_event(const Recording& recording, const Failure& failure,
                                         Effort& effort) {
  const Trial as_it_is = try_out(recording, effort);
  if (as_it_is.failure.is_like(failure)) return recording;
  if (!as_it_is.failure.none()) return std::nullopt;
  NextSteps next_steps{effort};
  static_cast<void>(scenario::run_in(recording.scenario, recording.options, &next_steps));
  const auto make = [&](u64 index) {
    Recording longer = recording;
    longer.scenario.script.push_back(next_steps.steps()[index]);
    return longer;
  };
  if (const auto found = first_like(failure, next_steps.steps().size(), make, effort)) {
    return make(found->index);
  }
  const std::vector<std::size_t> earlier = deliveries(recording);
  const auto again = [&](u64 index) { return with_late_copy(recording, earlier[index]); };
  const auto found = first_like(failure, earlier.size(), again, effort);
  if (!found) return std::nullopt;
  return again(found->index);
}

/// In a schedule disks take less time and reads take none. So a node may have done earlier what it
/// was woken for, and now wait for something later. Waking it anyway would move its clock ahead to
/// that.
Recording with_due_wakes(const Recording& recording, Effort& effort) {
  const Trial trial = try_out(with_wakes_if_due(recording), effort);
  return without_early_wakes(recording, trial.passed_over);
}

/// After the healing the cluster runs by itself, and how long things take may decide whether it
/// converges. So this uses the delays of the recorded run, and tries several seeds.
std::optional<Recording> with_other_draws(const Recording& recording, const WorldOptions& recorded,
                                          const Failure& failure, Effort& effort) {
  constexpr u64 kSeedsTried = 64;
  const auto make = [&](u64 index) {
    Recording other = recording;
    other.options.network.delay_min = recorded.network.delay_min;
    other.options.network.delay_mean = recorded.network.delay_mean;
    other.options.disk.read_mean = recorded.disk.read_mean;
    other.options.disk.write_mean = recorded.disk.write_mean;
    other.options.disk.sync_mean = recorded.disk.sync_mean;
    if (index > 0) other.options.seed = other.scenario.seed = index;
    return other;
  };
  const auto found = first_like(failure, kSeedsTried, make, effort);
  if (!found) return std::nullopt;
  return make(found->index);
}

/// The script has all requests up to the healing. After it, the run's clients read every key, and
/// the cluster may fail to answer them.
Recording with_final_reads(const Recording& recording, const WorldOptions& recorded) {
  Recording read = recording;
  read.options.workload = recorded.workload;
  read.options.workload.operations = 0;
  return read;
}

/// Records the run up to `limit` events as a schedule.
Recording record(const scenario::Scenario& scenario, const WorldOptions& options, Reads reads,
                 u64 limit, bool until_healing, Effort& effort) {
  Recorder recorder{reads};
  u64 count = 0;
  if (limit > 0) {
    Limited watcher{count, &recorder, limit, effort};
    static_cast<void>(scenario::run_in(scenario, options, &watcher));
  }
  return recorder.recording(scenario, options, until_healing);
}

/// Keeps only what belongs in the file of a recording.
Recording without_claims(const scenario::Scenario& scenario, const WorldOptions& options) {
  Recording recording{.scenario = {}, .options = options};
  recording.scenario.story = scenario.story;
  recording.scenario.nodes = scenario.nodes;
  recording.scenario.seed = options.seed;
  recording.scenario.heal = scenario.heal;
  recording.scenario.recorded = true;
  recording.scenario.under_way = scenario.under_way;
  recording.scenario.by_hand = scenario.by_hand;
  recording.scenario.start = scenario.start;
  recording.scenario.versions = scenario.versions;
  recording.scenario.script = scenario.script;
  return recording;
}

}  // namespace

std::optional<Recording> recorded_before(const scenario::Scenario& scenario,
                                         const WorldOptions& options, const Failure& failure,
                                         Effort& effort) {
  const scenario::Deviations& deviations = scenario.deviations;
  const bool goes_elsewhere =
      deviations.crash_point || !deviations.forks.empty() || deviations.priorities;
  if (!scenario.recorded || scenario.swarm || goes_elsewhere) return std::nullopt;
  const u64 events =
      ended_by_check(failure) ? UINT64_MAX : events_until_crash(scenario, options, effort);
  Recording recording = without_claims(scenario, options);
  auto& script = recording.scenario.script;
  if (events > 0) {
    u64 count = 0;
    Limited watcher{count, nullptr, events, effort};
    const auto result = scenario::run_in(scenario, options, &watcher);
    for (std::size_t at = 0; at < std::min(script.size(), result.steps_began.size()); ++at) {
      script[at].not_before = result.steps_began[at] + std::exchange(script[at].after, {});
    }
    for (const scenario::PickedMessage& picked : result.picked) {
      Step& step = script[picked.step];
      step.frame = picked.frame;
      step.ordinal = picked.ordinal;
    }
  }
  effort.runs += 1;
  if (!try_out(recording, effort).failure.is_like(failure)) return std::nullopt;
  return recording;
}

namespace {

/// A form of `told` that ends with `failure`.
std::optional<Recording> in_any_form(const Recording& told, const Failure& failure,
                                     Effort& effort) {
  const auto fails_alike = [&](const Recording& form) -> std::optional<Recording> {
    auto whole =
        ended_by_check(failure) ? std::optional{form} : with_last_event(form, failure, effort);
    if (!whole) return std::nullopt;
    return try_out(*whole, effort).failure.is_like(failure) ? whole : std::nullopt;
  };
  // Either the streams between nodes open and close as recorded, or they exist whenever they can.
  const Recording streaming = with_streams_by_themselves(told);
  for (const Recording* each : {&told, &streaming}) {
    const Recording due = with_due_wakes(*each, effort);
    if (auto whole = fails_alike(due)) return whole;
    if (due.scenario.script.size() == each->scenario.script.size()) continue;  // equal
    if (auto whole = fails_alike(*each)) return whole;
  }
  return std::nullopt;
}

}  // namespace

std::expected<Recording, std::string> record_failure(const scenario::Scenario& scenario,
                                                     const WorldOptions& options,
                                                     const Failure& failure, Effort& effort) {
  effort.pass = "a schedule";
  const bool checked = ended_by_check(failure);
  const u64 limit = checked ? UINT64_MAX : events_until_crash(scenario, options, effort);
  const bool until_healing = failure.kind == ViolationKind::liveness;
  // Most runs fail without the exact duration of their reads.
  for (const Reads reads : {Reads::by_themselves, Reads::by_hand}) {
    std::vector<Recording> tellings{record(scenario, options, reads, limit, until_healing, effort)};
    if (until_healing && options.workload.clients > 0 && options.raft == nullptr) {
      tellings.push_back(with_final_reads(tellings.front(), options));
    }
    for (const Recording& told : tellings) {
      if (auto whole = in_any_form(told, failure, effort)) return *std::move(whole);
    }
    if (!until_healing) continue;
    for (const Recording& told : tellings) {
      if (auto other = with_other_draws(told, options, failure, effort)) return *std::move(other);
    }
  }
  return std::unexpected(
      "the run cannot be written as a schedule: repeated step by step, it ends differently");
}

}  // namespace snowflk::sim::search
