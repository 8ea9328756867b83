#include "sim/report/page/history/history_labels.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::sim::page {
namespace {

constexpr std::size_t kLabelBytes = 32;  // maximum length of a key or value
constexpr std::size_t kLabelItems = 13;  // maximum words per command, or values per reply

/// Joins the first kLabelItems items and counts the rest. `item(at)` formats one item.
template <class Item>
std::string join_limited(std::size_t count, std::string_view separator, Item item) {
  std::string text;
  for (std::size_t at = 0; at < std::min(count, kLabelItems); ++at) {
    if (at > 0) text += separator;
    text += item(at);
  }
  return count > kLabelItems ? fmt::format("{} and {} more", text, count - kLabelItems) : text;
}

/// What follows the first line of a reply.
std::string_view skip_first_line(std::string_view reply) {
  const std::size_t end = reply.find("\r\n");
  return end == std::string_view::npos ? std::string_view{} : reply.substr(end + 2);
}

/// Returns the contents of the RESP bulk string at the start of `reply`, if there is one.
std::optional<std::string_view> parse_bulk_string(std::string_view reply) {
  if (!reply.starts_with('$')) return std::nullopt;
  const auto size = parse_integer(reply.substr(1, reply.find("\r\n") - 1));
  if (!size || *size < 0) return std::nullopt;
  return skip_first_line(reply).substr(0, static_cast<std::size_t>(*size));
}

/// Splits a RESP array into its elements.
std::vector<std::string_view> split_resp_array(std::string_view array) {
  std::vector<std::string_view> items;
  for (std::string_view rest = skip_first_line(array); !rest.empty();) {
    const auto value = parse_bulk_string(rest);
    const std::size_t size =
        rest.size() - skip_first_line(rest).size() + (value ? value->size() + 2 : 0);
    items.push_back(rest.substr(0, size));
    rest.remove_prefix(items.back().size());
  }
  return items;
}

std::string item_label(std::string_view reply) {
  constexpr std::size_t kErrorBytes = 80;
  if (const auto value = parse_bulk_string(reply)) return word_label(*value);
  if (reply == reply::kNil) return "nil";
  const std::string text = sim::quoted(reply.substr(1, reply.find("\r\n") - 1), kErrorBytes);
  return text.substr(1, text.size() - 2);
}

/// Formats `reply` in enough detail to distinguish it from `other`, which has the same label.
std::string distinguishing_label(std::string_view reply, std::string_view other) {
  constexpr std::size_t kContextBytes = 8;
  const auto value = parse_bulk_string(reply);
  if (!value) {
    return fmt::format("the {} {}", reply.starts_with(':') ? "integer" : "reply",
                       reply_label(reply));
  }
  const auto first_mismatch =
      std::ranges::mismatch(*value, parse_bulk_string(other).value_or("")).in1;
  const auto common_prefix = static_cast<std::size_t>(first_mismatch - value->begin());
  const std::size_t from = common_prefix - std::min(common_prefix, kContextBytes);
  const std::string text = sim::quoted(value->substr(from), kLabelBytes);
  return from == 0 ? text : fmt::format("{} from byte {} on", text, from);
}

}  // namespace

std::string word_label(std::string_view word) {
  if (word.size() > kLabelBytes) {
    const std::string head = sim::quoted(word, kLabelBytes / 4);
    const std::string tail = sim::quoted(word.substr(word.size() - kLabelBytes / 2), kLabelBytes);
    return head.substr(0, head.size() - 1) + tail.substr(1);
  }
  const bool is_plain = !word.empty() && word != "nil" && std::ranges::all_of(word, [](char c) {
    return c > ' ' && c < 0x7f && !std::string_view{"\",=[]\\"}.contains(c);
  });
  return is_plain ? std::string{word} : sim::quoted(word, kLabelBytes);
}

std::string command_label(Words words) {
  return join_limited(words.size(), " ", [&](std::size_t at) { return word_label(words[at]); });
}

std::string reply_label(std::string_view reply) {
  if (reply.empty()) return {};
  if (!reply.starts_with('*')) return item_label(reply);
  const auto items = split_resp_array(reply);
  return "[" +
         join_limited(items.size(), ", ", [&](std::size_t at) { return item_label(items[at]); }) +
         "]";
}

std::string values_label(const Command& command, const Model& model, bool with_names) {
  std::vector<std::string_view> keys;
  for (std::size_t at = 0; at < command.key_count(); ++at) {
    const bool is_new = keys.size() > kLabelItems || std::ranges::count(keys, command.key(at)) == 0;
    if (is_new) keys.push_back(command.key(at));
  }
  return join_limited(keys.size(), ", ", [&](std::size_t at) {
    const auto found = model.map().find(keys[at]);
    const std::string value = found == model.map().end() ? "nil" : word_label(found->second);
    return with_names ? word_label(keys[at]) + "=" + value : value;
  });
}

std::string mismatch_label(const Command& command, std::string_view expected,
                           std::string_view actual) {
  std::string key;
  const bool has_item_per_key = command.verb == Verb::mget || command.verb == Verb::txn;
  if (has_item_per_key && expected.starts_with('*') && actual.starts_with('*')) {
    const auto expected_items = split_resp_array(expected);
    const auto found = split_resp_array(actual);
    const auto [expected_item, other] = std::ranges::mismatch(expected_items, found);
    if (expected_items.size() == found.size() && expected_item != expected_items.end()) {
      key = word_label(
                command.key(static_cast<std::size_t>(expected_item - expected_items.begin()))) +
            "=";
      expected = *expected_item;
      actual = *other;
    }
  }
  const bool same_label = reply_label(expected) == reply_label(actual);
  return fmt::format("expected {0}{1}, got {0}{2}", key,
                     same_label ? distinguishing_label(expected, actual) : reply_label(expected),
                     same_label ? distinguishing_label(actual, expected) : reply_label(actual));
}

}  // namespace snowflk::sim::page
