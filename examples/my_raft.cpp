// A plain Raft, written from Figure 2 of the paper. docs/test/YOUR_SYSTEM.md tests it.
//
// The environment variable MISTAKE enables one classic mistake:
//   timer      A heartbeat does not reset the election timer.
//   vote       A vote is not persisted.
//   length     A voter compares only the lengths of the logs.
//   truncate   A follower drops its entries after prevLogIndex, even without a conflict.
//   commit     A leader commits an entry of an earlier term by counting its replicas.
//   old_vote   A candidate counts a vote of an earlier term.
//   old_reply  A leader accepts an AppendEntries reply from an earlier term.
//   match      A leader keeps matchIndex from its previous term as leader.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <stdexcept>
#include <utility>

#include <snowflk/codec.hpp>
#include <snowflk/protocol.hpp>

using snowflk::protocol::Entry;
using snowflk::protocol::Host;
using snowflk::protocol::Role;
using Id = std::uint32_t;
using Term = std::uint64_t;
using Index = std::uint64_t;

static bool mistake(std::string_view name) {
  static const std::string kChosen = [] {
    const char* const value = std::getenv("MISTAKE");  // NOLINT(concurrency-mt-unsafe)
    std::string chosen = value != nullptr ? value : "";
    for (const char* known :
         {"", "timer", "vote", "length", "truncate", "commit", "old_vote", "old_reply", "match"}) {
      if (chosen == known) return chosen;
    }
    throw std::invalid_argument{
        "MISTAKE must be timer, vote, length, truncate, commit, old_vote, old_reply or match"};
  }();
  return kChosen == name;
}

/// The fields of all four messages.
struct Message {
  Term term = 0;
  Index index = 0;    // lastLogIndex or prevLogIndex; in a reply: how far the logs may match
  Term log_term = 0;  // term of the entry at `index`
  std::vector<Entry> entries{};
  Index commit = 0;
  bool ok = false;  // voteGranted or success
};

class MyRaft {
 public:
  static constexpr std::array messages{"request_vote", "request_vote_reply", "append_entries",
                                       "append_entries_reply"};
  static constexpr bool copyable = true;

  MyRaft(Host& host, const snowflk::protocol::Stored& stored)
      : id_(host.settings().id),
        nodes_(host.settings().nodes),
        term_(stored.term),
        vote_(stored.vote),
        log_(stored.log) {
    reset_election_timer(host);
  }

  void on_timeout(Host& host) { role_ == Role::leader ? send_heartbeats(host) : stand(host); }

  void on_proposal(Host& host, std::string_view command) {
    log_.push_back({term_, std::string{command}});
    host.store_entries(log_.size(), {&log_.back(), 1});
    advance_commit();
    send_heartbeats(host);
  }

  void on_message(Host& host, Id from, std::string_view name, std::string_view bytes) {
    const Message m = decode(bytes);
    if (m.term > term_) {
      if (role_ == Role::leader) reset_election_timer(host);
      role_ = Role::follower;
      begin_term(host, m.term, 0);
    }
    if (name == "request_vote") return on_request_vote(host, from, m);
    if (name == "append_entries") return on_append_entries(host, from, m);
    // A reply may answer a request of an earlier term.
    if (m.term < term_ && !mistake(name == "request_vote_reply" ? "old_vote" : "old_reply")) return;
    if (name == "request_vote_reply" && role_ == Role::candidate && m.ok) count_vote(host, from);
    if (name == "append_entries_reply" && role_ == Role::leader) on_appended(host, from, m);
  }

  [[nodiscard]] snowflk::protocol::Status status() const {
    return {role_, term_, vote_, log_.size(), commit_, leader_};
  }
  [[nodiscard]] const Entry& entry(Index index) const { return log_.at(index - 1); }

  static std::string describe(std::string_view name, std::string_view bytes) {
    const Message m = decode(bytes);
    std::string text = "term " + std::to_string(m.term);
    if (name != "request_vote_reply") text += ", index " + std::to_string(m.index);
    if (name == "append_entries") text += ", entries: " + std::to_string(m.entries.size());
    if (name.ends_with("_reply")) text += m.ok ? ", yes" : ", no";
    return text;
  }

 private:
  static Message decode(std::string_view bytes) {
    Message message;
    if (!snowflk::decode(bytes, message)) throw std::runtime_error{"a message is malformed"};
    return message;
  }
  static void send(Host& host, Id to, std::string_view name, const Message& message) {
    host.send(to, name, snowflk::encode(message));
  }
  static void reset_election_timer(Host& host) {
    host.wake_at(host.now() + host.election_timeout());
  }
  [[nodiscard]] Term term_at(Index index) const { return index == 0 ? 0 : entry(index).term; }
  void begin_term(Host& host, Term term, Id vote) {
    term_ = term;
    vote_ = vote;
    leader_ = 0;
    host.store_vote(term_, vote_);
  }

