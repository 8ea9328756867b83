// The SENTINEL command: reports the leader as the master, and the other members as Sentinels.
#include <algorithm>
#include <array>

#include "real/redis/connection_commands.hpp"

namespace snowflk::real {
namespace {

std::vector<Address> other_sentinels(const ServerView& server) {
  std::vector<Address> others;
  for (const Member& member : server.node.members) {
    if (member.id != server.config.options.self && member.clients.is_dialable()) {
      others.push_back(member.clients);
    }
  }
  return others;
}

void reply_with_master_address(Call& call, const Address& leader) {
  reply_with_strings(call, {leader.host, std::to_string(leader.port)});
}

void reply_with_master(Call& call, const Address& leader) {
  reply_with_fields(call,
                    {{"name", call.server.config.sentinel_name},
                     {"ip", leader.host},
                     {"port", std::to_string(leader.port)},
                     {"flags", "master"},
                     {"num-other-sentinels", std::to_string(other_sentinels(call.server).size())},
                     {"config-epoch", std::to_string(call.server.node.term.value)}});
}

void reply_with_masters(Call& call, const Address& leader) {
  wire::append_array(call.out, 1);
  reply_with_master(call, leader);
}

void reply_with_sentinels(Call& call, const Address& /*leader*/) {
  const std::vector<Address> others = other_sentinels(call.server);
  wire::append_array(call.out, others.size());
  for (const Address& address : others) {
    reply_with_fields(call, {{"name", text_of(address)},
                             {"ip", address.host},
                             {"port", std::to_string(address.port)},
                             {"flags", "sentinel"}});
  }
}

/// Lists no replicas: a follower contacts the leader for every read, so reading there gains
/// nothing.
void reply_with_replicas(Call& call, const Address& /*leader*/) { wire::append_array(call.out, 0); }

struct SentinelSubcommand {
  std::string_view name;
  void (*answer)(Call&, const Address& leader);
  std::size_t arity = 3;
};
constexpr auto kSentinelSubcommands = std::to_array<SentinelSubcommand>({
    {"get-master-addr-by-name", reply_with_master_address},
    {"master", reply_with_master},
    {"masters", reply_with_masters, 2},
    {"replicas", reply_with_replicas},
    {"sentinels", reply_with_sentinels},
    {"slaves", reply_with_replicas},
});

constexpr std::array<std::string_view, 5> kSentinelHelp{
    "SENTINEL <subcommand> [<name>]. Subcommands are:",
    "GET-MASTER-ADDR-BY-NAME <name> | MASTER <name> | MASTERS",
    "    Return the leader as the master.", "SENTINELS <name> | REPLICAS <name> | SLAVES <name>",
    "    List the other members as Sentinels. The list of replicas is empty."};

}  // namespace

void execute_sentinel(Call& call) {
  const std::string name = lower_case(call.args[1]);
  if (name == "help") return reply_with_lines(call, kSentinelHelp);
  const auto subcommand = std::ranges::find(kSentinelSubcommands, name, &SentinelSubcommand::name);
  if (subcommand == kSentinelSubcommands.end()) {
    return reply_with_error(call, kv::unknown_subcommand("sentinel", call.args[1]).text);
  }
  if (call.args.size() != subcommand->arity) return reply_wrong_arity(call, name);
  if (subcommand->arity == 3 && as_text(call.args[2]) != call.server.config.sentinel_name) {
    if (subcommand->answer == reply_with_master_address) {
      return wire::append_null_array(call.out, call.session.protocol);
    }
    return reply_with_error(call, "ERR No such master with that name");
  }
  call.session.close_if_leaderless = true;
  const Sentinel& sentinel = call.server.sentinel;
  // Closing the connection is the only way to make every client library try the next node.
  call.close_after_reply =
      sentinel.leader().nobody() || call.server.now.monotonic >= sentinel.leaderless_deadline();
  if (call.close_after_reply) return;
  const Address leader = sentinel.address_of(sentinel.leader());
  if (leader.is_set()) return subcommand->answer(call, leader);
  reply_with_error(call,
                   "ERR the leader's client address is unknown: add it to the 'peers' setting");
}

}  // namespace snowflk::real
