// A client that lives in the server's thread, and needs no socket.
#pragma once

#include "core/node/node.hpp"
#include "real/net/step_target.hpp"

namespace snowflk::real {

class Resident {
 public:
  /// Its requests have client numbers from here on. Connections have lower ones.
  static constexpr u64 kFirstClient = u64{1} << 62;

  /// After each step, also after its own. It must not step the node.
  virtual void after(const node::Node& node, const node::Effects& effects) = 0;
  /// At the end of each turn.
  virtual void settle(const node::Node& node, StepTarget& target, Instant now) = 0;
  /// When it needs settle() at the latest.
  [[nodiscard]] virtual Instant deadline() const = 0;
  /// Its requests wait until `end`, like those of new connections.
  virtual void hold_until(Instant end) = 0;

 protected:
  Resident() = default;
  Resident(const Resident&) = default;
  Resident& operator=(const Resident&) = default;
  ~Resident() = default;
};

}  // namespace snowflk::real
