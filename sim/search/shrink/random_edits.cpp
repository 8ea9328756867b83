// Shrinks a schedule by a random walk, accepting any edit that reproduces the failure without
// making the schedule longer.
//
// Messages of a user's store contain ids and counters, so a recorded delivery rarely matches once
// an earlier step is removed. The edits substitute coarser steps that select no specific message.
#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {
namespace {

using scenario::MessageArgs;
using scenario::Step;
using scenario::Verb;

/// One random edit to a random range of steps. REQUIRES: the script is not empty.
class RandomEdit {
 public:
  RandomEdit(RecordedRun& recording, Prng& prng)
      : recording_(recording),
        script_(recording.scenario.script),
        prng_(prng),
        first_(script_.begin() + below(std::ssize(script_))),
        end_(first_ + 1 + below(std::min<i64>(script_.end() - first_, i64{1} << below(6)))) {}

  void apply() {
    constexpr std::array kEdits{&RandomEdit::remove,           &RandomEdit::remove_at_node,
                                &RandomEdit::exchange,         &RandomEdit::exchange,
                                &RandomEdit::merge_deliveries, &RandomEdit::move,
                                &RandomEdit::mutate_step,      &RandomEdit::make_disks_automatic};
    (this->*kEdits.at(prng_.below(kEdits.size())))();
  }

 private:
  i64 below(i64 bound) { return static_cast<i64>(prng_.below(static_cast<u64>(bound))); }
  u32 random_node() { return static_cast<u32>(1 + below(recording_.scenario.nodes)); }
  /// Removes the steps in the range that match `should_remove`, and inserts `replacement` in their
  /// place.
  template <class ShouldRemove>
  void replace(ShouldRemove should_remove, std::optional<Step> replacement) {
    const auto last =
        std::find_if(std::reverse_iterator{end_}, std::reverse_iterator{first_}, should_remove)
            .base();
    if (last == first_) return;
    const auto rest = script_.erase(std::remove_if(first_, last, should_remove), last);
    if (replacement) script_.insert(rest, *std::move(replacement));
  }

  void remove() { script_.erase(first_, end_); }
  void remove_at_node() {
    replace([node = random_node()](const Step& step) { return involves_node(step, node); },
            std::nullopt);
  }
  /// Replaces deliveries with one `exchange` step, which delivers messages among its nodes until
  /// none is left. Up to two random nodes are excluded.
  void exchange() {
    std::vector<u32> excluded_nodes;
    for (i64 remaining = below(3); remaining > 0; --remaining) {
      excluded_nodes.push_back(random_node());
    }
    Step exchange_step{Verb::exchange};
    for (u32 node = 1; node <= recording_.scenario.nodes; ++node) {
      if (std::ranges::count(excluded_nodes, node) == 0) {
        exchange_step.nodes.push_back({.number = node, .name = {}});
      }
    }
    if (exchange_step.nodes.size() < 2) return;
    replace(
        [&](const Step& step) {
          return is_delivery_step(step) && std::ranges::none_of(excluded_nodes, [&](u32 node) {
                   return involves_node(step, node);
                 });
        },
        exchange_step);
  }
  /// Replaces individual deliveries with one step that delivers all messages on a link, or of one
  /// type.
  void merge_deliveries() {
    if (first_->verb != Verb::deliver && first_->verb != Verb::duplicate) return move();
    const std::string type{below(2) == 0 ? "any" : message_type(*first_)};
    Step all{Verb::deliver};
    all.args<MessageArgs>() = {.type = type, .all = true};
    if (type == "any") all.links = first_->links;
    replace(
        [&](const Step& step) {
          return is_delivery_step(step) &&
                 (type == "any" ? step.links == all.links : message_type(step) == type);
        },
        all);
  }
  void move() { std::rotate(first_, below(2) == 0 ? first_ + 1 : end_ - 1, end_); }
  void mutate_step() {
    Step& step = *first_;
    if (step.verb == Verb::propose && below(2) == 0) {
      auto& words = step.args<scenario::RequestArgs>().command;
      const bool is_read = words.size() == 2;
      words = {is_read ? "SET" : "GET", words[1]};
      const bool is_integer = recording_.options.system->traits.needs_integers;
      if (is_read) words.push_back((is_integer ? "100" : "v") + std::to_string(below(10)));
    } else if (step.nodes.size() == 1) {
      step.nodes[0].number = random_node();
    } else if (step.verb == Verb::deliver || step.verb == Verb::duplicate) {
      auto& message = step.args<MessageArgs>();
      message.frame = 0;
      message.number = 1;
      message.all = false;
      message.newest = below(2) == 0;
    }
  }
  void make_disks_automatic() {
    if (!has_scripted_disk_steps(recording_)) return remove();
    recording_ = with_automatic_disks(recording_, below(2) == 0);
  }

  RecordedRun& recording_;
  std::vector<Step>& script_;
  Prng& prng_;
  std::vector<Step>::iterator first_;
  std::vector<Step>::iterator end_;
};

}  // namespace

void edit_at_random(ShrinkState& best) {
  constexpr std::size_t kTargetSteps = 12;
  constexpr u64 kRunsWithoutProgressMax = 2'000;
  constexpr u64 kAttemptsPerBatch = 32;
  best.begin("random edits");
  for (u64 end = best.runs() + kRunsWithoutProgressMax;
       best.size() > kTargetSteps && best.runs() < end && !best.is_budget_exhausted();) {
    const std::size_t before = best.size();
    best.adopt_first_reproducing(kAttemptsPerBatch, [&, first = best.runs()](u64 index) {
      Prng prng{first + index, before, 0};
      RecordedRun edited = *best;
      const auto& script = edited.scenario.script;
      for (u64 remaining = 1 + prng.below(3);
           !script.empty() && (remaining > 0 || script.size() > before);
           remaining -= std::min<u64>(remaining, 1)) {
        RandomEdit{edited, prng}.apply();
      }
      return edited;
    });
    if (best.size() < before) end = best.runs() + kRunsWithoutProgressMax;
  }
}

}  // namespace snowflk::sim::search
