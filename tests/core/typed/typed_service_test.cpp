// A user type as a state machine: command arguments, log entries and replies.
#include "core/typed/typed_service.hpp"

#include <stdexcept>

#include "core/bitcask/format/record.hpp"
#include "core/machine/replica.hpp"
#include "core/trace/codec.hpp"
#include "core/typed/description.hpp"
#include "core/wire/resp_reply.hpp"
#include "snowflk/map.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"

namespace snowflk::typed {
namespace {

struct Add {
  std::int64_t by = 0;
};
struct Get {};
struct Fail {
  std::string why;
};
struct When {};
struct Large {
  std::uint32_t bytes = 0;
};
struct Counter {
  using commands = Commands<Add, Get, Fail, When, Large>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
  std::int64_t read(const Get&) const { return total; }
  void apply(const Fail& fail) {
    total += 1;
    throw std::runtime_error{fail.why};
  }
  std::vector<std::int64_t> apply(const When&, const Context& context) {
    return {static_cast<std::int64_t>(context.index), context.time.time_since_epoch().count()};
  }
  std::string read(const Large& large) const { return std::string(large.bytes, 'x'); }
};

/// One replica of a type, with all values in memory.
class Desk {
 public:
  explicit Desk(const AnyType& type)
      : service_(make_service(type)), replica_(*service_, {.cache_bytes = 1 << 24, .salt = 0}) {}

  /// Executes a command, and returns the reply as redis-cli prints it.
  std::string call(std::initializer_list<std::string_view> words) {
    std::vector<Bytes> args;
    for (const std::string_view word : words) args.push_back(as_bytes(word));
    std::vector<std::byte> payload;
    if (const auto encoded = service_->encode(args, payload); !encoded) {
      CHECK(payload.empty());
      return "refused: " + encoded.error().text;
    }
    return run(payload);
  }

  std::string run(Bytes payload) {
    const machine::CommandInfo judged = replica_.classify(payload, UINT16_MAX);
    std::vector<std::byte> out;
    machine::ReplyWriter reply{out};
    const machine::LoadedValues given{operands_, wanted_};
    machine::ApplyStatus ran{};
    if (judged.access == machine::Access::read) {
      ran = replica_.read(payload, given, reply);
    } else {
      const LogIndex index = replica_.applied().next();
      ran = replica_.apply({.index = index, .term = Term{1}, .time = WallTime{1000}}, payload,
                           UINT16_MAX, {.segment = 1, .offset = index.value * 4096}, given,
                           {reply, derived_, order_});
    }
    if (ran != machine::ApplyStatus::done) return "not done";
    std::vector<std::byte> resp;
    REQUIRE(machine::write_resp(out, wire::Protocol::resp3, resp));
    wire::ReplyParser parser;
    REQUIRE(parser.parse(resp) == wire::ReplyParser::Status::reply);
    return wire::to_text(parser.reply());
  }

  /// Opens a session as a leader does, and returns its id.
  std::string open_session() {
    std::vector<std::byte> open;
    trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session,
                                       .bounds = {.sessions = 9, .bytes = 999, .idle_ms = 9}},
                  open);
    return run(open).substr(std::string_view{"(integer) "}.size());
  }

  [[nodiscard]] const kv::Service& service() const { return *service_; }
  [[nodiscard]] const std::optional<machine::AdminCommand>& order() const { return order_; }

 private:
  std::unique_ptr<kv::Service> service_;
  machine::Replica replica_;
  bitcask::FetchedValues operands_;
  std::vector<bitcask::RecordLocation> wanted_;
  std::vector<bitcask::DerivedValue> derived_;
  std::optional<machine::AdminCommand> order_;
};

TEST_CASE("a struct is a state machine, and its commands are parsed from text") {
  Desk desk{type_of<Counter>()};
  CHECK(desk.call({"add", "5"}) == "(integer) 5");
  CHECK(desk.call({"ADD", "-7"}) == "(integer) -2");
  CHECK(desk.call({"get"}) == "(integer) -2");
  CHECK(desk.call({"when"}) == "1) (integer) 3\n2) (integer) 1000");
  CHECK(desk.call({"set", "a", "b"}).starts_with("refused: ERR unknown command 'set'"));
  CHECK(desk.call({"add"}) == "refused: ERR wrong number of arguments for 'add' command");
  CHECK(desk.call({"add", "x\n"}) ==
        "refused: ERR add: 'x ' is not a valid value for 'by' (whole number of 64 bits)");
}

TEST_CASE("a command that throws is answered with its text") {
  Desk desk{type_of<Counter>()};
  CHECK(desk.call({"fail", "no luck\r\n+OK"}) == "(error) ERR no luck  +OK");
  CHECK(desk.call({"fail", "WRONG it is"}) == "(error) WRONG it is");
  CHECK(desk.call({"get"}) == "(integer) 2");  // changes are not rolled back
}

TEST_CASE("a call in a session runs once, even if it throws") {
  Desk desk{type_of<Counter>()};
  const std::string id = desk.open_session();
  for (int i = 0; i < 2; ++i) {
    CHECK(desk.call({"snowflk.call", id, "1", "add", "5"}) == "(integer) 5");
  }
  for (int i = 0; i < 2; ++i) {
    CHECK(desk.call({"snowflk.call", id, "2", "fail", "no luck"}) == "(error) ERR no luck");
  }
  CHECK(desk.call({"snowflk.call", id, "3", "get"}) == "(integer) 6");
}

TEST_CASE("in a session, no error of a type looks like the end of the session") {
  Desk desk{type_of<Counter>()};
  const std::string id = desk.open_session();
  const std::string text{GENERATE(machine::kNoSessionText, machine::kOutdatedCallText)};
  for (int i = 0; i < 2; ++i) {
    CHECK(desk.call({"snowflk.call", id, "1", "fail", text}) == "(error) ERR " + text);
  }
  CHECK(desk.call({"fail", text}) == "(error) " + text);
}

