#include "tools/cli/server/ask_node.hpp"

#include <algorithm>

#include "real/config/config.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {

OrExit<real::RespClient> connect_to(const std::string& at) {
  constexpr Duration kConnectTimeout = seconds(2);
  const auto fail = [](Exit exit, const std::string& what) {
    complain(what);
    return std::unexpected{exit};
  };
  real::Config config;
  const auto key = std::ranges::find(real::keys(), "listen_clients", &real::Key::name);
  if (const auto set = real::set(config, *key, at); !set) {
    return fail(Exit::usage, "--at: " + set.error().text);
  }
  auto client = real::RespClient::connect(config.listen_clients, kConnectTimeout);
  if (!client) return fail(Exit::environment, at + ": " + client.error().text);
  return std::move(*client);
}

std::optional<std::string> field_of(const std::string& info, const std::string& name) {
  const std::string start = "\n" + name + ":";
  const auto at = info.find(start);
  if (at == std::string::npos) return std::nullopt;
  const auto from = at + start.size();
  return info.substr(from, info.find_first_of("\r\n", from) - from);
}

}  // namespace snowflk::tools
