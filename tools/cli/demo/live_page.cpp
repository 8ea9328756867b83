#include "tools/cli/demo/live_page.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "real/os/clock.hpp"
#include "sim/host/base/viewer_page.hpp"
#include "tools/cli/demo/node_actions.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::size_t kBoxWordBytesMax = 1024;

HttpResponse bad_request(std::string_view sentence) {
  return {.status = 400, .body = fmt::format("{}\n", sentence)};
}

/// Stored values can be binary, so invalid UTF-8 is replaced.
HttpResponse json_response(const nlohmann::json& object) {
  return {.type = "application/json",
          .body = object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

nlohmann::json json_of(const KeyBox::Said& said) {
  nlohmann::json json{{"outcome", name_of(said.outcome)},
                      {"text", said.text ? nlohmann::json(*said.text) : nlohmann::json{}}};
  if (said.deadline != kNever) {
    json["expires_in_ms"] = (said.deadline - real::monotonic_now()).value / 1'000'000;
  }
  return json;
}

std::optional<std::string> parameter(const HttpRequest& request, const char* name) {
  const auto found = request.query.find(name);
  return found == request.query.end() ? std::nullopt : std::optional{found->second};
}

HttpResponse page_for_server() {
  // The viewer's Content Security Policy forbids all requests. Allow those to this server.
  constexpr std::string_view kNothing = "default-src 'none';";
  std::string page{viewer_page()};
  page.replace(page.find(kNothing), kNothing.size(), "default-src 'none'; connect-src 'self';");
  return {.type = "text/html; charset=utf-8", .body = std::move(page)};
}

}  // namespace

HttpResponse LivePage::answer(const HttpRequest& request) {
  const std::string& path = request.path;
  const bool acts = path == "/do" || path == "/set" || path == "/get";
  if (!acts && path != "/" && path != "/run" && path != "/state") {
    return {.status = 404, .body = "There is no such page.\n"};
  }
  const std::string_view method = acts ? "POST" : "GET";
  if (request.method != method) return bad_request(fmt::format("{} needs {}.", path, method));
  if (path == "/") return page_for_server();
  if (path == "/run") return {.type = "application/octet-stream", .body = recording_.pack_live()};
  if (path == "/state") return state();
  return path == "/do" ? command(request) : use_key(request);
}

HttpResponse LivePage::state() {
  const Witness::Status client = witness_.status();
  const KeyBox::Values values = box_.values();
  auto nodes = nlohmann::json::array();
  for (const NodeView& node : recording_.nodes()) {
    nodes.push_back({{"id", node.id.value},
                     {"port", node.port},
                     {"redis_cli", node.redis_cli},
                     {"standing", name_of(node.standing)},
                     {"cut_off", node.cut_off}});
    const auto said = values.by_node.find(node.id.value);
    if (said != values.by_node.end()) nodes.back()["value"] = json_of(said->second);
  }
  return json_response({{"banner", recording_.banner()},
                        {"nodes", std::move(nodes)},
                        {"has_keys", witness_.has_keys()},
                        {"key", values.key ? nlohmann::json(*values.key) : nlohmann::json{}},
                        {"load", client.load},
                        {"silence_ms", client.silence.value / 1'000'000},
                        {"bucket_ms", Witness::kBucket.value / 1'000'000},
                        {"writes", client.buckets},
                        {"recovered", client.recovered}});
}

std::optional<NodeView> LivePage::node_in(const HttpRequest& request) const {
  const auto number = parameter(request, "node");
  for (const NodeView& node : recording_.nodes()) {
    if (number == std::to_string(node.id.value)) return node;
  }
  return std::nullopt;
}

HttpResponse LivePage::command(const HttpRequest& request) {
  const std::string action = parameter(request, "action").value_or("");
  if (action == "add" || action == "load on" || action == "load off") {
    orders_.put(action);
    return {.body = "done\n"};
  }
  if (!NodeActions::knows(action)) return bad_request("There is no such command.");
  const auto node = node_in(request);
  if (!node) return bad_request("There is no such node.");
  orders_.put(fmt::format("{} {}", action, node->id.value));
  return {.body = "done\n"};
}

HttpResponse LivePage::use_key(const HttpRequest& request) {
  if (!witness_.has_keys()) return bad_request("This cluster replicates no key-value store.");
  const auto node = node_in(request);
  const auto key = parameter(request, "key");
  const auto value = request.path == "/set" ? parameter(request, "value") : std::nullopt;
  if (!node) return bad_request("There is no such node.");
  if (!key) return bad_request("The key is missing.");
  if (request.path == "/set" && !value) return bad_request("The value is missing.");
  if (key->size() > kBoxWordBytesMax || value.value_or("").size() > kBoxWordBytesMax) {
    return bad_request(
        fmt::format("This page takes keys and values of at most {} bytes.", kBoxWordBytesMax));
  }
  return json_response(json_of(box_.ask(*node, *key, value)));
}

}  // namespace snowflk::host::cli
