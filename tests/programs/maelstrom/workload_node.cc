// The least that passes each of Maelstrom's workloads, so that planted bugs have a control. Nodes
// either send each other their whole state, or keep it all in one key of a service.
//
// usage: workload_node WORKLOAD [BUG]   `floods`, `forwards` and `resends` are variants, not bugs.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <iostream>
#include <map>
#include <utility>

#include <nlohmann/json.hpp>

namespace {

using Json = nlohmann::json;
using Callback = std::function<void(const Json&)>;

std::string workload;
std::string bug;
std::string self;
std::vector<std::string> peers;
std::map<int, Callback> callbacks;

long microseconds_now() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds{1};
}

void send(const std::string& to, const Json& body) {
  std::cout << Json{{"src", self}, {"dest", to}, {"body", body}} << '\n' << std::flush;
}

void reply(const Json& request, Json body = Json::object()) {
  body.emplace("type", request["body"]["type"].get<std::string>() + "_ok");
  body["in_reply_to"] = request["body"]["msg_id"];
  send(request["src"], body);
}

void call(const std::string& service, Json body, Callback callback) {
  static int last_id = 0;
  body["msg_id"] = ++last_id;
  callbacks[last_id] = std::move(callback);
  send(service, body);
}

// ---- Without shared state -------------------------------------------------------------------

void echo(const Json& request) {
  std::string text = request["body"]["echo"];
  if (bug == "truncates") text.resize(std::min<std::size_t>(text.size(), 14));
  if (bug == "ignores_one" && text.ends_with("77")) return;
  if (bug == "panics" && text.ends_with("77")) std::cerr << "thread 'log' panicked at log.rs:7\n";
  reply(request, {{"echo", text}});
}

void generate(const Json& request) {
  static const long kStart = microseconds_now();
  static int count = 0;
  Json id{self, kStart, ++count};
  if (bug == "no_node") id = count;
  if (bug == "milliseconds") id = {self, microseconds_now() / 1000};
  if (bug == "no_start") id = {self, count};
  reply(request, {{"id", id}});
}

// ---- Gossip: the state maps names to values, and of two values the greater one wins ---------

Json state = Json::object();
std::map<std::string, Json> acknowledged;  // by peer

void gossip() {
  for (const std::string& peer : peers) {
    if (acknowledged[peer] == state || (bug == "skips_n0" && peer == "n0")) continue;
    send(peer, {{"type", "gossip"}, {"state", state}});
    if (bug == "no_retry") acknowledged[peer] = state;
  }
}

void merge(const Json& message) {
  const Json& other = message["body"]["state"];
  for (auto item = other.begin(); item != other.end(); ++item) {
    Json& own = state[item.key()];
    own = bug == "last_arrival" ? *item : std::max(own, *item);
  }
  if (bug == "replaces") state = other;
  if (bug == "trusts_one_way") acknowledged[message["src"]] = state;
  send(message["src"], {{"type", "has"}, {"state", state}});
}

/// Passes each new element on to all other neighbours, once.
void flood(const Json& request) {
  const Json& element = request["body"]["message"];
  if (request["body"].contains("msg_id")) reply(request);
  if (!state.emplace(element.dump(), element).second) return;
  for (const std::string& peer : peers) {
    if (peer != request["src"].get<std::string>()) {
      send(peer, {{"type", "broadcast"}, {"message", element}});
    }
  }
}

void serve_set(const Json& request) {
  const Json& body = request["body"];
  if (bug == "floods" && body["type"] == "broadcast") return flood(request);
  if (body["type"] != "read") {
    if (bug == "never_adds") return reply(request, {{"type", "error"}, {"code", 13}});
    const Json& element = body[workload == "g-set" ? "element" : "message"];
    state[element.dump()] = element;
    return reply(request);
  }
  Json elements = Json::array();
  for (const Json& element : state) elements.push_back(element);
  if (bug == "invents" && elements.size() == 2) elements.push_back(-1);
  reply(request, {{workload == "g-set" ? "value" : "messages", elements}});
}

