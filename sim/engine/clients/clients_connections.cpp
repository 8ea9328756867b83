// Client connections: delivery, disconnects and resets.
#include <algorithm>

#include "sim/engine/clients/clients.hpp"

namespace snowflk::sim {

bool Clients::accept_request(u64 slot) {
  Connection& connection = connection_of(client_messages_[slot].connection);
  if (connection.is_closed_at_node) {
    release(slot);
    return false;
  }
  connection.was_accepted_by_node = true;
  return true;
}

void Clients::refuse(u64 slot, Schedule& schedule, EventId cause) {
  const u64 id = client_messages_[slot].connection;
  release(slot);
  Connection& connection = connection_of(id);
  if (connection.is_closed_at_node) return;
  connection.is_closed_at_node = true;
  notify_connection_lost(id, schedule, cause);
}

std::optional<ClientDisconnected> Clients::on_client_gone(u64 connection_id) {
  Connection& connection = connection_of(connection_id);
  if (!connection.was_accepted_by_node || connection.is_closed_at_node) return std::nullopt;
  connection.is_closed_at_node = true;
  return ClientDisconnected{.client = connection.client, .connection = connection_id};
}

void Clients::answer(const node::Reply& reply, Schedule& schedule, EventId cause) {
  SNOWFLK_ASSERT(reply.client.value >= 1);
  SNOWFLK_ASSERT(reply.client.value <= connections_.size());
  Connection& connection = connection_of(reply.client.value);
  if (connection.is_closed_at_node) return;
  const u64 slot = client_messages_.take();
  ClientMessage& client_message = client_messages_[slot];
  client_message.connection = reply.client.value;
  client_message.request = reply.request.value;
  client_message.client = connection.client;
  client_message.bytes.assign(reply.reply.begin(), reply.reply.end());
  schedule.push(ScheduledEvent{.at = next_arrival_at_client(connection, schedule.now()),
                               .cause = cause,
                               .argument = slot,
                               .node = connection.node.value,
                               .kind = EventKind::client_reply});
}

void Clients::disconnect(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  // The client's end closes at once. The node hears of it after all earlier requests.
  connection.is_open_at_client = false;
  schedule.push(ScheduledEvent{.at = next_arrival_at_node(connection, schedule.now()),
                               .cause = cause,
                               .argument = connection_id,
                               .node = connection.node.value,
                               .kind = EventKind::disconnect_at_node});
}

void Clients::reset(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  if (connection.is_closed_at_node) return;
  notify_connection_lost(connection_id, schedule, cause);
  schedule.push(ScheduledEvent{.at = next_arrival_at_node(connection, schedule.now()),
                               .cause = cause,
                               .argument = connection_id,
                               .node = connection.node.value,
                               .kind = EventKind::disconnect_at_node});
}

void Clients::crash(NodeId node, CrashKind kind, Schedule& schedule, EventId cause) {
  for (u64 id = 1; id <= connections_.size(); ++id) {
    Connection& connection = connection_of(id);
    if (connection.node != node) continue;
    if (!connection.was_accepted_by_node || connection.is_closed_at_node) continue;
    connection.is_closed_at_node = true;
    // A machine without power closes no connection: its clients time out.
    if (kind == CrashKind::process) notify_connection_lost(id, schedule, cause);
  }
}

void Clients::notify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause) {
  Connection& connection = connection_of(connection_id);
  schedule.push(ScheduledEvent{.at = next_arrival_at_client(connection, schedule.now()),
                               .cause = cause,
                               .argument = connection_id,
                               .node = connection.node.value,
                               .kind = EventKind::disconnect_at_client});
}

void Clients::renotify_connection_lost(u64 connection_id, Schedule& schedule, EventId cause) {
  schedule.push(ScheduledEvent{.at = schedule.now(),
                               .cause = cause,
                               .argument = connection_id,
                               .node = connection_of(connection_id).node.value,
                               .kind = EventKind::disconnect_at_client});
}

u64 Clients::random_connection(Prng& prng) const {
  std::vector<u64> open_connections;
  for (u64 id = 1; id <= connections_.size(); ++id) {
    const Connection& connection = connections_[id - 1];
    if (connection.is_open_at_client && connection.was_accepted_by_node &&
        !connection.is_closed_at_node) {
      open_connections.push_back(id);
    }
  }
  return open_connections.empty() ? 0 : open_connections[prng.below(open_connections.size())];
}

VirtualTime Clients::next_arrival_at_node(Connection& connection, VirtualTime now) {
  Prng& delay = client_of(connection.client).delay;
  const VirtualTime when = now + network_.delay_min + geometric(delay, network_.delay_mean);
  connection.last_arrival_at_node = std::max(when, connection.last_arrival_at_node + Duration{1});
  return connection.last_arrival_at_node;
}

VirtualTime Clients::next_arrival_at_client(Connection& connection, VirtualTime now) {
  Prng& delay = client_of(connection.client).delay;
  const VirtualTime when = now + network_.delay_min + geometric(delay, network_.delay_mean);
  connection.last_arrival_at_client =
      std::max(when, connection.last_arrival_at_client + Duration{1});
  return connection.last_arrival_at_client;
}

}  // namespace snowflk::sim
