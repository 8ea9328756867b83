// The executable specification: it accepts what Raft may do, and for each guard of each action it
// rejects the step that breaks it, and names the guard.
#include <map>
#include <vector>

#include "core/wire/frame.hpp"
#include "sim/checkers/raft/refinement.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

using raft::Role;

constexpr wire::Sender sender_of(u32 node) {
  return {.cluster = ClusterId{9}, .self = NodeId{node}};
}

raft::RequestVote candidacy(u64 term, u64 last_index, u64 last_term) {
  raft::RequestVote request;
  request.term = Term{term};
  request.last_log_index = LogIndex{last_index};
  request.last_log_term = Term{last_term};
  return request;
}

raft::PreVote question(u64 term) {
  raft::PreVote pre_vote;
  pre_vote.term = Term{term};
  return pre_vote;
}

raft::RequestVoteReply vote(u64 term, bool granted = true) {
  return {.term = Term{term}, .vote_granted = granted};
}

raft::AppendEntriesReply equal_up_to(u64 term, u64 match) {
  raft::AppendEntriesReply reply;
  reply.term = Term{term};
  reply.success = true;
  reply.match_index = LogIndex{match};
  return reply;
}

/// AppendEntries and the terms of its entries.
struct Entries {
  u64 term = 0;
  u64 prev = 0;
  u64 prev_term = 0;
  std::vector<u64> terms = {};
  u64 commit = 0;
};

std::vector<std::byte> frame_of(u32 from, const raft::Message& message) {
  std::vector<std::byte> frame;
  wire::encode(sender_of(from), message, frame);
  return frame;
}

std::vector<std::byte> frame_of(u32 from, const Entries& some) {
  raft::AppendEntries message;
  message.term = Term{some.term};
  message.prev_log_index = LogIndex{some.prev};
  message.prev_log_term = Term{some.prev_term};
  message.leader_commit = LogIndex{some.commit};
  message.entry_count = static_cast<u32>(some.terms.size());
  std::vector<wire::Entry> entries;
  for (const u64 term : some.terms) {
    entries.push_back({.info = {.term = Term{term}, .size = 0, .kind = raft::EntryKind::command},
                       .time_ms = 0,
                       .payload = {}});
  }
  std::vector<std::byte> frame;
  wire::encode(sender_of(from), message, entries, frame);
  return frame;
}

/// The state of a node after a step.
struct After {
  u64 term = 0;
  u32 vote = 0;
  Role role = Role::follower;
  std::vector<u64> log = {};
  u64 commit = 0;
};

/// Feeds the checker scripted steps of three nodes, up to the first violation.
class Script {
 public:
  /// The first step of an incarnation.
  Script& starts(u32 node, const After& after = {}) {
    const node::Event started{node::NodeEvent{node::Started{}}};
    return observe(node, after, {&started, 1}, 0, {});
  }
  template <class Message>
  Script& hears(u32 node, u32 from, const Message& message, const After& after) {
    return observe(node, after, {}, from, frame_of(from, message));
  }
  Script& refuses(u32 node, u32 from, const raft::Message& message, const After& after) {
    const node::Event refused{
        raft::Event{raft::MessageRefused{.from = NodeId{from}, .contradiction = {}}}};
    return observe(node, after, {&refused, 1}, from, frame_of(from, message));
  }
  /// A vote makes the node leader, and it steps down again within the same step.
  Script& leads_for_a_step(u32 node, u32 from, const raft::Message& message, const After& after) {
    const node::Event elected{
        raft::Event{raft::BecameLeader{.term = Term{after.term}, .last_log_index = LogIndex{}}}};
    return observe(node, after, {&elected, 1}, from, frame_of(from, message));
  }
  Script& becomes(u32 node, const After& after) { return observe(node, after, {}, 0, {}); }
  template <class Message>
  Script& sends(u32 node, u32 to, const Message& message) {
    const std::vector<std::byte> frame = frame_of(node, message);
    const node::Send send{.to = NodeId{to}, .frame = frame};
    sends_ = {&send, 1};
    observe(node, nodes_[node], {}, 0, {});
    sends_ = {};
    return *this;
  }
  /// Node 1 is leader of term 1, with its no-op in the log.
  Script& with_leader() {
    starts(1).starts(2).starts(3).becomes(1, {.term = 1, .vote = 1, .role = Role::candidate});
    return hears(1, 2, raft::Message{vote(1)},
                 {.term = 1, .vote = 1, .role = Role::leader, .log = {1}});
  }