void serve_counter(const Json& request) {
  static int last_delta = 0;
  if (request["body"]["type"] == "add") {
    last_delta = request["body"]["delta"];
    const std::string name = bug == "one_sum" ? self : self + (last_delta < 0 ? "-" : "+");
    const int sign = last_delta < 0 && bug != "one_sum" ? -1 : 1;
    if (bug != "no_decrements" || sign > 0) state[name] = state.value(name, 0) + sign * last_delta;
    return reply(request);
  }
  int sum = bug == "counts_twice" && acknowledged[peers[0]] != state ? last_delta : 0;
  for (auto item = state.begin(); item != state.end(); ++item) {
    sum += item.key().ends_with('-') ? -item->get<int>() : item->get<int>();
  }
  reply(request, {{"value", sum}});
}

void serve_registers(const Json& request) {
  static long version = 0;
  for (const Json& entry : state) version = std::max(version, entry[0].get<long>());
  version += 1;
  Json steps = request["body"]["txn"];
  for (Json& step : steps) {
    const std::string key = step[1].dump();
    if (step[0] == "r") {
      step[2] = state.contains(key) ? state[key][2] : Json{};
    } else if (bug != "first_write_wins" || !state.contains(key) || state[key][0] != version) {
      const long own_version = state.contains(key) ? state[key][0].get<long>() + 1 : 1;
      state[key] = {bug == "version_per_key" ? own_version : version, self, step[2]};
    }
  }
  if (bug == "aborts_late" && steps.size() == 4) {
    return reply(request, {{"type", "error"}, {"code", 30}});
  }
  reply(request, {{"txn", steps}});
}

// ---- One key of a service -------------------------------------------------------------------

/// `change` edits the value and returns the reply. It is repeated until the cas succeeds.
void transact(const Json& request, bool only_reads, const std::function<Json(Json&)>& change) {
  const bool is_stale = only_reads && bug == "stale_reads";
  const std::string service = workload == "g-counter" || bug == "stale_reads" ? "seq-kv" : "lin-kv";
  call(service, {{"type", "read"}, {"key", "all"}}, [=](const Json& read) {
    Json value = read.value("value", Json::object());
    const Json answer = change(value);
    if (is_stale || (only_reads && service == "lin-kv")) return reply(request, answer);
    value["stamp"] = {self, microseconds_now()};  // A cas that changes nothing could be stale.
    const Json update{{"type", bug == "no_cas" ? "write" : "cas"},
                      {"key", "all"},
                      {"from", read.value("value", Json{})},
                      {"to", value},
                      {"value", value},
                      {"create_if_not_exists", true}};
    call(service, update, [=](const Json& result) {
      if (result["type"] == "error") return transact(request, only_reads, change);
      const bool aborts = bug == "aborts_late" && answer["txn"].size() == 4;
      reply(request, aborts ? Json{{"type", "error"}, {"code", 30}} : answer);
    });
  });
}

void serve_shared_counter(const Json& request) {
  static int unread = 0;
  const int delta = request["body"].value("delta", 0);
  const bool is_read = request["body"]["type"] == "read";
  const int extra = bug == "counts_twice" && is_read ? std::exchange(unread, 0) : 0;
  unread += delta;
  // The final reads come after a pause.
  static long last_request = 0;
  const bool is_busy =
      microseconds_now() - std::exchange(last_request, microseconds_now()) < 500'000;
  transact(request, is_read, [=](Json& value) {
    value["sum"] = value.value("sum", 0) + delta;
    return is_read ? Json{{"value", value["sum"].get<int>() + (is_busy ? extra : 0)}}
                   : Json::object();
  });
}

Json execute_kafka(const Json& body, Json& value) {
  Json& commits = bug == "local_commits" ? state : value["commits"];
  Json result = Json::object();
  if (body["type"] == "send") {
    Json& log = value["logs"][body["key"].get<std::string>()];
    log.push_back(body["msg"]);
    return {{"offset", log.size() - 1}};
  }
  if (body["type"] == "list_committed_offsets") {
    for (const std::string key : body["keys"]) {
      if (commits.contains(key)) result[key] = commits[key];
    }
    return {{"offsets", result}};
  }
  for (auto item = body["offsets"].begin(); item != body["offsets"].end(); ++item) {
    const Json& log = value["logs"][item.key()];
    if (body["type"] == "commit_offsets") commits[item.key()] = *item;
    std::size_t offset = *item;
    if (bug == "polls_after" && offset != 0) offset += 1;
    for (; offset < log.size(); ++offset) result[item.key()].push_back({offset, log[offset]});
  }
  return body["type"] == "poll" ? Json{{"msgs", result}} : Json::object();
}

