#include "tools/cli/demo/key_panel.hpp"

#include <algorithm>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {
namespace {

constexpr Duration kPanelRequestTimeout = seconds(6);  // longer than the server's request timeout
constexpr Duration kValueReadTimeout = seconds(1);
/// Rate-limits polling, which under load would crowd out the other messages on the web page.
constexpr Duration kValueReadInterval = seconds(1);
constexpr Duration kValuePollInterval = milliseconds(50);
constexpr std::size_t kValueBytesShown = 1024;
constexpr u32 kPanelClientId = 2;

KeyPanel::KeyReply to_key_reply(const NodeReplyResult& answer) {
  KeyPanel::KeyReply reply{.outcome = outcome_of(answer)};
  if (!answer) {
    reply.text = answer.error().text;
  } else if (answer->kind != wire::RespValue::Kind::null) {
    reply.text = answer->text.substr(0, kValueBytesShown);
    if (answer->text.size() > kValueBytesShown) *reply.text += "...";
  }
  return reply;
}

KeyPanel::KeyReply read_value_from(const NodeView& node, const std::string& key) {
  auto connection = connect_to_node(node);
  if (!connection) return {.outcome = sim::Outcome::failed, .text = connection.error().text};
  KeyPanel::KeyReply reply = to_key_reply(connection->call({"GET", key}, kValueReadTimeout));
  if (reply.outcome != sim::Outcome::ok || !reply.text) return reply;
  constexpr i64 kDisplayedTtlMsMax = 1'000'000'000'000;
  const NodeReplyResult ttl = connection->call({"PTTL", key}, kValueReadTimeout);
  if (ttl && ttl->integer > 0) {
    reply.deadline =
        real::monotonic_now() + milliseconds(std::min(ttl->integer, kDisplayedTtlMsMax));
  }
  return reply;
}

}  // namespace

KeyPanel::KeyPanel(ClusterRecorder& recorder, MonitorClient& monitor)
    : recorder_(recorder), monitor_(monitor) {}

KeyPanel::~KeyPanel() {
  for (auto& [node, reader] : pollers_) reader.request_stop();
}

KeyPanel::KeyReply KeyPanel::execute(const NodeView& node, const std::string& key,
                                     const std::optional<std::string>& value) {
  auto connection = connect_to_node(node);
  if (!connection) return {.outcome = sim::Outcome::failed, .text = connection.error().text};
  std::vector<std::string_view> words{value ? "SET" : "GET", key};
  if (value) {
    words.emplace_back(*value);
    monitor_.expect_value(key, std::nullopt);
  }
  KeyReply reply = to_key_reply(
      recorded_call(recorder_, kPanelClientId, node.id, *connection, words, kPanelRequestTimeout));
  if (value && reply.outcome == sim::Outcome::ok) monitor_.expect_value(key, value);
  const std::lock_guard lock{mutex_};
  if (values_.key != key || value) values_ = {.key = key, .by_node = {}};
  request_count_ += 1;
  for (u32 id = 1; id <= kDemoNodesMax && !pollers_.contains(id); ++id) {
    pollers_[id] = std::jthread{[this, id](const std::stop_token& stop) { poll_key(stop, {id}); }};
  }
  return reply;
}

KeyPanel::Values KeyPanel::values() const {
  const std::lock_guard lock{mutex_};
  return values_;
}

/// Rereads the key from node `id` whenever the reply may have changed.
void KeyPanel::poll_key(const std::stop_token& stop, NodeId id) {
  NodeView view_at_last_read;  // the node's state just before the last read
  u64 seen_request_count = 0;
  bool last_read_succeeded = false;
  for (Instant next = kDistantPast; !stop.stop_requested(); real::sleep_for(kValuePollInterval)) {
    const std::vector<NodeView> nodes = recorder_.nodes();
    const auto node = std::ranges::find(nodes, id, &NodeView::id);
    if (node == nodes.end()) continue;
    std::unique_lock lock{mutex_};
    const bool may_be_stale =
        (*node != view_at_last_read || !last_read_succeeded) && real::monotonic_now() >= next;
    // The next read may block, so drop the old value instead of showing it as current.
    if (last_read_succeeded &&
        (node->cut_off != view_at_last_read.cut_off || node->leader != view_at_last_read.leader)) {
      values_.by_node.erase(id.value);
    }
    if (node->is_down_or_paused()) {
      values_.by_node.erase(id.value);
      last_read_succeeded = false;
    } else if (request_count_ != seen_request_count || may_be_stale) {
      view_at_last_read = *node;
      seen_request_count = request_count_;
      next = real::monotonic_now() + kValueReadInterval;
      const std::string key = values_.key.value_or("");
      lock.unlock();
      const KeyReply reply = read_value_from(*node, key);
      last_read_succeeded = reply.outcome == sim::Outcome::ok;
      lock.lock();
      if (request_count_ == seen_request_count) values_.by_node[id.value] = reply;
    }
  }
}

}  // namespace snowflk::host::cli
