#include "sim/checkers/history/linear_problem.hpp"

#include <map>
#include <numeric>

#include "sim/checkers/history/keyspace_model.hpp"

namespace snowflk::sim {

std::span<const u32> LinearProblem::partition(std::size_t at) const {
  const u32 begin = at == 0 ? 0 : partition_ends[at - 1];
  return std::span{op_indexes}.subspan(begin, partition_ends[at] - begin);
}

namespace {

/// Groups the keys that must be checked together: a union-find forest with path halving.
class KeyUnionFind {
 public:
  explicit KeyUnionFind(u32 count) : parents_(count) {
    std::iota(parents_.begin(), parents_.end(), 0U);
  }
  u32 root(u32 at) {
    while (parents_[at] != at) {
      parents_[at] = parents_[parents_[at]];
      at = parents_[at];
    }
    return at;
  }
  /// The smaller number becomes the root, so that partitions are in the order of their keys.
  void join(u32 a, u32 b) {
    a = root(a);
    b = root(b);
    if (a < b) parents_[b] = a;
    if (b < a) parents_[a] = b;
  }

 private:
  std::vector<u32> parents_;
};

Participation participation_of(const Operation& operation, const Command& command) {
  switch (operation.outcome) {
    case Outcome::ok: return Participation::required;
    case Outcome::failed: return Participation::excluded;
    case Outcome::pending:
    case Outcome::unknown:
      // A read of unknown outcome gives no information and changes nothing.
      return command.reads_only() ? Participation::excluded : Participation::optional;
  }
  return Participation::excluded;
}

/// Returns the contents of a bulk string such as "$1\r\nx\r\n", or nullopt for other replies.
std::optional<std::string_view> bulk_value(std::string_view reply) {
  const std::size_t line = reply.find("\r\n");
  if (!reply.starts_with('$') || line == std::string_view::npos) return std::nullopt;
  const std::optional<i64> size = parse_integer(reply.substr(1, line - 1));
  if (!size || *size < 0) return std::nullopt;
  if (reply.size() != line + 4 + static_cast<u64>(*size)) return std::nullopt;
  return reply.substr(line + 2, static_cast<u64>(*size));
}

/// Marks plain GETs and SETs. They make up most histories, and the search handles them by value id
/// without running the model.
void mark_plain_get_or_set(LinearOperation& operation, ValueTable& values) {
  const Command& command = operation.command;
  if (command.verb == Verb::set && command.when == SetCondition::always &&
      !command.returns_old_value && command.is_simple()) {
    operation.is_plain_set = operation.accepts_any_reply || operation.reply == reply::kOk;
    if (operation.is_plain_set) operation.value = values.intern(command.words[2]);
  }
  if (command.verb == Verb::get && !operation.accepts_any_reply) {
    const std::optional<std::string_view> value = bulk_value(operation.reply);
    operation.is_plain_get = value || operation.reply == reply::kNil;
    if (value) operation.value = values.intern(*value);
  }
}

/// Whether this is a read, or a command whose reply says that it changed nothing.
bool never_writes(const LinearOperation& operation) {
  const Command& command = operation.command;
  if (command.reads_only()) return true;
  if (operation.accepts_any_reply) return false;
  if (operation.reply.starts_with('-') || operation.reply == reply::kAborted) return true;
  if (operation.reply == reply::kNil) {
    return command.verb == Verb::getdel ||
           (command.verb == Verb::set && !command.returns_old_value);
  }
  const bool replies_with_count = command.verb == Verb::del || command.verb == Verb::msetnx;
  return replies_with_count && operation.reply == ":0\r\n";
}

class LinearProblemBuilder {
 public:
  explicit LinearProblemBuilder(const History& history) : history_(history) { collect_words(); }

  LinearProblem build(const HistoryRules& rules) {
    problem_.history = &history_;
    problem_.expiry_rules = rules.expiry;
    u32 word = 0;
    for (u32 at = 0; at < history_.operations().size(); ++at) {
      const Operation& operation = history_.operations()[at];
      add(operation, OperationId{at}, Words{problem_.words}.subspan(word, operation.word_count));
      word += operation.word_count;
    }
    problem_.key_count = problem_.keys.size() - 1;
    for (LinearOperation& operation : problem_.operations) {
      if (!problem_.is_simple && operation.command.keeps_ttl) operation.is_plain_set = false;
    }
    if (rules.checks_watches) link_watches();
    partition_by_key();
    return std::move(problem_);
  }

 private:
  /// Gathers all words first, because spans into the vector must stay valid.
  void collect_words() {
    std::vector<std::string_view> words;
    for (const Operation& operation : history_.operations()) {
      history_.words(operation, words);
      problem_.words.insert(problem_.words.end(), words.begin(), words.end());
    }
    problem_.operations.reserve(history_.operations().size());
  }

