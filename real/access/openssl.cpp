#include "real/access/openssl.hpp"

#include <arpa/inet.h>

#include <array>
#include <sstream>

#include "core/base/byte_order_mark.hpp"
#include "real/config/config.hpp"

namespace snowflk::real::openssl {
namespace {

int no_passphrase(char* /*buffer*/, int /*size*/, int /*writes*/, void* /*data*/) { return -1; }

UniqueHandle<BIO> memory_bio(const std::string& text) {
  ERR_clear_error();
  return UniqueHandle<BIO>{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
}

/// Reads a PEM file, stripping comments, indentation and byte order marks (which concatenating
/// files can leave). OpenSSL silently skips a block that has indentation or a byte order mark.
Result<std::string> read_pem(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return std::unexpected{text.error()};
  std::string stripped;
  std::istringstream lines{*text};
  for (std::string line; std::getline(lines, line);) {
    line.erase(0, line.find_first_not_of(" \t"));
    line = strip_byte_order_mark(line).value_or(line);
    line.erase(0, line.find_first_not_of(" \t"));
    if (!line.starts_with('#')) stripped.append(line).append("\n");
  }
  return stripped;
}

/// Counts the BEGIN CERTIFICATE and END CERTIFICATE delimiters in `text`.
std::size_t count_pem_delimiters(std::string_view text) {
  constexpr std::string_view kPemDelimiter = " CERTIFICATE--";
  std::size_t count = 0;
  for (auto at = text.find(kPemDelimiter); at != std::string_view::npos;
       at = text.find(kPemDelimiter, at + 1)) {
    count += 1;
  }
  return count;
}

std::string address_text(const std::string& bytes) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (bytes.size() == 4) ::inet_ntop(AF_INET, bytes.data(), text.data(), text.size());
  if (bytes.size() == 16) ::inet_ntop(AF_INET6, bytes.data(), text.data(), text.size());
  return text.data();
}

}  // namespace

AlternativeNames subject_alt_names(const X509* certificate) {
  if (certificate == nullptr) return {};
  const UniqueHandle<GENERAL_NAMES> names{static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr))};
  AlternativeNames alt_names;
  int peers = 0;
  for (int at = 0; at < sk_GENERAL_NAME_num(names.get()); ++at) {
    int type = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), at), &type);
    if (type != GEN_URI && type != GEN_DNS && type != GEN_IPADD) continue;
    const auto* string = static_cast<const ASN1_STRING*>(value);
    const std::string text{reinterpret_cast<const char*>(ASN1_STRING_get0_data(string)),
                           static_cast<std::size_t>(ASN1_STRING_length(string))};
    if (type != GEN_URI) {
      alt_names.hosts.push_back(type == GEN_DNS ? text : address_text(text));
    } else if (const auto peer = parse_peer_name(text)) {
      alt_names.peer = ++peers == 1 ? peer : std::nullopt;
    }
  }
  return alt_names;
}

std::string take_error() {
  const char* const reason = ERR_reason_error_string(ERR_peek_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "unknown OpenSSL error";
}

Result<std::vector<UniqueHandle<X509>>> read_certificates(const std::string& path) {
  if (auto ready = load(); !ready) return std::unexpected{ready.error()};
  const auto text = read_pem(path);
  if (!text) return std::unexpected{text.error()};
  const UniqueHandle<BIO> reader = memory_bio(*text);
  std::vector<UniqueHandle<X509>> certificates;
  while (X509* next = PEM_read_bio_X509(reader.get(), nullptr, no_passphrase, nullptr)) {
    certificates.emplace_back(next);
  }
  const bool reached_eof = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string why = take_error();
  if (!reached_eof) return permanent_failure(path + " has a damaged certificate: " + why);
  if (certificates.empty()) {
    return permanent_failure(path + " has no certificate in the PEM format");
  }
  if (count_pem_delimiters(*text) != 2 * certificates.size() || text->contains('\0')) {
    return permanent_failure(
        path +
        " has a certificate that cannot be read: each must be text, between the "
        "lines -----BEGIN CERTIFICATE----- and -----END CERTIFICATE-----");
  }
  return certificates;
}

Result<UniqueHandle<EVP_PKEY>> read_private_key(const std::string& path) {
  if (auto ready = load(); !ready) return std::unexpected{ready.error()};
  const auto text = read_pem(path);
  if (!text) return std::unexpected{text.error()};
  UniqueHandle<EVP_PKEY> key{
      PEM_read_bio_PrivateKey(memory_bio(*text).get(), nullptr, no_passphrase, nullptr)};
  ERR_clear_error();
  if (key) return key;
  return permanent_failure(path + (text->contains("ENCRYPTED")
                                       ? " is encrypted: remove the passphrase with 'openssl pkey'"
                                       : " has no private key in the PEM format"));
}

}  // namespace snowflk::real::openssl
