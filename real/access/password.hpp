// Password validation and salted scrypt hashes.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

inline constexpr std::size_t kPasswordBytesMax = 1024;
/// NUL bytes are not allowed, because the hash would ignore trailing ones.
inline bool is_valid_password(std::string_view text) {
  return !text.empty() && text.size() <= kPasswordBytesMax && !text.contains('\0');
}

using PasswordDigest = std::array<u8, 32>;
/// Constant-time comparison.
bool constant_time_equal(const PasswordDigest& lhs, const PasswordDigest& rhs);

class PasswordHash {
 public:
  /// Hashes `password` with a fresh random salt.
  static Result<PasswordHash> make(std::string_view password);
  /// Parses the output of text(): "scrypt:15:SALT:HASH".
  static std::optional<PasswordHash> parse(std::string_view text);
  [[nodiscard]] std::string text() const;

  /// Verifies `password`. Takes about 100 ms and 32 MiB.
  [[nodiscard]] bool matches_password(std::string_view password) const;
  /// A fast HMAC for caching successful logins. All passwords that matches_password() allows have
  /// the same digest. It is never written to disk.
  [[nodiscard]] PasswordDigest login_cache_digest(std::string_view password) const;

  friend auto operator<=>(const PasswordHash&, const PasswordHash&) = default;

 private:
  [[nodiscard]] std::optional<PasswordDigest> derive_digest(std::string_view password) const;

  unsigned cost_ = 15;  // scrypt's N is 2 to this power.
  std::array<u8, 16> salt_{};
  PasswordDigest digest_{};
};

/// Returns the first line of `text` without its line ending. `origin` is for error messages.
Result<std::string> parse_password(std::string_view text, const std::string& origin);
Result<std::string> read_password_file(const std::string& path);

}  // namespace snowflk::real
