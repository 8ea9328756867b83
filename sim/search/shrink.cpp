#include "sim/search/shrink.hpp"

#include <algorithm>
#include <utility>

#include "sim/search/rewrites.hpp"
#include "sim/search/step_parts.hpp"

namespace snowflk::sim::search {

using scenario::Scenario;
using scenario::Step;
using scenario::Verb;

namespace {

class Shrinker {
 public:
  Shrinker(const Recording& recording, const Failure& failure, const ShrinkOptions& options,
           Effort& effort)
      : best_(recording),
        failure_(failure),
        options_(options),
        effort_(effort),
        runs_before_(effort.runs) {}

  Shrunk run() {
    begin("fewer steps");
    prune(try_out(best_, effort_));
    each(&Shrinker::unify_versions, &Shrinker::simplify_clients, &Shrinker::shorten_words);
    release_all();
    for (const std::size_t smallest : {64U, 8U, 1U}) {
      // An exact schedule makes the better test, so it stays while it shrinks well.
      if (size() > smallest * 20 + 80) {
        each(&Shrinker::release_everything, &Shrinker::compact_by_hand, &Shrinker::release_start);
      }
      drop_steps(smallest);
      each(&Shrinker::finish_all);
      if (smallest <= 8) each(&Shrinker::coarsen);
      each(&Shrinker::simplify_clients);
      release_all();
    }
    each(&Shrinker::release_everything, &Shrinker::compact_by_hand, &Shrinker::release_start);
    each(&Shrinker::quieten_world, &Shrinker::shorten_words, &Shrinker::drop_under_way,
         &Shrinker::shorten_crashes, &Shrinker::ask_leaders, &Shrinker::drop_nodes,
         &Shrinker::drop_waits);
    drop_steps(1);
    while (!exhausted() && (tidy() || coarsen() || drop_windows() || drop_pairs())) drop_steps(1);
    each(&Shrinker::simplify_clients, &Shrinker::simplify_commands, &Shrinker::quieten_nodes,
         &Shrinker::release_reads, &Shrinker::release_streams, &Shrinker::shorten_words_of_each,
         &Shrinker::drop_idle_releases);
    return without_needless_steps();
  }

 private:
  /// Runs these passes, and skips the rest once the search has ended: for a long schedule, even
  /// making the candidates of a pass takes long.
  template <class... Pass>
  void each(Pass... passes) {
    ((exhausted() ? void() : static_cast<void>((this->*passes)())), ...);
  }
  void release_all() {
    each(&Shrinker::release_reads, &Shrinker::loosen_reads, &Shrinker::shrink_caches,
         &Shrinker::release_streams, &Shrinker::release_disks, &Shrinker::release_timers);
  }
  void quieten_world() { attempt("options as in a quiet world", quieter_worlds(best_)); }
  void drop_under_way() { attempt("nothing under way", {with_nothing_under_way(best_)}); }
  void drop_idle_releases() {
    attempt("disks that work by themselves", {without_idle_releases(best_)});
  }

  /// Removes single steps until none can be removed.
  Shrunk without_needless_steps() {
    begin("fewer steps");
    std::size_t before = size() + 1;
    while (size() < before && !exhausted()) {
      before = size();
      drop_chunks(1);
    }
    return Shrunk{.recording = best_, .runs = runs(), .minimal = !exhausted()};
  }

  [[nodiscard]] std::size_t size() const { return best_.scenario.script.size(); }
  [[nodiscard]] u64 runs() const { return effort_.runs - runs_before_; }
  [[nodiscard]] bool exhausted() const { return runs() >= options_.runs_max || !effort_.goes_on(); }
  /// Says what the next runs are for.
  void begin(std::string_view pass) const {
    effort_.pass = pass;
    effort_.steps = size();
  }
  void adopt(Recording&& smaller) {
    best_ = std::move(smaller);
    effort_.steps = size();
    if (options_.smaller) options_.smaller(best_);
  }

  /// Adopts the first of `count` candidates that fails like the first run.
  std::optional<u64> adopt_first(u64 count, const std::function<Recording(u64)>& make) {
    if (exhausted()) return std::nullopt;
    const u64 most = std::min(count, options_.runs_max - runs());
    auto found = first_like(failure_, most, make, effort_);
    if (!found) return std::nullopt;
    adopt(make(found->index));
    prune(found->trial);
    return found->index;
  }