Json execute_appends(Json steps, Json& value) {
  for (Json& step : steps) {
    Json& list = value[step[1].dump()];
    if (step[0] == "r") step[2] = list;
    if (step[0] == "append") list.push_back(step[2]);
  }
  // No client but the final reader asks for a key that a newer one has replaced.
  if (bug == "drops_old_keys" && value.contains("1")) value.erase("0");
  return {{"txn", steps}};
}

void serve(const Json& request) {
  const Json& body = request["body"];
  if (workload == "echo") return echo(request);
  if (workload == "unique-ids") return generate(request);
  if (workload == "broadcast" || workload == "g-set") return serve_set(request);
  if (workload == "pn-counter") return serve_counter(request);
  if (workload == "txn-rw-register") return serve_registers(request);
  if (workload == "g-counter") return serve_shared_counter(request);
  if (workload == "kafka") {
    const bool only_reads = body["type"] == "poll" || body["type"] == "list_committed_offsets";
    return transact(request, only_reads, [=](Json& value) { return execute_kafka(body, value); });
  }
  const bool only_reads = std::ranges::all_of(body["txn"], [](auto& it) { return it[0] == "r"; });
  transact(request, only_reads, [=](Json& value) { return execute_appends(body["txn"], value); });
}

void receive(const Json& message) {
  const Json& body = message["body"];
  if (body.contains("in_reply_to")) return callbacks.extract(body["in_reply_to"]).mapped()(body);
  if (body["type"] == "gossip") return merge(message);
  if (body["type"] == "has") {
    acknowledged[message["src"]] = body["state"];
  } else if (body["type"] == "init") {
    self = body["node_id"];
    peers = body["node_ids"];
    std::erase(peers, self);
    reply(message);
  } else if (body["type"] == "topology") {
    if (bug == "floods") peers = body["topology"][self];
    reply(message);
  } else if (body["type"] == "write") {
    reply(message, {{"type", "error"}, {"code", 10}});
  } else if (bug == "forwards" && self != "n0") {
    std::cout << Json{{"src", message["src"]}, {"dest", "n0"}, {"body", body}} << '\n'
              << std::flush;
  } else {
    serve(message);
  }
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): an exception should end the node.
int main(int count, char** arguments) {
  constexpr long kGossipMicroseconds = 200'000;
  workload = count > 1 ? arguments[1] : "";
  bug = count > 2 ? arguments[2] : "";
  std::string input;
  std::array<char, 4096> buffer{};
  bool has_resent = false;
  for (long next_gossip = 0;;) {
    pollfd standard_input{.fd = 0, .events = POLLIN, .revents = 0};
    if (::poll(&standard_input, 1, kGossipMicroseconds / 1000) == 1) {
      const ssize_t size = ::read(0, buffer.data(), buffer.size());
      if (size <= 0) return 0;
      input.append(buffer.data(), static_cast<std::size_t>(size));
    }
    for (std::size_t end = 0; (end = input.find('\n')) != std::string::npos;
         input.erase(0, end + 1)) {
      receive(Json::parse(input.substr(0, end)));
    }
    if (microseconds_now() < next_gossip || state.empty()) continue;
    next_gossip = microseconds_now() + kGossipMicroseconds;
    for (int copy = 0; bug == "resends" && !has_resent && state.size() > 400 && copy < 22'000;
         ++copy) {
      send(peers[0], {{"type", "gossip"}, {"state", Json::object()}});
    }
    has_resent = state.size() > 400;
    if (bug != "no_gossip" && bug != "floods" && workload != "kafka") gossip();
  }
}
