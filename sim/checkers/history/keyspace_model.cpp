#include "sim/checkers/history/keyspace_model.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/hash.hpp"
#include "core/kv/command.hpp"
#include "core/kv/float_sum.hpp"
#include "core/kv/glob.hpp"

namespace snowflk::sim {
namespace {

bool is_keyword(std::string_view word, std::string_view lowercase) {
  return kv::equals_ignore_case(as_bytes(word), lowercase);
}

/// An expiry argument: a TTL or an absolute time.
struct ExpiryArgument {
  i64 ms = 0;
  bool is_absolute = false;
};

/// `unit`: an option or a command, such as EX, PXAT or PEXPIRE.
ExpiryArgument parse_expiry_argument(std::string_view unit, std::string_view number) {
  return {parse_integer(number).value_or(0) * (is_keyword(unit.substr(0, 1), "p") ? 1 : 1000),
          is_keyword(unit.substr(unit.size() - 2), "at")};
}

/// Splits SNOWFLK.EXEC into its subcommands. REQUIRES: it is well-formed.
std::vector<Words> subcommands_of(Words words) {
  std::vector<Words> subcommands;
  for (words = words.subspan(1); !words.empty();
       words = words.subspan(1 + subcommands.back().size())) {
    subcommands.push_back(
        words.subspan(1, static_cast<std::size_t>(parse_integer(words[0]).value_or(0))));
  }
  return subcommands;
}

/// Executes one command whose arguments have been validated.
class KeyspaceCall {
 public:
  KeyspaceCall(const Command& command, ModelKeyspace& keys, std::string& out)
      : command_(command), words_(command.words), keys_(keys), out_(out) {}

  // The next four methods implement the CommandState concept of model.hpp.
  [[nodiscard]] std::optional<std::string_view> find(std::size_t at) const {
    return keys_.find(command_.key(at));
  }
  void put(std::size_t at, std::string_view value) {
    const Verb verb = command_.verb;
    const bool overwrites =
        verb == Verb::set || verb == Verb::mset || verb == Verb::msetnx || verb == Verb::txn;
    const std::string_view key = command_.key(at);
    keys_.put(key, value, overwrites && !command_.keeps_ttl ? 0 : keys_.deadline(key));
    if (const std::size_t time = command_.expiry_argument; time != 0) {
      set_expiry(parse_expiry_argument(words_[time - 1], words_[time]));
    }
  }
  void erase(std::size_t at) { keys_.erase(command_.key(at)); }
  [[nodiscard]] std::size_t size() const { return keys_.size(); }

  void setex() {
    put(0, words_[3]);
    set_expiry(parse_expiry_argument(words_[0], words_[2]));
    out_ += reply::kOk;
  }
  void getex() {
    reply::bulk_or_nil(find(0), out_);
    if (!find(0) || words_.size() == 2) return;
    if (!is_keyword(words_[2], "persist")) {
      return set_expiry(parse_expiry_argument(words_[2], words_.back()));
    }
    if (deadline() != 0) keys_.put(words_[1], value(), 0);
  }
  void persist() {
    reply_bool(deadline() != 0);
    if (deadline() != 0) keys_.put(words_[1], value(), 0);
  }
  void expire() {
    const ExpiryArgument expiry = parse_expiry_argument(words_[0], words_[2]);
    if (!find(0) || (deadline() != 0 ? has_flag("nx") : has_flag("xx") || has_flag("gt"))) {
      return reply_bool(false);
    }
    if (deadline() != 0 && (has_flag("gt") || has_flag("lt"))) {
      if (!keys_.time() && expiry.ms >= 0) {
        return reply_range(keys_.move_deadline(words_[1], new_deadline(expiry), has_flag("gt")));
      }
      if (has_flag("gt") ? expiry_time(expiry) <= deadline() : expiry_time(expiry) >= deadline()) {
        return reply_bool(false);
      }
    }
    set_expiry(expiry);
    reply_bool(true);
  }
  void ttl() {
    if (deadline() == 0) return reply::integer(find(0) ? -1 : -2, out_);
    // TTL and PTTL, the short names, are relative. EXPIRETIME and PEXPIRETIME are absolute.
    const bool is_absolute = words_[0].size() > 4;
    const auto in_unit = [&](i64 ms) {
      if (is_keyword(words_[0].substr(0, 1), "p")) return ms;
      return static_cast<i64>((static_cast<u64>(ms) + 500) / 1000);
    };
    if (const auto time = keys_.time()) {
      return reply::integer(in_unit(deadline() - (is_absolute ? keys_.clock_lead() : *time)), out_);
    }
    const IntegerRange ms = keys_.estimate_ttl(deadline(), is_absolute);
    reply_range({in_unit(ms.min), ms.max == INT64_MAX ? INT64_MAX : in_unit(ms.max)});
  }

