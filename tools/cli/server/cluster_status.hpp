// Judges a cluster by the reports of its nodes, and prints it as a table or as JSON.
#pragma once

#include <string>
#include <vector>

#include "real/client/cluster_view.hpp"

namespace snowflk::host::cli {

using real::ClusterContact;
using real::ClusterView;

/// What is wrong, a sentence each. Empty: the cluster is healthy.
std::vector<std::string> problems_of(const ClusterView& view);
/// Whether two running members have no link to each other.
bool lacks_link(const ClusterView& view);

// `snowflk status` and `snowflk member list`. None ends with a newline.
std::string status_as_text(const ClusterView& view);
std::string status_as_json(const ClusterView& view);
std::string members_as_text(const ClusterView& view);
std::string members_as_json(const ClusterView& view);

}  // namespace snowflk::host::cli
