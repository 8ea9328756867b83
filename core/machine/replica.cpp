#include "core/machine/replica.hpp"

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::machine {

ApplyStatus Replica::apply(const EntryHead& head, Bytes command, u16 version,
                           const EntryPlace& place, const LoadedValues& given,
                           const Outcome& outcome) {
  const std::size_t reply_from = outcome.reply.position();
  Change change{records_, given, head, place, outcome, computed_};
  const ApplyStatus ran = machine_->apply(command, version, change);
  if (ran != ApplyStatus::waits) chain(head, command, outcome.reply.since(reply_from));
  return ran;
}

void Replica::chain(const EntryHead& head, Bytes payload, Bytes reply) {
  SNOWFLK_ASSERT(head.index == applied_.next());
  applied_ = head.index;
  u64 digest = mix64(digest_ ^ applied_.value);
  digest = hash64(payload, digest ^ mix64(head.term.value));
  digest = hash64(computed_, digest);
  digest_ = hash64(reply, digest);
  computed_.clear();
}

}  // namespace snowflk::machine