  /// Removes the steps after the failure, and those that found nothing to act on: all that they did
  /// was wait.
  void prune(const Trial& trial) {
    Recording pruned = best_;
    auto& script = pruned.scenario.script;
    if (trial.steps_done == 0) return;
    if (!best_.scenario.heal) script.resize(std::min(script.size(), trial.steps_done));
    remove_steps_but_their_waits(pruned, trial.passed_over);
    if (script.size() == size()) return;
    if (try_out(pruned, effort_).failure.is_like(failure_)) adopt(std::move(pruned));
  }

  bool attempt(std::string_view pass, const std::vector<Recording>& candidates) {
    begin(pass);
    return adopt_first(candidates.size(), [&](u64 index) { return candidates[index]; }).has_value();
  }

  /// Tries only the candidates that have fewer steps. Each of them adds a step, and may have
  /// removed none.
  void attempt_smaller(std::string_view pass, std::vector<Recording> candidates) {
    std::erase_if(candidates, [this](const Recording& candidate) {
      return candidate.scenario.script.size() >= size();
    });
    attempt(pass, candidates);
  }

  /// Removes chunks of steps, from the end, in sizes that shrink down to `smallest`.
  void drop_steps(std::size_t smallest) {
    begin("fewer steps");
    std::size_t chunk = std::max(size() / 2, smallest);
    while (!exhausted()) {
      drop_chunks(chunk);
      if (chunk <= smallest) return;
      chunk = std::max(chunk / 2, smallest);
    }
  }

  void drop_chunks(std::size_t chunk) {
    std::size_t end = size();
    while (end > 0 && !exhausted()) {
      const u64 chunks = (end + chunk - 1) / chunk;
      const auto last_of = [&](u64 index) { return end - index * chunk; };
      const auto make = [&](u64 index) {
        const std::size_t to = last_of(index);
        return without_steps(best_, to - std::min(chunk, to), to);
      };
      const auto index = adopt_first(chunks, make);
      if (!index) return;
      end = std::min(last_of(*index) - std::min(chunk, last_of(*index)), size());
    }
  }

  /// Between two steps that are neither a message nor a request, who received what matters more
  /// than when. So this coarsens the whole schedule, then its halves, and so on. True: something
  /// became coarser.
  bool coarsen() {
    begin("coarser steps");
    const std::size_t before = size();
    for (std::size_t parts = 1; parts <= 2 * turns(best_).size() && !exhausted(); parts *= 2) {
      for (std::size_t part = 0; part < parts && !exhausted(); ++part) coarsen_part(part, parts);
    }
    return size() < before;
  }

  void coarsen_part(std::size_t part, std::size_t parts) {
    for (bool goes_on = true; goes_on && !exhausted();) {
      const std::vector<std::size_t> at = turns(best_);
      const std::size_t from = at[(at.size() - 1) * part / parts];
      const std::size_t to = at[(at.size() - 1) * (part + 1) / parts];
      if (from >= to) return;
      const std::vector<Recording> coarser = coarser_within(best_, from, to);
      goes_on = adopt_first(coarser.size(), [&](u64 index) { return coarser[index]; }).has_value();
    }
  }

  /// Steps that only make sense together often stand together, such as a request and the disk
  /// operations for it. Removes such groups. True: some were removed.
  bool drop_windows() {
    begin("groups of steps");
    const std::size_t before = size();
    for (const std::size_t width : {2U, 3U, 4U, 6U}) {
      std::size_t end = size();
      while (end >= width && !exhausted()) {
        const auto make = [&](u64 index) {
          return without_steps(best_, end - index - width, end - index);
        };
        const auto index = adopt_first(end - width + 1, make);
        if (!index) break;
        end = std::min(end - *index, size());
      }
    }
    return size() < before;
  }