  void add(const Operation& operation, OperationId id, Words words) {
    const auto command = parse_command(words);
    if (!command) return;
    LinearOperation linear;
    linear.command = *command;
    linear.id = id;
    linear.participation = participation_of(operation, *command);
    if (linear.participation == Participation::excluded) return;
    linear.invoked = operation.invoked_event;
    linear.returned = operation.returned_event;
    linear.reply = history_.reply(operation);
    linear.accepts_any_reply =
        linear.participation == Participation::optional || linear.reply.empty();
    linear.first_key_offset = static_cast<u32>(problem_.operation_key_indexes.size());
    for (std::size_t key = 0; key < command->key_count(); ++key) {
      problem_.operation_key_indexes.push_back(problem_.keys.intern(command->key(key)) - 1);
      const bool is_mset = command->verb == Verb::mset;
      problem_.mset_value_ids.push_back(is_mset ? problem_.values.intern(words[2 + 2 * key])
                                                : kAbsent);
    }
    linear.never_writes = never_writes(linear);
    mark_plain_get_or_set(linear, problem_.values);
    linear.command.recorded = linear.reply;
    problem_.operations.push_back(linear);
    problem_.is_simple = problem_.is_simple && command->is_simple();
    if (linear.never_writes) return;
    problem_.needs_time = problem_.needs_time || command->has(Command::kNeedsTime);
    for (u32 key = 0; command->has(Command::kMaySetExpiry) && key < command->key_count(); ++key) {
      add_expiry(linear, key);
    }
  }

  void add_expiry(const LinearOperation& ttl_command, u32 key) {
    LinearOperation& expiry = problem_.operations.emplace_back();
    problem_.expiry_words.push_back({"EXPIRED", ttl_command.command.key(key)});
    expiry.command.verb = Verb::del;
    expiry.command.words = problem_.expiry_words.back();
    expiry.id = ttl_command.id;
    expiry.invoked = ttl_command.invoked;
    expiry.returned = kNoEvent;
    expiry.first_key_offset = ttl_command.first_key_offset + key;
    expiry.participation = Participation::optional;
    expiry.accepts_any_reply = expiry.is_expiry = true;
  }

  /// Finds the WATCH of each precondition of a transaction that may have committed.
  void link_watches() {
    std::map<WatchToken, bool> was_returned;
    for (const LinearOperation& operation : problem_.operations) {
      if (operation.never_writes) continue;
      for (const WatchToken& token : watch_conditions(operation.command)) {
        was_returned[token] = false;
      }
    }
    problem_.watch_tokens.assign(problem_.operation_key_indexes.size(), -1);
    for (LinearOperation& operation : problem_.operations) {
      if (!operation.command.has(Command::kWatchesKeys)) continue;
      std::string_view reply = operation.reply;
      for (std::size_t key = 0; key < operation.command.key_count(); ++key) {
        reply.remove_prefix(reply.find(':') + 1);
        const i64 token = parse_integer(reply.substr(0, reply.find('\r'))).value_or(-1);
        const auto found = was_returned.find({operation.command.key(key), token});
        if (found == was_returned.end()) continue;
        found->second = true;
        problem_.watch_tokens[operation.first_key_offset + key] = token;
        operation.has_watch_token = true;
        operation.never_writes = false;  // It changes the key's metadata.
      }
    }
    for (const LinearOperation& operation : problem_.operations) {
      if (operation.never_writes || operation.accepts_any_reply) continue;
      for (const WatchToken& token : watch_conditions(operation.command)) {
        if (!was_returned[token]) problem_.unwatched_transaction = operation.id;
      }
    }
  }

  void partition_by_key() {
    KeyUnionFind key_groups{problem_.key_count + 1};  // one more, for a DBSIZE without any keys
    bool joins_all_keys = false;
    for (const LinearOperation& operation : problem_.operations) {
      const std::size_t count = operation.command.key_count();
      for (std::size_t key = 1; key < count; ++key) {
        key_groups.join(problem_.key_index(operation, 0), problem_.key_index(operation, key));
      }
      joins_all_keys = joins_all_keys || operation.command.has(Command::kTouchesAllKeys);
    }
    for (u32 key = 0; joins_all_keys && key < problem_.key_count; ++key) {
      key_groups.join(key, problem_.key_count);
    }
    std::vector<u32> sizes(problem_.key_count + 2, 0);
    std::vector<u32> roots;
    roots.reserve(problem_.operations.size());
    for (const LinearOperation& operation : problem_.operations) {
      const bool has_no_keys = operation.command.key_count() == 0;
      roots.push_back(
          key_groups.root(has_no_keys ? problem_.key_count : problem_.key_index(operation, 0)));
      sizes[roots.back() + 1] += 1;
    }
    sort_into_partitions(roots, sizes);
  }

  /// Groups the operations by partition with a stable counting sort. On entry, `ends[root + 1]` is
  /// the size of the partition `root`.
  void sort_into_partitions(const std::vector<u32>& roots, std::vector<u32>& ends) {
    for (std::size_t at = 1; at < ends.size(); ++at) {
      const bool empty = ends[at] == 0;
      ends[at] += ends[at - 1];
      if (!empty) problem_.partition_ends.push_back(ends[at]);
    }
    problem_.op_indexes.resize(roots.size());
    for (u32 at = 0; at < roots.size(); ++at) problem_.op_indexes[ends[roots[at]]++] = at;
  }

  const History& history_;
  LinearProblem problem_;
};

}  // namespace

LinearProblem make_linear_problem(const History& history, const HistoryRules& rules) {
  return LinearProblemBuilder{history}.build(rules);
}

}  // namespace snowflk::sim
