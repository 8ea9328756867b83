#include "core/node/membership/member_directories.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/membership/second_history.hpp"

namespace snowflk::node {

using bitcask::KnownDirectory;

MemberDirectories::MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& founders,
                                     bool joins)
    : identity_(self), initial_members_(founders), joins_existing_cluster_(joins) {
  for (const NodeId initial_member : founders) {
    durable_state_.table.known_directories.push_back({.member = initial_member});
  }
  latest_state_ = state_being_written_ = durable_state_;
}

bool MemberDirectories::is_initial_member(NodeId node) const {
  return std::ranges::binary_search(initial_members_, node);
}

/// No effect if `member` is not in the table.
void MemberDirectories::set_id(NodeId member, u64 id) {
  const auto known_directory =
      std::ranges::find(latest_state_.table.known_directories, member, &KnownDirectory::member);
  if (known_directory != latest_state_.table.known_directories.end()) {
    *known_directory = {.member = member, .id = id};
  }
}

void MemberDirectories::set_own_id(u64 id) {
  latest_state_.own = id;
  set_id(identity_.node, id);
}

// ---- Persistence -------------------------------------------------------------------------------

void MemberDirectories::open(std::optional<bitcask::DirectoryIds> found, u64 entropy,
                             WallTime now) {
  if (found && found->identity == identity_) {
    if (found->founders.empty() && found->ids.size() == initial_members_.size()) {
      for (std::size_t at = 0; at < initial_members_.size(); ++at) {
        set_id(initial_members_[at], found->ids[at]);
      }
      latest_state_.own = latest_state_.table.id_of(identity_.node);
    } else if (found->founders == initial_members_) {
      joins_existing_cluster_ = true;
      set_own_id(found->ids.front());
      if (!found->members.empty()) latest_state_.table.known_directories = found->members;
    }
  }
  if (latest_state_.own == 0) {
    latest_state_ = durable_state_;
    set_own_id(bitcask::directory_id(entropy));
    latest_state_.created_at = now;
    // A single member has no peers that must confirm its id.
    latest_state_.begun = initial_members_.size() == 1 && !joins_existing_cluster_;
    return;
  }
  generation_ = found->generation;
  latest_state_.begun = found->begun;
  latest_state_.early = found->early;
  latest_state_.had_log_before_id = found->had_log_before_id;
  latest_state_.state_has_diverged = found->state_has_diverged;
  latest_state_.suspect_slice_midpoint = found->suspect_slice_midpoint;
  latest_state_.lost_votes_up_to_term = found->lost_votes_up_to_term;
  latest_state_.restored = found->restored;
  latest_state_.promise = found->promise;
  latest_state_.created_at = found->created_at;
  latest_state_.table.as_of = found->as_of;
  latest_state_.table.as_of_term = found->as_of_term;
  durable_state_ = state_being_written_ = latest_state_;
}

std::optional<bitcask::DirectoryIds> MemberDirectories::begin_persist() {
  if (latest_state_ == durable_state_) return std::nullopt;
  state_being_written_ = latest_state_;
  const DirectoryTable& table = latest_state_.table;
  bitcask::DirectoryIds ids{.generation = generation_ + 1,
                            .identity = identity_,
                            .begun = latest_state_.begun,
                            .early = latest_state_.early,
                            .had_log_before_id = latest_state_.had_log_before_id,
                            .state_has_diverged = latest_state_.state_has_diverged,
                            .suspect_slice_midpoint = latest_state_.suspect_slice_midpoint,
                            .lost_votes_up_to_term = latest_state_.lost_votes_up_to_term,
                            .as_of = table.as_of,
                            .ids = {},
                            .as_of_term = table.as_of_term,
                            .restored = latest_state_.restored,
                            .promise = latest_state_.promise,
                            .created_at = latest_state_.created_at};
  if (table.has_membership_changed() || (joins_existing_cluster_ && !latest_state_.begun)) {
    ids.ids = {latest_state_.own};
    ids.founders = initial_members_;
    if (table.has_membership_changed()) ids.members = table.known_directories;
    return ids;
  }
  for (const KnownDirectory& known_directory : table.known_directories) {
    ids.ids.push_back(known_directory.id);
  }
  return ids;
}

void MemberDirectories::on_persisted() {
  durable_state_ = state_being_written_;
  generation_ += 1;
  if (!latest_state_.begun) bootstrap_if_all_agree();
}

void MemberDirectories::mark_predates_directory_ids() {
  if (has_stored_id()) return;
  latest_state_.early = true;
  latest_state_.created_at = {};
  latest_state_.begun = true;
}

void MemberDirectories::mark_directory_ids_lost() {
  if (generation_ == 0 && !latest_state_.begun) latest_state_.had_log_before_id = true;
}

void MemberDirectories::discard_own_id(u64 entropy) {
  for (KnownDirectory& known_directory : latest_state_.table.known_directories) {
    known_directory = {.member = known_directory.member};
  }
  set_own_id(bitcask::directory_id(entropy));
  latest_state_.begun = latest_state_.early = false;
  latest_state_.had_log_before_id = true;
}

