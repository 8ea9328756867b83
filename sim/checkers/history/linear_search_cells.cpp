// The values of the keys during a search: how an operation changes them, and how that is undone.
#include <algorithm>

#include "core/base/hash.hpp"
#include "sim/checkers/history/keyspace_model.hpp"
#include "sim/checkers/history/linear_search.hpp"

namespace snowflk::sim {

/// Adapts the values of one operation's keys to the model's CommandState concept.
struct SearchState {
  LinearSearch& search;
  const LinearOperation& operation;

  std::optional<std::string_view> find(std::size_t at) const {
    const ValueId value = value_of(search.key_states_[search.problem_.key_index(operation, at)]);
    if (value == kAbsent) return std::nullopt;
    return search.problem_.values.text(value);
  }
  void put(std::size_t at, std::string_view text) {
    const ValueId written_value = search.problem_.mset_value_ids[operation.first_key_offset + at];
    search.assign(search.problem_.key_index(operation, at),
                  written_value != kAbsent ? written_value : search.problem_.values.intern(text));
  }
  void erase(std::size_t at) { search.assign(search.problem_.key_index(operation, at), kAbsent); }
  [[nodiscard]] std::size_t size() const { return search.live_key_count_; }
};

/// Adapts all keys to ModelKeyspace, for histories that need keyspace_model.hpp.
class SearchKeyspace final : public ModelKeyspace {
 public:
  SearchKeyspace(LinearSearch& search, const Operation& operation)
      : search_(search), problem_(search.problem_), operation_(operation) {}

  [[nodiscard]] std::optional<std::string_view> find(std::string_view key) const override {
    const ValueId value = value_of(state_of(key));
    if (value == kAbsent) return std::nullopt;
    return problem_.values.text(value);
  }
  [[nodiscard]] i64 deadline(std::string_view key) const override {
    return deadline_of(state_of(key));
  }
  [[nodiscard]] std::size_t size() const override { return search_.live_key_count_; }
  [[nodiscard]] std::vector<std::string> keys() const override {
    std::vector<std::string> all;
    for (u32 key_index = 0; key_index < problem_.key_count; ++key_index) {
      if (value_of(search_.key_states_[key_index]) != kAbsent) {
        all.emplace_back(problem_.keys.text(key_index + 1));
      }
    }
    std::ranges::sort(all);
    search_.steps_ += all.size();  // Charge the scan to the step budget.
    return all;
  }
  void put(std::string_view key, std::string_view value, i64 deadline) override {
    search_.write(key_id_of(key), problem_.values.intern(value), deadline);
  }
  void erase(std::string_view key) override { search_.write(key_id_of(key), kAbsent); }

  i64 estimate_deadline(i64 ms, bool is_absolute) override {
    const IntegerRange window = problem_.expiry_rules.window(operation_, ms, is_absolute);
    return i64{search_.metadata_.intern({.expiry = window})} + 1;
  }
  [[nodiscard]] IntegerRange estimate_ttl(i64 deadline, bool is_absolute) const override {
    const IntegerRange window = search_.metadata_.window_of(deadline);
    return problem_.expiry_rules.reported(operation_, window, is_absolute);
  }
  IntegerRange move_deadline(std::string_view key, i64 deadline, bool later) override {
    KeyMetadata metadata = search_.metadata_.of(state_of(key));
    const IntegerRange old = metadata.expiry;
    const IntegerRange given = search_.metadata_.window_of(deadline);
    const auto choose = [&](i64 a, i64 b) { return later ? std::max(a, b) : std::min(a, b); };
    metadata.expiry = {choose(old.min, given.min), choose(old.max, given.max)};
    search_.assign(key_id_of(key), search_.metadata_.with(state_of(key), metadata));
    const bool is_later = given.min > old.max && old.max < kFarFutureMs;
    const bool is_earlier = given.max < old.min && given.max < kFarFutureMs;
    if (!is_later && !is_earlier) return {0, 1};
    return is_later == later ? IntegerRange{1, 1} : IntegerRange{0, 0};
  }
  [[nodiscard]] bool is_stale(std::string_view key, i64 token) const override {
    return token >= 0 && token <= search_.metadata_.of(state_of(key)).stale_token;
  }

