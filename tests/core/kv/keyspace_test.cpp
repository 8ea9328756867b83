// Key expiry, transactions and scans in one replica.
#include <set>

#include "core/kv/float_sum.hpp"
#include "sim/workload/commands/colliding_keys.hpp"
#include "tests/core/kv/replica.hpp"
#include "tests/support/chosen_keys.hpp"

namespace snowflk::kv::keyspace_test {
namespace {

std::vector<std::string_view> split(std::string_view text, char by) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    parts.push_back(text.substr(0, text.find(by)));
    text.remove_prefix(std::min(text.size(), parts.back().size() + 1));
  }
  return parts;
}

/// A replica without a cache, so every value is read from the log.
struct Store : Replica {
  explicit Store(u64 salt = 0) : Replica{{.cache_bytes = 0, .salt = salt, .table_keys_max = 16}} {
    tick(1'000'000);
  }

  /// The values of the reply, with spaces between them.
  std::string operator()(const std::string& line) {
    const auto payload = command_of(split(line, ' '));
    const bool reads = machine().classify(payload, UINT16_MAX).access == machine::Access::read;
    const auto reply = reads ? read(payload) : apply(payload);
    const auto view = machine::decode_reply(reply);
    REQUIRE(view);
    std::string text;
    const auto add = [&](const machine::ReplyValue& value) {
      if (value.kind == machine::ReplyKind::array) return;
      if (!text.empty()) text += ' ';
      if (value.kind == machine::ReplyKind::integer) {
        text += std::to_string(value.integer);
      } else {
        text += value.bytes.empty() ? name_of(value.kind) : as_text(value.bytes);
      }
    };
    add(view->head());
    view->for_each_item(add);
    return text;
  }
  std::string exec(const std::string& lines) {
    std::string call = "SNOWFLK.EXEC";
    for (const std::string_view line : split(lines, ';')) {
      call.append(" " + std::to_string(split(line, ' ').size()) + " ").append(line);
    }
    return (*this)(call);
  }
  std::string watch(const std::string& key) {
    return "UNCHANGED " + key + " " + (*this)("SNOWFLK.WATCH " + key) + ";";
  }
  void damage(std::string_view key) {
    records().put_uncached(as_bytes(key), bitcask::kCorruptValueLocation);
  }
  bool is_damaged(std::string_view key) { return records().find(as_bytes(key)).location.is_lost(); }
};

TEST_CASE("an expired key is absent for every command before it is reaped") {
  Store db;
  for (const std::string key : {"a", "b", "c", "d"}) db("SET " + key + " 7 PX 100");
  db("SET kept 1");
  db.tick(100);
  CHECK(db("PTTL a") == "0");
  CHECK(db("DBSIZE") == "5");
  db.tick(1);
  CHECK(db("DBSIZE") == "1");
  CHECK(db("KEYS *") == "kept");
  for (const std::string zero : {"0", "00", "+0", "-0"}) CHECK(db("SCAN " + zero) == "0 kept");
  for (const std::string wrong : {"+", "-", "-1", "0-1", "0+0", "0x0", "++0"}) {
    CHECK(refusal_of({"SCAN", wrong}).contains("invalid cursor"));
  }
  for (int round = 0; round < 8; ++round, db.tick(0)) CHECK(db("RANDOMKEY") == "kept");
  CHECK(db.exec("GET a;TTL a;PERSIST a;EXPIRE a 9;COPY a e") == "nil -2 0 0 0");
  CHECK(db("DEL a") == "0");
  CHECK(db("INCR b") == "1");
  CHECK(db("SET c 1 KEEPTTL") == "ok");
  CHECK(db.records().erase_expired(0) == 1);
  CHECK(db.exec("TTL b;TTL c;DBSIZE") == "-1 -1 3");
}

TEST_CASE("reaping spares the keys whose expiry time is still to come") {
  Store db;
  db.exec("SET a 1 PX 5;SET b 1 PX 6");
  db.tick(6);
  CHECK(db.records().erase_expired(0) == 1);
  CHECK(db("KEYS *") == "b");
}

