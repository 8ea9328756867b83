// Histories of other systems are read, ours are written and read again, and anything else is
// refused.
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/checkers/history/read/derived_history.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/history/history_builder.hpp"

namespace snowflk::sim {
using snowflk::sim::testing::HistoryBuilder;

namespace {

std::string verdict_of(const std::string& text) {
  const auto history = read_history(text);
  if (!history) return std::to_string(history.error().line) + ": " + history.error().what;
  return std::string{name_of(check_linearizable(*history).linearizability)};
}

/// The significant content of a history, as text.
std::string content(const History& history) {
  std::string out;
  for (const Operation& operation : history.operations()) {
    out += std::to_string(operation.process) + " " + std::to_string(operation.invoked_event) + " " +
           std::to_string(operation.returned_event) + " " + std::string{name_of(operation.outcome)};
    for (u32 at = 0; at < operation.word_count; ++at) {
      out += " " + std::string{history.word(operation, at)};
    }
    out += " -> " + std::string{history.reply(operation)} + "\n";
  }
  return out;
}

HistoryBuilder rich_history() {
  HistoryBuilder h;
  h.done(0, "SET x 1", "OK");
  const OperationId write = h.invoke(1, "SET x \xff\xfe");
  h.done(2, "GET x", "1");
  h.done(2, "GET y", "nil");
  h.ok(write, "OK");
  h.failed(h.invoke(0, "INCR n"));
  h.unknown(h.invoke(3, "APPEND s \"q\\"));
  h.done(3, "MGET x n", "*2\r\n$2\r\n\xff\xfe\r\n$-1");
  h.done(0, "INCR x", "-ERR value is not an integer or out of range");
  h.done(0, "INCRBY n -7", ":-7");
  h.invoke(0, "DEL x n");
  return h;
}

TEST_CASE("a completion must match the command and key of its invocation") {
  const auto other = read_history(
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"GET\",\"args\":[\"x\"]}\n"
      "{\"process\":0,\"type\":\"ok\",\"f\":\"SET\",\"reply\":null}\n");
  REQUIRE(!other);
  CHECK(other.error().line == 2);
  CHECK(other.error().what ==
        "expected the completion of the command GET, which process 0 invoked, found SET");
  const auto key = read_history(
      "{:process 0, :type :invoke, :f :get, :key \"x\", :value nil}\n"
      "{:process 0, :type :ok, :f :get, :key \"y\", :value \"1\"}\n");
  REQUIRE(!key);
  CHECK(key.error().what ==
        "expected the completion of an operation on key x, which process 0 invoked, found y");
  CHECK(
      read_history("{\"process\":0,\"type\":\"invoke\",\"f\":\"get\",\"args\":[\"x\"]}\n"
                   "{\"process\":0,\"type\":\"ok\",\"f\":\"GET\",\"reply\":null}\n"));
}

TEST_CASE("a file without an event is not a history") {
  for (const std::string_view text :
       {"", "\n \n", "[]", ";; nothing\n",
        "{\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"kill\"}\n"}) {
    INFO(text);
    CHECK(!read_history(text));
  }
}

}  // namespace

TEST_CASE("our own format keeps everything in a history") {
  const HistoryBuilder h = rich_history();
  const auto text = write_history(h.history(), HistoryFormat::ndjson);
  REQUIRE(text);
  const auto again = read_history(*text);
  REQUIRE(again);
  CHECK(write_history(*again, HistoryFormat::ndjson) == text);
  CHECK(again->operations().size() == h.history().operations().size());
  CHECK(check_linearizable(*again).linearizability == Linearizability::linearizable);
  CHECK(content(*again) == content(h.history()));
}

TEST_CASE("our own format is one JSON object per event") {
  HistoryBuilder h;
  h.done(7, "SET x 1", "OK");
  CHECK(write_history(h.history(), HistoryFormat::ndjson) ==
        "{\"process\":7,\"type\":\"invoke\",\"f\":\"SET\",\"args\":[\"x\",\"1\"],\"time\":0}\n"
        "{\"process\":7,\"type\":\"ok\",\"f\":\"SET\",\"reply\":{\"status\":\"OK\"},"
        "\"time\":1000000}\n");
}

TEST_CASE("the reply of a plain SET may be written as a string") {
  const std::string set = R"({"process":0,"type":"invoke","f":"SET","args":["x","1"]}
{"process":0,"type":"ok","f":"SET","reply":)";
  CHECK(verdict_of(set + R"("OK"})") == verdict_of(set + R"({"status":"OK"}})"));
  CHECK(verdict_of(set + R"("OK"})") != verdict_of(set + R"("NO"})"));
}

TEST_CASE("a Knossos history of a register is checked") {
  const std::string good = R"(; a comment
{:process 0, :type :invoke, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :ok, :f :read, :value 1}
{:process :nemesis, :type :info, :f :start, :value nil}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :ok, :f :cas, :value [1 2]}
{:process 1, :type :invoke, :f :cas, :value [1 3]}
{:process 1, :type :fail, :f :cas, :value [1 3]}
{:process 0, :type :invoke, :f :write, :value 9}
{:process 0, :type :info, :f :write, :value 9, :error :timeout}
{:process 1, :type :invoke, :f :read, :value nil}
)";
  CHECK(verdict_of(good + "{:process 1, :type :ok, :f :read, :value 2}") == "linearizable");
  CHECK(verdict_of(good + "{:process 1, :type :ok, :f :read, :value 9}") == "linearizable");
  CHECK(verdict_of(good + "{:process 1, :type :ok, :f :read, :value 3}") == "not_linearizable");
  CHECK(verdict_of(good + "{:process 1, :type :ok, :f :read, :value nil}") == "not_linearizable");
}

