#include "sim/scenario/syntax/form.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "core/base/nearest.hpp"
#include "core/io/disk.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "sim/scenario/syntax/words.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim::scenario {
namespace {

struct KeySynonyms {
  std::string_view key;
  std::array<std::string_view, 9> words;
};

constexpr auto kKeySynonyms = std::to_array<KeySynonyms>({
    {"crash", {"kill", "sigkill", "die", "down", "crash_node"}},
    {"power_cut", {"power_off", "poweroff", "power_loss", "power_failure", "unplug"}},
    {"stop", {"shutdown", "shut_down", "terminate", "sigterm"}},
    {"restart", {"start", "reboot", "recover", "revive", "boot", "up"}},
    {"pause", {"freeze", "suspend", "hang", "sigstop"}},
    {"resume", {"unpause", "unfreeze", "thaw", "continue"}},
    {"run", {"sleep", "wait", "delay", "tick", "time"}},
    {"until", {"wait_for", "wait_until", "await", "eventually"}},
    {"within", {"timeout", "deadline"}},
    {"expect", {"assert", "check", "verify", "require"}},
    {"split", {"partition", "netsplit"}},
    {"isolate", {"disconnect", "offline"}},
    {"cut", {"block", "sever"}},
    {"heal", {"reconnect", "connect", "rejoin", "unblock", "unpartition", "repair"}},
    {"propose", {"write", "read", "set", "get", "put", "send", "request", "submit", "command"}},
    {"campaign", {"elect", "election", "vote"}},
    {"transfer", {"step_down", "handover"}},
    {"change", {"add", "remove", "add_node", "remove_node", "promote", "reconfigure"}},
    {"compact", {"snapshot", "merge"}},
    {"drop", {"lose", "discard"}},
    {"flip_bit", {"corrupt", "rot", "bit_flip", "bitflip"}},
    {"wipe", {"erase", "format"}},
    {"fill", {"disk_full"}},
    {"jump", {"skew", "clock_skew"}},
    {"note", {"comment", "print"}},
    {"script", {"steps", "actions", "events"}},
    {"story", {"name", "title", "description"}},
    {"nodes", {"servers", "replicas", "cluster_size"}},
});

/// Synonyms of scenario keys, used to suggest the right key when a file has an unknown one.
/// Returns the key of `form` for which `word` is a synonym, or null.
const Key* find_key_by_synonym(const ObjectSchema& form, std::string_view word) {
  if (word.empty()) return nullptr;
  std::string lower_case{word};
  for (char& c : lower_case) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  for (const KeySynonyms& synonyms : kKeySynonyms) {
    if (std::ranges::count(synonyms.words, lower_case) != 0) return form.find(synonyms.key);
  }
  return nullptr;
}

using Result = std::optional<ParseError>;

constexpr std::size_t kQuotedCharsMax =
    40;  // how much of an invalid string an error message quotes

ParseError error_at(const Value& value, const std::string& path, std::string text) {
  return ParseError{.line = value.line, .path = path, .text = std::move(text)};
}

std::string value_excerpt(const Value& value) {
  if (value.kind == ValueKind::integer) return fmt::format("{}", value.integer);
  if (value.kind == ValueKind::number) return value.text.substr(0, kQuotedCharsMax);
  if (value.kind != ValueKind::text) return std::string{name_of(value.kind)};
  if (value.text.size() <= kQuotedCharsMax) return fmt::format("\"{}\"", value.text);
  return fmt::format("\"{}...\"", value.text.substr(0, kQuotedCharsMax));
}

ParseError unexpected(const Value& value, const std::string& path, std::string_view expected) {
  return error_at(value, path,
                  fmt::format("expected {}, found {}", expected, value_excerpt(value)));
}

Result require(bool is_valid, const Value& value, const std::string& path,
               std::string_view expected) {
  return is_valid ? Result{} : unexpected(value, path, expected);
}

Result check_kind(const Value& value, ValueKind kind, const std::string& path) {
  return require(value.kind == kind, value, path, name_of(kind));
}

Result check_integer(const Value& value, const ValueShape& shape, const std::string& path) {
  const bool in_range = value.integer >= shape.low && value.integer <= shape.high;
  if (value.kind == ValueKind::integer && in_range) return std::nullopt;
  return unexpected(value, path, fmt::format("an integer from {} to {}", shape.low, shape.high));
}

Result check_fraction(const Value& value, const std::string& path) {
  const auto ratio = value.kind == ValueKind::text ? parse_ratio(value.text) : std::nullopt;
  if (!ratio) {
    return unexpected(value, path, "a fraction from 0 to 1 such as \"1/400\", \"0.25\" or \"25%\"");
  }
  if (kPartsPerMillion % ratio->denominator == 0) return std::nullopt;
  return unexpected(value, path, "a fraction that is a whole number of millionths");
}

Result check_word(const Value& value, const ValueShape& shape, const std::string& path) {
  if (std::ranges::count(shape.words, value.text) != 0) {
    if (value.kind == ValueKind::text) return std::nullopt;
    return unexpected(value, path, fmt::format("\"{}\" in quotes", value.text));
  }
  constexpr std::size_t kListedWordsMax = 12;
  const std::string expected =
      shape.words.size() <= kListedWordsMax
          ? fmt::format("one of {}", fmt::join(shape.words, ", "))
          : std::string{"one of the values that `snowflk help scenario` lists"};
  ParseError failure = unexpected(value, path, expected);
  if (value.kind == ValueKind::text) failure.text += hint(value.text, shape.words);
  return failure;
}

/// Like check_word(), but accepts the message types of a user's nodes in place of the built-in
/// ones. The schema tables cannot list them, because all systems and the JSON Schema share those.
Result check_word_with_user_messages(std::span<const std::string> messages, const Value& value,
                                     const ValueShape& shape, const std::string& path) {
  const bool is_message = shape.words.data() == kMessageTypeNames.data();
  const bool is_crash_trigger = shape.words.data() == crash_trigger_names().data();
  if (messages.empty() || (!is_message && !is_crash_trigger)) return check_word(value, shape, path);
  if (allows_any_message(messages)) {
    const std::size_t name_at = value.text.starts_with("before ")  ? 7
                                : value.text.starts_with("after ") ? 6
                                                                   : 0;
    const bool is_valid = value.kind == ValueKind::text && (name_at != 0) == is_crash_trigger &&
                          is_valid_message_name(std::string_view{value.text}.substr(name_at));
    return require(is_valid, value, path,
                   is_message ? "a message type or any" : "before or after, and a message type");
  }
  std::vector<std::string> texts{messages.begin(), messages.end()};
  if (is_message) {
    texts.emplace_back("any");
  } else {
    texts.insert(texts.end(), {"sync", "reply"});
    for (const std::string& effect : std::exchange(texts, {})) {
      texts.insert(texts.end(), {"before " + effect, "after " + effect});
    }
    texts.emplace_back("before call");
  }
  const bool is_known = value.kind == ValueKind::text && std::ranges::count(texts, value.text) != 0;
  return require(is_known, value, path, fmt::format("one of {}", fmt::join(texts, ", ")));
}

Result check_node(const Value& value, const ValueShape& shape, const std::string& path,
                  const Names& names) {
  if (value.kind != ValueKind::integer && value.kind != ValueKind::text) {
    return unexpected(value, path, fmt::format("a node, 1 to {}, or its name", names.nodes));
  }
  const std::string text =
      value.kind == ValueKind::integer ? fmt::format("{}", value.integer) : value.text;
  if (shape.kind == Kind::voter && text == "0") return std::nullopt;
  if (shape.kind == Kind::member && text == kAllNodes) return std::nullopt;
  if (const auto reason = validate_node_ref(text, names)) return error_at(value, path, *reason);
  return std::nullopt;
}

Result check_link(const Value& value, const std::string& path, const Names& names) {
  const auto link = value.kind == ValueKind::text ? parse_link(value.text) : std::nullopt;
  if (!link) {
    return unexpected(value, path, "a link such as \"1->2\", \"1<->2\" or \"*->2\"");
  }
  if (link->from == link->to && link->from != kAnyNode) {
    return unexpected(value, path, "a link between two different nodes");
  }
  for (const std::string& end : {link->from, link->to}) {
    if (end == kAnyNode) continue;
    if (const auto reason = validate_node_ref(end, names)) return error_at(value, path, *reason);
  }
  return std::nullopt;
}

// The recursion is at most as deep as the file is nested: kDepthMax.
Result check_list(const Value& value, const ValueShape& shape, const std::string& path,
                  const Names& names) {
  if (auto failure = check_kind(value, ValueKind::list, path)) return failure;
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    const std::string item = fmt::format("{}[{}]", path, at);
    if (auto failure = check(value.items[at], *shape.element, item, names)) return failure;
  }
  return std::nullopt;
}

