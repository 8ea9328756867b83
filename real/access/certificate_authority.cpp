#include "real/access/certificate_authority.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "real/access/openssl.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr int kCaValidityDays = 3650;
constexpr std::size_t kCommonNameBytesMax = 64;

struct KeyPair {
  openssl::UniqueHandle<X509> certificate;
  openssl::UniqueHandle<EVP_PKEY> key;
};
using Extensions = std::vector<std::pair<int, std::string>>;

/// Pass a null `signer` for a self-signed certificate.
Result<KeyPair> make_key_pair(const std::string& subject, int days, Extensions extensions,
                              const KeyPair* signer) {
  KeyPair key_pair{
      openssl::UniqueHandle<X509>{X509_new()},
      openssl::UniqueHandle<EVP_PKEY>{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")}};
  if (signer == nullptr) signer = &key_pair;
  X509* const x509 = key_pair.certificate.get();
  // Backdate the certificate by a day, because other machines' clocks may be behind.
  bool succeeded =
      x509 != nullptr && key_pair.key && X509_set_version(x509, X509_VERSION_3) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(x509), entropy() | 1U) == 1 &&
      X509_time_adj_ex(X509_getm_notBefore(x509), std::min(days, 0) - 1, 0, nullptr) != nullptr &&
      X509_time_adj_ex(X509_getm_notAfter(x509), days, 0, nullptr) != nullptr &&
      X509_NAME_add_entry_by_NID(X509_get_subject_name(x509), NID_commonName, MBSTRING_ASC,
                                 reinterpret_cast<const u8*>(subject.c_str()), -1, -1, 0) == 1 &&
      X509_set_issuer_name(x509, X509_get_subject_name(signer->certificate.get())) == 1 &&
      X509_set_pubkey(x509, key_pair.key.get()) == 1;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, signer->certificate.get(), x509, nullptr, nullptr, 0);
  extensions.emplace_back(NID_subject_key_identifier, "hash");
  for (const auto& [id, value] : extensions) {
    const openssl::UniqueHandle<X509_EXTENSION> extension{
        succeeded ? X509V3_EXT_conf_nid(nullptr, &context, id, value.c_str()) : nullptr};
    succeeded = extension && X509_add_ext(x509, extension.get(), -1) == 1;
  }
  if (succeeded && X509_sign(x509, signer->key.get(), EVP_sha256()) > 0) return key_pair;
  return permanent_failure("cannot create the certificate " + subject + ": " +
                           openssl::take_error());
}

/// Writes and syncs a temporary file next to `path`, and returns its name.
template <class Write>
Result<std::string> write_temp_file(const std::string& path, mode_t mode, Write write) {
  std::string name = path + ".XXXXXX";
  const Fd fd{::mkostemp(name.data(), O_CLOEXEC)};
  if (!fd.open()) return fail_errno("write " + path);
  const openssl::UniqueHandle<BIO> file{BIO_new_fd(fd.get(), BIO_NOCLOSE)};
  if (write(file.get()) == 1 && ::fchmod(fd.get(), mode) == 0 && ::fsync(fd.get()) == 0) {
    return name;
  }
  const Failure failure = system_failure("write " + path);
  ::unlink(name.c_str());
  return std::unexpected{failure};
}

