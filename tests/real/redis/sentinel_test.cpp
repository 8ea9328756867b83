// Sentinel emulation: replies, announcements, and which clients are dropped without a leader.
#include "tests/real/counter.hpp"

namespace snowflk::real::test {
namespace {

/// `head` followed by `words` as RESP bulk strings.
std::string bulks(std::string head, std::initializer_list<std::string> words) {
  head += "\r\n";
  for (const std::string& word : words) head += fmt::format("${}\r\n{}\r\n", word.size(), word);
  return head;
}

struct SentinelCounter : Counter {
  SentinelCounter() {
    config.options.election_timeout_max = seconds(100);
    for (u16 id = 1; id <= 3; ++id) healthy.members.push_back({{id}, {"peer", id}, {"host", id}});
  }
  void lead(u32 id, Duration later = {}) {
    clients->update_leader({id}, healthy.members, monotonic_now() + later);
  }
  bool answers(Plain& client, const std::string& request, const std::string& reply) {
    client.got.clear();
    client.send(request + "\n");
    return gets(client, reply);
  }
};

TEST_CASE("SENTINEL names the leader and the present members") {
  SentinelCounter node;
  node.lead(2);
  Plain client{node.port()};
  const std::string master =
      bulks("*12", {"name", "snowflk", "ip", "host", "port", "2", "flags", "master",
                    "num-other-sentinels", "2", "config-epoch", "0"});
  CHECK(node.answers(client, "SENTINEL MASTER snowflk", master));
  CHECK(node.answers(client, "SENTINEL MASTERS", "*1\r\n" + master));
  CHECK(node.answers(client, "SENTINEL MASTER other", "-ERR No such master with that name\r\n"));
  CHECK(node.answers(client, "SENTINEL GET-MASTER-ADDR-BY-NAME other", "*-1\r\n"));
  CHECK(node.answers(client, "SENTINEL REPLICAS snowflk\nSENTINEL SLAVES snowflk", "*0\r\n*0\r\n"));
  node.healthy.members.erase(node.healthy.members.begin() + 1);
  node.lead(3);
  CHECK(
      node.answers(client, "SENTINEL GET-MASTER-ADDR-BY-NAME snowflk", bulks("*2", {"host", "3"})));
  CHECK(node.answers(
      client, "SENTINEL SENTINELS snowflk",
      bulks("*1\r\n*8", {"name", "host:3", "ip", "host", "port", "3", "flags", "sentinel"})));
}

TEST_CASE("subscribers hear of a new leader once") {
  SentinelCounter node;
  node.lead(2);
  Plain client{node.port()};
  CHECK(node.answers(client, "SUBSCRIBE +switch-master",
                     bulks("*3", {"subscribe", "+switch-master"}) + ":1\r\n"));
  CHECK(node.answers(client, "PSUBSCRIBE [-+]sl*",
                     bulks("*3", {"psubscribe", "[-+]sl*"}) + ":2\r\n"));
  for (const u32 id : {0U, 2U, 0U, 3U, 3U}) node.lead(id);
  CHECK(node.answers(
      client, "PING",
      bulks("*3", {"message", "+switch-master", "snowflk host 2 host 3"}) +
          bulks("*4", {"pmessage", "[-+]sl*", "+slave", "slave host:2 host 2 @ snowflk host 3"}) +
          bulks("*2", {"pong", ""})));
  CHECK(node.answers(client, "UNSUBSCRIBE",
                     bulks("*3", {"unsubscribe", "+switch-master"}) + ":1\r\n"));
  client.send("GET k\nSUBSCRIBE " + std::string(129, 'a') +
              "\nRESET\nHELLO 3\nPUNSUBSCRIBE\nQUIT\n");
  REQUIRE(node.closes(client));
  CHECK(client.got.contains("-ERR Can't execute 'get'"));
  CHECK(client.got.contains("-ERR a connection may subscribe to at most 32 channels"));
  CHECK(client.got.ends_with(bulks(">3", {"punsubscribe"}) + "_\r\n:0\r\n+OK\r\n"));
}

TEST_CASE("a node that starts announces no switch from the leader to itself") {
  const SentinelCounter node;
  const auto news = Sentinel{node.config}.update({2}, node.healthy.members, monotonic_now());
  REQUIRE(news.size() == 1);
  CHECK(news[0].channel == "+slave");
}

TEST_CASE("a node without a leader sends away clients of Sentinel, and others only if it is set") {
  SentinelCounter node;
  node.config.close_without_leader = GENERATE(false, true);
  node.lead(2);
  Plain asker{node.port()};
  Plain writer{node.port()};
  Plain watcher{node.port()};
  writer.send("INCR k\n");
  REQUIRE(node.hears(1));
  node.lead(0);
  CHECK(node.answers(asker, "SENTINEL REPLICAS snowflk", "*0\r\n"));
  node.lead(0, seconds(200));
  CHECK(node.closes(asker));
  node.answer(0, 7);
  CHECK(node.gets(writer, ":7\r\n"));
  CHECK(node.answers(watcher, "PING", "+PONG\r\n"));
  CHECK(writer.receive() == node.config.close_without_leader);

  node.lead(0, seconds(-200));
  Plain late{node.port()};
  late.send("SENTINEL MASTERS\n");
  CHECK(node.closes(late));
  CHECK(late.got.empty());
}

}  // namespace
}  // namespace snowflk::real::test
