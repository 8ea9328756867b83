// The demo's node commands (kill, pause, ...). Each is printed, recorded and shown on the web page.
//
// Leadership transfers and membership changes run `snowflk member` in a child process, one at a
// time, so that the demo stays responsive.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "real/client/local_cluster.hpp"
#include "tools/cli/demo/demo_printer.hpp"

namespace snowflk::host::cli {

class NodeActions {
 public:
  /// The references must outlive this object. `program` is the path of this executable.
  NodeActions(real::LocalCluster& cluster, ClusterRecorder& recorder, MonitorClient& monitor,
              DemoPrinter& printer, std::string program, const std::string& directory);
  NodeActions(const NodeActions&) = delete;
  NodeActions& operator=(const NodeActions&) = delete;
  ~NodeActions();

  /// Whether `word` names an action on a single node, such as "kill".
  static bool is_node_action(std::string_view word);
  /// Runs the action named `word` on `node`. REQUIRES: is_node_action(word).
  void perform(std::string_view word, real::LocalNode& node);
  void add_member();
  /// Reports each child process that has exited since the last call.
  void reap_children();

 private:
  using Handler = void (NodeActions::*)(real::LocalNode&);
  enum class RequiredState : u8 { any_state, running, down };
  struct Action {
    RequiredState required_state;
    Handler perform;
  };
  struct MemberCommand {
    std::string_view member_subcommand;  // the subcommand of `snowflk member`
    NodeId node;
    unsigned tries = 1;
    std::optional<real::Process> process{};
  };
  static const std::map<std::string_view, Action>& actions();

  void kill(real::LocalNode& node);
  void restart(real::LocalNode& node);
  void pause(real::LocalNode& node);
  void resume(real::LocalNode& node);
  void isolate(real::LocalNode& node);
  void join(real::LocalNode& node);
  void corrupt_log_byte(real::LocalNode& node);
  void transfer(real::LocalNode& node);
  void remove(real::LocalNode& node);

  [[nodiscard]] std::optional<NodeView> reachable_member() const;
  bool can_start_change();
  real::Result<real::LocalNode*> node_to_add();
  void start_change(MemberCommand change);
  void end(MemberCommand change, real::ProcessExit exit_status);
  void record_transition(real::LocalNode& node, NodeTransition transition,
                         const std::string& event_description);
  void report(std::string_view event, real::LocalNode& node, const std::string& event_description,
              const std::string& advice = {});
  void fail_with(const std::string& message_text);

  real::LocalCluster& cluster_;
  ClusterRecorder& recorder_;
  MonitorClient& monitor_;
  DemoPrinter& printer_;
  std::string program_;
  std::string change_output_path_;
  std::optional<MemberCommand> pending_change_;
  NodeId last_added_voter_;  // the most recently added voter
};

}  // namespace snowflk::host::cli
