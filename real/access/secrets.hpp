// A node's users and TLS certificates, loaded from the files named in its configuration. They can
// be reloaded at run time, and a failed reload keeps the previous values.
#pragma once

#include <optional>
#include <string>

#include "real/access/tls.hpp"
#include "real/access/users.hpp"

namespace snowflk::real {

struct Secrets {
  Users users;
  std::optional<TlsContext> tls;  // nullopt if neither port uses TLS
  i64 certificate_expiry = 0;     // in Unix seconds

  /// Loads the users and the certificates. If either fails to load, it keeps its previous value.
  Result<void> read(const Config& config);
  /// Describes the loaded users and the certificate's expiry for the log. Empty if neither is
  /// configured.
  [[nodiscard]] std::string summary(const Config& config) const;
};

}  // namespace snowflk::real
