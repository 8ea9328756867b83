// A client's credentials and TLS settings.
#pragma once

#include <optional>
#include <string>

#include "real/access/tls.hpp"
#include "real/access/users.hpp"

namespace snowflk::real {

struct ClientAccess {
  std::string user{kDefaultUser};
  std::string password{};           // empty: the client does not log in
  std::optional<TlsContext> tls{};  // nullopt to connect without TLS
  friend bool operator==(const ClientAccess&, const ClientAccess&) = default;

  /// Enables TLS if `requested` is true or any of the files is given.
  Result<void> use_tls(bool requested, const TlsFiles& files) {
    if (!requested && files.cert.empty() && files.key.empty() && files.ca.empty()) return {};
    auto context = TlsContext::load(files);
    if (!context) return std::unexpected{context.error()};
    tls = std::move(*context);
    return {};
  }
};

/// Whether `error` denies access because the client is not logged in, lacks a permission, or is
/// not using TLS.
inline bool is_access_denied(std::string_view error) {
  return error.starts_with("NOAUTH ") || error.starts_with("NOPERM ") ||
         error.starts_with("DENIED ");
}

}  // namespace snowflk::real
