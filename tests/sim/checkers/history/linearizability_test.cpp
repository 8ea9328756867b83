// Linearizable and non-linearizable histories, and a comparison with a brute-force search.
#include <algorithm>
#include <cstdio>
#include <ctime>

#include "core/base/prng.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"
#include "tests/support/cases.hpp"

namespace snowflk::sim {
using snowflk::sim::testing::HistoryBuilder;

namespace {

Linearizability judge(const HistoryBuilder& builder) {
  return check_linearizable(builder.history()).linearizability;
}

constexpr auto kYes = Linearizability::linearizable;
constexpr auto kNo = Linearizability::not_linearizable;

}  // namespace

TEST_CASE("a read after a write returns what was written") {
  HistoryBuilder h;
  CHECK(judge(h) == kYes);
  h.done(1, "SET x 1", "OK");
  h.done(2, "GET x", "1");
  CHECK(judge(h) == kYes);
  h.done(2, "GET x", "nil");
  CHECK(judge(h) == kNo);
}

TEST_CASE("only a key with an expiry may vanish, and it never comes back") {
  HistoryBuilder h;
  h.done(1, "SET x 1 PX 5", "OK");
  h.done(1, "RENAME x y", "OK");
  h.done(2, "PTTL y", ":3");
  HistoryBuilder kept = h;
  h.done(2, "GET y", "nil");
  CHECK(judge(h) == kYes);
  h.done(3, "GET y", "1");
  CHECK(judge(h) == kNo);
  kept.done(1, "PERSIST y", ":1");
  CHECK(judge(kept) == kYes);
  kept.done(2, "GET y", "nil");
  CHECK(judge(kept) == kNo);
}

TEST_CASE("a stale read is reported with the write that it missed") {
  HistoryBuilder h;
  h.done(1, "SET y 9", "OK");
  h.done(1, "SET x 1", "OK");
  h.done(1, "SET x 2", "OK");
  h.done(3, "GET y", "9");
  h.done(2, "GET x", "1");
  h.done(3, "GET x", "2");
  const LinearVerdict verdict = check_linearizable(h.history());
  CHECK(verdict.linearizability == kNo);
  CHECK(verdict.sentence ==
        "these operations are not linearizable: process 1: SET x 1 -> OK (0.002 s to 0.003 s); "
        "process 1: SET x 2 -> OK (0.004 s to 0.005 s); "
        "process 2: GET x -> \"1\" (0.008 s to 0.009 s)");
  REQUIRE(verdict.operations.size() == 3);
  CHECK(verdict.operations[2] == OperationId{4});
}

TEST_CASE("a read of a value that was never written is reported on its own") {
  HistoryBuilder h;
  for (int i = 0; i < 50; ++i) h.done(1, "SET x " + std::to_string(i), "OK");
  h.done(2, "GET x", "77");
  for (int i = 0; i < 50; ++i) h.done(1, "SET x " + std::to_string(i + 100), "OK");
  const LinearVerdict verdict = check_linearizable(h.history());
  CHECK(verdict.linearizability == kNo);
  REQUIRE(verdict.operations.size() == 1);
  CHECK(verdict.operations[0] == OperationId{50});
}

TEST_CASE("two concurrent writes may take effect in either order, but only in one") {
  HistoryBuilder h;
  const OperationId a = h.invoke(1, "SET x a");
  const OperationId b = h.invoke(2, "SET x b");
  h.ok(a, "OK");
  h.ok(b, "OK");
  HistoryBuilder other = h;
  h.done(3, "GET x", "a");
  other.done(3, "GET x", "b");
  CHECK(judge(h) == kYes);
  CHECK(judge(other) == kYes);
  h.done(4, "GET x", "b");
  CHECK(judge(h) == kNo);
}

TEST_CASE("a long search keeps the effects and replies of operations with several keys") {
  // The write that was invoked first took effect last, so the search tries many orders in vain.
  const auto judged = [](std::string_view deleted, std::string_view last_b) {
    HistoryBuilder h;
    std::vector<OperationId> writes{h.invoke(0, "MSET a last b last")};
    for (u64 process = 1; process <= 11; ++process) {
      writes.push_back(h.invoke(process, process % 2 == 0 ? "MSET a 0 b 0" : "MSET a 1 b 1"));
    }
    const OperationId del = h.invoke(12, "DEL a b");
    for (const OperationId write : writes) h.ok(write, "OK");
    h.ok(del, deleted);
    h.done(0, "GET a", "last");
    h.done(0, "GET b", last_b);
    const LinearVerdict verdict = check_linearizable(h.history());
    CHECK(verdict.steps > 20'000);
    return verdict.linearizability;
  };
  CHECK(judged(":2", "last") == kYes);
  CHECK(judged(":1", "last") == kNo);
  CHECK(judged(":2", "1") == kNo);
}

TEST_CASE("reads during a write see the old value and then the new one, never the old one again") {
  HistoryBuilder h;
  h.done(1, "SET x old", "OK");
  const OperationId write = h.invoke(1, "SET x new");
  h.done(2, "GET x", "old");
  h.done(3, "GET x", "new");
  HistoryBuilder wrong = h;
  h.ok(write, "OK");
  CHECK(judge(h) == kYes);
  wrong.done(2, "GET x", "old");
  wrong.ok(write, "OK");
  CHECK(judge(wrong) == kNo);
}

TEST_CASE("a write of unknown outcome may take effect late or never, but not too early") {
  HistoryBuilder h;
  h.done(1, "SET x 1", "OK");
  h.done(2, "GET x", "1");
  h.unknown(h.invoke(1, "SET x 2"));
  h.done(2, "GET x", "1");
  const HistoryBuilder never = h;
  CHECK(judge(never) == kYes);
  h.done(3, "GET x", "2");
  CHECK(judge(h) == kYes);
  h.done(3, "GET x", "1");  // it cannot be undone
  CHECK(judge(h) == kNo);

  HistoryBuilder early;
  early.done(2, "GET x", "2");
  early.unknown(early.invoke(1, "SET x 2"));
  CHECK(judge(early) == kNo);
}

TEST_CASE("a write that certainly failed takes no effect") {
  HistoryBuilder h;
  h.failed(h.invoke(1, "SET x 1"));
  h.done(2, "GET x", "1");
  CHECK(judge(h) == kNo);
}

TEST_CASE("an increment of unknown outcome counts at most once") {
  HistoryBuilder h;
  h.done(1, "INCR n", ":1");
  h.unknown(h.invoke(2, "INCR n"));
  h.unknown(h.invoke(3, "INCR n"));
  h.done(1, "INCR n", ":3");
  CHECK(judge(h) == kYes);
  HistoryBuilder twice = h;
  h.done(1, "INCR n", ":5");
  CHECK(judge(h) == kYes);
  twice.done(1, "INCR n", ":6");
  CHECK(judge(twice) == kNo);
}

TEST_CASE("many increments of unknown outcome do not make the search long") {
  HistoryBuilder h;
  for (u64 i = 0; i < 60; ++i) h.unknown(h.invoke(100 + i, "INCR n"));
  for (int i = 1; i <= 40; ++i) h.done(1, "INCR n", ":" + std::to_string(2 * i));
  CHECK(judge(h) == kYes);
  h.done(1, "INCR n", ":200");
  const LinearVerdict verdict = check_linearizable(h.history(), {.steps_max = 100'000});
  CHECK(verdict.linearizability == kNo);
}

TEST_CASE("of two compare-and-sets that expect the same value, only one succeeds") {
  HistoryBuilder h;
  h.done(1, "SET x 0", "OK");
  const OperationId a = h.invoke(1, "SET x 1 IFEQ 0");
  const OperationId b = h.invoke(2, "SET x 2 IFEQ 0");
  HistoryBuilder both = h;
  h.ok(a, "nil");
  h.ok(b, "OK");
  CHECK(judge(h) == kYes);
  both.ok(a, "OK");
  both.ok(b, "OK");
  CHECK(judge(both) == kNo);
}

TEST_CASE("a command of several keys sees them at one point in time") {
  HistoryBuilder h;
  h.done(1, "MSET a 1 b 1", "OK");
  const OperationId write = h.invoke(1, "MSET a 2 b 2");
  HistoryBuilder torn = h;
  h.done(2, "MGET a b", "*2\r\n$1\r\n2\r\n$1\r\n2");
  h.ok(write, "OK");
  CHECK(judge(h) == kYes);
  torn.done(2, "MGET a b", "*2\r\n$1\r\n1\r\n$1\r\n2");
  torn.ok(write, "OK");
  CHECK(judge(torn) == kNo);
}

TEST_CASE("a read of a part of a value is checked as one of the whole") {
  HistoryBuilder h;
  h.done(1, "SET x abc", "OK");
  h.done(2, "GETRANGE x 1 2", "bc");
  h.done(1, "SET x abd", "OK");
  HistoryBuilder stale = h;
  h.done(2, "GETRANGE x 1 2", "bd");
  CHECK(judge(h) == kYes);
  stale.done(2, "GETRANGE x 1 2", "bc");
  CHECK(judge(stale) == kNo);
}

TEST_CASE("DBSIZE makes the search check all keys together") {
  HistoryBuilder h;
  h.done(1, "SET a 1", "OK");
  h.done(1, "SET b 1", "OK");
  HistoryBuilder wrong = h;
  h.done(2, "DBSIZE", ":2");
  CHECK(judge(h) == kYes);
  CHECK(check_linearizable(h.history()).partitions == 1);
  wrong.done(2, "DBSIZE", ":1");
  CHECK(judge(wrong) == kNo);
}

TEST_CASE("a reply that was not recorded fits any reply") {
  HistoryBuilder h;
  h.done(1, "SET x 1", "");
  h.done(1, "GET x", "");
  h.done(1, "GET x", "1");
  CHECK(judge(h) == kYes);
  h.done(1, "GET x", "2");
  CHECK(judge(h) == kNo);
}

TEST_CASE("a search that has used up its steps gives no verdict") {
  HistoryBuilder h;
  for (int i = 0; i < 10; ++i) h.done(1, "SET x " + std::to_string(i), "OK");
  CHECK(check_linearizable(h.history(), {.steps_max = 5}).linearizability ==
        Linearizability::undecided);
}

namespace {

/// Adds concurrent appends and a non-linearizable read, forcing the search to try every order.
void add_hard_key(HistoryBuilder& h, const std::string& key) {
  std::vector<OperationId> open;
  for (u64 i = 0; i < 16; ++i) {
    open.push_back(h.invoke(100 + i, "APPEND " + key + " " + static_cast<char>('a' + i)));
  }
  for (const OperationId id : open) h.ok(id, "");
  h.done(1, "GET " + key, "abcdefghijklmnoo");
}

}  // namespace

TEST_CASE("a key that is too hard for the search does not hide a wrong key") {
  constexpr LinearLimits kLimits{.steps_max = 20'000};
  HistoryBuilder h;
  add_hard_key(h, "a");
  add_hard_key(h, "b");
  CHECK(check_linearizable(h.history(), kLimits).linearizability == Linearizability::undecided);
  h.done(1, "INCR c", ":1");
  h.done(1, "INCR c", ":3");
  add_hard_key(h, "d");
  const LinearVerdict verdict = check_linearizable(h.history(), kLimits);
  CHECK(verdict.linearizability == kNo);
  CHECK(verdict.steps < kLimits.steps_max);
  CHECK(verdict.sentence.find("INCR c -> 3") != std::string::npos);
}

TEST_CASE("hard keys end the search after three rounds") {
  constexpr LinearLimits kLimits{.steps_max = 20'000};
  HistoryBuilder h;
  for (char key = 'a'; key < 'k'; ++key) add_hard_key(h, std::string{key});
  h.done(1, "INCR z", ":1");
  const LinearVerdict verdict = check_linearizable(h.history(), kLimits);
  CHECK(verdict.linearizability == Linearizability::undecided);
  CHECK(verdict.steps <= 3 * kLimits.steps_max);
}

namespace {

/// Ten busy clients write, compare and set, and read one register of five values. In the end two
/// reads in a row see different values.
HistoryBuilder wrong_register(u64 seed) {
  Prng prng{seed, 0, 0};
  HistoryBuilder h;
  Model model;
  struct Running {
    OperationId id;
    std::vector<std::string> words;
    bool busy = false;
  };
  std::vector<Running> clients(10);
  const auto finish = [&](Running& client) {
    const std::vector<std::string_view> words(client.words.begin(), client.words.end());
    const std::string_view reply = model.apply(*parse_command(words));
    const bool has_value = client.words[0] == "GET" && reply != reply::kNil;
    if (has_value) h.ok(client.id, reply.substr(4, 1));
    if (!has_value) h.ok(client.id, reply == reply::kOk ? "OK" : "nil");
    client.busy = false;
  };
  for (int event = 0; event < 140; ++event) {
    const u64 at = prng.below(clients.size());
    Running& client = clients[at];
    if (client.busy) {
      finish(client);
      continue;
    }
    const std::string value = std::to_string(prng.below(5));
    const std::string other = std::to_string(prng.below(5));
    switch (prng.below(3)) {
      case 0: client.words = {"GET", "x"}; break;
      case 1: client.words = {"SET", "x", value}; break;
      default: client.words = {"SET", "x", value, "IFEQ", other}; break;
    }
    std::string command;
    for (const std::string& word : client.words) command += word + " ";
    client.id = h.invoke(at, command);
    client.busy = true;
  }
  for (Running& client : clients) {
    if (client.busy) finish(client);
  }
  h.done(20, "GET x", "1");
  h.done(20, "GET x", "2");
  return h;
}

}  // namespace

TEST_CASE("a small counterexample is found in a bounded number of steps") {
  u64 steps = 0;
  std::size_t named = 0;
  for (u64 seed = 0; seed < 40; ++seed) {
    const LinearVerdict verdict = check_linearizable(wrong_register(seed).history());
    INFO("seed " << seed << ": " << verdict.sentence);
    CHECK(verdict.linearizability == kNo);
    steps += verdict.explain_steps;
    named += verdict.operations.size();
  }
  CHECK(steps < 40 * 10'000);
  CHECK(named < 40 * 4);
  constexpr LinearLimits kTight{.explain_steps_max = 500};
  for (u64 seed = 0; seed < 40; ++seed) {
    const LinearVerdict verdict = check_linearizable(wrong_register(seed).history(), kTight);
    CHECK(verdict.linearizability == kNo);
    CHECK(verdict.explain_steps < 5'000);
  }
}

TEST_CASE("two operations explain a lost register, also in a long history with unknown outcomes") {
  HistoryBuilder h;
  for (u64 round = 0; round < 100; ++round) {
    std::vector<OperationId> writes;
    for (u64 process = 0; process < 6; ++process) {
      writes.push_back(h.invoke(process, "SET x " + std::to_string((round + process) % 10)));
    }
    for (const OperationId write : writes) h.ok(write, "OK");
  }
  for (int value = 0; value < 6; ++value) {
    h.unknown(h.invoke(8, "SET x " + std::to_string(value)));
    h.unknown(
        h.invoke(8, "SET x " + std::to_string(value + 4) + " IFEQ " + std::to_string(value + 1)));
  }
  const OperationId read = h.done(0, "GET x", "nil");
  const LinearVerdict verdict = check_linearizable(h.history(), {.steps_max = 1'000'000});
  CHECK(verdict.linearizability == kNo);
  REQUIRE(verdict.operations.size() == 2);
  CHECK(verdict.operations.back() == read);
}

TEST_CASE("two operations explain a stale read after a long past with many different values") {
  HistoryBuilder h;
  OperationId last;
  for (int value = 0; value < 1000; value += 2) {
    last = h.done(0, "SET x " + std::to_string(value), "OK");
    h.done(0, "SET x " + std::to_string(value + 1) + " IFEQ " + std::to_string(value), "OK");
  }
  const OperationId read = h.done(1, "GET x", "701");
  const LinearVerdict verdict = check_linearizable(h.history());
  REQUIRE(verdict.operations.size() == 2);
  CHECK(verdict.operations.front().value + 2 >= last.value);
  CHECK(verdict.operations.back() == read);
}

// ---- Against a search that tries every order ------------------------------------------------

namespace {

/// Tries all orders, for every choice of which operations took effect. Only for histories of a few
/// operations.
class SlowSearch {
 public:
  explicit SlowSearch(const History& history) : history_(history) {
    for (const Operation& op : history.operations()) {
      words_.emplace_back();
      history.words(op, words_.back());
      done_.push_back(op.outcome == Outcome::failed);
      must_.push_back(op.outcome == Outcome::ok);
    }
  }
  bool linearizable() { return extend(Model{}, 0); }
  /// Whether `some` are linearizable if all other operations are treated as indeterminate.
  bool explains(std::span<const OperationId> some) {
    must_.assign(must_.size(), false);
    for (const OperationId id : some) must_[id.value] = true;
    return linearizable();
  }

 private:
  /// `newest`: the last invocation of the operations so far.
  bool extend(const Model& model, u64 newest) {
    const auto ops = history_.operations();
    u64 first_return = kNoEvent;
    bool open = false;
    for (std::size_t i = 0; i < ops.size(); ++i) {
      if (done_[i] || !must_[i]) continue;
      open = true;
      first_return = std::min(first_return, ops[i].returned_event);
    }
    if (!open) return true;
    for (std::size_t i = 0; i < ops.size(); ++i) {
      if (done_[i] || ops[i].invoked_event > first_return) continue;
      if (ops[i].returned_event < newest) continue;
      Model next = model;
      const std::string_view reply = next.apply(*parse_command(words_[i]));
      if (must_[i] && reply != history_.reply(ops[i])) continue;
      done_[i] = true;
      if (extend(next, std::max(newest, ops[i].invoked_event))) return true;
      done_[i] = false;
    }
    return false;
  }
  const History& history_;
  std::vector<std::vector<std::string_view>> words_;
  std::vector<bool> done_;
  std::vector<bool> must_;
};

std::string random_command(Prng& prng) {
  static constexpr const char* kKeys[] = {"a", "b"};
  const std::string key = kKeys[prng.below(2)];
  const std::string value = std::to_string(prng.below(3));
  switch (prng.below(10)) {
    case 0:
    case 1:
    case 2: return "GET " + key;
    case 3:
    case 4: return "SET " + key + " " + value;
    case 5: return "INCR " + key;
    case 6: return "DEL " + key;
    case 7: return "SET " + key + " " + value + " IFEQ 1";
    case 8: return "MGET a b";
    default: return "MSET a " + value + " b 1";
  }
}

/// Generates a history of four processes whose operations execute atomically. Some replies come
/// from a stale replica, so only some of these histories are linearizable.
HistoryBuilder random_history(u64 seed, u64 size) {
  Prng prng{seed, 0, 0};
  HistoryBuilder h;
  Model model;
  Model stale;
  struct Running {
    bool busy = false;
    OperationId id;
    std::string command;
  };
  std::vector<Running> processes(4);
  u64 started = 0;
  while (started < size) {
    const u64 at = prng.below(processes.size());
    Running& process = processes[at];
    if (!process.busy) {
      process.command = random_command(prng);
      process.id = h.invoke(at, process.command);
      process.busy = true;
      started += 1;
      continue;
    }
    process.busy = false;
    std::vector<std::string> words;
    std::istringstream in{process.command};
    for (std::string word; in >> word;) words.push_back(word);
    const std::vector<std::string_view> views(words.begin(), words.end());
    const u64 fate = prng.below(12);
    if (prng.below(4) == 0) stale = model;
    Model& answering = prng.below(6) == 0 ? stale : model;
    const bool runs = fate != 0;
    const std::string reply =
        runs ? std::string{answering.apply(*parse_command(views))} : std::string{};
    if (fate <= 1) {
      h.unknown(process.id);
    } else {
      std::string bare = reply.substr(0, reply.size() - 2);
      if (bare.starts_with('+')) bare = "OK";
      if (bare == "$-1") bare = "nil";
      if (bare.starts_with('$')) bare = bare.substr(bare.find('\n') + 1);
      h.ok(process.id, bare);
    }
  }
  return h;
}

}  // namespace

TEST_CASE("the search agrees with one that tries every order") {
  const u64 histories = snowflk::testing::iteration_count(1200, 6000, 6000);
  u64 with = 0;
  u64 without = 0;
  for (u64 seed = 0; seed < histories; ++seed) {
    const HistoryBuilder h = random_history(seed, 5 + seed % 6);
    const bool expected = SlowSearch{h.history()}.linearizable();
    const LinearVerdict verdict = check_linearizable(h.history());
    INFO("seed " << seed << ": " << verdict.sentence);
    REQUIRE((verdict.linearizability == kYes) == expected);
    if (!expected) CHECK_FALSE(verdict.operations.empty());
    const bool by_search = verdict.explain_steps > 0;
    if (by_search) CHECK_FALSE(SlowSearch{h.history()}.explains(verdict.operations));
    (expected ? with : without) += 1;
  }
  CHECK(with > histories / 12);
  CHECK(without > histories / 12);
}

TEST_CASE("a memory of only two configurations makes the search longer, but not wrong") {
  for (u64 seed = 0; seed < 500; ++seed) {
    const HistoryBuilder h = random_history(seed, 9);
    const LinearVerdict small = check_linearizable(h.history(), {.memo_slots_max = 2});
    CHECK(small.linearizability == check_linearizable(h.history()).linearizability);
  }
}

namespace {

/// `size` operations of `processes` clients on `keys` keys. Each client is always busy.
History busy_history(u64 size, u64 processes, u64 keys) {
  Prng prng{1, 2, 3};
  History history;
  Model model;
  struct Running {
    OperationId id;
    std::vector<std::string> words;
    bool busy = false;
  };
  std::vector<Running> running(processes);
  for (u64 events = 0; events < 2 * size; ++events) {
    const Instant now{static_cast<i64>(events)};
    const u64 at = prng.below(processes);
    Running& r = running[at];
    if (!r.busy) {
      const std::string key = "key" + std::to_string(prng.below(keys));
      const bool reads = prng.below(2) == 0;
      r.words = reads ? std::vector<std::string>{"GET", key}
                      : std::vector<std::string>{"SET", key, std::to_string(events)};
      const std::vector<std::string_view> views(r.words.begin(), r.words.end());
      r.id = history.invoke(at, now, views);
    } else {
      const std::vector<std::string_view> views(r.words.begin(), r.words.end());
      history.complete(r.id, now, Outcome::ok, model.apply(*parse_command(views)));
    }
    r.busy = !r.busy;
  }
  return history;
}

}  // namespace

TEST_CASE("a million operations are checked in about as many steps") {
  for (const u64 keys : {1ULL, 1'000ULL}) {
    const History history =
        busy_history(snowflk::testing::iteration_count(50'000, 1'000'000, 1'000'000), 20, keys);
    const std::clock_t begin = std::clock();
    const LinearVerdict verdict = check_linearizable(history);
    const std::clock_t end = std::clock();
    CHECK(verdict.linearizability == kYes);
    CHECK(verdict.steps < 8 * history.operations().size());
    std::printf(
        "linearizability: %zu operations, %d keys, 20 processes: %d ms of CPU, %llu steps\n",
        history.operations().size(), static_cast<int>(keys),
        static_cast<int>((end - begin) * 1000 / CLOCKS_PER_SEC),
        static_cast<unsigned long long>(verdict.steps));
  }
}

}  // namespace snowflk::sim
