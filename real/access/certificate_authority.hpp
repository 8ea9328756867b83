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
  std::string name;                  // base name of the .crt and .key files
  std::optional<PeerName> peer{};    // nullopt for a client certificate
  std::vector<std::string> hosts{};  // a node's host names, in addition to loopback
  int days = 365;                    // validity period, counted from now

  static CertificateRequest for_node(PeerName peer);
  /// Fails if `name` or one of `hosts` is not valid in a certificate.
  [[nodiscard]] Result<void> check() const;
};

/// The paths of the certificate `name`, its key and the CA certificate.
TlsFiles certificate_paths(const std::string& directory, const std::string& name);

/// Reads the node identity and hosts from the certificate `name`. Returns nullopt if it is
/// unreadable.
std::optional<CertificateRequest> read_certificate_request(const std::string& directory,
                                                           const std::string& name);

/// Creates the directory and the CA if they do not exist. Returns true if it created the CA.
Result<bool> create_ca(const std::string& directory);
/// Generates a key and a certificate, replacing existing files of the same name.
Result<TlsFiles> issue_certificate(const std::string& directory, const CertificateRequest& request);

}  // namespace snowflk::real
