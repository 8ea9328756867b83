#include "core/kv/arg_parsers.hpp"

#include <algorithm>
#include <bit>
#include <string>

#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

using Words = std::span<const Bytes>;
using ParseResult = std::expected<void, CommandError>;

/// The longest TTL that can be added to any timestamp before the year 2109 without overflow.
constexpr i64 kTtlMsMax = INT64_MAX - (i64{1} << 42);

ParseResult parse_error(std::string_view text) {
  return std::unexpected{CommandError{std::string{text}}};
}
ParseResult bad_syntax() { return std::unexpected{syntax_error()}; }

ParseResult parse_fixed_increment(i64 increment, Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words;
  parsed_command.operands[0] = increment;
  return {};
}

ParseResult parse_integer_arg(Bytes word, i64& number) {
  const auto parsed = wire::parse_integer(as_text(word));
  number = parsed.value_or(0);
  return parsed ? ParseResult{} : parse_error(kNotAnIntegerText);
}

struct Option {
  std::string_view word;
  u16 flags = 0;
};

/// Returns the flags of the option that `word` names, or 0 if there is no such option.
u16 option_flags(Bytes word, std::initializer_list<Option> options) {
  const auto* found = std::ranges::find_if(
      options, [&](const Option& option) { return equals_ignore_case(word, option.word); });
  return found == options.end() ? u16{0} : found->flags;
}

/// Parses an expiry time in the unit given by `parsed_command.flags`, and stores it in
/// milliseconds.
ParseResult parse_expiry_time(Bytes word, i64 min_value, ParsedCommand& parsed_command) {
  i64& time = parsed_command.operands[0];
  if (auto result = parse_integer_arg(word, time); !result) return result;
  const i64 unit = (parsed_command.flags & kInSeconds) != 0 ? 1000 : 1;
  parsed_command.flags &= static_cast<u16>(~kInSeconds);
  if (time < min_value || __builtin_mul_overflow(time, unit, &time) ||
      ((parsed_command.flags & kRelativeExpiry) != 0 && time > kTtlMsMax)) {
    return parse_error("ERR invalid expire time in '" + std::string{parsed_command.name} +
                       "' command");
  }
  return {};
}

/// Reads EX, PX, EXAT or PXAT, and the `other_options`. An option may be repeated.
ParseResult parse_expiry_options(Words words, std::initializer_list<Option> other_options,
                                 ParsedCommand& parsed_command) {
  const Bytes* time = nullptr;
  for (std::size_t index = 0; index < words.size(); ++index) {
    const u16 unit = option_flags(words[index], {{"ex", kRelativeExpiry | kInSeconds},
                                                 {"px", kRelativeExpiry},
                                                 {"exat", kAbsoluteExpiry | kInSeconds},
                                                 {"pxat", kAbsoluteExpiry}});
    const u16 flags = unit != 0 ? unit : option_flags(words[index], other_options);
    if (flags == 0 || ((unit != 0 || flags == kIfEqual) && ++index == words.size())) {
      return bad_syntax();
    }
    if (unit != 0 && time != nullptr &&
        (parsed_command.flags & (kHasExpiry | kInSeconds)) != unit) {
      return bad_syntax();
    }
    if (unit != 0) time = &words[index];
    if (flags == kIfEqual) parsed_command.expected_value = &words[index];
    parsed_command.flags |= flags;
  }
  const auto has_multiple = [&](unsigned flag_mask) {
    return std::popcount(parsed_command.flags & flag_mask) > 1;
  };
  if (has_multiple(kIfAbsent | kIfPresent | kIfEqual) || has_multiple(kHasExpiry | kKeepTtl)) {
    return bad_syntax();
  }
  return time == nullptr ? ParseResult{} : parse_expiry_time(*time, 1, parsed_command);
}

}  // namespace

ParseResult parse_incr_args(Words words, ParsedCommand& parsed_command) {
  return parse_fixed_increment(1, words, parsed_command);
}
ParseResult parse_decr_args(Words words, ParsedCommand& parsed_command) {
  return parse_fixed_increment(-1, words, parsed_command);
}

ParseResult parse_decrby_args(Words words, ParsedCommand& parsed_command) {
  if (const auto result = parse_default_args(words, parsed_command); !result) return result;
  i64& increment = parsed_command.operands[0];
  if (increment == INT64_MIN) {
    return std::unexpected(CommandError{"ERR decrement would overflow"});
  }
  increment = -increment;
  return {};
}

ParseResult parse_member_id_args(Words words, ParsedCommand& parsed_command) {
  if (words.size() > kOperandsMax) {
    return std::unexpected(CommandError{"ERR a majority of the members must be left"});
  }
  for (std::size_t index = 0; index < words.size(); ++index) {
    const auto number = wire::parse_integer(as_text(words[index]));
    if (!number) return parse_error(kNotAnIntegerText);
    parsed_command.operands[index] = *number;
  }
  return {};
}

ParseResult parse_set_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(2);
  return parse_expiry_options(words.subspan(2),
                              {{"nx", kIfAbsent},
                               {"xx", kIfPresent},
                               {"get", kReturnOld},
                               {"ifeq", kIfEqual},
                               {"keepttl", kKeepTtl}},
                              parsed_command);
}

ParseResult parse_setex_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = parsed_command.key_storage = {words[0], words[2]};
  return parse_expiry_time(words[1], 1, parsed_command);
}

