#include "tools/cli/demo/live_page.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "real/os/clock.hpp"
#include "sim/host/base/html.hpp"
#include "tools/cli/demo/node_actions.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::size_t kPanelInputBytesMax = 1024;

HttpResponse bad_request(std::string_view message_text) {
  return {.status = 400, .body = fmt::format("{}\n", message_text)};
}

/// Stored values can be binary, so invalid UTF-8 is replaced.
HttpResponse json_response(const nlohmann::json& object) {
  return {.type = "application/json",
          .body = object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

nlohmann::json json_of(const KeyPanel::KeyReply& reply) {
  nlohmann::json json{{"outcome", name_of(reply.outcome)},
                      {"text", reply.text ? nlohmann::json(*reply.text) : nlohmann::json{}}};
  if (reply.deadline != kNever) {
    json["expires_in_ms"] = (reply.deadline - real::monotonic_now()).value / 1'000'000;
  }
  return json;
}

std::optional<std::string> query_parameter(const HttpRequest& request, const char* name) {
  const auto found = request.query.find(name);
  return found == request.query.end() ? std::nullopt : std::optional{found->second};
}

HttpResponse viewer_page_response() {
  // The viewer's Content Security Policy forbids all requests. Allow those to this server.
  constexpr std::string_view kDenyAllPolicy = "default-src 'none';";
  std::string page{viewer_page()};
  page.replace(page.find(kDenyAllPolicy), kDenyAllPolicy.size(),
               "default-src 'none'; connect-src 'self';");
  return {.type = "text/html; charset=utf-8", .body = std::move(page)};
}

}  // namespace

HttpResponse LivePage::answer(const HttpRequest& request) {
  const std::string& path = request.path;
  const bool is_action = path == "/do" || path == "/set" || path == "/get";
  if (!is_action && path != "/" && path != "/run" && path != "/state") {
    return {.status = 404, .body = "There is no such page.\n"};
  }
  const std::string_view method = is_action ? "POST" : "GET";
  if (request.method != method) return bad_request(fmt::format("{} needs {}.", path, method));
  if (path == "/") return viewer_page_response();
  if (path == "/run") {
    return {.type = "application/octet-stream", .body = recorder_.serialize_for_live_page()};
  }
  if (path == "/state") return state();
  return path == "/do" ? command(request) : handle_key_request(request);
}

HttpResponse LivePage::state() {
  const MonitorClient::Status client = monitor_.status();
  const KeyPanel::Values values = panel_.values();
  auto nodes = nlohmann::json::array();
  for (const NodeView& node : recorder_.nodes()) {
    nodes.push_back({{"id", node.id.value},
                     {"port", node.port},
                     {"redis_cli", node.redis_cli},
                     {"standing", name_of(node.standing)},
                     {"cut_off", node.cut_off}});
    const auto reply = values.by_node.find(node.id.value);
    if (reply != values.by_node.end()) nodes.back()["value"] = json_of(reply->second);
  }
  return json_response({{"banner", recorder_.banner()},
                        {"nodes", std::move(nodes)},
                        {"has_keys", monitor_.is_key_value_store()},
                        {"key", values.key ? nlohmann::json(*values.key) : nlohmann::json{}},
                        {"load", client.load},
                        {"silence_ms", client.outage.value / 1'000'000},
                        {"bucket_ms", MonitorClient::kBucketWidth.value / 1'000'000},
                        {"writes", client.buckets},
                        {"recovered", client.failover}});
}

std::optional<NodeView> LivePage::requested_node(const HttpRequest& request) const {
  const auto number = query_parameter(request, "node");
  for (const NodeView& node : recorder_.nodes()) {
    if (number == std::to_string(node.id.value)) return node;
  }
  return std::nullopt;
}

HttpResponse LivePage::command(const HttpRequest& request) {
  const std::string action = query_parameter(request, "action").value_or("");
  if (action == "add" || action == "load on" || action == "load off") {
    command_queue_.put(action);
    return {.body = "done\n"};
  }
  if (!NodeActions::is_node_action(action)) return bad_request("There is no such command.");
  const auto node = requested_node(request);
  if (!node) return bad_request("There is no such node.");
  command_queue_.put(fmt::format("{} {}", action, node->id.value));
  return {.body = "done\n"};
}

HttpResponse LivePage::handle_key_request(const HttpRequest& request) {
  if (!monitor_.is_key_value_store()) {
    return bad_request("This cluster is not a key-value store.");
  }
  const auto node = requested_node(request);
  const auto key = query_parameter(request, "key");
  const auto value = request.path == "/set" ? query_parameter(request, "value") : std::nullopt;
  if (!node) return bad_request("There is no such node.");
  if (!key) return bad_request("The key is missing.");
  if (request.path == "/set" && !value) return bad_request("The value is missing.");
  if (key->size() > kPanelInputBytesMax || value.value_or("").size() > kPanelInputBytesMax) {
    return bad_request(
        fmt::format("This page takes keys and values of at most {} bytes.", kPanelInputBytesMax));
  }
  return json_response(json_of(panel_.execute(*node, *key, value)));
}

}  // namespace snowflk::host::cli
