// A client's name tells which node receives its requests. Any node may reply; the simulator then
// carries the reply to that node, which alone is connected to the client.
#include "sim/host/maelstrom/program_node.hpp"

#include <charconv>
#include <set>

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/host/maelstrom/client_names.hpp"
#include "sim/host/maelstrom/node_process.hpp"
#include "sim/host/maelstrom/own_services.hpp"
#include "sim/host/node/with_program.hpp"
#include "sim/systems/maelstrom/maelstrom_system.hpp"
#include "sim/systems/maelstrom/services.hpp"
#include "sim/systems/maelstrom/test_options.hpp"
#include "sim/systems/maelstrom/uncaught_error.hpp"
#include "sim/systems/user_store/store_observed_state.hpp"
#include "sim/workload/maelstrom/sets/topology.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::host::maelstrom {
namespace {

using program::expect_member;
using program::expect_string;
using program::NodeProtocolError;
using sim::maelstrom::current_test;

constexpr std::string_view kInitClient = "c0";
constexpr std::string_view kWakeupTimer = "sleep";
constexpr std::size_t kTextBytesShown = 200;
constexpr u64 kImmediateRepliesMax = 10'000;

/// Returns 12 for the name "n12" and the prefix 'n', and 0 if `name` has another form.
u64 number_in_name(std::string_view name, char prefix) {
  u64 number = 0;
  if (name.starts_with(prefix)) std::from_chars(&name[1], name.data() + name.size(), number);
  return name == prefix + std::to_string(number) ? number : 0;
}

/// The name by which stories and scenarios know a message.
std::string message_name_of(const Json& body) {
  const auto type = body.find("type");
  std::string name = type != body.end() && type->is_string() ? type->get<std::string>() : "";
  name.resize(std::min(name.size(), sim::kUserNameBytesMax));
  std::ranges::replace_if(name, [](char c) { return !sim::is_valid_message_name({&c, 1}); }, '_');
  return name.empty() ? "message" : sim::is_reserved_message_name(name) ? name + '_' : name;
}

/// Starts with "dest", so that on_message() can recognize a reply to a client without parsing.
std::string envelope(const Json& source, std::string_view destination, const Json& body) {
  return fmt::format(R"({{"dest":"{}","src":{},"body":{}}})", destination,
                     sim::dump_exact_json(source), sim::dump_exact_json(body));
}

bool has_n0() { return !sim::node_named_zero().nobody(); }

/// In the order of their numbers.
std::vector<std::string> names_of_nodes(u32 nodes) {
  std::vector<std::string> names;
  for (u32 at = 0; at < nodes; ++at) names.push_back(fmt::format("n{}", has_n0() ? at : at + 1));
  return names;
}

/// A wrong -w is a mistake in the command, and no verdict on the node.
void blame_workload(sim::Violation& violation) {
  violation.kind = sim::ViolationKind::mistake;
  violation.property = "workload";
  violation.details +=
      fmt::format("note: {}.\n", current_test() && current_test()->workload != nullptr
                                     ? "Check that -w names the workload of this node"
                                     : sim::kWorkloadHint);
}

class ProgramNode final : public sim::MaelstromProgram {
 public:
  ProgramNode(stores::Host& host, const stores::Start& start)
      : id_(start.id),
        name_(sim::node_name(NodeId{start.id})),
        nodes_(start.nodes),
        is_restart_(start.restarted),
        disk_(start) {
    process_.start({.node = start.id,
                    .is_restart = start.restarted,
                    .now = sim::VirtualTime{host.now().count()},
                    .seed = host.random(UINT64_MAX),
                    .time_scale = Duration{start.time_scale.count()},
                    .files = start.stored.at(sim::kSavedFilesName),
                    .has_plain_timing = !start.stored.at(sim::kPlainTimingName).empty()});
    queue_input(kInitClient, {{"type", "init"},
                              {"msg_id", 1},
                              {"node_id", name_},
                              {"node_ids", names_of_nodes(nodes_)}});
    run(host);
  }

