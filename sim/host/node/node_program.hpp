// A user's program whose processes serve simulated nodes (docs/test/NODE_PROTOCOL.md). A program
// that misbehaves makes these classes throw NodeFailure.
#pragma once

#include <functional>
#include <memory>
#include <set>

#include "sim/host/node/json_line.hpp"
#include "sim/host/node/line_process.hpp"
#include "sim/host/node/with_program.hpp"
#include "snowflk/protocol.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::host::program {

/// A process, and the numbers of the nodes that it serves.
struct NodeProcess {
  explicit NodeProcess(const std::string& command) : lines(command) {}
  LineProcess lines;
  std::set<u32> nodes;
  u64 steps = 0;
};

class NodeProgram {
 public:
  explicit NodeProgram(ProgramOptions options) : options_(std::move(options)) {}

  /// Returns the process for a starting node. Spawns it and reads its greeting if necessary.
  std::shared_ptr<NodeProcess> process();
  /// Nodes that start from now on get a new process.
  void renew() { shared_process_.reset(); }
  /// The next `count` nodes to start or restart each get their own process.
  void isolate_next_node_starts(u32 count) { isolated_node_starts_left_ = count; }
  /// Sends the input of `process`, and gives the answer to `on_reply`, which may throw
  /// NodeProtocolError.
  void exchange(LineProcess& process, const std::function<void(const Json&)>& on_reply) const;
  /// The message types declared in the greeting. REQUIRES: process() has returned.
  [[nodiscard]] const std::vector<std::string>& messages() const { return messages_; }
  /// The store declared in the greeting; null if the program is a Raft implementation.
  [[nodiscard]] const AnyStore* store() const { return store_ ? &*store_ : nullptr; }
  /// The faults that a Raft implementation declares it tolerates; null if it declares none.
  [[nodiscard]] const stores::Survives* survives() const {
    return fault_model_ ? &*fault_model_ : nullptr;
  }

 private:
  void parse_greeting(const Json& greeting);

  ProgramOptions options_;
  std::string greeting_;  // of the first process, in canonical form
  std::vector<std::string> messages_;
  std::optional<AnyStore> store_;
  std::optional<stores::Survives> fault_model_;
  std::shared_ptr<NodeProcess> shared_process_;
  u32 isolated_node_starts_left_ = 0;
};

/// The process-wide instance for the `--node` command.
std::optional<NodeProgram>& node_program_instance();

/// One node in a process, from its start to its crash.
class ProgramNode {
 public:
  explicit ProgramNode(NodeProgram& program);
  ~ProgramNode();
  ProgramNode(const ProgramNode&) = delete;
  ProgramNode& operator=(const ProgramNode&) = delete;

  /// Whether the process is unusable: it died while serving another node, or was inherited by
  /// fork().
  [[nodiscard]] bool is_lost() const { return !process_->lines.is_usable(); }
  /// Sends one input and passes the reply to `on_reply`. `members` are its JSON fields other than
  /// "step" and "node". REQUIRES: !is_lost().
  void send_request(std::string_view members, const std::function<void(const Json&)>& on_reply);
  /// The program's standard error during the last call.
  [[nodiscard]] const std::string& printed() const { return process_->lines.printed(); }

 private:
  const NodeProgram& program_;
  std::shared_ptr<NodeProcess> process_;
  u32 node_number_ = 1;
};

/// Parses the fault model ("survives") in the greeting, the first line that a --node program
/// prints.
///
/// Throws NodeProtocolError if `fault_model` is invalid.
stores::Survives parse_fault_model(const Json& fault_model);

std::unique_ptr<AnyServer> start_raft(protocol::Host& host, const protocol::Stored& stored);

/// Throws NodeProtocolError if `greeting` is invalid.
AnyStore parse_store_greeting(const Json& greeting);

}  // namespace snowflk::host::program
