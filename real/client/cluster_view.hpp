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
#include "real/peers/report.hpp"

namespace snowflk::real {

struct ClusterView {
  std::string type;  // what it replicates (core/typed/description.hpp)
  Report cluster;
  /// The members and the other connected nodes. One that has not answered has no `state`.
  std::vector<Report> nodes;

  /// Empty if the node that was asked does not know `id`.
  [[nodiscard]] const Report& of(NodeId id) const;
  /// Null: no node that has answered leads.
  [[nodiscard]] const Report* leader() const;
  /// The leader; or else the node with the latest configuration.
  [[nodiscard]] const Report& best_informed() const;
  [[nodiscard]] std::vector<NodeId> members() const;
  /// The reports of the members, except that of `id`.
  [[nodiscard]] std::vector<Report> members_but(NodeId id) const;
  /// The nodes that are no members, and wait to be added.
  [[nodiscard]] std::vector<NodeId> newcomers() const;
  /// Where others reach `id`; nothing if that is not known.
  [[nodiscard]] std::optional<Member> addresses_of(NodeId id) const;
};

/// Asks one node at a time, and can turn to the other members that it has learned of.
class ClusterContact {
 public:
  /// `first`: a node's address for clients.
  explicit ClusterContact(Address first, Access access = {})
      : addresses_{std::move(first)}, access_(std::move(access)) {}
  /// Asks a node in this process, and never another one.
  using Direct = std::function<Result<wire::RespValue>(std::span<const std::string> words)>;
  explicit ClusterContact(Direct direct) : addresses_(1), direct_(std::move(direct)) {}

  /// What the nodes say now. It waits a moment for those that are connected.
  Result<ClusterView> look();
  /// A number that no other newcomer gets from this node for a while.
  Result<NodeId> take_number();
  /// After a failure, the outcome is unknown. It is lasting if the node denies the access.
  Result<wire::RespValue> call(std::span<const std::string> words);
  Result<wire::RespValue> call(std::initializer_list<std::string> words) {
    return call(std::span{words.begin(), words.size()});
  }
  void turn_to_another();

 private:
  Result<ClusterView> ask(std::span<const std::string> words);
  /// A failure that names the current node.
  [[nodiscard]] std::unexpected<Failure> fail_at_node(const std::string& why,
                                                      bool lasting = false) const {
    return fail(text_of(addresses_[at_]) + ": " + why, lasting);
  }
  void learn_addresses(const ClusterView& view);

  std::vector<Address> addresses_;
  Access access_;
  Direct direct_;  // may be null
  std::size_t at_ = 0;
  std::optional<RespClient> client_;
  u64 cluster_ = 0;  // as the first answer has it
};

/// The "name:value" lines of a reply to INFO.
inline Report info_fields(const wire::RespValue& info) {
  return Report{with_lf_endings(info.text)};
}

}  // namespace snowflk::real
