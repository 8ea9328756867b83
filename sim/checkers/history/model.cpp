#include "sim/checkers/history/model.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "sim/checkers/history/keyspace_model.hpp"

namespace snowflk::sim {
namespace {

// Which of a command's arguments are keys. With `pairs`, the arguments repeat (key, value). With
// `steps`, they repeat ("r" or "w", key, value).
enum class KeyArgumentLayout : u8 { none, one, all, pairs, steps };

struct CommandSignature {
  std::string_view name;
  Verb verb;
  std::size_t words_min;
  std::size_t words_max;
  KeyArgumentLayout keys;
  bool reads_only = false;
};

constexpr std::size_t kUnlimitedWords = SIZE_MAX;

/// In the order of Verb, followed by aliases.
constexpr std::array kSignatures = std::to_array<CommandSignature>({
    {"GET", Verb::get, 2, 2, KeyArgumentLayout::one, true},
    {"SET", Verb::set, 3, kUnlimitedWords, KeyArgumentLayout::one},
    {"DEL", Verb::del, 2, kUnlimitedWords, KeyArgumentLayout::all},
    {"EXISTS", Verb::exists, 2, kUnlimitedWords, KeyArgumentLayout::all, true},
    {"STRLEN", Verb::strlen, 2, 2, KeyArgumentLayout::one, true},
    {"APPEND", Verb::append, 3, 3, KeyArgumentLayout::one},
    {"INCR", Verb::incr, 2, 2, KeyArgumentLayout::one},
    {"DECR", Verb::decr, 2, 2, KeyArgumentLayout::one},
    {"INCRBY", Verb::incrby, 3, 3, KeyArgumentLayout::one},
    {"DECRBY", Verb::decrby, 3, 3, KeyArgumentLayout::one},
    {"MGET", Verb::mget, 2, kUnlimitedWords, KeyArgumentLayout::all, true},
    {"MSET", Verb::mset, 3, kUnlimitedWords, KeyArgumentLayout::pairs},
    {"GETDEL", Verb::getdel, 2, 2, KeyArgumentLayout::one},
    {"DBSIZE", Verb::dbsize, 1, 1, KeyArgumentLayout::none, true},
    {"GETRANGE", Verb::getrange, 4, 4, KeyArgumentLayout::one, true},
    {"TYPE", Verb::type, 2, 2, KeyArgumentLayout::one, true},
    {"RAFT.REPLACE", Verb::replace_member, 3, 3, KeyArgumentLayout::none},
    {"MSETNX", Verb::msetnx, 3, kUnlimitedWords, KeyArgumentLayout::pairs},
    {"RAFT.GIVEUP", Verb::give_up, 2, 5, KeyArgumentLayout::none},
    {"TXN", Verb::txn, 4, kUnlimitedWords, KeyArgumentLayout::steps},
    {"", Verb::keyspace_command, kUnlimitedWords, kUnlimitedWords, KeyArgumentLayout::none},
    {"", Verb::refused, kUnlimitedWords, kUnlimitedWords, KeyArgumentLayout::none},
    {"TOUCH", Verb::exists, 2, kUnlimitedWords, KeyArgumentLayout::all, true},
    {"SUBSTR", Verb::getrange, 4, 4, KeyArgumentLayout::one, true},
    {"SETNX", Verb::set, 3, 3, KeyArgumentLayout::one},
    {"GETSET", Verb::set, 3, 3, KeyArgumentLayout::one},
    {"UNLINK", Verb::del, 2, kUnlimitedWords, KeyArgumentLayout::all},
});

constexpr const CommandSignature& signature_of(Verb verb) {
  return kSignatures[static_cast<std::size_t>(verb)];
}
static_assert(std::ranges::all_of(kSignatures, [](const CommandSignature& row) {
  return signature_of(row.verb).verb == row.verb;
}));

bool matches_uppercase(std::string_view word, std::string_view upper) {
  return std::ranges::equal(word, upper, [](char a, char b) {
    return (a >= 'a' && a <= 'z' ? static_cast<char>(a - 'a' + 'A') : a) == b;
  });
}

bool is_expiry_option(std::string_view word) {
  return matches_uppercase(word, "EX") || matches_uppercase(word, "PX") ||
         matches_uppercase(word, "EXAT") || matches_uppercase(word, "PXAT");
}

/// Parses the options of SET. Returns false for unknown or conflicting options.
bool parse_set_options(Words options, Command& command) {
  for (std::size_t at = 0; at < options.size(); ++at) {
    SetCondition when = SetCondition::always;
    if (matches_uppercase(options[at], "GET")) {
      if (command.returns_old_value) return false;
      command.returns_old_value = true;
      continue;
    }
    if (matches_uppercase(options[at], "KEEPTTL")) {
      command.keeps_ttl = true;
      continue;
    }
    if (is_expiry_option(options[at])) {
      command.expiry_argument = static_cast<u32>(3 + ++at);
      command.traits |= Command::kMaySetExpiry;
      continue;
    }
    if (matches_uppercase(options[at], "NX")) when = SetCondition::absent;
    if (matches_uppercase(options[at], "XX")) when = SetCondition::present;
    if (matches_uppercase(options[at], "IFEQ")) when = SetCondition::equal;
    if (when == SetCondition::always || command.when != SetCondition::always) return false;
    command.when = when;
    if (when != SetCondition::equal) continue;
    at += 1;
    if (at == options.size()) return false;
    command.equal_to = options[at];
  }
  return true;
}

}  // namespace

std::string_view name_of(Verb verb) { return signature_of(verb).name; }

std::expected<Command, std::string> parse_command(Words words) {
  if (words.empty()) return std::unexpected("an empty command");
  const auto signature = std::ranges::find_if(
      kSignatures, [&](const CommandSignature& s) { return matches_uppercase(words[0], s.name); });
  Command command;
  command.words = words;
  if (signature == kSignatures.end()) {
    if (parse_keyspace_command(command)) return command;
    return std::unexpected("the unknown command '" + std::string{words[0].substr(0, 40)} + "'");
  }
  const std::string_view name = signature->name;
  if (words.size() < signature->words_min || words.size() > signature->words_max) {
    return std::unexpected("the wrong number of arguments for " + std::string{name});
  }
  command.verb = signature->verb;
  if (signature->reads_only) command.traits |= Command::kReads;
  if (command.verb == Verb::dbsize) command.traits |= Command::kTouchesAllKeys;
  if (signature->keys == KeyArgumentLayout::pairs && words.size() % 2 == 0) {
    return std::unexpected("a key without a value in " + std::string{name});
  }
  if (signature->keys == KeyArgumentLayout::steps) {
    if (words.size() % 3 != 1) {
      return std::unexpected("a step without a key or a value in " + std::string{name});
    }
    for (std::size_t at = 1; at < words.size(); at += 3) {
      if (words[at] == "r" || words[at] == "w") continue;
      return std::unexpected("a step that is neither r nor w in " + std::string{name});
    }
  }
  if (name == "SETNX") command.when = SetCondition::absent;
  command.returns_integer = name == "SETNX";
  command.returns_old_value = name == "GETSET";
  if (command.verb == Verb::set && !parse_set_options(words.subspan(3), command)) {
    return std::unexpected("SET with unknown or conflicting options");
  }
  if (command.expiry_argument != 0) refuse_bad_arguments(command);
  return command;
}

std::size_t Command::key_count() const {
  if (listed_keys) return listed_keys->size();
  switch (signature_of(verb).keys) {
    case KeyArgumentLayout::none: return 0;
    case KeyArgumentLayout::one: return 1;
    case KeyArgumentLayout::all: return words.size() - 1;
    case KeyArgumentLayout::pairs: return (words.size() - 1) / 2;
    case KeyArgumentLayout::steps: return (words.size() - 1) / 3;
  }
  return 0;
}

std::string_view Command::key(std::size_t at) const {
  SNOWFLK_ASSERT(at < key_count());
  if (listed_keys) return (*listed_keys)[at];
  const KeyArgumentLayout keys = signature_of(verb).keys;
  if (keys == KeyArgumentLayout::steps) return words[3 * at + 2];
  return words[keys == KeyArgumentLayout::pairs ? 2 * at + 1 : at + 1];
}

std::optional<i64> parse_integer(std::string_view text) {
  i64 value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  // Each number has one valid text: "-0", "007" and "+1" are not numbers.
  if (std::to_string(value) != text) return std::nullopt;
  return value;
}

std::string getrange_substring(std::string_view value, i64 start, i64 end) {
  // Redis compares two negative indexes before it converts them to offsets.
  if (start < 0 && end < 0 && start > end) return {};
  const auto size = static_cast<i64>(value.size());
  if (start < 0) start = start < -size ? 0 : start + size;
  if (end < 0) end = end < -size ? 0 : end + size;
  std::string part;
  for (i64 at = start; at <= end && at < size; ++at) part += value[static_cast<std::size_t>(at)];
  return part;
}

namespace reply {

void integer(i64 value, std::string& out) {
  out += ':';
  out += std::to_string(value);
  out += "\r\n";
}

void bulk(std::string_view value, std::string& out) {
  out += '$';
  out += std::to_string(value.size());
  out += "\r\n";
  out += value;
  out += "\r\n";
}

void bulk_or_nil(const std::optional<std::string_view>& value, std::string& out) {
  if (value) {
    bulk(*value, out);
  } else {
    out += kNil;
  }
}

void array(std::size_t count, std::string& out) {
  out += '*';
  out += std::to_string(count);
  out += "\r\n";
}

}  // namespace reply

std::string_view Model::apply(const Command& command) {
  reply_.clear();
  if (command.has(Command::kWatchesKeys) && !last_write_by_slot_) last_write_by_slot_.emplace();
  run_on_keyspace(command, *this, reply_);
  return reply_;
}

void Model::begin_entry(i64 time) {
  time_ = time;
  index_ = index_.value_or(0) + 1;
  changed_keys_.clear();
  std::vector<std::string> expired;
  for (const auto& [key, deadline] : expiry_times_) {
    if (deadline < time) expired.push_back(key);
  }
  for (const std::string& key : expired) remove_key(key);
}

std::optional<std::string_view> Model::find(std::string_view key) const {
  const auto found = map_.find(key);
  if (found == map_.end()) return std::nullopt;
  return found->second;
}

i64 Model::deadline(std::string_view key) const {
  const auto found = expiry_times_.find(key);
  return found == expiry_times_.end() ? 0 : found->second;
}

std::vector<std::string> Model::keys() const {
  std::vector<std::string> all;
  for (const auto& [key, value] : map_) all.push_back(key);
  return all;
}

bool Model::has_changed(std::string_view key, u64 index) const {
  if (!last_write_by_slot_) return true;
  const auto is_later = [&](const auto& write) { return write.second > index; };
  const auto slot = last_write_by_slot_->find(watch_slot_of(key));
  if (slot == last_write_by_slot_->end() || !is_later(*slot)) return false;
  const auto key_write = last_write_by_hash_.find(watch_hash_of(key));
  if (index < last_inexact_watch_index_ ||
      (key_write != last_write_by_hash_.end() && is_later(*key_write))) {
    return true;
  }
  return static_cast<u64>(std::ranges::count_if(last_write_by_hash_, is_later)) >
         exact_watch_limit_;
}

void Model::put(std::string_view key, std::string_view value, i64 deadline) {
  const std::string name{key};
  map_.insert_or_assign(name, std::string{value});
  expiry_times_.erase(name);
  if (deadline != 0) expiry_times_[name] = deadline;
  if (index_) changed_keys_.push_back(name);
  record_watch_write(key);
}

void Model::erase(std::string_view key) {
  remove_key(std::string{key});
  record_watch_write(key);
}

void Model::flush() {
  for (const std::string& key : keys()) remove_key(key);
}

void Model::remove_key(const std::string& key) {
  map_.erase(key);
  expiry_times_.erase(key);
  if (index_) changed_keys_.push_back(key);
}

void Model::record_watch_write(std::string_view key) {
  if (!last_write_by_slot_ || !index_) return;
  (*last_write_by_slot_)[watch_slot_of(key)] = *index_;
  last_write_by_hash_.insert_or_assign(watch_hash_of(key), *index_);
  if (exact_watch_limit_ == 0) last_inexact_watch_index_ = *index_;
}

}  // namespace snowflk::sim
