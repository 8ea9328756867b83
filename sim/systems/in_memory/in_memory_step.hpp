// The context passed to an in-memory node's components. Valid for one step.
#pragma once

#include <string>
#include <vector>

#include "core/node/api/options.hpp"
#include "core/node/outbox/effects_writer.hpp"
#include "sim/systems/in_memory/stable_storage.hpp"

namespace snowflk::sim {

struct InMemoryStep {
  Instant now;
  const node::Options& options;
  StableStorage& storage;
  std::vector<std::string>& commands;  // the in-memory log's commands, by index - 1
  node::EffectsWriter& writer;
  node::Effects& effects;

  void emit(const node::NodeEvent& event) const { effects.events.emplace_back(event); }
  void emit(const raft::Event& event) const { effects.events.emplace_back(event); }
  /// Sends a frame to `to`. `encode(sender, out)` must append the frame's bytes to `out`.
  template <class Encode>
  void send(NodeId to, Encode encode) const {
    const wire::Sender sender{
        .cluster = options.cluster, .self = options.self, .minor = options.version};
    writer.send(effects, to, node::Channel::datagram, 0,
                [&](std::vector<std::byte>& out) { encode(sender, out); });
  }
};

}  // namespace snowflk::sim
