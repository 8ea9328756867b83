// Adapts a store in an external program (`--node`) to AnyStore.
//
// Encodes each AnyStoreNode callback as a JSON line, and turns the reply into stores::Host calls.
#include <functional>

#include <fmt/format.h>

#include "sim/base/options.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/host/node/node_program.hpp"

namespace snowflk::host::program {
namespace {

constexpr std::chrono::microseconds kTimeUnit{1};
constexpr std::array kOperationNames{"read", "write", "cas"};

stores::Result parse_store_result(const Json& value) {
  if (value.is_null()) return {};
  if (value.is_boolean()) return value.get<bool>();
  if (!value.is_string()) throw_invalid_value(value, "a result", "a string, null, true or false");
  return value.get<std::string>();
}

stores::Fields parse_display_fields(const Json& object) {
  if (!object.is_object() && !object.is_null()) {
    throw_invalid_value(object, "the fields", "an object");
  }
  stores::Fields fields;
  for (auto field = object.begin(); field != object.end(); ++field) {
    fields.emplace_back(
        field.key(), field->is_string() ? field->get<std::string>() : sim::dump_exact_json(*field));
  }
  return fields;
}

void execute_store_call(const Json& call, stores::Host& host) {
  const auto matches = std::bind_front(is_call, std::cref(call));
  const auto name = [&] {
    return expect_string(call[1], "the first argument of " + call[0].get<std::string>());
  };
  const auto request = [&] { return expect_number(call[1], "the id of a request"); };
  if (matches("send", "TO, NAME, BODY")) {
    return host.send(expect_node_id(call[1], "the receiver"),
                     expect_string(call[2], "the name of a message"),
                     sim::dump_exact_json(call[3]));
  }
  if (matches("set_timer", "NAME, AFTER")) {
    return host.set_timer(name(), expect_duration(call[2], "a time"));
  }
  if (matches("cancel_timer", "NAME")) return host.cancel_timer(name());
  if (matches("write", "NAME, VALUE")) {
    return static_cast<void>(host.write(name(), sim::dump_exact_json(call[2])));
  }
  if (matches("remove", "NAME")) return static_cast<void>(host.remove(name()));
  if (matches("reply", "ID, RESULT")) return host.reply(request(), parse_store_result(call[2]));
  if (matches("not_done", "ID, NODE")) {
    return host.not_done(request(), expect_node_id(call[2], "a node"));
  }
  if (matches("agree", "NAME, VALUE")) return host.agree(name(), sim::dump_exact_json(call[2]));
  if (matches("fail", "TEXT")) return host.fail(name());
  if (matches("reached", "NAME")) return host.reached(name());
  if (matches("show", "LABEL, FIELDS")) return host.show(name(), parse_display_fields(call[2]));
  if (matches("recovering", "BOOLEAN")) return host.recovering(expect_bool(call[1], "recovering"));
  throw_invalid_value(call[0], "the name of a call",
                      "send, set_timer, cancel_timer, write, remove, reply, not_done, agree, fail, "
                      "reached, show or recovering");
}

/// Tolerates invalid UTF-8, because the shrinker may truncate a string in mid-character.
std::string json_string(std::string_view text) {
  return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
}

class ProgramStoreNode final : public AnyStoreNode {
 public:
  ProgramStoreNode(stores::Host& host, const stores::Start& start)
      : node_(node_program_instance().value()) {
    std::string stored;
    for (const auto& [name, value] : start.stored) {
      stored += fmt::format("{}{}:{}", stored.empty() ? "" : ",", json_string(name), value);
    }
    send_request(host, "start",
                 fmt::format(R"("id":{},"nodes":{},"restarted":{},"stored":{{{}}})", start.id,
                             start.nodes, start.restarted, stored));
  }

  void on_message(stores::Host& host, u32 from, std::string_view name,
                  std::string_view bytes) override {
    send_request(host, "message",
                 fmt::format(R"("from":{},"name":"{}","body":{})", from, name, bytes));
  }
  void on_request(stores::Host& host, const stores::Request& request) override {
    std::string members = fmt::format(
        R"("request":{{"id":{},"operation":"{}","key":{})", request.id,
        kOperationNames.at(static_cast<std::size_t>(request.operation)), json_string(request.key));
    if (request.operation != stores::Operation::read) {
      members += R"(,"value":)" + json_string(request.value);
    }
    if (request.operation == stores::Operation::cas) {
      members += R"(,"expected":)" + json_string(request.expected);
    }
    send_request(host, "request", members + '}');
  }
  void on_timer(stores::Host& host, std::string_view name) override {
    send_request(host, "timer", R"("name":)" + json_string(name));
  }
  void on_written(stores::Host& host, u64 number) override {
    send_request(host, "written", fmt::format(R"("number":{})", number));
  }
  [[nodiscard]] std::string_view printed() const override { return node_.printed(); }
  [[nodiscard]] bool is_lost() const override { return node_.is_lost(); }

 private:
  void send_request(stores::Host& host, std::string_view type, std::string_view members) {
    node_.send_request(
        fmt::format(R"("type":"{}","now":{},"random":{},{})", type, host.now() / kTimeUnit,
                    host.random(u64{1} << 53), members),
        [&](const Json& answer) {
          reject_unknown_keys(answer, {"step", "do"});
          for (const Json& call : expect_list(expect_member(answer, "do"), "\"do\"")) {
            execute_store_call(call, host);
          }
        });
  }

  ProgramNode node_;
};

std::unique_ptr<AnyStoreNode> start_store_node(stores::Host& host, const stores::Start& start) {
  return std::make_unique<ProgramStoreNode>(host, start);
}

}  // namespace

AnyStore parse_store_greeting(const Json& greeting) {
  reject_unknown_keys(greeting,
                      {"protocol", "kind", "messages", "operations", "survives", "states"});
  AnyStore store{.start = start_store_node};
  const Json& operations = expect_member(greeting, "operations");
  std::set<std::string> names;
  for (const Json& name : expect_list(operations, "\"operations\"")) {
    names.insert(expect_string(name, "an operation"));
  }
  store.has_cas = names.erase("cas") != 0;
  if (names != std::set<std::string>{"read", "write"}) {
    throw_invalid_value(operations, "\"operations\"",
                        R"(["read", "write"] or ["read", "write", "cas"])");
  }
  if (const Json fault_model = greeting.value("survives", Json{}); !fault_model.is_null()) {
    store.survives = parse_fault_model(fault_model);
  }
  const Json states = greeting.value("states", Json{});
  for (const Json& name : expect_list(states, "\"states\"")) {
    store.states.push_back(expect_string(name, "the name of a state"));
  }
  return store;
}

}  // namespace snowflk::host::program
