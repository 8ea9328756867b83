// Every history format of Jepsen and Maelstrom parses to the same history as its EDN form.
#include <array>

#include "sim/checkers/history/history_text.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

struct JepsenEvent {
  std::string process;
  std::string type;
  std::string f;
  std::string value;       // as EDN
  std::string json_value;  // the same as JSON
  std::string error;       // as written in the line-based formats
};

std::vector<JepsenEvent> jepsen_events() {
  return {
      {"0", "invoke", "write", "[7 1]", "[7,1]", ""},
      {"1", "invoke", "cas", "[7 [1 2]]", "[7,[1,2]]", ""},
      {"0", "ok", "write", "[7 1]", "[7,1]", ""},
      {":nemesis", "info", "start", "[:cut #{\"n1\"} ##Inf]", "null", "broke (off\nin the middle"},
      {"1", "fail", "cas", "[7 [1 2]]", "[7,[1,2]]", "[:unavailable not the leader]"},
      {"2", "invoke", "write", R"([8 "a - jepsen.util: 3 :ok :read"])",
       R"([8,"a - jepsen.util: 3 :ok :read"])", ""},
      {"2", "info", "write", ":timed-out", "\"timed-out\"", "tried 1) n1 \"and\n404\n  2) n2 - {"},
      {"0", "invoke", "write", R"([9 "timed-out"])", R"([9,"timed-out"])", ""},
      {"0", "fail", "write", R"([9 "timed-out"])", R"([9,"timed-out"])", "saw 3 :fail :late"},
      {"0", "invoke", "read", "[7 nil]", "[7,null]", ""},
      {"0", "ok", "read", "[7 1N]", "[7,1]", ":cached"},
      {"0", "invoke", "acquire", "nil", "null", ""},
      {"0", "ok", "acquire", "nil", "null", ""},
      {"0", "invoke", "release", "nil", "null", ""},
      {"0", "info", "release", "nil", "null", ":net-timeout"},
      {"3", "invoke", "txn", "[[:r :x nil] [:w :y true]]", R"([["r","x",null],["w","y",true]])",
       ""},
      {"3", "ok", "txn", "[[:r :x 1.5] [:w :y true]]", R"([["r","x",1.5],["w","y",true]])", ""},
      {"3", "invoke", "txn", "[4 [[:write :x 1]]]", R"([4,[["write","x",1]]])", ""},
  };
}

constexpr std::string_view kJepsenMeaning =
    "0 SET 7 1: ok \n"
    "1 SET 7 2 IFEQ 1: failed \n"
    "2 SET 8 a - jepsen.util: 3 :ok :read: unknown \n"
    "0 SET 9 timed-out: failed \n"
    "0 GET 7: ok $1\r\n1\r\n\n"
    "0 SET mutex held NX: ok +OK\r\n\n"
    "0 DEL mutex: unknown \n"
    "3 TXN r x  w y true: ok *2\r\n$3\r\n1.5\r\n+OK\r\n\n"
    "3 MSET 4/x 1: pending \n";

std::string as_jepsen_edn() {
  std::string text;
  for (const JepsenEvent& event : jepsen_events()) {
    text += "; an event\n#jepsen.history.Op{:process " + event.process + ", :type :" + event.type +
            ", :f :" + event.f + ", :value " + event.value +
            R"(, :error [jepsen.util \( \" ##NaN #'a/b #"\d\"" #<Socket n1> "\b\u00e9"]})" + "\n";
  }
  return text;
}

std::string as_jepsen_json(bool in_array) {
  std::string text;
  for (const JepsenEvent& event : jepsen_events()) {
    if (in_array) text += text.empty() ? "[" : ",";
    text += R"({"process":)" + (event.process == ":nemesis" ? "\"nemesis\"" : event.process) +
            R"(,"type":")" + event.type + R"(","f":")" + event.f + R"(","value":)" +
            event.json_value + "}\n";
  }
  return in_array ? text + "]" : text;
}

/// Prefixes each event with `before`, as in a Jepsen log. An empty prefix gives history.txt.
std::string as_jepsen_lines(const std::string& before) {
  std::string text;
  for (const JepsenEvent& event : jepsen_events()) {
    if (!before.empty()) {
      text += before + "Waiting (\"1) for 3 nodes\n\tat Worker.run(core.clj:1)\n";
    }
    text += before + event.process + "\t:" + event.type + "\t:" + event.f + "\t" + event.value;
    text += event.error.empty() ? "\n" : "\t" + event.error + "\n";
  }
  return before.empty() ? text : text + " {:process 3, :type :ok, :f :read,\n  2 :fail}\n";
}

std::string with_line_end(std::string_view text, std::string_view end) {
  std::string changed;
  for (const char& c : text) changed += c == '\n' ? end : std::string_view{&c, 1};
  return changed;
}