TEST_CASE("each write keeps, moves or drops the expiry time as in Redis") {
  using Case = std::pair<std::string, std::string>;
  std::string many = "MSET k 1";
  for (int key = 0; key < 300; ++key) many += " " + std::to_string(key) + " 1";
  for (const auto& [line, left] : std::vector<Case>{{"INCR k", "500"},
                                                    {"APPEND k 1", "500"},
                                                    {"SETBIT k 99 1", "500"},
                                                    {"SET k 1 KEEPTTL", "500"},
                                                    {"GETEX k", "500"},
                                                    {"SET k 1", "-1"},
                                                    {many, "-1"},
                                                    {"PERSIST k", "-1"},
                                                    {"GETEX k PERSIST", "-1"},
                                                    {"RENAME plain k", "-1"},
                                                    {"COPY other k REPLACE", "9000"},
                                                    {"COPY other k", "500"},
                                                    {"PEXPIRE k 400 GT", "500"},
                                                    {"PEXPIRE k 400 LT", "400"},
                                                    {"PEXPIRE k 600 LT", "500"},
                                                    {"PEXPIRE k 600 NX", "500"},
                                                    {"PEXPIRE k 0", "-2"},
                                                    {"GETEX k EXAT 1002", "2000"},
                                                    {"DELIFEQ k 2", "500"},
                                                    {"DELIFEQ k 1", "-2"},
                                                    {"FLUSHALL", "-2"}}) {
    for (const bool in_transaction : {false, true}) {
      CAPTURE(line, in_transaction);
      Store db;
      db.exec("SET k 1 PX 500;SETEX other 9 1;SET plain 1");
      in_transaction ? db.exec(line) : db(line);
      CHECK(db("PTTL k") == left);
    }
  }
}

TEST_CASE("the time of an entry that waits for a value is not seen yet") {
  Store db;
  db.exec("SET n 1;SET k 1 PX 5");
  machine::Replica replica = db.machine();
  const bitcask::FetchedValues none;
  std::vector<bitcask::RecordLocation> wanted;
  std::vector<std::byte> bytes;
  machine::ReplyWriter reply{bytes};
  std::vector<bitcask::DerivedValue> derived;
  std::optional<machine::AdminCommand> order;
  REQUIRE(replica.apply({replica.applied().next(), Term{1}, WallTime{2'000'000}},
                        command_of({"INCR", "n"}), UINT16_MAX, {}, {none, wanted},
                        {reply, derived, order}) == machine::ApplyStatus::needs_disk_read);
  CHECK(replica.records().size() == 2);
}

TEST_CASE("a transaction fails if a watched key has changed in any way") {
  const auto commits = [](const std::string& key, const std::string& lines, bool at_once) {
    Store db;
    db.exec("SET k 1;SET brief 1 PX 5");
    const std::string watched = db.watch(key);
    if (at_once) db.exec(lines);
    for (const std::string_view line : split(lines, ';')) {
      if (!at_once) db(std::string{line});
    }
    db.tick(6);
    const std::string reply = db.exec(watched + "INCR n");
    CHECK(db("GET n") == (reply == "nil_array" ? "nil" : "1"));
    return reply == "1";
  };
  const bool at_once = GENERATE(false, true);
  for (const char* lines : {"INCR k;DECR k", "DEL k", "FLUSHALL", "EXPIRE k 9", "RENAME brief k"}) {
    CAPTURE(lines);
    CHECK(!commits("k", lines, at_once));
  }
  CHECK(!commits("brief", "", at_once));
  CHECK(!commits("none", "SET none 1;DEL none", at_once));
  CHECK(!commits("none", "SET none 1;FLUSHALL", at_once));
  CHECK(commits("none", "DEL none;FLUSHALL", at_once));
  CHECK(commits("k", "SET k 2 NX;PERSIST k;COPY k j", at_once));
}

TEST_CASE("the commands of a transaction see each other, and a bad argument is only a reply") {
  Store db;
  db("MSET a 1 b 2");
  CHECK(db.exec("INCR a;RENAME a c;SET d 1 BAD;MGET a b c;DBSIZE;PING") ==
        "2 ok ERR syntax error nil 2 2 2 PONG");
  CHECK(db.exec("SET e 1;FLUSHALL;INCR b;EXISTS c e;DBSIZE") == "ok ok 1 0 1");
  CHECK(db("KEYS *") == "b");
  CHECK(db.exec(db.watch("b") + "UNCHANGED b 4711;INCR b") == "nil_array");
  for (const std::string line : {"2 SCAN 0", "2 KEYS *", "1 RANDOMKEY", "1 INFO", "1 RAFT.TRANSFER",
                                 "2 RAFT.GIVEUP 1", "1 SNOWFLK.EXEC"}) {
    CHECK(refusal_of(split("SNOWFLK.EXEC " + line, ' ')) ==
          "ERR Command not allowed inside a transaction");
  }
}