  // ---- Elections ----

  void stand(Host& host) {
    role_ = Role::candidate;
    begin_term(host, term_ + 1, id_);
    reset_election_timer(host);
    const Message request{.term = term_, .index = log_.size(), .log_term = term_at(log_.size())};
    for (Id to = 1; to <= nodes_; ++to) {
      if (to != id_) send(host, to, "request_vote", request);
    }
    votes_.clear();
    count_vote(host, id_);
  }

  void on_request_vote(Host& host, Id from, const Message& m) {
    const Index last = log_.size();
    bool up_to_date = std::pair{m.log_term, m.index} >= std::pair{term_at(last), last};
    if (mistake("length")) up_to_date = m.index >= last;
    const bool granted = m.term == term_ && (vote_ == 0 || vote_ == from) && up_to_date;
    if (granted) {
      vote_ = from;
      if (!mistake("vote")) host.store_vote(term_, vote_);
      reset_election_timer(host);
    }
    send(host, from, "request_vote_reply", {.term = term_, .ok = granted});
  }

  void count_vote(Host& host, Id voter) {
    votes_.insert(voter);
    if (votes_.size() <= nodes_ / 2) return;
    role_ = Role::leader;
    next_.assign(nodes_ + 1, log_.size() + 1);
    if (!mistake("match")) match_.clear();
    match_.resize(nodes_ + 1);
    send_heartbeats(host);
  }

  // ---- Replication ----

  void send_heartbeats(Host& host) {
    for (Id to = 1; to <= nodes_; ++to) {
      if (to != id_) send_entries(host, to);
    }
    host.wake_at(host.now() + host.settings().heartbeat_interval);
  }

  void send_entries(Host& host, Id to) {
    const Index prev = next_[to] - 1;
    Message m{.term = term_, .index = prev, .log_term = term_at(prev), .commit = commit_};
    for (Index index = prev + 1; index <= log_.size(); ++index) m.entries.push_back(entry(index));
    send(host, to, "append_entries", m);
  }

  void on_append_entries(Host& host, Id from, const Message& m) {
    if (m.term < term_) return send(host, from, "append_entries_reply", {.term = term_});
    role_ = Role::follower;
    leader_ = from;
    if (!mistake("timer")) reset_election_timer(host);
    if (m.index > log_.size() || term_at(m.index) != m.log_term) {
      const Index may_match = std::min<Index>(m.index - 1, log_.size());
      return send(host, from, "append_entries_reply", {.term = term_, .index = may_match});
    }
    Index kept = m.index;
    std::span<const Entry> fresh = m.entries;
    while (!fresh.empty() && kept < log_.size() && term_at(kept + 1) == fresh[0].term) {
      kept += 1;
      fresh = fresh.subspan(1);
    }
    if (!fresh.empty() || mistake("truncate")) {
      log_.resize(kept);
      log_.insert(log_.end(), fresh.begin(), fresh.end());
      host.store_entries(kept + 1, fresh);
    }
    const Index last_new = m.index + m.entries.size();
    commit_ = std::max(commit_, std::min(m.commit, last_new));
    send(host, from, "append_entries_reply", {.term = term_, .index = last_new, .ok = true});
  }

  void on_appended(Host& host, Id from, const Message& m) {
    if (m.ok) {
      match_[from] = std::max(match_[from], m.index);
      next_[from] = std::min<Index>(match_[from], log_.size()) + 1;
      advance_commit();
    } else if (m.index + 1 < next_[from]) {
      next_[from] = m.index + 1;
      send_entries(host, from);
    }
  }

  void advance_commit() {
    match_[id_] = log_.size();
    for (Index index = log_.size(); index > commit_; --index) {
      if (term_at(index) != term_ && !mistake("commit")) return;
      const auto has_it = [&](Index match) { return match >= index; };
      if (std::cmp_greater(std::ranges::count_if(match_, has_it), nodes_ / 2)) commit_ = index;
    }
  }

  Id id_;
  Id nodes_;
  Term term_;
  Id vote_;
  std::vector<Entry> log_;
  Role role_ = Role::follower;
  Id leader_ = 0;
  Index commit_ = 0;
  std::set<Id> votes_;
  std::vector<Index> next_;   // nextIndex, by node ID
  std::vector<Index> match_;  // matchIndex, by node ID
};

int main(int argc, char** argv) { return snowflk::main<MyRaft>(argc, argv); }