  void copy() {
    const bool should_copy = find(0) && (!find(1) || has_flag("replace"));
    if (should_copy) keys_.put(words_[2], value(), deadline());
    reply_bool(should_copy);
  }
  void rename() {
    if (!find(0)) return fail("ERR no such key");
    const bool overwrites = is_keyword(words_[0], "rename");
    const bool should_move = words_[1] != words_[2] && (overwrites || !find(1));
    if (should_move) keys_.put(words_[2], value(), deadline());
    if (should_move) erase(0);
    overwrites ? void(out_ += reply::kOk) : reply_bool(should_move);
  }
  void delifeq() {
    reply_bool(find(0) == words_[2]);
    if (find(0) == words_[2]) erase(0);
  }
  void incrbyfloat() {
    const auto sum = kv::float_sum(find(0).value_or("0"), words_[2]);
    if (!sum) return fail(sum.error());
    put(0, *sum);
    reply::bulk(*sum, out_);
  }

  void setrange() {
    std::string text = value();
    if (const std::string_view part = words_[3]; !part.empty()) {
      if (offset() + part.size() > kValueBytesMax) return void(out_ += reply::kValueTooLong);
      text.resize(std::max<u64>(text.size(), offset()));
      put(0, text.replace(offset(), part.size(), part));
    }
    reply::integer(std::ssize(text), out_);
  }
  void getbit() { reply_bool(getrange_substring(bits(), number(2), number(2)) == "1"); }
  void setbit() {
    if (offset() >= 8 * kValueBytesMax) return void(out_ += reply::kValueTooLong);
    getbit();
    std::string text = value();
    text.resize(std::max<u64>(text.size(), offset() / 8 + 1));
    const int mask = 128 >> offset() % 8;
    char& byte = text[offset() / 8];
    byte = static_cast<char>(words_[3] == "1" ? byte | mask : byte & ~mask);
    if (text != value()) put(0, text);
  }
  void bitcount() {
    std::string bits_in_range = bits();
    if (words_.size() > 2) {
      bits_in_range = has_flag("bit") ? getrange_substring(bits_in_range, number(2), number(3))
                                      : bits_of(getrange_substring(value(), number(2), number(3)));
    }
    reply::integer(std::ranges::count(bits_in_range, '1'), out_);
  }

  void flush() {
    keys_.flush();
    out_ += reply::kOk;
  }
  void keys() {
    if (is_listing_over_limit(command_, words_[1], keys_)) return void(out_ += command_.recorded);
    reply_key_list(matching_keys(words_[1]));
  }
  void randomkey() {
    std::string chosen{reply::kNil};
    for (const std::string& key : keys_.keys()) {
      chosen.clear();
      reply::bulk(key, chosen);
      if (chosen == command_.recorded) break;
    }
    out_ += chosen;
  }
  /// A SCAN that completes in one call must return all matching keys. Other calls may return any
  /// subset.
  void scan() {
    const std::string_view pattern = option("match", "*");
    if (is_listing_over_limit(command_, pattern, keys_)) return void(out_ += command_.recorded);
    std::vector<std::string> found = matching_keys(pattern);
    if (!is_keyword(option("type", "string"), "string")) found.clear();
    std::string_view rest = command_.recorded;
    if (words_[1] != "0" && rest.starts_with('-')) return fail(kv::kInvalidCursorText);
    const auto take_line = [&] {
      const std::string_view line = rest.substr(0, rest.find('\r'));
      rest.remove_prefix(std::min(rest.size(), line.size() + 2));
      return line;
    };
    const std::array header_lines{take_line(), take_line(), take_line(), take_line()};
    const std::string_view cursor = header_lines[2].empty() ? "0" : header_lines[2];
    std::vector<std::string> returned_keys;
    for (const std::string& key : found) {
      std::string item;
      reply::bulk(key, item);
      if (!rest.starts_with(item)) continue;
      rest.remove_prefix(item.size());
      returned_keys.push_back(key);
    }
    reply::array(2, out_);
    reply::bulk(cursor, out_);
    reply_key_list(words_[1] == "0" && cursor == "0" ? found : returned_keys);
  }

