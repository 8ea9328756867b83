// The users and the certificates that a configuration names, as they were last read.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/access/tls.hpp"
#include "real/access/users.hpp"

namespace snowflk::real {

struct Secrets {
  Users users;
  std::optional<TlsContext> tls;  // nothing: both ports are plain
  i64 certificate_ends = 0;       // in seconds since 1970

  /// Reads the users, and the certificates. Whichever of the two fails stays as it was.
  Result<void> read(const Config& config);
  /// "3 users, and a certificate that ends at 2030-01-31T12:00:00Z"; empty if there are none.
  [[nodiscard]] std::string summary(const Config& config) const;
};

/// The ports that other machines can reach.
struct OpenPorts {
  bool clients = false;
  bool peers = false;
  bool metrics = false;
};
/// A sentence for each of them that is not protected.
std::vector<std::string> warnings_of(OpenPorts open, const Config& config, const Users& users);

}  // namespace snowflk::real