TEST_CASE("histories of independent registers, in one vector, with tags, are checked") {
  const std::string text = R"(
[#jepsen.history.Op{:index 0, :time 5, :type :invoke, :process 0, :f :write, :value [1 7]}
 {:type :ok, :process 0, :f :write, :value [1 7]}
 {:type :invoke, :process 0, :f :cas, :value [2 [nil 3]]}
 {:type :ok, :process 0, :f :cas, :value [2 [nil 3]]}
 {:type :invoke, :process 0, :f :read, :value [1 nil]}
 {:type :ok, :process 0, :f :read, :value [1 7]} #_{:left :out}
 {:type :invoke, :process 0, :f :read, :value [2 nil]}
 {:type :ok, :process 0, :f :read, :value [2 VALUE]}])";
  std::string three = text;
  three.replace(three.find("VALUE"), 5, "3");
  CHECK(verdict_of(three) == "linearizable");
  std::string seven = text;
  seven.replace(seven.find("VALUE"), 5, "7");
  CHECK(verdict_of(seven) == "not_linearizable");
}

TEST_CASE("a key-value log of Porcupine is checked") {
  const std::string log = R"({:process 0, :type :invoke, :f :append, :key "4", :value "x 0 0 y"}
{:process 1, :type :invoke, :f :get, :key "4", :value nil}
{:process 1, :type :ok, :f :get, :key "4", :value ""}
{:process 0, :type :ok, :f :append, :key "4", :value "x 0 0 y"}
{:process 1, :type :invoke, :f :put, :key "3", :value "b"}
{:process 1, :type :ok, :f :put, :key "3", :value "b"}
{:process 1, :type :invoke, :f :get, :key "4", :value nil}
)";
  CHECK(verdict_of(log + R"({:process 1, :type :ok, :f :get, :key "4", :value "x 0 0 y"})") ==
        "linearizable");
  CHECK(verdict_of(log + R"({:process 1, :type :ok, :f :get, :key "4", :value ""})") ==
        "not_linearizable");
}