  void on_message(stores::Host& host, u32 /*from*/, std::string_view /*name*/,
                  std::string_view bytes) override {
    process_.error_output().clear();
    if (!bytes.starts_with(R"({"dest":"c)")) {
      queue_envelope(bytes);
      return run(host, bytes.contains(R"(","src":"c)"));
    }
    const Json reply = sim::parse_exact_json(bytes).value();
    const u64 client = number_in_name(reply["dest"].get<std::string>(), 'c');
    report_protocol_errors([&] { answer_client(host, client, reply["body"]); },
                           fmt::format("relays a reply from {}, which ", reply["src"].dump()));
  }

  void on_request(stores::Host& host, const stores::Request& request) override {
    process_.error_output().clear();
    if (!is_ready()) return host.not_done(request.id, 0);
    const bool is_first_of_its_type = requested_types_.insert(request_type(request)).second;
    operations_[request.id] = {.request = request};
    const auto [client, message_id] = clients_.assign(request.id);
    queue_input(fmt::format("c{}", client), request_body(request, message_id));
    try {
      run(host, true);
    } catch (sim::NodeFailure& failure) {
      // Many libraries exit at a type without a handler.
      if (is_first_of_its_type && !current_test() && !is_restart_ && !knows_lin_kv_ &&
          failure.violation.sentence.starts_with("exited") &&
          !sim::has_sanitizer_finding(failure.printed)) {
        blame_workload(failure.violation);
      }
      throw;
    }
  }

  void on_timer(stores::Host& host, std::string_view /*timer*/) override {
    process_.error_output().clear();
    run(host);
  }

  void on_written(stores::Host& host, u64 /*number*/) override {
    process_.error_output().clear();
    const std::optional<Json> reply = disk_.on_written();
    if (!reply) return;
    queue_input("disk", *reply);
    run(host);
  }

  [[nodiscard]] std::string_view printed() const override { return process_.error_output(); }
  [[nodiscard]] bool is_lost() const override { return process_.is_lost(); }
  std::string describe_threads() override {
    std::string text;
    if (!is_ready()) {
      text = fmt::format("{}{}{}\n", sim::kNoSetUpReply, awaited_set_up_,
                         process_.output().empty() ? "; does it flush its output?" : "");
    }
    // Other text may only be a line that the node is still printing.
    if (is_ready() ? process_.output().ends_with('}') : !process_.output().empty()) {
      text += fmt::format("{}has printed no newline after `{}`\n", is_ready() ? "" : "it ",
                          sim::printable(process_.output(), kTextBytesShown));
    }
    if (!last_error_.empty()) text += fmt::format("its last error for a client: {}\n", last_error_);
    return is_lost() ? text : text + process_.describe_threads();
  }
  [[nodiscard]] bool is_ready() const override { return awaited_set_up_.empty(); }
  std::string stop(sim::Unsynced unsynced) override { return process_.stop(unsynced); }

 private:
  void queue_envelope(std::string_view message) {
    fmt::format_to(std::back_inserter(input_), "{{\"id\":{},{}\n", ++messages_received_,
                   message.substr(1));
  }
  void queue_input(std::string_view source, const Json& body) {
    queue_envelope(envelope(source, name_, body));
  }

  template <class Action>
  void report_protocol_errors(const Action& action, const std::string& prefix = {}) {
    try {
      action();
    } catch (const NodeProtocolError& error) {
      throw sim::NodeFailure{sim::interface_violation(prefix + error.what()),
                             process_.error_output()};
    } catch (const UnsupportedRequest& error) {
      sim::Violation violation = sim::interface_violation(prefix + error.text);
      blame_workload(violation);
      throw sim::NodeFailure{std::move(violation), process_.error_output()};
    }
  }

  /// Runs the program until it waits for something other than a disk read.
  void run(stores::Host& host, bool has_request = false) {
    i64 deadline = 0;
    u64 steps = 0;
    do {
      deadline = process_
                     .take_turn({.now = sim::VirtualTime{host.now().count()},
                                 .seed = host.random(UINT64_MAX),
                                 .bytes = std::exchange(input_, {}),
                                 .is_initialized = is_ready(),
                                 .is_client_request = has_request})
                     .value;
      if (process_.has_synced_a_file()) disk_.note_synced_file(host);
      report_protocol_errors([&] {
        route_output(host);
        if (++steps > kImmediateRepliesMax) throw NodeProtocolError{"reads its disk endlessly"};
      });
    } while (!input_.empty());
    if (deadline > sim::kEndOfTime.value / 2) return host.cancel_timer(kWakeupTimer);
    host.set_timer(kWakeupTimer, stores::Time{deadline} - host.now());
  }

