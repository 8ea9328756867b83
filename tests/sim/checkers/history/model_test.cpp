// The reference model replies like Redis.
#include <sstream>

#include "sim/checkers/history/model.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {

namespace {

struct ModelFixture {
  Model model;
  std::string operator()(const std::string& line, std::string_view recorded = {}) {
    std::vector<std::string> words;
    std::istringstream in{line};
    for (std::string word; in >> word;) words.push_back(word);
    const std::vector<std::string_view> views(words.begin(), words.end());
    auto command = parse_command(views);
    if (!command) return command.error();
    command->recorded = recorded;
    return std::string{model.apply(*command)};
  }
};

std::string times(int count, const std::string& text) {
  std::string repeated;
  for (int at = 0; at < count; ++at) repeated += text;
  return repeated;
}

}  // namespace

TEST_CASE("the model sets only when the condition of SET holds") {
  ModelFixture redis;
  CHECK(redis("SET x 1 XX") == "$-1\r\n");
  CHECK(redis("set x 1 nx") == "+OK\r\n");
  CHECK(redis("SET x 2 NX") == "$-1\r\n");
  CHECK(redis("SET x 2 NX GET") == "$1\r\n1\r\n");
  CHECK(redis("SET x 3 IFEQ 2") == "$-1\r\n");
  CHECK(redis("SET x 3 IFEQ 1") == "+OK\r\n");
  CHECK(redis("SET x 4 GET") == "$1\r\n3\r\n");
  CHECK(redis("SET y 4 IFEQ 4") == "$-1\r\n");
  CHECK(redis("SETNX x 9") == ":0\r\n");
  CHECK(redis("GETSET x 4") == "$1\r\n4\r\n");
  CHECK(redis("SET y 4 GET") == "$-1\r\n");
  CHECK(redis("GET x") == "$1\r\n4\r\n");
}

TEST_CASE("the model counts with 64 bits and leaves values that are not numbers unchanged") {
  ModelFixture redis;
  CHECK(redis("INCR n") == ":1\r\n");
  CHECK(redis("DECRBY n 5") == ":-4\r\n");
  CHECK(redis("INCRBY n 9223372036854775807") == ":9223372036854775803\r\n");
  CHECK(redis("INCRBY n 5") == "-ERR increment or decrement would overflow\r\n");
  CHECK(redis("DECRBY n -9223372036854775808") == "-ERR decrement would overflow\r\n");
  CHECK(redis("INCRBY n 01") == "-ERR value is not an integer or out of range\r\n");
  CHECK(redis("SET n 1.5") == "+OK\r\n");
  CHECK(redis("INCR n") == "-ERR value is not an integer or out of range\r\n");
  CHECK(redis("GET n") == "$3\r\n1.5\r\n");
}

TEST_CASE("the model handles commands of several keys in the order of the keys") {
  ModelFixture redis;
  CHECK(redis("MSET a 1 b 2 a 3") == "+OK\r\n");
  CHECK(redis("MGET a b c") == "*3\r\n$1\r\n3\r\n$1\r\n2\r\n$-1\r\n");
  CHECK(redis("EXISTS a a c") == ":2\r\n");
  CHECK(redis("DBSIZE") == ":2\r\n");
  CHECK(redis("DEL a a c") == ":1\r\n");
  CHECK(redis("GETDEL b") == "$1\r\n2\r\n");
  CHECK(redis("GETDEL b") == "$-1\r\n");
  CHECK(redis("APPEND s ab") == ":2\r\n");
  CHECK(redis("APPEND s c") == ":3\r\n");
  CHECK(redis("STRLEN s") == ":3\r\n");
  CHECK(redis("DBSIZE") == ":1\r\n");
}

TEST_CASE("the model appends up to the longest value") {
  ModelFixture redis;
  const std::string half(1U << 19, 'x');
  redis("SET x " + half);
  CHECK(redis("APPEND x " + half) == ":1048576\r\n");
  CHECK(redis("APPEND x y") == "-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n");
  CHECK(redis("STRLEN x") == ":1048576\r\n");
}

TEST_CASE("the model sets all keys of an MSETNX or none") {
  ModelFixture redis;
  CHECK(redis("MSETNX x 1 y 2") == ":1\r\n");
  CHECK(redis("MSETNX z 3 y 4") == ":0\r\n");
  CHECK(redis("MGET x y z") == "*3\r\n$1\r\n1\r\n$1\r\n2\r\n$-1\r\n");
}