/// The operations of the history, or why it is rejected.
std::string listing_of(std::string_view text) {
  const auto history = read_history(text);
  if (!history) return std::to_string(history.error().line) + ": " + history.error().what;
  std::string meaning;
  for (const Operation& operation : history->operations()) {
    meaning += std::to_string(operation.process);
    for (u32 at = 0; at < operation.word_count; ++at) {
      meaning.append(" ").append(history->word(operation, at));
    }
    meaning.append(": ").append(name_of(operation.outcome)).append(" ");
    meaning.append(history->reply(operation)).append("\n");
  }
  return meaning;
}

}  // namespace

TEST_CASE("each form of Jepsen means the same as its EDN, with any line ends") {
  for (const std::string& form : {
           as_jepsen_edn(),
           as_jepsen_json(true),
           as_jepsen_json(false),
           as_jepsen_lines(""),
           as_jepsen_lines("INFO  jepsen.util - "),
           as_jepsen_lines("INFO [2031-05-06 07:08:09,010] jepsen worker 4 - jepsen.util "),
           as_jepsen_lines("INFO [2031-05-06 07:08:09,010] jepsen worker 4 - jepsen.print "),
           as_jepsen_lines("2031-05-06 07:08:09,010{GMT}\tINFO\t[jepsen worker 4] jepsen.util: "),
           as_jepsen_lines("2031-05-06 07:08:09,010{GMT}\tINFO\t[jepsen worker 4] jepsen.print: "),
           as_jepsen_lines("[worker 4] INFO a.layout.of.its.own | "),
       }) {
    for (const std::string_view end : {"\n", "\r\n", "\r", "\r\r\n"}) {
      INFO(form);
      CHECK(listing_of(with_line_end(form, end)) == kJepsenMeaning);
    }
    ReadDiagnostics diagnostics;
    CHECK(read_history(form, diagnostics));
    CHECK(diagnostics.warnings.empty());
  }
}

TEST_CASE("a line that may be a damaged event is refused") {
  const std::string txt = "0\t:invoke\t:read\tnil\r";
  const std::string log = "INFO jepsen.util: 0\t:invoke\t:read\tnil\r\n";
  const auto refusals = std::to_array<std::pair<std::string, std::string_view>>({
      {txt + "and so on", "2: expected an event, such as 0 :invoke :write 1"},
      {txt + "0", "2: expected :invoke, :ok, :fail or :info"},
      {txt + "O\t:ok\t:read\t1", "2: expected a process number"},
      {txt + "0\t:ok\t:read\t[1", "2: expected ']' before the end of the file"},
      {txt + "0 :ok :read 1 0 :invoke :read nil", "2: expected one event in a line, found two"},
      {txt + "0\t:fail\t:read\tnil\tlate\n0\t:inv", "3: expected :invoke, :ok, :fail or :info"},
      {txt + ":nemesis\t:info\t:stop\tnil\n0 ok :read 1",
       "3: expected a colon before the type of the event"},
      {log + "INFO jepsen.util: 0\t:o", "2: expected :invoke, :ok, :fail or :info"},
      {log + "INFO jepsen.print - 0\t:ok",
       "2: expected an operation such as :read or :write after the event type"},
      {R"({"process":0,"type":"invoke","f":"read"})"
       "\n"
       R"({"Input":{"Op":0,"Key":"x"},"Call":0,"Output":"","Return":1})",
       "2: expected events or Porcupine's operations, not both"},
      {R"({"process":0,"type":"invoke","f":"cas","value":[{},1]})",
       "1: expected [old new] as :value of cas"},
  });
  for (const auto& [text, refusal] : refusals) {
    INFO(text);
    CHECK(listing_of(text) == refusal);
  }
}

TEST_CASE("the lines that hold no event of a client are counted") {
  const auto skipped_in = [](std::string_view text) {
    ReadDiagnostics diagnostics;
    REQUIRE(read_history(text, diagnostics));
    const SkippedLines& skipped = diagnostics.skipped;
    return std::to_string(skipped.count) + " from " + std::to_string(skipped.first);
  };
  CHECK(skipped_in(as_jepsen_edn()) == "0 from 0");
  CHECK(skipped_in("\n0 :invoke :read nil\n\n:nemesis :info :stop nil\n") == "0 from 0");
  CHECK(skipped_in(as_jepsen_lines("")) == "3 from 5");
  CHECK(skipped_in("INFO jepsen.core - Run\nINFO jepsen.util - 0 :invoke :read nil\nBye") ==
        "2 from 1");
  CHECK(skipped_in("0 :invoke :read nil\n:n1 :info :kill nil\n") == "1 from 2");
  CHECK(skipped_in("{:process 0 :type :invoke :f :read}\n{:process :n1 :type :info :f :kill}") ==
        "1 from 2");
}

TEST_CASE("an escaped character of EDN equals the character itself") {
  const std::string write = "{:process 0 :type :invoke :f :write :value ";
  CHECK(listing_of(write + R"("\u0041\u00e9\u20ac\f"})") ==
        "0 SET register A\xc3\xa9\xe2\x82\xac\f: pending \n");
  CHECK(listing_of(write + R"("\u00"})").starts_with("1: expected \\n, "));
}

}  // namespace snowflk::sim
