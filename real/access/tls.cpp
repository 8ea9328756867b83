#include "real/access/tls.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include "core/base/assert.hpp"
#include "real/access/openssl.hpp"

namespace snowflk::real {
namespace {

using openssl::UniqueHandle;

constexpr long kChainBytesMax = 32 << 10;

i64 certificate_expiry_of(const X509* certificate) {
  std::tm time{};
  ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &time);
  return ::timegm(&time);
}

/// Verifies the context's own certificate. The result has the error, and the chain that was found.
UniqueHandle<X509_STORE_CTX> verify_own_certificate(SSL_CTX* context, int purpose) {
  UniqueHandle<X509_STORE_CTX> verification{X509_STORE_CTX_new()};
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
  const bool ready =
      verification && X509_STORE_CTX_init(verification.get(), SSL_CTX_get_cert_store(context),
                                          SSL_CTX_get0_certificate(context), chain) == 1;
  SNOWFLK_ASSERT(ready);
  X509_STORE_CTX_set_purpose(verification.get(), purpose);
  X509_verify_cert(verification.get());
  ERR_clear_error();
  return verification;
}

Result<void> load_trusted_cas(SSL_CTX* context, const std::string& path) {
  if (path.empty()) {
    SSL_CTX_set_default_verify_dir(context);
    return {};
  }
  const auto ca_certificates = openssl::read_certificates(path);
  if (!ca_certificates) return std::unexpected{ca_certificates.error()};
  for (const auto& ca_certificate : *ca_certificates) {
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context), ca_certificate.get()) != 1) {
      return permanent_failure(path + ": " + openssl::take_error());
    }
  }
  return {};
}

Result<void> use_certificate(SSL_CTX* context, const TlsFiles& files) {
  if (files.cert.empty() != files.key.empty()) {
    return permanent_failure("a certificate and its key must be given together");
  }
  if (files.cert.empty()) return {};
  const auto chain = openssl::read_certificates(files.cert);
  if (!chain) return std::unexpected{chain.error()};
  const auto key = openssl::read_private_key(files.key);
  if (!key) return std::unexpected{key.error()};
  if (X509_check_private_key(chain->front().get(), key->get()) != 1) {
    return permanent_failure(files.key + " is not the key of the first certificate in " +
                             files.cert);
  }
  bool status = SSL_CTX_use_certificate(context, chain->front().get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, key->get()) == 1;
  for (const auto& intermediate : std::span{*chain}.subspan(1)) {
    status = status && SSL_CTX_add1_chain_cert(context, intermediate.get()) == 1;
  }
  if (!status) return permanent_failure(files.cert + ": " + openssl::take_error());
  return {};
}

/// Compares subject and public key only, because a CA certificate may be reissued with new dates.
bool is_same_ca(const X509* a, const X509* b) {
  return X509_subject_name_cmp(a, b) == 0 &&
         EVP_PKEY_eq(X509_get0_pubkey(a), X509_get0_pubkey(b)) == 1;
}

bool set_expected_host(SSL* ssl, std::string host) {
  if (host.empty()) return true;
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host.c_str()) == 1) return true;
  // Match only subject alternative names, so that a client certificate cannot impersonate a host
  // through its common name.
  SSL_set_hostflags(ssl, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  return SSL_set1_host(ssl, host.c_str()) == 1 &&
         SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data()) == 1;
}

}  // namespace

Result<TlsContext> TlsContext::load(const TlsFiles& files) {
  if (auto ready = openssl::load(); !ready) return std::unexpected{ready.error()};
  // Threads of a node or a client may still use OpenSSL while the program exits.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
  SSL_CTX* const context = SSL_CTX_new(TLS_method());
  if (context == nullptr) {
    return permanent_failure("cannot initialize TLS: " + openssl::take_error());
  }
  TlsContext loaded;
  loaded.context_.reset(context, SSL_CTX_free);
  // Keep a higher minimum version if the system configuration sets one.
  if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION) {
    SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  }
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  // Disable session resumption, so every connection is verified against the current CAs.
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_max_cert_list(context, kChainBytesMax);
  if (auto status = load_trusted_cas(context, files.ca); !status) {
    return std::unexpected{status.error()};
  }
  if (auto status = use_certificate(context, files); !status) {
    return std::unexpected{status.error()};
  }
  return loaded;
}

std::optional<PeerName> TlsContext::name() const {
  return openssl::subject_alt_names(SSL_CTX_get0_certificate(context_.get())).peer;
}

i64 TlsContext::expires_at() const {
  const auto verification = verify_own_certificate(context_.get(), X509_PURPOSE_SSL_SERVER);
  const auto* chain = X509_STORE_CTX_get0_chain(verification.get());
  i64 earliest = certificate_expiry_of(SSL_CTX_get0_certificate(context_.get()));
  for (int at = 0; at < sk_X509_num(chain); ++at) {
    earliest = std::min(earliest, certificate_expiry_of(sk_X509_value(chain, at)));
  }
  return earliest;
}

std::string TlsContext::verification_error() const {
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    if (purpose == X509_PURPOSE_SSL_SERVER && !name()) continue;  // client certificate
    const int error =
        X509_STORE_CTX_get_error(verify_own_certificate(context_.get(), purpose).get());
    if (error == X509_V_ERR_INVALID_PURPOSE) {
      return "its extended key usage must include serverAuth and clientAuth";
    }
    if (error != X509_V_OK) return X509_verify_cert_error_string(error);
  }
  return {};
}

