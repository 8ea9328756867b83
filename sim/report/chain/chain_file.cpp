#include "sim/report/chain/chain_file.hpp"

#include "core/trace/json.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/engine/world/state.hpp"

namespace snowflk::sim::chain {

void Writer::event(const World& world, const StepRecord& record) {
  const u64 event = record.event.value;
  if (window_ && window_->first <= event && event <= window_->last) {
    std::optional<Digest> state;
    if (needs_state_digest(event)) state = state::digest_of(world);
    trace_file::append_event(*out_, record, world.digest(), trace_file::DetailLevel::whole, state);
  } else if (event % kEventsPerCheckpoint == 0) {
    checkpoint(world);
  }
}

bool Writer::needs_state_digest(u64 event) const {
  return event % kEventsPerStateDigest == 0 ||
         window_->last - window_->first <= kEventsPerStateDigest;
}

void Writer::ended(const World& world) { checkpoint(world); }

void Writer::checkpoint(const World& world) {
  trace::JsonWriter json{*out_};
  json.begin_object()
      .member("i", world.counters().events)
      .member("t", world.now().value)
      .member("d", digest_text(world.digest()))
      .member("state", digest_text(state::digest_of(world)))
      .end_object();
  *out_ += '\n';
}

}  // namespace snowflk::sim::chain
