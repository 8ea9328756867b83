// Assesses cluster health from the nodes' status reports, and formats it as a table or as JSON.
#pragma once

#include <string>
#include <vector>

#include "real/client/cluster_view.hpp"

namespace snowflk::host::cli {

using real::AdminClient;
using real::ClusterView;

/// One message per problem. Empty if the cluster is healthy.
std::vector<std::string> cluster_problems(const ClusterView& view);
/// Whether any two running members are not connected to each other.
bool has_disconnected_members(const ClusterView& view);

// The output of `snowflk status` and `snowflk member list`, without a trailing newline.
std::string status_as_text(const ClusterView& view);
std::string status_as_json(const ClusterView& view);
std::string members_as_text(const ClusterView& view);
std::string members_as_json(const ClusterView& view);

}  // namespace snowflk::host::cli
