#include "sim/host/maelstrom/client_messages.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/systems/maelstrom/test_options.hpp"
#include "sim/systems/user_store/store_observed_state.hpp"

namespace snowflk::host::maelstrom {
namespace {

constexpr int kNotSupported = 10;
constexpr int kPreconditionFailed = 22;
/// The codes that promise that the request has no effect. All others leave its outcome open.
constexpr std::array kDefiniteErrors{1, 10, 11, 12, 14, 20, 21, 22, 30};

const sim::maelstrom::WorkloadSpec& workload() { return *sim::maelstrom::current_test()->workload; }

Json json_of_text(const std::string& text) {
  const auto value = sim::parse_exact_json(text);
  const bool is_json =
      value && !value->is_string() && !value->is_null() && sim::dump_exact_json(*value) == text;
  return is_json ? *value : Json(text);
}

/// The inverse of json_of_text(). The string "5" keeps its quotes, because it differs from 5.
std::string text_of_json(const Json& value) {
  const bool is_plain_text = value.is_string() && json_of_text(value.get<std::string>()) == value;
  return is_plain_text ? value.get<std::string>() : sim::dump_exact_json(value);
}

ClientOutcome outcome_of_error(const stores::Request& request, const Json& body) {
  using enum stores::Operation;
  // Go's omitempty drops the code 0.
  const Json code = body.value("code", Json(0));
  if (!code.is_number_integer()) program::throw_invalid_value(code, "an error code", "an integer");
  if (code == kNotSupported && request.operation != cas) {
    throw UnsupportedRequest{
        fmt::format("answers a {} with error 10, not-supported", request_type(request))};
  }
  if (sim::is_opaque(request)) {
    if (!workload().has_definite_errors) return {.kind = ClientOutcome::Kind::unknown};
  } else if (code == kKeyDoesNotExist && request.operation == read) {
    return {};
  } else if ((code == kKeyDoesNotExist || code == kPreconditionFailed) &&
             request.operation == cas) {
    return {.result = false};
  }
  const bool is_definite = std::ranges::any_of(kDefiniteErrors, [&](int c) { return code == c; });
  return {.kind = is_definite ? ClientOutcome::Kind::not_done : ClientOutcome::Kind::unknown};
}

void add_opaque_argument(const stores::Request& request, Json& body) {
  const sim::maelstrom::Function& function = *workload().find(request_type(request));
  if (request.value == function.name) return;
  Json argument = sim::parse_exact_json(request.value.substr(function.name.size())).value();
  if (function.argument_field.empty()) return body.update(argument);
  body[std::string{function.argument_field}] = std::move(argument);
}

std::string opaque_result(const stores::Request& request, const Json& body) {
  const sim::maelstrom::Function& function = *workload().find(request_type(request));
  if (function.result_field.empty()) return "OK";
  const Json& result = program::expect_member(body, function.result_field);
  if (function.result.accepts(result)) return sim::dump_exact_json(result);
  program::throw_invalid_value(
      result, fmt::format(R"("{}" of {}_ok)", function.result_field, function.name),
      function.result.description);
}

}  // namespace

std::string request_type(const stores::Request& request) {
  if (sim::is_opaque(request)) return request.value.substr(0, request.value.find(' '));
  return std::array{"read", "write", "cas"}.at(static_cast<std::size_t>(request.operation));
}

Json request_body(const stores::Request& request, u64 message_id) {
  Json body{{"type", request_type(request)}, {"msg_id", message_id}};
  if (sim::is_opaque(request)) {
    add_opaque_argument(request, body);
    return body;
  }
  body["key"] = json_of_text(request.key);
  if (request.operation == stores::Operation::write) body["value"] = json_of_text(request.value);
  if (request.operation == stores::Operation::cas) {
    body["from"] = json_of_text(request.expected);
    body["to"] = json_of_text(request.value);
  }
  return body;
}

ClientOutcome outcome_of_reply(const stores::Request& request, const Json& body) {
  const Json& type = program::expect_member(body, "type");
  if (type == "error") return outcome_of_error(request, body);
  if (const std::string sent = request_type(request); type != sent + "_ok") {
    program::throw_invalid_value(type, "its reply to a " + sent, sent + "_ok or error");
  }
  if (sim::is_opaque(request)) return {.result = opaque_result(request, body)};
  if (request.operation != stores::Operation::read) return {.result = true};
  if (!body.contains("value")) throw UnsupportedRequest{"answers a read without a \"value\""};
  if (body["value"].is_null()) return {};
  return {.result = text_of_json(body["value"])};
}

}  // namespace snowflk::host::maelstrom