// ---- Log entries -------------------------------------------------------------------------------

void MemberDirectories::replace(NodeId member, u64 directory, LogIndex index, Term term) {
  DirectoryTable& table = latest_state_.table;
  // Ignore entries that are replayed after a restart.
  if (table.find(member) == nullptr || index <= table.as_of) return;
  table.as_of = index;
  if (table.has_membership_changed()) table.as_of_term = term;
  if (member != identity_.node) set_id(member, directory);
}

void MemberDirectories::apply_configuration(const raft::Configuration& members, LogIndex index,
                                            Term term) {
  if (index <= as_of()) return;
  DirectoryTable next{.as_of = index, .as_of_term = term};
  for (const raft::Member& member : members.members()) {
    const KnownDirectory* recorded = latest_state_.table.find(member.id);
    next.known_directories.push_back(
        recorded != nullptr ? *recorded : KnownDirectory{member.id, member.directory, true});
  }
  latest_state_.table = std::move(next);
}

void MemberDirectories::restore(const DirectoryTable& table) {
  if (table.as_of <= as_of()) return;
  latest_state_.table = table;
  if (table.id_of(identity_.node) != own()) set_own_id(own());
}

// ---- Peer handshakes ---------------------------------------------------------------------------

const PeerHandshake* MemberDirectories::handshake_of(NodeId member) const {
  const auto found = std::ranges::find(peer_handshakes_, member, &PeerHandshake::from);
  return found == peer_handshakes_.end() ? nullptr : &*found;
}

/// A peer whose table is at least as recent as ours is authoritative for this node's directory id.
/// Indexes of different histories are not comparable.
bool MemberDirectories::is_replaced(const PeerHandshake& peer_handshake) const {
  if (!begun() || !peer_handshake.begun || is_from_other_history(peer_handshake)) return false;
  if (peer_handshake.restored != restored()) return false;
  if (peer_handshake.table.as_of == LogIndex{} || peer_handshake.table.as_of < as_of()) {
    return false;
  }
  const u64 recorded = peer_handshake.table.id_of(identity_.node);
  return recorded != 0 && recorded != own();
}

bool MemberDirectories::is_from_other_history(const PeerHandshake& peer_handshake) const {
  return begun() && peer_handshake.begun &&
         are_from_different_histories(table(), peer_handshake.table);
}

bool MemberDirectories::has_bootstrapped_after(WallTime time) const {
  const bool has_bootstrapped =
      begun() && is_initial_member(identity_.node) && latest_state_.lost_votes_up_to_term == Term{};
  return has_bootstrapped && created_at() != WallTime{} && created_at() > time;
}

bool MemberDirectories::refuses(NodeId member) const {
  if (!begun()) return true;
  // `Membership::awaits_handshake()` filters the messages of a member that has sent no handshake.
  const PeerHandshake* handshake = handshake_of(member);
  if (handshake == nullptr) return false;
  if (handshake->begun && handshake->restored != restored()) {
    return true;  // The two nodes were not restored from the same backup.
  }
  if (are_from_different_histories(table(), handshake->table)) return true;
  // A node that is not listed has been admitted by an entry that this node has not applied yet.
  const KnownDirectory* recorded = latest_state_.table.find(member);
  return recorded != nullptr && handshake->own != recorded->id && !is_confirmed_by_peer(*handshake);
}

/// Whether a trusted peer with a newer table confirms the directory id in `unconfirmed`. Otherwise,
/// if a member with a new disk became leader, this node would reject it and so never receive the
/// entry that admits it. Peers missing from this node's table are trusted too, because all the
/// members that it knows may have been removed.
bool MemberDirectories::is_confirmed_by_peer(const PeerHandshake& unconfirmed) const {
  return std::ranges::any_of(peer_handshakes_, [&](const PeerHandshake& other) {
    if (!other.begun || other.table.as_of <= as_of()) return false;
    if (are_from_different_histories(table(), other.table)) return false;
    const KnownDirectory* recorded = latest_state_.table.find(other.from);
    const bool is_trusted = recorded == nullptr || other.own == recorded->id;
    return is_trusted && other.table.id_of(unconfirmed.from) == unconfirmed.own;
  });
}

/// Whether an admitted peer has a different directory id on record for this node. A peer with no id
/// on record belongs to a cluster that was bootstrapped without this new directory.
bool MemberDirectories::rejects_our_id(const PeerHandshake& peer_handshake) const {
  const u64 recorded = peer_handshake.table.id_of(identity_.node);
  if (!peer_handshake.begun || recorded == own()) return false;
  // The peer has not yet applied the entry that admits this directory.
  if (begun() && (peer_handshake.table.as_of < as_of() || peer_handshake.restored != restored())) {
    return false;
  }
  return recorded != 0 || !begun();
}

NodeId MemberDirectories::first_refusing_member() const {
  const auto found = std::ranges::find_if(
      peer_handshakes_,
      [&](const PeerHandshake& peer_handshake) { return rejects_our_id(peer_handshake); });
  return found == peer_handshakes_.end() ? NodeId{} : found->from;
}

