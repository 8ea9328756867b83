#include "real/access/openssl.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include "real/config/config.hpp"

namespace snowflk::real::openssl {
namespace {

int no_passphrase(char* /*buffer*/, int /*size*/, int /*writes*/, void* /*data*/) { return -1; }

Owned<BIO> reader_of(const std::string& text) {
  ERR_clear_error();
  return Owned<BIO>{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
}

}  // namespace

std::string take_error() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "OpenSSL names no cause";
}

Result<std::vector<Owned<X509>>> read_certificates(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return std::unexpected{text.error()};
  const Owned<BIO> reader = reader_of(*text);
  std::vector<Owned<X509>> all;
  while (X509* next = PEM_read_bio_X509(reader.get(), nullptr, no_passphrase, nullptr)) {
    all.emplace_back(next);
  }
  const bool is_whole = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string why = take_error();
  if (!is_whole) return lasting_failure(path + " has a damaged certificate: " + why);
  if (all.empty()) return lasting_failure(path + " has no certificate in the PEM format");
  return all;
}

Result<Owned<EVP_PKEY>> read_private_key(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return std::unexpected{text.error()};
  Owned<EVP_PKEY> key{
      PEM_read_bio_PrivateKey(reader_of(*text).get(), nullptr, no_passphrase, nullptr)};
  ERR_clear_error();
  if (key) return key;
  return lasting_failure(path + (text->contains("ENCRYPTED")
                                     ? " has a passphrase: remove it with openssl pkey"
                                     : " has no private key in the PEM format"));
}

}  // namespace snowflk::real::openssl