TEST_CASE("after a restart, each value of a transaction has its own derived record") {
  const std::string lines = "INCRBY a 1;INCRBY b 2;INCRBY c 3";
  Store before;
  before.exec(lines);
  before.write_derived();
  before.write_derived();
  Store db;
  db.recover_from(before);
  db.exec(lines);
  CHECK(db.unwritten() == 1);
  CHECK(db("MGET a b c") == "1 2 3");
}

TEST_CASE("a transaction past a limit changes nothing") {
  Store db;
  db("SETRANGE big 1048575 x");
  std::string copies = "INCR n;";
  for (int count = 0; count < 3; ++count) copies += "COPY big other REPLACE;";
  CHECK(db.exec(copies) == "1 1 1 1");
  CHECK(db.exec(copies + "COPY big last").starts_with("EXECABORT"));
  std::string reads = "INCR n;MGET";
  for (int key = 1; key < 10'000; ++key) reads += " " + std::to_string(key);
  CHECK(db.exec(reads + " 0").starts_with("EXECABORT"));
  CHECK(db.exec(reads).starts_with("2 nil"));
}

TEST_CASE("what depends on a damaged value is marked, and never guessed") {
  Store db;
  db("MSET a 1 b 1 c 1 d 1");
  const std::string watched = db.watch("c");
  for (const char* key : {"a", "b", "c"}) db.damage(key);
  CHECK(db("DELIFEQ a 1").starts_with("ERR outcome unknown"));
  CHECK(db.machine().required_keys(command_of({"MSETNX", "a", "2", "e", "2"})).size() == 1);
  db("MSETNX a 2 e 2");
  db("RENAME b f");
  db.exec("GET c;GET d;SET g 1");
  db("INCR c");
  db.exec(watched + "SET h 1");
  for (const char* key : {"a", "e", "f", "g", "h"}) CHECK(db.is_damaged(key));
  CHECK(db("TTL e") == "-1");
  db("SET a 3");
  CHECK(db.exec("MGET a d;TTL a;DEL e") == "3 1 -1 1");
}

TEST_CASE("a scan returns each surviving key once, while the store grows and shrinks") {
  Store db{1};
  for (int key = 0; key < 100; ++key) db("SET kept" + std::to_string(key) + " 1");
  std::multiset<std::string> seen;
  std::string cursor = "0";
  int round = 0;
  do {
    const std::string reply = db("SCAN " + cursor + " MATCH kept* COUNT 8");
    const auto words = split(reply, ' ');
    cursor = words[0];
    for (const std::string_view key : std::span{words}.subspan(1)) seen.emplace(key);
    if (round == 0) CHECK(Store{2}("SCAN " + cursor) == kInvalidCursorText);
    for (int key = 0; key < 300; ++key) {
      db((round % 2 == 0 ? "INCR " : "DEL ") + std::to_string(key));
    }
    round += 1;
  } while (cursor != "0");
  CHECK(round > 8);
  CHECK(seen.size() == 100);
  CHECK(std::set(seen.begin(), seen.end()).size() == 100);
}

struct FullScan {
  std::multiset<std::string> keys;
  std::size_t largest_reply = 0;  // in keys
  u64 largest_cursor = 0;
};

/// Scans `keys`, alternating between two replicas that got them in opposite orders.
FullScan scan_all(const std::multiset<std::string>& keys, const std::string& options) {
  std::array<Store, 2> stores{Store{}, Store{}};
  for (const std::string& key : keys) stores[0]("SET " + key + " 1");
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) stores[1]("SET " + *key + " 1");
  FullScan scan;
  u64 cursor = 0;
  for (std::size_t call = 0; call == 0 || cursor != 0; ++call) {
    const std::string reply = stores[call % 2]("SCAN " + std::to_string(cursor) + " " + options);
    const auto words = split(reply, ' ');
    REQUIRE(words[0] != "ERR");
    cursor = std::stoull(reply);
    for (const std::string_view key : std::span{words}.subspan(1)) scan.keys.emplace(key);
    scan.largest_reply = std::max(scan.largest_reply, words.size() - 1);
    scan.largest_cursor = std::max(scan.largest_cursor, cursor);
  }
  return scan;
}

