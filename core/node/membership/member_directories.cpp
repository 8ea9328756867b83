#include "core/node/membership/member_directories.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

using bitcask::KnownDirectory;

MemberDirectories::MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& founders,
                                     bool joins)
    : identity_(self), founders_(founders), joins_(joins) {
  for (const NodeId founder : founders) durable_.table.rows.push_back({.member = founder});
  wanted_ = writing_ = durable_;
}

bool MemberDirectories::is_initial_member(NodeId node) const {
  return std::ranges::binary_search(founders_, node);
}

/// No effect if `member` is not in the table.
void MemberDirectories::set_id(NodeId member, u64 id) {
  const auto row = std::ranges::find(wanted_.table.rows, member, &KnownDirectory::member);
  if (row != wanted_.table.rows.end()) *row = {.member = member, .id = id};
}

void MemberDirectories::set_own_id(u64 id) {
  wanted_.own = id;
  set_id(identity_.node, id);
}

// ---- Persistence -------------------------------------------------------------------------------

void MemberDirectories::open(std::optional<bitcask::DirectoryIds> found, u64 entropy) {
  if (found && found->identity == identity_) {
    if (found->founders.empty() && found->ids.size() == founders_.size()) {
      for (std::size_t at = 0; at < founders_.size(); ++at) set_id(founders_[at], found->ids[at]);
      wanted_.own = wanted_.table.id_of(identity_.node);
    } else if (found->founders == founders_) {
      joins_ = true;
      set_own_id(found->ids.front());
      if (!found->members.empty()) wanted_.table.rows = found->members;
    }
  }
  if (wanted_.own == 0) {
    wanted_ = durable_;
    set_own_id(bitcask::directory_id(entropy));
    wanted_.begun = founders_.size() == 1 && !joins_;  // A single member needs no confirmation.
    return;
  }
  generation_ = found->generation;
  wanted_.begun = found->begun;
  wanted_.early = found->early;
  wanted_.reused = found->reused;
  wanted_.differs = found->differs;
  wanted_.doubt = found->doubt;
  wanted_.lost_votes = found->lost_votes;
  wanted_.restored = found->restored;
  wanted_.promise = found->promise;
  wanted_.table.as_of = found->as_of;
  wanted_.table.as_of_term = found->as_of_term;
  durable_ = writing_ = wanted_;
}

std::optional<bitcask::DirectoryIds> MemberDirectories::begin_persist() {
  if (wanted_ == durable_) return std::nullopt;
  writing_ = wanted_;
  const DirectoryTable& table = wanted_.table;
  bitcask::DirectoryIds ids{.generation = generation_ + 1,
                            .identity = identity_,
                            .begun = wanted_.begun,
                            .early = wanted_.early,
                            .reused = wanted_.reused,
                            .differs = wanted_.differs,
                            .doubt = wanted_.doubt,
                            .lost_votes = wanted_.lost_votes,
                            .as_of = table.as_of,
                            .ids = {},
                            .as_of_term = table.as_of_term,
                            .restored = wanted_.restored,
                            .promise = wanted_.promise};
  if (table.has_changed() || (joins_ && !wanted_.begun)) {
    ids.ids = {wanted_.own};
    ids.founders = founders_;
    if (table.has_changed()) ids.members = table.rows;
    return ids;
  }
  for (const KnownDirectory& row : table.rows) ids.ids.push_back(row.id);
  return ids;
}

void MemberDirectories::on_persisted() {
  durable_ = writing_;
  generation_ += 1;
  if (!wanted_.begun) bootstrap_if_all_agree();
}

void MemberDirectories::mark_legacy() {
  if (has_stored_id()) return;
  wanted_.early = true;
  wanted_.begun = true;
}

void MemberDirectories::mark_ids_lost() {
  if (generation_ == 0 && !wanted_.begun) wanted_.reused = true;
}

void MemberDirectories::give_up(u64 entropy) {
  for (KnownDirectory& row : wanted_.table.rows) row = {.member = row.member};
  set_own_id(bitcask::directory_id(entropy));
  wanted_.begun = wanted_.early = false;
  wanted_.reused = true;
}

// ---- Log entries -------------------------------------------------------------------------------