  /// The violation that was found, or empty if none.
  [[nodiscard]] std::string found() const {
    if (!found_) return "";
    CHECK(found_->property == "refinement");
    const std::string& sentence = found_->sentence;
    return sentence.substr(0, sentence.find(": no action"));
  }

 private:
  Script& observe(u32 node, const After& after, std::span<const node::Event> events, u32 from,
                  const std::vector<std::byte>& received_frame) {
    nodes_[node] = after;
    raft::Log log;
    for (const u64 term : after.log) {
      log.append({.term = Term{term}, .size = 0, .kind = raft::EntryKind::command});
    }
    StepView view;
    view.node = NodeId{node};
    view.at = Instant{++now_};
    view.events = events;
    view.sends = sends_;
    view.received_from = NodeId{from};
    view.received_frame = received_frame;
    view.term = Term{after.term};
    view.voted_for = NodeId{after.vote};
    view.role = after.role;
    view.commit = LogIndex{after.commit};
    view.log = &log;
    Finding finding = refinement_.observe(view);
    if (!found_) found_ = std::move(finding);
    return *this;
  }

  Refinement refinement_{3};
  std::map<u32, After> nodes_;
  std::span<const node::Send> sends_;
  Finding found_;
  i64 now_ = 0;
};

const After kLeader{.term = 1, .vote = 1, .role = Role::leader, .log = {1}};
const After kCandidate{.term = 1, .vote = 1, .role = Role::candidate};

TEST_CASE("refinement: the specification allows an election, new entries and their commit") {
  Script script;
  script.starts(1).starts(2).starts(3);
  script.becomes(1, {.role = Role::pre_candidate}).becomes(1, kCandidate);
  script.sends(1, 2, raft::Message{candidacy(1, 0, 0)});
  script.hears(2, 1, raft::Message{candidacy(1, 0, 0)}, {.term = 1, .vote = 1});
  script.sends(2, 1, raft::Message{vote(1)}).hears(1, 2, raft::Message{vote(1)}, kLeader);
  const Entries no_op{.term = 1, .terms = {1}};
  script.sends(1, 2, no_op).hears(2, 1, no_op, {.term = 1, .vote = 1, .log = {1}});
  script.sends(2, 1, raft::Message{equal_up_to(1, 1)});
  script.hears(1, 2, raft::Message{equal_up_to(1, 1)},
               {.term = 1, .vote = 1, .role = Role::leader, .log = {1, 1, 1}, .commit = 1});
  const Entries more{.term = 1, .prev = 1, .prev_term = 1, .terms = {1, 1}, .commit = 1};
  script.sends(1, 3, more).hears(3, 1, more, {.term = 1});  // it lacks the entry before
  script.hears(2, 1, more, {.term = 1, .vote = 1, .log = {1, 1, 1}, .commit = 1});
  script.becomes(1, {.term = 1, .vote = 1, .log = {1, 1, 1}, .commit = 1});  // steps down
  CHECK(script.found().empty());
}

TEST_CASE("refinement: UpdateTerm needs a message of the term") {
  Script script;
  script.starts(2).hears(2, 1, raft::Message{vote(4, false)}, {.term = 4});
  script.hears(2, 1, raft::Message{question(9)}, {.term = 4});
  CHECK(script.found().empty());
  Script asked = script;
  asked.hears(2, 1, raft::Message{question(9)}, {.term = 9});
  CHECK(asked.found() ==
        "node 2 moved from term 4 to term 9 without an election timeout or a message of that term");
  Script refused = script;
  refused.refuses(2, 1, raft::Message{vote(7, false)}, {.term = 7});
  CHECK(refused.found() ==
        "node 2 moved from term 4 to term 7 without an election timeout or a message of that term");
  Script back = script;
  CHECK(back.becomes(2, {.term = 3}).found() == "node 2 went back to term 3 from term 4");
}

