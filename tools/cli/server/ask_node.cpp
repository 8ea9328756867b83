#include "tools/cli/server/ask_node.hpp"

#include "real/config/config.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {

OrExit<real::Address> address_at(const std::string& at) {
  auto address = real::parse_address(at);
  if (!address) return std::unexpected{refuse("--at: " + address.error().text)};
  return std::move(*address);
}

Exit refuse_for(const real::Failure& failure) {
  complain(failure.text);
  return failure.lasting ? Exit::usage : Exit::environment;
}

OrExit<real::RespClient> connect_to(const std::string& at) {
  constexpr Duration kConnectTimeout = seconds(2);
  const auto address = address_at(at);
  if (!address) return std::unexpected{address.error()};
  auto client = real::RespClient::connect(*address, kConnectTimeout);
  if (!client) return std::unexpected{refuse_for({at + ": " + client.error().text})};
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