TEST_CASE("a scan of keys with nearly equal hashes respects COUNT") {
  std::multiset<std::string> keys;
  for (u64 i = 0; i < 1000; ++i) keys.insert(testing::key_with_hash((i + 123'456) << 32));
  std::erase_if(keys, [](const std::string& key) { return key.contains(' '); });
  const FullScan scan = scan_all(keys, "COUNT 10");
  CHECK((scan.keys == keys));
  CHECK(scan.largest_reply <= 36);
}

TEST_CASE("a scan pages through colliding keys only if one reply cannot hold them") {
  const std::size_t padding = GENERATE(0U, 60'000U);
  std::multiset<std::string> keys{"a", "b", "c"};
  for (u64 i = 0; i < 130; ++i) keys.insert(sim::colliding_key(i, 130) + std::string(padding, 'k'));
  const FullScan scan = scan_all(keys, "COUNT 10");
  CHECK((scan.keys == keys));
  CHECK(scan.largest_cursor >> 52 == (padding == 0 ? 0 : 1));  // Release 0.3 accepts only 0.
}

TEST_CASE("colliding keys do not make a pattern too slow for a small COUNT") {
  std::multiset<std::string> keys;
  for (u64 i = 0; i < 100; ++i) keys.insert(sim::colliding_key(i, 100) + std::string(1000, 'k'));
  CHECK(scan_all(keys, "COUNT 1 MATCH *" + std::string(300, 'k') + "x").keys.empty());
}

TEST_CASE("long keys and slow patterns bound a listing") {
  Store db;
  for (int key = 0; key < 130; ++key) {
    db("SET " + std::string(60'000, 'k') + std::to_string(key) + " 1");
  }
  CHECK(db("KEYS *") == "ERR reply is too large: use SCAN");
  const std::string first = db("SCAN 0 COUNT 1000");
  const std::string cursor = first.substr(0, first.find(' '));
  CHECK(split(first + " " + db("SCAN " + cursor + " COUNT 1000"), ' ').size() == 132);
  CHECK(
      db("KEYS *" + std::string(30'000, 'k') + "x").starts_with("ERR the pattern takes too long"));
}

TEST_CASE("a sum of floats has the digits of 64 significant bits") {
  CHECK(float_sum("10.5", "0.1") == "10.6");
  CHECK(float_sum("5.0e3", "200.1") == "5200.10000000000000009");
  CHECK(float_sum("18446744073709551616", "1") == "18446744073709551616");
  CHECK(float_sum("18446744073709551616", "3") == "18446744073709551620");
  CHECK(float_sum("0", "-1e-400") == "0");
  for (const char* bad : {"", ".", "1e", "1..", "nan", "inf", "0x1", "1e400", "9e399", "1e-401"}) {
    CHECK(!float_sum("9e399", bad));
  }
}

TEST_CASE("a read-only transaction rejects writes, and any transaction limits float additions") {
  CHECK(refusal_of({"SNOWFLK.EXEC_RO", "2", "INCR", "k"}) ==
        "ERR SNOWFLK.EXEC_RO accepts only read-only commands");
  auto forged = command_of({"SNOWFLK.EXEC", "2", "INCR", "k"});
  forged.at(1) = static_cast<std::byte>(Op::exec_ro);
  CHECK(!decode_command(forged));
  std::string line = "SNOWFLK.EXEC";
  for (int count = 0; count < 1000; ++count) line += " 3 INCRBYFLOAT k 1";
  CHECK(Store{}(line).ends_with(" 999 1000"));
  CHECK(refusal_of(split(line + " 3 INCRBYFLOAT k 1", ' ')) ==
        "ERR a transaction may contain at most 1000 INCRBYFLOAT commands");
}

}  // namespace
}  // namespace snowflk::kv::keyspace_test