void MemberDirectories::replace(NodeId member, u64 directory, LogIndex index, Term term) {
  DirectoryTable& table = wanted_.table;
  // Ignore entries that are replayed after a restart.
  if (table.find(member) == nullptr || index <= table.as_of) return;
  table.as_of = index;
  if (table.has_changed()) table.as_of_term = term;
  if (member != identity_.node) set_id(member, directory);
}

void MemberDirectories::apply_configuration(const raft::Configuration& members, LogIndex index,
                                            Term term) {
  if (index <= as_of()) return;
  DirectoryTable next{.as_of = index, .as_of_term = term};
  for (const raft::Member& member : members.members()) {
    const KnownDirectory* recorded = wanted_.table.find(member.id);
    next.rows.push_back(recorded != nullptr ? *recorded
                                            : KnownDirectory{member.id, member.directory, true});
  }
  wanted_.table = std::move(next);
}

void MemberDirectories::restore(const DirectoryTable& table) {
  if (table.as_of <= as_of()) return;
  wanted_.table = table;
  if (table.id_of(identity_.node) != own()) set_own_id(own());
}

// ---- Peer handshakes ---------------------------------------------------------------------------

const PeerHandshake* MemberDirectories::handshake_of(NodeId member) const {
  const auto found = std::ranges::find(heard_, member, &PeerHandshake::from);
  return found == heard_.end() ? nullptr : &*found;
}

/// A peer whose table is at least as recent as ours is authoritative for this node's directory id.
bool MemberDirectories::is_replaced(const PeerHandshake& peer_message) const {
  if (!begun() || !peer_message.begun || peer_message.restored != restored()) return false;
  if (peer_message.table.as_of == LogIndex{} || peer_message.table.as_of < as_of()) return false;
  const u64 recorded = peer_message.table.id_of(identity_.node);
  return recorded != 0 && recorded != own();
}

bool MemberDirectories::refuses(NodeId member) const {
  if (!begun()) return true;
  // Accept a member that has sent no handshake. Old versions never send one, and for newer ones
  // `Membership::awaits_handshake()` filters the messages.
  const PeerHandshake* handshake = handshake_of(member);
  if (handshake == nullptr) return false;
  if (handshake->begun && handshake->restored != restored()) {
    return true;  // Different backup lineage.
  }
  // A node that is not listed has been admitted by an entry that this node has not applied yet.
  const KnownDirectory* recorded = wanted_.table.find(member);
  return recorded != nullptr && handshake->own != recorded->id && !is_confirmed_by_peer(*handshake);
}

/// Whether a trusted peer with a newer table confirms the directory id in `claim`. This is needed
/// when the replaced member is the leader, since only it can send the replacement entry. Unlisted
/// peers are trusted too, because all the members that this node knows may have been removed.
bool MemberDirectories::is_confirmed_by_peer(const PeerHandshake& claim) const {
  return std::ranges::any_of(heard_, [&](const PeerHandshake& other) {
    if (!other.begun || other.table.as_of <= as_of()) return false;
    const KnownDirectory* recorded = wanted_.table.find(other.from);
    const bool is_trusted = recorded == nullptr || other.own == recorded->id;
    return is_trusted && other.table.id_of(claim.from) == claim.own;
  });
}

/// Whether an admitted peer has a different directory id on record for this node. A peer with no id
/// on record belongs to a cluster that was bootstrapped without this new directory.
bool MemberDirectories::rejects_our_id(const PeerHandshake& peer_message) const {
  const u64 recorded = peer_message.table.id_of(identity_.node);
  if (!peer_message.begun || recorded == own()) return false;
  // The peer has not yet applied the entry that admits this directory.
  if (begun() && (peer_message.table.as_of < as_of() || peer_message.restored != restored())) {
    return false;
  }
  return recorded != 0 || !begun();
}

NodeId MemberDirectories::refused_by() const {
  const auto found = std::ranges::find_if(
      heard_, [&](const PeerHandshake& peer_message) { return rejects_our_id(peer_message); });
  return found == heard_.end() ? NodeId{} : found->from;
}

bool MemberDirectories::is_refused_by(NodeId member) const {
  const PeerHandshake* handshake = handshake_of(member);
  return handshake != nullptr && rejects_our_id(*handshake);
}

