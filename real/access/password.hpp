// Passwords, and their salted hashes by scrypt.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

inline constexpr std::size_t kPasswordBytesMax = 1024;
/// A hash would ignore zero bytes at the end, so a password has none.
inline bool is_password(std::string_view text) {
  return !text.empty() && text.size() <= kPasswordBytesMax && !text.contains('\0');
}

using PasswordDigest = std::array<u8, 32>;
/// Its time does not depend on where they differ.
bool are_equal(const PasswordDigest& one, const PasswordDigest& other);

class PasswordHash {
 public:
  /// With a new salt.
  static Result<PasswordHash> make(std::string_view password);
  /// Reads what text() has written: "scrypt:15:SALT:HASH".
  static std::optional<PasswordHash> parse(std::string_view text);
  [[nodiscard]] std::string text() const;

  /// Takes about a tenth of a second, and 32 MiB.
  [[nodiscard]] bool accepts(std::string_view password) const;
  /// Takes microseconds. It is equal for all passwords that accepts() takes, and is never stored.
  [[nodiscard]] PasswordDigest quick_digest(std::string_view password) const;

  friend auto operator<=>(const PasswordHash&, const PasswordHash&) = default;

 private:
  [[nodiscard]] std::optional<PasswordDigest> derive(std::string_view password) const;

  unsigned cost_ = 15;  // scrypt's N is 2 to this power.
  std::array<u8, 16> salt_{};
  PasswordDigest digest_{};
};

/// The first line of `text`, without its end. `origin` names the text in a failure.
Result<std::string> password_in(std::string_view text, const std::string& origin);
Result<std::string> read_password_file(const std::string& path);

}  // namespace snowflk::real
