// The op that deletes some keys and sets others: a batch of the embedded store.
#include "core/bitcask/io/layout.hpp"
#include "tests/core/kv/replica.hpp"

namespace snowflk::kv {
namespace {

std::vector<std::byte> del_mset_of(const std::vector<std::string_view>& deleted,
                                   const std::vector<std::string_view>& pairs) {
  const auto bytes_of = [](const std::vector<std::string_view>& words) {
    std::vector<Bytes> bytes;
    for (const std::string_view word : words) bytes.push_back(as_bytes(word));
    return bytes;
  };
  std::vector<std::byte> out;
  REQUIRE(encode_del_mset(bytes_of(deleted), bytes_of(pairs), out).has_value());
  return out;
}

TEST_CASE("one entry deletes some keys and sets others") {
  Replica replica;
  replica.call({"MSET", "a", "1", "b", "2", "c", "3"});
  const auto command = del_mset_of({"a", "absent", "b"}, {"c", "", "d", "4"});
  CHECK(Replica::shown(replica.apply(command)) == "OK");
  CHECK(replica.call({"MGET", "a", "b", "c", "d"}) == "1) (nil)\n2) (nil)\n3) \"\"\n4) \"4\"");
  CHECK(replica.call({"DBSIZE"}) == "(integer) 2");
}

TEST_CASE("only a mix of deletes and sets needs del_mset, and thus protocol version 5") {
  CHECK(del_mset_of({"a", "b"}, {}) == command_of({"DEL", "a", "b"}));
  CHECK(del_mset_of({}, {"a", "1"}) == command_of({"MSET", "a", "1"}));
  const auto mixed = del_mset_of({"a"}, {"b", "1"});
  CHECK(decode_command(mixed, 5).has_value());
  CHECK_FALSE(decode_command(mixed, 4).has_value());
}

TEST_CASE("a del_mset has the bytes that stored logs have") {
  const std::string_view header{"\x01\x11\0\0\x03\0\0\0\x02\0\0\0\0\0\0\0", 16};
  const auto command = del_mset_of({"a", "b"}, {"c", "1"});
  CHECK(as_text(command).substr(0, 16) == header);
  CHECK(as_text(command).substr(16) ==
        as_text(command_of({"MSET", "a", "", "b", "", "c", "1"})).substr(16));
}

TEST_CASE("the deletions of a del_mset are among its keys, and have no values") {
  auto command = del_mset_of({"a"}, {"b", "1"});
  const i64 deletions = GENERATE(i64{-1}, i64{2}, i64{3}, (i64{1} << 32) + 1, INT64_MIN);
  bitcask::store_le(command.data() + 8, deletions);
  const auto decoded = decode_command(command);
  REQUIRE_FALSE(decoded.has_value());
  CHECK(decoded.error() == CommandDecodeError::shape);
}

}  // namespace
}  // namespace snowflk::kv
