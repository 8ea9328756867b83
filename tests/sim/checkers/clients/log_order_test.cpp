// Checks histories against the committed log's order, with passing and failing cases.
#include "sim/checkers/clients/log_order.hpp"
#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "sim/checkers/clients/client_history.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"

namespace snowflk::sim {
using snowflk::sim::testing::HistoryBuilder;

namespace {

/// A history and its committed log.
struct Run {
  HistoryBuilder h;
  CommittedLog log;
  u64 index = 0;

  void apply(u64 payload_hash) {
    index += 1;
    const node::Event event = node::NodeEvent{node::Applied{
        .index = LogIndex{index}, .term = Term{1}, .payload_hash = payload_hash, .digest = 0}};
    StepView view;
    view.node = NodeId{1};
    view.events = {&event, 1};
    view.client_events = h.history().events();
    log.observe(view);
  }
  void applies(std::string_view command) {
    std::vector<std::string> words;
    std::istringstream in{std::string{command}};
    for (std::string word; in >> word;) words.push_back(word);
    const std::vector<std::string_view> views(words.begin(), words.end());
    std::vector<std::byte> payload;
    REQUIRE(kv::encode_command(views, payload));
    apply(hash64(payload, 0));
  }
  /// Invoked, applied and answered without another event in between.
  void done(u64 process, std::string_view command, std::string_view reply) {
    const OperationId id = h.invoke(process, command);
    applies(command);
    h.ok(id, reply);
  }
  /// The combined result of the log-order check and the linearizability search.
  [[nodiscard]] std::string both(const LinearLimits& limits = {}) const {
    const Finding finding = check_client_history(h.history(), log, 0, limits).finding;
    return finding ? finding->property + ": " + finding->sentence : "";
  }
  [[nodiscard]] std::string sentence(u64 preloaded_entry_count = 0) const {
    const Finding finding = check_against_log(h.history(), log, preloaded_entry_count);
    return finding ? finding->property + ": " + finding->sentence : "";
  }
};

}  // namespace

TEST_CASE("a log with each answered write in its place explains the history") {
  Run run;
  run.apply(hash64(Bytes{}, 0));  // a no-op
  run.done(1, "SET x 1", "OK");
  run.h.done(2, "GET x", "1");
  run.done(1, "INCR x", ":2");
  run.done(2, "INCR x", ":3");
  run.h.done(2, "MGET x y", "*2\r\n$1\r\n3\r\n$-1");
  run.h.done(2, "DBSIZE", ":1");
  run.h.failed(run.h.invoke(1, "SET x 9"));
  run.h.unknown(run.h.invoke(1, "SET y 1"));
  CHECK(run.sentence().empty());
  run.applies("SET y 1");  // it took effect after all
  run.h.done(2, "GET y", "1");
  CHECK(run.sentence().empty());
}

TEST_CASE("an acknowledged write without a committed entry is lost") {
  Run run;
  run.done(1, "SET x 1", "OK");
  run.h.done(1, "SET x 2", "OK");
  CHECK(run.sentence() ==
        "acknowledged_survives: process 1: SET x 2 -> OK (0.002 s to 0.003 s) is in no committed "
        "entry");
}

TEST_CASE("writes of one client take effect in the order in which it sent them") {
  Run run;
  const OperationId first = run.h.invoke(1, "SET x 1");
  const OperationId second = run.h.invoke(1 + kProcessIdStride, "SET y 1");
  const OperationId other = run.h.invoke(2, "SET z 1");
  for (const std::string_view command : {"SET z 1", "SET y 1", "SET x 1"}) run.applies(command);
  for (const OperationId id : {first, second, other}) run.h.ok(id, "OK");
  CHECK(run.sentence() ==
        "client_order: process 1000001: SET y 1 -> OK (0.001 s to 0.004 s) took effect before an "
        "earlier command of the same client: process 1: SET x 1 -> OK (0.000 s to 0.003 s)");
}

TEST_CASE("a write that is applied only after its reply counts as lost") {
  Run run;
  const OperationId id = run.h.invoke(1, "SET x 1");
  run.h.ok(id, "OK");
  run.h.done(2, "GET y", "nil");
  run.applies("SET x 1");
  CHECK_FALSE(run.sentence().empty());
}

TEST_CASE("a finding escapes the bytes of a command") {
  Run run;
  run.done(1, "INCR \xff", ":1");
  run.applies("INCR \xff");
  CHECK(run.sentence().contains(R"((INCR "\xff"))"));
}

TEST_CASE("a command that was executed twice, or despite a refusal, is detected") {
  Run twice;
  twice.done(1, "INCR n", ":1");
  twice.applies("INCR n");
  CHECK(twice.sentence().starts_with(
      "linearizability: entry 2 of term 1 (INCR n) matches no client request"));
  Run refused;
  const OperationId id = refused.h.invoke(1, "SET x 1");
  refused.applies("SET x 1");
  refused.h.failed(id);
  CHECK_FALSE(refused.sentence().empty());
  Run unknown;
  unknown.h.unknown(unknown.h.invoke(1, "INCR n"));
  unknown.applies("INCR n");
  unknown.done(2, "INCR n", ":2");
  CHECK(unknown.sentence().empty());
}

TEST_CASE("a reply that differs from that of its entry is detected") {
  Run run;
  run.done(1, "INCR n", ":1");
  run.done(1, "INCR n", ":3");
  CHECK_FALSE(run.sentence().empty());
}

TEST_CASE("equal commands may share their entries in any order that explains all replies") {
  Run run;
  const OperationId a = run.h.invoke(1, "DEL x");
  const OperationId b = run.h.invoke(2, "DEL x");
  run.done(3, "SET x 1", "OK");
  run.applies("DEL x");
  run.applies("DEL x");
  run.h.ok(a, ":0");
  run.h.ok(b, ":1");
  CHECK(run.sentence().empty());
}

TEST_CASE("a stale read is detected, and a read during a write may see either state") {
  Run run;
  run.done(1, "SET x 1", "OK");
  const OperationId write = run.h.invoke(1, "SET x 2");
  const OperationId early = run.h.invoke(2, "GET x");
  run.applies("SET x 2");
  const OperationId late = run.h.invoke(3, "GET x");
  run.h.ok(early, "1");
  run.h.ok(late, "1");  // odd, but nothing proves that it was invoked later
  run.h.ok(write, "OK");
  CHECK(run.sentence().empty());
  run.h.done(2, "GET x", "1");
  CHECK(run.sentence() ==
        "linearizability: process 2: GET x -> \"1\" (0.008 s to 0.009 s) matches no state between "
        "entry 2, the newest one already observed, and entry 2, the last one applied by then "
        "(at which the reply would be \"2\")");
}

TEST_CASE("two reads that see states in the wrong order are detected") {
  Run run;
  const OperationId write = run.h.invoke(1, "SET x 1");
  run.applies("SET x 1");
  run.h.done(2, "GET x", "1");
  run.h.done(3, "GET x", "nil");
  run.h.ok(write, "OK");
  CHECK_FALSE(run.sentence().empty());
}

TEST_CASE("a read of a value that is not applied anywhere yet is detected") {
  Run run;
  const OperationId write = run.h.invoke(1, "SET x 1");
  run.h.done(2, "GET x", "1");
  run.applies("SET x 1");
  run.h.ok(write, "OK");
  CHECK_FALSE(run.sentence().empty());
}

TEST_CASE("entries that no client asked for are detected, unless the script started with them") {
  Run run;
  run.applies("SET x 1");
  run.applies("SET x 2");
  run.h.done(1, "GET x", "2");
  CHECK_FALSE(run.sentence(1).empty());
  CHECK(run.sentence(2).empty());
  CHECK(run.sentence() ==
        "acknowledged_survives: entry 1 of term 1, applied by node 1, was not requested by any "
        "client");
}

TEST_CASE("a violation lists a few non-linearizable operations and the checker that found them") {
  Run run;
  for (int i = 0; i < 9; ++i) run.done(1, "SET y " + std::to_string(i), "OK");
  run.done(1, "SET x 1", "OK");
  run.done(1, "SET x 2", "OK");
  run.h.done(2, "GET y", "8");
  run.h.done(2, "GET x", "1");
  CHECK(run.both() ==
        "linearizability: these operations are not linearizable: process 1: SET x 1 -> OK (0.018 s "
        "to 0.019 s); process 1: SET x 2 -> OK (0.020 s to 0.021 s); process 2: GET x -> \"1\" "
        "(0.024 s to 0.025 s). The log agrees: process 2: GET x -> \"1\" (0.024 s to 0.025 s) "
        "matches no state between entry 11, the newest one already observed, and entry 11, the "
        "last one applied by then (at which the reply would be \"2\")");
  // Another operation may write this key, so only the full search can decide.
  run.h.unknown(run.h.invoke(3, "DEL x"));
  CHECK(run.both({.steps_max = 2})
            .ends_with(
                ". The history-only linearizability check reached its limit and has no verdict"));
}

TEST_CASE("a lost write is reported before its consequences") {
  Run run;
  run.done(1, "SET x 1", "OK");
  run.h.done(1, "SET x 2", "OK");
  CHECK(
      run.both().ends_with("is in no committed entry. The history-only linearizability check "
                           "disagrees: it found a valid order of all operations"));
  run.h.done(2, "GET x", "1");
  CHECK(run.both().starts_with("acknowledged_survives: process 1: SET x 2 -> OK"));
  CHECK(run.both().find("The history-only linearizability check agrees: these operations are not "
                        "linearizable: process 1: SET x 1 -> OK") != std::string::npos);
}

TEST_CASE("a violation names the operation with the wrong reply, for the failure report") {
  Run run;
  run.done(1, "SET x 1", "OK");
  run.done(1, "SET x 2", "OK");
  const OperationId stale_read = run.h.invoke(2, "GET x");
  run.h.ok(stale_read, "1");
  run.done(1, "SET y 1", "OK");
  const Finding finding = check_against_log(run.h.history(), run.log, 0);
  REQUIRE(finding);
  CHECK(finding->site.operations == std::vector{stale_read});
}

TEST_CASE("if the checkers disagree, both verdicts are reported") {
  Run twice;  // no client can notice
  twice.done(1, "SET x 1", "OK");
  twice.applies("SET x 1");
  CHECK(
      twice.both().ends_with(". The history-only linearizability check disagrees: it found a valid "
                             "order of all operations"));
  Run fine;
  fine.done(1, "SET x 1", "OK");
  CHECK(fine.both().empty());
  CHECK_FALSE(check_client_history(fine.h.history(), fine.log, 0, {}).search_hit_limit);
  CHECK(check_client_history(fine.h.history(), fine.log, 0, {.steps_max = 0}).search_hit_limit);
}

TEST_CASE("messages show a reply in readable form") {
  Run run;
  run.done(1, "SET x 1", "OK");
  run.h.unknown(run.h.invoke(2, "GETDEL x"));
  run.done(1, "GETDEL x", "2");
  CHECK(run.sentence().ends_with(" contradicts entry 2 of the log, whose reply is \"1\""));
}

}  // namespace snowflk::sim
