#include "core/kv/readers.hpp"

#include <algorithm>
#include <bit>
#include <string>

#include "core/wire/number.hpp"

namespace snowflk::kv {
namespace {

using Words = std::span<const Bytes>;
using Read = std::expected<void, CommandError>;

/// The longest TTL that can be added to any timestamp before the year 2109 without overflow.
constexpr i64 kSpanMsMax = INT64_MAX - (i64{1} << 42);

Read refusal(std::string_view text) { return std::unexpected{CommandError{std::string{text}}}; }
Read bad_syntax() { return std::unexpected{syntax_error()}; }

Read read_step_of(i64 step, Words words, Draft& draft) {
  draft.keys = words;
  draft.operands[0] = step;
  return {};
}

Read read_number(Bytes word, i64& number) {
  const auto parsed = wire::parse_integer(as_text(word));
  number = parsed.value_or(0);
  return parsed ? Read{} : refusal(kNotAnIntegerText);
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

/// Parses an expiry time in the unit given by `draft.flags`, and stores it in milliseconds.
Read read_time(Bytes word, i64 least, Draft& draft) {
  i64& time = draft.operands[0];
  if (auto read = read_number(word, time); !read) return read;
  const i64 unit = (draft.flags & kInSeconds) != 0 ? 1000 : 1;
  draft.flags &= static_cast<u16>(~kInSeconds);
  if (time < least || __builtin_mul_overflow(time, unit, &time) ||
      ((draft.flags & kFromNow) != 0 && time > kSpanMsMax)) {
    return refusal("ERR invalid expire time in '" + std::string{draft.name} + "' command");
  }
  return {};
}

/// Reads EX, PX, EXAT or PXAT, and the `others`. An option may be repeated.
Read read_options(Words words, std::initializer_list<Option> others, Draft& draft) {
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
    if (unit != 0 && time != nullptr && (draft.flags & (kTimed | kInSeconds)) != unit) {
      return bad_syntax();
    }
    if (unit != 0) time = &words[at];
    if (flags == kIfEqual) draft.equal_to = &words[at];
    draft.flags |= flags;
  }
  const auto several = [&](unsigned of) { return std::popcount(draft.flags & of) > 1; };
  if (several(kIfAbsent | kIfPresent | kIfEqual) || several(kTimed | kKeepsDeadline)) {
    return bad_syntax();
  }
  return time == nullptr ? Read{} : read_time(*time, 1, draft);
}

}  // namespace

Read read_incr(Words words, Draft& draft) { return read_step_of(1, words, draft); }
Read read_decr(Words words, Draft& draft) { return read_step_of(-1, words, draft); }

Read read_decrby(Words words, Draft& draft) {
  if (const auto read = read_words(words, draft); !read) return read;
  i64& step = draft.operands[0];
  if (step == INT64_MIN) {
    return std::unexpected(CommandError{"ERR decrement would overflow"});
  }
  step = -step;
  return {};
}

Read read_members(Words words, Draft& draft) {
  if (words.size() > kOperandsMax) {
    return std::unexpected(CommandError{"ERR a majority of the members must be left"});
  }
  for (std::size_t at = 0; at < words.size(); ++at) {
    const auto number = wire::parse_integer(as_text(words[at]));
    if (!number) return refusal(kNotAnIntegerText);
    draft.operands[at] = *number;
  }
  return {};
}

Read read_set(Words words, Draft& draft) {
  draft.keys = words.first(2);
  return read_options(words.subspan(2),
                      {{"nx", kIfAbsent},
                       {"xx", kIfPresent},
                       {"get", kReturnOld},
                       {"ifeq", kIfEqual},
                       {"keepttl", kKeepsDeadline}},
                      draft);
}

Read read_setex(Words words, Draft& draft) {
  draft.keys = draft.apart = {words[0], words[2]};
  return read_time(words[1], 1, draft);
}

Read read_getex(Words words, Draft& draft) {
  draft.keys = words.first(1);
  // Parse PERSIST like KEEPTTL: neither can be combined with an expiry time.
  if (auto read = read_options(words.subspan(1), {{"persist", kKeepsDeadline}}, draft); !read) {
    return read;
  }
  draft.flags = draft.flags == 0 ? kKeepsDeadline : draft.flags & kTimed;
  return {};
}

Read read_expire(Words words, Draft& draft) {
  draft.keys = words.first(1);
  for (const Bytes word : words.subspan(2)) {
    const u16 flag = flags_of(
        word, {{"nx", kIfAbsent}, {"xx", kIfPresent}, {"gt", kIfLater}, {"lt", kIfEarlier}});
    if (flag == 0) return std::unexpected{unsupported_option(word)};
    draft.flags |= flag;
  }
  const auto has = [&](u16 flags) { return (draft.flags & flags) != 0; };
  if (has(kIfAbsent) && has(kIfPresent | kIfLater | kIfEarlier)) {
    return refusal("ERR NX and XX, GT or LT options at the same time are not compatible");
  }
  if (has(kIfLater) && has(kIfEarlier)) {
    return refusal("ERR GT and LT options at the same time are not compatible");
  }
  return read_time(words[1], INT64_MIN, draft);
}

Read read_setrange(Words words, Draft& draft) {
  draft.keys = draft.apart = {words[0], words[2]};
  if (auto read = read_number(words[1], draft.operands[0]); !read) return read;
  return draft.operands[0] >= 0 ? Read{} : refusal("ERR offset is out of range");
}

Read read_bit(Words words, Draft& draft) {
  const auto is_within = [&](std::size_t at, i64 most) {
    i64& number = draft.operands[at];
    return read_number(words[1 + at], number) && number >= 0 && number <= most;
  };
  draft.keys = words.first(1);
  if (!is_within(0, UINT32_MAX)) return refusal("ERR bit offset is not an integer or out of range");
  if (words.size() == 3 && !is_within(1, 1)) {
    return refusal("ERR bit is not an integer or out of range");
  }
  return {};
}

Read read_bitcount(Words words, Draft& draft) {
  draft.keys = words.first(1);
  draft.operands[1] = -1;
  if (words.size() == 1) return {};
  if (words.size() == 2 || words.size() > 4) return bad_syntax();
  if (auto read = read_words(words.first(3), draft); !read) return read;
  if (words.size() == 3 || is_word(words[3], "byte")) return {};
  draft.flags = kInBits;
  return is_word(words[3], "bit") ? Read{} : bad_syntax();
}

Read read_copy(Words words, Draft& draft) {
  draft.keys = words.first(2);
  for (std::size_t at = 2; at < words.size(); ++at) {
    if (is_word(words[at], "replace")) {
      draft.flags = 0;
      continue;
    }
    if (!is_word(words[at], "db") || at + 1 == words.size()) return bad_syntax();
    at += 1;
    i64 database = 0;
    if (auto read = read_number(words[at], database); !read) return read;
    if (database != 0) return refusal("ERR DB index is out of range");
  }
  if (as_text(words[0]) != as_text(words[1])) return {};
  return refusal("ERR source and destination objects are the same");
}

Read read_flush(Words words, Draft& /*draft*/) {
  if (words.empty()) return {};
  return words.size() == 1 && (is_word(words[0], "sync") || is_word(words[0], "async"))
             ? Read{}
             : bad_syntax();
}

Read read_scan(Words words, Draft& draft) {
  // Redis reads a cursor with strtoul(), and so takes more forms than for other numbers.
  std::string_view cursor = as_text(words[0]);
  const bool has_sign = cursor.size() > 1 && (cursor[0] == '+' || cursor[0] == '-');
  const bool has_minus = cursor.contains('-');
  cursor.remove_prefix(std::min(cursor.find_first_not_of('0', has_sign ? 1 : 0), cursor.size()));
  if (!cursor.empty() && (has_minus || !read_number(as_bytes(cursor), draft.operands[0]))) {
    return refusal(kInvalidCursorText);
  }
  draft.apart[0] = as_bytes("*");
  draft.keys = std::span{draft.apart}.first(1);
  draft.operands[1] = 10;
  for (words = words.subspan(1); words.size() >= 2; words = words.subspan(2)) {
    if (is_word(words[0], "match")) {
      draft.apart[0] = words[1];
    } else if (is_word(words[0], "type")) {
      draft.flags = is_word(words[1], "string") ? 0 : kOfOtherType;
    } else if (!is_word(words[0], "count")) {
      return bad_syntax();
    } else if (auto read = read_number(words[1], draft.operands[1]); !read) {
      return read;
    }
    if (draft.operands[1] < 1) return bad_syntax();
  }
  return words.empty() ? Read{} : bad_syntax();
}

}  // namespace snowflk::kv
