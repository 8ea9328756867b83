// Commands handled by the node rather than the state machine: their encoding, and their effect on a
// replica.
#include "core/machine/node_command.hpp"

#include "core/trace/codec.hpp"
#include "tests/catch.hpp"
#include "tests/core/kv/replica.hpp"

namespace snowflk::kv {
namespace {

using Call = std::vector<std::string_view>;

std::expected<std::vector<std::byte>, std::string> of_service(const Call& words) {
  std::vector<Bytes> args;
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  std::vector<std::byte> out;
  const auto encoded = key_value_type().encode(args, out);
  if (encoded) return out;
  CHECK(out.empty());
  return std::unexpected{encoded.error().text};
}

std::string error_for(const Call& words) {
  const auto command = of_service(words);
  return command ? "" : command.error();
}

/// Opens a session as a leader does, and returns its id.
std::string opened_at(Replica& replica) {
  std::vector<std::byte> open;
  trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session,
                                     .bounds = {.sessions = 9, .bytes = 999, .idle_ms = 9}},
                open);
  return Replica::shown(replica.apply(open)).substr(std::string_view{"(integer) "}.size());
}

std::string applied_at(Replica& replica, const Call& words) {
  return Replica::shown(replica.apply(of_service(words).value()));
}

TEST_CASE("the changes of a command are decoded as they were given") {
  const auto command = of_service({"raft.change", "ADD", "4", "77", "host:1", "promote", "5",
                                   "remove", "1", "address", "2", "host:2"});
  const auto decoded = machine::decode_node_command(command.value());
  REQUIRE(decoded.has_value());
  const auto changes = machine::decode_changes(decoded->body).value();
  REQUIRE(changes.size() == 4);
  CHECK((changes[0].verb == machine::MemberVerb::add && changes[0].directory == 77));
  CHECK((changes[1].verb == machine::MemberVerb::promote && changes[1].member == NodeId{5}));
  CHECK(changes[2].verb == machine::MemberVerb::remove);
  CHECK(as_text(changes[3].address) == "host:2");
  for (std::size_t size = 0; size < command->size(); ++size) {
    CHECK_FALSE(machine::decode_node_command(Bytes{*command}.first(size)));
  }
  CHECK(machine::decode_node_command(of_service({"RAFT.TRANSFER", "3"}).value())->subject == 3);
  CHECK(machine::decode_node_command(of_service({"RAFT.TRANSFER"}).value())->subject == 0);
}

TEST_CASE("invalid membership arguments are refused with a reason") {
  const std::string no_integer{kNotAnIntegerText};
  CHECK(error_for({"RAFT.CHANGE", "demote", "1"}) == "ERR syntax error");
  CHECK(error_for({"RAFT.CHANGE", "add", "4", "77"}) == "ERR syntax error");
  CHECK(error_for({"RAFT.CHANGE", "remove", "1", "remove"}) == "ERR syntax error");
  CHECK(error_for({"RAFT.CHANGE", "add", "4", "0", "host:1"}) == no_integer);
  for (const std::string_view member : {"0", "-1", "x", "", "4294967296"}) {
    CHECK(error_for({"RAFT.CHANGE", "remove", member}) == no_integer);
    CHECK(error_for({"RAFT.TRANSFER", member}) == no_integer);
  }
  CHECK(error_for({"RAFT.CHANGE", "remove"}).starts_with("ERR wrong number of arguments"));
  CHECK(error_for({"RAFT.TRANSFER", "1", "2"}).starts_with("ERR wrong number of arguments"));
  const std::string long_address(5000, 'a');
  CHECK(error_for({"RAFT.CHANGE", "address", "1", long_address}) ==
        "ERR RAFT.CHANGE lists too many changes, or an address is too long");
  Call many{"RAFT.CHANGE"};
  for (std::size_t i = 0; i < machine::MemberChange::kChangesPerCommandMax; ++i) {
    many.insert(many.end(), {"remove", "1"});
  }
  CHECK(machine::decode_node_command(of_service(many).value()).has_value());
  many.insert(many.end(), {"remove", "1"});
  CHECK(error_for(many) == "ERR RAFT.CHANGE lists too many changes, or an address is too long");
}

