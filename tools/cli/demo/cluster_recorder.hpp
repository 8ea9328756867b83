// Records the demo cluster for the web page: state samples from the nodes (step_sampler.hpp),
// injected faults, and client requests. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "real/client/local_cluster.hpp"
#include "sim/report/story/actor.hpp"
#include "tools/cli/demo/event_history.hpp"

namespace snowflk::host::cli {

/// A change in a node's process state, connectivity or membership.
enum class NodeTransition : u8 { started, ended, paused, resumed, cut_off, joined, removed };

/// The current state of a node.
struct NodeView {
  NodeId id;
  u16 port = 0;  // client port
  real::ClientAccess access{};
  std::string redis_cli{};  // the shell command that connects to the node
  sim::story::DisplayRole standing = sim::story::DisplayRole::down;
  u32 term = 0;
  u32 leader = 0;
  u32 applied = 0;
  bool cut_off = false;
  bool was_voter = false;  // has been seen as a voting member
  friend bool operator==(const NodeView&, const NodeView&) = default;

  [[nodiscard]] bool is_down_or_paused() const {
    return standing == sim::story::DisplayRole::down || standing == sim::story::DisplayRole::paused;
  }
};

class ClusterRecorder {
 public:
  /// With `for_report`, retains a longer history for an HTML report.
  static real::Result<std::unique_ptr<ClusterRecorder>> start(bool for_report);
  ClusterRecorder(const ClusterRecorder&) = delete;
  ClusterRecorder& operator=(const ClusterRecorder&) = delete;
  ~ClusterRecorder();

  /// The descriptor to which nodes send their samples. Child processes inherit it.
  [[nodiscard]] int sample_socket() const { return send_socket_.get(); }

  /// Registers a node. REQUIRES: its id is at most kDemoNodesMax.
  void register_node(const real::LocalNode& node);
  /// Records a change, described by `event_description` (such as "was killed"). Samples from
  /// stopped or paused nodes are ignored, so call this before starting or resuming a node.
  void record_transition(NodeId id, NodeTransition transition,
                         const std::string& event_description);
  void record_corruption(NodeId id, bitcask::FileId file, u64 entry,
                         const std::string& event_description);
  /// Records a client request, and returns its id for end_call().
  u64 begin_call(u32 client, NodeId node, std::string text);
  void end_call(u64 call, sim::Outcome outcome, std::string text);
  /// Sets the banner at the top of the web page.
  void set_banner(std::string message_text);
  [[nodiscard]] std::string banner() const;

  /// All nodes that have not been removed.
  [[nodiscard]] std::vector<NodeView> nodes() const;
  /// The running leader with the highest term, if any.
  [[nodiscard]] std::optional<NodeView> leader() const;

  /// Serializes the recent history up to the present, so that the page's election timers advance.
  std::string serialize_for_live_page();
  /// Serializes the history for an HTML report. `message_text` describes the violation, if any.
  [[nodiscard]] std::string serialize_for_report(std::string_view story, std::string_view repro,
                                                 std::string_view message_text) const;

 private:
  struct TrackedNode {
    NodeView view;
    NodeState state;
    u8 role_before_pause = 0;
    bool has_changed = false;  // since the last recorded event
    void mark_changed();
  };

  ClusterRecorder(real::Fd receive_end, real::Fd send_end, std::size_t capacity);
  void receive();
  void record_sample(const Sample& sample);
  void update_banner(const Sample& sample);
  void add(Instant at, DemoEvent demo_event);
  void add_node_event(Instant at, TrackedNode& node, sim::page::Event event);
  [[nodiscard]] u64 microseconds_of(Instant at) const;

  real::Fd receive_socket_;
  real::Fd send_socket_;
  Instant start_time_;
  mutable std::mutex mutex_;  // guards all members below except the thread
  std::map<u32, TrackedNode> nodes_;
  EventHistory events_;
  u64 last_event_us_ = 0;  // time of the last recorded event
  u64 call_count_ = 0;
  std::string banner_;
  u32 banner_node_ = 0;    // the node whose repair or snapshot install the banner shows, or 0
  std::jthread receiver_;  // declared last, because the thread uses the other members
};

}  // namespace snowflk::host::cli