std::optional<std::string> validate_field(std::string_view key, const kv::Service& service) {
  const AnyType* const type = service.type();
  if (type == nullptr || type->make()->records() != nullptr) {
    return fmt::format("{} stores keys, so it has no fields to check", service.name());
  }
  std::vector<std::string_view> known;
  for (const FieldShape& field : type->fields()) known.push_back(field.name);
  if (std::ranges::find(known, key) != known.end()) return std::nullopt;
  return fmt::format("{} has no field \"{}\"{}", service.name(), key, hint(key, known));
}

/// Returns an error message unless `key` is valid in an object of `shape`.
std::optional<std::string> validate_map_key(std::string_view key, const ValueShape& shape,
                                            const Names& names) {
  if (shape.kind == Kind::by_node || shape.kind == Kind::all_or_by_node) {
    return validate_node_ref(key, names);
  }
  if (shape.kind == Kind::by_name) return std::nullopt;
  if (shape.kind == Kind::by_field) return validate_field(key, kv::service_of(names.type));
  if (std::ranges::find(names.proposal_names, key) != names.proposal_names.end()) {
    return std::nullopt;
  }
  const std::vector<std::string_view> known{names.proposal_names.begin(),
                                            names.proposal_names.end()};
  return fmt::format("no earlier \"propose\" is named \"{}\"{}", key, hint(key, known));
}

