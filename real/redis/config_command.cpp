// CONFIG: shows the configuration, under the names that Redis tools know and under our own. It sets
// nothing: a configuration is fixed when the server starts.
#include <fnmatch.h>

#include <array>

#include "core/wire/limits.hpp"
#include "real/redis/connection_commands.hpp"

namespace snowflk::real {
namespace {

ReplyFields all_settings(const Config& config) {
  ReplyFields settings{
      {"appendonly", "yes"},  // every write is synced
      {"appendfsync", "always"},
      {"bind", config.listen_clients.host},
      {"databases", "1"},
      {"dir", config.data_dir},
      {"maxclients", std::to_string(config.limits.connections_max)},
      {"maxmemory", "0"},
      {"maxmemory-policy", "noeviction"},
      {"port", std::to_string(config.listen_clients.port)},
      {"proto-max-bulk-len", std::to_string(wire::kBulkBytesMax)},
      {"save", ""},
      {"timeout", std::to_string(config.limits.client_idle_timeout.value / 1'000'000'000)},
  };
  for (const auto& key : keys()) settings.emplace_back(key.name, show(config, key));
  return settings;
}

void get(Call& call) {
  if (call.args.size() < 3) return reply_wrong_arity(call, "get");
  ReplyFields matches;
  for (auto& setting : all_settings(call.server.config)) {
    for (const Bytes pattern : call.args.subspan(2)) {
      const std::string lower_pattern = lower_case(pattern);
      if (::fnmatch(lower_pattern.c_str(), setting.first.c_str(), FNM_NOESCAPE) != 0) continue;
      matches.push_back(std::move(setting));
      break;
    }
  }
  reply_with_fields(call, matches);
}

constexpr std::array<std::string_view, 5> kConfigHelp{
    "CONFIG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:", "GET <pattern> ...",
    "    Return parameters matching the glob-like <pattern>s.", "RESETSTAT",
    "    Reset statistics reported by the INFO command."};

}  // namespace

void execute_config(Call& call) {
  const Bytes subcommand = call.args[1];
  if (kv::equals_ignore_case(subcommand, "get")) return get(call);
  if (kv::equals_ignore_case(subcommand, "resetstat")) {
    call.server.counters = Counters{};
    return reply_ok(call);
  }
  if (kv::equals_ignore_case(subcommand, "set")) {
    return reply_with_error(call, "ERR CONFIG SET is not supported: settings are fixed at startup");
  }
  if (kv::equals_ignore_case(subcommand, "help")) return reply_with_lines(call, kConfigHelp);
  reply_with_error(call, kv::unknown_subcommand("config", subcommand).text);
}

}  // namespace snowflk::real
