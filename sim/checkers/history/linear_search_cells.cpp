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
    const ValueId value = search.key_values_[search.problem_.key_index(operation, at)];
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
  explicit SearchKeyspace(LinearSearch& search) : search_(search), problem_(search.problem_) {}

  [[nodiscard]] std::optional<std::string_view> find(std::string_view key) const override {
    const ValueId value = search_.key_values_[key_id_of(key)];
    if (value == kAbsent) return std::nullopt;
    return problem_.values.text(value & ~kHasExpiryBit);
  }
  [[nodiscard]] i64 deadline(std::string_view key) const override {
    return search_.key_values_[key_id_of(key)] / kHasExpiryBit;
  }
  [[nodiscard]] std::size_t size() const override { return search_.live_key_count_; }
  [[nodiscard]] std::vector<std::string> keys() const override {
    std::vector<std::string> all;
    for (u32 key_index = 0; key_index < problem_.key_count; ++key_index) {
      if (search_.key_values_[key_index] != kAbsent) {
        all.emplace_back(problem_.keys.text(key_index + 1));
      }
    }
    std::ranges::sort(all);
    search_.steps_ += all.size();  // Charge the scan to the step budget.
    return all;
  }
  void put(std::string_view key, std::string_view value, i64 deadline) override {
    search_.assign(key_id_of(key),
                   problem_.values.intern(value) | (deadline != 0 ? kHasExpiryBit : 0));
  }
  void erase(std::string_view key) override { search_.assign(key_id_of(key), kAbsent); }

 private:
  [[nodiscard]] u32 key_id_of(std::string_view key) const { return problem_.keys.intern(key) - 1; }

  LinearSearch& search_;
  LinearProblem& problem_;
};

void LinearSearch::assign(u32 key_index, ValueId value) {
  const ValueId before = key_values_[key_index];
  if (before == value) return;
  undo_log_.push_back(KeyValueChange{.key_index = key_index, .before = before, .after = value});
  if (before != kAbsent) configuration_.key_values_hash.toggle(key_index, before);
  if (value != kAbsent) configuration_.key_values_hash.toggle(key_index, value);
  if (before == kAbsent) live_key_count_ += 1;
  if (value == kAbsent) live_key_count_ -= 1;
  key_values_[key_index] = value;
}

/// Rolls the undo log back to `count` entries, and restores `configuration`.
void LinearSearch::undo_to(std::size_t count, const Configuration& configuration) {
  while (undo_log_.size() > count) {
    const auto [key_index, before, after] = undo_log_.back();
    undo_log_.pop_back();
    if (after == kAbsent) live_key_count_ += 1;
    if (before == kAbsent) live_key_count_ -= 1;
    key_values_[key_index] = before;
  }
  configuration_ = configuration;
}

/// Applies the operation. Returns false if the model's reply differs from the recorded one; the
/// caller must then undo any changes.
bool LinearSearch::model_allows(u32 op_index) {
  const LinearOperation& op = operation(op_index);
  const bool accepts_any_reply = op.accepts_any_reply || may_be_omitted(participations_[op_index]);
  if (op.is_plain_get) return (key_values_[problem_.key_index(op, 0)] & ~kHasExpiryBit) == op.value;
  if (op.is_expiry) {
    if (key_values_[problem_.key_index(op, 0)] >= kHasExpiryBit) {
      assign(problem_.key_index(op, 0), kAbsent);
    }
    return true;
  }
  if (op.is_plain_set) {
    assign(problem_.key_index(op, 0), op.value);
    return true;
  }
  if (op.command.key_count() != 1 || op.command.has(Command::kTouchesAllKeys)) {
    return apply_multi_key(op_index) || accepts_any_reply;
  }
  // The effect of a single-key command depends only on the key's value, so cache it instead of
  // running the model again.
  const u32 key_index = problem_.key_index(op, 0);
  const ValueId before = key_values_[key_index];
  const u64 slot = mix64((u64{op_indexes_[op_index]} << 32) | before) & (kEffectSlots - 1);
  Effect& effect = effect_cache_[slot];
  if (effect.operation == op_indexes_[op_index] && effect.before == before) {
    assign(key_index, effect.after);
  } else {
    const bool reply_matched = apply_and_check_reply(op);
    effect = Effect{.operation = op_indexes_[op_index],
                    .before = before,
                    .after = key_values_[key_index],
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

/// Runs the operation on the model. Returns true if the reply matches the recorded one.
bool LinearSearch::apply_and_check_reply(const LinearOperation& op) {
  reply_.clear();
  if (!problem_.is_simple) {
    SearchKeyspace keys{*this};
    run_on_keyspace(op.command, keys, reply_);
    return reply_matches(reply_, op.reply);
  }
  SearchState state{*this, op};
  sim::run(op.command, state, reply_);
  return reply_ == op.reply;
}

}  // namespace snowflk::sim
