// A running cluster, as one of its nodes sees it (RAFT.STATUS).
//
// real/server/server_status.cpp writes the reports that are read here.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "real/client/resp_client.hpp"
#include "real/peers/report.hpp"

namespace snowflk::tools {

struct ClusterView {
  std::string type;  // what it replicates (core/typed/description.hpp)
  real::Report cluster;
  /// The members and the other connected nodes. One that has not answered has no `state`.
  std::vector<real::Report> nodes;

  /// Empty if the node that was asked does not know `id`.
  [[nodiscard]] const real::Report& of(NodeId id) const;
  /// Null: no node that has answered leads.
  [[nodiscard]] const real::Report* leader() const;
  /// The leader; or else the node with the latest configuration.
  [[nodiscard]] const real::Report& best_informed() const;
  [[nodiscard]] std::vector<NodeId> members() const;
  /// The nodes that are no members, and wait to be added.
  [[nodiscard]] std::vector<NodeId> newcomers() const;
  /// Where others reach `id`; nothing if that is not known.
  [[nodiscard]] std::optional<real::Member> addresses_of(NodeId id) const;
};

/// Asks one node at a time, and can turn to the other members that it has learned of.
class ClusterContact {
 public:
  /// `first`: a node's address for clients.
  explicit ClusterContact(real::Address first) : addresses_{std::move(first)} {}

  /// What the nodes say now. It waits a moment for those that are connected.
  real::Result<ClusterView> look();
  /// A number that no other newcomer gets from this node for a while.
  real::Result<NodeId> take_number();
  /// After a failure, the outcome is unknown.
  real::Result<wire::RespValue> call(std::span<const std::string> words);
  void turn_to_another();

 private:
  real::Result<ClusterView> ask(std::span<const std::string> words);
  void learn_addresses(const ClusterView& view);

  std::vector<real::Address> addresses_;
  std::size_t at_ = 0;
  std::optional<real::RespClient> client_;
  u64 cluster_ = 0;  // as the first answer has it
};

void sleep_for(Duration span);

}  // namespace snowflk::tools
