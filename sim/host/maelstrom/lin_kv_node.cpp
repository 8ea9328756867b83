// A client's name tells which node receives its requests. Any node may reply; the simulator then
// carries the reply to that node, which alone is connected to the client.
#include "sim/host/maelstrom/lin_kv_node.hpp"

#include <charconv>

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/host/maelstrom/client_names.hpp"
#include "sim/host/maelstrom/node_process.hpp"
#include "sim/host/maelstrom/services.hpp"
#include "sim/host/node/with_program.hpp"
#include "sim/systems/maelstrom/maelstrom_system.hpp"

namespace snowflk::host::maelstrom {
namespace {

using program::expect_member;
using program::expect_string;
using program::NodeProtocolError;

constexpr std::string_view kInitClient = "c0";
constexpr std::string_view kWakeupTimer = "sleep";
constexpr std::size_t kTextBytesShown = 200;
constexpr u64 kImmediateRepliesMax = 10'000;
constexpr auto kMaelstromServices =
    std::to_array<std::string_view>({"lin-kv", "lin-tso", "lww-kv", "seq-kv"});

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

class LinKvNode final : public sim::MaelstromProgram {
 public:
  LinKvNode(stores::Host& host, const stores::Start& start)
      : id_(start.id), nodes_(start.nodes), is_restart_(start.restarted), disk_(start) {
    const auto files = start.stored.find(sim::kSavedFilesName);
    process_.start({.node = start.id,
                    .is_restart = start.restarted,
                    .now = sim::VirtualTime{host.now().count()},
                    .seed = host.random(UINT64_MAX),
                    .time_scale = Duration{start.time_scale.count()},
                    .files = files == start.stored.end() ? "" : files->second});
    Json node_ids = Json::array();
    for (u32 node = 1; node <= nodes_; ++node) node_ids.push_back(sim::node_name(NodeId{node}));
    if (has_n0()) std::rotate(node_ids.begin(), node_ids.end() - 1, node_ids.end());
    queue_input(kInitClient,
                {{"type", "init"}, {"msg_id", 1}, {"node_id", name()}, {"node_ids", node_ids}});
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
    if (!is_initialized_) return host.not_done(request.id, 0);
    const bool is_first_of_its_kind = std::ranges::none_of(
        operations_, [&](const auto& other) { return other.second.kind == request.operation; });
    operations_[request.id] = {.kind = request.operation};
    const auto [client, message_id] = clients_.assign(request.id);
    queue_input(fmt::format("c{}", client), request_body(request, message_id));
    try {
      run(host, true);
    } catch (sim::NodeFailure& failure) {
      if (is_first_of_its_kind && failure.violation.sentence.starts_with("exited")) {
        failure.violation.sentence +=
            fmt::format(" (if it does not know this request: {})", kOnlyLinKv);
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
    if (!is_initialized_) {
      text = fmt::format("{}{}\n", sim::kNoInitReply,
                         process_.output().empty() ? "; does it flush its output?" : "");
    }
    // Other text may only be a line that the node is still printing.
    if (is_initialized_ ? process_.output().ends_with('}') : !process_.output().empty()) {
      text += fmt::format("{}has printed no newline after `{}`\n", is_initialized_ ? "" : "it ",
                          sim::printable(process_.output(), kTextBytesShown));
    }
    if (!last_error_.empty()) text += fmt::format("its last error for a client: {}\n", last_error_);
    return is_lost() ? text : text + process_.describe_threads();
  }
  std::string stop(sim::Unsynced unsynced) override { return process_.stop(unsynced); }

 private:
  [[nodiscard]] std::string name() const { return sim::node_name(NodeId{id_}); }

  void queue_envelope(std::string_view message) {
    input_ += fmt::format("{{\"id\":{},{}\n", ++messages_received_, message.substr(1));
  }
  void queue_input(std::string_view source, const Json& body) {
    queue_envelope(envelope(source, name(), body));
  }

  template <class Action>
  void report_protocol_errors(const Action& action, const std::string& prefix = {}) {
    try {
      action();
    } catch (const NodeProtocolError& error) {
      throw sim::NodeFailure{sim::interface_violation(prefix + error.what()),
                             process_.error_output()};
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
                                 .is_initialized = is_initialized_,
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
        route(host, program::parse_json_object(line));
      }
    }
    output.erase(0, begin);
  }

  void route(stores::Host& host, const Json& message) {
    const std::string& destination = expect_string(expect_member(message, "dest"), "\"dest\"");
    const Json& body = expect_member(message, "body");
    if (!body.is_object()) program::throw_invalid_value(body, "\"body\"", "an object");
    const auto send_to = [&](u64 node) {
      const Json& source = expect_member(message, "src");
      host.send(static_cast<u32>(node), message_name_of(body), envelope(source, destination, body));
    };
    const u64 node = destination == "n0" ? nodes_ : number_in_name(destination, 'n');
    if (1 <= node && node <= nodes_ &&
        destination == sim::node_name(NodeId{static_cast<u32>(node)})) {
      return send_to(node);
    }
    if (const u64 client = number_in_name(destination, 'c');
        1 <= client % 10 && client % 10 <= nodes_) {
      return client % 10 == id_ ? answer_client(host, client, body) : send_to(client % 10);
    }
    if (destination == kInitClient) return finish_initialization(body);
    if (destination == "snowflk") return handle_assertion(host, body);
    if (destination != "disk") reject_destination(destination);
    if (const auto reply = disk_.handle(host, body)) queue_input("disk", *reply);
  }

  [[noreturn]] void reject_destination(const std::string& destination) const {
    if (std::ranges::count(kMaelstromServices, destination) != 0) {
      throw NodeProtocolError{fmt::format(
          "uses Maelstrom's {} service, which snowflk does not provide; the nodes must implement "
          "the store themselves",
          destination)};
    }
    const u32 first = has_n0() ? 0 : 1;
    program::throw_invalid_value(
        Json(destination), "\"dest\"",
        fmt::format("a node from n{} to n{}, a client or disk{}", first, first + nodes_ - 1,
                    destination == "n0" ? " (with --node-count, the names begin with n0)" : ""));
  }

  void finish_initialization(const Json& body) {
    if (expect_member(body, "type") != "init_ok") {
      program::throw_invalid_value(body, "its reply to init", "init_ok");
    }
    is_initialized_ = true;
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
    const ClientOutcome outcome = outcome_of_reply(state.kind, body);
    if (outcome.kind != ClientOutcome::Kind::result) {
      last_error_ =
          sim::printable(describe_message_body({}, sim::dump_exact_json(body)), kTextBytesShown);
    }
    if (outcome.kind == ClientOutcome::Kind::unknown) {
      if (body.contains("text")) {
        process_.error_output() += fmt::format("snowflk: it replies with {}\n", last_error_);
      }
      operations_.erase(operation);  // The client times out.
      return;
    }
    if (!std::exchange(state.is_answered, true)) clients_.release(client);
    if (outcome.kind == ClientOutcome::Kind::result) return host.reply(request, outcome.result);
    host.not_done(request, 0);
  }

  struct OperationState {
    stores::Operation kind = stores::Operation::read;
    bool is_answered = false;
  };

  u32 id_;
  u32 nodes_;
  bool is_restart_;
  bool is_initialized_ = false;
  u64 messages_received_ = 0;
  std::string input_;                         // the lines for the next step
  std::map<u64, OperationState> operations_;  // by request id
  std::string last_error_;                    // in a reply to a client
  ClientNames clients_;
  DiskService disk_;
  NodeProcess process_;
};

}  // namespace

std::unique_ptr<AnyStoreNode> start_lin_kv_node(stores::Host& host, const stores::Start& start) {
  return std::make_unique<LinKvNode>(host, start);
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