TEST_CASE("a reply that is too large is an error") {
  Desk desk{type_of<Counter>()};
  CHECK(desk.call({"large", "7000000"}).size() > 7'000'000);
  CHECK(desk.call({"large", "8000000"}) == "(error) ERR reply is too large");
}

TEST_CASE("an admin command has the same encoding for every state machine type") {
  Desk desk{type_of<Counter>()};
  CHECK(desk.call({"raft.replace", "2", "77"}) == "OK");
  REQUIRE(desk.order().has_value());
  CHECK(desk.order()->operands[1] == 77);
}

TEST_CASE("arbitrary bytes decode as a command or are skipped") {
  Desk desk{type_of<Counter>()};
  const std::vector<Bytes> args{as_bytes("add"), as_bytes("5")};
  std::vector<std::byte> payload;
  REQUIRE(desk.service().encode(args, payload));
  for (std::size_t at = 0; at < payload.size(); ++at) {
    std::vector<std::byte> damaged = payload;
    damaged[at] ^= std::byte{0x10};
    CHECK(desk.run(damaged) == "not done");
    CHECK(desk.run(Bytes{payload}.first(at)) == "not done");
  }
  CHECK(desk.run(payload) == "(integer) 5");
}

struct Profile {
  std::string mail;
  unsigned age = 0;
};

TEST_CASE("a map keeps its values in the log") {
  Desk desk{type_of<Map<std::string, Profile>>()};
  CHECK(desk.call({"get", "ann"}) == "(nil)");
  CHECK(desk.call({"put", "ann", "a@b", "33"}) == "OK");
  CHECK(desk.call({"get", "ann"}) == "1) \"mail\"\n2) \"a@b\"\n3) \"age\"\n4) (integer) 33");
  CHECK(desk.call({"exists", "ann"}) == "(integer) 1");
  CHECK(desk.call({"size"}) == "(integer) 1");
  CHECK(desk.call({"del", "ann"}) == "(integer) 1");
  CHECK(desk.call({"del", "ann"}) == "(integer) 0");
  CHECK(desk.call({"put", "ann", "a@b", "x"}) ==
        "refused: ERR put: 'x' is not a valid value for 'age' (positive whole number of 32 bits)");
  CHECK(desk.call({"put", std::string(70'000, 'k'), "a", "1"}) == "refused: ERR key is too large");
}

struct Money {
  int cents = 0, tax = 0;
};
struct Pay {
  Money money;
};
struct Till {
  using commands = Commands<Pay>;
  int sum = 0;
  std::string_view apply(const Pay&) { return "paid"; }
};

TEST_CASE("a type names the fields of the structs in its commands") {
  CHECK(describe(type_of<Till>()) ==
        "Till\npay money=Money{cents=whole number of 32 bits, tax=whole number of 32 bits}\n");
  CHECK(Desk{type_of<Till>()}.call({"pay", "{}"}) == "\"paid\"");
}

struct Ping {};
struct Wrong {
  using commands = Commands<Ping>;
  int unused = 0;
  void apply(const Ping&) {}
};

TEST_CASE("a type whose command has the name of one of the server's is refused") {
  CHECK(invalid(type_of<Counter>()) == std::nullopt);
  CHECK(invalid(type_of<Wrong>()) ==
        "the command ping of Wrong has the name of a built-in command: give it a "
        "command_name");
}

struct Subscribe {};
struct Newsletter {
  using commands = Commands<Subscribe>;
  int readers = 0;
  void apply(const Subscribe&) { readers += 1; }
};

TEST_CASE("a type keeps a command that Sentinel has too") {
  REQUIRE(invalid(type_of<Newsletter>()) == std::nullopt);
  const auto service = make_service(type_of<Newsletter>(), nullptr);
  CHECK(std::ranges::count(service->commands().rows(), "subscribe", &kv::CommandSpec::name) == 1);
  CHECK(service->commands().find(as_bytes("subscribe"))->flags == kv::kWrite);
}

TEST_CASE("types that differ are told apart by name, command and field") {
  const std::string counter = "Counter\nadd by=whole number of 64 bits\nget\n";
  const auto why = [&](std::string_view other, SchemaExtensionPolicy growth) {
    return difference(counter, other, growth).value_or("");
  };
  CHECK(describe(type_of<Counter>()).starts_with(counter));
  CHECK(why(counter, SchemaExtensionPolicy::refused).empty());
  CHECK(why("", SchemaExtensionPolicy::allowed) ==
        "it replicates the key-value store, but this program replicates Counter");
  CHECK(why("Locks\n", SchemaExtensionPolicy::allowed) ==
        "it replicates Locks, but this program replicates Counter");
  CHECK(why("Counter\nadd\n", SchemaExtensionPolicy::allowed).empty());
  CHECK(why("Counter\nadd by=whole number of 64 bits\n", SchemaExtensionPolicy::allowed).empty());
  CHECK(why("Counter\nadd by=whole number of 64 bits\n", SchemaExtensionPolicy::refused) ==
        "the two definitions of Counter differ: only this program has the command 'get'");
  CHECK(why("Counter\nadd by=text\nget\n", SchemaExtensionPolicy::allowed) ==
        "the two definitions of Counter differ: this program has 'add by=whole number of 64 bits' "
        "instead of 'add by=text'");
  CHECK(why(counter + "more\n", SchemaExtensionPolicy::allowed) ==
        "the two definitions of Counter differ: this program lacks the command 'more'");
}

}  // namespace
}  // namespace snowflk::typed