  /// Removes two steps that only make sense together. True: some were removed.
  bool drop_pairs() {
    begin("pairs of steps");
    constexpr std::size_t kStepsMax = 160;  // the number of pairs grows with the square
    if (size() > kStepsMax) return false;
    const std::size_t before = size();
    while (!exhausted()) {
      const u64 steps = size();
      const auto make = [&](u64 first) {
        std::size_t second = steps - 1;
        while (first >= second) first -= second--;
        return without_steps(without_steps(best_, second, second + 1), first, first + 1);
      };
      if (!adopt_first(steps * (steps - 1) / 2, make)) break;
    }
    return size() < before;
  }

  /// Tries a crash in place of an upgrade, and the same version for all nodes.
  void unify_versions() {
    if (!has_versions(best_)) return;
    const Recording plain = without_upgrades(best_);
    attempt("one version",
            {without_starting_versions(plain), plain, without_starting_versions(best_)});
  }

  /// Most failures of storage and commands need no certain order of messages. Then the seed decides
  /// who leads, so this tries several.
  void release_everything() {
    constexpr u64 kSeeds = 8;
    if (size() <= kStepsFew || best_.options.protocol || best_.scenario.by_hand.empty()) return;
    begin("only commands and faults");
    const Recording all_up = with_nothing_by_hand(best_);
    const Recording some_down = with_nothing_by_hand(with_silent_nodes_down(best_));
    const bool differ = some_down.scenario.script.size() != all_up.scenario.script.size();
    const auto make = [&](u64 index) {
      Recording drawn = without_sessions(index < 2 * kSeeds ? all_up : some_down);
      if (index >= kSeeds) drawn = with_leader_asked(drawn, 0, drawn.scenario.script.size());
      if (index % kSeeds != 0) drawn.options.seed = drawn.scenario.seed = index;
      return drawn;
    };
    if (adopt_first((differ ? 3 : 2) * kSeeds, make)) drop_nodes();
  }

  /// Often only the last messages or reads need a certain order.
  void release_start() {
    for (const std::string_view what : {"messages", "reads"}) {
      if (size() <= kStepsFew || best_.options.protocol || !has_by_hand(best_, what)) continue;
      std::vector<Recording> candidates;
      for (std::size_t exact = 0; exact < size() * 3 / 4;
           exact = std::max(exact * 3 / 2, exact + 2)) {
        candidates.push_back(with_free_start(best_, what, size() - exact));
      }
      attempt_smaller("a free start", std::move(candidates));
    }
  }

  void compact_by_hand() {
    const NodeTimes& node = best_.options.node;
    if (size() <= kStepsFew || !best_.scenario.by_hand.empty()) return;
    if (node.compacts && !node.compacts_on_request) {
      attempt("a compaction", {with_compaction(best_)});
    }
  }

  void release_reads() {
    if (!has_by_hand(best_, "reads")) return;
    attempt("reads that take no time", {with_reads_by_themselves(best_)});
  }

  void release_streams() {
    if (!has_by_hand(best_, "streams")) return;
    attempt("streams that open by themselves", {with_streams_by_themselves(best_)});
  }

  /// Lets all disks run by themselves, or else as many as possible.
  void release_disks() {
    if (!drives_disks(best_)) return;
    if (attempt("disks",
                {with_disks_by_themselves(best_, false), with_disks_by_themselves(best_, true)})) {
      return;
    }
    for (u32 node = 1; node <= best_.scenario.nodes && !exhausted(); ++node) {
      if (!drives_disk(best_, node)) continue;
      if (attempt("disks", {with_disk_by_itself(best_, node, false),
                            with_disk_by_itself(best_, node, true)})) {
        continue;
      }
      release_disk_partly(node);
    }
  }

  /// Completes consecutive disk operations in one step: everywhere, or else wherever possible.
  /// True: something became shorter.
  bool finish_all() {
    begin("disks at once");
    const std::size_t before = size();
    attempt_smaller("disks at once", {with_all_finished(best_)});
    constexpr std::size_t kStepsMax = 500;  // Each place costs a run.
    for (std::size_t at = 0; at < size() && size() <= kStepsMax && !exhausted(); ++at) {
      if (const auto shorter = with_finishes_at(best_, at)) {
        adopt_first(1, [&](u64) { return *shorter; });
      }
    }
    return size() < before;
  }