  void route_output(stores::Host& host) {
    std::string& output = process_.output();
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = output.find('\n', begin)) != std::string::npos;
         begin = end + 1) {
      const std::string_view line = std::string_view{output}.substr(begin, end - begin);
      if (line.find_first_not_of(" \r") != std::string_view::npos) {
        route(host, line);
      }
    }
    output.erase(0, begin);
  }

  /// The id of the node with this name, or 0.
  [[nodiscard]] u32 node_named(std::string_view name) const {
    const NodeId node{name == "n0" ? nodes_ : static_cast<u32>(number_in_name(name, 'n'))};
    return !node.nobody() && node.value <= nodes_ && name == sim::node_name(node) ? node.value : 0;
  }
  /// The id of the node that this client uses, or 0.
  [[nodiscard]] u32 node_of_client(std::string_view name) const {
    const u64 node = number_in_name(name, 'c') % sim::request_id_stride(nodes_);
    return node <= nodes_ ? static_cast<u32>(node) : 0;
  }

  void route(stores::Host& host, std::string_view line) {
    const Json message = program::parse_json_object(line);
    const std::string& destination = expect_string(expect_member(message, "dest"), "\"dest\"");
    const Json& body = expect_member(message, "body");
    if (!body.is_object()) program::throw_invalid_value(body, "\"body\"", "an object");
    if (const u32 node = node_named(destination); node != 0) {
      // Maelstrom prints each message again, with an id and without spaces.
      const bool is_normal = message.size() == 3 && line.starts_with('{') && line.ends_with('}') &&
                             !line.contains(' ');
      const std::string& source = source_of(message);
      return send(host, node, source.starts_with('c'), body,
                  is_normal ? line : envelope(source, destination, body));
    }
    if (const u32 node = node_of_client(destination); node != 0) {
      if (node == id_) return answer_client(host, number_in_name(destination, 'c'), body);
      return send(host, node, true, body, envelope(source_of(message), destination, body));
    }
    if (std::ranges::count(sim::maelstrom::kServiceNames, destination) != 0) {
      return host.send(sim::kOutsideNetwork, destination, line);
    }
    if (destination == kInitClient) return continue_set_up(body);
    if (destination == "snowflk") return handle_assertion(host, body);
    if (destination != "disk") reject_name(destination, "\"dest\"");
    if (const auto reply = disk_.handle(host, body)) queue_input("disk", *reply);
  }

  /// Maelstrom never partitions a message that names a client, even between two nodes.
  void send(stores::Host& host, u32 node, bool names_client, const Json& body,
            std::string_view message) const {
    if (!names_client || !current_test() || node == id_) {
      return host.send(node, message_name_of(body), message);
    }
    host.send(sim::kOutsideNetwork, std::to_string(node), message);
  }

  /// It need not be the sender: nodes forward messages unchanged.
  [[nodiscard]] const std::string& source_of(const Json& message) const {
    const std::string& source = expect_string(expect_member(message, "src"), "\"src\"");
    const bool is_known = source == name_ || node_named(source) != 0 ||
                          node_of_client(source) != 0 || source == kInitClient;
    if (!is_known) reject_name(source, "\"src\"");
    return source;
  }

  [[noreturn]] void reject_name(const std::string& name, std::string_view field) const {
    const std::vector<std::string> nodes = names_of_nodes(nodes_);
    program::throw_invalid_value(
        Json(name), field,
        fmt::format("a node from {} to {}, a client or a service{}", nodes.front(), nodes.back(),
                    name == "n0" ? " (with --node-count, the names begin with n0)" : ""));
  }

  void continue_set_up(const Json& reply) {
    const Json& type = expect_member(reply, "type");
    if (is_ready() || (awaited_set_up_ != "init" && type == "init_ok")) return;  // a second reply
    if (const std::string expected = awaited_set_up_ + "_ok"; type != expected) {
      program::throw_invalid_value(reply, "its reply to " + awaited_set_up_, expected);
    }
    const auto& test = current_test();
    const bool needs_topology = test && test->workload == &sim::maelstrom::kBroadcast;
    awaited_set_up_ = awaited_set_up_ == "init" && needs_topology ? "topology" : "";
    if (is_ready()) return;
    queue_input(
        kInitClient,
        {{"type", "topology"},
         {"msg_id", 2},
         {"topology", sim::maelstrom::topology_of(test->topology, names_of_nodes(nodes_))}});
  }

  void answer_client(stores::Host& host, u64 client, const Json& body) {
    const Json& message_id = expect_member(body, "in_reply_to");
    const std::vector<u64>* const requests = clients_.requests_of(client);
    if (requests == nullptr && is_restart_) return;  // It may have connected before the restart.
    if (requests == nullptr) {
      throw NodeProtocolError{fmt::format("replies to c{}, which has sent no request", client)};
    }
    if (!message_id.is_number_unsigned() || message_id == 0 || message_id > requests->size()) {
      program::throw_invalid_value(message_id, fmt::format("\"in_reply_to\" for c{}", client),
                                   fmt::format("{}, the msg_id of its request", requests->size()));
    }
    const auto operation = operations_.find((*requests)[message_id.get<u64>() - 1]);
    if (operation == operations_.end()) return;
    auto& [request, state] = *operation;
    const ClientOutcome outcome = outcome_of_reply(state.request, body);
    if (outcome.kind != ClientOutcome::Kind::result) {
      last_error_ =
          sim::printable(describe_message_body({}, sim::dump_exact_json(body)), kTextBytesShown);
    }
    if (outcome.kind == ClientOutcome::Kind::unknown) {
      if (sim::is_opaque(state.request)) {
        host.reply(request, fmt::format("{}{}", sim::kUnknownOutcomePrefix, last_error_));
      } else if (body.contains("text")) {
        process_.error_output() += fmt::format("snowflk: it replies with {}\n", last_error_);
      }
      operations_.erase(operation);  // A client of lin-kv times out.
      return;
    }
    if (!std::exchange(state.is_answered, true)) clients_.release(client);
    if (outcome.kind != ClientOutcome::Kind::result) return host.not_done(request, 0);
    knows_lin_kv_ = knows_lin_kv_ || state.request.operation != stores::Operation::read ||
                    body["type"] == "error";
    host.reply(request, outcome.result);
  }

  struct OperationState {
    stores::Request request;
    bool is_answered = false;
  };

  u32 id_;
  std::string name_;
  u32 nodes_;
  bool is_restart_;
  std::string awaited_set_up_ = "init";  // the type of the message that it has yet to answer
  std::set<std::string> requested_types_;
  bool knows_lin_kv_ = false;  // It has answered a write or a cas, or has reported an absent key.
  u64 messages_received_ = 0;
  std::string input_;                         // the lines for the next step
  std::map<u64, OperationState> operations_;  // by request id
  std::string last_error_;                    // in a reply to a client
  ClientNames clients_{current_test() && current_test()->clients(nodes_) <= nodes_ ? 1U : 2U};
  DiskService disk_;
  NodeProcess process_;
};

}  // namespace

std::unique_ptr<AnyStoreNode> start_program_node(stores::Host& host, const stores::Start& start) {
  return std::make_unique<ProgramNode>(host, start);
}

std::string describe_message(std::string_view name, std::string_view bytes) {
  Json message = sim::parse_exact_json(bytes).value_or(Json{});
  if (!message.is_object()) return std::string{bytes};
  message["body"].erase("type");
  const bool is_from_client = message["src"].dump().starts_with("\"c");
  return (is_from_client ? fmt::format("for {}, ", message["src"].get<std::string>()) : "") +
         describe_message_body(name, sim::dump_exact_json(message["body"]));
}

}  // namespace snowflk::host::maelstrom
