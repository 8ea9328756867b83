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

}  // namespace snowflk::real