TEST_CASE("the lines of a Jepsen log are checked") {
  const std::string log =
      "INFO  jepsen.core - Worker 0 starting\n"
      "INFO  jepsen.util - 0\t:invoke\t:write\t3\n"
      "INFO  jepsen.util - 0\t:ok\t:write\t3\n"
      "INFO  jepsen.util - 1\t:invoke\t:cas\t[4 5]\n"
      "INFO  jepsen.util - 1\t:fail\t:cas\t[4 5]\n"
      "INFO  jepsen.util - 2\t:invoke\t:read\tnil\n"
      "INFO  jepsen.util - 2\t:fail\t:read\t:timed-out\n"
      "INFO  jepsen.util - 1\t:invoke\t:cas\t[3 4]\n";
  CHECK(verdict_of(log + "INFO  jepsen.util - 1\t:ok\t:cas\t[3 4]\n") == "linearizable");
  CHECK(verdict_of(log + "INFO  jepsen.util - 1\t:info\t:cas\t:timed-out\n") == "linearizable");
  CHECK(verdict_of(log + "INFO  jepsen.util - 1\t:fail\t:cas\t[3 4]\n") == "linearizable");
  CHECK(verdict_of(log + "INFO  jepsen.util - 1\t:fail\t:cas\t[3 4]\n" +
                   "INFO  jepsen.util - 1\t:invoke\t:read\tnil\n" +
                   "INFO  jepsen.util - 1\t:ok\t:read\t4\n") == "not_linearizable");
}

TEST_CASE("a history.txt and the lines of today's jepsen.log are checked") {
  const std::string now = "2026-01-02 03:04:05,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ";
  for (const std::string& before : {std::string{}, now}) {
    INFO(before);
    const std::string log = before + "0\t:invoke\t:write\t1\n" + before + "0\t:ok\t:write\t1\n" +
                            before + ":nemesis\t:info\t:start\tnil\n" + before +
                            "1\t:invoke\t:read\tnil\n" + before + "1\t:ok\t:read\t";
    CHECK(verdict_of(log + "1\n") == "linearizable");
    CHECK(verdict_of(log + "2\n") == "not_linearizable");
    const std::string text = before + "2\t:invoke\t:write\t\"INFO - x\"\n";
    CHECK(verdict_of(text + log + "1\n") == "linearizable");
    CHECK(verdict_of(log + "2\n" + text) == "not_linearizable");
  }
}

TEST_CASE("an incomplete line or list is refused, and not skipped") {
  CHECK(verdict_of("0\t:invoke\t:write\t1\n0\t:ok\n") ==
        "2: expected an operation such as :read or :write after the event type");
  CHECK(verdict_of("0 :invoke :read nil\n0 ok :read 2\n") ==
        "2: expected a colon before the type of the event");
  CHECK(verdict_of("()") == "1: expected client events, found none");
  CHECK(verdict_of(R"({"process":0,"type":"invoke","f":"TXN","args":["z","x","1"]})") ==
        "1: expected a supported command, found a step that is neither r nor w in TXN");
}

TEST_CASE("a mutex has one holder") {
  const auto event = [](int process, const std::string& type, const std::string& f) {
    return "{:process " + std::to_string(process) + ", :type :" + type + ", :f :" + f +
           ", :value nil}\n";
  };
  const std::string first = event(0, "invoke", "acquire") + event(0, "ok", "acquire");
  const std::string second = event(1, "invoke", "acquire") + event(1, "ok", "acquire");
  const std::string release = event(0, "invoke", "release") + event(0, "ok", "release");
  CHECK(verdict_of(first + second) == "not_linearizable");
  CHECK(verdict_of(first + release + second) == "linearizable");
  CHECK(verdict_of(first + release + event(1, "invoke", "release") + event(1, "ok", "release")) ==
        "not_linearizable");
}

TEST_CASE("a transaction reads and writes its registers at once") {
  const auto txn = [](int process, const std::string& asked, const std::string& answered) {
    const std::string begin = "{:process " + std::to_string(process) + ", :type :";
    return begin + "invoke, :f :txn, :value " + asked + "}\n" + begin + "ok, :f :txn, :value " +
           answered + "}\n";
  };
  const std::string writes = txn(0, "[[:w :x 1] [:w :y 1]]", "[[:w :x 1] [:w :y 1]]");
  const std::string read = "[[:r :x nil] [:r :y nil]]";
  CHECK(verdict_of(writes + txn(1, read, "[[:r :x 1] [:r :y 1]]")) == "linearizable");
  CHECK(verdict_of(writes + txn(1, read, "[[:r :x 1] [:r :y nil]]")) == "not_linearizable");
  const std::string moves = txn(1, "[[:r :x nil] [:w :y 2]]", "[[:r :x 1] [:w :y 2]]");
  CHECK(verdict_of(writes + moves + txn(0, read, "[[:r :x 1] [:r :y 2]]")) == "linearizable");
  CHECK(verdict_of(writes + moves + txn(0, read, "[[:r :x 1] [:r :y 1]]")) == "not_linearizable");
  CHECK(verdict_of(txn(0, "[[:append :x 1]]", "[[:append :x 1]]")) ==
        "1: expected [[:r key value] [:w key value] ...] as :value of txn");
}

