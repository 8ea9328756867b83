// Parses trace files. The input is untrusted: any bytes yield either a value or an error.
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "sim/report/story/phrases.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::sim::trace_file {
namespace {

using Json = nlohmann::json;

std::optional<std::string> string_field(const Json& object, const char* key) {
  const auto found = object.find(key);
  if (found == object.end() || !found->is_string()) return std::nullopt;
  return bytes_of(found->get_ref<const std::string&>());
}

std::optional<u64> number_field(const Json& object, const char* key) {
  const auto found = object.find(key);
  if (found == object.end() || !found->is_number_unsigned()) return std::nullopt;
  return found->get<u64>();
}

std::optional<u64> hex_field(const Json& object, const char* key) {
  const auto text = string_field(object, key);
  if (!text) return std::nullopt;
  u64 word = 0;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), word, 16);
  if (error != std::errc{} || end != text->data() + text->size()) return std::nullopt;
  return word;
}

Json parse_json_object(std::string_view line) {
  // Deep nesting is safe, because the parser keeps its stack on the heap.
  Json parsed = Json::parse(line, nullptr, false);
  if (!parsed.is_object()) return Json{};
  return parsed;
}

}  // namespace

std::string bytes_of(const std::string& text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if ((byte == 0xc2 || byte == 0xc3) && at + 1 < text.size()) {
      const auto next = static_cast<unsigned char>(text[at + 1]);
      bytes += static_cast<char>((byte & 0x03) << 6 | (next & 0x3f));
      at += 1;
    } else {
      bytes += text[at];
    }
  }
  return bytes;
}

std::expected<Identity, std::string> parse_header(std::string_view line,
                                                  std::string_view expected_schema) {
  if (line.empty()) return std::unexpected("the first line is empty: this is not a trace");
  const Json object = parse_json_object(line);
  if (object.is_null()) return std::unexpected("the first line is not a JSON object");
  const auto schema = string_field(object, "schema");
  if (!schema) return std::unexpected("the first line has no \"schema\": this is not a trace");
  if (*schema != expected_schema) {
    return std::unexpected(fmt::format("the schema is \"{}\", but this build reads \"{}\"",
                                       schema->substr(0, 40), expected_schema));
  }
  const auto build = string_field(object, "build");
  const auto scenario = string_field(object, "scenario");
  const auto text = string_field(object, "scenario_text");
  const auto hash = hex_field(object, "scenario_hash");
  const auto seed = number_field(object, "seed");
  if (!build || !scenario || !text || !hash || !seed) {
    return std::unexpected(
        "the first line lacks one of build, scenario, scenario_text, scenario_hash, seed");
  }
  return Identity{.build = *build,
                  .scenario = *scenario,
                  .scenario_text = *text,
                  .scenario_hash = *hash,
                  .seed = *seed};
}

std::optional<TraceFooter> parse_footer(std::string_view line) {
  const Json object = parse_json_object(line);
  const auto verdict = string_field(object, "verdict");
  const auto property = string_field(object, "property");
  const auto sentence = string_field(object, "sentence");
  const auto events = number_field(object, "events");
  const auto digest = string_field(object, "digest");
  if (!verdict || !property || !sentence || !events || !digest) return std::nullopt;
  return TraceFooter{.verdict = *verdict,
                     .property = *property,
                     .sentence = *sentence,
                     .events = *events,
                     .digest = *digest};
}

std::map<std::string, std::string> parse_inputs(std::string_view footer_line) {
  const Json object = parse_json_object(footer_line);
  std::map<std::string, std::string> inputs;
  const auto found = object.find("inputs");
  if (found == object.end() || !found->is_object()) return inputs;
  for (const auto& [name, hash] : found->items()) {
    if (hash.is_string()) inputs[bytes_of(name)] = hash.get<std::string>();
  }
  return inputs;
}

std::string describe_event(std::string_view line) {
  const Json object = parse_json_object(line);
  const auto id = number_field(object, "i");
  const auto at = number_field(object, "t");
  const auto node = number_field(object, "n");
  const auto kind = string_field(object, "k");
  if (!id || !at || !node || !kind || *at > static_cast<u64>(INT64_MAX)) return "its end";
  const std::string node_suffix = *node == 0 ? std::string{} : fmt::format(" on node {}", *node);
  return fmt::format("event {} at {}s{}: {}", *id, story::seconds_text(static_cast<i64>(*at)),
                     node_suffix, *kind);
}

}  // namespace snowflk::sim::trace_file