  /// The order on a disk usually matters only for a while. Before and after that the disk runs by
  /// itself.
  void release_disk_partly(u32 node) {
    constexpr u64 kFinishesMany = 8;
    constexpr std::size_t kPlacesMax = 64;
    if (count_finishes(best_, node) < kFinishesMany) return;
    constexpr std::size_t kStepsRunMax = 32'000;  // A long schedule gets fewer places.
    const std::size_t places = std::clamp<std::size_t>(kStepsRunMax / size(), 4, kPlacesMax);
    const std::size_t stride = size() / places + 1;
    std::vector<Recording> later;
    for (std::size_t from = size(); from > stride; from -= stride) {
      later.push_back(with_disk_held_from(best_, node, from - 1));
    }
    attempt_smaller("a part of a disk", std::move(later));
    if (exhausted()) return;
    std::vector<Recording> sooner;
    for (std::size_t from = 1; from < size(); from += stride) {
      sooner.push_back(with_disk_released_from(best_, node, from));
    }
    attempt_smaller("a part of a disk", std::move(sooner));
  }

  /// A failure that needs many deadlines, such as a spinning node, gets them from timers that run
  /// by themselves.
  void release_timers() {
    constexpr u64 kWakesMany = 16;
    // Without pre-votes, free timers fill the run with elections that nobody hears.
    if (best_.options.raft != nullptr && failure_.kind != ViolationKind::liveness) return;
    if (count_wakes(best_) < kWakesMany) return;
    std::vector<Recording> candidates{with_timers_from(best_, 0)};
    for (std::size_t from = 1; from < size(); from *= 2) {
      candidates.push_back(with_timers_from(best_, from));
    }
    attempt_smaller("timers", std::move(candidates));
  }

  /// A crash may leave open which operations it interrupts, if that does not matter.
  void shorten_crashes() {
    begin("operations under way at a crash");
    for (std::size_t at = size(); at > 0 && !exhausted(); --at) {
      if (at > size() || !is_end(best_.scenario.script[at - 1].verb)) continue;
      if (best_.scenario.script[at - 1].under_way.empty()) continue;
      adopt_first(1, [&](u64) { return with_all_under_way_at(best_, at - 1); });
    }
  }

  void drop_nodes() {
    begin("fewer nodes");
    while (best_.scenario.nodes > 1) {
      const auto smaller = smaller_clusters(best_);
      if (!adopt_first(smaller.size(), [&](u64 index) { return smaller[index]; })) break;
    }
  }

  /// Makes the words of all requests as short as possible. With one byte, different keys become
  /// equal, so a few bytes are tried next.
  void shorten_words() {
    const Recording split = with_an_entry_a_message(best_);
    attempt("short words", {with_short_words(best_, 0, size(), kWordBytesLeast),
                            with_short_words(best_, 0, size(), kWordBytesShort),
                            with_short_words(split, 0, size(), kWordBytesLeast),
                            with_short_words(split, 0, size(), kWordBytesShort)});
  }

  /// The id of a session depends on all entries before it, so none of them could go.
  void simplify_clients() {
    attempt("commands without sessions", {without_sessions(best_)});
    attempt("a client for each command", {with_separate_clients(best_)});
  }

  /// The token of a WATCH names an entry, so no write before it could go alone.
  void drop_writes_before_tokens() {
    begin("fewer steps");
    for (std::size_t at = size(); at > 0 && !exhausted(); at = std::min(at - 1, size())) {
      if (const auto shorter = without_write_before_tokens(best_, at - 1)) {
        adopt_first(1, [&](u64) { return *shorter; });
      }
    }
  }

  /// A command of a user's type may be needed only for the arguments of a later one.
  void simplify_commands() {
    if (kv::service_of(best_.options.type).type() == nullptr) return;
    drop_steps(1);
    while (attempt("simpler arguments", simpler_arguments(best_))) drop_steps(1);
  }

  /// Lets any read fail in place of a certain one: for all steps, or else for as many as possible.
  void loosen_reads() {
    begin("any reads");
    const auto is_certain = [](const Step& step) {
      return step.verb == Verb::fail && !step.file.empty();
    };
    if (std::ranges::none_of(best_.scenario.script, is_certain)) return;
    if (!adopt_first(1, [&](u64) { return with_any_reads(best_, 0, size()); })) {
      for (std::size_t at = size(); at > 0 && !exhausted(); --at) {
        if (at > size() || !is_certain(best_.scenario.script[at - 1])) continue;
        adopt_first(1, [&](u64) { return with_any_reads(best_, at - 1, at); });
      }
    }
  }

