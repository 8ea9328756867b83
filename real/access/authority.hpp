// A certificate authority in a directory: ca.crt and ca.key, and NAME.crt and NAME.key for each
// certificate that it has issued.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/access/peer_name.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {

struct CertificateRequest {
  std::string name;                  // of its files
  std::optional<PeerName> peer{};    // nothing: it is for a client
  std::vector<std::string> hosts{};  // of a node, besides the loopback
  int days = 365;                    // from now to its end

  static CertificateRequest for_node(PeerName peer);
  /// Fails if a name cannot stand in a certificate.
  [[nodiscard]] Result<void> check() const;
};

/// The paths of the certificate `name`, of its key, and of the authority's certificate.
TlsFiles files_of_certificate(const std::string& directory, const std::string& name);

/// What the certificate `name` was issued for; nothing if it cannot be read.
std::optional<CertificateRequest> issued_as(const std::string& directory, const std::string& name);

/// Makes the directory and the authority, unless they exist. Returns whether the authority is new.
Result<bool> make_authority(const std::string& directory);
/// Makes a key and a certificate. They replace earlier ones of that name.
Result<TlsFiles> issue_certificate(const std::string& directory, const CertificateRequest& request);

}  // namespace snowflk::real