TEST_CASE("refinement: Timeout takes the next term and votes for itself, but not in a leader") {
  Script leaps;
  leaps.starts(1).becomes(1, {.term = 2, .vote = 1, .role = Role::candidate});
  CHECK(leaps.found() ==
        "node 1 moved from term 0 to term 2 without an election timeout or a message of that term");
  Script for_nobody;
  for_nobody.starts(1).becomes(1, {.term = 1, .role = Role::candidate});
  CHECK(for_nobody.found() ==
        "node 1 moved from term 0 to term 1 without an election timeout or a message of that term");
  Script leader;
  leader.with_leader().becomes(1, {.term = 2, .vote = 1, .role = Role::candidate, .log = {1}});
  CHECK(leader.found() == "node 1 started an election while it led term 1");
  Script stays;
  stays.starts(1).becomes(1, kCandidate).becomes(1, {.term = 1, .vote = 1});
  CHECK(stays.becomes(1, kCandidate).found() ==
        "node 1 is a candidate of term 1 without an election");
}

TEST_CASE("refinement: HandleRequestVoteRequest grants one vote, to a log that is up to date") {
  Script good;
  good.starts(2, {.term = 1, .log = {1, 1}});
  good.hears(2, 1, raft::Message{candidacy(2, 2, 1)}, {.term = 2, .vote = 1, .log = {1, 1}});
  good.hears(2, 1, raft::Message{candidacy(2, 2, 1)}, {.term = 2, .vote = 1, .log = {1, 1}});
  good.hears(2, 3, raft::Message{candidacy(2, 2, 1)}, {.term = 2, .vote = 1, .log = {1, 1}});
  CHECK(good.found().empty());
  good.hears(2, 3, raft::Message{candidacy(2, 2, 1)}, {.term = 2, .vote = 3, .log = {1, 1}});
  CHECK(good.found() == "node 2 voted for node 3 in term 2, but had already voted for node 1");
  Script behind;
  behind.starts(2, {.term = 1, .log = {1, 1}});
  behind.hears(2, 1, raft::Message{candidacy(2, 1, 1)}, {.term = 2, .vote = 1, .log = {1, 1}});
  CHECK(behind.found() ==
        "node 2 voted for node 1 in term 2, whose log ended with entry 1 of term 1, while its own "
        "ended with entry 2 of term 1");
  Script unasked;
  CHECK(unasked.starts(2).becomes(2, {.vote = 3}).found() ==
        "node 2 has a vote for node 3 in term 0, but should have none");
  Script forgets;
  forgets.starts(2).hears(2, 1, raft::Message{candidacy(1, 0, 0)}, {.term = 1, .vote = 1});
  CHECK(forgets.becomes(2, {.term = 1}).found() ==
        "node 2 has a vote for nobody in term 1, but should have one for node 1");
}

TEST_CASE("refinement: BecomeLeader needs a candidate and a majority of votes for this term") {
  Script alone;
  alone.starts(1).becomes(1, kCandidate).becomes(1, kLeader);
  CHECK(alone.found() == "node 1 became leader of term 1 with 1 of 3 votes");
  Script follower;
  CHECK(follower.starts(1).becomes(1, {.role = Role::leader}).found() ==
        "node 1 became leader of term 0 without being a candidate");
  Script late;  // the vote is for the election before
  const After again{.term = 2, .vote = 1, .role = Role::candidate};
  late.starts(1).becomes(1, kCandidate).becomes(1, again);
  late.hears(1, 2, raft::Message{vote(1)}, again).hears(1, 2, raft::Message{vote(2, false)}, again);
  CHECK(late.found().empty());
  late.becomes(1, {.term = 2, .vote = 1, .role = Role::leader, .log = {2}});
  CHECK(late.found() == "node 1 became leader of term 2 with 1 of 3 votes");
}

TEST_CASE("refinement: only a leader takes ClientRequest, and it appends in its own term") {
  Script follower;
  CHECK(follower.starts(2, {.term = 3}).becomes(2, {.term = 3, .log = {3}}).found() ==
        "node 2 has a new entry 1 of term 3 that no leader had sent");
  Script old;
  old.starts(1, {.term = 3}).becomes(1, {.term = 4, .vote = 1, .role = Role::candidate});
  old.hears(1, 3, raft::Message{vote(4)}, {.term = 4, .vote = 1, .role = Role::leader, .log = {3}});
  CHECK(old.found() == "node 1 appended an entry of term 3 as leader of term 4");
  Script overwrites;
  overwrites.starts(1, {.term = 3, .log = {3}});
  overwrites.becomes(1, {.term = 4, .vote = 1, .role = Role::candidate, .log = {3}});
  overwrites.hears(1, 3, raft::Message{vote(4)},
                   {.term = 4, .vote = 1, .role = Role::leader, .log = {4, 4}});
  CHECK(overwrites.found() ==
        "node 1 overwrote entry 1 of term 3 without a message from a newer leader");
  Script loses;
  loses.with_leader().becomes(1, {.term = 1, .vote = 1, .role = Role::leader});
  CHECK(loses.found() ==
        "node 1 has a log that ends with entry 0 of term 0, but it should end with entry 1 of term "
        "1");
}

