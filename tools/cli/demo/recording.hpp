// What the demo knows of its cluster: the nodes' samples (step_sampler.hpp), what it did to them,
// and the calls of its clients. Any thread may use it.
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

/// What the demo did to a node, or what has become of its process.
enum class Deed : u8 { started, ended, paused, resumed, cut_off, joined, removed };

/// A node as it is now.
struct NodeView {
  NodeId id;
  u16 port = 0;  // for clients
  real::Access access{};
  std::string redis_cli{};  // the command that connects to it
  sim::story::Standing standing = sim::story::Standing::down;
  u32 term = 0;
  u32 leader = 0;
  u32 applied = 0;
  bool cut_off = false;
  bool has_voted = false;  // It has been seen as a voter.
  friend bool operator==(const NodeView&, const NodeView&) = default;

  [[nodiscard]] bool stands_still() const {
    return standing == sim::story::Standing::down || standing == sim::story::Standing::paused;
  }
};

class Recording {
 public:
  /// `for_file`: it keeps more than a live page shows.
  static real::Result<std::unique_ptr<Recording>> start(bool for_file);
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;
  ~Recording();

  /// The descriptor to which nodes send their samples. Child processes inherit it.
  [[nodiscard]] int socket_of_nodes() const { return theirs_.get(); }

  /// REQUIRES: `id` is at most kDemoNodesMax.
  void introduce(const real::LocalNode& node);
  /// `phrase`: "was killed". A node's samples count only while it is known to run, so a start or a
  /// resumption is noted before it happens.
  void note(NodeId id, Deed deed, const std::string& phrase);
  void note_damage(NodeId id, bitcask::FileId file, u64 entry, const std::string& phrase);
  /// Returns a number for end_call().
  u64 begin_call(u32 client, NodeId node, std::string text);
  void end_call(u64 call, sim::Outcome outcome, std::string text);
  /// The newest sentence stands above the live page.
  void announce(std::string sentence);
  [[nodiscard]] std::string banner() const;

  /// Those that were not removed.
  [[nodiscard]] std::vector<NodeView> nodes() const;
  /// Of the running nodes that lead, the one with the highest term.
  [[nodiscard]] std::optional<NodeView> leader() const;

  /// It ends now, so the page shows how far the election timers have run.
  std::string pack_live();
  /// `sentence`: what is wrong; empty: nothing.
  [[nodiscard]] std::string pack_for_file(std::string_view story, std::string_view repeat,
                                          std::string_view sentence) const;

 private:
  struct Known {
    NodeView view;
    NodeState state;
    u8 standing_before_pause = 0;
    bool has_changed = false;  // since the newest moment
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
  mutable std::mutex mutex_;  // of all below but the thread
  std::map<u32, Known> nodes_;
  Moments moments_;
  u64 microseconds_ = 0;  // of the newest moment
  u64 calls_ = 0;
  std::string banner_;
  u32 banner_node_ = 0;    // The banner tells a repair or an install of this node.
  std::jthread receiver_;  // the last member: it uses the others
};

}  // namespace snowflk::host::cli
