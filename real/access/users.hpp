// The users of a node, and their file. Each line has a name, the rights, and a password's hash.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/describe.hpp"
#include "real/access/password.hpp"

namespace snowflk::real {

/// Each includes those before it.
SNOWFLK_ENUM(Rights, read, write, admin);
std::optional<Rights> parse_rights(std::string_view word);

/// The user of `AUTH password`. If it has no password, each connection begins as this user.
inline constexpr std::string_view kDefaultUser = "default";
inline constexpr std::size_t kUserNameBytesMax = 64;
inline constexpr std::string_view kUserNameRule = "a name has 1 to 64 letters, digits and -._@";
bool is_user_name(std::string_view name);

struct User {
  std::string name{kDefaultUser};
  Rights rights = Rights::admin;
  std::optional<PasswordHash> password{};

  /// Its line of the file, without the end.
  [[nodiscard]] std::string line() const;
};
using SharedUser = std::shared_ptr<const User>;

class Users {
 public:
  /// Those of a node without a file: everybody has all rights.
  Users();
  /// A failure says "PATH:LINE: what is wrong". It quotes nothing, because a wrong line may hold a
  /// password.
  static Result<Users> parse(std::string_view text, const std::string& path);

  /// Null if there is none.
  [[nodiscard]] SharedUser find(std::string_view name) const;
  /// The user of a new connection; null: it must log in.
  [[nodiscard]] SharedUser anonymous() const;
  [[nodiscard]] std::size_t size() const { return by_name_.size(); }
  /// Equal users, rights and hashes give equal digests. Without the salts it tells no password.
  [[nodiscard]] u32 digest() const { return digest_; }

 private:
  std::map<std::string, SharedUser, std::less<>> by_name_;
  u32 digest_ = 0;
};

}  // namespace snowflk::real
