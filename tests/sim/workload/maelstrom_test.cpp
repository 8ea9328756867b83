// The checkers of Maelstrom's workloads, on small histories and on random executions.
#include <map>

#include <fmt/format.h>

#include "sim/checkers/history/history_text.hpp"
#include "sim/workload/maelstrom/sets/elements.hpp"
#include "sim/workload/maelstrom/sets/topology.hpp"
#include "sim/workload/maelstrom/workloads.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::maelstrom {
namespace {

/// One whole operation, in EDN.
std::string whole_call(std::string_view f, std::string_view argument, std::string_view result,
                       std::string_view type = "ok", std::string_view more = "") {
  static u64 process = 0;
  return fmt::format(
      "{{:process {0} :type :invoke :f :{1} :value {2} {5}}}\n"
      "{{:process {0} :type :{4} :f :{1} :value {3}}}\n",
      ++process, f, argument, result, type, more);
}
std::string final_call(std::string_view node, std::string_view f, std::string_view argument,
                       std::string_view result) {
  return whole_call(f, argument, result, "ok", fmt::format(":final? true :node \"{}\"", node));
}
std::string whole_txn(std::string_view steps, std::string_view type = "ok") {
  return whole_call("txn", steps, steps, type);
}

History history_of(const WorkloadSpec& workload, const std::string& text) {
  ReadDiagnostics diagnostics{.workload = &workload};
  auto history = read_history(text, diagnostics);
  INFO((history ? "" : history.error().what));
  REQUIRE(history);
  return *history;
}

/// "pass", or the property and the rule of the first finding.
std::string verdict_of(const WorkloadSpec& workload, const History& history,
                       const std::string& model) {
  const Findings findings =
      workload.check(history, {.consistency_models = {model}, .is_recorded = true});
  return findings.empty() ? "pass" : findings[0].property + ' ' + findings[0].rule;
}
std::string verdict_of(const WorkloadSpec& workload, const std::string& text,
                       const std::string& model = "strict-serializable") {
  return verdict_of(workload, history_of(workload, text), model);
}

TEST_CASE("a set may be stale until the end, when every node has every element") {
  const std::string start = whole_call("add", "1", "1") + whole_call("add", "2", "2", "info") +
                            whole_call("read", "nil", "nil");
  const auto ending = [&](const char* first, const char* second) {
    return verdict_of(kGSet, start + final_call("n1", "read", "nil", first) +
                                 final_call("n2", "read", "nil", second));
  };
  CHECK(ending("[1]", "[1 1]") == "pass");
  CHECK(ending("[]", "[1]") == "set_contents lost");
  CHECK(ending("[1]", "[1 2]") == "set_contents lost");
  CHECK(ending("[1]", "[1 \"1\"]") == "set_contents unsent");
  CHECK(verdict_of(kGSet, start) == "set_contents lost");
  CHECK(verdict_of(kGSet, whole_call("read", "nil", "[1]") + start) == "set_contents unsent");
  CHECK(verdict_of(kGSet, whole_call("add", "1", "1") + whole_call("read", "nil", "[1]") +
                              whole_call("read", "nil", "nil", "info")) == "pass");
  CHECK(verdict_of(kGSet, whole_call("add", "1", "1", "info") +
                              whole_call("add", "2", "2", "fail") +
                              final_call("n1", "read", "nil", "[]")) == "pass");
  CHECK(verdict_of(kBroadcast, whole_call("broadcast", "1", "1", "fail") +
                                   whole_call("read", "nil", "[1]")) == "set_contents failed");
}

TEST_CASE("the stable latency ends at the last read that lacks an element") {
  const auto read = [](int time, const char* result) {
    return whole_call("read", "nil", result, "ok", fmt::format(":time {}", time));
  };
  const std::string add =
      "{:process 0 :type :invoke :f :add :value 1 :time 5}\n"
      "{:process 0 :type :ok :f :add :time 10}\n";
  const auto latencies =
      stable_latencies(history_of(kGSet, add + read(20, "[]") + read(40, "[]") + read(50, "[1]")));
  CHECK(latencies == std::vector{Duration{30}});
}

TEST_CASE("a counter ends at the acknowledged sum plus some of the unanswered additions") {
  const std::string start = whole_call("add", "3", "3") + whole_call("add", "-5", "-5", "info") +
                            whole_call("add", "2", "2", "info") +
                            whole_call("add", "9", "9", "fail");
  for (int value = -7; value <= 14; ++value) {
    const std::string text = std::to_string(value);
    const bool is_sum = value == 3 || value == -2 || value == 5 || value == 0;
    CHECK((verdict_of(kPnCounter, start + final_call("n1", "read", "nil", text)) == "pass") ==
          is_sum);
    CHECK((verdict_of(kPnCounter, start + whole_call("read", "nil", text)) == "pass") ==
          (-5 <= value && value <= 5));
  }
  CHECK(verdict_of(kPnCounter, start + final_call("n1", "read", "nil", "3") +
                                   final_call("n2", "read", "nil", "5")) ==
        "replicas_agree differ");
}

TEST_CASE("sends and polls agree on one log") {
  const auto send = [](int message, int offset, const char* type = "ok") {
    return whole_call("send", fmt::format(R"({{"key" "k" "msg" {}}})", message),
                      std::to_string(offset), type);
  };
  const std::string start = send(1, 10) + send(2, 20) + send(3, 0, "fail") + send(4, 0, "info");
  const auto poll = [&](int from, const char* pairs) {
    return verdict_of(kKafka, start + whole_call("poll", fmt::format(R"({{"k" {}}})", from),
                                                 fmt::format(R"({{"k" {}}})", pairs)));
  };
  CHECK(poll(0, "[[10 1] [15 4] [20 2]]") == "pass");
  CHECK(poll(11, "[[20 2]]") == "pass");
  CHECK(poll(0, "nil") == "pass");
  CHECK(poll(0, "[[20 2]]") == "kafka_log poll-skip");
  CHECK(poll(0, "[[20 2] [10 1]]") == "kafka_log poll-order");
  CHECK(poll(11, "[[10 1]]") == "kafka_log poll-order");
  CHECK(poll(0, "[[10 2]]") == "kafka_log inconsistent-offsets");
  CHECK(poll(21, "[[30 2]]") == "kafka_log duplicate");
  CHECK(poll(21, "[[30 3]]") == "kafka_log aborted-read");
  CHECK(poll(21, "[[30 5]]") == "kafka_log unsent");
  const std::string whole = final_call("n1", "poll", R"({"k" 0})", R"({"k" [[10 1] [20 2]]})");
  CHECK(verdict_of(kKafka, start + whole) == "pass");
  CHECK(verdict_of(kKafka, start + whole + final_call("n2", "poll", R"({"k" 0})", "{}")) ==
        "kafka_log lost");
}

TEST_CASE("a consumer of Jepsen's kafka test keeps its positions until it gives up a key") {
  const auto by_one_process = [](std::string_view f, std::string_view sent, std::string_view got) {
    return fmt::format("0 :invoke :{0} {1}\n0 :ok :{0} {2}\n", f, sent, got);
  };
  const std::string assign = by_one_process("assign", R"(["k"])", R"(["k"])");
  const std::string poll = by_one_process("poll", "[[:poll]]", R"([[:poll {"k" [[0 1]]}]])");
  const std::string start =
      by_one_process("send", R"([[:send "k" 1]])", R"([[:send "k" [0 1]]])") + assign + poll;
  CHECK(verdict_of(kKafka, start + assign + poll) == "kafka_log poll-order");
  CHECK(verdict_of(kKafka, start + by_one_process("assign", "[]", "[]") + assign + poll) == "pass");
}

TEST_CASE("a node may keep the highest or the latest commit") {
  const auto commit = [](int offset) {
    const std::string message = fmt::format(R"({{"key" "k" "msg" {}}})", offset);
    return whole_call("send", message, std::to_string(offset)) +
           whole_call("commit_offsets", fmt::format(R"({{"k" {}}})", offset), "nil");
  };
  const auto lists = [&](const char* offsets) {
    return verdict_of(kKafka, commit(2) + commit(7) + commit(5) +
                                  final_call("n1", "list_committed_offsets", R"(["k"])", offsets));
  };
  CHECK(lists(R"({"k" 7})") == "pass");
  CHECK(lists(R"({"k" 5})") == "pass");
  CHECK(lists(R"({"k" 2})") == "committed_offsets lost");
  CHECK(lists("{}") == "committed_offsets lost");
  CHECK(lists(R"({"k" 8})") == "committed_offsets uncommitted");
}

TEST_CASE("each anomaly is forbidden from its model on") {
  const std::vector<std::string> models{"read-uncommitted", "read-committed", "snapshot-isolation",
                                        "serializable", "strict-serializable"};
  const auto check = [&](const WorkloadSpec& workload, const std::string& name, std::size_t from,
                         const std::string& text) {
    for (std::size_t at = 0; at < models.size(); ++at) {
      INFO(text << models[at]);
      CHECK(verdict_of(workload, text, models[at]) == (at < from ? "pass" : "isolation " + name));
    }
  };
  const auto txns = [](auto... steps) { return (whole_txn(steps) + ...); };
  const WorkloadSpec& lists = kTxnListAppend;
  check(lists, "G0", 0,
        txns("[[:append 1 1] [:append 2 1]]", "[[:append 1 2] [:append 2 2]]",
             "[[:r 1 [1 2]] [:r 2 [2 1]]]"));
  check(lists, "garbage-read", 0, txns("[[:r 1 [7]]]"));
  check(lists, "duplicate-elements", 0, txns("[[:append 1 1]]", "[[:r 1 [1 1]]]"));
  check(lists, "G1a", 1, whole_txn("[[:append 1 1]]", "fail") + txns("[[:r 1 [1]]]"));
  check(lists, "G1b", 1, txns("[[:append 1 1] [:append 1 2]]", "[[:r 1 [1]]]"));
  check(lists, "G1c", 1, txns("[[:append 1 1] [:r 2 [1]]]", "[[:append 2 1] [:r 1 [1]]]"));
  check(lists, "future-read", 1, txns("[[:r 1 [1]] [:append 1 1]]"));
  check(lists, "incompatible-order", 1,
        txns("[[:append 1 1]]", "[[:append 1 2]]", "[[:r 1 [1]]]", "[[:r 1 [2]]]"));
  check(lists, "internal", 2, txns("[[:append 1 1] [:r 1 nil]]"));
  check(lists, "lost-update", 2, txns("[[:r 1 nil] [:append 1 1]]", "[[:r 1 nil] [:append 1 2]]"));
  check(lists, "G-single", 2, txns("[[:append 1 1] [:append 2 1]]", "[[:r 1 [1]] [:r 2 nil]]"));
  check(lists, "G-nonadjacent", 2,
        txns("[[:append 1 1]]", "[[:append 2 1]]", "[[:r 1 [1]] [:r 2 nil]]",
             "[[:r 1 nil] [:r 2 [1]]]"));
  check(lists, "G2-item", 3, txns("[[:r 1 nil] [:append 2 1]]", "[[:r 2 nil] [:append 1 1]]"));
  check(lists, "G-single-realtime", 4, txns("[[:append 1 1]]", "[[:r 1 nil]]"));

  const WorkloadSpec& registers = kTxnRwRegister;
  check(registers, "G0", 0,
        txns("[[:w 1 1] [:w 2 1]]", "[[:w 1 2] [:w 2 2]]") +
            final_call("n1", "txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 1] [:r 2 2]]"));
  check(registers, "G1b", 1, txns("[[:w 1 1] [:w 1 2]]", "[[:r 1 1]]"));
  check(registers, "lost-update", 2, txns("[[:r 1 nil] [:w 1 1]]", "[[:r 1 0] [:w 1 2]]"));
  check(registers, "G2-item", 3, txns("[[:r 1 nil] [:w 2 1]]", "[[:r 2 nil] [:w 1 1]]"));
  check(registers, "G-single-realtime", 4, txns("[[:w 1 1]]", "[[:w 1 2]]", "[[:r 1 1]]"));
  check(registers, "garbage-read", 0, txns("[[:r 1 7]]"));
  check(registers, "other-result", 0, whole_call("txn", "[[:w 1 1]]", "[[:w 1 2]]"));
  check(registers, "G1a", 1, whole_txn("[[:w 1 1]]", "fail") + txns("[[:r 1 1]]"));
  check(registers, "internal", 2, txns("[[:w 1 1]]", "[[:w 1 2] [:r 1 1]]"));
  CHECK(verdict_of(registers, txns("[[:w 1 1]]", "[[:w 1 1]]")) == "workload ");
}

TEST_CASE("in the end, replicas agree and have the acknowledged writes") {
  const auto ending = [](const std::string& start, const char* first, const char* second) {
    const auto read = [](const char* node, const char* value) {
      return final_call(node, "txn", "[[:r 1 nil]]", fmt::format("[[:r 1 {}]]", value));
    };
    return verdict_of(kTxnRwRegister, start + read("n1", first) + read("n2", second),
                      "read-uncommitted");
  };
  const std::string both = whole_txn("[[:w 1 1]]") + whole_txn("[[:w 1 2]]");
  CHECK(ending(both, "1", "1") == "pass");
  CHECK(ending(both, "1", "2") == "replicas_agree differ");
  CHECK(ending(both, "nil", "nil") == "replicas_agree lost");
  CHECK(ending(both, "7", "7") == "isolation garbage-read");
  for (const char* type : {"info", "fail"}) {
    CHECK(ending(whole_txn("[[:w 1 1]]", type), "nil", "nil") == "pass");
    CHECK(ending(whole_txn("[[:w 1 1]]", type), "7", "7") == "isolation garbage-read");
  }
}

TEST_CASE("a register's write that nobody has seen takes no part in a cycle") {
  const std::string seen = whole_txn("[[:w 1 1] [:w 2 1]]");
  const std::string end = final_call("n1", "txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 1] [:r 2 1]]");
  CHECK(verdict_of(kTxnRwRegister, seen + whole_txn("[[:w 1 2]]", "info") + end) == "pass");
}

TEST_CASE("a cycle is in a blind spot of Maelstrom only if it needs the final state") {
  const auto is_blind = [](const std::string& text) {
    const Findings findings = kTxnRwRegister.check(history_of(kTxnRwRegister, text),
                                                   {.consistency_models = {"serializable"}});
    REQUIRE(findings.size() == 1);
    return findings[0].details.contains("Maelstrom does not check");
  };
  CHECK(!is_blind(whole_txn("[[:r 1 nil] [:w 2 1]]") + whole_txn("[[:r 2 nil] [:w 1 1]]")));
  CHECK(is_blind(whole_txn("[[:w 1 1] [:w 2 1]]") + whole_txn("[[:w 1 2] [:w 2 2]]") +
                 final_call("n1", "txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 1] [:r 2 2]]")));
}

/// A database with multiple versions. A transaction reads the state at its start. With
/// `checks_reads`, it commits only if nothing that it uses has changed since then; otherwise that
/// applies only to what it writes, which is snapshot isolation.
History run_on_snapshots(const WorkloadSpec& workload, u64 seed, bool checks_reads) {
  struct Running {
    OperationId id;
    Json steps;
    std::map<Json, Json> snapshot;
  };
  Prng prng{seed, 0, 0};
  const auto generator = workload.make_generator({.key_count = 3});
  History history;
  std::map<Json, Json> data;
  std::map<u64, Running> running;
  for (i64 time = 0; time < 300; ++time) {
    const u64 process = prng.below(4);
    auto ended = running.extract(process);
    if (!ended) {
      const Request request = generator->next(1, prng);
      const std::vector<std::string> words = words_of(request);
      const std::vector<std::string_view> views(words.begin(), words.end());
      running[process] = {history.invoke(process, Instant{time}, views), request.argument, data};
      continue;
    }
    auto& [id, steps, snapshot] = ended.mapped();
    const bool commits = std::ranges::all_of(steps, [&, &old = snapshot](const Json& step) {
      return (step[0] == "r" && !checks_reads) || old[step[1]] == data[step[1]];
    });
    for (Json& step : steps) {
      Json& value = snapshot[step[1]];
      if (step[0] == "r") step[2] = value;
      if (step[0] == "w") value = step[2];
      if (step[0] == "append") value.push_back(step[2]);
      if (step[0] != "r" && commits) data[step[1]] = value;
    }
    const Outcome known = commits ? Outcome::ok : Outcome::failed;
    const Outcome outcome = prng.chance({1, 10}) ? Outcome::unknown : known;
    history.complete(id, Instant{time}, outcome, outcome == Outcome::ok ? reply_of(steps) : "");
  }
  return history;
}

TEST_CASE("random executions meet the model of their database, and no stronger one") {
  for (const WorkloadSpec* workload : {&kTxnListAppend, &kTxnRwRegister}) {
    int write_skews = 0;
    for (u64 seed = 1; seed <= 150; ++seed) {
      INFO(workload->name << " seed " << seed);
      CHECK(verdict_of(*workload, run_on_snapshots(*workload, seed, true), "strict-serializable") ==
            "pass");
      const History history = run_on_snapshots(*workload, seed, false);
      CHECK(verdict_of(*workload, history, "strong-snapshot-isolation") == "pass");
      write_skews += verdict_of(*workload, history, "serializable") == "isolation G2-item" ? 1 : 0;
    }
    CHECK(write_skews >= 10);
  }
}

TEST_CASE("a malformed event is an error with its line") {
  const auto error_in = [](const std::string& text) {
    ReadDiagnostics diagnostics{.workload = &kTxnListAppend};
    const auto history = read_history(whole_txn("[[:r 1 nil]]") + text, diagnostics);
    return history
               ? ""
               : fmt::format("{}: {}", history.error().line, history.error().what.substr(0, 24));
  };
  CHECK(error_in(whole_txn("[[:w 1 1]]")) == "3: expected the argument of");
  CHECK(error_in(whole_call("txn", "[[:r 1 nil]]", "[[:r 1 7]]")) == "4: expected the result of t");
  CHECK(error_in("{:process 0 :type :ok :f :txn}") == "3: expected an invoke of pr");
}

TEST_CASE("topologies are Maelstrom's") {
  const std::vector<std::string> nodes{"a", "b", "c", "d", "e"};
  CHECK(topology_of("grid", nodes).dump() ==
        R"({"a":["d","b"],"b":["e","c","a"],"c":["b"],"d":["a","e"],"e":["b","d"]})");
  CHECK(topology_of("tree", nodes).dump() ==
        R"({"a":["b","c"],"b":["a","d","e"],"c":["a"],"d":["b"],"e":["b"]})");
  CHECK(topology_of("total", nodes)["c"].dump() == R"(["a","b","d","e"])");
  CHECK(topology_of("line", std::span{nodes}.first(1)).dump() == R"({"a":[]})");
}

}  // namespace
}  // namespace snowflk::sim::maelstrom
