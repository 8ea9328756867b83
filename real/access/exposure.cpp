#include "real/access/exposure.hpp"

#include <string_view>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

bool has_consent(const Config& config, std::string_view port) {
  return config.allow_unprotected == port || config.allow_unprotected == "all";
}

bool admits_any_client(const Config& config, const Users& users) {
  return users.anonymous() && config.tls_clients != TlsMode::mutual;
}

std::string_view open_client_port_advice(const Config& config) {
  return config.users_file.empty() ? "it needs no password: set users_file"
                                   : "the default user needs no password: remove its nopass line";
}

constexpr std::string_view kOpenPeerPortAdvice =
    "anybody who connects can act as a member: set tls_cert, and tls_peers to on";

std::string exposure_text(std::string_view port, std::string_view problem) {
  return fmt::format("other machines can reach the port for {}, and {}", port, problem);
}

}  // namespace

bool allows_remote_peers(const Config& config) {
  return requires_tls(config.tls_peers) || has_consent(config, "peers");
}

Result<void> check_exposure(ExposedPorts ports, const Config& config, const Users& users) {
  const bool are_clients_open = ports.clients && admits_any_client(config, users);
  const bool are_peers_open = ports.peers && !requires_tls(config.tls_peers);
  std::string problems;
  const auto add = [&](std::string_view port, const Address& address, std::string_view problem) {
    if (has_consent(config, port)) return;
    problems += exposure_text(fmt::format("{} ({})", port, text_of(address)), problem) + "; ";
  };
  if (are_clients_open) add("clients", config.listen_clients, open_client_port_advice(config));
  if (are_peers_open) add("peers", config.listen_peers, kOpenPeerPortAdvice);
  if (problems.empty()) return {};
  const std::string_view one_port = are_clients_open ? "clients" : "peers";
  return permanent_failure(
      fmt::format("{0}or listen on loopback. On a private network, set allow_unprotected to {1} "
                  "(SNOWFLK_ALLOW_UNPROTECTED={1})",
                  problems, are_clients_open && are_peers_open ? "all" : one_port));
}

std::vector<std::string> exposure_warnings(ExposedPorts ports, const Config& config,
                                           const Users& users) {
  std::vector<std::string> warnings;
  const auto warn = [&](std::string_view port, std::string_view problem) {
    warnings.push_back(exposure_text(port, problem));
  };
  if (ports.clients && admits_any_client(config, users)) {
    warn("clients", open_client_port_advice(config));
  } else if (ports.clients && !requires_tls(config.tls_clients)) {
    warn("clients", "passwords may reach it unencrypted: set tls_cert, and tls_clients to on");
  }
  if (ports.peers && !requires_tls(config.tls_peers)) warn("peers", kOpenPeerPortAdvice);
  if (ports.metrics) warn("metrics", "it needs no password. It shows no keys or values");
  return warnings;
}

}  // namespace snowflk::real