  void watch() {
    reply::array(command_.key_count(), out_);
    const auto index = keys_.index();
    for (std::size_t at = 0; at < command_.key_count(); ++at) {
      if (!index) reply_range({});
      if (index) reply::integer(static_cast<i64>(2 * *index + (find(at) ? 1 : 0)), out_);
    }
  }
  void exec() {
    std::vector<Words> commands;
    for (const Words part : subcommands_of(words_)) {
      if (!is_keyword(part[0], "unchanged")) {
        commands.push_back(part);
      } else if (has_changed(part[1], static_cast<u64>(parse_integer(part[2]).value_or(0)))) {
        return void(out_ += reply::kAborted);
      }
    }
    if (is_transaction_over_limit(command_, keys_)) return void(out_ += command_.recorded);
    reply::array(commands.size(), out_);
    for (const Words part : commands) run_subcommand(part);
  }
  void run_subcommand(Words part) {
    std::vector<std::byte> bytes;
    if (is_keyword(part[0], "unwatch")) {
      out_ += reply::kOk;
    } else if (is_keyword(part[0], "ping") || is_keyword(part[0], "echo")) {
      if (part.size() > 2) return fail(kv::wrong_arity("ping").text);
      part.size() == 1 ? void(out_ += "+PONG\r\n") : reply::bulk(part[1], out_);
    } else if (const auto encoded = kv::encode_command(part, bytes); !encoded) {
      fail(encoded.error().text);
    } else if (const auto command = parse_command(part)) {
      run_on_keyspace(*command, keys_, out_);
    }
  }

 private:
  /// Without the log, any transaction that watches a key may abort, because WATCH slots can
  /// collide.
  [[nodiscard]] bool has_changed(std::string_view key, u64 token) const {
    if (token % 2 == 1 && !keys_.find(key)) return true;
    if (keys_.index()) return keys_.has_changed(key, token / 2) || keys_.index() <= token / 2;
    return command_.recorded == reply::kAborted || keys_.is_stale(key, static_cast<i64>(token));
  }

  [[nodiscard]] std::string value() const { return std::string{find(0).value_or("")}; }
  [[nodiscard]] i64 deadline() const { return keys_.deadline(words_[1]); }
  [[nodiscard]] i64 number(std::size_t at) const { return parse_integer(words_[at]).value_or(0); }
  [[nodiscard]] u64 offset() const { return static_cast<u64>(number(2)); }
  [[nodiscard]] bool has_flag(std::string_view flag) const {
    return std::ranges::any_of(words_.subspan(3),
                               [&](std::string_view word) { return is_keyword(word, flag); });
  }
  [[nodiscard]] std::string_view option(std::string_view name, std::string_view chosen) const {
    for (std::size_t at = 2; at < words_.size(); at += 2) {
      if (is_keyword(words_[at], name)) chosen = words_[at + 1];
    }
    return chosen;
  }
  static std::string bits_of(std::string_view text) {
    std::string bits;
    for (const char byte : text) {
      for (int mask = 128; mask != 0; mask /= 2) bits += (byte & mask) != 0 ? '1' : '0';
    }
    return bits;
  }
  [[nodiscard]] std::string bits() const { return bits_of(value()); }
  [[nodiscard]] std::vector<std::string> matching_keys(std::string_view pattern) const {
    std::vector<std::string> found = keys_.keys();
    std::erase_if(found, [&](const std::string& key) { return !kv::Glob{pattern}.matches(key); });
    return found;
  }

