#include "real/access/password.hpp"

#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "real/access/openssl.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

constexpr std::string_view kHashScheme = "scrypt:";
constexpr unsigned kHashCostMin = 10;
constexpr unsigned kHashCostMax = 18;
constexpr u64 kScryptBlocks = 8;

/// Reads two hex digits per byte, and returns the position after them.
const char* read_hex_digits(const char* at, std::span<u8> bytes) {
  for (u8& byte : bytes) {
    std::from_chars(at, at + 2, byte, 16);
    at += 2;
  }
  return at;
}

}  // namespace

bool constant_time_equal(const PasswordDigest& lhs, const PasswordDigest& rhs) {
  return CRYPTO_memcmp(lhs.data(), rhs.data(), lhs.size()) == 0;
}

Result<PasswordHash> PasswordHash::make(std::string_view password) {
  if (auto ready = openssl::load(); !ready) return std::unexpected{ready.error()};
  PasswordHash hash;
  const bool has_random_salt =
      RAND_bytes(hash.salt_.data(), static_cast<int>(hash.salt_.size())) == 1;
  const auto digest = has_random_salt ? hash.derive_digest(password) : std::nullopt;
  if (!digest) return fail("cannot hash the password: " + openssl::take_error());
  hash.digest_ = *digest;
  return hash;
}

std::optional<PasswordHash> PasswordHash::parse(std::string_view text) {
  PasswordHash hash;
  if (text.size() != hash.text().size()) return std::nullopt;
  // Fields have fixed widths: a two-digit cost, the salt and the hash, separated by colons.
  const char* const cost = text.data() + kHashScheme.size();
  std::from_chars(cost, cost + 2, hash.cost_);
  read_hex_digits(read_hex_digits(cost + 3, hash.salt_) + 1, hash.digest_);
  if (hash.cost_ < kHashCostMin || hash.cost_ > kHashCostMax || hash.text() != text) {
    return std::nullopt;
  }
  return hash;
}

std::string PasswordHash::text() const {
  return fmt::format("{}{}:{:02x}:{:02x}", kHashScheme, cost_, fmt::join(salt_, ""),
                     fmt::join(digest_, ""));
}

std::optional<PasswordDigest> PasswordHash::derive_digest(std::string_view password) const {
  PasswordDigest digest{};
  const int result =
      EVP_PBE_scrypt(password.data(), password.size(), salt_.data(), salt_.size(), u64{1} << cost_,
                     kScryptBlocks, 1, UINT32_MAX, digest.data(), digest.size());
  return result == 1 ? std::optional{digest} : std::nullopt;
}

bool PasswordHash::matches_password(std::string_view password) const {
  const auto digest = derive_digest(password);
  return digest && constant_time_equal(*digest, digest_);
}

// Uses the password as the HMAC key, as scrypt does, so both treat the same passwords as equal.
PasswordDigest PasswordHash::login_cache_digest(std::string_view password) const {
  PasswordDigest digest{};
  const u8* const result = HMAC(EVP_sha256(), password.data(), static_cast<int>(password.size()),
                                salt_.data(), salt_.size(), digest.data(), nullptr);
  SNOWFLK_ASSERT(result != nullptr);
  return digest;
}

Result<std::string> parse_password(std::string_view text, const std::string& origin) {
  const auto plain = without_byte_order_mark(text, origin);
  if (!plain) return std::unexpected{plain.error()};
  const std::string_view line = plain->substr(0, plain->find_first_of("\r\n"));
  if (line.empty()) return permanent_failure(origin + " has no password in its first line");
  if (!is_valid_password(line)) {
    return permanent_failure(
        fmt::format("{}: the password must be at most {} bytes long, with no NUL byte", origin,
                    kPasswordBytesMax));
  }
  return std::string{line};
}

Result<std::string> read_password_file(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text) return text;
  return parse_password(*text, path);
}

}  // namespace snowflk::real
