// `snowflk config check`: validates a configuration and the files it names, without running a node.
#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "real/access/exposure.hpp"
#include "real/access/secrets.hpp"
#include "real/client/join.hpp"
#include "real/server/protection_file.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {
namespace {

/// Whether the address may be reachable from other hosts. Does no DNS lookup, because the
/// configuration may be meant for another machine.
bool may_be_exposed(const real::Address& address) {
  return address.is_set() && !address.is_loopback();
}

/// Fills in placeholders for the settings that a joining node would fetch from its cluster.
real::Result<void> fill_join_placeholders(real::Config& config) {
  if (auto prepare_result = real::prepare_to_join(config); !prepare_result) {
    return std::unexpected{prepare_result.error()};
  }
  if (!config.is_set("cluster_id") && config.options.cluster.value == 0) {
    config.options.cluster = {1};
  }
  if (!config.is_set("node_id")) config.options.self = NodeId{INT32_MAX};
  config.founders = {NodeId{1}};
  return {};
}

Exit check_config(const std::string& path) {
  real::Config config;
  real::Secrets secrets;
  auto check_result = real::read_config_file(config, path);
  if (check_result) check_result = real::read_environment(config);
  if (check_result && config.join.is_set()) check_result = fill_join_placeholders(config);
  if (check_result) check_result = real::finalize_config(config);
  if (check_result) check_result = secrets.read(config);
  if (!check_result) return fail_with(check_result.error().text);
  const real::ExposedPorts exposed_ports{.clients = may_be_exposed(config.listen_clients),
                                         .peers = may_be_exposed(config.listen_peers),
                                         .metrics = may_be_exposed(config.listen_metrics)};
  if (const auto safe = real::check_exposure(exposed_ports, config, secrets.users); !safe) {
    return fail_with(safe.error().text);
  }
  // The data directory may belong to another user, so a failure to read it is no error here.
  const auto protection = real::ProtectionFile::check(config, secrets.users);
  if (!protection && protection.error().permanent) return fail_with(protection.error().text);
  for (const std::string& warning : real::exposure_warnings(exposed_ports, config, secrets.users)) {
    print_error("warning: " + warning);
  }
  const std::string contents = secrets.summary(config);
  return print_line(
      fmt::format("{} is valid{}{}", path, contents.empty() ? "" : ": it has ", contents));
}

}  // namespace

void add_config(CLI::App& root, Action& action) {
  auto& group = *root.add_subcommand("config", "Check the configuration of a node");
  group.require_subcommand(1);
  auto& command =
      *group.add_subcommand("check", "Check a configuration file, its users and its certificates");
  const auto path = std::make_shared<std::string>();
  command.add_option("FILE", *path, "The configuration, a YAML file")->required();
  command.footer(
      "Like serve, the check applies the SNOWFLK_ variables. It opens no port and resolves no host "
      "name: it assumes that other machines can reach any name but localhost.");
  set_action(command, action, path, check_config);
}

}  // namespace snowflk::host::cli
