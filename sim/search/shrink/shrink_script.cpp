#include "sim/search/shrink/shrink_script.hpp"

#include <algorithm>

#include "sim/scenario/file/write.hpp"
#include "sim/search/shrink/simpler_options.hpp"
#include "sim/search/shrink/smaller_world.hpp"

namespace snowflk::sim::search {
namespace {

/// Removes the items from `from` to `to` of a list or an object.
void erase_items(scenario::Value& value, std::size_t from, std::size_t to) {
  const auto erase = [&](auto& all) {
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(from),
              all.begin() + static_cast<std::ptrdiff_t>(to));
  };
  erase(value.items);
  if (!value.keys.empty()) erase(value.keys);
}

/// Removes parts of the scenario file and reparses it, so a step is kept while another refers to a
/// name that it defines.
class FileShrinker {
 public:
  FileShrinker(RecordedRun recording, const Failure& failure, const ShrinkOptions& options,
               SearchContext& context)
      : best_(std::move(recording)),
        failure_(failure),
        options_(options),
        context_(context),
        runs_at_start_(context.runs) {}

  ShrinkResult run() {
    context_.pass = "fewer steps";
    drop_chunks("expect", 1);
    for (std::size_t chunk = item_count("script") / 2; chunk > 1; chunk /= 2) {
      drop_chunks("script", chunk);
    }
    for (bool should_keep_running = true; should_keep_running;) {
      should_keep_running = drop_chunks("script", 1);
    }
    return {.recording = best_, .runs = runs(), .minimal = !is_budget_exhausted()};
  }

 private:
  [[nodiscard]] u64 runs() const { return context_.runs - runs_at_start_; }
  [[nodiscard]] bool is_budget_exhausted() const {
    return runs() >= options_.runs_max || !context_.should_keep_running();
  }
  [[nodiscard]] std::size_t item_count(std::string_view key) const {
    const scenario::Value* value = best_.scenario.file.find(key);
    return value == nullptr ? 0 : value->items.size();
  }

  /// Removes items [from, to) of the member `key`. Returns nullopt if the result does not parse.
  [[nodiscard]] std::optional<RecordedRun> without_items(std::string_view key, std::size_t from,
                                                         std::size_t to) const {
    scenario::Scenario reduced = best_.scenario;
    const auto at = static_cast<std::size_t>(std::ranges::find(reduced.file.keys, key) -
                                             reduced.file.keys.begin());
    erase_items(reduced.file.items[at], from, to);
    if (reduced.file.items[at].items.empty()) erase_items(reduced.file, at, at + 1);
    auto reparsed = scenario::parse(scenario::write_with_options(reduced, best_.options),
                                    *reduced.type, reduced.user_code);
    if (!reparsed) return std::nullopt;
    const WorldOptions options = scenario::run_options(*reparsed, reparsed->seed);
    return RecordedRun{.scenario = *std::move(reparsed), .options = options};
  }

  /// Removes chunks of the member `key`, starting from the end. Returns true if any were removed.
  bool drop_chunks(std::string_view key, std::size_t chunk) {
    const std::size_t before = item_count(key);
    for (std::size_t end = before; end > 0 && !is_budget_exhausted(); end -= std::min(chunk, end)) {
      context_.steps = item_count("script");
      auto reduced = without_items(key, end - std::min(chunk, end), end);
      if (!reduced || !run_candidate(*reduced, context_).failure.is_same_failure(failure_)) {
        continue;
      }
      best_ = *std::move(reduced);
      if (options_.smaller) options_.smaller(best_);
    }
    return item_count(key) < before;
  }

  RecordedRun best_;
  const Failure& failure_;
  const ShrinkOptions& options_;
  SearchContext& context_;
  u64 runs_at_start_;
};

}  // namespace

bool is_expectation_failure(const Failure& failure) {
  return failure.property == "expectation" || failure.property == "until";
}

std::string expectation_location(const Failure& failure) {
  return failure.sentence.substr(0, failure.sentence.find("): ") + 1);
}

Failure require_same_message(Failure failure, const scenario::Scenario& scenario) {
  if (is_expectation_failure(failure) && !scenario.script.empty()) {
    failure.required_message_suffix = failure.sentence.substr(expectation_location(failure).size());
  }
  return failure;
}

ShrinkResult shrink_script(const RecordedRun& original, Failure failure,
                           const ShrinkOptions& options, SearchContext& context) {
  failure = require_same_message(std::move(failure), original.scenario);
  RecordedRun world = original;
  world.options = simpler_options(world.scenario, world.options, failure, context);
  world.options = smaller_world(world.scenario, world.options, failure, options.runs_max, context);
  world.scenario.nodes = world.options.nodes;
  return FileShrinker{std::move(world), failure, options, context}.run();
}

}  // namespace snowflk::sim::search