TEST_CASE("refinement: HandleAppendEntriesRequest truncates the log only at a conflict") {
  const After held{.term = 3, .log = {1, 1, 2}};
  Script good;
  good.starts(2, held);
  good.hears(2, 1, Entries{.term = 3, .prev = 1, .prev_term = 1, .terms = {1}}, held);  // delayed
  good.hears(2, 1, Entries{.term = 3, .prev = 2, .prev_term = 1, .terms = {3, 3}},
             held);  // disk full
  good.hears(2, 1, Entries{.term = 3, .prev = 2, .prev_term = 1, .terms = {3, 3}},
             {.term = 3, .log = {1, 1, 3}});  // space for one entry
  CHECK(good.found().empty());
  Script shortens;
  shortens.starts(2, held);
  shortens.hears(2, 1, Entries{.term = 3, .prev = 1, .prev_term = 1, .terms = {1}},
                 {.term = 3, .log = {1, 1}});
  CHECK(shortens.found() ==
        "node 2 has a log that ends with entry 2 of term 1, but it should end with entry 3 of term "
        "2");
  Script unmatched;
  unmatched.starts(2, held).hears(2, 1, Entries{.term = 3, .prev = 3, .prev_term = 3, .terms = {3}},
                                  {.term = 3, .log = {1, 1, 2, 3}});
  CHECK(unmatched.found() == "node 2 has a new entry 4 of term 3 that no leader had sent");
  Script leader;
  leader.with_leader().hears(1, 3, Entries{.term = 1}, kLeader);
  CHECK(leader.found() == "node 1 accepted entries from node 3 as leader of term 1");
}

TEST_CASE("refinement: an entry that changes within the log is detected in any step") {
  const After held{.term = 3, .log = {1, 1, 2, 3}};
  const After longer{.term = 3, .log = {1, 2, 2, 3}};
  const After other{.term = 3, .log = {1, 1, 3, 3}};
  Script script;
  script.starts(2, held);
  CHECK(Script{script}.becomes(2, held).found().empty());
  CHECK(Script{script}.becomes(2, longer).found() ==
        "node 2 has entry 2 with a wrong term, which should be 1");
  CHECK(Script{script}.becomes(2, other).found() ==
        "node 2 has entry 3 with a wrong term, which should be 2");
  CHECK(Script{script}.hears(2, 1, Entries{.term = 3, .prev = 4, .prev_term = 3}, longer).found() ==
        "node 2 has entry 2 with a wrong term, which should be 1");
  // With many terms in the log, an idle step compares only some of them, and a step that receives a
  // message compares the newest.
  After many{.term = 20, .log = {}};
  for (u64 term = 1; term <= 20; ++term) many.log.push_back(term);
  Script quiet;
  quiet.starts(2, many);
  many.log[16] = 17 - 1;
  CHECK(Script{quiet}.hears(2, 1, raft::Message{question(9)}, many).found() ==
        "node 2 has entry 17 with a wrong term, which should be 17");
  for (int step = 0; step < 5; ++step) quiet.becomes(2, many);
  CHECK_FALSE(quiet.found().empty());
}

TEST_CASE("refinement: a follower's commitIndex only covers what this append has verified") {
  const After held{.term = 2, .log = {1, 1}};
  const After committed{.term = 2, .log = {1, 1}, .commit = 2};
  Script good;
  good.starts(2, held);
  good.hears(2, 1, Entries{.term = 2, .prev = 2, .prev_term = 1, .commit = 9}, committed);
  CHECK(good.found().empty());
  CHECK(good.becomes(2, held).found() == "node 2 lowered its commitIndex from 2 to 0");
  Script beyond;
  beyond.starts(2, held);
  beyond.hears(2, 1, Entries{.term = 2, .prev = 1, .prev_term = 1, .commit = 9}, committed);
  CHECK(beyond.found() ==
        "node 2 set commitIndex to 2 by a message from node 1 with leaderCommit 9, which verified "
        "its log only up to entry 1");
  Script unasked;
  CHECK(unasked.starts(2, held).becomes(2, committed).found() ==
        "node 2 set commitIndex to 2 without a message from a leader");
}

