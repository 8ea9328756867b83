#include "real/server/node_warnings.hpp"

#include "core/node/audit/comparison.hpp"
#include "real/os/log.hpp"
#include "real/peers/clock_warnings.hpp"
#include "real/server/membership_warning.hpp"

namespace snowflk::real {

void NodeWarnings::update(const node::Node& node, WallTime now) {
  log_refusing_reason(node);
  if (node.phase() != node::Phase::stopped) log_membership(node);
  log_divergence(node);
  log_unreadable_value(node);
  log_lease_loss(node);
  warn_if_log_time_ahead(node, now);
}

/// Logs why the node has stopped participating (e.g. corruption), whenever the reason changes.
void NodeWarnings::log_refusing_reason(const node::Node& node) {
  if (node.refusing_reason() == refusing_reason_) return;
  refusing_reason_ = node.refusing_reason();
  if (!refusing_reason_.empty()) {
    log(LogLevel::error, "does not take part in the cluster: {}", refusing_reason_);
  }
}

/// Logs the membership warning whenever it changes.
void NodeWarnings::log_membership(const node::Node& node) {
  std::string warning_text = membership_warning(node);
  if (warning_text == membership_) return;
  log(LogLevel::warn, "{}", warning_text.empty() ? "all members are participating" : warning_text);
  membership_ = std::move(warning_text);
}

/// Logs the state divergence warning whenever it changes.
void NodeWarnings::log_divergence(const node::Node& node) {
  std::string warning_text = divergence_warning(node);
  if (warning_text == divergence_) return;
  if (!warning_text.empty()) log(LogLevel::error, "{}", warning_text);
  if (warning_text.empty()) {
    log(LogLevel::warn, "state divergence resolved: all responding members agree");
  }
  divergence_ = std::move(warning_text);
}

/// Logs a value that a state comparison could not read. The node keeps serving, and may not be able
/// to repair the value for a long time.
void NodeWarnings::log_unreadable_value(const node::Node& node) {
  const auto& location = node.comparison().hash().last_unreadable_value();
  if (!location) return;
  if (unreadable_value_ && unreadable_value_->is_same_record(*location)) return;
  unreadable_value_ = location;
  log(LogLevel::error,
      "the value at byte {} of {} is corrupt or unreadable. This node keeps serving, but skips "
      "state comparisons that include the value until it is repaired: see SERVER.md",
      location->offset, bitcask::file_name(bitcask::data_file(location->segment)));
}

/// Logs that the leader has given up its lease for the rest of its term (docs/adr/0020).
void NodeWarnings::log_lease_loss(const node::Node& node) {
  const raft::Raft* const raft = node.raft();
  if (raft == nullptr || !raft->has_ended_lease() || !raft->transferee().nobody()) {
    lease_ = {};
  } else if (lease_.empty()) {
    lease_ =
        "the leader reads without a lease after a failed leadership transfer or a member "
        "replacement. To restore lease reads, run snowflk member transfer";
    log(LogLevel::warn, "{}", lease_);
  }
}

/// Warns once if the Raft log's timestamps are ahead of this node's clock.
void NodeWarnings::warn_if_log_time_ahead(const node::Node& node, WallTime now) {
  if (warned_log_time_ahead_) return;
  const std::string warning_text =
      log_time_warning(node.replica().records().expiries().time(), now);
  warned_log_time_ahead_ = !warning_text.empty();
  if (warned_log_time_ahead_) log(LogLevel::warn, "{}", warning_text);
}

}  // namespace snowflk::real