  [[nodiscard]] i64 expiry_time(ExpiryArgument expiry) const {
    const i64 from = expiry.is_absolute ? keys_.clock_lead() : keys_.time().value_or(0);
    return from + std::min(expiry.ms, INT64_MAX - from);
  }
  i64 new_deadline(ExpiryArgument expiry) {
    if (keys_.time()) return expiry_time(expiry);
    return keys_.estimate_deadline(expiry.ms, expiry.is_absolute);
  }
  void set_expiry(ExpiryArgument expiry) {
    if (expiry_time(expiry) <= keys_.time().value_or(0)) return erase(0);
    keys_.put(words_[1], value(), new_deadline(expiry));
  }
  void reply_range(IntegerRange range) {
    out_ += ":?";
    if (range != IntegerRange{}) out_ += fmt::format("{} {}", range.min, range.max);
    out_ += "\r\n";
  }
  void reply_bool(bool result) { reply::integer(result ? 1 : 0, out_); }
  void fail(std::string_view error) { out_.append("-").append(error).append("\r\n"); }
  void reply_key_list(const std::vector<std::string>& found) {
    reply::array(found.size(), out_);
    for (const std::string& key : found) reply::bulk(key, out_);
  }

  const Command& command_;
  Words words_;
  ModelKeyspace& keys_;
  std::string& out_;
};

struct KeyspaceCommandSpec {
  std::string_view name;
  void (KeyspaceCall::*run)();
  std::size_t keys = 1;  // maximum number of key arguments
  u8 traits = 0;
};

constexpr u8 kListsKeys = Command::kReads | Command::kTouchesAllKeys;
constexpr std::array kKeyspaceCommandSpecs = std::to_array<KeyspaceCommandSpec>({
    {"setex", &KeyspaceCall::setex, 1, Command::kMaySetExpiry},
    {"psetex", &KeyspaceCall::setex, 1, Command::kMaySetExpiry},
    {"getex", &KeyspaceCall::getex, 1, Command::kMaySetExpiry},
    {"expire", &KeyspaceCall::expire, 1, Command::kMaySetExpiry},
    {"pexpire", &KeyspaceCall::expire, 1, Command::kMaySetExpiry},
    {"expireat", &KeyspaceCall::expire, 1, Command::kMaySetExpiry},
    {"pexpireat", &KeyspaceCall::expire, 1, Command::kMaySetExpiry},
    {"persist", &KeyspaceCall::persist},
    {"ttl", &KeyspaceCall::ttl, 1, Command::kReads},
    {"pttl", &KeyspaceCall::ttl, 1, Command::kReads},
    {"expiretime", &KeyspaceCall::ttl, 1, Command::kReads},
    {"pexpiretime", &KeyspaceCall::ttl, 1, Command::kReads},
    {"copy", &KeyspaceCall::copy, 2, Command::kMaySetExpiry},
    {"rename", &KeyspaceCall::rename, 2, Command::kMaySetExpiry},
    {"renamenx", &KeyspaceCall::rename, 2, Command::kMaySetExpiry},
    {"delifeq", &KeyspaceCall::delifeq},
    {"incrbyfloat", &KeyspaceCall::incrbyfloat},
    {"setrange", &KeyspaceCall::setrange},
    {"getbit", &KeyspaceCall::getbit, 1, Command::kReads},
    {"setbit", &KeyspaceCall::setbit},
    {"bitcount", &KeyspaceCall::bitcount, 1, Command::kReads},
    {"flushall", &KeyspaceCall::flush, 0, Command::kTouchesAllKeys},
    {"flushdb", &KeyspaceCall::flush, 0, Command::kTouchesAllKeys},
    {"keys", &KeyspaceCall::keys, 0, kListsKeys},
    {"scan", &KeyspaceCall::scan, 0, kListsKeys},
    {"randomkey", &KeyspaceCall::randomkey, 0, kListsKeys},
    {"snowflk.watch", &KeyspaceCall::watch, SIZE_MAX, Command::kReads | Command::kWatchesKeys},
    {"snowflk.exec", &KeyspaceCall::exec, 0},
    {"snowflk.exec_ro", &KeyspaceCall::exec, 0, Command::kReads},
});

/// Returns true if the command may delete its key immediately, depending on the current time.
bool may_delete_by_time(Words words) {
  const auto has_flag = [&](std::string_view lowercase) {
    return std::ranges::any_of(words,
                               [&](std::string_view word) { return is_keyword(word, lowercase); });
  };
  return has_flag("exat") || has_flag("pxat") || has_flag("expireat") || has_flag("pexpireat") ||
         (has_flag("lt") && has_flag("0"));
}

void add_subcommands(Command& command, std::vector<std::string_view>& keys) {
  bool depends_on_time = false;
  for (const Words words : subcommands_of(command.words)) {
    if (is_keyword(words[0], "unchanged")) keys.push_back(words[1]);
    const auto part = parse_command(words);
    if (!part) continue;
    for (std::size_t at = 0; at < part->key_count(); ++at) keys.push_back(part->key(at));
    command.traits |=
        static_cast<u8>(part->traits & (Command::kTouchesAllKeys | Command::kMaySetExpiry));
    if (depends_on_time) command.traits |= Command::kNeedsTime;
    depends_on_time = may_delete_by_time(words);
  }
}

/// `range` has the form "min max".
bool is_in_range(std::optional<i64> number, std::string_view range) {
  const std::size_t space = range.find(' ');
  return space != std::string_view::npos && parse_integer(range.substr(0, space)) <= number &&
         number <= parse_integer(range.substr(space + 1));
}

}  // namespace

std::vector<WatchToken> watch_conditions(const Command& command) {
  std::vector<WatchToken> conditions;
  if (command.verb != Verb::keyspace_command ||
      kKeyspaceCommandSpecs[command.row].run != &KeyspaceCall::exec) {
    return conditions;
  }
  for (const Words words : subcommands_of(command.words)) {
    if (!is_keyword(words[0], "unchanged")) continue;
    conditions.emplace_back(words[1], parse_integer(words[2]).value_or(0));
  }
  return conditions;
}

bool parse_keyspace_command(Command& command) {
  const Words words = command.words;
  const auto row = std::ranges::find_if(kKeyspaceCommandSpecs, [&](const KeyspaceCommandSpec& it) {
    return is_keyword(words[0], it.name);
  });
  if (row == kKeyspaceCommandSpecs.end()) return false;
  if (refuse_bad_arguments(command)) return true;
  command.verb = Verb::keyspace_command;
  command.row = static_cast<u8>(row - kKeyspaceCommandSpecs.begin());
  command.traits = row->traits;
  const Words key_args = words.subspan(1, std::min(row->keys, words.size() - 1));
  std::vector<std::string_view> keys{key_args.begin(), key_args.end()};
  if (row->run == &KeyspaceCall::exec) add_subcommands(command, keys);
  command.listed_keys = std::make_shared<const std::vector<std::string_view>>(std::move(keys));
  return true;
}

bool refuse_bad_arguments(Command& command) {
  std::vector<std::byte> bytes;
  if (kv::encode_command(command.words, bytes)) return false;
  command.verb = Verb::refused;
  command.traits = Command::kReads;
  return true;
}

void run_on_keyspace(const Command& command, ModelKeyspace& keys, std::string& out) {
  KeyspaceCall call{command, keys, out};
  if (command.verb == Verb::refused) return call.run_subcommand(command.words);
  if (command.verb == Verb::keyspace_command) {
    return (call.*kKeyspaceCommandSpecs[command.row].run)();
  }
  run(command, call, out);
}

bool reply_matches(std::string_view expected, std::string_view recorded) {
  for (;;) {
    const auto common_length =
        static_cast<std::size_t>(std::ranges::mismatch(expected, recorded).in1 - expected.begin());
    if (common_length == expected.size()) return common_length == recorded.size();
    const std::size_t end = recorded.find_first_not_of("0123456789", common_length);
    if (common_length == 0 || end == common_length || end == std::string_view::npos) return false;
    if (!expected.substr(common_length - 1).starts_with(":?")) return false;
    expected.remove_prefix(common_length + 1);
    const std::string_view range = expected.substr(0, expected.find('\r'));
    const auto number = parse_integer(recorded.substr(common_length, end - common_length));
    if (!range.empty() && !is_in_range(number, range)) return false;
    expected.remove_prefix(range.size());
    recorded.remove_prefix(end);
  }
}

u64 watch_hash_of(std::string_view key) { return hash64(as_bytes(key), 0); }

u64 watch_slot_of(std::string_view key) {
  constexpr u64 kModelWatchSlots = 16384;
  return watch_hash_of(key) % kModelWatchSlots;
}

}  // namespace snowflk::sim
