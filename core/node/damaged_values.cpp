// Values that no peer can restore. Only their keys fail, and all else goes on.
//
// A single node finds such a value whenever it reads it. When a merge has to leave it behind, the
// key gets bitcask::kDamageMark. A cluster has marks only from a backup, the same at all members.
#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

/// Earlier versions know no marks.
constexpr u16 kSinceDamageMarks = 5;
static_assert(meta_format_of(kSinceDamageMarks) == bitcask::kSizedFormat);

}  // namespace

bool Node::serves_with_damage() const {
  return options_.voters.size() == 1 && options_.version >= kSinceDamageMarks;
}

void Node::on_rotten_value(const bitcask::RecordLocation& location) {
  if (!serves_with_damage()) return store_.refuse_rotten(location, store_output());
  store_.report_rotten(location, store_output());
  // A start would refuse the log. A full disk may have no room for another segment.
  if (!is_full()) store_.retire(location.segment);
}

/// Nothing: the write may be logged, as far as the value of `key` is concerned.
std::optional<Node::Admitted> Node::check_value(const Origin& origin, Bytes key, Effects& effects) {
  const bitcask::Found found = replica().records().find(key);
  if (found.where != bitcask::Found::Where::file) return std::nullopt;
  if (found.location != bitcask::kDamageMark && !serves_with_damage()) return std::nullopt;
  const WriteCheck::Verdict verdict = write_check_.of(found.location, store_, store_output());
  if (verdict == WriteCheck::Verdict::intact) return std::nullopt;
  if (verdict == WriteCheck::Verdict::reading) return Admitted::wait;
  // An entry that is not applied yet may overwrite or delete the key.
  if (applier_.applied() < raft_->log().last_index()) return Admitted::wait;
  const bool damaged = verdict == WriteCheck::Verdict::damaged;
  answer_error(origin, machine::ErrorKind::refused,
               damaged ? damage_text(found.location) : std::string{machine::kDiskErrorText},
               effects);
  return Admitted::done;
}

}  // namespace snowflk::node
