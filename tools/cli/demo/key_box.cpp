#include "tools/cli/demo/key_box.hpp"

#include <algorithm>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {
namespace {

constexpr Duration kBoxPatience = seconds(6);  // longer than the server's request timeout
constexpr Duration kValuePatience = seconds(1);
/// Rate-limits polling, which under load would crowd out the other messages on the web page.
constexpr Duration kValueGap = seconds(1);
constexpr Duration kValueLook = milliseconds(50);
constexpr std::size_t kValueBytesShown = 1024;
constexpr u32 kBoxClient = 2;

KeyBox::Said said_in(const NodeAnswer& answer) {
  KeyBox::Said said{.outcome = outcome_of(answer)};
  if (!answer) {
    said.text = answer.error().text;
  } else if (answer->kind != wire::RespValue::Kind::null) {
    said.text = answer->text.substr(0, kValueBytesShown);
    if (answer->text.size() > kValueBytesShown) *said.text += "...";
  }
  return said;
}

KeyBox::Said value_at(const NodeView& node, const std::string& key) {
  auto connection = connect_to_node(node);
  if (!connection) return {.outcome = sim::Outcome::failed, .text = connection.error().text};
  KeyBox::Said said = said_in(connection->call({"GET", key}, kValuePatience));
  if (said.outcome != sim::Outcome::ok || !said.text) return said;
  constexpr i64 kShownMsMax = 1'000'000'000'000;
  const NodeAnswer left = connection->call({"PTTL", key}, kValuePatience);
  if (left && left->integer > 0) {
    said.deadline = real::monotonic_now() + milliseconds(std::min(left->integer, kShownMsMax));
  }
  return said;
}

}  // namespace

KeyBox::KeyBox(Recording& recording, Witness& witness) : recording_(recording), witness_(witness) {}

KeyBox::~KeyBox() {
  for (auto& [node, reader] : readers_) reader.request_stop();
}

KeyBox::Said KeyBox::ask(const NodeView& node, const std::string& key,
                         const std::optional<std::string>& value) {
  auto connection = connect_to_node(node);
  if (!connection) return {.outcome = sim::Outcome::failed, .text = connection.error().text};
  std::vector<std::string_view> words{value ? "SET" : "GET", key};
  if (value) {
    words.emplace_back(*value);
    witness_.expect(key, std::nullopt);
  }
  Said said =
      said_in(recorded_call(recording_, kBoxClient, node.id, *connection, words, kBoxPatience));
  if (value && said.outcome == sim::Outcome::ok) witness_.expect(key, value);
  const std::lock_guard lock{mutex_};
  if (values_.key != key || value) values_ = {.key = key, .by_node = {}};
  asks_ += 1;
  for (u32 id = 1; id <= kDemoNodesMax && !readers_.contains(id); ++id) {
    readers_[id] =
        std::jthread{[this, id](const std::stop_token& stop) { keep_reading(stop, {id}); }};
  }
  return said;
}

KeyBox::Values KeyBox::values() const {
  const std::lock_guard lock{mutex_};
  return values_;
}

/// Rereads the key from node `id` whenever the reply may have changed.
void KeyBox::keep_reading(const std::stop_token& stop, NodeId id) {
  NodeView read;  // the node's state just before the last read
  u64 read_asks = 0;
  bool answered = false;
  for (Instant next = kLongAgo; !stop.stop_requested(); real::sleep_for(kValueLook)) {
    const std::vector<NodeView> nodes = recording_.nodes();
    const auto node = std::ranges::find(nodes, id, &NodeView::id);
    if (node == nodes.end()) continue;
    std::unique_lock lock{mutex_};
    const bool may_differ = (*node != read || !answered) && real::monotonic_now() >= next;
    // The next read may block, so drop the old value instead of showing it as current.
    if (answered && (node->cut_off != read.cut_off || node->leader != read.leader)) {
      values_.by_node.erase(id.value);
    }
    if (node->stands_still()) {
      values_.by_node.erase(id.value);
      answered = false;
    } else if (asks_ != read_asks || may_differ) {
      read = *node;
      read_asks = asks_;
      next = real::monotonic_now() + kValueGap;
      const std::string key = values_.key.value_or("");
      lock.unlock();
      const Said said = value_at(*node, key);
      answered = said.outcome == sim::Outcome::ok;
      lock.lock();
      if (asks_ == read_asks) values_.by_node[id.value] = said;
    }
  }
}

}  // namespace snowflk::host::cli
