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
#include "sim/story/actor.hpp"
#include "tools/cli/demo/moments.hpp"

namespace snowflk::host::cli {

/// A change in a node's process state, connectivity or membership.
enum class Deed : u8 { started, ended, paused, resumed, cut_off, joined, removed };

/// The current state of a node.
struct NodeView {
  NodeId id;
  u16 port = 0;  // client port
  real::Access access{};
  std::string redis_cli{};  // the shell command that connects to the node
  sim::story::Standing standing = sim::story::Standing::down;
  u32 term = 0;
  u32 leader = 0;
  u32 applied = 0;
  bool cut_off = false;
  bool has_voted = false;  // has been seen as a voting member
  friend bool operator==(const NodeView&, const NodeView&) = default;

  [[nodiscard]] bool stands_still() const {
    return standing == sim::story::Standing::down || standing == sim::story::Standing::paused;
  }
};

class Recording {
 public:
  /// With `for_file`, retains a longer history for an HTML report.
  static real::Result<std::unique_ptr<Recording>> start(bool for_file);
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;
  ~Recording();

  /// The descriptor to which nodes send their samples. Child processes inherit it.
  [[nodiscard]] int socket_of_nodes() const { return theirs_.get(); }

  /// Registers a node. REQUIRES: its id is at most kDemoNodesMax.
  void introduce(const real::LocalNode& node);
  /// Records a change, described by `phrase` (such as "was killed"). Samples from stopped or paused
  /// nodes are ignored, so call this before starting or resuming a node.
  void note(NodeId id, Deed deed, const std::string& phrase);
  void note_damage(NodeId id, bitcask::FileId file, u64 entry, const std::string& phrase);
  /// Records a client request, and returns its id for end_call().
  u64 begin_call(u32 client, NodeId node, std::string text);
  void end_call(u64 call, sim::Outcome outcome, std::string text);
  /// Sets the banner at the top of the web page.
  void announce(std::string sentence);
  [[nodiscard]] std::string banner() const;

  /// All nodes that have not been removed.
  [[nodiscard]] std::vector<NodeView> nodes() const;
  /// The running leader with the highest term, if any.
  [[nodiscard]] std::optional<NodeView> leader() const;

  /// Serializes the recent history up to the present, so that the page's election timers advance.
  std::string pack_live();
  /// Serializes the history for an HTML report. `sentence` describes the violation, if any.
  [[nodiscard]] std::string pack_for_file(std::string_view story, std::string_view repeat,
                                          std::string_view sentence) const;

 private:
  struct Known {
    NodeView view;
    NodeState state;
    u8 standing_before_pause = 0;
    bool has_changed = false;  // since the last recorded event
    void changed();
  };

  Recording(real::Fd ours, real::Fd theirs, std::size_t most);
  void receive();
  void take(const Sample& sample);
  void take_headline(const Sample& sample);
  void add(Instant at, Moment moment);
  void add_of_node(Instant at, Known& node, sim::page::Event event);
  [[nodiscard]] u64 microseconds_of(Instant at) const;

  real::Fd ours_;
  real::Fd theirs_;
  Instant begun_;
  mutable std::mutex mutex_;  // guards all members below except the thread
  std::map<u32, Known> nodes_;
  Moments moments_;
  u64 microseconds_ = 0;  // time of the last recorded event
  u64 calls_ = 0;
  std::string banner_;
  u32 banner_node_ = 0;    // the node whose repair or snapshot install the banner shows, or 0
  std::jthread receiver_;  // declared last, because the thread uses the other members
};

}  // namespace snowflk::host::cli
