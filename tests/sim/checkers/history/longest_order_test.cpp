// The partial linearization shown in the HTML report is valid, and no other one gets further.
#include <algorithm>
#include <set>

#include "core/base/prng.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/report/page/history/history_labels.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim {
namespace {

/// Register workloads enable the search heuristics, and unique values also the zone check.
enum class Commands : u8 { unique_values, few_values, any };

std::vector<std::string> drawn_words(Prng& prng, Commands commands, u64 number) {
  const std::string key = commands == Commands::any && prng.below(2) == 0 ? "b" : "a";
  const std::string value =
      std::to_string(commands == Commands::unique_values ? number : prng.below(3));
  switch (prng.below(commands == Commands::any ? 9 : 4)) {
    case 0:
    case 1: return {"GET", key};
    case 2:
    case 3: return {"SET", key, value};
    case 4: return {"INCR", key};
    case 5: return {"DEL", key};
    case 6: return {"SET", key, value, "IFEQ", "1"};
    case 7: return {"APPEND", key, value};
    default: return {"TXN", "r", "a", "", "w", "b", value};
  }
}

/// Four processes use a store that sometimes replies from stale state, or not at all.
History drawn_history(u64 seed, Commands commands, u64 size) {
  Prng prng{seed, 0, 0};
  History history;
  Model model;
  Model stale;
  std::vector<std::optional<OperationId>> running(4);
  std::vector<std::string_view> words;
  while (history.operations().size() < size) {
    const u64 process = prng.below(running.size());
    const auto id = std::exchange(running[process], std::nullopt);
    if (!id) {
      const auto drawn = drawn_words(prng, commands, history.operations().size());
      words.assign(drawn.begin(), drawn.end());
      running[process] = history.invoke(process, {}, words);
      continue;
    }
    if (prng.below(5) == 0) stale = model;
    history.words(history.operation(*id), words);
    const u64 fate = prng.below(16);
    Model& answering = prng.below(5) == 0 ? stale : model;
    const std::string reply{fate < 2 ? "" : answering.apply(*parse_command(words))};
    const Outcome outcome = fate == 0 ? Outcome::failed : fate < 3 ? Outcome::unknown : Outcome::ok;
    history.complete(*id, {}, outcome, outcome == Outcome::ok ? reply : "");
  }
  return history;
}

/// The earliest response event among the operations in `left`.
u64 first_return_of(const History& history, const std::set<OperationId>& left) {
  u64 first = kNoEvent;
  for (const OperationId id : left) first = std::min(first, history.operation(id).returned_event);
  return first;
}

/// Applies `id` if real time and the model let it come next.
bool comes_next(const History& history, OperationId id, std::set<OperationId>& left, Model& model) {
  const Operation& operation = history.operation(id);
  if (operation.invoked_event > first_return_of(history, left) || left.erase(id) == 0) return false;
  std::vector<std::string_view> words;
  history.words(operation, words);
  const std::string_view reply = model.apply(*parse_command(words));
  if (operation.outcome == Outcome::ok) return reply == history.reply(operation);
  return operation.outcome != Outcome::failed;
}

/// The latest response event that any partial linearization reaches, by brute force.
u64 furthest_of_all(const History& history, const std::set<OperationId>& left, const Model& model) {
  u64 furthest = first_return_of(history, left);
  for (const OperationId id : left) {
    if (furthest == kNoEvent) break;
    std::set<OperationId> fewer = left;
    Model next = model;
    if (!comes_next(history, id, fewer, next)) continue;
    furthest = std::max(furthest, furthest_of_all(history, fewer, next));
  }
  return furthest;
}

/// Requires that the order is valid and ends at `blocked_operation`. Returns the response event
/// that blocks it.
u64 require_legal(const History& history, const KeyLinearization& key) {
  std::set<OperationId> left(key.operations.begin(), key.operations.end());
  Model model;
  for (const OperationId id : key.order) REQUIRE(comes_next(history, id, left, model));
  const u64 end = first_return_of(history, left);
  REQUIRE(end == (key.blocked_operation ? history.operation(*key.blocked_operation).returned_event
                                        : kNoEvent));
  REQUIRE(key.blocked_operation.has_value() ==
          (key.linearizability != Linearizability::linearizable));
  if (key.blocked_operation && key.is_proven_longest) {
    REQUIRE(!comes_next(history, *key.blocked_operation, left, model));
  }
  return end;
}

}  // namespace

