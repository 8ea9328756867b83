#include "sim/engine/clients/clients.hpp"

#include <algorithm>

#include "core/machine/reply.hpp"
#include "sim/base/system.hpp"
#include "sim/engine/clients/workload.hpp"

namespace snowflk::sim {
namespace {

// The history stores global virtual time in the `Instant` type.
Instant to_history_instant(VirtualTime at) { return Instant{at.value}; }

Outcome outcome_of(const machine::ReplyView& reply) {
  if (reply.head().kind != machine::ReplyKind::error) return Outcome::ok;
  switch (reply.head().error) {
    case machine::ErrorKind::command: return Outcome::ok;
    case machine::ErrorKind::refused: return Outcome::failed;
    case machine::ErrorKind::unknown: return Outcome::unknown;
  }
  return Outcome::unknown;
}

bool can_be_sent(const Workload& workload, const std::vector<std::string>& words) {
  std::vector<std::byte> command;
  return workload.encode(std::vector<std::string_view>(words.begin(), words.end()), command)
      .has_value();
}

}  // namespace

Clients::Clients(const WorldOptions& world)
    : seed_(world.seed),
      nodes_(world.nodes),
      options_(world.workload),
      network_(world.network),
      workload_(world.system->make_workload(world)),
      operations_left_(world.workload.operations) {
  if (!world.system->traits.has_client_latency) {
    network_.delay_min = network_.delay_mean = Duration{0};
  }
  for (u32 i = 0; i < options_.clients; ++i) add_client(seed_, options_.timeout, false);
}

u32 Clients::add_client(u64 seed, Duration timeout, bool scripted) {
  const u32 id = static_cast<u32>(clients_.size()) + 1;
  Client client;
  client.timeout = timeout;
  client.scripted = scripted;
  client.think = stream_of(seed, id, Stream::client_think);
  client.node_choice_prng = stream_of(seed, id, Stream::client_node);
  client.commands = stream_of(seed, id, Stream::client_command);
  client.values = stream_of(seed, id, Stream::client_value);
  client.delay = stream_of(seed, id, Stream::client_delay);
  clients_.push_back(client);
  return id;
}

OperationId Clients::record_real_request(u64 connection, u64 request, std::string_view text,
                                         VirtualTime at) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    words.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  const OperationId operation = history_.invoke(connection, Instant{at.value}, words);
  recorded_requests_[{connection, request}] = operation;
  return operation;
}

std::optional<Returned> Clients::record_real_reply(u64 connection, u64 request, Bytes reply,
                                                   VirtualTime at) {
  const auto recorded = recorded_requests_.find({connection, request});
  const auto decoded = machine::decode_reply(reply);
  if (recorded == recorded_requests_.end() || !decoded) return std::nullopt;
  const OperationId operation = recorded->second;
  recorded_requests_.erase(recorded);
  const Outcome outcome = outcome_of(*decoded);
  resp_.clear();
  if (outcome == Outcome::ok) machine::write_resp(reply, wire::Protocol::resp2, resp_);
  history_.complete(operation, Instant{at.value}, outcome, as_text(resp_));
  answered_operations_ += 1;
  return Returned{
      .client = static_cast<u32>(connection), .operation = operation, .outcome = outcome};
}

// ---- The workload ---------------------------------------------------------------------------

void Clients::begin(Schedule& schedule) {
  for (u32 id = 1; id <= clients_.size(); ++id) schedule_next_operation(id, schedule, {});
}

void Clients::schedule_next_operation(u32 client_id, Schedule& schedule, EventId cause) {
  Client& client = client_of(client_id);
  if (client.scripted) return;
  schedule.push(ScheduledEvent{.at = schedule.now() + geometric(client.think, options_.think_mean),
                               .cause = cause,
                               .argument = client_id,
                               .kind = EventKind::client_think});
}

void Clients::wake(u32 client_id, Schedule& schedule) {
  schedule.make_due_now([client_id](const ScheduledEvent& pending) {
    return pending.kind == EventKind::client_think && pending.argument == client_id;
  });
}

void Clients::wake_writers(Schedule& schedule) {
  if (options_.burst_ppm != 0) return;  // Such clients leave some leaders without a request.
  for (u32 id = options_.readers + 1; id <= options_.clients && operations_left_ > 0; ++id) {
    if (client_of(id).think.chance({1, 2})) wake(id, schedule);
  }
}

void Clients::begin_burst(Schedule& schedule) {
  for (u32 id = 1; id <= options_.clients && options_.burst_ppm != 0; ++id) {
    if (chance_ppm(client_of(id).think, options_.burst_ppm)) wake(id, schedule);
  }
}

