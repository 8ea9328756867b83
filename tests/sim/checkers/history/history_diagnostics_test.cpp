// Input that could be misread gets an error or a warning with its line. Ordinary input gets
// neither.
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// The error, or the first warning, or else the verdict.
std::string first_diagnostic(const std::string& text) {
  ReadDiagnostics diagnostics;
  const auto history = read_history(text, diagnostics);
  if (!history) {
    return "error " + std::to_string(history.error().line) + ": " + history.error().what;
  }
  if (diagnostics.warnings.empty()) {
    return std::string{name_of(check_linearizable(*history).linearizability)};
  }
  const InputWarning& warning = diagnostics.warnings.front();
  return "warning " + std::to_string(warning.line) + ": " + warning.what;
}

void check_diagnostics(std::initializer_list<std::pair<std::string, std::string>> cases) {
  for (const auto& [text, expected] : cases) {
    INFO(text);
    CHECK(first_diagnostic(text).substr(0, expected.size()) == expected);
  }
}

std::string edn_call(const std::string& f, const std::string& call, const std::string& end,
                     const std::string& type = "ok") {
  const std::string head = "{:process 0 :f :" + f + " :type :";
  return head + "invoke " + call + "}\n" + head + type + " " + end + "}\n";
}

std::string json_call(const std::string& f, const std::string& call, const std::string& end,
                      const std::string& type = "ok") {
  const std::string head = R"({"process":0,"f":")" + f + R"(","type":")";
  return head + "invoke\"," + call + "}\n" + head + type + "\"," + end + "}\n";
}

}  // namespace

TEST_CASE("EDN events are never misread silently") {
  const std::string write = edn_call("write", ":value 1 :time 50", ":value 1 :time 60");
  check_diagnostics({
      {edn_call("write", ":v 1", ""),
       R"(warning 1: this write has no value, so nil is assumed (ignored fields: "v"))"},
      {edn_call("read", "", ":result 1"), "warning 2: this read has no value"},
      {edn_call("write", ":k 1 :value 1", ""), R"(warning 1: the field "k" is ignored)"},
      {write + edn_call("read", ":value [1 nil]", ":value [1 nil]"),
       "warning 1: this operation has no key, unlike line 3"},
      {edn_call("write", ":value 1", ":value 2"),
       "warning 2: this write completes with a different"},
      {edn_call("cas", ":value [1 2]", ":value [3 2]"), "warning 2: this cas completes"},
      {edn_call("cas", ":value [nil 2]", ":value false"), "warning 2: this cas completes"},
      {edn_call("txn", ":value [[:w x 1]]", ":value [[:w x 2]]"), "warning 2: this txn completes"},
      {write + edn_call("read", ":time 10", ":value 1 :time 20"),
       "warning 4: this event has an earlier time than line 2"},
      {edn_call("read", ":time 1.5", ":value nil"), "warning 1: :time is ignored"},
      {write + "{:process :c1 :type :invoke :f :pop}", "warning 3: the operation of :c1"},
      {write + "{:process :clock :type :info :f :bump}", "linearizable"},
      {edn_call("write", ":value [1 1]", "") + edn_call("read", R"(:key "1")", ":value 1"),
       "warning 3: the key 1 is a string here"},
      {"0 :invoke :write key 1", "warning 1: the text after the value is ignored: 1"},
      {"0 :invoke :read\n0 :ok :read", "warning 2: this read has no value"},
      {edn_call("read", "", ":value nil :value 1"), "error 2: expected one :value"},
      {edn_call("cas", ":value 1", ""), "error 1: expected [old new]"},
      {edn_call("write", ":value #{1 2}", ""), "error 1: expected nil, a number or a string"},
      {edn_call("txn", ":value [[:r x nil]]", ":value [[:r y nil]]"),
       "error 2: expected the reads and writes of the txn in line 1"},
      {edn_call("txn", ":key 1 :value [[:w x 1]]", "") +
           edn_call("txn", ":key 2 :value [[:r x nil]]", ":value [[:r x 1]]"),
       "not_linearizable"},
      {write + edn_call("read", ":time 59 :index 2", ":value 1 :time 70 :error :slow :mine #{1}"),
       "linearizable"},
      {edn_call("cas", ":value [nil 2]", ":value true"), "linearizable"},
      {edn_call("txn", ":value [[:w x 1]]", ":value [:timeout 5]", "info"), "linearizable"},
      {edn_call("write", R"(:value "\ud83d\ude00")", "") +
           edn_call("read", "", ":value \"\xf0\x9f\x98\x80\""),
       "linearizable"},
  });
}