  void shrink_caches() {
    begin("small caches");
    const auto small = with_a_small_cache(best_);
    if (small && adopt_first(1, [&](u64) { return *small; })) shorten_words();
  }

  /// Sets each number in a node's options to that of a quiet world, if the failure allows it.
  void quieten_nodes() {
    begin("options as in a quiet world");
    for (std::size_t next = 0; !exhausted();) {
      const std::vector<Recording> quieter = quieter_nodes(best_);
      const auto found = adopt_first(quieter.size() - std::min(next, quieter.size()),
                                     [&](u64 index) { return quieter[next + index]; });
      if (!found) break;
      // An adopted candidate leaves the list, except the first.
      next += next + *found == 0 ? 1 : *found;
    }
  }

  /// Makes the words of single requests short, one after another.
  void shorten_words_of_each() {
    begin("short words");
    for (std::size_t at = size(); at > 0 && !exhausted(); --at) {
      for (const std::size_t bytes : {kWordBytesLeast, kWordBytesShort}) {
        Recording shorter = with_short_words(best_, at - 1, at, bytes);
        if (shorter.scenario.script[at - 1].words == best_.scenario.script[at - 1].words) continue;
        if (adopt_first(1, [&](u64) { return shorter; })) break;
        if (at > size()) break;
      }
      at = std::min(at, size() + 1);
    }
  }

  /// Sends all requests to the current leader, or else as many as possible.
  void ask_leaders() {
    begin("requests to the leader");
    if (adopt_first(1, [&](u64) { return with_leader_asked(best_, 0, size()); })) return;
    for (std::size_t at = size(); at > 0 && !exhausted(); --at) {
      if (at > size() || best_.scenario.script[at - 1].verb != Verb::propose) continue;
      if (best_.scenario.script[at - 1].nodes.empty()) continue;
      adopt_first(1, [&](u64) { return with_leader_asked(best_, at - 1, at); });
    }
  }

  /// Removes all waits, or else as many as possible.
  void drop_waits() {
    begin("less waiting");
    if (!adopt_first(1, [&](u64) { return without_waits(best_, 0, size()); })) {
      for (std::size_t at = size(); at > 0 && !exhausted(); --at) {
        if (at > size() || best_.scenario.script[at - 1].not_before == VirtualTime{}) continue;
        adopt_first(1, [&](u64) { return without_waits(best_, at - 1, at); });
      }
    }
  }

  /// Makes the script plainer in ways that need not remove a step. True: something changed.
  bool tidy() {
    begin("exchanges");
    const std::size_t before = size();
    bool changed = false;
    for (std::size_t at = 0; at < size() && !exhausted(); ++at) {
      if (const auto shorter = with_exchange_at(best_, at)) {
        changed |= adopt_first(1, [&](u64) { return *shorter; }).has_value();
      }
    }
    changed |= finish_all();
    drop_writes_before_tokens();
    for (std::size_t at = 0; at < size() && !exhausted(); ++at) {
      if (best_.scenario.script[at].verb != Verb::wake) continue;
      changed |= adopt_first(1, [&](u64) { return with_campaign_at(best_, at); }).has_value();
    }
    release_disks();
    drop_nodes();
    return changed || size() < before;
  }

  static constexpr std::size_t kStepsFew = 40;
  static constexpr std::size_t kWordBytesLeast = 1;
  static constexpr std::size_t kWordBytesShort = 8;

  Recording best_;
  const Failure& failure_;
  const ShrinkOptions& options_;
  Effort& effort_;
  u64 runs_before_;  // what the search had spent before
};

}  // namespace

Shrunk shrink(const Recording& recording, const Failure& failure, const ShrinkOptions& options,
              Effort& effort) {
  return Shrinker{recording, failure, options, effort}.run();
}

u64 count_faults(const Scenario& scenario) {
  return static_cast<u64>(std::ranges::count_if(scenario.script, is_fault));
}

}  // namespace snowflk::sim::search