void Clients::begin_final_reads(Duration time_budget, Schedule& schedule) {
  // If faults took every operation and an earlier round got no answer, new operations come first.
  constexpr u32 kLateOperationsMax = 32;
  if (final_reads_started_ && answered_operations_ == 0) {
    operations_left_ = std::min(options_.operations, kLateOperationsMax);
  }
  const std::size_t requests = workload_->final_reads() + operations_left_;
  const auto requests_per_client = static_cast<i64>(requests / std::max(1U, options_.clients)) + 1;
  options_.think_mean = std::min(options_.think_mean, time_budget / (requests_per_client * 8));
  final_reads_started_ = true;
  next_final_read_ = 0;
  issued_final_reads_.clear();
  for (u32 id = 1; id <= clients_.size(); ++id) schedule_next_operation(id, schedule, {});
}

void Clients::cap_think_time(Duration mean, Schedule& schedule) {
  if (options_.think_mean <= mean) return;
  options_.think_mean = mean;
  for (u32 id = 1; id <= clients_.size(); ++id) schedule_next_operation(id, schedule, {});
}

bool Clients::done() const {
  if (operations_left_ > 0 && options_.clients > 0) return false;
  if (has_final_read()) return false;
  return std::ranges::none_of(clients_,
                              [](const Client& client) { return !client.outstanding.empty(); });
}

/// Generates the next command of a client's pipeline. Returns false if the pipeline ends, because
/// reads and writes would mix, the connection broke, or no operations are left.
bool Clients::draw_pipelined_command(Client& client, u32 number, const AnyMachine* user_state) {
  client.pipeline_remaining -= 1;
  if (client.connection == 0 || operations_left_ == 0) return false;
  workload_->draw(number, client.commands, client.values, words_, user_state);
  if (workload_->is_read(words_[0]) != client.reads) return false;
  operations_left_ -= 1;
  return true;
}

/// Starts the next think time once the client has nothing left to send or wait for.
void Clients::schedule_next_if_idle(u32 client_id, Schedule& schedule, EventId cause) {
  const Client& client = client_of(client_id);
  if (client.pipeline_remaining == 0 && client.outstanding.empty()) {
    schedule_next_operation(client_id, schedule, cause);
  }
}

std::optional<Invoked> Clients::think(u64 client_id, const AnyMachine* user_state,
                                      Schedule& schedule, EventId event) {
  const u32 number = static_cast<u32>(client_id);
  Client& client = client_of(number);
  if (client.pipeline_remaining == 0 && !client.outstanding.empty()) return std::nullopt;
  bool is_final_read = false;
  if (client.pipeline_remaining > 0) {
    if (!draw_pipelined_command(client, number, user_state)) {
      client.pipeline_remaining = 0;
      // This event is not recorded in the trace, so it cannot be the cause of the next one.
      schedule_next_if_idle(number, schedule, {});
      return std::nullopt;
    }
  } else if (operations_left_ > 0) {
    operations_left_ -= 1;
    workload_->draw(number, client.commands, client.values, words_, user_state);
    if (uses_session(number)) {
      const bool wraps_in_session =
          !workload_->is_read(words_[0]) ||
          (words_[0] == "GET" && chance_ppm(client.values, options_.edge_ppm));
      if (wraps_in_session && can_be_sent(*workload_, words_)) {
        client.session.wrap(words_);
      }
    } else if (options_.pipeline > 1) {
      client.pipeline_remaining = static_cast<u32>(client.values.below(options_.pipeline));
      client.reads = workload_->is_read(words_[0]);
    }
    maybe_switch_node(client, number, schedule, event);
  } else if (has_final_read()) {
    is_final_read = true;
    next_final_read_ = workload_->draw_final_read(next_final_read_, words_, user_state);
    maybe_switch_node(client, number, schedule, event);
  } else {
    return std::nullopt;
  }
  word_views_.assign(words_.begin(), words_.end());
  const OperationId operation = send(number, word_views_, schedule, event);
  const Connection& connection = connection_of(client.connection);
  if (is_final_read && !connection.is_closed_at_node) {
    issued_final_reads_.push_back({.operation = operation, .node = connection.node});
  }
  if (client.pipeline_remaining > 0) {
    schedule.push(ScheduledEvent{.at = schedule.now(),
                                 .cause = event,
                                 .argument = client_id,
                                 .kind = EventKind::client_think});
  }
  schedule_next_if_idle(number, schedule, event);
  return Invoked{.client = number, .operation = operation};
}

