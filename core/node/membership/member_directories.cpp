#include "core/node/membership/member_directories.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::node {

MemberDirectories::MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& members)
    : members_(members), heard_(members.size()) {
  self_ = place_of(self.node).value();
  durable_.identity = self;
  durable_.ids.resize(members.size());
  wanted_ = durable_;
}

std::optional<std::size_t> MemberDirectories::place_of(NodeId member) const {
  const auto found = std::ranges::lower_bound(members_, member);
  if (found == members_.end() || *found != member) return std::nullopt;
  return static_cast<std::size_t>(found - members_.begin());
}

void MemberDirectories::open(std::optional<bitcask::DirectoryIds> found, u64 entropy) {
  const bool ours = found && found->identity == durable_.identity &&
                    found->ids.size() == members_.size() && found->ids[self_] != 0;
  if (ours) {
    durable_ = std::move(*found);
    wanted_ = durable_;
    return;
  }
  wanted_.ids[self_] = bitcask::directory_id(entropy);
  wanted_.begun = members_.size() == 1;  // A single member needs no confirmation.
}

void MemberDirectories::is_early() {
  if (has_stored_id()) return;
  wanted_.early = true;
  wanted_.begun = true;
}

void MemberDirectories::has_lost_ids() {
  if (durable_.generation == 0 && !wanted_.begun) wanted_.reused = true;
}

void MemberDirectories::give_up(u64 entropy) {
  wanted_.ids.assign(members_.size(), 0);
  wanted_.ids[self_] = bitcask::directory_id(entropy);
  wanted_.begun = wanted_.early = false;
  wanted_.reused = true;
}

/// A member that has applied all replacements that this node knows of has the right id for it.
bool MemberDirectories::is_replaced(const wire::Introduction& said) const {
  if (!begun() || !said.begun || said.ids.size() != members_.size() * sizeof(u64)) return false;
  if (said.as_of == LogIndex{} || said.as_of < wanted_.as_of) return false;
  const u64 known = trace::loaded<u64>(said.ids.data() + self_ * sizeof(u64));
  return known != 0 && known != own();
}

bool MemberDirectories::refuses(NodeId member) const {
  if (!begun()) return true;
  const auto at = place_of(member);
  // A member that has not introduced itself is accepted: earlier versions never do, and later ones
  // will do so soon.
  if (!at || heard_[*at].ids.empty()) return false;
  return heard_[*at].ids[*at] != wanted_.ids[*at] && !is_vouched_for(*at);
}

/// Whether a member with a known directory has applied a replacement that this node has not, and
/// knows the directory that the member at `at` shows. The replaced member may be the leader, and
/// then only it can send that entry.
bool MemberDirectories::is_vouched_for(std::size_t at) const {
  for (std::size_t other = 0; other < members_.size(); ++other) {
    const Heard& heard = heard_[other];
    if (!heard.begun || heard.as_of <= wanted_.as_of) continue;
    if (heard.ids[other] == wanted_.ids[other] && heard.ids[at] == heard_[at].ids[at]) return true;
  }
  return false;
}

/// A member that has begun knows another directory for this node. If it knows none, it belongs to a
/// cluster that has begun without this new directory.
bool MemberDirectories::knows_another(const Heard& heard) const {
  if (!heard.begun || heard.ids[self_] == wanted_.ids[self_]) return false;
  // It had not yet applied the entry that admits this directory.
  if (begun() && heard.as_of < wanted_.as_of) return false;
  return heard.ids[self_] != 0 || !begun();
}

NodeId MemberDirectories::refused_by() const {
  for (std::size_t at = 0; at < members_.size(); ++at) {
    if (knows_another(heard_[at])) return members_[at];
  }
  return {};
}

bool MemberDirectories::is_refused() const {
  const auto count =
      std::ranges::count_if(heard_, [&](const Heard& heard) { return knows_another(heard); });
  return static_cast<std::size_t>(count) * 2 > members_.size();
}

std::vector<NodeId> MemberDirectories::missing() const {
  std::vector<NodeId> missing;
  for (std::size_t at = 0; at < members_.size(); ++at) {
    if (at != self_ && heard_[at].ids != durable_.ids) missing.push_back(members_[at]);
  }
  return missing;
}