 private:
  [[nodiscard]] u32 key_id_of(std::string_view key) const { return problem_.keys.intern(key) - 1; }
  [[nodiscard]] KeyState state_of(std::string_view key) const {
    return search_.key_states_[key_id_of(key)];
  }

  LinearSearch& search_;
  LinearProblem& problem_;
  const Operation& operation_;
};

/// Writes or deletes a key, which makes its WATCH tokens stale.
void LinearSearch::write(u32 key_index, ValueId value, i64 deadline) {
  KeyState state = value | (deadline != 0 ? kHasExpiryBit : 0);
  if (metadata_id_of(key_states_[key_index]) != 0 || deadline > 1) {
    const i64 token = metadata_.of(key_states_[key_index]).newest_token;
    state = metadata_.with(
        state,
        {.expiry = metadata_.window_of(deadline), .newest_token = token, .stale_token = token});
  }
  assign(key_index, state);
}

void LinearSearch::assign(u32 key_index, KeyState state) {
  const KeyState before = key_states_[key_index];
  if (before == state) return;
  undo_log_.push_back(KeyValueChange{.key_index = key_index, .before = before, .after = state});
  if (before != kAbsent) configuration_.key_values_hash.toggle(key_index, before);
  if (state != kAbsent) configuration_.key_values_hash.toggle(key_index, state);
  if (value_of(before) == kAbsent) live_key_count_ += 1;
  if (value_of(state) == kAbsent) live_key_count_ -= 1;
  key_states_[key_index] = state;
}

/// Deletes a key with a TTL, unless an operation that is not yet linearized returned too early.
void LinearSearch::expire_if_due(u32 key_index) {
  const i64 deadline = deadline_of(key_states_[key_index]);
  if (deadline == 0) return;
  const Instant now = recorded(operation(entries_[first_return()].op_index)).returned_at;
  if (metadata_.window_of(deadline).min <= milliseconds_of(now)) write(key_index, kAbsent);
}

/// Returns true if one of the operation's keys must expire first.
bool LinearSearch::sees_overdue_key(const LinearOperation& op) const {
  for (std::size_t key = 0; key < op.command.key_count(); ++key) {
    const KeyMetadata metadata = metadata_.of(key_states_[problem_.key_index(op, key)]);
    if (metadata.expiry.max < milliseconds_of(recorded(op).invoked_at)) return true;
  }
  return false;
}

void LinearSearch::record_watch_tokens(const LinearOperation& op) {
  for (std::size_t key = 0; key < op.command.key_count(); ++key) {
    const u32 key_index = problem_.key_index(op, key);
    KeyMetadata metadata = metadata_.of(key_states_[key_index]);
    metadata.newest_token =
        std::max(metadata.newest_token, problem_.watch_tokens[op.first_key_offset + key]);
    assign(key_index, metadata_.with(key_states_[key_index], metadata));
  }
}

/// Rolls the undo log back to `count` entries, and restores `configuration`.
void LinearSearch::undo_to(std::size_t count, const Configuration& configuration) {
  while (undo_log_.size() > count) {
    const auto [key_index, before, after] = undo_log_.back();
    undo_log_.pop_back();
    if (value_of(after) == kAbsent) live_key_count_ += 1;
    if (value_of(before) == kAbsent) live_key_count_ -= 1;
    key_states_[key_index] = before;
  }
  configuration_ = configuration;
}

/// Applies the operation. Returns false if the model's reply differs from the recorded one; the
/// caller must then undo any changes.
bool LinearSearch::model_allows(u32 op_index) {
  const LinearOperation& op = operation(op_index);
  const bool accepts_any_reply = op.accepts_any_reply || may_be_omitted(participations_[op_index]);
  if (op.is_expiry) {
    expire_if_due(problem_.key_index(op, 0));
    return true;
  }
  if (op.is_plain_set) {
    write(problem_.key_index(op, 0), op.value);
    return true;
  }
  if (problem_.expiry_rules.needs_confirmation && sees_overdue_key(op)) return false;
  if (op.is_plain_get) return value_of(key_states_[problem_.key_index(op, 0)]) == op.value;
  if (op.has_watch_token) {
    // A later WATCH sees fewer conflicts, so it waits until its return is the next one.
    if (entries_[first_return()].op_index != op_index) return false;
    record_watch_tokens(op);
  }
  if (op.command.key_count() != 1 || op.command.has(Command::kTouchesAllKeys)) {
    return apply_multi_key(op_index) || accepts_any_reply;
  }
  // The effect of a single-key command depends only on the key's value, so cache it instead of
  // running the model again.
  const u32 key_index = problem_.key_index(op, 0);
  const KeyState before = key_states_[key_index];
  const u64 slot = mix64((u64{op_indexes_[op_index]} << 32) ^ before) & (kEffectSlots - 1);
  Effect& effect = effect_cache_[slot];
  if (effect.operation == op_indexes_[op_index] && effect.before == before) {
    assign(key_index, effect.after);
  } else {
    const bool reply_matched = apply_and_check_reply(op);
    effect = Effect{.operation = op_indexes_[op_index],
                    .before = before,
                    .after = key_states_[key_index],
                    .reply_matched = reply_matched};
  }
  return accepts_any_reply || effect.reply_matched;
}

/// A caching apply_and_check_reply() for multi-key operations. A long search reaches the same
/// values through many orders.
bool LinearSearch::apply_multi_key(u32 op_index) {
  if (steps_ < kEffectSlots) return apply_and_check_reply(operation(op_index));
  multi_key_effect_cache_.resize(kEffectSlots);
  const Fingerprint before = configuration_.key_values_hash;
  MultiKeyEffect& effect =
      multi_key_effect_cache_[mix64(before.low + op_indexes_[op_index]) & (kEffectSlots - 1)];
  if (effect.operation == op_indexes_[op_index] && effect.before == before) {
    for (const KeyValueChange& changed : effect.changes) assign(changed.key_index, changed.after);
    steps_ += effect.steps;
    return effect.reply_matched;
  }
  const std::size_t first = undo_log_.size();
  const u64 steps = steps_;
  const bool reply_matched = apply_and_check_reply(operation(op_index));
  constexpr std::size_t kChangesMax = 64;  // bounds the cache's memory
  if (undo_log_.size() - first > kChangesMax) return reply_matched;
  effect.operation = op_indexes_[op_index];
  effect.reply_matched = reply_matched;
  effect.before = before;
  effect.steps = steps_ - steps;
  effect.changes.assign(undo_log_.begin() + static_cast<std::ptrdiff_t>(first), undo_log_.end());
  return reply_matched;
}

/// The model's APPEND, without its copy of the old value.
bool LinearSearch::append_and_check_reply(const LinearOperation& op) {
  const u32 key_index = problem_.key_index(op, 0);
  const KeyState before = key_states_[key_index];
  const u64 length = problem_.values.length(value_of(before)) + op.command.words[2].size();
  if (length > kValueBytesMax) return op.reply == reply::kValueTooLong;
  const ValueId value = problem_.values.append(value_of(before), op.command.words[2]);
  write(key_index, value, deadline_of(before));
  reply::integer(static_cast<i64>(length), reply_);
  return reply_ == op.reply;
}

/// Runs the operation on the model. Returns true if the reply matches the recorded one.
bool LinearSearch::apply_and_check_reply(const LinearOperation& op) {
  reply_.clear();
  if (op.command.verb == Verb::append) return append_and_check_reply(op);
  if (!problem_.is_simple) {
    SearchKeyspace keys{*this, recorded(op)};
    run_on_keyspace(op.command, keys, reply_);
    return reply_matches(reply_, op.reply);
  }
  SearchState state{*this, op};
  sim::run(op.command, state, reply_);
  return reply_ == op.reply;
}

}  // namespace snowflk::sim
