#include "real/access/users.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "real/access/openssl_library.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

constexpr std::string_view kNoPassword = "nopass";

/// Parses one line of the users file. Returns nullopt for a blank line or a comment.
std::expected<std::optional<User>, std::string_view> parse_user_line(const std::string& line) {
  std::string name;
  std::string rights;
  std::string hash;
  std::string extra_field;
  std::istringstream{line.substr(0, line.find('#'))} >> name >> rights >> hash >> extra_field;
  if (name.empty()) return std::nullopt;
  if (hash.empty() || !extra_field.empty()) {
    return std::unexpected{"expected NAME RIGHTS HASH, as printed by 'snowflk password'"};
  }
  if (!is_valid_user_name(name)) return std::unexpected{kUserNameRule};
  const auto parsed_rights = parse_rights(rights);
  if (!parsed_rights) return std::unexpected{"the rights must be one word: read, write or admin"};
  User user{.name = name, .rights = *parsed_rights, .password = PasswordHash::parse(hash)};
  if (user.password || (hash == kNoPassword && name == kDefaultUser)) return user;
  return std::unexpected{hash == kNoPassword
                             ? "only the default user can have nopass"
                             : "the third field is not a hash from 'snowflk password'"};
}

}  // namespace

std::optional<Rights> parse_rights(std::string_view word) {
  for (const Rights rights : {Rights::read, Rights::write, Rights::admin}) {
    if (word == name_of(rights)) return rights;
  }
  return std::nullopt;
}

bool is_valid_user_name(std::string_view name) {
  const auto is_allowed_char = [](char c) {
    return (c > ' ' && c < '~' && std::isalnum(c) != 0) || std::string_view{"-._@"}.contains(c);
  };
  return !name.empty() && name.size() <= kUserNameBytesMax &&
         std::ranges::all_of(name, is_allowed_char);
}

std::string User::line() const {
  return fmt::format("{} {} {}", name, name_of(rights), password ? password->text() : kNoPassword);
}

Users::Users() { by_name_.emplace(kDefaultUser, std::make_shared<User>()); }

Result<Users> Users::parse(std::string_view text, const std::string& path) {
  Users users;
  users.by_name_.clear();
  std::istringstream lines{with_lf_endings(text)};
  std::string line;
  for (u64 number = 1; std::getline(lines, line); ++number) {
    const auto read = parse_user_line(line);
    if (!read) return permanent_failure(fmt::format("{}:{}: {}", path, number, read.error()));
    const std::optional<User>& user = *read;
    if (user && !users.by_name_.emplace(user->name, std::make_shared<User>(*user)).second) {
      return permanent_failure(fmt::format("{}:{}: duplicate user name", path, number));
    }
  }
  if (users.size() == 0) {
    return permanent_failure(path + " has no users: create one with 'snowflk password'");
  }
  for (const auto& [name, user] : users.by_name_) {
    users.digest_ = static_cast<u32>(hash64(as_bytes(user->line()), users.digest_));
  }
  // Load OpenSSL now: a login could not report the error, and might be out of file descriptors.
  if (auto ready = openssl::load(); !ready) return std::unexpected{ready.error()};
  return users;
}

SharedUser Users::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : found->second;
}

SharedUser Users::anonymous() const {
  const SharedUser user = find(kDefaultUser);
  return user && !user->password ? user : nullptr;
}

}  // namespace snowflk::real