TEST_CASE("refinement: AdvanceCommitIndex needs a majority and an entry of the own term") {
  After after = kLeader;
  after.commit = 1;
  Script alone;
  CHECK(alone.with_leader().becomes(1, after).found() ==
        "node 1 set commitIndex to 1, but knew that entry to be stored on only 1 of 3 servers");
  Script earlier;
  earlier.starts(1, {.term = 1, .log = {1}});
  earlier.becomes(1, {.term = 2, .vote = 1, .role = Role::candidate, .log = {1}});
  After leads{.term = 2, .vote = 1, .role = Role::leader, .log = {1, 2}};
  earlier.hears(1, 2, raft::Message{vote(2)}, leads);
  leads.commit = 1;
  earlier.hears(1, 2, raft::Message{equal_up_to(2, 1)}, leads);
  CHECK(earlier.found() ==
        "node 1 set commitIndex to 1 by counting replicas as leader of term 2, but that entry is "
        "of term 1");
  Script ahead;
  after.commit = 2;
  CHECK(ahead.with_leader().becomes(1, after).found() ==
        "node 1 set commitIndex to 2, but its log ends at 1");
}

TEST_CASE("refinement: Restart brings back all reported state, and no state that never existed") {
  const After before{.term = 2, .vote = 1, .log = {1, 1}};
  const After after{.term = 2, .vote = 1, .log = {1, 1, 2}};
  const Entries append{.term = 2, .prev = 2, .prev_term = 1, .terms = {2}};
  Script script;
  script.starts(2, {.term = 1, .log = {1, 1}});
  script.hears(2, 1, raft::Message{candidacy(2, 2, 1)}, before).hears(2, 1, append, after);
  CHECK(Script{script}.starts(2, {.term = 1, .log = {1, 1}}).found().empty());
  CHECK(Script{script}.starts(2, {.term = 2, .vote = 2, .log = {1, 1}}).found().empty());
  CHECK(Script{script}.starts(2, {.term = 3, .log = {1, 1}}).found() ==
        "node 2 restarted in term 3, but the highest term it had seen is 2");
  CHECK(Script{script}.starts(2, {.term = 2, .vote = 3, .log = {1, 1}}).found() ==
        "node 2 restarted with a vote for node 3 in term 2 that it had never given");
  CHECK(Script{script}.starts(2, {.term = 2, .vote = 1, .log = {1, 2}}).found() ==
        "node 2 restarted with a log of 2 entries that is not a prefix of any log it had before "
        "the crash");
  CHECK(Script{script}.starts(2, {.term = 2, .vote = 1, .log = {1, 1}, .commit = 1}).found() ==
        "node 2 restarted with commitIndex 1, but had only known commitIndex 0");
  Script given;  // a vote from its initial state
  given.starts(3, {.term = 2, .vote = 1}).starts(3, {.term = 2, .vote = 1});
  CHECK(given.found().empty());
  script.sends(2, 1, raft::Message{vote(2)}).sends(2, 1, raft::Message{equal_up_to(2, 3)});
  CHECK(Script{script}.starts(2, after).found().empty());
  CHECK(Script{script}.starts(2, {.term = 1, .log = {1, 1}}).found() ==
        "node 2 restarted in term 1, but had already sent messages of term 2");
  CHECK(Script{script}.starts(2, {.term = 2, .log = {1, 1, 2}}).found() ==
        "node 2 restarted without its vote for node 1 in term 2, which it had already sent");
  CHECK(Script{script}.starts(2, before).found() ==
        "node 2 restarted without entry 3, which it had acknowledged");
}

TEST_CASE("refinement: a crash may undo a truncation that was not reported yet") {
  const After held{.term = 1, .log = {1, 1, 1}};
  const Entries other{.term = 2, .prev = 1, .prev_term = 1, .terms = {2}};
  Script script;
  script.starts(2, held).hears(2, 3, other, {.term = 2, .log = {1, 2}});
  CHECK(Script{script}.starts(2, held).found().empty());
  CHECK(Script{script}.starts(2, {.term = 2, .log = {1}}).found().empty());
  script.sends(2, 3, raft::Message{equal_up_to(2, 2)});
  CHECK(Script{script}.starts(2, {.term = 2, .log = {1, 1, 1}}).found() ==
        "node 2 restarted with a log of 3 entries that is not a prefix of any log it had before "
        "the crash");
}

