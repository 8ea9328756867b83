// `snowflk password`: prints a users file entry with a salted password hash.
#include <sys/stat.h>
#include <unistd.h>

#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "real/access/users.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/node_connection.hpp"
#include "tools/cli/server/password_prompt.hpp"

namespace snowflk::host::cli {
namespace {

struct PasswordOptions {
  std::string name{real::kDefaultUser};
  std::string rights = "write";
};

/// A shell that redirects our output creates a file that everybody may read, and hashes allow
/// guessing passwords offline. A file that has content keeps the mode that its owner chose.
void make_empty_output_file_private() {
  struct stat status{};
  if (::fstat(STDOUT_FILENO, &status) != 0 || !S_ISREG(status.st_mode)) return;
  if (status.st_size == 0 && (status.st_mode & S_IRWXO) != 0) {
    ::fchmod(STDOUT_FILENO, status.st_mode & S_IRWXU);
  }
}

Exit print_user(const PasswordOptions& options) {
  if (!real::is_valid_user_name(options.name)) {
    return fail_with(fmt::format("USER: {}", real::kUserNameRule));
  }
  const auto rights = real::parse_rights(options.rights);
  if (!rights) {
    return fail_with("--rights: expected read, write or admin; each includes those before it");
  }
  const auto password = prompt_for_password(fmt::format("New password of {}: ", options.name));
  if (!password) return report_failure(password.error());
  if (::isatty(STDIN_FILENO) == 1 && prompt_for_password("Again: ") != *password) {
    return fail_with("the two passwords differ");
  }
  const auto hash = real::PasswordHash::make(*password);
  if (!hash) return report_failure(hash.error());
  make_empty_output_file_private();
  return print_line(real::User{.name = options.name, .rights = *rights, .password = *hash}.line());
}

}  // namespace

void add_password(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand("password", "Print a user's line for users_file");
  const auto options = std::make_shared<PasswordOptions>();
  command.add_option("USER", options->name, "The name of the user")->capture_default_str();
  command
      .add_option("--rights", options->rights,
                  "read, write or admin; each includes those before it")
      ->capture_default_str();
  command.footer(
      "The password is prompted for, or is the first line of standard input. The printed line "
      "holds a salted hash of it. Add that line to the users file on each node, and send the nodes "
      "SIGHUP.");
  set_action(command, action, options, print_user);
}

}  // namespace snowflk::host::cli