TEST_CASE("every key can have an initial value") {
  const auto history = read_history(
      "({:process 0, :type :invoke, :f :read, :value nil}\n"
      " {:process 0, :type :ok, :f :read, :value 0})");
  REQUIRE(history);
  CHECK(check_linearizable(*history).linearizability == Linearizability::not_linearizable);
  CHECK(check_linearizable(with_initial_values(*history, "0")).linearizability ==
        Linearizability::linearizable);
}

TEST_CASE("an array of Porcupine's operations is checked by its times") {
  const std::string array = R"([
    {"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"1"},"Call":0,"Output":{},"Return":10},
    {"ClientId":1,"Input":{"Op":"get","Key":"x"},"Call":CALL,"Output":{"Value":""},"Return":20}])";
  std::string touching = array;
  touching.replace(touching.find("CALL"), 4, "10");
  CHECK(verdict_of(touching) == "linearizable");
  std::string later = array;
  later.replace(later.find("CALL"), 4, "11");
  CHECK(verdict_of(later) == "not_linearizable");
}

TEST_CASE("nested replies and aborted transactions keep their verdict when read again") {
  for (const std::string value : {"1", "2"}) {
    History history;
    const auto add = [&](const std::vector<std::string_view>& words, const std::string& reply) {
      history.complete(history.invoke(0, {}, words), {}, Outcome::ok, reply);
    };
    add({"SNOWFLK.EXEC", "3", "UNCHANGED", "x", "4", "2", "INCR", "x"}, "*-1\r\n");
    add({"SNOWFLK.EXEC", "2", "INCR", "x", "2", "MGET", "x"},
        "*2\r\n:1\r\n*1\r\n$1\r\n" + value + "\r\n");
    CHECK(verdict_of(*write_history(history, HistoryFormat::ndjson)) ==
          (value == "1" ? "linearizable" : "not_linearizable"));
  }
}

TEST_CASE("histories written for Knossos and Porcupine keep their verdict when read again") {
  HistoryBuilder h;
  h.done(0, "SET x 1", "OK");
  const OperationId write = h.invoke(1, "SET x 2");
  h.done(2, "GET x", "1");
  h.done(2, "GET \"y", "nil");
  h.ok(write, "OK");
  HistoryBuilder wrong = h;
  h.done(2, "GET x", "2");
  wrong.done(2, "GET x", "1");
  for (const HistoryFormat form : {HistoryFormat::knossos, HistoryFormat::porcupine}) {
    CHECK(verdict_of(*write_history(h.history(), form)) == "linearizable");
    CHECK(verdict_of(*write_history(wrong.history(), form)) == "not_linearizable");
  }
  HistoryBuilder cas;
  cas.done(0, "SET x 1 NX", "OK");
  cas.done(0, "SET x 2 IFEQ 1", "OK");
  cas.done(0, "SET x 3 IFEQ 1", "nil");
  CHECK(verdict_of(*write_history(cas.history(), HistoryFormat::knossos)) == "linearizable");
  cas.done(0, "INCR x", ":3");
  CHECK(write_history(cas.history(), HistoryFormat::knossos).error() ==
        "the format knossos cannot express process 0: INCR x -> 3 (0.006 s to 0.007 s)");
}

