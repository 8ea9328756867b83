// Logs the conditions of a node that need an operator's attention, whenever they change.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/node/node.hpp"

namespace snowflk::real {

class NodeWarnings {
 public:
  void update(const node::Node& node, WallTime now);

  // The warnings last logged; empty if there is none.
  [[nodiscard]] const std::string& membership() const { return membership_; }
  [[nodiscard]] const std::string& divergence() const { return divergence_; }
  [[nodiscard]] std::string_view lease() const { return lease_; }

 private:
  void log_refusing_reason(const node::Node& node);
  void log_membership(const node::Node& node);
  void log_divergence(const node::Node& node);
  void log_unreadable_value(const node::Node& node);
  void log_lease_loss(const node::Node& node);
  void warn_if_log_time_ahead(const node::Node& node, WallTime now);

  std::string refusing_reason_;
  std::string membership_;
  std::string divergence_;
  std::optional<bitcask::RecordLocation> unreadable_value_;
  std::string_view lease_;
  bool warned_log_time_ahead_ = false;
};

}  // namespace snowflk::real
