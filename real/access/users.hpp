// User accounts and the users file. Each line has a name, an access level and a password hash.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/describe.hpp"
#include "real/access/password.hpp"

namespace snowflk::real {

/// Access levels. Each level includes the lower ones.
SNOWFLK_ENUM(Rights, read, write, admin);
std::optional<Rights> parse_rights(std::string_view word);

/// The user that `AUTH password` logs in as. If this user has no password, new connections are
/// logged in as it automatically.
inline constexpr std::string_view kDefaultUser = "default";
inline constexpr std::size_t kUserNameBytesMax = 64;
inline constexpr std::string_view kUserNameRule =
    "a user name must be 1 to 64 letters, digits or characters from -._@";
bool is_valid_user_name(std::string_view name);

struct User {
  std::string name{kDefaultUser};
  Rights rights = Rights::admin;
  std::optional<PasswordHash> password{};

  /// This user's line in the users file, without a line ending.
  [[nodiscard]] std::string line() const;
};
using SharedUser = std::shared_ptr<const User>;

class Users {
 public:
  /// The default without a users file: everybody has admin rights.
  Users();
  /// Errors have the form "PATH:LINE: message". They never quote the line, which might contain a
  /// password.
  static Result<Users> parse(std::string_view text, const std::string& path);

  /// Returns null if there is no such user.
  [[nodiscard]] SharedUser find(std::string_view name) const;
  /// The user that a new connection starts as, or null if clients must log in.
  [[nodiscard]] SharedUser anonymous() const;
  [[nodiscard]] std::size_t size() const { return by_name_.size(); }
  /// A hash of all users, rights and password hashes, for comparing nodes. Without the salts it
  /// reveals no password.
  [[nodiscard]] u32 digest() const { return digest_; }

 private:
  std::map<std::string, SharedUser, std::less<>> by_name_;
  u32 digest_ = 0;
};

}  // namespace snowflk::real
