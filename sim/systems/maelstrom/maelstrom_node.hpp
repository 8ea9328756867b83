// A node that runs a Maelstrom program. It watches the program's traffic, which is all that the
// simulator knows about its protocol. It also carries the messages that no fault can reach: those
// to and from services, and with -w those that name a client.
#pragma once

#include "sim/systems/maelstrom/maelstrom_system.hpp"
#include "sim/systems/maelstrom/services.hpp"
#include "sim/systems/user_store/store_node.hpp"

namespace snowflk::sim {

class MaelstromNode final : public StoreNode {
 public:
  using StoreNode::captured_output;
  MaelstromNode(const WorldOptions& world, NodeId id);

  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<MaelstromNode>(*this);
  }
  void fork(u64 number) override;
  void lose_power(Unsynced unsynced) override { pending_crash_ = unsynced; }
  void crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) override;
  // Its timers include those of idle threads, such as the JVM's, so they say nothing.
  [[nodiscard]] Duration longest_timer() const override { return {}; }
  void before_step(World& world) override;
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  void after_step(World& world, const node::Effects& effects) override;
  [[nodiscard]] StepNotes notes(const StepRecord& record) const override;
  [[nodiscard]] std::vector<std::string> describe_actions(const StepRecord& record,
                                                          bool include_all) const override;

  /// When the node last sent to several peers at once, as a leader or a candidate does.
  [[nodiscard]] VirtualTime last_broadcast() const { return last_broadcast_; }
  /// Whether the program has answered the messages that set it up.
  [[nodiscard]] bool is_ready() const;
  /// What it has sent to nodes, and exchanged with services.
  [[nodiscard]] u64 server_messages() const { return server_messages_; }
  /// The first node keeps them for all, so that they are copied with the world.
  static maelstrom::Services& services_of(World& world);

 protected:
  void start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) override;
  void on_deadline(const InMemoryStep& step) override;
  Instant finish_step(const InMemoryStep& step) override;
  [[nodiscard]] std::map<std::string, std::string> other_stored_values() const override;
  [[nodiscard]] bool hides(const StoreAction& action) const override;

 private:
  struct Post {
    std::string destination;  // a service, or the id of a node
    std::string message;
    u64 number_in_step = 0;
  };
  struct ServiceCall {
    std::string service;
    maelstrom::Json request;
    maelstrom::ServiceAnswer answer;
  };

  void take_files();
  void check_send_rate(World& world, const node::Effects& effects);
  void send_post(World& world, const Post& post);
  [[nodiscard]] Prng choices_for(const Post& post, VirtualTime now) const;
  /// Returns the reply, if there is one.
  std::optional<std::string> call_service(const Post& post);

  bool has_plain_timing_;
  bool has_opaque_requests_;
  std::string files_;                      // as they were at its last start
  std::optional<Unsynced> pending_crash_;  // It has crashed, and `files_` is not yet updated.
  VirtualTime last_broadcast_;
  VirtualTime window_start_;
  i64 excess_sends_ = 0;  // messages sent minus messages received, since `window_start_`
  u64 server_messages_ = 0;
  bool is_healed_ = false;  // at its last step

  World* world_ = nullptr;              // valid during a step
  std::multimap<Instant, Post> posts_;  // A service executes a request when its reply is due.
  Instant last_service_reply_;
  u64 service_seed_;
  maelstrom::Services services_;
  std::vector<ServiceCall> service_calls_;  // of the last step
};

}  // namespace snowflk::sim