TEST_CASE("the longest partial linearization is legal and maximal") {
  const u64 histories = snowflk::testing::iteration_count(300, 3000, 60'000);
  u64 blocked_operation = 0;
  for (u64 seed = 0; seed < histories; ++seed) {
    CAPTURE(seed);
    const History history = drawn_history(seed, static_cast<Commands>(seed % 3), 5 + seed % 7);
    const LinearVerdict verdict = check_linearizable(history);
    bool any_stuck = false;
    for (const KeyLinearization& key : longest_linearizations(history, verdict)) {
      const std::set<OperationId> all(key.operations.begin(), key.operations.end());
      REQUIRE(require_legal(history, key) == furthest_of_all(history, all, Model{}));
      REQUIRE(key.is_proven_longest);
      any_stuck = any_stuck || key.blocked_operation;
    }
    REQUIRE(any_stuck == (verdict.linearizability == Linearizability::not_linearizable));
    blocked_operation += any_stuck ? 1 : 0;
  }
  CHECK(blocked_operation > histories / 12);
  CHECK(blocked_operation < histories / 2);
}

TEST_CASE("the partial linearization of a search that runs out of steps is legal too") {
  u64 undecided = 0;
  for (u64 seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    const History history = drawn_history(seed, static_cast<Commands>(seed % 3), 60);
    const LinearLimits limits{.steps_max = 1 + seed % 100};
    for (const KeyLinearization& key :
         longest_linearizations(history, check_linearizable(history, limits), limits)) {
      require_legal(history, key);
      undecided += key.linearizability == Linearizability::undecided ? 1 : 0;
    }
  }
  CHECK(undecided > 30);
}

TEST_CASE("the partial linearization extends up to a stale read, however old its value is") {
  testing::HistoryBuilder h;
  for (int value = 0; value < 5000; ++value) h.done(1, "SET x " + std::to_string(value), "OK");
  const OperationId first = h.done(2, "GET x", "4000");
  h.done(2, "GET x", "7");
  const auto keys = longest_linearizations(h.history(), check_linearizable(h.history()));
  REQUIRE(keys.size() == 1);
  CHECK(keys[0].order.size() == 5000);
  CHECK(keys[0].blocked_operation == first);
  CHECK(keys[0].is_proven_longest);
}

TEST_CASE("two different replies never look the same in the HTML report") {
  const std::vector<std::string_view> words{"MGET", "a", "b"};
  const auto mismatch = [&](std::string_view expected, std::string_view got) {
    return page::mismatch_label(*parse_command(words), testing::HistoryBuilder::resp(expected),
                                testing::HistoryBuilder::resp(got));
  };
  CHECK(mismatch("2", "1") == "expected 2, got 1");
  CHECK(mismatch(":2", "2") == "expected the integer 2, got \"2\"");
  CHECK(mismatch("*2\r\n$1\r\n1\r\n$3\r\nnil", "*2\r\n$1\r\n1\r\n$-1") ==
        "expected b=\"nil\", got b=nil");
  CHECK(mismatch("*2\r\n$-1\r\n$-1", "*1\r\n$-1") == "expected [nil, nil], got [nil]");
  const std::string ends(20, '-');
  CHECK(mismatch("x" + ends + "a" + ends, "x" + ends + "b" + ends) ==
        "expected \"--------a" + ends + "\" from byte 13 on, got \"--------b" + ends +
            "\" from byte 13 on");
}

TEST_CASE("the HTML report names no key for the items of KEYS") {
  const std::vector<std::string_view> words{"KEYS", "*"};
  CHECK(page::mismatch_label(*parse_command(words), "*1\r\n$1\r\na\r\n", "*1\r\n$1\r\nb\r\n") ==
        "expected [a], got [b]");
}

}  // namespace snowflk::sim