std::vector<NodeId> MemberDirectories::missing() const {
  std::vector<NodeId> missing;
  for (const NodeId founder : founders_) {
    const PeerHandshake* handshake = handshake_of(founder);
    const bool confirms = handshake != nullptr && handshake->table.rows == durable_.table.rows;
    if (founder != identity_.node && !confirms) missing.push_back(founder);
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
  bitcask::encode_known_directories(durable_.table.rows, scratch);
  return {.term = term,
          .as_of = durable_.table.as_of,
          .as_of_term = durable_.table.as_of_term,
          .restored = durable_.restored,
          .own = durable_.own,
          .begun = durable_.begun,
          .early = durable_.early,
          .members = scratch};
}

std::optional<wire::Introduction> MemberDirectories::introduction(
    Term term, std::vector<std::byte>& scratch) const {
  if (durable_.table.has_changed() || !is_initial_member(identity_.node)) return std::nullopt;
  durable_.table.encode_ids(scratch);
  return wire::Introduction{.term = term,
                            .as_of = durable_.table.as_of,
                            .begun = durable_.begun,
                            .early = durable_.early,
                            .ids = scratch};
}

bool MemberDirectories::on_handshake(const PeerHandshake& peer_message) {
  if (peer_message.from == identity_.node) return false;
  forget(peer_message.from);
  heard_.insert(std::ranges::lower_bound(heard_, peer_message.from, {}, &PeerHandshake::from),
                peer_message);
  if (peer_message.own == 0) return false;
  const KnownDirectory* own_row = peer_message.table.find(identity_.node);
  if (wanted_.begun) {
    if (wanted_.table.id_of(peer_message.from) == 0 && peer_message.early) {
      set_id(peer_message.from, peer_message.own);
    }
    const bool has_newer_table = peer_message.begun && peer_message.restored == restored() &&
                                 peer_message.table.as_of > as_of();
    if (has_newer_table && peer_message.table.has_changed() && own_row == nullptr) {
      wanted_.table = peer_message.table;
    }
    return !peer_message.begun;
  }
  if (!peer_message.begun) {
    on_bootstrap_handshake(peer_message);
  } else if (own_row != nullptr && own_row->id == own() && !peer_message.damaged) {
    wanted_.table = peer_message.table;
    wanted_.restored = peer_message.restored;
    wanted_.begun = true;
    // The lost directory may have voted in any term up to the one in which it was replaced. In
    // later terms its vote cannot elect anyone, because a majority of the others has the
    // replacement entry. Adding one term deposes a leader that still relies on the lost log. A
    // newly added member has no lost votes, and adopts the term only to pass it on. The sender may
    // be a removed node whose own term is far behind the table it relays, hence the maximum.
    const Term term = std::max(peer_message.term, peer_message.table.as_of_term);
    if (as_of() != LogIndex{}) wanted_.lost_votes = own_row->is_first ? term : term.next();
  }
  return false;
}

void MemberDirectories::on_bootstrap_handshake(const PeerHandshake& peer_message) {
  // All directories of a new cluster are empty, or all are restored from one backup.
  const bool same_log = peer_message.table.as_of == as_of() && !wanted_.reused &&
                        !bitcask::from_different_backups(peer_message.own, own());
  if (!same_log || joins_ || !is_initial_member(peer_message.from)) {
    return forget(peer_message.from);
  }
  set_id(peer_message.from,
         peer_message.own);  // The id may change if the peer loses its disk during bootstrap.
  bootstrap_if_all_agree();
}

void MemberDirectories::forget(NodeId member) {
  std::erase_if(heard_,
                [&](const PeerHandshake& peer_message) { return peer_message.from == member; });
}

/// Completes bootstrap once every initial member has confirmed the ids that are durable here.
void MemberDirectories::bootstrap_if_all_agree() {
  const auto& rows = durable_.table.rows;
  if (joins_ || wanted_.table.rows != rows) return;
  if (std::ranges::find(rows, 0U, &KnownDirectory::id) != rows.end()) return;
  if (missing().empty()) wanted_.begun = true;
}

}  // namespace snowflk::node
