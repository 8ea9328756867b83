// Server configuration from a file, flags and environment variables.
#include "real/config/config.hpp"

#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real {
namespace {

constexpr const char* kGood = R"(cluster_id: 7
node_id: 2
peers:
  - { id: 1, address: 127.0.0.1:7001 }
  - { id: 2, address: 127.0.0.1:7002 }
  - { id: 3, address: "[::1]:7003" }
data_dir: /tmp/n2
segment_size: 1MiB
batch_size: 64KiB
request_timeout: 2s
)";

std::string complaint(const std::string& text) {
  Config config;
  const auto read = read_yaml(config, text, "node.yml");
  return read ? "" : read.error().text;
}

const Key& key(std::string_view name) {
  for (const auto& each : keys()) {
    if (each.name == name) return each;
  }
  throw std::runtime_error{"no such key"};
}

std::string unsettled(const std::string& text) {
  Config config;
  REQUIRE(read_yaml(config, text, "node.yml"));
  const auto settled = finalize_config(config);
  return settled ? "" : settled.error().text;
}

}  // namespace

TEST_CASE("a good file makes a configuration that can start a node") {
  Config config;
  REQUIRE(read_yaml(config, kGood, "node.yml"));
  REQUIRE(finalize_config(config));
  CHECK(config.options.cluster == ClusterId{7});
  CHECK(config.options.self == NodeId{2});
  CHECK(config.options.voters == std::vector{NodeId{1}, NodeId{2}, NodeId{3}});
  CHECK(config.listen_peers == Address{"127.0.0.1", 7002});
  CHECK(config.peers[2].address == Address{"::1", 7003});
  CHECK(config.options.segment_bytes == 1U << 20);
  CHECK(config.options.request_timeout == seconds(2));
}

TEST_CASE("the error for an unknown key has its line, its column and the nearest known key") {
  CHECK(complaint("cluster_id: 7\nnode-id: 2\n") ==
        "node.yml:2:1: unknown key 'node-id'; did you mean 'node_id'?");
  CHECK(complaint("peers:\n  - { id: 1, adress: 127.0.0.1:1 }\n") ==
        "node.yml:2:14: unknown key 'adress'; did you mean 'address'?");
  CHECK(complaint("wholly_other_matters: 1\n") ==
        "node.yml:1:1: unknown key 'wholly_other_matters'");
}

TEST_CASE("a file with a second document or with deep nesting is refused") {
  CHECK(complaint("node_id: 1\n---\nnode_id: 2\n") ==
        "node.yml:3:1: found a second document; the file must hold only one");
  // Found by fuzzing: yaml-cpp parsed this as an endless stream of empty documents.
  CHECK(complaint("#\n,") == "node.yml:2:1: found a second document; the file must hold only one");
  CHECK(complaint("a: " + std::string(20, '[')).ends_with(": nested too deeply"));
  CHECK(complaint("").empty());
  CHECK(complaint("# nothing\n").empty());
}

TEST_CASE("the error for a value of the wrong kind has its line and column") {
  CHECK(complaint("node_id: two\n") ==
        "node.yml:1:10: node_id: expected a whole number, found 'two'");
  CHECK(complaint("node_id: 4294967296\n") ==
        "node.yml:1:10: node_id: expected a whole number, found '4294967296'");
  CHECK(complaint("heartbeat_interval: 50\n") ==
        "node.yml:1:21: heartbeat_interval: expected a time up to 24h such as 150ms or 2s, "
        "found '50'");
  CHECK(complaint("park_timeout: 99999999999999999999s\n").starts_with("node.yml:1:15: "));
  CHECK(complaint("segment_size: 99999999999GiB\n").starts_with("node.yml:1:15: "));
  CHECK(complaint("listen_clients: 127.0.0.1:70000\n").starts_with("node.yml:1:17: "));
  CHECK(complaint("data_dir: [a]\n") == "node.yml:1:11: data_dir must be one value");
  CHECK(complaint("peers: { id: 1 }\n") == "node.yml:1:8: peers must be a list of { id, address }");
  CHECK(complaint("peers:\n  - { id: 1 }\n") == "node.yml:2:5: the peer has no address");
  CHECK(complaint("node_id: 1\nnode_id: 2\n") == "node.yml:2:1: 'node_id' is given twice");
  CHECK(complaint("- 1\n").starts_with("node.yml:1:1: expected"));
}

