#include "real/access/secrets.hpp"

#include <ctime>
#include <filesystem>

#include <fmt/format.h>

#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

Result<Users> read_users(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return std::unexpected{text.error()};
  return Users::parse(*text, path);
}

/// Rejects a certificate that peers would reject, so the error appears on the misconfigured node.
Result<TlsContext> read_own_certificate(const Config& config) {
  auto context = TlsContext::load(config.tls);
  if (!context) return context;
  const std::string& path = config.tls.cert;
  if (const i64 expiry_time = context->expires_at(); expiry_time <= std::time(nullptr)) {
    return permanent_failure(
        fmt::format("{} or its CA expired at {}Z", path, utc_text(expiry_time)));
  }
  if (config.tls_peers == TlsMode::off) return context;
  const PeerName self{config.options.cluster, config.options.self};
  if (context->name() != self) {
    return permanent_failure(
        fmt::format("certificate {} names {}, but this is {} (expected URI {})", path,
                    text_of(context->name()), text_of(self), uri_of(self)));
  }
  if (const std::string why = context->verification_error(); !why.empty()) {
    return permanent_failure(fmt::format(
        "certificate {} fails verification against the CA file {}: {}", path, config.tls.ca, why));
  }
  return context;
}

}  // namespace

Result<void> Secrets::read(const Config& config) {
  // A pipe could block the event loop, and could not be read again on reload.
  for (const std::string& path :
       {config.users_file, config.tls.cert, config.tls.key, config.tls.ca}) {
    std::error_code ignored_error;
    if (std::filesystem::is_other(path, ignored_error)) {
      return permanent_failure(path + " is not a regular file");
    }
  }
  std::string errors;
  if (!config.users_file.empty()) {
    if (auto loaded = read_users(config.users_file)) {
      users = std::move(*loaded);
    } else {
      errors = loaded.error().text;
    }
  }
  if (config.tls_clients != TlsMode::off || config.tls_peers != TlsMode::off) {
    if (auto loaded = read_own_certificate(config)) {
      certificate_expiry = loaded->expires_at();
      tls = std::move(*loaded);
    } else {
      errors += (errors.empty() ? "" : "; ") + loaded.error().text;
    }
  }
  if (!errors.empty()) return permanent_failure(errors);
  return {};
}

std::string Secrets::summary(const Config& config) const {
  std::string text;
  if (!config.users_file.empty()) {
    text =
        fmt::format("{} user{}{}", users.size(), users.size() == 1 ? "" : "s", tls ? ", and " : "");
  }
  return tls ? text + "a certificate that expires at " + utc_text(certificate_expiry) + "Z" : text;
}

std::vector<std::string> exposure_warnings(ExposedPorts exposed_ports, const Config& config,
                                           const Users& users) {
  std::vector<std::string> warnings;
  const auto warn = [&](std::string_view port, std::string_view problem) {
    warnings.push_back(
        fmt::format("other machines can reach the port for {}, and {}", port, problem));
  };
  if (exposed_ports.clients && users.anonymous() && config.tls_clients != TlsMode::mutual) {
    warn("clients", config.users_file.empty() ? "it needs no password: set users_file"
                                              : "the default user needs no password");
  } else if (exposed_ports.clients && !requires_tls(config.tls_clients)) {
    warn("clients", "passwords may reach it unencrypted: set tls_cert, and tls_clients to on");
  }
  if (exposed_ports.peers && !requires_tls(config.tls_peers)) {
    warn("peers", "anybody who connects can act as a member: set tls_cert, and tls_peers to on");
  }
  if (exposed_ports.metrics) warn("metrics", "it needs no password. It shows no keys or values");
  return warnings;
}

}  // namespace snowflk::real
