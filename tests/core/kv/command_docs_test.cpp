// COMMAND replies with the contents of the command table.
#include "core/kv/command_docs.hpp"

#include <algorithm>

#include "core/kv/command_table.hpp"
#include "tests/catch.hpp"

namespace snowflk::kv {
namespace {

wire::RespValue answer(const std::vector<std::string_view>& words,
                       wire::Protocol protocol = wire::Protocol::resp3) {
  std::vector<Bytes> args;
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  std::vector<std::byte> out;
  write_command_introspection(command_table(), args, protocol, out);
  wire::ReplyParser parser;
  REQUIRE(parser.parse(out) == wire::ReplyParser::Status::reply);
  REQUIRE(parser.consumed() == out.size());
  return parser.take();
}

TEST_CASE("COMMAND lists every command of the table, in both protocols") {
  for (const auto protocol : {wire::Protocol::resp2, wire::Protocol::resp3}) {
    const auto all = answer({"COMMAND"}, protocol);
    REQUIRE(all.items.size() == command_table().rows().size());
    for (std::size_t i = 0; i < all.items.size(); ++i) {
      REQUIRE(all.items[i].items.size() == 10);
      CHECK(all.items[i].items[0].text == command_table().rows()[i].name);
      CHECK(all.items[i].items[1].integer == command_table().rows()[i].arity);
    }
  }
  CHECK(answer({"COMMAND", "COUNT"}).integer == static_cast<i64>(command_table().rows().size()));
  CHECK(answer({"COMMAND", "LIST"}).items.size() == command_table().rows().size());
  CHECK(answer({"COMMAND", "DOCS"}).items.size() == 2 * command_table().rows().size());
}

TEST_CASE("for an unknown command, COMMAND INFO replies null and COMMAND DOCS nothing") {
  const auto info = answer({"command", "info", "GET", "nope"});
  REQUIRE(info.items.size() == 2);
  CHECK(info.items[0].items[0].text == "get");
  CHECK(to_text(info.items[0].items[6]).find("@string") != std::string::npos);
  CHECK(info.items[1].kind == wire::RespValue::Kind::null);
  const auto docs = answer({"command", "docs", "nope", "get"}, wire::Protocol::resp2);
  REQUIRE(docs.items.size() == 2);
  CHECK(docs.items[0].text == "get");
  CHECK(docs.items[1].items[0].text == "summary");
}

/// The texts of `items`, sorted and separated by blanks.
std::string sorted(const wire::RespValue& items) {
  std::vector<std::string> texts;
  for (const auto& item : items.items) texts.push_back(item.text);
  std::ranges::sort(texts);
  std::string all;
  for (const auto& text : texts) all += (all.empty() ? "" : " ") + text;
  return all;
}

TEST_CASE("COMMAND INFO has the flags and categories that Redis 7.0.15 has") {
  struct Row {
    std::string_view name;
    std::string_view flags;
    std::string_view categories;
  };
  const Row rows[] = {
      {"append", "denyoom fast write", "@fast @string @write"},
      {"bitcount", "readonly", "@bitmap @read @slow"},
      {"copy", "denyoom write", "@keyspace @slow @write"},
      {"dbsize", "fast readonly", "@fast @keyspace @read"},
      {"decr", "denyoom fast write", "@fast @string @write"},
      {"decrby", "denyoom fast write", "@fast @string @write"},
      {"del", "write", "@keyspace @slow @write"},
      {"exists", "fast readonly", "@fast @keyspace @read"},
      {"expire", "fast write", "@fast @keyspace @write"},
      {"expireat", "fast write", "@fast @keyspace @write"},
      {"expiretime", "fast readonly", "@fast @keyspace @read"},
      {"flushall", "write", "@dangerous @keyspace @slow @write"},
      {"flushdb", "write", "@dangerous @keyspace @slow @write"},
      {"get", "fast readonly", "@fast @read @string"},
      {"getbit", "fast readonly", "@bitmap @fast @read"},
      {"getdel", "fast write", "@fast @string @write"},
      {"getex", "fast write", "@fast @string @write"},
      {"getrange", "readonly", "@read @slow @string"},
      {"getset", "denyoom fast write", "@fast @string @write"},
      {"incr", "denyoom fast write", "@fast @string @write"},
      {"incrby", "denyoom fast write", "@fast @string @write"},
      {"incrbyfloat", "denyoom fast write", "@fast @string @write"},
      {"keys", "readonly", "@dangerous @keyspace @read @slow"},
      {"mget", "fast readonly", "@fast @read @string"},
      {"mset", "denyoom write", "@slow @string @write"},
      {"msetnx", "denyoom write", "@slow @string @write"},
      {"persist", "fast write", "@fast @keyspace @write"},
      {"pexpire", "fast write", "@fast @keyspace @write"},
      {"pexpireat", "fast write", "@fast @keyspace @write"},
      {"pexpiretime", "fast readonly", "@fast @keyspace @read"},
      {"psetex", "denyoom write", "@slow @string @write"},
      {"pttl", "fast readonly", "@fast @keyspace @read"},
      {"randomkey", "readonly", "@keyspace @read @slow"},
      {"rename", "write", "@keyspace @slow @write"},
      {"renamenx", "fast write", "@fast @keyspace @write"},
      {"scan", "readonly", "@keyspace @read @slow"},
      {"set", "denyoom write", "@slow @string @write"},
      {"setbit", "denyoom write", "@bitmap @slow @write"},
      {"setex", "denyoom write", "@slow @string @write"},
      {"setnx", "denyoom fast write", "@fast @string @write"},
      {"setrange", "denyoom write", "@slow @string @write"},
      {"strlen", "fast readonly", "@fast @read @string"},
      {"substr", "readonly", "@read @slow @string"},
      {"touch", "fast readonly", "@fast @keyspace @read"},
      {"ttl", "fast readonly", "@fast @keyspace @read"},
      {"type", "fast readonly", "@fast @keyspace @read"},
      {"unlink", "fast write", "@fast @keyspace @write"},
  };
  for (const Row& row : rows) {
    INFO(std::string(row.name));
    const auto info = answer({"COMMAND", "INFO", row.name});
    CHECK(sorted(info.items[0].items[2]) == row.flags);
    CHECK(sorted(info.items[0].items[6]) == row.categories);
  }
  const auto machine = std::ranges::count_if(command_table().rows(), [](const CommandSpec& spec) {
    return (spec.flags & kHandledByServer) == 0 && !spec.name.contains('.') &&
           spec.name != "delifeq";  // Redis has none of these.
  });
  CHECK(machine == std::ssize(rows));
}

/// The arguments that COMMAND DOCS lists, one per line.
std::string described(const wire::RespValue& arguments, const std::string& indent = "") {
  std::string text;
  for (const auto& argument : arguments.items) {
    text += indent;
    const wire::RespValue* parts = nullptr;
    for (std::size_t i = 0; i < argument.items.size(); i += 2) {
      const auto& value = argument.items[i + 1];
      if (argument.items[i].text == "arguments") {
        parts = &value;
      } else if (argument.items[i].text == "flags") {
        text += " (" + sorted(value) + ")";
      } else if (argument.items[i].text != "key_spec_index") {
        text += (i == 0 ? "" : " ") + value.text;
      }
    }
    text += "\n";
    if (parts != nullptr) text += described(*parts, indent + "  ");
  }
  return text;
}

std::string arguments_of_command(std::string_view name) {
  const auto docs = answer({"COMMAND", "DOCS", name});
  REQUIRE(docs.items.size() == 2);
  const auto& members = docs.items[1].items;
  return members[members.size() - 2].text == "arguments" ? described(members.back()) : "none";
}

TEST_CASE("COMMAND DOCS describes the arguments, which redis-cli shows as hints") {
  CHECK(arguments_of_command("dbsize") == "none");
  CHECK(arguments_of_command("incrby") == "key key\nincrement integer\n");
  CHECK(arguments_of_command("getrange") == "key key\nstart integer\nend integer\n");
  CHECK(arguments_of_command("del") == "key key (multiple)\n");
  CHECK(arguments_of_command("info") == "section string (multiple optional)\n");
  CHECK(arguments_of_command("mset") ==
        "group block (multiple)\n"
        "  key key\n"
        "  value string\n");
  CHECK(arguments_of_command("set") ==
        "key key\n"
        "value string\n"
        "option oneof (optional)\n"
        "  NX pure-token NX\n"
        "  XX pure-token XX\n"
        "  comparison string IFEQ\n"
        "GET pure-token GET (optional)\n"
        "option oneof (optional)\n"
        "  seconds integer EX\n"
        "  milliseconds integer PX\n"
        "  unix-seconds integer EXAT\n"
        "  unix-milliseconds integer PXAT\n"
        "  KEEPTTL pure-token KEEPTTL\n");
  CHECK(arguments_of_command("hello") ==
        "protover string (optional)\n"
        "AUTH block AUTH (optional)\n"
        "  username string\n"
        "  password string\n"
        "clientname string SETNAME (optional)\n");
}

TEST_CASE("COMMAND DOCS names the replacement of a deprecated command") {
  const auto docs = answer({"COMMAND", "DOCS", "getset"}, wire::Protocol::resp2);
  const auto& members = docs.items[1].items;
  REQUIRE(members.size() == 14);
  CHECK(members[6].text == "doc_flags");
  CHECK(members[7].items[0].text == "deprecated");
  CHECK(members[9].text == "6.2.0");
  CHECK(members[11].text == "`SET` with the `!GET` argument");
  const auto substr = answer({"COMMAND", "DOCS", "substr"}, wire::Protocol::resp2);
  CHECK(substr.items[1].items[3].text == "1.0.0");
  CHECK(substr.items[1].items[9].text == "2.0.0");
  CHECK(substr.items[1].items[11].text == "`GETRANGE`");
}

TEST_CASE("COMMAND GETKEYS finds the keys of a call") {
  CHECK(to_text(answer({"COMMAND", "GETKEYS", "MSET", "a", "1", "b", "2"})) ==
        "1) \"a\"\n2) \"b\"");
  CHECK(to_text(answer({"COMMAND", "GETKEYS", "DEL", "a", "b"})) == "1) \"a\"\n2) \"b\"");
  CHECK(to_text(answer({"COMMAND", "GETKEYS", "SET", "a", "1", "NX"})) == "1) \"a\"");
  CHECK(answer({"COMMAND", "GETKEYS", "PING"}).text == "ERR The command has no key arguments");
  CHECK(answer({"COMMAND", "GETKEYS", "nope"}).text == "ERR Invalid command specified");
  CHECK(answer({"COMMAND", "GETKEYS", "GET"}).text ==
        "ERR Invalid number of arguments specified for command");
  CHECK(answer({"COMMAND", "COUNT", "x"}).text ==
        "ERR wrong number of arguments for 'command|count' command");
  CHECK(answer({"COMMAND", "LIST", "FILTERBY"}).text ==
        "ERR COMMAND LIST does not support FILTERBY");
  CHECK(answer({"COMMAND", "nope"}).text == "ERR unknown subcommand 'nope'. Try COMMAND HELP.");
  CHECK(answer({"COMMAND", "HELP"}).items.size() == 15);
}

}  // namespace
}  // namespace snowflk::kv