Result check_map(const Value& value, const ValueShape& shape, const std::string& path,
                 const Names& names) {
  if (auto failure = check_kind(value, ValueKind::object, path)) return failure;
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    const std::string item = fmt::format("{}.{}", path, value.keys[at]);
    if (const auto reason = validate_map_key(value.keys[at], shape, names)) {
      return error_at(value.items[at], item, *reason);
    }
    if (names.is_initial_state && shape.kind == Kind::by_node &&
        std::ranges::count(value.keys, parse_node_id(value.keys[at]), parse_node_id) > 1) {
      return error_at(value.items[at], item, "this node is listed twice");
    }
    if (auto failure = check(value.items[at], *shape.element, item, names)) return failure;
  }
  return std::nullopt;
}

Result check_scalar(const Value& value, const std::string& path) {
  if (value.kind == ValueKind::object && value.keys == std::vector<std::string>{"hex"}) {
    const Value& hex = value.items.front();
    if (hex.kind == ValueKind::text && bytes_from_hex(hex.text)) return std::nullopt;
    return ParseError{hex.line, path + ".hex",
                      "expected a string with two hexadecimal digits for each byte"};
  }
  const bool is_word = value.kind == ValueKind::text || value.kind == ValueKind::integer;
  return require(is_word || value.kind == ValueKind::null, value, path,
                 "a string, an integer or null");
}

std::string key_hint(const ObjectSchema& form, std::string_view word) {
  if (const Key* synonym_key = find_key_by_synonym(form, word)) {
    return fmt::format("; did you mean \"{}\"? {}", synonym_key->name, synonym_key->help_text);
  }
  std::vector<std::string_view> known;
  known.reserve(form.keys.size());
  for (const Key& key : form.keys) known.push_back(key.name);
  return hint(word, known);
}

}  // namespace

