// Commands are validated when encoded from a client's arguments, and again when decoded.
#include "core/kv/command.hpp"

#include "core/base/prng.hpp"
#include "tests/core/kv/replica.hpp"
#include "tests/support/property.hpp"

namespace snowflk::kv {
namespace {

struct Case {
  std::vector<std::string_view> words;
  std::string_view error;  // empty: accepted
};

TEST_CASE("an invalid command gets the error message of Redis") {
  const Case cases[] = {
      {{"foo", "a", "b"}, "ERR unknown command 'foo', with args beginning with: 'a' 'b' "},
      {{"foo"}, "ERR unknown command 'foo', with args beginning with: "},
      {{"fo\r\no"}, "ERR unknown command 'fo  o', with args beginning with: "},
      {{{"g\0\x1b[", 4}}, "ERR unknown command 'g  [', with args beginning with: "},
      {{""}, "ERR unknown command '', with args beginning with: "},
      {{"get"}, "ERR wrong number of arguments for 'get' command"},
      {{"GET", "a", "b"}, "ERR wrong number of arguments for 'get' command"},
      {{"SET", "k"}, "ERR wrong number of arguments for 'set' command"},
      {{"DEL"}, "ERR wrong number of arguments for 'del' command"},
      {{"MSET", "k"}, "ERR wrong number of arguments for 'mset' command"},
      {{"MSET", "k", "v", "l"}, "ERR wrong number of arguments for 'mset' command"},
      {{"INCR", "k", "1"}, "ERR wrong number of arguments for 'incr' command"},
      {{"DBSIZE", "x"}, "ERR wrong number of arguments for 'dbsize' command"},
      {{"GETRANGE", "k", "0"}, "ERR wrong number of arguments for 'getrange' command"},
      {{"GETRANGE", "k", "0", "1", "2"}, "ERR wrong number of arguments for 'getrange' command"},
      {{"GETRANGE", "k", "a", "1"}, "ERR value is not an integer or out of range"},
      {{"GETRANGE", "k", "1", "+1"}, "ERR value is not an integer or out of range"},
      {{"GETRANGE", "k", "1", "9223372036854775808"},
       "ERR value is not an integer or out of range"},
      {{"TYPE"}, "ERR wrong number of arguments for 'type' command"},
      {{"TYPE", "a", "b"}, "ERR wrong number of arguments for 'type' command"},
      {{"SET", "k", "v", "ZZ"}, "ERR syntax error"},
      {{"SET", "k", "v", "NX", "XX"}, "ERR syntax error"},
      {{"SET", "k", "v", "NX", "IFEQ", "o"}, "ERR syntax error"},
      {{"SET", "k", "v", "IFEQ", "o", "XX"}, "ERR syntax error"},
      {{"SET", "k", "v", "IFEQ"}, "ERR syntax error"},
      {{"SET", "k", "v", "EX"}, "ERR syntax error"},
      {{"SET", "k", "v", "EX", "0"}, "ERR invalid expire time in 'set' command"},
      {{"SET", "k", "v", "pxat", "-1"}, "ERR invalid expire time in 'set' command"},
      {{"SET", "k", "v", "KEEPTTL"}, ""},
      {{"SET", "k", "v", "nx", "get"}, ""},
      {{"SET", "k", "v", "IFEQ", "NX"}, ""},  // NX is the value to compare with.
      {{"PING"}, "ERR 'ping' is a connection command and cannot be replicated"},
      {{"GeT", "k"}, ""},
  };
  for (const Case& c : cases) {
    INFO(std::string(c.words[0]));
    CHECK(refusal_of(c.words) == c.error);
  }
}

TEST_CASE("the error for an unknown command quotes at most 128 bytes of it") {
  const std::string name(500, 'n');
  const std::string arg(500, 'a');
  const auto error = refusal_of({name, arg, "more"});
  CHECK(error == "ERR unknown command '" + name.substr(0, 128) + "', with args beginning with: '" +
                     arg.substr(0, 128) + "' ");
}

TEST_CASE("a key, value or command above its size limit is refused") {
  const std::string key(machine::kKeyBytesMax, 'k');
  const std::string value(machine::kValueBytesMax, 'v');
  CHECK(refusal_of({"SET", key, value}).empty());
  CHECK(refusal_of({"SET", key + "k", "v"}) ==
        "ERR key is too large (65537 bytes; the limit is 65536)");
  CHECK(refusal_of({"GET", key + "k"}) == "ERR key is too large (65537 bytes; the limit is 65536)");
  CHECK(refusal_of({"SET", "k", value + "v"}) ==
        "ERR value is too large (1048577 bytes; the limit is 1048576)");
  CHECK(refusal_of({"SET", key, value, "IFEQ", value}).empty());
  CHECK(refusal_of({"SET", "k", "v", "IFEQ", value + "v"}) ==
        "ERR value is too large (1048577 bytes; the limit is 1048576)");
  CHECK(refusal_of({"MSET", "a", value, "b", value, "c", value, "d", value}) ==
        "ERR command is too large (4194416 bytes; the limit is 4194304)");
}

TEST_CASE("every command of the table can be encoded, except those of the connection") {
  for (const CommandSpec& spec : command_table().rows()) {
    std::vector<std::string_view> words{spec.name};
    const int count = spec.arity < 0 ? -spec.arity : spec.arity;
    while (static_cast<int>(words.size()) < count) words.push_back(words.size() == 1 ? "2" : "1");
    INFO(std::string(spec.name));
    if ((spec.flags & kNodeCommand) != 0) continue;  // covered by node_commands_test.cpp
    if ((spec.flags & kHandledByServer) != 0) {
      CHECK(refusal_of(words).find("is a connection command and cannot be replicated") !=
            std::string::npos);
      continue;
    }
    const auto payload = command_of(words);
    const auto command = decode_command(payload);
    REQUIRE(command.has_value());
    CHECK(is_read_only(*command) == ((spec.flags & kReadOnly) != 0));
    CHECK(is_read_only(*command) == ((spec.flags & kWrite) == 0));
  }
}

TEST_CASE("a command is decoded as it was encoded") {
  const auto payload = command_of({"SET", "key", "value", "IFEQ", "old", "GET"});
  const auto command = decode_command(payload);
  REQUIRE(command.has_value());
  CHECK(command->op() == Op::set);
  CHECK(command->count() == 2);
  CHECK(command->has(kIfEqual));
  CHECK(command->has(kReturnOld));
  CHECK(as_text(command->first().key) == "key");
  CHECK(as_text(command->first().value) == "value");
  CHECK(as_text(command->second().value) == "old");
  CHECK(command->second().offset == command->first().offset + command->first().length);

  const auto decrement = command_of({"DECRBY", "n", "7"});
  CHECK(decode_command(decrement)->operand() == -7);

  const auto range = command_of({"GETRANGE", "k", "3", "-2"});
  REQUIRE(decode_command(range).has_value());
  CHECK(decode_command(range)->key_count() == 1);
  CHECK(decode_command(range)->operand(0) == 3);
  CHECK(decode_command(range)->operand(1) == -2);
}

TEST_CASE("SUBSTR is the old name of GETRANGE") {
  CHECK(command_of({"SUBSTR", "k", "3", "-2"}) == command_of({"GETRANGE", "k", "3", "-2"}));
  CHECK(refusal_of({"SUBSTR", "k", "3"}) == "ERR wrong number of arguments for 'substr' command");
  CHECK(refusal_of({"SUBSTR", "k", "x", "1"}) == "ERR value is not an integer or out of range");
}

TEST_CASE("each record of a command can be decoded alone from its offset and length") {
  const auto payload = command_of({"MSET", "a", "1", "bb", "22", "ccc", "333333333"});
  const auto command = decode_command(payload);
  REQUIRE(command.has_value());
  u32 records = 0;
  command->for_each_record([&](const CommandRecord& record) {
    const auto alone = bitcask::decode_record(Bytes{payload}.subspan(record.offset, record.length));
    REQUIRE(alone.has_value());
    CHECK(as_text(alone->key) == as_text(record.key));
    CHECK(as_text(alone->value) == as_text(record.value));
    CHECK(record.offset % bitcask::kRecordAlign == 0);
    records += 1;
  });
  CHECK(records == 3);
}

TEST_CASE("a truncated command, or one with a flipped bit in a record, is refused") {
  const auto payload = command_of({"SET", "key", "value", "IFEQ", "old"});
  for (std::size_t size = 0; size < payload.size(); ++size) {
    CHECK(!decode_command(Bytes{payload}.first(size)).has_value());
  }
  for (std::size_t bit = kCommandHeaderBytes * 8; bit < payload.size() * 8; ++bit) {
    auto flipped = payload;
    flipped[bit / 8] ^= static_cast<std::byte>(1U << (bit % 8));
    CHECK(!decode_command(flipped).has_value());
  }
}

/// `payload` with one byte of its header set.
std::vector<std::byte> with(std::vector<std::byte> payload, std::size_t at, u8 value) {
  payload[at] = std::byte{value};
  return payload;
}

TEST_CASE("an impossible header is refused, and the error names the fault") {
  const auto get = command_of({"GET", "k"});
  const auto set = command_of({"SET", "k", "v"});
  const auto fault = [](const std::vector<std::byte>& payload) {
    const auto command = decode_command(payload);
    return command ? std::string("none") : std::string(name_of(command.error()));
  };
  CHECK(fault(get) == "none");
  CHECK(fault({}) == "too_short");
  CHECK(fault(std::vector<std::byte>(machine::kCommandBytesMax + 1)) == "too_long");
  CHECK(fault(with(get, 0, 2)) == "version");
  CHECK(fault(with(get, 1, 0)) == "op");
  CHECK(fault(with(get, 1, static_cast<u8>(kOps.size() + 1))) == "op");
  CHECK(fault(with(get, 2, kIfAbsent)) == "flags");
  CHECK(fault(with(set, 2, kIfAbsent | kIfPresent)) == "flags");
  CHECK(fault(with(set, 2, kReturnInteger)) == "flags");
  CHECK(fault(with(set, 3, 1)) == "flags");
  CHECK(fault(with(set, 2, kIfEqual)) == "shape");  // The second record is missing.
  CHECK(fault(with(get, 4, 0)) == "shape");
  CHECK(fault(with(get, 4, 2)) == "shape");
  CHECK(fault(with(get, 8, 1)) == "shape");
  CHECK(fault(with(set, 1, static_cast<u8>(Op::get))) == "shape");  // A GET has no value.
  CHECK(fault(with(command_of({"MGET", "k"}), 4, 200)) == "record");
  CHECK(fault(with(get, 1, static_cast<u8>(Op::getrange))) == "shape");  // It needs two operands.
  CHECK(fault(with(command_of({"MGET", "k", "l"}), 1, static_cast<u8>(Op::getrange))) == "shape");
}

TEST_CASE("decoding random bytes, or commands with random changes, never crashes") {
  Prng prng(1, 0, 0);
  const auto command = command_of({"MSET", "a", "1", "bb", "22"});
  for (int i = 0; i < 20'000; ++i) {
    auto bytes = command;
    if (prng.chance({1, 2})) bytes.resize(prng.below(80));
    const u64 edits = 1 + prng.below(6);
    for (u64 edit = 0; edit < edits && !bytes.empty(); ++edit) {
      bytes[prng.below(bytes.size())] = static_cast<std::byte>(prng.below(256));
    }
    const auto decoded = decode_command(bytes);
    if (!decoded) continue;
    decoded->for_each_record([&](const CommandRecord& record) {
      REQUIRE(record.offset + record.length <= bytes.size());
    });
  }
}

TEST_CASE("a property: MSET keeps the bytes of any keys and values") {
  testing::check_property("records come back in order", [] {
    const auto pairs =
        *rc::gen::nonEmpty(rc::gen::arbitrary<std::vector<std::pair<std::string, std::string>>>());
    std::vector<std::string_view> words{"MSET"};
    for (const auto& [key, value] : pairs) {
      words.push_back(key);
      words.push_back(value);
    }
    const auto payload = command_of(words);
    const auto command = decode_command(payload);
    RC_ASSERT(command.has_value());
    RC_ASSERT(command->count() == pairs.size());
    std::size_t i = 0;
    command->for_each_record([&](const CommandRecord& record) {
      RC_ASSERT(as_text(record.key) == pairs[i].first);
      RC_ASSERT(as_text(record.value) == pairs[i].second);
      i += 1;
    });
  });
}

}  // namespace
}  // namespace snowflk::kv
