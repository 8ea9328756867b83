#include "core/node/repair/value_restorer.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/limits.hpp"

namespace snowflk::node {
namespace {

/// The pause between two passes, in maximum election timeouts for each million keys.
constexpr u64 kTimeoutsBetweenPasses = 4;
/// Further corrupt records replace the oldest, which is found again when its key is next read.
constexpr std::size_t kCorruptRecordsMax = 256;

bool is_responsive_peer(const Context& context, NodeId member) {
  return member != context.options.self && !Membership::is_unreachable(context, member);
}

/// The state to restore, unless `reply` may be outdated.
std::optional<machine::RestoredValue> proven_state(const wire::ValueReply& reply,
                                                   const bitcask::Records& records) {
  if (!reply.is_known) return std::nullopt;
  machine::RestoredValue restored{
      .key = reply.key, .exists = reply.exists, .expiry = reply.expiry, .value = reply.value};
  if (reply.is_current) return restored;
  const bitcask::RecordLocation mark = records.find(reply.key).location;
  if (!reply.exists || !bitcask::is_mark_of(mark, reply.key, reply.value)) return std::nullopt;
  restored.expiry = records.expiries().of(reply.key);
  return restored;
}

}  // namespace

// ---- The leader --------------------------------------------------------------------------------

void ValueRestorer::on_corrupt_value(const bitcask::RecordLocation& location) {
  if (is_lost(location)) return;
  if (corrupt_records_.size() == kCorruptRecordsMax) {
    corrupt_records_.erase(corrupt_records_.begin());
  }
  corrupt_records_.push_back(location);
  has_found_lost_value_ = true;  // A pass in flight may be beyond its key.
  next_pass_at_ = {};
}

bool ValueRestorer::is_lost(const bitcask::RecordLocation& location) const {
  return location.is_lost() || std::ranges::any_of(corrupt_records_, [&](const auto& it) {
           return it.is_same_record(location);
         });
}

void ValueRestorer::make_progress(const Context& context, const Membership& membership,
                                  bool may_append) {
  const bool has_lost_values = !corrupt_records_.empty() || context.records().lost_values() != 0;
  const bool can_restore =
      has_lost_values && may_append && context.is_leader() &&
      membership.is_version_active(*context.raft, wire::ValueRequest::kMinProtocolVersion) &&
      std::ranges::any_of(context.members.ids(),
                          [&](NodeId member) { return is_responsive_peer(context, member); });
  if (stage_ == Stage::asking) {
    return can_restore && context.now < deadline_ ? ask(context) : end_pass();
  }
  if (!can_restore) {
    stage_ = Stage::idle;
    deadline_ = kNever;
    return;
  }
  if (stage_ == Stage::idle) {
    deadline_ = next_pass_at_;
    if (context.now < next_pass_at_) return;
    stage_ = Stage::searching;
    has_found_lost_value_ = false;
    next_table_ = 0;
    keys_.clear();
  }
  search(context);
}

void ValueRestorer::search(const Context& context) {
  const bitcask::Keydir& keydir = context.records().keydir();
  if (keys_.empty() && next_table_ >= keydir.table_number_limit()) {
    if (!has_found_lost_value_) corrupt_records_.clear();
    const u64 timeouts = kTimeoutsBetweenPasses * (1 + keydir.size() / 1'000'000);
    deadline_ = next_pass_at_ =
        context.now + context.options.election_timeout_max * static_cast<i64>(timeouts);
    stage_ = Stage::idle;
  } else if (keys_.empty()) {
    next_table_ = keydir.for_each_in(next_table_, [&](Bytes key, u64 slot) {
      if (bitcask::Records::is_on_disk(slot) && is_lost(bitcask::RecordLocation::unpack(slot))) {
        keys_.emplace_back(as_text(key));
      }
    });
  } else {
    has_found_lost_value_ = true;
    stage_ = Stage::asking;
    deadline_ = context.now + context.options.heartbeat_interval * 2;
    requested_index_ = {};
    ask(context);
  }
}

/// Asks once all entries are applied, and again if one is appended despite the pause.
void ValueRestorer::ask(const Context& context) {
  const LogIndex last = context.raft->log().last_index();
  if (context.replica.applied() < last || requested_index_ == last) return;
  const Bytes key = as_bytes(keys_.back());
  if (!is_lost(context.records().find(key).location)) {  // A client has overwritten it.
    keys_.pop_back();
    stage_ = Stage::searching;
    return;
  }
  requested_index_ = last;
  awaited_members_.clear();
  for (const NodeId member : context.members.ids()) {
    if (!is_responsive_peer(context, member)) continue;
    awaited_members_.push_back(member);
    const bool waits = context.raft->progress(member).state == raft::ProgressState::replicate;
    context.send(member, wire::ValueRequest{.index = last, .key = key, .waits = waits});
  }
}

/// The node is polled once more, which admits the paused writes.
void ValueRestorer::end_pass() {
  keys_.clear();
  next_table_ = SIZE_MAX;
  stage_ = Stage::searching;
}

std::optional<std::vector<std::byte>> ValueRestorer::on_reply(const Context& context, NodeId from,
                                                              const wire::ValueReply& reply) {
  if (stage_ != Stage::asking || !context.is_leader() || reply.index != requested_index_ ||
      reply.index != context.raft->log().last_index() || as_text(reply.key) != keys_.back() ||
      std::erase(awaited_members_, from) == 0) {
    return std::nullopt;
  }
  const auto restored = proven_state(reply, context.records());
  if (!restored && !awaited_members_.empty()) return std::nullopt;
  keys_.pop_back();
  stage_ = Stage::searching;
  if (!restored) return std::nullopt;
  std::vector<std::byte> command = restored->encoded();
  if (command.size() > machine::kCommandBytesMax) return std::nullopt;
  return command;
}

// ---- The other members -------------------------------------------------------------------------

void ValueSource::on_request(NodeId from, const wire::ValueRequest& request) {
  leader_ = from;
  index_ = request.index;
  key_ = as_text(request.key);
  waits_ = request.waits;
  reader_ = {};
}

void ValueSource::make_progress(const Context& context, bool is_state_suspect) {
  if (leader_.nobody() || reader_.busy() || (waits_ && context.replica.applied() < index_)) return;
  is_current_ = context.replica.applied() == index_;
  const bitcask::KeyLookup found = context.records().find(as_bytes(key_));
  expiry_ = context.records().expiries().of(as_bytes(key_));
  location_ = found.location;
  if (is_state_suspect || location_.is_lost()) return answer(context, {});
  switch (found.where) {
    case bitcask::KeyLookup::Where::absent: return answer(context, {.is_known = true});
    case bitcask::KeyLookup::Where::memory:
      return answer(context,
                    {.is_known = true, .exists = true, .expiry = expiry_, .value = found.value});
    case bitcask::KeyLookup::Where::file: break;
  }
  reader_.begin(bitcask::data_file(location_.segment), location_.offset, location_.length,
                context.out());
}

ReadResult ValueSource::on_read(const Context& context, const ReadDone& input) {
  if (!reader_.on_read(input.id, input.bytes, context.out())) return {};
  if (reader_.busy()) return ReadResult::handled_if(true);
  if (const auto record = context.store.check_record(location_, reader_.bytes())) {
    answer(context, {.is_known = true, .exists = true, .expiry = expiry_, .value = record->value});
  } else {
    answer(context, {});
  }
  reader_ = {};
  return ReadResult::handled_if(true);
}

void ValueSource::answer(const Context& context, wire::ValueReply reply) {
  SNOWFLK_ASSERT(!leader_.nobody());
  reply.index = index_;
  reply.key = as_bytes(key_);
  reply.is_current = is_current_;
  context.send(std::exchange(leader_, {}), reply);
}

}  // namespace snowflk::node