TEST_CASE("bytes that are not valid YAML get an error") {
  CHECK(complaint("cluster_id: [\n").starts_with("node.yml:"));
  CHECK(complaint(std::string(100'000, '[')).starts_with("node.yml:"));
  CHECK(complaint("a: *nothing\n").starts_with("node.yml:"));
  CHECK(complaint("--- 1\n--- 2\n").starts_with("node.yml:2:"));
  CHECK(complaint(std::string("\0\xff\xfe", 3)) != "");
  CHECK(complaint("") == "");
}

TEST_CASE("missing or contradictory values are refused before a node starts") {
  CHECK(unsettled("node_id: 1\n").starts_with("cluster_id is missing"));
  CHECK(unsettled("cluster_id: 1\n").starts_with("node_id is missing"));
  CHECK(unsettled("cluster_id: 1\nnode_id: 1\n").starts_with("peers is missing"));
  const std::string base = "cluster_id: 1\nnode_id: 4\ndata_dir: d\npeers: '";
  CHECK(unsettled(base + "1=h:1'\n") ==
        "node.yml:2:10: node_id: expected one of the ids in peers (1), found '4'");
  CHECK(unsettled(base + "4=h:1,4=h:2'\n") == "node.yml:4:8: peers: member 4 is listed twice");
  CHECK(unsettled(base + "4=h:1,5=h:1'\n") ==
        "node.yml:4:8: peers: members 4 and 5 have the same address, h:1");
  CHECK(unsettled(base + "4=h:1,5=h:2@h:1'\n") ==
        "node.yml:4:8: peers: members 4 and 5 have the same address, h:1");
  CHECK(unsettled(base + "4=127.0.0.1:1,5=localhost:1'\n") ==
        "node.yml:4:8: peers: members 4 and 5 have the same address, localhost:1");
  CHECK(unsettled(base + "4=localhost:1,5=[::1]:1'\n") ==
        "node.yml:4:8: peers: members 4 and 5 have the same address, ::1:1");
  CHECK(unsettled(base + "4=h:1@h:1'\n") ==
        "node.yml:4:8: peers: member 4 has the same address for peers and for clients");
  CHECK(unsettled(base + "4=h:1'\n") == "");
}

TEST_CASE("a host is a name or an IP address, and nothing that the resolver reinterprets") {
  for (const std::string host :
       {"n1", "my_host-2.example.", "3com", "10.0.0.1", "0.0.0.0", "[::]", "[fe80::1%eth0]"}) {
    CHECK(complaint("listen_peers: '" + host + ":1'").empty());
  }
  for (const std::string host : {"0", "0x0", "10.1", "010.0.0.1", "10.0.0.256", "*", "n1:7101",
                                 "${HOST}", "n1/path", "n1..example", "[::1", "10.0.0.0/8"}) {
    INFO(host);
    CHECK(complaint("listen_peers: '" + host + ":1'").contains("expected a host name"));
    CHECK(complaint("peers: '1=h:1@" + host + ":2'").contains("expected a host name"));
    CHECK(!parse_address(host + ":1").value().is_dialable());
  }
  CHECK(!Address{"127.example", 1}.is_loopback());
}

TEST_CASE("a URL is refused, and its password is not repeated") {
  for (const char* text : {"join: redis://ann:sesame@h:1", "listen_metrics: http://h:1/sesame",
                           "peers: [{ id: 1, address: 'http://ann:sesame@h:1' }]"}) {
    CHECK(complaint(text).ends_with("found a URL"));
    CHECK(!complaint(text).contains("sesame"));
  }
}

TEST_CASE("settings that cannot mean what they say are refused") {
  const std::string base = "cluster_id: 1\nnode_id: 1\ndata_dir: d\npeers: ";
  for (const char* other : {"0.0.0.0:2", "h:0", "h:2@0.0.0.0:3"}) {
    CHECK(unsettled(base + "1=h:1,2=" + other).contains("nobody can connect to member 2"));
  }
  CHECK(unsettled(base + "1=0.0.0.0:1,2=h:2").empty());
  const std::string hidden = base + "1=localhost:1,2=10.0.0.2:1\n";
  CHECK(unsettled(hidden).contains("cannot connect to this node at localhost:1"));
  CHECK(unsettled(hidden + "listen_peers: localhost:1").empty());
  const std::string alone = base + "1=localhost:1\n";
  CHECK(unsettled(alone + "listen_clients: 127.0.0.1:1").contains("a port of its own"));
  CHECK(unsettled(alone + "listen_metrics: 0.0.0.0:6379").contains("a port of its own"));
  CHECK(unsettled(alone + "listen_clients: 127.0.0.2:1").empty());
  CHECK(unsettled(alone + "join: localhost:1").contains("where a member serves clients"));
  CHECK(unsettled(alone + "journal: ~/journal").contains("only a shell expands"));
  CHECK(unsettled(alone + "allow_unprotected: off").contains("none, clients, peers or all"));
}

TEST_CASE("the error for a value out of range has its place and the range") {
  const std::string base = "cluster_id: 1\nnode_id: 4\ndata_dir: d\npeers: '4=h:1'\n";
  CHECK(unsettled(base + "request_timeout: 0s\n") ==
        "node.yml:5:18: request_timeout: expected a time longer than 0s, found '0s'");
  CHECK(unsettled(base + "election_timeout_min: 500ms\nelection_timeout_max: 400ms\n") ==
        "node.yml:6:23: election_timeout_max: expected a time of at least election_timeout_min "
        "(500ms), found '400ms'");
  CHECK(unsettled(base + "election_timeout_min: 50ms\n") ==
        "node.yml:5:23: election_timeout_min: expected a time longer than heartbeat_interval "
        "(100ms), found '50ms'");
  CHECK(unsettled(base + "heartbeat_interval: 5s\n") ==
        "node.yml:5:21: election_timeout_min: expected a time longer than heartbeat_interval (5s), "
        "found '500ms'");
  CHECK(unsettled(base + "segment_size: 1B\n") ==
        "node.yml:5:15: segment_size: expected a multiple of 4KiB from 64KiB to 1GiB, found '1B'");
  CHECK(unsettled(base + "segment_size: 4MiB\nbatch_size: 2MiB\n") ==
        "node.yml:6:13: batch_size: expected a size from 1B to 4MiB, and at most a quarter of "
        "segment_size (4MiB), found '2MiB'");
  CHECK(unsettled(base + "log_level: inof\n") ==
        "node.yml:5:12: log_level: expected trace, debug, info, warn, error or off (did you mean "
        "'info'?), found 'inof'");
  CHECK(unsettled(base + "peer_timeout: 10ms\n").starts_with("node.yml:5:15: peer_timeout: "));
  CHECK(unsettled("cluster_id: 1\nnode_id: 0\ndata_dir: d\npeers: '4=h:1'\n") ==
        "node.yml:2:10: node_id: expected a positive integer, found '0'");
  CHECK(unsettled("cluster_id: 0\nnode_id: 4\ndata_dir: d\npeers: '4=h:1'\n") ==
        "node.yml:1:13: cluster_id: expected a positive integer, found '0'");
  CHECK(unsettled("cluster_id: 1\nnode_id: 1\ndata_dir: d\npeers:\n  - { id: 1, address: h:1 }\n"
                  "  - { id: 1, address: h:2 }\n") ==
        "node.yml:4:1: peers: member 1 is listed twice");
  CHECK(complaint("cluster_id: 1\nrequest_timeout:\nnode_id: 1\n") ==
        "node.yml:2:1: request_timeout has no value");
}

TEST_CASE("a default adapts to a value that it would contradict") {
  const std::string base = "cluster_id: 1\nnode_id: 4\ndata_dir: d\npeers: '4=h:1'\n";
  Config small;
  REQUIRE(read_yaml(small, base + "segment_size: 4MiB\n", "node.yml"));
  REQUIRE(finalize_config(small));
  CHECK(small.options.batch_bytes_max == 1U << 20);
  Config slow;
  REQUIRE(read_yaml(slow, base + "election_timeout_min: 2s\n", "node.yml"));
  REQUIRE(finalize_config(slow));
  CHECK(slow.options.election_timeout_max == seconds(4));
}

TEST_CASE("a member may have an address for clients, and the node listens at its own") {
  Config config;
  REQUIRE(read_yaml(config,
                    "cluster_id: 1\nnode_id: 2\ndata_dir: d\npeers:\n"
                    "  - { id: 1, address: a:1, clients: a:2 }\n"
                    "  - { id: 2, address: b:1, clients: b:2 }\n",
                    "node.yml"));
  REQUIRE(finalize_config(config));
  CHECK(config.listen_clients == Address{"b", 2});
  CHECK(config.peers[0].clients == Address{"a", 2});
  CHECK(show(config, key("peers")) == "1=a:1@a:2,2=b:1@b:2");
  REQUIRE(set(config, key("peers"), "1=[::1]:1@[::2]:2"));
  CHECK(config.peers[0].clients == Address{"::2", 2});
}

TEST_CASE("the text that is shown for a key sets it to the same value") {
  Config config;
  REQUIRE(read_yaml(config, kGood, "node.yml"));
  for (const auto& each : keys()) {
    INFO(each.name);
    const std::string shown = show(config, each);
    Config again;
    if (shown.empty()) continue;
    REQUIRE(set(again, each, shown));
    CHECK(show(again, each) == shown);
  }
  CHECK(show(config, key("request_timeout")) == "2s");
  CHECK(show(config, key("batch_size")) == "64KiB");
  CHECK(show(config, key("peers")) == "1=127.0.0.1:7001,2=127.0.0.1:7002,3=[::1]:7003");
}

TEST_CASE("a switch is on or off") {
  Config config;
  CHECK(!config.cut_signals);
  REQUIRE(read_yaml(config, "cut_signals: off\n", "node.yml"));
  CHECK(!config.cut_signals);
  REQUIRE(set(config, key("cut_signals"), "true"));
  CHECK(config.cut_signals);
  CHECK(set(config, key("cut_signals"), "2").error().text == "expected on or off, found '2'");
}

TEST_CASE("once the initial members are known, the peers setting only supplies addresses") {
  Config config;
  REQUIRE(read_yaml(config, "cluster_id: 1\nnode_id: 4\ndata_dir: d\npeers: 2=b:1\n", "node.yml"));
  config.founders = {NodeId{1}};
  CHECK(finalize_config(config).error().text.starts_with("listen_peers is missing"));
  config.listen_peers = {"d", 1};
  REQUIRE(finalize_config(config));
  CHECK(config.options.joins);
  CHECK(config.options.voters == config.founders);
  CHECK(addresses_of(own_addresses(config)) == "d:1");
  config.listen_clients = {"0.0.0.0", 2};
  CHECK(addresses_of(own_addresses(config)) == "d:1@d:2");
}

TEST_CASE("a key has a flag and an environment variable") {
  CHECK(flag_of(key("node_id")) == "--node-id");
  CHECK(env_variable_of(key("node_id")) == "SNOWFLK_NODE_ID");
}

TEST_CASE("the example file is good, and the documentation names every key and its default") {
  const auto example = read_text_file(SNOWFLK_SOURCE_DIR "/docs/node.yml");
  REQUIRE(example);
  Config config;
  const auto read = read_yaml(config, *example, "docs/node.yml");
  INFO((read ? "" : read.error().text));
  REQUIRE(read);
  REQUIRE(finalize_config(config));
  const auto manual = read_text_file(SNOWFLK_SOURCE_DIR "/docs/reference/SETTINGS.md");
  REQUIRE(manual);
  for (const auto& each : keys()) {
    const std::string shown = show(Config{}, each);
    const bool none = shown.empty() || shown == "0";
    const std::string row = "| `" + std::string{each.name} + "` | " +
                            (none ? std::string{} : "`" + shown + "`") + " | " +
                            std::string{each.help_text} + " |";
    INFO(row);
    CHECK(manual->find(row) != std::string::npos);
  }
}

TEST_CASE("a missing file, or a directory in its place, is refused") {
  CHECK(read_text_file("/no/such/file").error().text ==
        "cannot open /no/such/file: No such file or directory");
  CHECK(!read_text_file("/tmp"));
}

TEST_CASE("line endings change neither the values nor the line numbers of a configuration") {
  const std::string ending = GENERATE("\n", "\r\n", "\r");
  std::string text = GENERATE("", "\xef\xbb\xbf");
  for (const char letter : "# A node\n" + std::string{kGood}) {
    text += letter == '\n' ? ending : std::string{letter};
  }
  Config config;
  Config expected;
  REQUIRE(read_yaml(config, text, "node.yml"));
  REQUIRE(read_yaml(expected, kGood, "node.yml"));
  for (const Key& each : keys()) CHECK(show(config, each) == show(expected, each));
  CHECK(complaint(text + "wrong: 1").starts_with("node.yml:12:1: unknown key"));
}

TEST_CASE("a configuration in UTF-16 is read, or refused for its line endings") {
  const auto utf16 = [](std::string_view text) {
    std::string wide = "\xff\xfe";
    for (const char letter : text) wide += {letter, '\0'};
    return wide;
  };
  CHECK(complaint(utf16("node_id: 1\r\nwrong: 1\r\n")).starts_with("node.yml:2:1: unknown key"));
  CHECK(complaint(utf16("# A node\rnode_id: 1\r")).ends_with("save it as UTF-8"));
}

TEST_CASE("a line ending is not part of a value, unless a file has that name") {
  Config config;
  const auto value_of = [&](std::string_view name, const std::string& text) {
    REQUIRE(set(config, key(name), text));
    return show(config, key(name));
  };
  CHECK(value_of("node_id", " 2\r") == "2");
  CHECK(value_of("log_level", "warn\n") == "warn");
  CHECK(value_of("peers", "1=a:1, 2=b:2,\n3=c:3\n") == "1=a:1,2=b:2,3=c:3");
  const test::Scratch scratch;
  const std::string path = scratch.path() + "/data";
  CHECK(value_of("data_dir", path + "\r") == path);
  std::filesystem::create_directory(path + "\r");
  CHECK(value_of("data_dir", path + "\r") == path + "\r");
}

TEST_CASE("an error names what a copy from a web page has left in the file") {
  CHECK(complaint("```yaml\nnode_id: 1\n```\n").contains("line 1 is a Markdown fence"));
  CHECK(
      complaint("#\u00a0\ncluster_id:\u00a01\nnode_id: 1\n").contains("line 2 has a non-breaking"));
}

}  // namespace snowflk::real
