// Dispatches the core's effects to the peer links, the clients and the disk.
//
// These only queue the work. Writes and sends start at the end of the event loop iteration.
#pragma once

#include <optional>

#include "core/io/boundary.hpp"
#include "real/disk/file_disk.hpp"
#include "real/peers/links.hpp"
#include "real/redis/clients.hpp"
#include "real/redis/server_view.hpp"
#include "real/server/event_log.hpp"

namespace snowflk::real {

struct EffectsDriver {
  Links& links;
  Clients& clients;
  FileDisk& disk;
  Instant deadline = kNever;
  std::optional<node::Halt> halt_effect = std::nullopt;
  EventCounts event_counts{};
  Term last_leader_term{};  // the latest term with a known leader

  void perform(const node::Send& send) { links.send(send); }
  void perform(const node::Reply& reply) { clients.reply(reply); }
  void perform(const bitcask::DiskOp& op) { disk.submit(op); }
  void perform(const bitcask::DiskRead& read) { disk.submit(read); }
  void perform(const node::Halt& halt) { halt_effect = halt; }
  void wake_at(Instant when) { deadline = when; }
  void record(std::span<const node::Event> events);
};
static_assert(node::Driver<EffectsDriver>);

}  // namespace snowflk::real
