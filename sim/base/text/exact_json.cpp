// A wide number is stored as a binary value, which JSON text cannot otherwise produce.
#include "sim/base/text/exact_json.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/base/text/line_cursor.hpp"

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

/// The SAX handler of nlohmann's parser.
class ExactJsonBuilder {
 public:
  using Kind = ExactJsonError::Kind;

  ExactJsonBuilder(Json& root, const LinePosition& position, std::vector<u64>* element_lines)
      : root_(root), position_(position), element_lines_(element_lines) {}

  bool null() { return scalar(nullptr); }
  bool boolean(bool value) { return scalar(value); }
  bool number_integer(Json::number_integer_t value) { return scalar(value); }
  bool number_unsigned(Json::number_unsigned_t value) { return scalar(value); }
  bool number_float(Json::number_float_t value, const std::string& text) {
    if (parses_losslessly(text, value)) return scalar(value);
    return scalar(Json::binary(std::vector<u8>(text.begin(), text.end())));
  }
  bool string(const std::string& value) { return scalar(value); }
  static bool binary(const Json::binary_t& /*value*/) { return false; }
  bool start_object(std::size_t /*size*/) { return open(Json::value_t::object); }
  bool start_array(std::size_t /*size*/) { return open(Json::value_t::array); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(const std::string& name) {
    keys_.push_back(name);
    return true;
  }
  bool parse_error(std::size_t /*byte*/, const std::string& token, const Json::exception& error) {
    constexpr int kNumberOverflow = 406;
    return fail(error.id == kNumberOverflow ? Kind::number_too_large : Kind::syntax, token);
  }

  [[nodiscard]] const ExactJsonError& error() const { return error_; }

 private:
  void record_line() {
    if (element_lines_ != nullptr && open_containers_.size() == 1) {
      element_lines_->push_back(position_.line);
    }
  }
  bool scalar(Json value) {
    record_line();
    return add(std::move(value));
  }
  bool open(Json::value_t type) {
    if (open_containers_.size() == kJsonDepthMax) return fail(Kind::too_deep, {});
    record_line();
    open_containers_.emplace_back(type);
    return true;
  }
  bool close() {
    Json value = std::move(open_containers_.back());
    open_containers_.pop_back();
    return add(std::move(value));
  }
  bool add(Json value) {
    if (open_containers_.empty()) {
      root_ = std::move(value);
    } else if (open_containers_.back().is_array()) {
      open_containers_.back().push_back(std::move(value));
    } else {
      const auto [member, is_new] =
          open_containers_.back().get_ref<Json::object_t&>().try_emplace(keys_.back());
      if (!is_new && dump_exact_json(member->second) != dump_exact_json(value)) {
        return fail(Kind::conflicting_key, keys_.back());
      }
      member->second = std::move(value);
      keys_.pop_back();
    }
    return true;
  }
  bool fail(Kind kind, const std::string& token) {
    error_ = {.kind = kind, .line = position_.line, .token = token};
    return false;
  }

  Json& root_;
  const LinePosition& position_;
  std::vector<u64>* element_lines_;
  std::vector<Json> open_containers_;  // unfinished containers, the innermost last
  std::vector<std::string> keys_;      // keys of the object members being parsed
  ExactJsonError error_;
};

bool contains_high_precision_number(const Json& value) {
  return value.is_structured() ? std::ranges::any_of(value, contains_high_precision_number)
                               : value.is_binary();
}

}  // namespace

std::expected<Json, ExactJsonError> parse_exact_json(std::string_view text,
                                                     std::vector<u64>* element_lines) {
  Json root;
  LinePosition position;
  ExactJsonBuilder builder{root, position, element_lines};
  if (!Json::sax_parse(LineCursor{std::to_address(text.begin()), &position},
                       LineCursor{std::to_address(text.end()), &position}, &builder)) {
    return std::unexpected(builder.error());
  }
  if (text.contains('\0')) {
    return std::unexpected(ExactJsonError{.line = position.line, .token = {}});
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