bool MemberDirectories::is_refused_by(NodeId member) const {
  const PeerHandshake* handshake = handshake_of(member);
  return handshake != nullptr && rejects_our_id(*handshake);
}

std::vector<NodeId> MemberDirectories::missing() const {
  std::vector<NodeId> missing;
  for (const NodeId initial_member : initial_members_) {
    const PeerHandshake* handshake = handshake_of(initial_member);
    const bool has_confirmed = handshake != nullptr && handshake->table.known_directories ==
                                                           durable_state_.table.known_directories;
    if (initial_member != identity_.node && !has_confirmed) missing.push_back(initial_member);
  }
  return missing;
}

u64 MemberDirectories::announced_id_of(NodeId member) const {
  const PeerHandshake* handshake = handshake_of(member);
  return handshake == nullptr ? 0 : handshake->own;
}

bool MemberDirectories::awaits_admission(NodeId member) const {
  const PeerHandshake* handshake = handshake_of(member);
  return handshake != nullptr && !handshake->begun;
}

wire::Directories MemberDirectories::directories(Term term, std::vector<std::byte>& scratch) const {
  scratch.clear();
  bitcask::encode_known_directories(durable_state_.table.known_directories, scratch);
  return {.term = term,
          .as_of = durable_state_.table.as_of,
          .as_of_term = durable_state_.table.as_of_term,
          .restored = durable_state_.restored,
          .own = durable_state_.own,
          .begun = durable_state_.begun,
          .early = durable_state_.early,
          .members = scratch};
}

bool MemberDirectories::on_handshake(const PeerHandshake& peer_handshake) {
  if (peer_handshake.from == identity_.node) return false;
  forget(peer_handshake.from);
  peer_handshakes_.insert(
      std::ranges::lower_bound(peer_handshakes_, peer_handshake.from, {}, &PeerHandshake::from),
      peer_handshake);
  if (peer_handshake.own == 0) return false;
  const KnownDirectory* own_record = peer_handshake.table.find(identity_.node);
  if (latest_state_.begun) {
    if (latest_state_.table.id_of(peer_handshake.from) == 0 && peer_handshake.early) {
      set_id(peer_handshake.from, peer_handshake.own);
    }
    const bool has_newer_table = peer_handshake.begun && peer_handshake.restored == restored() &&
                                 peer_handshake.table.as_of > as_of() &&
                                 !are_from_different_histories(table(), peer_handshake.table);
    if (has_newer_table && peer_handshake.table.has_membership_changed() && own_record == nullptr) {
      latest_state_.table = peer_handshake.table;
    }
    // Until its own start is durable, a node's answer would ask for an answer in turn.
    return begun() && !peer_handshake.begun;
  }
  if (!peer_handshake.begun) {
    on_bootstrap_handshake(peer_handshake);
  } else if (own_record != nullptr && own_record->id == own() && !peer_handshake.damaged) {
    latest_state_.table = peer_handshake.table;
    latest_state_.restored = peer_handshake.restored;
    latest_state_.begun = true;
    // This node's previous directory may have voted in any term up to the one in which it was
    // replaced. Its later votes cannot elect anyone, because a majority of the others has the
    // replacement entry. Starting one term higher also deposes a leader that still counts the
    // entries of the lost log.
    //
    // A newly added member (`is_first`) has lost no votes, and adopts the term only to pass it on.
    //
    // The sender may be a removed node whose term is older than its table, hence the maximum.
    const Term term = std::max(peer_handshake.term, peer_handshake.table.as_of_term);
    if (as_of() != LogIndex{}) {
      latest_state_.lost_votes_up_to_term = own_record->is_first ? term : term.next();
    }
  }
  return false;
}

void MemberDirectories::on_bootstrap_handshake(const PeerHandshake& peer_handshake) {
  // All directories of a new cluster are empty, or all are restored from one backup.
  const bool same_log = peer_handshake.table.as_of == as_of() && !latest_state_.had_log_before_id &&
                        !bitcask::from_different_backups(peer_handshake.own, own());
  if (!same_log || joins_existing_cluster_ || !is_initial_member(peer_handshake.from)) {
    return forget(peer_handshake.from);
  }
  // The id may change if the peer loses its disk during bootstrap.
  set_id(peer_handshake.from, peer_handshake.own);
  bootstrap_if_all_agree();
}

void MemberDirectories::forget(NodeId member) {
  std::erase_if(peer_handshakes_,
                [&](const PeerHandshake& peer_handshake) { return peer_handshake.from == member; });
}

/// Completes bootstrap once every initial member has confirmed the ids that are durable here.
void MemberDirectories::bootstrap_if_all_agree() {
  const auto& known_directories = durable_state_.table.known_directories;
  if (joins_existing_cluster_ || latest_state_.table.known_directories != known_directories) return;
  if (std::ranges::find(known_directories, 0U, &KnownDirectory::id) != known_directories.end()) {
    return;
  }
  if (missing().empty()) latest_state_.begun = true;
}

}  // namespace snowflk::node