TEST_CASE("refinement: a server's messages were true when it made them") {
  Script script;
  script.with_leader();
  CHECK(Script{script}.sends(2, 3, raft::Message{vote(0)}).found() ==
        "node 2 sent node 3 a vote in term 0 that it had not given");
  CHECK(Script{script}.sends(2, 3, raft::Message{candidacy(1, 0, 0)}).found() ==
        "node 2 asked for votes in term 1 without being a candidate");
  CHECK(Script{script}.sends(1, 3, raft::Message{candidacy(1, 1, 0)}).found() ==
        "node 1 asked for votes in term 1 as if its log ended with entry 1 of term 0, but it was "
        "empty");
  CHECK(Script{script}.sends(2, 3, raft::Message{vote(7, false)}).found() ==
        "node 2 sent a message of term 7 while in term 0");
  CHECK(Script{script}.sends(2, 3, Entries{.term = 1}).found() ==
        "node 2 sent entries as leader of term 1, but never led that term");
  CHECK(Script{script}.sends(1, 3, Entries{.term = 1, .terms = {1, 1}}).found() ==
        "node 1 sent entries 1 to 2 that were not in its log");
  CHECK(Script{script}.sends(1, 3, Entries{.term = 1, .commit = 1}).found() ==
        "node 1 sent leaderCommit 1, but its commitIndex was 0");
  CHECK(Script{script}.sends(2, 1, raft::Message{equal_up_to(0, 1)}).found() ==
        "node 2 acknowledged entry 1 to the leader of term 0 without having verified that its log "
        "matches up to that entry");
}

TEST_CASE("refinement: a late message of an earlier leadership says only what was known in it") {
  const Entries all{.term = 1, .terms = {1, 1}, .commit = 1};
  After leads{.term = 1, .vote = 1, .role = Role::leader, .log = {1, 1}, .commit = 0};
  Script script;
  script.with_leader().becomes(1, leads);
  leads.commit = 1;
  script.hears(1, 2, raft::Message{equal_up_to(1, 1)}, leads).sends(1, 3, all);
  // A committed entry replaces entry 2. The earlier messages are still waiting to be sent.
  script.hears(1, 3, Entries{.term = 2, .prev = 1, .prev_term = 1, .terms = {2}, .commit = 2},
               {.term = 2, .log = {1, 2}, .commit = 2});
  CHECK(Script{script}.sends(1, 3, all).found().empty());
  CHECK(Script{script}.sends(1, 3, Entries{.term = 1, .terms = {7, 7, 7}, .commit = 1}).found() ==
        "node 1 sent entries 1 to 3 that were not in its log as leader of term 1");
  CHECK(Script{script}.sends(1, 3, Entries{.term = 1, .terms = {1, 2}, .commit = 1}).found() ==
        "node 1 sent entries 1 to 2 that were not in its log as leader of term 1");
  CHECK(Script{script}.sends(1, 3, Entries{.term = 1, .terms = {1}, .commit = 2}).found() ==
        "node 1 sent leaderCommit 2, but its commitIndex was 1 as leader of term 1");
  // A crash does not widen the set of messages that the node may send.
  script.starts(1, {.term = 2, .log = {1, 2}, .commit = 1});
  CHECK(Script{script}.sends(1, 3, all).found().empty());
  CHECK_FALSE(Script{script}.sends(1, 3, Entries{.term = 1, .commit = 99}).found().empty());
}

TEST_CASE("a leader may be elected, append its no-op and step down in one step") {
  const After candidate{.term = 1, .vote = 1, .role = Role::candidate};
  const After over{.term = 1, .vote = 1, .log = {1}};
  Script elected;
  elected.starts(1).becomes(1, candidate).leads_for_a_step(1, 2, raft::Message{vote(1)}, over);
  CHECK(elected.found() == "");
  // An election without a majority is still detected.
  Script alone;
  alone.starts(1).becomes(1, candidate).leads_for_a_step(1, 2, raft::Message{vote(1, false)}, over);
  CHECK(alone.found() != "");
  Script silent;
  silent.starts(1).becomes(1, candidate).hears(1, 2, raft::Message{vote(1)}, over);
  CHECK(silent.found() != "");
}

}  // namespace
}  // namespace snowflk::sim