TEST_CASE("invalid session arguments are refused with a reason") {
  const std::string no_integer{kNotAnIntegerText};
  for (const Call& words : {Call{"SNOWFLK.SESSION", "open", "1"}, Call{"SNOWFLK.SESSION", "close"},
                            Call{"SNOWFLK.SESSION", "list"}}) {
    CHECK(error_for(words) == "ERR usage: SNOWFLK.SESSION OPEN | CLOSE session-id");
  }
  CHECK(error_for({"SNOWFLK.CALL", "0", "1", "INCR", "n"}) == no_integer);
  CHECK(error_for({"SNOWFLK.CALL", "1", "0", "INCR", "n"}) == no_integer);
  CHECK(error_for({"SNOWFLK.CALL", "1", "1"}).starts_with("ERR wrong number of arguments"));
  CHECK(error_for({"SNOWFLK.CALL", "1", "1", "INCR"}) == error_for({"INCR"}));
  CHECK(error_for({"SNOWFLK.CALL", "1", "1", "NONE"}).starts_with("ERR unknown command 'NONE'"));
  for (const Call& inner : {Call{"PING"}, Call{"RAFT.REPLACE", "1", "1"}, Call{"RAFT.TRANSFER"},
                            Call{"SNOWFLK.CALL", "1", "1", "INCR", "n"}}) {
    Call words{"SNOWFLK.CALL", "1", "1"};
    words.insert(words.end(), inner.begin(), inner.end());
    CHECK(error_for(words).ends_with("cannot be called in a session"));
  }
}

TEST_CASE("sessions and changes are unknown before protocol version 5") {
  const Replica replica;
  for (const Call& words : {Call{"SNOWFLK.CALL", "1", "1", "INCR", "n"}, Call{"RAFT.TRANSFER"},
                            Call{"SNOWFLK.SESSION", "OPEN"}}) {
    const auto command = of_service(words).value();
    CHECK(replica.machine().classify(command, 4).access == machine::Access::malformed);
    CHECK(replica.machine().classify(command, 5).access == machine::Access::write);
    CHECK(replica.machine().classify(command, 5).since == 5);
  }
}

TEST_CASE("a call that is in the log twice runs once, and has one reply") {
  Replica replica{{.cache_bytes = 0, .salt = 0}};  // forces calls to wait for disk reads
  const std::string id = opened_at(replica);
  CHECK(applied_at(replica, {"SNOWFLK.CALL", id, "1", "SET", "n", "5"}) == "OK");
  CHECK(applied_at(replica, {"SNOWFLK.CALL", id, "2", "INCR", "n"}) == "(integer) 6");
  CHECK(replica.reads() > 0);
  CHECK(replica.call({"INCR", "n"}) == "(integer) 7");
  CHECK(applied_at(replica, {"SNOWFLK.CALL", id, "2", "INCR", "n"}) == "(integer) 6");
  CHECK(applied_at(replica, {"SNOWFLK.CALL", id, "1", "SET", "n", "5"})
            .starts_with("(error) OUTDATED "));
  CHECK(replica.call({"GET", "n"}) == "\"7\"");
}

TEST_CASE("a call in a session that has ended never runs") {
  Replica replica;
  const std::string id = opened_at(replica);
  CHECK(applied_at(replica, {"SNOWFLK.CALL", id, "1", "INCR", "n"}) == "(integer) 1");
  CHECK(applied_at(replica, {"SNOWFLK.SESSION", "CLOSE", id}) == "(integer) 1");
  for (const std::string_view sequence : {"1", "2"}) {
    CHECK(applied_at(replica, {"SNOWFLK.CALL", id, sequence, "INCR", "n"})
              .starts_with("(error) NOSESSION "));
  }
  const auto read = of_service({"SNOWFLK.CALL", id, "3", "GET", "n"}).value();
  CHECK(replica.machine().classify(read, 5).access == machine::Access::read);
  CHECK(Replica::shown(replica.read(read)) == "\"1\"");
}

}  // namespace
}  // namespace snowflk::kv
