// Collects the messages, replies and disk requests of one step.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/io/output.hpp"
#include "core/machine/error_codes.hpp"
#include "core/node/api/options.hpp"
#include "core/node/outbox/effects_writer.hpp"
#include "core/node/outbox/origin.hpp"
#include "core/node/outbox/peers.hpp"
#include "core/node/outbox/step_budget.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

class Outbox {
 public:
  explicit Outbox(const Options& options);

  /// Clears `effects` and resets the per-step budget.
  void begin_step(const Options& options, Effects& effects);
  /// Finalises `effects`, except for the deadline.
  void end_step(Effects& effects);

  /// Sends a datagram. `body` is forwarded to wire::encode().
  template <class... Body>
  void send_datagram(Effects& effects, NodeId to, const Body&... body) {
    SNOWFLK_ASSERT(to != sender_.self);
    writer_.send(effects, to, Channel::datagram, 0,
                 [&](std::vector<std::byte>& arena) { wire::encode(sender_, body..., arena); });
  }
  /// Sends `message` on the stream to `to`, or drops it if `to` is not connected.
  void send_on_stream(Effects& effects, NodeId to, const wire::Message& message);
  void answer(Effects& effects, const Origin& origin, Bytes reply);
  void answer_error(Effects& effects, const Origin& origin, machine::ErrorKind kind,
                    std::string_view text);

  [[nodiscard]] Peers& peers() { return peers_; }
  [[nodiscard]] StepBudget& budget() { return budget_; }
  [[nodiscard]] const bitcask::DiskRequests& disk() const { return disk_; }
  [[nodiscard]] bitcask::Output store_output() { return {disk_, store_events_}; }

 private:
  void send_in_epoch(Effects& effects, NodeId to, u64 epoch, const wire::Message& message);

  Peers peers_;
  bitcask::DiskRequests disk_;
  wire::Sender sender_;
  StepBudget budget_;
  // Scratch buffers, reused across steps.
  EffectsWriter writer_;
  std::vector<bitcask::Event> store_events_;
  std::vector<std::byte> error_;
  SNOWFLK_STATE(peers_, disk_, budget_, SNOWFLK_NOT_STATE(sender_, writer_, store_events_, error_));
};

}  // namespace snowflk::node
