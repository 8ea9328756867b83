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

ParseResult read_fixed_increment(i64 step, Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words;
  parsed_command.operands[0] = step;
  return {};
}

ParseResult read_number(Bytes word, i64& number) {
  const auto parsed = wire::parse_integer(as_text(word));
  number = parsed.value_or(0);
  return parsed ? ParseResult{} : parse_error(kNotAnIntegerText);
}

struct Option {
  std::string_view word;
  u16 flags = 0;
};

/// Returns the flags of the option that `word` names, or 0 if there is no such option.
u16 flags_of(Bytes word, std::initializer_list<Option> options) {
  const auto* found =
      std::ranges::find_if(options, [&](const Option& it) { return is_word(word, it.word); });
  return found == options.end() ? u16{0} : found->flags;
}

/// Parses an expiry time in the unit given by `parsed_command.flags`, and stores it in
/// milliseconds.
ParseResult read_time(Bytes word, i64 min_value, ParsedCommand& parsed_command) {
  i64& time = parsed_command.operands[0];
  if (auto read = read_number(word, time); !read) return read;
  const i64 unit = (parsed_command.flags & kInSeconds) != 0 ? 1000 : 1;
  parsed_command.flags &= static_cast<u16>(~kInSeconds);
  if (time < min_value || __builtin_mul_overflow(time, unit, &time) ||
      ((parsed_command.flags & kFromNow) != 0 && time > kTtlMsMax)) {
    return parse_error("ERR invalid expire time in '" + std::string{parsed_command.name} +
                       "' command");
  }
  return {};
}

/// Reads EX, PX, EXAT or PXAT, and the `others`. An option may be repeated.
ParseResult read_options(Words words, std::initializer_list<Option> others,
                         ParsedCommand& parsed_command) {
  const Bytes* time = nullptr;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const u16 unit = flags_of(words[at], {{"ex", kFromNow | kInSeconds},
                                          {"px", kFromNow},
                                          {"exat", kFromEpoch | kInSeconds},
                                          {"pxat", kFromEpoch}});
    const u16 flags = unit != 0 ? unit : flags_of(words[at], others);
    if (flags == 0 || ((unit != 0 || flags == kIfEqual) && ++at == words.size())) {
      return bad_syntax();
    }
    if (unit != 0 && time != nullptr &&
        (parsed_command.flags & (kHasExpiry | kInSeconds)) != unit) {
      return bad_syntax();
    }
    if (unit != 0) time = &words[at];
    if (flags == kIfEqual) parsed_command.equal_to = &words[at];
    parsed_command.flags |= flags;
  }
  const auto has_multiple = [&](unsigned of) {
    return std::popcount(parsed_command.flags & of) > 1;
  };
  if (has_multiple(kIfAbsent | kIfPresent | kIfEqual) || has_multiple(kHasExpiry | kKeepTtl)) {
    return bad_syntax();
  }
  return time == nullptr ? ParseResult{} : read_time(*time, 1, parsed_command);
}

}  // namespace

ParseResult read_incr(Words words, ParsedCommand& parsed_command) {
  return read_fixed_increment(1, words, parsed_command);
}
ParseResult read_decr(Words words, ParsedCommand& parsed_command) {
  return read_fixed_increment(-1, words, parsed_command);
}

ParseResult read_decrby(Words words, ParsedCommand& parsed_command) {
  if (const auto read = parse_default_args(words, parsed_command); !read) return read;
  i64& step = parsed_command.operands[0];
  if (step == INT64_MIN) {
    return std::unexpected(CommandError{"ERR decrement would overflow"});
  }
  step = -step;
  return {};
}

ParseResult read_members(Words words, ParsedCommand& parsed_command) {
  if (words.size() > kOperandsMax) {
    return std::unexpected(CommandError{"ERR a majority of the members must be left"});
  }
  for (std::size_t at = 0; at < words.size(); ++at) {
    const auto number = wire::parse_integer(as_text(words[at]));
    if (!number) return parse_error(kNotAnIntegerText);
    parsed_command.operands[at] = *number;
  }
  return {};
}

ParseResult read_set(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(2);
  return read_options(words.subspan(2),
                      {{"nx", kIfAbsent},
                       {"xx", kIfPresent},
                       {"get", kReturnOld},
                       {"ifeq", kIfEqual},
                       {"keepttl", kKeepTtl}},
                      parsed_command);
}

ParseResult read_setex(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = parsed_command.key_storage = {words[0], words[2]};
  return read_time(words[1], 1, parsed_command);
}

ParseResult read_getex(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  // Parse PERSIST like KEEPTTL: neither can be combined with an expiry time.
  if (auto read = read_options(words.subspan(1), {{"persist", kKeepTtl}}, parsed_command); !read) {
    return read;
  }
  parsed_command.flags = parsed_command.flags == 0 ? kKeepTtl : parsed_command.flags & kHasExpiry;
  return {};
}