TEST_CASE("the model includes both ends in a GETRANGE") {
  ModelFixture redis;
  CHECK(redis("SET k abcdef") == "+OK\r\n");
  CHECK(redis("GETRANGE k 1 3") == "$3\r\nbcd\r\n");
  CHECK(redis("GETRANGE k -2 -1") == "$2\r\nef\r\n");
  CHECK(redis("GETRANGE k 4 99") == "$2\r\nef\r\n");
  CHECK(redis("GETRANGE k 6 9") == "$0\r\n\r\n");
  CHECK(redis("GETRANGE k 3 1") == "$0\r\n\r\n");
  CHECK(redis("GETRANGE k -1 -2") == "$0\r\n\r\n");
  CHECK(redis("GETRANGE k -99 -98") == "$1\r\na\r\n");
  CHECK(redis("GETRANGE k -98 -99") == "$0\r\n\r\n");
  CHECK(redis("GETRANGE k -9223372036854775808 0") == "$1\r\na\r\n");
  CHECK(redis("SUBSTR k 1 3") == "$3\r\nbcd\r\n");
  CHECK(redis("GETRANGE none 0 -1") == "$0\r\n\r\n");
  CHECK(redis("GETRANGE k 0 x") == "-ERR value is not an integer or out of range\r\n");
}

TEST_CASE("the model gives every value the type string") {
  ModelFixture redis;
  CHECK(redis("TYPE k") == "+none\r\n");
  CHECK(redis("INCR k") == ":1\r\n");
  CHECK(redis("TYPE k") == "+string\r\n");
}

TEST_CASE("the model refuses an MGET above the reply limit, unless the history has its values") {
  ModelFixture redis;
  redis("SETRANGE big 999999 x");
  CHECK(redis("MGET" + times(7, " big")).starts_with("*7"));
  CHECK(redis("MGET" + times(7, " big"), reply::kTooManyValues).starts_with("*7"));
  CHECK(redis("MGET" + times(8, " big")) == reply::kTooManyValues);
  CHECK(redis("MGET" + times(8, " big"), "*8\r\n").starts_with("*8"));
}

TEST_CASE("the model accepts the refusal of a listing only at a limit") {
  const std::string too_large = "-ERR reply is too large: use SCAN\r\n";
  const std::string too_slow = "-ERR the pattern takes too long to match\r\n";
  ModelFixture redis;
  for (int key = 0; key < 120; ++key) {
    redis("SET " + std::to_string(key) + std::string(64'000, 'a') + " 1");
  }
  CHECK(redis("KEYS *", too_large) == too_large);
  CHECK(redis("KEYS 1*", too_large).starts_with("*31"));
  CHECK(redis("KEYS 1*", too_slow).starts_with("*31"));
  CHECK(redis("KEYS 1*", "-ERR KEYS is refused\r\n").starts_with("*31"));
  CHECK(redis("SCAN 0 MATCH *" + std::string(100, 'a') + "b", too_slow) == too_slow);
}

TEST_CASE("the model discards a transaction only if it may exceed a limit") {
  const std::string discarded = "-EXECABORT Transaction discarded\r\n";
  ModelFixture redis;
  redis("SETRANGE big 999999 x");
  CHECK(redis("SNOWFLK.EXEC 2 INCR n" + times(8, " 2 STRLEN big"), discarded) == discarded);
  CHECK(redis("SNOWFLK.EXEC 2 INCR n 2 STRLEN big", discarded) == "*2\r\n:1\r\n:1000000\r\n");
}

TEST_CASE("a command that the model does not know is refused with a reason") {
  ModelFixture redis;
  CHECK(redis("LPUSH a 1") == "the unknown command 'LPUSH'");
  CHECK(redis("GET") == "the wrong number of arguments for GET");
  CHECK(redis("MSET a 1 b") == "a key without a value in MSET");
  CHECK(redis("SET a 1 NX XX") == "SET with unknown or conflicting options");
  CHECK(redis("SET a 1 IFEQ") == "SET with unknown or conflicting options");
}

TEST_CASE("a number has one valid text") {
  CHECK(parse_integer("-9223372036854775808") == INT64_MIN);
  for (const char* text : {"", "-", "+1", "-0", "007", " 1", "1 ", "9223372036854775808", "0x1"}) {
    CHECK_FALSE(parse_integer(text));
  }
}

}  // namespace snowflk::sim
