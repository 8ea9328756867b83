// Client connections: delivery, disconnects and resets.
#include <algorithm>

#include "sim/clients/clients.hpp"

namespace snowflk::sim {

bool Clients::accept_request(u64 slot) {
  Connection& connection = connection_of(parcels_[slot].connection);
  if (connection.dead) {
    release(slot);
    return false;
  }
  connection.at_node = true;
  return true;
}

void Clients::refuse(u64 slot, Schedule& schedule, EventId cause) {
  const u64 id = parcels_[slot].connection;
  release(slot);
  Connection& connection = connection_of(id);
  if (connection.dead) return;
  connection.dead = true;
  notify_connection_lost(id, schedule, cause);
}

std::optional<ClientDisconnected> Clients::leave(u64 connection_id) {
  Connection& connection = connection_of(connection_id);
  if (!connection.at_node || connection.dead) return std::nullopt;
  connection.dead = true;
  return ClientDisconnected{.client = connection.client, .connection = connection_id};
}

void Clients::answer(const node::Reply& reply, Schedule& schedule, EventId cause) {
  SNOWFLK_ASSERT(reply.client.value >= 1);
  SNOWFLK_ASSERT(reply.client.value <= connections_.size());
  Connection& connection = connection_of(reply.client.value);
  if (connection.dead) return;
  const u64 slot = parcels_.take();
  ClientMessage& client_message = parcels_[slot];
  client_message.connection = reply.client.value;
  client_message.request = reply.request.value;
  client_message.client = connection.client;
  client_message.bytes.assign(reply.reply.begin(), reply.reply.end());
  schedule.push(Pending{.at = next_arrival_at_client(connection, schedule.now()),
                        .cause = cause,
                        .argument = slot,
                        .node = connection.node.value,
                        .kind = EventKind::client_reply});
}

void Clients::disconnect(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  // The client's end closes at once. The node hears of it after all earlier requests.
  connection.at_client = false;
  schedule.push(Pending{.at = next_arrival_at_node(connection, schedule.now()),
                        .cause = cause,
                        .argument = connection_id,
                        .node = connection.node.value,
                        .kind = EventKind::client_gone});
}

void Clients::reset(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  if (connection.dead) return;
  notify_connection_lost(connection_id, schedule, cause);
  schedule.push(Pending{.at = next_arrival_at_node(connection, schedule.now()),
                        .cause = cause,
                        .argument = connection_id,
                        .node = connection.node.value,
                        .kind = EventKind::client_gone});
}

void Clients::crash(NodeId node, CrashKind kind, Schedule& schedule, EventId cause) {
  for (u64 id = 1; id <= connections_.size(); ++id) {
    Connection& connection = connection_of(id);
    if (connection.node != node) continue;
    if (!connection.at_node || connection.dead) continue;
    connection.dead = true;
    // A machine without power closes no connection: its clients time out.
    if (kind == CrashKind::process) notify_connection_lost(id, schedule, cause);
  }
}

void Clients::notify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  schedule.push(Pending{.at = next_arrival_at_client(connection, schedule.now()),
                        .cause = cause,
                        .argument = connection_id,
                        .node = connection.node.value,
                        .kind = EventKind::client_broken});
}

void Clients::renotify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause) {
  schedule.push(Pending{.at = schedule.now(),
                        .cause = cause,
                        .argument = connection_id,
                        .node = connection_of(connection_id).node.value,
                        .kind = EventKind::client_broken});
}

u64 Clients::random_connection(Prng& prng) const {
  std::vector<u64> open_connections;
  for (u64 id = 1; id <= connections_.size(); ++id) {
    const Connection& connection = connections_[id - 1];
    if (connection.at_client && connection.at_node && !connection.dead) {
      open_connections.push_back(id);
    }
  }
  return open_connections.empty() ? 0 : open_connections[prng.below(open_connections.size())];
}

VirtualTime Clients::next_arrival_at_node(Connection& connection, VirtualTime now) {
  Prng& delay = client_of(connection.client).delay;
  const VirtualTime when = now + network_.delay_min + geometric(delay, network_.delay_mean);
  connection.last_to_node = std::max(when, connection.last_to_node + Duration{1});
  return connection.last_to_node;
}

VirtualTime Clients::next_arrival_at_client(Connection& connection, VirtualTime now) {
  Prng& delay = client_of(connection.client).delay;
  const VirtualTime when = now + network_.delay_min + geometric(delay, network_.delay_mean);
  connection.last_to_client = std::max(when, connection.last_to_client + Duration{1});
  return connection.last_to_client;
}

}  // namespace snowflk::sim
