// Reads the configuration file, which is strict YAML. Every failure names a line and a column and,
// for an unknown key, the nearest known one.
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <sstream>

#include "core/base/nearest.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

/// Nesting limit. A valid configuration needs only a list of maps inside the top-level map.
constexpr std::size_t kDepthMax = 8;

std::string source_position(std::string_view name, const YAML::Mark& mark) {
  return std::string{name} + ":" + std::to_string(mark.line + 1) + ":" +
         std::to_string(mark.column + 1);
}

std::unexpected<Failure> yaml_error(std::string_view name, const YAML::Mark& mark,
                                    std::string_view what) {
  return fail(source_position(name, mark) + ": " + std::string{what});
}

std::string unknown_key_message(std::string_view key_name,
                                std::span<const std::string_view> known_keys) {
  std::string text = "unknown key '" + std::string{key_name.substr(0, 60)} + "'";
  if (const auto suggestion = nearest(key_name, known_keys)) {
    text += "; did you mean '" + std::string{*suggestion} + "'?";
  }
  return text;
}

/// Calls each(key, key node, value node) for the pairs of a map, up to the first failure.
template <class PairVisitor>
Result<void> for_each_pair(const YAML::Node& map, std::string_view name, PairVisitor&& each) {
  std::set<std::string> seen;
  for (const auto& pair : map) {
    if (!pair.first.IsScalar()) {
      return yaml_error(name, pair.first.Mark(), "a key must be a plain string");
    }
    const auto& key = pair.first.Scalar();
    if (!seen.insert(key).second) {
      return yaml_error(name, pair.first.Mark(), "'" + key + "' is given twice");
    }
    if (auto result = each(key, pair.first, pair.second); !result) return result;
  }
  return {};
}

/// Converts { id: 1, address: 127.0.0.1:7001, clients: 127.0.0.1:6379 } to
/// "1=127.0.0.1:7001@127.0.0.1:6379".
Result<std::string> member_text(const YAML::Node& node, std::string_view name) {
  static constexpr std::array<std::string_view, 3> kPeerFields{"id", "address", "clients"};
  if (!node.IsMap()) {
    return yaml_error(name, node.Mark(), "a peer must have the form { id: 1, address: host:port }");
  }
  std::array<std::string, 3> values;
  const auto read_field = [&](const std::string& key, const YAML::Node& key_node,
                              const YAML::Node& value) -> Result<void> {
    const auto key_name = std::ranges::find(kPeerFields, key);
    if (key_name == kPeerFields.end()) {
      return yaml_error(name, key_node.Mark(), unknown_key_message(key, kPeerFields));
    }
    if (!value.IsScalar()) return yaml_error(name, value.Mark(), key + " must be one value");
    values[static_cast<std::size_t>(key_name - kPeerFields.begin())] = value.Scalar();
    return {};
  };
  const auto parse_result = for_each_pair(node, name, read_field);
  if (!parse_result) return std::unexpected{parse_result.error()};
  if (values[0].empty()) return yaml_error(name, node.Mark(), "the peer has no id");
  if (values[1].empty()) return yaml_error(name, node.Mark(), "the peer has no address");
  return values[0] + "=" + values[1] + (values[2].empty() ? "" : "@" + values[2]);
}

Result<void> read_members(Config& config, const Key& key, const YAML::Node& value,
                          std::string_view name) {
  std::vector<Member> members;
  for (const auto& node : value) {
    const auto text = member_text(node, name);
    if (!text) return std::unexpected{text.error()};
    if (auto parsed = set(config, key, *text); !parsed) {
      return yaml_error(name, node.Mark(), parsed.error().text);
    }
    members.insert(members.end(), config.peers.begin(), config.peers.end());
  }
  config.peers = std::move(members);
  return {};
}

std::string unknown_config_key_message(const std::string& key_name) {
  std::vector<std::string_view> known_keys;
  for (const auto& each : keys()) known_keys.push_back(each.name);
  return unknown_key_message(key_name, known_keys);
}

Result<void> read_pair(Config& config, const std::string& key_name, const YAML::Node& key_node,
                       const YAML::Node& value, std::string_view name) {
  const auto key = std::ranges::find(keys(), key_name, &Key::name);
  if (key == keys().end()) {
    return yaml_error(name, key_node.Mark(), unknown_config_key_message(key_name));
  }
  const bool members = std::holds_alternative<std::vector<Member>*>(key->slot(config));
  // For a missing value, yaml-cpp gives the position of the next token, so report the key's.
  if (value.IsNull()) return yaml_error(name, key_node.Mark(), key_name + " has no value");
  if (members && value.IsSequence()) {
    config.origins.insert_or_assign(key_name, source_position(name, key_node.Mark()));
    return read_members(config, *key, value, name);
  }
  if (!value.IsScalar()) {
    return yaml_error(
        name, value.Mark(),
        members ? "peers must be a list of { id, address }" : key_name + " must be one value");
  }
  return set_with_origin(config, *key, value.Scalar(), source_position(name, value.Mark()));
}