ParseResult read_expire(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  for (const Bytes word : words.subspan(2)) {
    const u16 flag = flags_of(
        word, {{"nx", kIfAbsent}, {"xx", kIfPresent}, {"gt", kIfLater}, {"lt", kIfEarlier}});
    if (flag == 0) return std::unexpected{unsupported_option(word)};
    parsed_command.flags |= flag;
  }
  const auto has = [&](u16 flags) { return (parsed_command.flags & flags) != 0; };
  if (has(kIfAbsent) && has(kIfPresent | kIfLater | kIfEarlier)) {
    return parse_error("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (has(kIfLater) && has(kIfEarlier)) {
    return parse_error("ERR GT and LT options at the same time are not compatible");
  }
  return read_time(words[1], INT64_MIN, parsed_command);
}

ParseResult read_setrange(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = parsed_command.key_storage = {words[0], words[2]};
  if (auto read = read_number(words[1], parsed_command.operands[0]); !read) return read;
  return parsed_command.operands[0] >= 0 ? ParseResult{}
                                         : parse_error("ERR offset is out of range");
}

ParseResult read_bit(Words words, ParsedCommand& parsed_command) {
  const auto is_within = [&](std::size_t at, i64 max_value) {
    i64& number = parsed_command.operands[at];
    return read_number(words[1 + at], number) && number >= 0 && number <= max_value;
  };
  parsed_command.keys = words.first(1);
  if (!is_within(0, UINT32_MAX)) {
    return parse_error("ERR bit offset is not an integer or out of range");
  }
  if (words.size() == 3 && !is_within(1, 1)) {
    return parse_error("ERR bit is not an integer or out of range");
  }
  return {};
}

ParseResult read_bitcount(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(1);
  parsed_command.operands[1] = -1;
  if (words.size() == 1) return {};
  if (words.size() == 2 || words.size() > 4) return bad_syntax();
  if (auto read = parse_default_args(words.first(3), parsed_command); !read) return read;
  if (words.size() == 3 || is_word(words[3], "byte")) return {};
  parsed_command.flags = kInBits;
  return is_word(words[3], "bit") ? ParseResult{} : bad_syntax();
}

ParseResult read_copy(Words words, ParsedCommand& parsed_command) {
  parsed_command.keys = words.first(2);
  for (std::size_t at = 2; at < words.size(); ++at) {
    if (is_word(words[at], "replace")) {
      parsed_command.flags = 0;
      continue;
    }
    if (!is_word(words[at], "db") || at + 1 == words.size()) return bad_syntax();
    at += 1;
    i64 database = 0;
    if (auto read = read_number(words[at], database); !read) return read;
    if (database != 0) return parse_error("ERR DB index is out of range");
  }
  if (as_text(words[0]) != as_text(words[1])) return {};
  return parse_error("ERR source and destination objects are the same");
}

ParseResult read_flush(Words words, ParsedCommand& /*parsed_command*/) {
  if (words.empty()) return {};
  return words.size() == 1 && (is_word(words[0], "sync") || is_word(words[0], "async"))
             ? ParseResult{}
             : bad_syntax();
}

ParseResult read_scan(Words words, ParsedCommand& parsed_command) {
  // Redis reads a cursor with strtoul(), and so takes more forms than for other numbers.
  std::string_view cursor = as_text(words[0]);
  const bool has_sign = cursor.size() > 1 && (cursor[0] == '+' || cursor[0] == '-');
  const bool has_minus = cursor.contains('-');
  cursor.remove_prefix(std::min(cursor.find_first_not_of('0', has_sign ? 1 : 0), cursor.size()));
  if (!cursor.empty() &&
      (has_minus || !read_number(as_bytes(cursor), parsed_command.operands[0]))) {
    return parse_error(kInvalidCursorText);
  }
  parsed_command.key_storage[0] = as_bytes("*");
  parsed_command.keys = std::span{parsed_command.key_storage}.first(1);
  parsed_command.operands[1] = 10;
  for (words = words.subspan(1); words.size() >= 2; words = words.subspan(2)) {
    if (is_word(words[0], "match")) {
      parsed_command.key_storage[0] = words[1];
    } else if (is_word(words[0], "type")) {
      parsed_command.flags = is_word(words[1], "string") ? 0 : kNonStringType;
    } else if (!is_word(words[0], "count")) {
      return bad_syntax();
    } else if (auto read = read_number(words[1], parsed_command.operands[1]); !read) {
      return read;
    }
    if (parsed_command.operands[1] < 1) return bad_syntax();
  }
  return words.empty() ? ParseResult{} : bad_syntax();
}

}  // namespace snowflk::kv
