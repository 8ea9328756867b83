// The back end of the web page's key panel. It runs SET and GET through any node, and polls every
// node for the most recently used key. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "tools/cli/demo/monitor_client.hpp"

namespace snowflk::host::cli {

class KeyPanel {
 public:
  struct KeyReply {
    sim::Outcome outcome = sim::Outcome::pending;
    std::optional<std::string> text{};  // the value, "OK" or an error; nullopt if the key is absent
    Instant deadline = kNever;          // when the key expires
  };
  struct Values {
    std::optional<std::string> key;
    std::map<u32, KeyReply> by_node;  // the latest reply from each node polled
  };

  /// Both arguments must outlive this object.
  KeyPanel(ClusterRecorder& recorder, MonitorClient& monitor);
  KeyPanel(const KeyPanel&) = delete;
  KeyPanel& operator=(const KeyPanel&) = delete;
  ~KeyPanel();

  /// Sends SET, or GET if `value` is nullopt, and waits for the reply.
  KeyReply execute(const NodeView& node, const std::string& key,
                   const std::optional<std::string>& value);
  [[nodiscard]] Values values() const;

 private:
  void poll_key(const std::stop_token& stop, NodeId id);

  ClusterRecorder& recorder_;
  MonitorClient& monitor_;
  mutable std::mutex mutex_;  // guards all members below
  Values values_;
  u64 request_count_ = 0;
  // One poller per node. Declared last, so the threads are joined before their data is destroyed.
  std::map<u32, std::jthread> pollers_;
};

}  // namespace snowflk::host::cli
