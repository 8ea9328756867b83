#include "sim/host/maelstrom/lin_kv.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"

namespace snowflk::host::maelstrom {
namespace {

constexpr int kNotSupported = 10;
constexpr int kPreconditionFailed = 22;
/// The codes that promise that the request has no effect. All others leave its outcome open.
constexpr std::array kDefiniteErrors{1, 10, 11, 12, 14, 20, 21, 22, 30};

const char* request_type(stores::Operation operation) {
  return std::array{"read", "write", "cas"}.at(static_cast<std::size_t>(operation));
}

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

ClientOutcome outcome_of_error(stores::Operation operation, const Json& body) {
  using enum stores::Operation;
  // Go's omitempty drops the code 0.
  const Json code = body.value("code", Json(0));
  if (!code.is_number_integer()) program::throw_invalid_value(code, "an error code", "an integer");
  if (code == kNotSupported && operation != cas) {
    throw program::NodeProtocolError{fmt::format(
        "answers a {} with error 10, not-supported, but {}", request_type(operation), kOnlyLinKv)};
  }
  if (code == kKeyDoesNotExist && operation == read) return {};
  if ((code == kKeyDoesNotExist || code == kPreconditionFailed) && operation == cas) {
    return {.result = false};
  }
  const bool is_definite = std::ranges::any_of(kDefiniteErrors, [&](int c) { return code == c; });
  return {.kind = is_definite ? ClientOutcome::Kind::not_done : ClientOutcome::Kind::unknown};
}

}  // namespace

Json request_body(const stores::Request& request, u64 message_id) {
  Json body{{"type", request_type(request.operation)},
            {"msg_id", message_id},
            {"key", json_of_text(request.key)}};
  if (request.operation == stores::Operation::write) body["value"] = json_of_text(request.value);
  if (request.operation == stores::Operation::cas) {
    body["from"] = json_of_text(request.expected);
    body["to"] = json_of_text(request.value);
  }
  return body;
}

ClientOutcome outcome_of_reply(stores::Operation operation, const Json& body) {
  const Json& type = program::expect_member(body, "type");
  if (type == "error") return outcome_of_error(operation, body);
  if (type != std::string{request_type(operation)} + "_ok") {
    program::throw_invalid_value(type, fmt::format("its reply to a {}", request_type(operation)),
                                 fmt::format("{}_ok or error", request_type(operation)));
  }
  if (operation != stores::Operation::read) return {.result = true};
  if (!body.contains("value")) {
    throw program::NodeProtocolError{
        fmt::format("answers a read without a \"value\", but {}", kOnlyLinKv)};
  }
  if (body["value"].is_null()) return {};
  return {.result = text_of_json(body["value"])};
}

}  // namespace snowflk::host::maelstrom
