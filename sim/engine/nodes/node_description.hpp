// The read-only view of a node for stories, HTML reports and scenario expectations. These methods
// do not affect a run, and overriding them is optional.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/base/cloned.hpp"
#include "sim/base/record.hpp"
#include "sim/base/text/command_text.hpp"

namespace snowflk::sim {

class Disk;
struct UserCall;
namespace story {
struct Actor;
}

/// The node's background tasks.
struct NodeActivity {
  bool snapshotting = false;
  bool merging = false;
  bool installing = false;
  bool repairing = false;
};

struct NodeStatus {
  NodeActivity activity{};
  bool is_full = false;
  bool is_removed = false;
  bool state_differs = false;
  std::string_view refusal{};  // why the node refuses to participate
  LogIndex snapshot{};
  LogIndex applied{};
  LogIndex durable{};
  u64 keys = 0;
};

/// A key with its value, both printable.
struct PrintableKey {
  std::string name;
  std::string value;   // never empty
  i64 expires_ms = 0;  // expiry, compared with log timestamps; 0: never
};

/// `text` as one word of a command, quoted if necessary.
inline std::string quote_if_needed(std::string_view text) {
  std::string word;
  append_value(word, text);
  return word;
}

/// Diagnostic output of a step, which is not part of `node::Effects`.
struct StepNotes {
  std::vector<std::string> printed{};
  std::string failure{};  // why the node can take no further step
  /// Set by a node that emits no events: whether the story should mention this step.
  std::optional<bool> is_notable{};
};

class NodeDescription : public Polymorphic {
 public:
  [[nodiscard]] virtual NodeActivity activity() const { return {}; }
  [[nodiscard]] virtual NodeStatus status() const { return {}; }
  /// Refines the role and the label of a running node.
  virtual void describe_role(story::Actor& /*actor*/) const {}
  /// Returns the node's keys and values, or an empty list if it has more than `max_keys` keys.
  [[nodiscard]] virtual std::vector<PrintableKey> keys(const Disk& /*disk*/,
                                                       u32 /*max_keys*/) const {
    return {};
  }
  /// Returns the value of `key`. The inner optional is empty if the key does not exist, the outer
  /// one if the value is unreadable.
  [[nodiscard]] virtual std::optional<std::optional<std::string>> value_of(
      const Disk& /*disk*/, std::string_view /*key*/) const {
    return std::nullopt;
  }
  /// The command in a log entry, as a client would type it. REQUIRES: the entry is in the log.
  [[nodiscard]] virtual std::string describe_command(const Disk& /*disk*/,
                                                     LogIndex /*index*/) const {
    return "command";
  }
  /// Appends the calls that the last step made into user code.
  virtual void append_calls(std::vector<UserCall>& /*calls*/) const {}
  /// Returns true if the node silently drops all messages from `peer`.
  [[nodiscard]] virtual bool ignores(NodeId /*peer*/) const { return false; }

  // `record` must describe the node's latest event.
  [[nodiscard]] virtual StepNotes notes(const StepRecord& /*record*/) const { return {}; }
  /// Describes the actions that emit no event: all of them, or only the important ones.
  [[nodiscard]] virtual std::vector<std::string> describe_actions(const StepRecord& /*record*/,
                                                                  bool /*all*/) const {
    return {};
  }

  // Returning nullopt from the following selects the default description.
  [[nodiscard]] virtual std::optional<std::string> describe_message(Bytes /*frame*/) const {
    return std::nullopt;
  }
  [[nodiscard]] virtual std::optional<std::string> describe_event(
      const raft::Event& /*event*/) const {
    return std::nullopt;
  }
  [[nodiscard]] virtual std::optional<std::string> describe_fault(
      const EventPayload& /*what*/) const {
    return std::nullopt;
  }
};

}  // namespace snowflk::sim
