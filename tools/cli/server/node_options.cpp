// The flags of the commands that ask a running node.
#include <CLI/CLI.hpp>

#include "tools/cli/server/ask_node.hpp"

namespace snowflk::host::cli {

void add_node_options(CLI::App& command, NodeOptions& options, const std::string& about) {
  command.add_option("--at", options.at, about)->capture_default_str();
  command.add_option("--user", options.user,
                     "Log in as this user; the password is asked for, or read from standard input");
  command.add_option(
      "--password-file", options.password_file,
      "Read the password from this file instead; without --user, it is that of default");
  command.add_flag("--tls", options.tls, "Connect with TLS; each of the next three implies it");
  command.add_option("--tls-ca", options.files.ca,
                     "The authorities to trust [those of this machine]");
  command.add_option("--tls-cert", options.files.cert, "A certificate of this client");
  command.add_option("--tls-key", options.files.key, "The private key of that certificate");
}

}  // namespace snowflk::host::cli