/// Reads a document without building a tree. It refuses too deep nesting, and remembers where the
/// content begins.
class StructureChecker final : public YAML::EventHandler {
 public:
  /// Where the content begins; nothing if the document is empty.
  [[nodiscard]] const std::optional<YAML::Mark>& first() const { return content_start_; }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t /*anchor*/) override { record_position(mark); }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t /*anchor*/) override {
    record_position(mark);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                const std::string& /*value*/) override {
    record_position(mark);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/,
                       YAML::anchor_t /*anchor*/, YAML::EmitterStyle::value /*style*/) override {
    enter_collection(mark);
  }
  void OnSequenceEnd() override { depth_ -= 1; }
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                  YAML::EmitterStyle::value /*style*/) override {
    enter_collection(mark);
  }
  void OnMapEnd() override { depth_ -= 1; }

 private:
  void record_position(const YAML::Mark& mark) {
    if (!content_start_) content_start_ = mark;
  }
  void enter_collection(const YAML::Mark& mark) {
    record_position(mark);
    depth_ += 1;
    if (depth_ > kDepthMax) throw YAML::ParserException{mark, "nested too deeply"};
  }
  std::optional<YAML::Mark> content_start_;
  std::size_t depth_ = 0;
};

/// Rejects a second YAML document. It stops there, because on some malformed input yaml-cpp finds
/// an endless sequence of documents.
void require_one_document(const std::string& text) {
  std::istringstream stream{text};
  YAML::Parser parser{stream};
  StructureChecker first;
  StructureChecker second;
  if (!parser.HandleNextDocument(first) || !parser.HandleNextDocument(second)) return;
  throw YAML::ParserException{second.first().value_or(YAML::Mark{}),
                              "found a second document; the file must hold only one"};
}

Result<void> read_document(Config& config, const std::string& text, std::string_view name) {
  try {
    require_one_document(text);
    const YAML::Node root = YAML::Load(text);
    if (root.IsNull()) return {};
    if (!root.IsMap()) return yaml_error(name, root.Mark(), "expected 'key: value' lines");
    return for_each_pair(
        root, name,
        [&](const std::string& key_name, const YAML::Node& key_node, const YAML::Node& value) {
          return read_pair(config, key_name, key_node, value, name);
        });
  } catch (const YAML::Exception& error) {
    return yaml_error(name, error.mark, error.msg);
  }
}

/// Points out artifacts of pasting from a web page, which the parser's own error does not explain.
std::string copy_paste_error_hint(const std::string& text) {
  std::istringstream lines{text};
  std::string line;
  for (u64 number = 1; std::getline(lines, line); ++number) {
    const std::string where = " (line " + std::to_string(number);
    if (line.starts_with("```")) return where + " is a Markdown fence: remove it)";
    if (line.find("\xc2\xa0") < line.find('#')) {
      return where + " has a non-breaking space: use a plain one)";
    }
  }
  return {};
}

}  // namespace

Result<void> set_by_name(Config& config, std::string_view name, std::string_view text,
                         const std::string& origin) {
  const auto key = std::ranges::find(keys(), name, &Key::name);
  if (key != keys().end()) return set_with_origin(config, *key, text, origin);
  return fail(origin + ": " + unknown_config_key_message(std::string{name}));
}

Result<void> read_yaml(Config& config, const std::string& text, std::string_view name) {
  // YAML allows CR as a line break, but yaml-cpp does not. It decodes UTF-16 and UTF-32 itself.
  const bool is_utf16_or_utf32 = text.contains('\0');
  if (is_utf16_or_utf32 && text.contains('\r') && !text.contains('\n')) {
    return permanent_failure(std::string{name} +
                             " has CR line endings and is not UTF-8: save it as UTF-8");
  }
  const std::string lines = is_utf16_or_utf32 ? text : with_lf_endings(text);
  auto parse_result = read_document(config, lines, name);
  if (!parse_result) parse_result.error().text += copy_paste_error_hint(lines);
  return parse_result;
}

}  // namespace snowflk::real