/// Writes the key and the certificate to temporary files, and renames them once both are complete.
Result<void> save_key_pair(const KeyPair& pair, const TlsFiles& files) {
  const auto key = write_temp_file(files.key, 0600, [&](BIO* file) {
    return PEM_write_bio_PrivateKey(file, pair.key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  });
  if (!key) return std::unexpected{key.error()};
  const auto cert = write_temp_file(files.cert, 0644, [&](BIO* file) {
    return PEM_write_bio_X509(file, pair.certificate.get());
  });
  if (cert && ::rename(key->c_str(), files.key.c_str()) == 0 &&
      ::rename(cert->c_str(), files.cert.c_str()) == 0) {
    return {};
  }
  const Failure failure =
      cert ? system_failure("replace " + files.cert + " and its key") : cert.error();
  ::unlink(key->c_str());
  if (cert) ::unlink(cert->c_str());
  return std::unexpected{failure};
}

/// During a CA rotation, ca.crt may hold several CAs. Returns the one that matches ca.key.
Result<KeyPair> read_ca(const std::string& directory) {
  const TlsFiles files = certificate_paths(directory, "ca");
  auto certificates = openssl::read_certificates(files.cert);
  if (!certificates) return std::unexpected{certificates.error()};
  auto key = openssl::read_private_key(files.key);
  if (!key) return std::unexpected{key.error()};
  for (auto& certificate : *certificates) {
    if (X509_check_private_key(certificate.get(), key->get()) != 1) continue;
    return KeyPair{std::move(certificate), std::move(*key)};
  }
  return permanent_failure(files.key + " is not the key of " + files.cert);
}

std::string alternative_names(PeerName peer, const std::vector<std::string>& hosts) {
  std::set<std::string> all_hosts{"localhost", "127.0.0.1", "::1"};
  all_hosts.insert(hosts.begin(), hosts.end());
  std::string names = "URI:" + uri_of(peer);
  for (const std::string& host : all_hosts) {
    names += (is_ip_address(host) ? ",IP:" : ",DNS:") + host;
  }
  return names;
}

bool is_simple_name(std::string_view name, std::size_t bytes_max) {
  const auto is_simple = [](unsigned char c) {
    return c < 128 && (std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_');
  };
  return !name.empty() && name.size() <= bytes_max && std::ranges::all_of(name, is_simple);
}

}  // namespace

CertificateRequest CertificateRequest::for_node(PeerName peer) {
  return {.name = fmt::format("node{}", peer.node.value), .peer = peer};
}

Result<void> CertificateRequest::check() const {
  if (!is_simple_name(name, kCommonNameBytesMax)) {
    return permanent_failure(fmt::format(
        "invalid certificate name '{:.80}': use up to {} letters, digits, '-', '.' or '_'", name,
        kCommonNameBytesMax));
  }
  for (const std::string& host : hosts) {
    if (is_ip_address(host) || is_simple_name(host, kHostBytesMax)) continue;
    return permanent_failure(fmt::format("'{:.80}' is not a host name or an IP address", host));
  }
  return {};
}

TlsFiles certificate_paths(const std::string& directory, const std::string& name) {
  const std::filesystem::path base{directory};
  return {.cert = base / (name + ".crt"), .key = base / (name + ".key"), .ca = base / "ca.crt"};
}

std::optional<CertificateRequest> read_certificate_request(const std::string& directory,
                                                           const std::string& name) {
  const auto certificate_chain =
      openssl::read_certificates(certificate_paths(directory, name).cert);
  if (!certificate_chain) return std::nullopt;
  auto names = openssl::subject_alt_names(certificate_chain->front().get());
  return CertificateRequest{.name = name, .peer = names.peer, .hosts = std::move(names.hosts)};
}

Result<bool> create_ca(const std::string& directory) {
  if (auto ready = openssl::load(); !ready) return std::unexpected{ready.error()};
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail_errno("make " + directory, error.value());
  const TlsFiles files = certificate_paths(directory, "ca");
  if (std::filesystem::exists(files.cert, error) || std::filesystem::exists(files.key, error)) {
    return false;
  }
  const auto key_pair =
      make_key_pair(fmt::format("snowflk authority {:016x}", entropy()), kCaValidityDays,
                    {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                     {NID_key_usage, "critical,keyCertSign,cRLSign"}},
                    nullptr);
  if (!key_pair) return std::unexpected{key_pair.error()};
  if (auto saved = save_key_pair(*key_pair, files); !saved) return std::unexpected{saved.error()};
  return true;
}

Result<TlsFiles> issue_certificate(const std::string& directory,
                                   const CertificateRequest& request) {
  if (auto checked = request.check(); !checked) return std::unexpected{checked.error()};
  const auto ca_key_pair = read_ca(directory);
  if (!ca_key_pair) return std::unexpected{ca_key_pair.error()};
  Extensions extensions{{NID_basic_constraints, "critical,CA:FALSE"},
                        {NID_key_usage, "critical,digitalSignature"},
                        {NID_ext_key_usage, request.peer ? "serverAuth,clientAuth" : "clientAuth"},
                        {NID_authority_key_identifier, "keyid"}};
  if (request.peer) {
    extensions.emplace_back(NID_subject_alt_name, alternative_names(*request.peer, request.hosts));
  }
  const auto key_pair =
      make_key_pair(request.name, request.days, std::move(extensions), &*ca_key_pair);
  if (!key_pair) return std::unexpected{key_pair.error()};
  TlsFiles files = certificate_paths(directory, request.name);
  if (auto saved = save_key_pair(*key_pair, files); !saved) return std::unexpected{saved.error()};
  return files;
}

}  // namespace snowflk::real