// ---- Sessions --------------------------------------------------------------------------------

/// Creates a BIO through which OpenSSL reads from `received_` and writes to `ciphertext_out_`.
BIO* TlsSession::make_bio() {
  static const BIO_METHOD* const kBioMethod = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "snowflk");
    SNOWFLK_ASSERT(method != nullptr);
    BIO_meth_set_read_ex(method, [](BIO* bio, char* to, std::size_t max_bytes, std::size_t* count) {
      Bytes& received = static_cast<TlsSession*>(BIO_get_data(bio))->received_;
      *count = as_text(received).copy(to, max_bytes);
      received = received.subspan(*count);
      BIO_set_retry_read(bio);
      return *count > 0 ? 1 : 0;
    });
    BIO_meth_set_write_ex(
        method, [](BIO* bio, const char* from, std::size_t size, std::size_t* count) {
          Buffer& wire = *static_cast<TlsSession*>(BIO_get_data(bio))->ciphertext_out_;
          const Bytes bytes = as_bytes(std::string_view{from, size});
          wire.insert(wire.end(), bytes.begin(), bytes.end());
          *count = size;
          return 1;
        });
    BIO_meth_set_ctrl(
        method, [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
    return method;
  }();
  BIO* const bio = BIO_new(kBioMethod);
  if (bio != nullptr) BIO_set_data(bio, this);
  return bio;
}

TlsSession::TlsSession(const TlsContext& context, const TlsRole& role)
    : ssl_(SSL_new(context.context_.get())) {
  BIO* const bio = ssl_ != nullptr && set_expected_host(ssl_, role.host) ? make_bio() : nullptr;
  if (bio == nullptr) {
    failure_ = "cannot start TLS: " + openssl::take_error();
    return;
  }
  SSL_set_bio(ssl_, bio, bio);
  if (role.needs_certificate) {
    SSL_set_verify(ssl_, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  }
  (role.is_client ? SSL_set_connect_state : SSL_set_accept_state)(ssl_);
}

TlsSession::~TlsSession() { SSL_free(ssl_); }

bool TlsSession::decrypt(Bytes received, Buffer& data, Buffer& wire) {
  if (!failure_.empty()) return false;
  received_ = received;
  ciphertext_out_ = &wire;
  if (ERR_peek_error() != 0) ERR_clear_error();
  // Only the bytes that OpenSSL wrote are read.  NOLINTNEXTLINE(*-pro-type-member-init)
  std::array<std::byte, SSL3_RT_MAX_PLAIN_LENGTH> record;
  for (;;) {
    const int bytes_read = SSL_read(ssl_, record.data(), static_cast<int>(record.size()));
    established_ = established_ || SSL_is_init_finished(ssl_) == 1;
    if (bytes_read > 0) {
      data.insert(data.end(), record.begin(), record.begin() + bytes_read);
      if (received_.empty()) return true;
      continue;
    }
    const int error = SSL_get_error(ssl_, bytes_read);
    if (error == SSL_ERROR_ZERO_RETURN) return false;
    if (error != SSL_ERROR_WANT_READ) return fail();
    if (received_.empty()) return true;
  }
}

bool TlsSession::encrypt(Bytes data, Buffer& wire) {
  SNOWFLK_ASSERT(established_ && !data.empty());
  if (!failure_.empty()) return false;
  ciphertext_out_ = &wire;
  received_ = {};
  std::size_t bytes_written = 0;
  return SSL_write_ex(ssl_, data.data(), data.size(), &bytes_written) == 1 || fail();
}

void TlsSession::close(Buffer& wire) {
  if (!established_ || !failure_.empty()) return;
  ciphertext_out_ = &wire;
  received_ = {};
  SSL_shutdown(ssl_);
  ERR_clear_error();
}

bool TlsSession::fail() {
  const std::string why = openssl::take_error();
  if (const long verify_result = SSL_get_verify_result(ssl_); verify_result != X509_V_OK) {
    failure_ = std::string{"the remote certificate was rejected: "} +
               X509_verify_cert_error_string(verify_result);
  } else {
    failure_ =
        (why.contains("alert") ? "the remote side rejected the TLS session: " : "TLS error: ") +
        why;
  }
  return false;
}

std::optional<PeerName> TlsSession::peer() const {
  if (!established_ || SSL_get_verify_result(ssl_) != X509_V_OK) return std::nullopt;
  return openssl::subject_alt_names(SSL_get0_peer_certificate(ssl_)).peer;
}

// Does not re-verify signatures, because the event loop calls this for every connection.
bool TlsSession::is_distrusted_by(const TlsContext& context) const {
  const auto* chain = established_ ? SSL_get0_verified_chain(ssl_) : nullptr;
  if (sk_X509_num(chain) <= 0) return false;
  const X509* const root = sk_X509_value(chain, sk_X509_num(chain) - 1);
  const auto* trusted = X509_STORE_get0_objects(SSL_CTX_get_cert_store(context.context_.get()));
  for (int at = 0; at < sk_X509_OBJECT_num(trusted); ++at) {
    const X509* const ca_certificate = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, at));
    if (ca_certificate != nullptr && is_same_ca(ca_certificate, root)) return false;
  }
  return true;
}

}  // namespace snowflk::real