TEST_CASE("an exported history keeps the meaning of failed and indeterminate operations") {
  const auto exported = [](const std::string& text, HistoryFormat form) {
    const auto history = read_history(text);
    REQUIRE(history.has_value());
    return write_history(*history, form);
  };
  // Process 0 continues after its write, and process 1 reads the value of that write.
  const auto read_after = [](const std::string& outcome) {
    return "0 :invoke :write 1\n0 " + outcome +
           " :write 1\n0 :invoke :write 2\n0 :ok :write 2\n1 :invoke :read nil\n1 :ok :read 1\n";
  };
  for (const HistoryFormat form : {HistoryFormat::knossos, HistoryFormat::porcupine}) {
    CHECK(verdict_of(*exported(read_after(":fail"), form)) == "not_linearizable");
    const std::string indeterminate = *exported(read_after(":info"), form);
    CHECK(verdict_of(indeterminate) == "linearizable");
    CHECK(indeterminate.contains("{:process 2, :type :ok"));
    CHECK_FALSE(indeterminate.contains("{:process 0, :type :ok"));
  }
  CHECK(exported("0 :invoke :write 1\n0 :fail :write 1\n", HistoryFormat::porcupine).error() ==
        "the format porcupine cannot express a history in which every operation failed");
}

TEST_CASE("a text that is not a history is refused with its line and with what was expected") {
  const std::string invoke = R"({"process":0,"type":"invoke","f":"GET","args":["x"]})"
                             "\n";
  CHECK(verdict_of("") == "1: expected client events, found none");
  CHECK(verdict_of(" \n\n") == "1: expected client events, found none");
  CHECK(verdict_of("\n\nhello") ==
        "3: expected events as JSON objects ({\"process\": ...}), as EDN maps ({:process ...}), or "
        "as Jepsen log lines (0 :invoke :write 1)");
  CHECK(verdict_of(invoke + R"({"process":0,"type":"ok","f":"G)") ==
        "2: expected a JSON object, one event per line");
  CHECK(verdict_of(invoke + invoke) ==
        "2: expected process 0 to complete its pending operation before it invokes another");
  CHECK(verdict_of("\n{\"process\":0,\"type\":\"ok\",\"f\":\"GET\"}") ==
        "2: expected an invoke of process 0 before this event");
  CHECK(verdict_of(R"({"process":-1,"type":"ok","f":"GET"})") ==
        "1: expected a whole number or a name as \"process\"");
  CHECK(verdict_of(R"({"process":0,"type":"invoke","f":"LPUSH","args":["x"]})") ==
        "1: expected a supported command, found the unknown command 'LPUSH'");
  CHECK(verdict_of(invoke + R"({"process":0,"type":"ok","f":"GET","reply":{"status":"A\nB"}})")
            .starts_with("2: expected \"reply\" to be"));
  CHECK(verdict_of("{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0") ==
        "2: expected '}' before the end of the file");
  CHECK(verdict_of("{:process 0, :type :jump}") ==
        "1: expected :invoke, :ok, :fail or :info as :type");
  CHECK(verdict_of("[{\"Input\":{\"Op\":7}}]") ==
        "1: expected 0, 1, 2, get, put or append as \"Input.Op\" (operation 1)");
  CHECK(verdict_of("[{},\n 8e999]") == "2: expected a number that a double can hold, found 8e999");
  CHECK(verdict_of("[{},\n {]") == "2: expected a complete JSON array of operations");
}

TEST_CASE("a hundred thousand brackets are refused without recursion") {
  const std::string open(100'000, '[');
  const std::string closed = open + std::string(100'000, ']');
  for (const std::string& brackets : {open, closed}) {
    for (const std::string before : {"", "{:value ", "{\"process\":", "[{\"Input\":"}) {
      CHECK(verdict_of(before + brackets) == "1: expected at most 64 nested brackets");
    }
  }
  std::string tags = "{:value ";
  for (int i = 0; i < 100'000; ++i) tags += "#a ";
  CHECK(verdict_of(tags) == "1: expected at most 64 nested brackets");
}

TEST_CASE("a history may begin with a byte order mark, and UTF-16 is reported") {
  const std::string events = "{:process 0 :type :invoke :f :write :value 1}\r\n";
  CHECK(verdict_of("\xef\xbb\xbf" + events) == "linearizable");
  CHECK(verdict_of("\xff\xfe" + events) == "1: the file is in UTF-16: save it as UTF-8");
}

}  // namespace snowflk::sim