// Clients occasionally switch nodes, so that every node receives requests.
void Clients::maybe_switch_node(Client& client, u32 number, Schedule& schedule, EventId cause) {
  const bool switches_node_at_random =
      client.node_choice_prng.chance({1, 20}) && !is_pinned_client(number);
  const bool must_switch_node =
      client.connection != 0 && is_avoided(connection_of(client.connection).node, number);
  if (client.connection != 0 && !switches_node_at_random && !must_switch_node) return;
  if (client.connection != 0) disconnect(client.connection, schedule, cause);
  client.connection = connect(number, choose_node(client, number));
}

void Clients::follow_redirect(NodeId redirect_node, u32 number, Schedule& schedule, EventId cause) {
  Client& client = client_of(number);
  if (client.scripted || is_pinned_client(number) || client.outstanding.size() > 1 ||
      client.connection == 0) {
    return;
  }
  disconnect(client.connection, schedule, cause);
  client.connection =
      connect(number, redirect_node.nobody() ? choose_node(client, number) : redirect_node);
}

// A pinned client always uses the same node, which exercises nodes that have just restarted and are
// still stale.
bool Clients::is_pinned_client(u32 client) const {
  return u64{client} * kMillion <= u64{options_.clients} * options_.pinned_client_ppm;
}

/// Sessions go to the highest client ids, because the lowest ones are pinned to a node.
bool Clients::uses_session(u32 client) const {
  return client <= options_.clients &&
         u64{options_.clients - client} * kMillion < u64{options_.clients} * options_.session_ppm;
}

NodeId Clients::choose_node(Client& client, u32 number) const {
  NodeId node{static_cast<u32>(1 + client.node_choice_prng.below(nodes_))};
  if (is_pinned_client(number)) node = NodeId{1 + (number - 1) % nodes_};
  while (is_avoided(node, number)) node = NodeId{1 + node.value % nodes_};
  return node;
}

OperationId Clients::send_scripted(NodeId node, std::span<const std::string_view> words,
                                   Duration timeout, Schedule& schedule, EventId cause,
                                   std::optional<OperationId> pipelined_after) {
  SNOWFLK_ASSERT(node.value >= 1);
  SNOWFLK_ASSERT(node.value <= nodes_);
  if (pipelined_after) {
    const auto previous_client =
        static_cast<u32>(history_.operation(*pipelined_after).process % kProcessIdStride);
    const u64 open = client_of(previous_client).connection;
    if (open != 0 && !connection_of(open).is_closed_at_node && node_of(open) == node) {
      return send(previous_client, words, schedule, cause);
    }
  }
  const u32 id = add_client(seed_, timeout, true);
  client_of(id).connection = connect(id, node);
  return send(id, words, schedule, cause);
}

u64 Clients::connect(u32 client, NodeId node) {
  Connection connection;
  connection.client = client;
  connection.node = node;
  connections_.push_back(connection);
  return connections_.size();
}

OperationId Clients::send(u32 client_id, std::span<const std::string_view> words,
                          Schedule& schedule, EventId event) {
  Client& client = client_of(client_id);
  u64 process = client_id;
  if (!client.outstanding.empty()) {
    process = history_.operation(client.outstanding.back().operation).process + kProcessIdStride;
  }
  const OperationId operation = history_.invoke(process, to_history_instant(schedule.now()), words);
  const u64 slot = client_messages_.take();
  ClientMessage& client_message = client_messages_[slot];
  client_message.bytes.clear();
  const auto encoded = workload_->encode(words, client_message.bytes);
  if (!encoded) {
    release(slot);
    const std::string answer = "-" + encoded.error() + "\r\n";
    history_.complete(operation, to_history_instant(schedule.now()), Outcome::ok, answer);
    return operation;
  }
  Connection& connection = connection_of(client.connection);
  if (!client.scripted) history_.set_payload_hash(operation, hash64(client_message.bytes, 0));
  connection.requests += 1;
  client_message.connection = client.connection;
  client_message.request = connection.requests;
  client_message.client = client_id;
  client_message.operation = operation;
  client.outstanding.push_back({client.connection, connection.requests, operation});
  schedule.push(ScheduledEvent{.at = next_arrival_at_node(connection, schedule.now()),
                               .cause = event,
                               .argument = slot,
                               .node = connection.node.value,
                               .kind = EventKind::client_request});
  schedule.push(ScheduledEvent{.at = schedule.now() + client.timeout,
                               .cause = event,
                               .argument = operation.value,
                               .kind = EventKind::client_timeout});
  return operation;
}

