#include "sim/checkers/history/read/workload_events.hpp"

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/checkers/history/read/history_events.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim {
namespace {

using nlohmann::json;

const json& event_field(const json& event, const char* name) {
  static const json kAbsent;
  const auto found = event.find(name);
  return found == event.end() ? kAbsent : *found;
}

std::vector<std::string_view> views_of(const std::vector<std::string>& words) {
  return {words.begin(), words.end()};
}

/// The result in an `ok` event.
json event_result(const json& event) {
  const json& exported = event_field(event_field(event, "reply"), "status");
  if (!exported.is_string()) return event_field(event, "value");
  return parse_exact_json(exported.get<std::string>()).value_or(json{});
}

// Jepsen writes a kafka operation as a transaction of one step, such as [[:send key [offset msg]]].
// A consumer is assigned keys, and keeps its positions itself.

/// Null unless `value` has that form.
json kafka_step(const json& value) {
  return value.is_array() && value.size() == 1 && value[0].is_array() ? value[0] : json{};
}

void assign_keys(const json& event, json& positions) {
  json old = std::exchange(positions, json::object());
  if (event_field(event, "type") != "ok" || event.contains("seek-to-beginning?")) old = {};
  for (const json& key : event_field(event, "value")) {
    if (key.is_string()) positions[key.get<std::string>()] = old[key.get<std::string>()];
  }
}

json kafka_result(std::string_view function, json step) {
  if (function == "poll") return step[1];
  return step[2].is_array() ? step[2][0] : json{};
}

void advance_positions(const json& result, json& positions) {
  for (auto item = result.begin(); item != result.end(); ++item) {
    if (!item->empty()) positions[item.key()] = item->back()[0].get<i64>() + 1;
  }
}

}  // namespace

json json_of(const Edn& edn) {
  using enum Edn::Kind;
  if (edn.kind == nil) return {};
  if (edn.kind == boolean || edn.kind == number) {
    return parse_exact_json(edn.text).value_or(edn.text);
  }
  if (edn.kind != sequence && edn.kind != set && edn.kind != map) return edn.text;
  json result = edn.kind == map ? json::object() : json::array();
  for (auto item = edn.items.begin(); item != edn.items.end(); ++item) {
    json& place = edn.kind == map ? result[(item++)->text] : result.emplace_back();
    place = json_of(*item);
  }
  return result;
}

ParseStatus WorkloadEvents::add(const json& event, u64 ordinal, History& history) {
  if (!event.is_object()) return std::unexpected("expected a map with a process, a type and an f");
  const json& name = event_field(event, "process");
  if (name == "nemesis") return {};
  if (!name.is_number_unsigned() && !name.is_string()) {
    return std::unexpected("expected a whole number or a name as the process");
  }
  const json& type = event_field(event, "type");
  if (!type.is_string() || !parse_event_type(type.get<std::string>())) {
    return std::unexpected("expected invoke, ok, fail or info as the type");
  }
  const u64 number = name.is_string() ? kSyntheticProcessBase + processes_.size() : name.get<u64>();
  Process& process = processes_.try_emplace(name, number).first->second;
  const json& f = event_field(event, "f");
  if (workload_ == &maelstrom::kKafka && (f == "assign" || f == "subscribe" || f == "crash")) {
    if (type != "invoke") assign_keys(event, process.positions);
    return {};
  }
  const json& time = event_field(event, "time");
  const Instant at{maelstrom::is_integer(time) ? time.get<i64>() : static_cast<i64>(ordinal)};
  if (type != "invoke") return complete(event, process, at, history);
  // Elle's histories may leave out the only function.
  const bool is_implied = f.is_null() && workload_->functions.size() == 1;
  if (!is_implied && !f.is_string()) {
    return std::unexpected("expected the name of an operation as f");
  }
  return invoke(event,
                is_implied ? std::string{workload_->functions[0].name} : f.get<std::string>(),
                process, at, history);
}

ParseStatus WorkloadEvents::invoke(const json& event, const std::string& function, Process& process,
                                   Instant at, History& history) const {
  if (process.pending) {
    return std::unexpected(fmt::format(
        "expected process {} to complete its pending operation before it invokes another",
        process.number));
  }
  maelstrom::Request request{function, event_field(event, "value")};
  // An export of `sim run --history` has the words themselves.
  std::vector<std::string> exported{function};
  for (const json& word : event_field(event, "args")) {
    exported.push_back(word.is_string() ? word.get<std::string>() : word.dump());
  }
  if (exported.size() > 1) request = maelstrom::request_of(views_of(exported));
  json step = workload_ == &maelstrom::kKafka ? kafka_step(request.argument) : json{};
  const bool uses_positions = !step.is_null() && function == "poll";
  if (uses_positions) {
    request.argument = process.positions;
  } else if (!step.is_null()) {
    request.argument = {{"key", step[1]}, {"msg", step[2]}};
  }
  if (auto error = workload_->error_in(request); !error.empty() && !uses_positions) {
    return std::unexpected(std::move(error));
  }
  const json& node = event_field(event, "node");
  const bool is_final = event_field(event, "final?") == true || event.contains("poll-ms");
  const std::string mark =
      fmt::format("{}{}", maelstrom::kFinalRound, node.is_string() ? node.get<std::string>() : "");
  const auto words = exported.size() > 1 ? exported : words_of(request, is_final ? mark : "");
  process.pending = history.invoke(process.number, at, views_of(words));
  return {};
}

ParseStatus WorkloadEvents::complete(const json& event, Process& process, Instant at,
                                     History& history) const {
  if (!process.pending) {
    return std::unexpected(
        fmt::format("expected an invoke of process {} before this event", process.number));
  }
  const OperationId id = *std::exchange(process.pending, {});
  const maelstrom::Function& function = *workload_->find(maelstrom::Call{history, id}.function());
  if (const json& type = event["type"]; type != "ok") {
    for (json& position : process.positions) position = {};
    history.complete(id, at, type == "fail" ? Outcome::failed : Outcome::unknown, {});
    return {};
  }
  json result = event_result(event);
  if (function.result_field.empty() && !result.is_null()) {
    if (std::exchange(result, {}) != maelstrom::Call{history, id}.argument()) {
      return std::unexpected("expected the same value as in the invocation");
    }
  }
  const json step = workload_ == &maelstrom::kKafka ? kafka_step(result) : json{};
  if (!step.is_null()) result = kafka_result(function.name, step);
  // Maelstrom records the whole reply to an echo.
  if (workload_ == &maelstrom::kEcho && result.contains("type")) {
    result = result.value("echo", json{});
  }
  if (!function.result.accepts(result)) {
    return std::unexpected(fmt::format("expected the result of {} to be {}", function.name,
                                       function.result.description));
  }
  if (function.name == "poll") advance_positions(result, process.positions);
  history.complete(id, at, Outcome::ok, maelstrom::reply_of(result));
  return {};
}

}  // namespace snowflk::sim
