// What commands share that ask a running node.
#pragma once

#include <string>

#include "real/client/cluster_view.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {

/// Which node to ask, and how to be admitted there.
struct NodeOptions {
  std::string at = "127.0.0.1:6379";
  std::string user;
  std::string password_file;
  bool tls = false;
  real::TlsFiles files;
};
/// `about`: the help of --at.
void add_node_options(CLI::App& command, NodeOptions& options, const std::string& about);

/// Reads the files, and may ask for the password. Else prints what is wrong.
OrExit<real::ClusterContact> contact_for(const NodeOptions& options);
/// Prints `failure`, and returns its exit code.
Exit refuse_for(const real::Failure& failure);

}  // namespace snowflk::host::cli
