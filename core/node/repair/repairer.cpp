#include "core/node/repair/repairer.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

void Repairer::cancel() {
  block_repair_ = BlockRepair{};
  scrubber_ = bitcask::Scrubber{};
}

// ---- The damaged node --------------------------------------------------------------------------

bool Repairer::can_repair(const Membership& membership, const bitcask::Store& store) const {
  // The node's own vote cannot be recovered from a peer.
  const bitcask::Corruption* corruption = store.corruption();
  if (corruption == nullptr || corruption->rule == bitcask::rules::kConflictingVotes) return false;
  return !block_repair_.has_no_usable_peer_copy() || !membership.repair_peers().empty();
}

bool Repairer::make_progress(const Context& context, const Membership& membership, Prng& random) {
  SNOWFLK_ASSERT(context.phase == Phase::refusing && !context.raft);
  if (!has_begun()) begin(context, random);
  if (const auto peer_request =
          block_repair_.make_progress(context.now, context.options, membership.repair_peers(),
                                      context.peers(), context.records().keydir(), context.out())) {
    context.send(peer_request->to, peer_request->message);
  }
  if (block_repair_.done()) return true;
  request_rebuild(context, membership);
  return false;
}

void Repairer::begin(const Context& context, Prng& random) {
  SNOWFLK_ASSERT(!has_begun());
  const Instant now = context.now;
  const bitcask::Corruption* corruption = context.store.corruption();
  SNOWFLK_ASSERT(corruption != nullptr);
  // If the same location is corrupt again after a repair, try a rebuild into new files first.
  const bool is_repeat_corruption = last_corruption_ &&
                                    last_corruption_->file == corruption->file &&
                                    last_corruption_->offset == corruption->offset;
  last_corruption_ = *corruption;
  rebuild_ = {.token = random.next(),
              .next_rebuild_request_at = is_repeat_corruption ? now : kNever};
  block_repair_.begin(context.store,
                      is_repeat_corruption ? now + context.options.election_timeout_max * 4 : now);
}

void Repairer::request_rebuild(const Context& context, const Membership& membership) {
  SNOWFLK_ASSERT(!block_repair_.done());
  const MemberDirectories& directories = membership.directories();
  if (membership.repair_peers().empty()) {
    rebuild_.next_rebuild_request_at = kNever;
  } else if (rebuild_.next_rebuild_request_at == kNever &&
             block_repair_.has_no_usable_peer_copy()) {
    context.emit(RebuildSnapshotRequested{});
    rebuild_.next_rebuild_request_at = context.now;
  }
  if (context.now < rebuild_.next_rebuild_request_at) return;
  rebuild_.next_rebuild_request_at = context.now + context.options.election_timeout_min;
  const bitcask::DamageScan* damage_scan = context.store.damage_scan();
  SNOWFLK_ASSERT(damage_scan != nullptr);
  // A node that has replaced a lost disk may not have persisted its starting term yet, so the term
  // on disk can be too low.
  const bool term_not_persisted = damage_scan->meta.term == Term{} ||
                                  (directories.had_log_before_directory_id() &&
                                   damage_scan->meta.term < directories.lost_votes_up_to_term());
  const Term term =
      term_not_persisted ? directories.lost_votes_up_to_term().next() : damage_scan->meta.term;
  const wire::Rebuild request{.token = rebuild_.token,
                              .last_term = term,
                              .members = wire::members_hash(context.options.voters)};
  // Ask all connected peers: the leader may be missing from this node's member list.
  context.peers().for_each_connected([&](NodeId peer) { context.send(peer, request); });
}

void Repairer::on_reply(const Context& context, NodeId from, const wire::RepairReply& reply) {
  SNOWFLK_ASSERT(context.phase == Phase::refusing);
  if (!block_repair_.on_reply(from, reply, context.out())) return;
  context.emit(RepairDataReceived{.from = from, .index = reply.index, .bytes = reply.data.size()});
}

bool Repairer::accepts_chunk(const wire::InstallSnapshot& part) {
  SNOWFLK_ASSERT(has_begun());
  SNOWFLK_ASSERT(!is_discarding_data());
  const LogEnd end{part.last_included_term, part.last_included_index};
  if (!rebuild_.accepts_snapshot_up_to(end)) return false;
  rebuild_.sender_term = part.term;
  return true;
}

void Repairer::begin_discarding_data(const Context& context) {
  SNOWFLK_ASSERT(!is_discarding_data());
  context.emit(DataDropped{});
  data_discarder_.begin();
  context.store.mark_data_dropped();
}

// ---- Any node ----------------------------------------------------------------------------------

void Repairer::on_request(const Context& context, NodeId from, const wire::Repair& request) {
  on_damaged_peer(context, from);
  const raft::Log* log = context.raft ? &context.raft->log() : nullptr;
  const auto repair_reply =
      request.index == LogIndex{}
          ? repair_source_.serve_value(from, context.records().find(request.key), context.out())
          : repair_source_.serve_entry(from, request.index, log, context.store, context.out());
  if (repair_reply) context.send(repair_reply->to, repair_reply->reply);
}

/// Finding corruption takes a node out of service, so it scrubs only while the cluster can spare
/// it: the other voters form a majority, are all connected, and none is corrupt.
void Repairer::on_damaged_peer(const Context& context, NodeId peer) {
  if (context.members.has(peer)) pause_scrub(context);
}

void Repairer::pause_scrub(const Context& context) {
  const Options& options = context.options;
  if (options.scrub_interval == Duration{0}) return;
  scrubber_.pause(context.now + std::max(options.scrub_interval, options.election_timeout_max * 2));
}

void Repairer::scrub(const Context& context, const Membership& membership) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (context.now < scrubber_.deadline()) return;
  if (!context.members.can_spare(context.options.self) || membership.directories().is_removed()) {
    return scrubber_.pause(context.now + context.options.scrub_interval);
  }
  const bool all_connected = std::ranges::all_of(context.members.ids(), [&](NodeId voter) {
    return voter == context.options.self || !context.members.votes(voter) ||
           (context.peers().epoch(voter) != 0 && !membership.directories().refuses(voter));
  });
  if (!all_connected || context.raft->leader().nobody()) {
    return scrubber_.pause(context.now + context.options.election_timeout_max);
  }
  scrubber_.make_progress(context.now, context.options.scrub_interval, context.records().keydir(),
                          context.store, context.out());
}

ReadResult Repairer::on_read(const Context& context, const ReadDone& input) {
  std::optional<RepairSource::AddressedReply> repair_reply;
  if (repair_source_.on_read(input.id, input.bytes, context.out(), repair_reply)) {
    if (repair_reply) context.send(repair_reply->to, repair_reply->reply);
    return {bitcask::ReadStatus::handled};
  }
  if (context.phase != Phase::running) {
    return ReadResult::handled_if(block_repair_.on_read(input.id, input.bytes, context.out()));
  }
  using ScrubResult = bitcask::Scrubber::ScrubResult;
  switch (scrubber_.on_read(input.id, input.bytes, context.records().keydir(), context.store,
                            context.out())) {
    case ScrubResult::unrelated_read: return {};
    case ScrubResult::none: return {bitcask::ReadStatus::handled};
    case ScrubResult::hint: return {bitcask::ReadStatus::corruption};
    case ScrubResult::record: break;
  }
  return ReadResult::of(bitcask::ReadStatus::corruption, scrubber_);
}

}  // namespace snowflk::node
