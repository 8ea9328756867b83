// A wide number is stored as a binary value, which JSON text cannot otherwise produce.
#include "sim/base/text/exact_json.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace snowflk::sim {
namespace {

using Json = nlohmann::json;

/// Returns the digits of the mantissa without leading or trailing zeros: "12" for "-0.01200e7".
std::string significant_digits(std::string_view number) {
  std::string digits{number.substr(0, number.find_first_of("eE"))};
  std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
  digits.erase(0, digits.find_first_not_of('0'));
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

/// Whether `text` is a way to print the floating-point `value`, so that parsing has lost nothing.
bool parses_losslessly(std::string_view text, Json::number_float_t value) {
  constexpr std::size_t kDigitsMax = 17;
  if (text.find_first_not_of("-0123456789") == std::string_view::npos) return false;
  const std::string digits = significant_digits(text);
  if (digits.empty()) return true;
  if (digits.size() > kDigitsMax) return false;
  return digits == significant_digits(Json(value).dump()) ||
         digits == significant_digits(fmt::format("{:.{}e}", value, digits.size() - 1));
}

struct ExactJsonTree {
  using Value = Json;
  static constexpr std::size_t kDepthMax = kJsonDepthMax;

  static Json make(const auto& value) { return value; }
  static Json make(Json::number_float_t value, const std::string& text) {
    if (parses_losslessly(text, value)) return value;
    return Json::binary(std::vector<u8>(text.begin(), text.end()));
  }
  void locate(const Json& /*value*/, u32 line, std::size_t depth) const {
    if (element_lines != nullptr && depth == 1) element_lines->push_back(line);
  }
  static void append(Json& array, Json value) { array.push_back(std::move(value)); }
  /// A key may be repeated with the same value.
  static bool insert(Json& object, const std::string& key, Json value) {
    const auto [member, is_new] = object.get_ref<Json::object_t&>().try_emplace(key);
    if (!is_new && dump_exact_json(member->second) != dump_exact_json(value)) return false;
    member->second = std::move(value);
    return true;
  }

  std::vector<u64>* element_lines;
};

bool contains_high_precision_number(const Json& value) {
  return value.is_structured() ? std::ranges::any_of(value, contains_high_precision_number)
                               : value.is_binary();
}

}  // namespace

std::expected<Json, JsonError> parse_exact_json(std::string_view text,
                                                std::vector<u64>* element_lines) {
  auto root = JsonReader<ExactJsonTree>::read(text, {element_lines});
  if (const std::size_t nul = text.find('\0'); root && nul != std::string_view::npos) {
    const auto line = 1 + std::ranges::count(text.substr(0, nul), '\n');
    return std::unexpected(JsonError{.line = static_cast<u32>(line)});
  }
  return root;
}

std::optional<std::string> high_precision_number_text(const Json& value) {
  if (!value.is_binary()) return std::nullopt;
  return std::string(value.get_binary().begin(), value.get_binary().end());
}

std::string dump_exact_json(const Json& value) {
  if (!contains_high_precision_number(value)) return value.dump();
  if (const auto number = high_precision_number_text(value)) return *number;
  std::string text = value.is_object() ? "{" : "[";
  for (auto item = value.begin(); item != value.end(); ++item) {
    if (value.is_object()) text += Json(item.key()).dump() + ':';
    text += dump_exact_json(*item) + ',';
  }
  text.back() = value.is_object() ? '}' : ']';
  return text;
}

}  // namespace snowflk::sim