std::optional<std::string> validate_node_ref(std::string_view text, const Names& names) {
  if (std::ranges::find(names.node_names, text) != names.node_names.end()) return std::nullopt;
  if (const auto number = parse_node_id(text)) {
    const bool is_n0 = text == "n0" && !node_named_zero().nobody();
    if (is_n0 || (*number >= 1 && *number <= names.nodes)) return std::nullopt;
    return fmt::format("there is no node {}: nodes are 1 to {}", *number, names.nodes);
  }
  if (text == kLeaderName) {
    if (!names.is_initial_state) return std::nullopt;
    return "no node is the leader before the run starts: name a node, such as \"n1\"";
  }
  std::vector<std::string_view> known{names.node_names.begin(), names.node_names.end()};
  known.push_back(kLeaderName);
  return fmt::format(
      "expected a node, n1 to n{}, \"leader\", or a name defined by an earlier \"as\"; found "
      "\"{}\"{}",
      names.nodes, text.substr(0, kQuotedCharsMax), hint(text, known));
}

const Key* ObjectSchema::find(std::string_view key_name) const {
  const auto found = std::ranges::find(keys, key_name, &Key::name);
  return found == keys.end() ? nullptr : &*found;
}

std::string hint(std::string_view word, std::span<const std::string_view> words) {
  const auto suggestion = nearest(word, words);
  return suggestion ? fmt::format("; the nearest is \"{}\"", *suggestion) : std::string{};
}

Result check(const Value& value, const ValueShape& shape, const std::string& path,
             const Names& names) {
  const bool is_text = value.kind == ValueKind::text;
  switch (shape.kind) {
    case Kind::text: return check_kind(value, ValueKind::text, path);
    case Kind::file:
      return require(
          is_text && bitcask::parse_file_name(value.text), value, path,
          R"(the name of a node's data file, such as "meta.0" or "seg-0000000000000001.log")");
    case Kind::digits:
      return require(is_text && value.text.find_first_not_of("01") == std::string::npos, value,
                     path, "digits 0 and 1, such as \"0110\"");
    case Kind::boolean: return check_kind(value, ValueKind::boolean, path);
    case Kind::integer: return check_integer(value, shape, path);
    case Kind::duration:
      return require(is_text && parse_duration(value.text), value, path,
                     "a duration such as \"500ms\" or \"1.5s\"");
    case Kind::fraction: return check_fraction(value, path);
    case Kind::word:
      return check_word_with_user_messages(names.custom_message_names, value, shape, path);
    case Kind::scalar: return check_scalar(value, path);
    case Kind::any: return std::nullopt;
    case Kind::node:
    case Kind::member:
    case Kind::voter: return check_node(value, shape, path, names);
    case Kind::node_or_link:
      if (is_text && parse_link(value.text)) return check_link(value, path, names);
      return check_node(value, ValueShape{.kind = Kind::member}, path, names);
    case Kind::link: return check_link(value, path, names);
    case Kind::form: return check(value, *shape.form, path, names);
    case Kind::list: return check_list(value, shape, path, names);
    case Kind::one_or_list:
      if (value.kind == ValueKind::list) return check_list(value, shape, path, names);
      return check(value, *shape.element, path, names);
    case Kind::all_or_by_node:
      if (value.kind == ValueKind::object) return check_map(value, shape, path, names);
      return check(value, *shape.element, path, names);
    case Kind::by_node:
    case Kind::by_name:
    case Kind::by_field:
    case Kind::by_proposal: return check_map(value, shape, path, names);
    case Kind::condition:
      if (value.kind == ValueKind::object) return check(value, *shape.form, path, names);
      return check_word(value, shape, path);
  }
  SNOWFLK_ASSERT(false);
  return std::nullopt;
}

Result check(const Value& value, const ObjectSchema& form, const std::string& path,
             const Names& names) {
  if (auto failure = check_kind(value, ValueKind::object, path)) return failure;
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    const std::string& name = value.keys[at];
    const std::string member = fmt::format("{}.{}", path, name);
    const Key* key = form.find(name);
    if (key == nullptr) {
      return error_at(value.items[at], member,
                      fmt::format("{} has no such key{}", form.name, key_hint(form, name)));
    }
    if (auto failure = check(value.items[at], key->shape, member, names)) return failure;
  }
  for (const Key& key : form.keys) {
    if (key.required && value.find(key.name) == nullptr) {
      return error_at(value, path, fmt::format("{} needs the key \"{}\"", form.name, key.name));
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::sim::scenario
