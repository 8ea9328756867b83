// Loads the system's OpenSSL with dlopen() when TLS or a password first needs it. Linking against
// it would add milliseconds to every program start.
//
// Within snowflk::real, a wrapper shadows each OpenSSL function listed below, including in
// OpenSSL's macros. Calls look as usual, and calling an unlisted function is a link error.
#pragma once

#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

// clang-format off
#define SNOWFLK_OPENSSL_FUNCTIONS(EACH) \
  EACH(ASN1_INTEGER_set_uint64) EACH(ASN1_STRING_get0_data) EACH(ASN1_STRING_length) \
  EACH(ASN1_TIME_to_tm) EACH(BIO_free) EACH(BIO_get_data) EACH(BIO_get_new_index) \
  EACH(BIO_meth_new) EACH(BIO_meth_set_ctrl) EACH(BIO_meth_set_read_ex) \
  EACH(BIO_meth_set_write_ex) EACH(BIO_new) EACH(BIO_new_fd) EACH(BIO_new_mem_buf) \
  EACH(BIO_set_data) EACH(BIO_set_flags) EACH(CRYPTO_memcmp) EACH(ERR_clear_error) \
  EACH(ERR_peek_error) EACH(ERR_peek_last_error) EACH(ERR_reason_error_string) \
  EACH(EVP_PBE_scrypt) EACH(EVP_PKEY_Q_keygen) EACH(EVP_PKEY_free) EACH(EVP_sha256) \
  EACH(GENERAL_NAMES_free) EACH(GENERAL_NAME_get0_value) EACH(HMAC) EACH(OPENSSL_init_crypto) \
  EACH(OPENSSL_sk_num) EACH(OPENSSL_sk_value) EACH(PEM_read_bio_PrivateKey) \
  EACH(PEM_read_bio_X509) EACH(PEM_write_bio_PrivateKey) EACH(PEM_write_bio_X509) \
  EACH(RAND_bytes) EACH(SSL_CTX_ctrl) EACH(SSL_CTX_free) EACH(SSL_CTX_get0_certificate) \
  EACH(SSL_CTX_get_cert_store) EACH(SSL_CTX_new) EACH(SSL_CTX_set_cipher_list) \
  EACH(SSL_CTX_set_default_verify_dir) EACH(SSL_CTX_set_num_tickets) EACH(SSL_CTX_set_options) \
  EACH(SSL_CTX_use_PrivateKey) EACH(SSL_CTX_use_certificate) EACH(SSL_ctrl) EACH(SSL_free) \
  EACH(SSL_get0_param) EACH(SSL_get0_peer_certificate) EACH(SSL_get0_verified_chain) \
  EACH(SSL_get_error) EACH(SSL_get_verify_result) EACH(SSL_is_init_finished) EACH(SSL_new) \
  EACH(SSL_read) EACH(SSL_set1_host) EACH(SSL_set_accept_state) EACH(SSL_set_bio) \
  EACH(SSL_set_connect_state) EACH(SSL_set_hostflags) EACH(SSL_set_verify) EACH(SSL_shutdown) \
  EACH(SSL_write_ex) EACH(TLS_method) EACH(X509V3_EXT_conf_nid) EACH(X509V3_set_ctx) \
  EACH(X509_EXTENSION_free) EACH(X509_NAME_add_entry_by_NID) EACH(X509_OBJECT_get0_X509) \
  EACH(X509_STORE_CTX_free) EACH(X509_STORE_CTX_get0_chain) EACH(X509_STORE_CTX_get_error) \
  EACH(X509_STORE_CTX_init) EACH(X509_STORE_CTX_new) EACH(X509_STORE_CTX_set_purpose) \
  EACH(X509_STORE_add_cert) EACH(X509_STORE_get0_objects) EACH(X509_VERIFY_PARAM_set1_ip_asc) \
  EACH(X509_add_ext) EACH(X509_check_private_key) EACH(X509_free) \
  EACH(X509_get0_notAfter) EACH(X509_get_ext_d2i) EACH(X509_get_serialNumber) \
  EACH(X509_get_subject_name) EACH(X509_getm_notAfter) EACH(X509_getm_notBefore) EACH(X509_new) \
  EACH(X509_set_issuer_name) EACH(X509_set_pubkey) EACH(X509_set_version) EACH(X509_sign) \
  EACH(X509_time_adj_ex) EACH(X509_verify_cert) EACH(X509_verify_cert_error_string) \
  EACH(EVP_PKEY_eq) EACH(X509_get0_pubkey) EACH(X509_subject_name_cmp)
// clang-format on

namespace snowflk::real {
namespace openssl {

/// Loads the library. Thread-safe, and a no-op after the first success.
Result<void> load();

#define SNOWFLK_ENUMERATOR(name) name,
// NOLINTNEXTLINE(readability-identifier-naming): these are OpenSSL names.
enum class Symbol : u8 { SNOWFLK_OPENSSL_FUNCTIONS(SNOWFLK_ENUMERATOR) };
#undef SNOWFLK_ENUMERATOR

/// Returns the address of an OpenSSL function, loading the library if needed. Aborts if it cannot
/// be loaded.
void* address_of(Symbol symbol);

template <class Pointer>
struct Function {
  Symbol symbol;
  // NOLINTNEXTLINE(google-explicit-constructor): the conversion makes the wrapper callable.
  operator Pointer() const { return reinterpret_cast<Pointer>(address_of(symbol)); }
};

}  // namespace openssl

// NOLINTBEGIN(bugprone-macro-parentheses, readability-identifier-naming): these are OpenSSL names.
#define SNOWFLK_FUNCTION(name) \
  inline constexpr openssl::Function<decltype(&::name)> name{openssl::Symbol::name};
SNOWFLK_OPENSSL_FUNCTIONS(SNOWFLK_FUNCTION)
#undef SNOWFLK_FUNCTION
// NOLINTEND(bugprone-macro-parentheses, readability-identifier-naming)

}  // namespace snowflk::real
