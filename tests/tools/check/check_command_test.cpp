// The output streams and exit codes of `sim check`.
#include <fmt/format.h>

#include "tests/tools/command.hpp"

namespace snowflk::testing {
namespace {

/// The two events of an operation that takes 0.1 ms.
std::string timed_operation(int process, i64 ms, std::string_view f, std::string_view args,
                            std::string_view reply) {
  return fmt::format(R"({{"process":{0},"type":"invoke","f":"{1}","args":[{2}],"time":{4}000000}}
{{"process":{0},"type":"ok","f":"{1}","reply":{3},"time":{4}100000}}
)",
                     process, f, args, reply, ms);
}

/// A key with a TTL of `ttl_ms` is read `read_ms` later.
std::string expiry_history(i64 ttl_ms, i64 read_ms, std::string_view reply) {
  return timed_operation(0, 1, "SET", fmt::format(R"("x",1,"PX",{})", ttl_ms),
                         R"({"status":"OK"})") +
         timed_operation(1, 1 + read_ms, "GET", R"("x")", reply);
}

int check_exit_code(const std::string& history, const std::string& options = "") {
  const Scratch scratch;
  scratch.file("h", history);
  return snowflk(scratch, "sim check h --strict " + options).exit;
}

}  // namespace

TEST_CASE("sim check gives its verdict when it exports to standard output") {
  const Scratch scratch;
  for (const bool stale : {false, true}) {
    scratch.file("h", std::string{"0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n"} +
                          (stale ? "0 :ok :read nil\n" : "0 :ok :read 1\n"));
    for (const std::string form : {"ndjson", "knossos", "porcupine"}) {
      const std::string copy = form + (stale ? "-stale" : "");
      const std::string command = "sim check h --export " + form;
      const Ran to_file = snowflk(scratch, fmt::format("{} --to {}", command, copy));
      const Ran piped = snowflk(scratch, fmt::format("{} --page {}.html", command, copy));
      CHECK(piped.exit == (stale ? 5 : 0));
      CHECK(piped.out == read_whole_file(scratch.path(copy)));
      CHECK(piped.err == to_file.out);
      CHECK(!read_whole_file(scratch.path(copy + ".html")).empty());
      CHECK(snowflk(scratch, "sim check " + copy).err.empty());
    }
  }
}

TEST_CASE("sim check prints each kind of warning once") {
  const Scratch scratch;
  scratch.file("h", "\n0 :invoke :write\n1 :invoke :write\n2 :invoke :write\n");
  CHECK(snowflk(scratch, "sim check h").err ==
        "snowflk: warning: h:2: this write has no value, so nil is assumed; 2 more like this\n"
        "snowflk: inconclusive: the history has no successful operation that can be checked\n");
}

TEST_CASE("sim check passes an expiry only if the times confirm it") {
  CHECK(check_exit_code(expiry_history(30'000, 30'000, "null")) == 0);
  CHECK(check_exit_code(expiry_history(30'000, 2, "null")) == 5);
  CHECK(check_exit_code(expiry_history(300, 2, "null")) == 8);
  CHECK(check_exit_code(expiry_history(300, 2, "null"), "--clock-skew 1s") == 0);
  CHECK(check_exit_code(expiry_history(300, 2, "null"), "--clock-skew 10ms") == 5);
  CHECK(check_exit_code(expiry_history(300, 60'000, R"("1")")) == 8);
  CHECK(check_exit_code(expiry_history(300, 2, "null"), "--clock-skew soon") == 1);
  const std::string untimed = R"({"process":0,"type":"invoke","f":"SETEX","args":["x",30,1]}
{"process":0,"type":"ok","f":"SETEX","reply":{"status":"OK"}}
)";
  CHECK(check_exit_code(untimed + timed_operation(1, 5, "GET", R"("x")", R"("1")")) == 0);
  CHECK(check_exit_code(untimed + timed_operation(1, 5, "GET", R"("x")", "null")) == 8);
}

TEST_CASE("declared clock faults allow any expiry, also after an export") {
  const Scratch scratch;
  const std::string history = R"({"process":"nemesis","type":"info","f":"clock-faults"}
)" + expiry_history(30'000, 2, "null");
  scratch.file("h", history);
  CHECK(snowflk(scratch, "sim check h --strict --export ndjson --to copy").exit == 0);
  CHECK(snowflk(scratch, "sim check copy --strict").exit == 0);
}

TEST_CASE("sim check does not pass a precondition without its WATCH") {
  const std::string exec =
      timed_operation(0, 2, "SNOWFLK.EXEC", R"(3,"UNCHANGED","x",6,2,"INCR","x")", "[1]");
  CHECK(check_exit_code(exec) == 8);
  CHECK(check_exit_code(timed_operation(0, 1, "SNOWFLK.WATCH", R"("x")", "[6]") + exec) == 0);
}

TEST_CASE("sim check does not pass a read that only the times show to be stale") {
  const auto history = [](std::string_view value) {
    return fmt::format(R"({{:process 0 :type :invoke :f :write :value 1 :time 10}}
{{:process 1 :type :invoke :f :read :time 30}}
{{:process 0 :type :ok :f :write :value 1 :time 20}}
{{:process 1 :type :ok :f :read :value {} :time 40}})",
                       value);
  };
  CHECK(check_exit_code(history("1")) == 0);
  CHECK(check_exit_code(history("nil")) == 8);
}

TEST_CASE("sim check never calls an inconclusive history linearizable") {
  const Scratch scratch;
  scratch.file("h", "0 :invoke :write 1\n0 :fail :write 1\n");
  CHECK(snowflk(scratch, "sim check h").out.starts_with("verdict=inconclusive "));
  CHECK(contains(snowflk(scratch, "sim check h --json").out, R"("verdict":"inconclusive")"));
}

TEST_CASE("advice on a weak history is not a warning") {
  CHECK(check_exit_code("0 :invoke :write 1\n0 :ok :write 1\n") == 0);
}

}  // namespace snowflk::testing
