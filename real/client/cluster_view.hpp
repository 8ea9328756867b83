// A running cluster, as one of its nodes sees it (RAFT.STATUS).
//
// real/server/server_status.cpp writes the reports that are read here.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "real/client/resp_client.hpp"
#include "real/peers/status_report.hpp"

namespace snowflk::real {

struct ClusterView {
  std::string type;  // describes the replicated type (core/typed/description.hpp)
  StatusReport cluster;
  /// The members and the other connected nodes. One that has not answered has no `state`.
  std::vector<StatusReport> nodes;

  /// The status report of node `id`. Empty if the queried node does not know `id`.
  [[nodiscard]] const StatusReport& of(NodeId id) const;
  /// Returns null if no responding node is the leader.
  [[nodiscard]] const StatusReport* leader() const;
  /// The leader's report or, without a leader, that of the node with the latest configuration.
  [[nodiscard]] const StatusReport& most_up_to_date() const;
  [[nodiscard]] std::vector<NodeId> members() const;
  /// The reports of the members, except that of `id`.
  [[nodiscard]] std::vector<StatusReport> members_except(NodeId id) const;
  /// The joining nodes: connected non-members that are waiting to be added.
  [[nodiscard]] std::vector<NodeId> joining_nodes() const;
  /// The advertised addresses of `id`, or nullopt if unknown.
  [[nodiscard]] std::optional<Member> addresses_of(NodeId id) const;
};

/// An admin connection to one node at a time. It can fail over to the other members it discovers.
class AdminClient {
 public:
  /// `first` is the client address of any node.
  explicit AdminClient(Address first, ClientAccess access = {})
      : addresses_{std::move(first)}, access_(std::move(access)) {}
  /// Sends a command to a node in this process. There is no failover in this mode.
  using InProcessCall =
      std::function<Result<wire::RespValue>(std::span<const std::string> command_args)>;
  explicit AdminClient(InProcessCall in_process_call)
      : addresses_(1), in_process_call_(std::move(in_process_call)) {}

  /// Fetches the cluster's status, waiting briefly for fresh reports from all connected nodes.
  Result<ClusterView> fetch_view();
  /// Reserves a node id, which the contacted node will not offer to other joining nodes for a
  /// while.
  Result<NodeId> assign_node_id();
  /// Sends a command. After a failure its outcome is unknown. Access denied is a permanent failure.
  Result<wire::RespValue> call(std::span<const std::string> command_args);
  Result<wire::RespValue> call(std::initializer_list<std::string> command_args) {
    return call(std::span{command_args.begin(), command_args.size()});
  }
  void try_next_node();

 private:
  Result<ClusterView> request_status(std::span<const std::string> command_args);
  /// Returns a failure prefixed with the current node's address.
  [[nodiscard]] std::unexpected<Failure> failure_with_node_address(const std::string& why,
                                                                   bool permanent = false) const {
    return fail(text_of(addresses_[current_]) + ": " + why, permanent);
  }
  void learn_addresses(const ClusterView& view);

  std::vector<Address> addresses_;
  ClientAccess access_;
  InProcessCall in_process_call_;  // may be null
  std::size_t current_ = 0;
  std::optional<RespClient> client_;
  u64 cluster_id_ = 0;  // cluster id from the first reply
};

/// The "name:value" lines of a reply to INFO.
inline StatusReport info_fields(const wire::RespValue& info) {
  return StatusReport{with_lf_endings(info.text)};
}

}  // namespace snowflk::real