ParseResult parse_getex_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  // Parse PERSIST like KEEPTTL: neither can be combined with an expiry time.
  if (auto result = parse_expiry_options(words.subspan(1), {{"persist", kKeepTtl}}, parsed_command);
      !result) {
    return result;
  }
  parsed_command.flags = parsed_command.flags == 0 ? kKeepTtl : parsed_command.flags & kHasExpiry;
  return {};
}

ParseResult parse_expire_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  for (const Bytes word : words.subspan(2)) {
    const u16 flag = option_flags(
        word,
        {{"nx", kIfAbsent}, {"xx", kIfPresent}, {"gt", kIfExpiryLater}, {"lt", kIfExpiryEarlier}});
    if (flag == 0) return std::unexpected{unsupported_option(word)};
    parsed_command.flags |= flag;
  }
  const auto has_flag = [&](u16 flags) { return (parsed_command.flags & flags) != 0; };
  if (has_flag(kIfAbsent) && has_flag(kIfPresent | kIfExpiryLater | kIfExpiryEarlier)) {
    return parse_error("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (has_flag(kIfExpiryLater) && has_flag(kIfExpiryEarlier)) {
    return parse_error("ERR GT and LT options at the same time are not compatible");
  }
  return parse_expiry_time(words[1], INT64_MIN, parsed_command);
}

ParseResult parse_setrange_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = parsed_command.key_storage = {words[0], words[2]};
  if (auto result = parse_integer_arg(words[1], parsed_command.operands[0]); !result) return result;
  return parsed_command.operands[0] >= 0 ? ParseResult{}
                                         : parse_error("ERR offset is out of range");
}

ParseResult parse_bit_args(Words words, ParsedCommand& parsed_command) {
  const auto parse_bounded_operand = [&](std::size_t index, i64 max_value) {
    i64& number = parsed_command.operands[index];
    return parse_integer_arg(words[1 + index], number) && number >= 0 && number <= max_value;
  };
  parsed_command.keys = words.first(1);
  if (!parse_bounded_operand(0, UINT32_MAX)) {
    return parse_error("ERR bit offset is not an integer or out of range");
  }
  if (words.size() == 3 && !parse_bounded_operand(1, 1)) {
    return parse_error("ERR bit is not an integer or out of range");
  }
  return {};
}

ParseResult parse_bitcount_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  parsed_command.operands[1] = -1;
  if (words.size() == 1) return {};
  if (words.size() == 2 || words.size() > 4) return bad_syntax();
  if (auto result = parse_default_args(words.first(3), parsed_command); !result) return result;
  if (words.size() == 3 || equals_ignore_case(words[3], "byte")) return {};
  parsed_command.flags = kRangeInBits;
  return equals_ignore_case(words[3], "bit") ? ParseResult{} : bad_syntax();
}

ParseResult parse_copy_args(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(2);
  for (std::size_t index = 2; index < words.size(); ++index) {
    if (equals_ignore_case(words[index], "replace")) {
      parsed_command.flags = 0;
      continue;
    }
    if (!equals_ignore_case(words[index], "db") || index + 1 == words.size()) return bad_syntax();
    index += 1;
    i64 database = 0;
    if (auto result = parse_integer_arg(words[index], database); !result) return result;
    if (database != 0) return parse_error("ERR DB index is out of range");
  }
  if (as_text(words[0]) != as_text(words[1])) return {};
  return parse_error("ERR source and destination objects are the same");
}

ParseResult parse_flush_args(Words words, ParsedCommand& /*parsed_command*/) {
  if (words.empty()) return {};
  return words.size() == 1 &&
                 (equals_ignore_case(words[0], "sync") || equals_ignore_case(words[0], "async"))
             ? ParseResult{}
             : bad_syntax();
}

ParseResult parse_scan_args(Words words, ParsedCommand& parsed_command) {
  // Redis parses a cursor with strtoul(), so a sign and leading zeros are allowed here.
  std::string_view cursor = as_text(words[0]);
  const bool has_sign = cursor.size() > 1 && (cursor[0] == '+' || cursor[0] == '-');
  const bool has_minus = cursor.contains('-');
  cursor.remove_prefix(std::min(cursor.find_first_not_of('0', has_sign ? 1 : 0), cursor.size()));
  if (!cursor.empty() &&
      (has_minus || !parse_integer_arg(as_bytes(cursor), parsed_command.operands[0]))) {
    return parse_error(kInvalidCursorText);
  }
  parsed_command.key_storage[0] = as_bytes("*");
  parsed_command.keys = std::span{parsed_command.key_storage}.first(1);
  parsed_command.operands[1] = 10;
  for (words = words.subspan(1); words.size() >= 2; words = words.subspan(2)) {
    if (equals_ignore_case(words[0], "match")) {
      parsed_command.key_storage[0] = words[1];
    } else if (equals_ignore_case(words[0], "type")) {
      parsed_command.flags = equals_ignore_case(words[1], "string") ? 0 : kNonStringType;
    } else if (!equals_ignore_case(words[0], "count")) {
      return bad_syntax();
    } else if (auto result = parse_integer_arg(words[1], parsed_command.operands[1]); !result) {
      return result;
    }
    if (parsed_command.operands[1] < 1) return bad_syntax();
  }
  return words.empty() ? ParseResult{} : bad_syntax();
}

}  // namespace snowflk::kv