// ---- At a client ----------------------------------------------------------------------------

Returned Clients::finish(u32 client_id, OperationId operation, Outcome outcome,
                         std::string_view reply, Schedule& schedule, EventId event) {
  Client& client = client_of(client_id);
  const auto ended = std::erase_if(client.outstanding, [&](const PendingRequest& outstanding) {
    return outstanding.operation == operation;
  });
  SNOWFLK_ASSERT(ended == 1);
  history_.complete(operation, to_history_instant(schedule.now()), outcome, reply);
  if (outcome == Outcome::ok) answered_operations_ += 1;
  workload_->answered(client_id, history_, history_.operation(operation));
  client.session.ended(outcome, reply, client.values);
  if (chance_ppm(client.values, options_.edge_ppm / 8)) client.session.close();
  schedule_next_if_idle(client_id, schedule, event);
  return Returned{.client = client_id, .operation = operation, .outcome = outcome};
}

std::optional<Returned> Clients::on_reply_arrived(u64 slot, Schedule& schedule, EventId event) {
  const ClientMessage& client_message = client_messages_[slot];
  const Connection& connection = connection_of(client_message.connection);
  const std::vector<PendingRequest>& outstanding = client_of(connection.client).outstanding;
  const auto expected = std::ranges::find_if(outstanding, [&](const PendingRequest& one) {
    return one.connection == client_message.connection && one.request == client_message.request;
  });
  if (!connection.is_open_at_client || expected == outstanding.end()) {
    release(slot);
    return std::nullopt;
  }
  const OperationId operation = expected->operation;
  const auto reply = machine::decode_reply(client_message.bytes);
  SNOWFLK_ASSERT(reply.has_value());
  const Outcome outcome = outcome_of(*reply);
  resp_.clear();
  if (outcome == Outcome::ok) {
    const bool written = machine::write_resp(client_message.bytes, wire::Protocol::resp2, resp_);
    SNOWFLK_ASSERT(written);
  }
  const u32 number = connection.client;
  if (outcome == Outcome::ok && options_.chases_stale_reads && number > options_.readers &&
      std::exchange(last_writing_node_, connection.node) != connection.node) {
    for (u32 reader = 1; reader <= options_.readers; ++reader) wake(reader, schedule);
  }
  if (outcome == Outcome::ok && workload_->follows_redirects()) {
    last_replying_node_ = connection.node;
  }
  if (outcome == Outcome::failed && workload_->follows_redirects()) {
    follow_redirect(redirect_target(as_text(client_message.bytes)), number, schedule, event);
  }
  release(slot);
  return finish(number, operation, outcome, as_text(resp_), schedule, event);
}

std::optional<Returned> Clients::on_timeout(u64 operation, Schedule& schedule, EventId event) {
  const Operation& outstanding = history_.operations()[operation];
  if (outstanding.outcome != Outcome::pending) return std::nullopt;
  const u32 id = static_cast<u32>(outstanding.process % kProcessIdStride);
  Client& client = client_of(id);
  // Other commands of the same pipeline time out in their own events.
  if (client.connection != 0) disconnect(client.connection, schedule, event);
  client.connection = 0;
  const OperationId ended{static_cast<u32>(operation)};
  return finish(id, ended, Outcome::unknown, {}, schedule, event);
}

std::optional<Returned> Clients::on_connection_lost(u64 connection_id, Schedule& schedule,
                                                    EventId event) {
  Connection& connection = connection_of(connection_id);
  connection.is_open_at_client = false;
  Client& client = client_of(connection.client);
  if (client.connection == connection_id) client.connection = 0;
  const auto first =
      std::ranges::find(client.outstanding, connection_id, &PendingRequest::connection);
  if (first == client.outstanding.end()) return std::nullopt;
  const OperationId operation = first->operation;
  // Each pipelined command ends in its own event.
  if (client.outstanding.size() > 1) renotify_connection_lost(connection_id, schedule, event);
  // The node never accepted the connection, so it got none of the requests.
  const bool never_connected = !connection.was_accepted_by_node && connection.is_closed_at_node;
  const Outcome outcome = never_connected ? Outcome::failed : Outcome::unknown;
  return finish(connection.client, operation, outcome, {}, schedule, event);
}

void Clients::fork(u64 number) {
  for (Client& client : clients_) {
    for (Prng* random :
         {&client.think, &client.node_choice_prng, &client.commands, &client.delay}) {
      random->fork(number);
    }
  }
}

}  // namespace snowflk::sim