TEST_CASE("JSON events are never misread silently") {
  const std::string x = R"("args":["x"])";
  const std::string index = R"("index":1)";
  const std::string wide = R"("value":34028236692093846346337460743176821145)";
  const std::string write = json_call("write", wide + "1", index);
  check_diagnostics({
      {write + json_call("read", index, wide + "1"), "linearizable"},
      {write + json_call("read", index, wide + "2"), "not_linearizable"},
      {json_call("DEL", x, index), "linearizable"},
      {json_call("GET", x, x + R"(,"reply":null,"mine":1)"), "linearizable"},
      {json_call("GET", x, R"("reply":{"error":"ERR"})", "fail"), "linearizable"},
      {json_call("GET", x, index), R"(warning 2: this GET has no "reply")"},
      {json_call("DEL", x, R"("result":1)"), R"(warning 2: this DEL has no "reply")"},
      {json_call("GET", x, R"("reply":"1")", "fail"), R"(warning 2: "reply" is ignored)"},
      {json_call("read", x, R"("value":null)"), R"(warning 1: "args" is ignored)"},
      {json_call("GET", x, R"("args":["y"])"), R"(error 2: expected the same "args" as in line 1)"},
      {json_call("GET", x, R"("reply":"1","reply":null)"), R"(error 2: expected one "reply")"},
      {json_call("DECR", x, R"("reply":18446744073709551615)"), R"(error 2: expected "reply")"},
      {json_call("DECR", x, R"("reply":18446744073709551616)"), R"(error 2: expected "reply")"},
      {json_call("DEL", x, R"("time":18446744073709551615)"), "error 2: expected whole"},
      {write.substr(0, write.size() - 1) + '\0' + write, "error 2: expected a JSON object"},
      {"[\n\n{\n}]", "error 3: expected a whole number"},
  });
}

TEST_CASE("Porcupine operations are never misread silently") {
  const auto operation = [](const std::string& input, const std::string& output,
                            const std::string& call = "0") {
    return "[\n\n{\"Input\":{\"Key\":\"x\",\"Op\":" + input + "},\"Output\":{" + output +
           "},\"Call\":" + call + R"(,"Return":1,"Metadata":null}])";
  };
  check_diagnostics({
      {operation("0", ""), "linearizable"},
      {operation("0", R"("Value":"","Version":0,"Err":"ErrNoKey")"), "linearizable"},
      {operation("0", R"("Result":"1")"), "warning 3: this get has no value"},
      {operation(R"(1,"Data":"1")", ""), "warning 3: this put has no value"},
      {operation(R"(1,"Value":"1")", R"("Err":"ErrVersion")"), R"(warning 3: "Output.Err" is)"},
      {operation(R"(2,"Value":"1")", R"("Value":"0")"), "warning 3: this append completes"},
      {operation(R"(1,"Value":[1])", ""), "error 3: expected a string or an integer"},
      {operation("0", "", "18446744073709551615"), "error 3: expected a 64-bit integer"},
  });
}

TEST_CASE("values of different types differ") {
  const auto edn = [](const std::string& written, const std::string& read) {
    return edn_call("write", ":value " + written, "") + edn_call("read", "", ":value " + read);
  };
  const auto json = [](const std::string& written, const std::string& read) {
    return json_call("write", R"("value":)" + written, R"("index":1)") +
           json_call("read", R"("index":2)", R"("value":)" + read);
  };
  check_diagnostics({
      {edn("4", R"("4")"), "not_linearizable"},
      {edn(R"("a")", ":a"), "not_linearizable"},
      {edn("4", "4N") + edn(R"("4")", R"("4")") + edn("4", "4"), "linearizable"},
      {edn("4", "4") + edn_call("cas", R"(:value ["4" 5])", ""), "not_linearizable"},
      {json("4", R"("4")"), "not_linearizable"},
      {json("true", R"("true")"), "not_linearizable"},
      {json("1.5", "1.5"), "linearizable"},
      {edn_call("append", ":value 4", "") + edn_call("get", "", R"(:value "4")"), "linearizable"},
  });
}

TEST_CASE("a process with a name is a client") {
  for (const std::string value : {"1", "2"}) {
    const std::string verdict = value == "1" ? "linearizable" : "not_linearizable";
    const auto lines = [&](const std::string& prefix) {
      return prefix + ":a :invoke :write 1\n" + prefix + "\"b\" :invoke :read nil\n" + prefix +
             ":a :ok :write 1\n" + prefix + "\"b\" :ok :read " + value + "\n";
    };
    check_diagnostics({
        {lines(""), verdict},
        {lines("INFO worker | "), verdict},
        {edn_call("write", ":value 1", "") + "{:process :c :type :invoke :f :read}" +
             "{:process :c :type :ok :f :read :value " + value + "}",
         verdict},
        {R"([{"process":"c","type":"invoke","f":"INCR","args":["x"]},)"
         R"({"process":"c","type":"ok","f":"INCR","reply":)" +
             value + "}]",
         verdict},
    });
  }
}

TEST_CASE("an export does not invent a missing reply") {
  const auto history = read_history(json_call("GET", R"("args":["x"])", R"("index":1)"));
  CHECK(write_history(history.value(), HistoryFormat::knossos).value().contains(":type :info"));
}

}  // namespace snowflk::sim
