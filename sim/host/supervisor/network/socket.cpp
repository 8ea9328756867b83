#include "sim/host/supervisor/network/socket.hpp"

#include <netinet/tcp.h>

#include "sim/systems/server/supervisor_protocol.hpp"

namespace snowflk::supervisor {

int SocketOptions::get(int level, int name) const {
  static const std::map<std::pair<int, int>, int> kDefaults{{{SOL_SOCKET, SO_SNDBUF}, kBufferBytes},
                                                            {{SOL_SOCKET, SO_RCVBUF}, kBufferBytes},
                                                            {{SOL_SOCKET, SO_RCVLOWAT}, 1},
                                                            {{SOL_SOCKET, SO_SNDLOWAT}, 1},
                                                            {{IPPROTO_IP, IP_TTL}, 64},
                                                            {{IPPROTO_TCP, TCP_MAXSEG}, 1460},
                                                            {{IPPROTO_TCP, TCP_KEEPIDLE}, 7200},
                                                            {{IPPROTO_TCP, TCP_KEEPINTVL}, 75},
                                                            {{IPPROTO_TCP, TCP_KEEPCNT}, 9},
                                                            {{IPPROTO_TCP, TCP_SYNCNT}, 6}};
  if (const std::string* value = find(level, name)) return value_from<int>(*value);
  const auto found = kDefaults.find({level, name});
  return found == kDefaults.end() ? 0 : found->second;
}

Endpoint Endpoint::from(std::string_view address) {
  require(address.size() >= sizeof(sockaddr_in), EINVAL);
  const auto raw = value_from<sockaddr_in>(address);
  require(raw.sin_family == AF_INET, EAFNOSUPPORT);
  return {ntohl(raw.sin_addr.s_addr), ntohs(raw.sin_port)};
}

std::string Endpoint::address() const {
  return std::string{bytes_of(sockaddr_in{AF_INET, htons(port), {htonl(ip)}, {}})};
}

std::string Endpoint::text() const {
  const auto machine = machine_with(ip);
  return (machine ? sim::server::machine_name(*machine) : sim::server::ip_text(ip)) + ':' +
         std::to_string(port);
}

std::optional<u32> machine_with(u32 ip) {
  using sim::server::ip_of;
  if (ip == ip_of(sim::server::kClientMachine)) return sim::server::kClientMachine;
  const u32 machine = ip & 255;
  return ip == ip_of(machine) ? std::optional{machine} : std::nullopt;
}

}  // namespace snowflk::supervisor