u64 MemberDirectories::shown_by(NodeId member) const {
  const auto at = place_of(member);
  return !at || heard_[*at].ids.empty() ? 0 : heard_[*at].ids[*at];
}

bool MemberDirectories::waits(NodeId member) const {
  const auto at = place_of(member);
  return at && !heard_[*at].ids.empty() && !heard_[*at].begun;
}

void MemberDirectories::replace(NodeId member, u64 directory, LogIndex index) {
  const auto at = place_of(member);
  // A restarted node applies its log again.
  if (!at || index <= wanted_.as_of) return;
  wanted_.as_of = index;
  if (*at != self_) wanted_.ids[*at] = directory;
}

void MemberDirectories::restore(LogIndex as_of, const std::vector<u64>& directories) {
  if (as_of <= wanted_.as_of || directories.size() != members_.size()) return;
  wanted_.as_of = as_of;
  for (std::size_t at = 0; at < members_.size(); ++at) {
    if (at != self_) wanted_.ids[at] = directories[at];
  }
}

wire::Introduction MemberDirectories::introduction(Term term,
                                                   std::vector<std::byte>& scratch) const {
  scratch.resize(durable_.ids.size() * sizeof(u64));
  std::byte* at = scratch.data();
  for (const u64 id : durable_.ids) at = trace::store(at, id);
  return {.term = term,
          .as_of = durable_.as_of,
          .begun = durable_.begun,
          .early = durable_.early,
          .ids = scratch};
}

bool MemberDirectories::hear(NodeId from, const wire::Introduction& said) {
  const auto place = place_of(from);
  if (!place || *place == self_ || said.ids.size() != members_.size() * sizeof(u64)) return false;
  const std::size_t at = *place;
  Heard& heard = heard_[at];
  heard.begun = said.begun;
  heard.as_of = said.as_of;
  heard.ids.resize(members_.size());
  for (std::size_t i = 0; i < members_.size(); ++i) {
    heard.ids[i] = trace::loaded<u64>(said.ids.data() + i * sizeof(u64));
  }
  const u64 shown = heard.ids[at];
  if (shown == 0) return false;
  if (wanted_.begun) {
    if (wanted_.ids[at] == 0 && said.early) wanted_.ids[at] = shown;
    return !said.begun;
  }
  // All directories of a new cluster are empty, or all are restored from one backup.
  const bool same_log = said.as_of == wanted_.as_of && !wanted_.reused &&
                        !bitcask::are_of_different_backups(shown, own());
  if (!said.begun && !same_log) {
    heard = {};
  } else if (!said.begun) {
    wanted_.ids[at] = shown;  // It may have lost its disk again before the cluster has begun.
    begin_if_all_agree();
  } else if (heard.ids[self_] == wanted_.ids[self_]) {
    wanted_.ids = heard.ids;
    wanted_.as_of = said.as_of;
    wanted_.begun = true;
    // The lost directory may have voted up to the term in which it was replaced. In later terms no
    // candidate can win with its vote: a majority of the others has the entry that replaced it.
    // Adding one term deposes a leader that still relies on the lost log.
    if (said.as_of.value != 0) wanted_.lost_votes = said.term.next();
  }
  return false;
}

void MemberDirectories::forget(NodeId member) {
  if (const auto at = place_of(member)) heard_[*at] = {};
}

/// Every member has told that it has stored the ids that are durable here.
void MemberDirectories::begin_if_all_agree() {
  if (wanted_.ids != durable_.ids || std::ranges::find(durable_.ids, 0U) != durable_.ids.end()) {
    return;
  }
  if (missing().empty()) wanted_.begun = true;
}

const bitcask::DirectoryIds* MemberDirectories::unwritten() {
  const bool same = wanted_.ids == durable_.ids && wanted_.begun == durable_.begun &&
                    wanted_.as_of == durable_.as_of && wanted_.differs == durable_.differs &&
                    wanted_.doubt == durable_.doubt;
  if (same) return nullptr;
  wanted_.generation = durable_.generation + 1;
  writing_ = wanted_;
  return &writing_;
}

void MemberDirectories::written() {
  durable_ = writing_;
  if (!wanted_.begun) begin_if_all_agree();
}

}  // namespace snowflk::node
