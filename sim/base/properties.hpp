// Every property, declared once. Reports, `snowflk help checks` and the reference read this table.
//
// A row's family says which systems run its checker. The checker refers to the row by name, which
// the compiler verifies. Each system orders its checkers, because the first violation is reported.
#pragma once

#include <algorithm>
#include <array>

#include "sim/base/features.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::sim {

/// sim/check/outcomes.cpp says what each one means.
SNOWFLK_ENUM(SkipReason, no_case, no_feature, ended_early, damaged_disk, disk_errors, little_room,
             tampered, lost_value, older_release, beyond_bounds, no_majority, members_missing,
             not_at_rest, other_faults, busy_node, too_few_members, no_answer, waived,
             search_limit);

/// A set of skip reasons.
constexpr u32 reasons(auto... each) { return ((1U << static_cast<u32>(each)) | ...); }

/// Why the probes of a quiescent cluster do not run.
inline constexpr u32 kNotQuiescent =
    reasons(SkipReason::beyond_bounds, SkipReason::members_missing, SkipReason::not_at_rest,
            SkipReason::tampered, SkipReason::no_majority, SkipReason::damaged_disk);

/// Which systems are checked for a property (System::has_properties()).
enum class PropertyFamily : u8 {
  any,
  raft,
  core_raft,
  light_raft,
  full,
  user_code,
  user_raft,
  user_store
};

/// A section of the reference.
enum class PropertyGroup : u8 { raft, light_nodes, storage, clients, after_faults, simulator };
inline constexpr auto kPropertyGroupTitles =
    std::to_array<std::string_view>({"Raft", "Protocol nodes", "Storage and state", "Clients",
                                     "After the faults", "Scenarios and the simulator"});

struct PropertyRow {
  /// For a property whose outcome each run reports.
  struct Counted {
    PropertyFamily family;
    u32 floor_percent;  // The default swarm must check it in this share of the worlds that apply.
    bool (*has_feature)(const WorldOptions&) = with::any;
    u32 skip_reasons = 0;  // that its checker may give, besides no_case and no_feature
  };

  /// For a property that users can waive.
  struct Waivable {
    u32 rank = 0;  // Messages list these in ascending rank. 0: it cannot be waived.
    std::string_view paper_rule{};  // what the author of a Raft should read after a violation
  };

  std::string_view name;
  PropertyGroup group;
  std::string_view kind;  // empty: it is a part of the property that `rule` names
  std::string_view rule;
  Counted counted{PropertyFamily::any, 0};
  Waivable waivable{};
  std::string_view listed_before{};  // if the reference has another order than reports

  [[nodiscard]] constexpr bool is_counted() const { return counted.floor_percent != 0; }
};

// clang-format off
inline constexpr auto kProperties = [] {
  using enum SkipReason;
  return std::to_array<PropertyRow>({
    {"election_safety", PropertyGroup::raft, "safety",
     "A term has at most one leader.",
     {PropertyFamily::raft, 90},
     {1, "Election Safety (Figure 3, section 5.2): a term has at most one leader"}},
    {"leader_append_only", PropertyGroup::raft, "safety",
     "A leader never overwrites or deletes entries of its log.",
     {PropertyFamily::raft, 90},
     {8, "Leader Append-Only (Figure 3, section 5.3): a leader never changes its own entries"}},
    {"log_matching", PropertyGroup::raft, "safety",
     "Two logs that have the same entry at an index are equal up to that index.",
     {PropertyFamily::raft, 90},
     {9, "Log Matching (Figure 3, section 5.3): a follower takes entries only if it has the "
         "one before them"}},
    {"leader_completeness", PropertyGroup::raft, "safety",
     "A leader has all entries that were committed in earlier terms.",
     {PropertyFamily::raft, 50},
     {13, "Leader Completeness (Figure 3, section 5.4): a leader has all committed entries, so "
          "logs must survive crashes"}},
    {"state_machine_safety", PropertyGroup::raft, "safety",
     "No two nodes apply different entries at the same index.",
     {PropertyFamily::raft, 90},
     {14, "State Machine Safety (Figure 3, section 5.4.3): a committed entry never changes, and "
          "a follower commits only entries that match the leader's"}},
    {"refinement", PropertyGroup::raft, "safety",
     "Each step of a node is an action of the specification of Raft. A node uses the latest "
     "configuration in its log, and counts majorities by it. A leader changes it one step at a "
     "time, and only after a commit in its own term.",
     {PropertyFamily::core_raft, 90}},
    {"election_restriction", PropertyGroup::raft, "safety",
     "A node votes only for a candidate whose log is at least as up-to-date as its own.",
     {PropertyFamily::raft, 60},
     {4, "Figure 2, RequestVote, step 2 (section 5.4.1): a voter refuses a log that is behind "
         "its own, by the last term and then by the length"}},
    {"commit_restriction", PropertyGroup::raft, "safety",
     "A leader counts replicas only for entries of its own term.",
     {PropertyFamily::raft, 90},
     {12, "Figure 8 (section 5.4.2): a leader counts replicas only for entries of its own term"}},
    {"committed_is_stored", PropertyGroup::raft, "safety",
     "An entry is stored on a majority when it is committed. The exhaustive search checks this, "
     "and so does each run of a user's Raft.",
     {PropertyFamily::user_raft, 90},
     {11, "Figure 2, Leaders (section 5.3): a majority stores an entry before it is committed; "
          "matchIndex starts at 0 in each term, and counts only replies of that term"}},
    {"elected_by_majority", PropertyGroup::raft, "safety",
     "A user's Raft leads a term only if a majority has voted for it in that term.",
     {PropertyFamily::user_raft, 90},
     {2, "Figure 2, Candidates (section 5.2): a candidate needs a majority of votes of its own "
         "term"}},
    {"only_conflicts_removed", PropertyGroup::raft, "safety",
     "A follower of a user's Raft removes no entry that its leader has too.",
     {PropertyFamily::user_raft, 10},
     {10, "Figure 2, AppendEntries, step 3 (section 5.3): a follower removes entries only from "
          "a conflict on, also if a message is late"}},
    {"replication_progress", PropertyGroup::raft, "safety",
     "If a user's Raft reports next and match indexes, they lie within the leader's log, and each "
     "follower has the entry at its match index."},
    {"vote_once", PropertyGroup::raft, "safety",
     "A node votes once in a term, also after a crash. A vote is durable before it is sent.",
     {PropertyFamily::raft, 60},
     {3, "Figure 2, votedFor (section 5.2): a node votes once in a term, and stores the vote "
         "before it answers"}},
    {"acknowledged_entries", PropertyGroup::raft, "safety",
     "A node still has the entries that it acknowledged, also after a crash.",
     {PropertyFamily::core_raft, 40}},
    {"echoes_own_term", PropertyGroup::raft, "safety",
     "A node confirms only the leader of its own term, so no deposed leader answers a read.",
     {PropertyFamily::core_raft, 60}},
    {"fresh_read_ids", PropertyGroup::raft, "safety",
     "The ids under which a node asks for read indexes rise, also across restarts.",
     {PropertyFamily::full, 60}},
    {"fresh_reads", PropertyGroup::raft, "safety",
     "A node that lacks an applied entry would answer no read now. A copy of it gets a read, and "
     "then the messages that are under way.",
     {PropertyFamily::full, 40, with::no_type}},
    {"true_beliefs", PropertyGroup::raft, "safety",
     "What a node believes of another node or of its own disk is true.",
     {PropertyFamily::core_raft, 60, with::any, reasons(damaged_disk)}},
    {"answers_match_questions", PropertyGroup::raft, "safety",
     "No node answers a request that was never made.",
     {PropertyFamily::core_raft, 60}},
    {"terms_count_elections", PropertyGroup::raft, "safety",
     "No message has a higher term than the elections so far can have reached.",
     {PropertyFamily::core_raft, 60}},
    {"contradictions", PropertyGroup::raft, "safety",
     "A node refuses messages that no correct server sends, and no others. Only the option "
     "`impossible` brings such messages. The exhaustive search reports this name; a run reports "
     "`election_safety`, `leader_completeness`, `answers_match_questions` or "
     "`terms_count_elections`.",
     {PropertyFamily::core_raft, 20, with::impossible}, {}, "answers_match_questions"},
    {"exclusive_lease", PropertyGroup::raft, "safety",
     "While a leader has a lease, no node leads a later term or knows of more committed entries.",
     {PropertyFamily::full, 60, with::leases}},
    {"promised_lease", PropertyGroup::raft, "safety",
     "While clocks are within their bound, each voter's promise lasts as long as the leader "
     "counts on it.",
     {PropertyFamily::full, 60, with::leases, reasons(beyond_bounds)}},
    {"true_removal", PropertyGroup::raft, "safety",
     "A member never believes that it was removed.",
     {PropertyFamily::full, 20, with::changes}},
    {"orderly_transfers", PropertyGroup::raft, "liveness",
     "A leader sends TimeoutNow only to a voter that has its whole log, and takes no write while "
     "it hands over. It gives up after an election timeout.",
     {PropertyFamily::full, 40, with::transfers}},
    {"removed_stays_out", PropertyGroup::raft, "liveness",
     "A learner asks for no votes, and neither does a node that knows of its removal.",
     {PropertyFamily::full, 90}},
    {"stands_at_timeout", PropertyGroup::raft, "liveness",
     "A voting follower starts an election when its timer ends, also while its removal is not "
     "committed. A stop, a promise for a lease, and a full or busy disk excuse it.",
     {PropertyFamily::core_raft, 90, with::any, reasons(busy_node)}},
    {"undisturbed_leader", PropertyGroup::raft, "liveness",
     "A late request for a vote does not depose a leader that serves its majority.",
     {PropertyFamily::core_raft, 2, with::sticky}},
    {"election_patience", PropertyGroup::raft, "liveness",
     "A node starts no election before the election timeout has passed.",
     {PropertyFamily::core_raft, 40}},
    {"pre_vote_first", PropertyGroup::raft, "liveness",
     "A node starts an election only after TimeoutNow, or when a majority has granted its latest "
     "request for pre-votes.",
     {PropertyFamily::core_raft, 90}},
    {"no_promise_by_a_leader", PropertyGroup::raft, "liveness",
     "A leader grants no pre-vote.",
     {PropertyFamily::core_raft, 60, with::sticky}},
    {"promise_changes_nothing", PropertyGroup::raft, "liveness",
     "A pre-vote does not delay the voter's own election.",
     {PropertyFamily::core_raft, 60}},
    {"match_index_rises", PropertyGroup::raft, "liveness",
     "A leader does not forget what a follower has acknowledged.",
     {PropertyFamily::core_raft, 90}},
    {"whole_terms_skipped", PropertyGroup::raft, "liveness",
     "A leader looks for the last common entry term by term, not entry by entry.",
     {PropertyFamily::core_raft, 40}},
    {"clean_stops", PropertyGroup::raft, "liveness",
     "A node that is told to stop first answers the requests that it has accepted, and a leader "
     "first commits its entries. In any phase it ends within four `election_timeout_max`. Where "
     "nodes are only stopped and started one by one, no client gets `outcome unknown` or the "
     "refusal of a former leader, and a former leader stays for a moment after it has heard of "
     "the next.",
     {PropertyFamily::full, 60, with::stops}},
    {"leader_has_room", PropertyGroup::raft, "liveness",
     "A leader whose log has no room for another entry steps down.",
     {PropertyFamily::full, 10, with::full_disks}},
    {"stable_leader", PropertyGroup::light_nodes, "liveness",
     "After the cluster has converged, its leader stays for four election timeouts. The check is "
     "skipped if a message or a sync from before the healing is still under way, or if a node "
     "was left deaf.",
     {PropertyFamily::light_raft, 10, with::any, reasons(other_faults)},
     {6, "Figure 2, Followers and Leaders (section 5.2): a leader sends heartbeats, and each "
         "one resets the election timer"}},
    {"message_storm", PropertyGroup::light_nodes, "liveness",
     "A user's nodes have at most 100,000 messages under way.",
     {PropertyFamily::user_code, 10}, {22}},
    {"terms_rise", PropertyGroup::light_nodes, "safety",
     "The term of a user's Raft does not fall while it runs, and the terms in its log do not "
     "fall.",
     {PropertyFamily::user_raft, 10},
     {5, "Figure 2, currentTerm (section 5.1): terms never fall"}},
    {"interface", PropertyGroup::light_nodes, "safety",
     "A user's node calls its host with valid arguments. A Raft reports a status that can exist. "
     "Each entry is empty or has a whole command.",
     {PropertyFamily::user_code, 10}, {19}},
    {"no_exception", PropertyGroup::light_nodes, "safety",
     "A user's node throws no exception.",
     {PropertyFamily::user_code, 10}, {20}},
    {"agreement", PropertyGroup::light_nodes, "safety",
     "All nodes of a user's store that call `agree` with one name give one value.",
     {PropertyFamily::user_store, 10}, {17}},
    {"keydir_matches_map", PropertyGroup::storage, "safety",
     "The keys and values of a node are those of a plain map that carried out the committed log. "
     "A key is marked as damaged only after damage to this disk, or to the disk of the single "
     "node that began the cluster.",
     {PropertyFamily::full, 90, with::no_type}},
    {"model_agrees", PropertyGroup::storage, "safety",
     "Along the whole log, a plain model agrees with the nodes on keys, values, deadlines, "
     "sessions and watches.",
     {PropertyFamily::full, 90, with::no_type, reasons(lost_value, tampered)}},
    {"comes_back", PropertyGroup::storage, "safety",
     "A node would come back from a power cut now, and from further crashes during that start, "
     "with all that it has promised.",
     {PropertyFamily::full, 90, with::power_trials,
      reasons(beyond_bounds, damaged_disk, older_release, tampered)}},
    {"damage_is_noticed", PropertyGroup::storage, "safety",
     "A node that started now with a damaged file would refuse, or keep all that it has "
     "promised. If the file has an intact twin, the node would start and mend it.",
     {PropertyFamily::full, 50, with::power_trials,
      reasons(beyond_bounds, damaged_disk, older_release, tampered)}},
    {"log_end_recorded", PropertyGroup::storage, "safety",
     "With `records_log_end`, the file `LOG_END` covers each durable batch within a second, and "
     "all of them once the node is idle or has shut down.",
     {PropertyFamily::full, 90, with::log_ends,
      reasons(beyond_bounds, damaged_disk, disk_errors)}},
    {"ends_in_time", PropertyGroup::storage, "liveness",
     "If its peers and its disk fell silent now, a node would still answer all requests, step "
     "down, and stop when asked.",
     {PropertyFamily::full, 30, with::power_trials}},
    {"equal_states", PropertyGroup::storage, "safety",
     "Replicas of a user's type that applied the same index have equal fields, which are those "
     "of a replay of the log.",
     {PropertyFamily::full, 10, with::type}},
    {"rebuilt_state", PropertyGroup::storage, "safety",
     "A state of a user's type that was rebuilt from its encoding gives the same replies.",
     {PropertyFamily::full, 10, with::type}},
    {"invariant", PropertyGroup::storage, "safety",
     "The `check()` of a user's type accepts the state after each committed entry.",
     {PropertyFamily::full, 10, with::type_rules}},
    {"your_property", PropertyGroup::storage, "safety",
     "A property that a user's test defines holds after each event."},
    {"state_digest", PropertyGroup::storage, "safety",
     "Nodes that applied the same index have the same state. The check ends when a single node "
     "has to apply an entry whose input value is damaged.",
     {PropertyFamily::full, 90, with::any, reasons(lost_value)}},
    {"true_alarms", PropertyGroup::storage, "liveness",
     "A node reports that states differ, or that its directory is an older copy, only if the "
     "simulator has done that, or has damaged a value of a single voter with learners. It finds "
     "damage, or turns to the copy of a hint, only if its disk was damaged or has failed. So no "
     "repair hides a node that damages its own files. It halts only in a step in which its disk "
     "has failed.",
     {PropertyFamily::full, 90}},
    {"stamps_never_fall", PropertyGroup::storage, "safety",
     "The time stamps of the committed log never fall, whatever the nodes' clocks do.",
     {PropertyFamily::full, 90}},
    {"no_early_expiry", PropertyGroup::storage, "safety",
     "From snowflk 0.3 on, the time of the log shortens no span by more than KEYS.md allows. The "
     "check uses the true time, and the measured errors of the clocks.",
     {PropertyFamily::full, 30, with::deadlines, reasons(older_release)}},
    {"stamp_pace", PropertyGroup::storage, "safety",
     "With `agrees_on_time`, stamps keep pace with the leader's monotonic clock. They jump ahead "
     "only to a time that the wall clocks of a majority have shown. No command has a stamp that "
     "is earlier than all wall clocks. Time that a script lets pass on one node may be added.",
     {PropertyFamily::full, 90, with::agreed_time, reasons(older_release)}},
    {"metadata_in_turn", PropertyGroup::storage, "safety",
     "A node writes a generation of its metadata only when the previous one is durable.",
     {PropertyFamily::full, 90, with::any, reasons(damaged_disk)}},
    {"id_stored_twice", PropertyGroup::storage, "liveness",
     "An upgraded node takes part only when it has both files with ids.",
     {PropertyFamily::raft, 40, with::no_ids, reasons(damaged_disk)}},
    {"patch_restores", PropertyGroup::storage, "safety",
     "A repair changes only bytes that the simulator has damaged, or that a crash has left "
     "blank.",
     {PropertyFamily::full, 20, with::patches}},
    {"whole_snapshot", PropertyGroup::storage, "safety",
     "Each snapshot is enough for a start after a power cut: its hints are durable and have all "
     "keys, they name no record twice, and each key points to durable bytes in a file that the "
     "manifest lists. Damaged disks are not judged.",
     {PropertyFamily::full, 60, with::snapshots, reasons(damaged_disk)}},
    {"install_keeps_log", PropertyGroup::storage, "safety",
     "A follower takes no snapshot whose last entry is in its log.",
     {PropertyFamily::full, 10, with::snapshots}},
    {"rebuilt_up_to_date", PropertyGroup::storage, "safety",
     "A leader offers no snapshot to a damaged node of a later term.",
     {PropertyFamily::full, 10, with::rebuilds}},
    {"log_as_listed", PropertyGroup::storage, "liveness",
     "After a snapshot, the log has no segment that the manifest has compacted.",
     {PropertyFamily::full, 60, with::snapshots}},
    {"log_kept_for_repairs", PropertyGroup::storage, "liveness",
     "A node that has known no leader since its start keeps three sealed segments, unless its "
     "disk is full or it is told to merge.",
     {PropertyFamily::full, 20, with::repairs}},
    {"log_kept_for_followers", PropertyGroup::storage, "liveness",
     "A leader keeps the entries that an answering follower lacks, up to eight segments besides "
     "those that were written during an install, unless one of the two lacks room.",
     {PropertyFamily::full, 40, with::snapshots, reasons(little_room)}},
    {"kept_for_others", PropertyGroup::storage, "liveness",
     "The log and the emptied files that a leader keeps for followers stay within the bounds of "
     "docs/run/STORAGE.md. The log is not judged in a step that writes a batch, nor while a node "
     "that repairs knows no leader.",
     {PropertyFamily::full, 90, with::snapshots}},
    {"drop_leaves_majority", PropertyGroup::storage, "safety",
     "A node drops its data for room only if a majority that has not dropped theirs holds its "
     "committed entries. A leader allows that only while such a majority answers it.",
     {PropertyFamily::full, 10, with::weak_disks}},
    {"hint_copy_is_used", PropertyGroup::storage, "liveness",
     "A node tries the copy of a damaged hint before it refuses to take part.",
     {PropertyFamily::full, 5, with::rebuilds}},
    {"acknowledged_survives", PropertyGroup::storage, "safety",
     "Every applied entry is a command that a client sent.",
     {PropertyFamily::raft, 90},
     {16, "section 5.3: a committed entry is durable"}},
    {"refusal_without_rot", PropertyGroup::storage, "liveness",
     "A node refuses to take part only if it has dropped its data for room, or if the simulator "
     "did the damage that the node names. From snowflk 0.2 on, a damaged value outside the log "
     "does not excuse a single node.",
     {PropertyFamily::full, 90}},
    {"damaged_frame", PropertyGroup::storage, "safety",
     "A node refuses a frame in which a bit was flipped.",
     {PropertyFamily::core_raft, 5, with::flips}},
    {"foreign_frame", PropertyGroup::storage, "safety, liveness",
     "A node skips frames of unknown kinds, works with versions that differ by one, and refuses "
     "others.",
     {PropertyFamily::full, 50, with::upgrades}},
    {"bounded_steps", PropertyGroup::storage, "safety, liveness",
     "One step does a bounded amount of work, and the node asks to be called again for the rest.",
     {PropertyFamily::full, 90}},
    {"true_deadline", PropertyGroup::storage, "liveness",
     "A node that has work ready asks to be woken at once. After about one step in 128, a copy "
     "of a node that has not asked is woken, and must do nothing.",
     {PropertyFamily::full, 90}},
    {"spinning_node", PropertyGroup::storage, "liveness",
     "A node does not ask again and again for a deadline that has passed, and does not take "
     "100,000 inputs in 10 ms.",
     {PropertyFamily::any, 90}, {21}},
    {"linearizability", PropertyGroup::clients, "linearizability",
     "One order of all operations explains every answer and respects real time. A violation "
     "names the few operations that no order explains.",
     {PropertyFamily::any, 90, with::any, reasons(search_limit)},
     {15, "section 8: each command takes effect once, before its answer"}},
    {"history_search", PropertyGroup::clients, "",
     "linearizability",
     {PropertyFamily::raft, 90, with::no_type, reasons(search_limit)}},
    {"exactly_once", PropertyGroup::clients, "linearizability",
     "All attempts of a call in a session get the same reply. For `linearizability` they are one "
     "operation, so a call that ran twice breaks that. A model of sessions says which entries "
     "run.",
     {PropertyFamily::full, 50, with::sessions}},
    {"client_order", PropertyGroup::clients, "safety",
     "Writes that a client sends at once take effect in the order in which it sent them.",
     {PropertyFamily::raft, 90, with::pipelines}, {18}},
    {"convergence", PropertyGroup::after_faults, "liveness",
     "When the faults have stopped, the cluster comes to one leader, equal logs and answered "
     "clients within `converge_within`. A change of the members is finished, and removed nodes "
     "know of their removal. With `repairs` and `compacts`, damaged nodes must be back too. A "
     "state that the simulator has changed must have been found, and all nodes must agree again; "
     "the simulator plays the operator for that. If no state is that of a majority, all nodes "
     "must say so and go on serving.",
     {PropertyFamily::any, 90, with::any, reasons(beyond_bounds, no_majority)},
     {7, "Figure 2, Rules for Servers (sections 5.2, 5.3): elections repeat after random "
         "timeouts, and a leader sends entries until each follower has them"}},
    {"type_switch", PropertyGroup::after_faults, "liveness",
     "A healthy cluster whose members all have the newest version of a user's type uses it. So "
     "an `upgrade()` that throws is reported.",
     {PropertyFamily::full, 10, with::type_versions}},
    {"serving", PropertyGroup::after_faults, "liveness",
     "After the cluster has converged, every healthy node takes a write and answers reads.",
     {PropertyFamily::full, 90, with::any, reasons(no_majority)}},
    {"rest", PropertyGroup::after_faults, "liveness",
     "A cluster at rest stays within the bounds of docs/test/CHECKS.md on files, messages, disk "
     "operations and response times.",
     {PropertyFamily::full, 50, with::any, kNotQuiescent}},
    {"space_at_rest", PropertyGroup::after_faults, "",
     "rest",
     {PropertyFamily::full, 30, with::snapshots, kNotQuiescent | reasons(disk_errors)}},
    {"same_knowledge", PropertyGroup::after_faults, "safety",
     "At rest, all nodes agree on the state of the type, the digest, the number and size of the "
     "keys, the version, the sessions, the configuration, and the members' directories. One node "
     "is then cut off and loses power. It must come back with all this, with its vote, its log "
     "and its snapshot, and with the right values.",
     {PropertyFamily::full, 50, with::any, kNotQuiescent}},
    {"repair_in_place", PropertyGroup::after_faults, "liveness",
     "At rest, one bit flips on a follower, in a recent entry or in an older value. The node "
     "must restore that byte with a peer's copy. A rebuild from a snapshot does not count: it "
     "would hide a repair that never works.",
     {PropertyFamily::full, 20, with::repairs, kNotQuiescent | reasons(too_few_members)}},
    {"memory", PropertyGroup::after_faults, "liveness",
     "At rest, no part of a node's state is larger than docs/test/CHECKS.md allows.",
     {PropertyFamily::full, 50, with::any, kNotQuiescent}},
    {"little_room", PropertyGroup::after_faults, "liveness",
     "If the run had a `capacity_bytes` or a `weak_capacity_bytes`, the disks are made nearly "
     "full at rest. Each node still does the merges that fit, and many deletions do not stop the "
     "cluster. From snowflk 0.2 on, a follower that was full and fell behind comes back when "
     "the keys are deleted.",
     {PropertyFamily::full, 50, with::small_disks, kNotQuiescent}},
    {"timely_expiry", PropertyGroup::after_faults, "liveness",
     "At rest, a key counts down, expires in time without a write, and is erased on all nodes. "
     "From snowflk 0.3 on, a restart of all nodes gives it at most a second more, and the time "
     "of the log then reaches that of the clocks.",
     {PropertyFamily::full, 50, with::deadlines, kNotQuiescent | reasons(no_answer)}},
    {"whole_scan", PropertyGroup::after_faults, "safety",
     "At rest, a scan that asks one member after another returns each key exactly once.",
     {PropertyFamily::full, 50, with::deadlines, kNotQuiescent | reasons(no_answer)}},
    {"connection_order", PropertyGroup::after_faults, "safety",
     "Connections that pipeline WATCH, MULTI, EXEC and WAIT by the server's rules lose no "
     "update, are not aborted without a conflict, read their own writes, and get a true count.",
     {PropertyFamily::full, 20, with::connections,
      reasons(no_answer, other_faults)}, {}, "whole_scan"},
    {"expectation", PropertyGroup::simulator, "safety",
     "Each `expect` of the scenario holds."},
    {"until", PropertyGroup::simulator, "liveness",
     "Each `until` of the scenario comes in time."},
    {"verdict", PropertyGroup::simulator, "safety",
     "A control ends in the violation that it names."},
    {"script", PropertyGroup::simulator, "mistake",
     "Each step of the scenario can be carried out."},
    {"determinism", PropertyGroup::simulator, "determinism",
     "A seed that runs twice gives the same digest."},
    {"world_as_value", PropertyGroup::simulator, "determinism",
     "A run that continues from a copy of its world ends like the run itself."},
    {"journal", PropertyGroup::simulator, "safety",
     "A node that repeats a journal does what it did when it was recorded."},
    {"assertion", PropertyGroup::simulator, "assertion",
     "No assertion fails. When several seeds run, a step of a node that hangs for 15 to 30 CPU "
     "seconds counts as a failed assertion."},
  });
}();
// clang-format on

inline constexpr auto kCountedProperties = [] {
  std::array<const PropertyRow*, std::ranges::count_if(kProperties, &PropertyRow::is_counted)>
      rows{};
  std::size_t count = 0;
  for (const PropertyRow& row : kProperties) {
    if (row.is_counted()) rows[count++] = &row;
  }
  return rows;
}();

/// Null if there is none.
constexpr const PropertyRow* find_property(std::string_view name) {
  for (const PropertyRow& row : kProperties) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

/// A property with its kind, by default the first in its row. An undeclared name does not compile.
struct ViolatedProperty {
  consteval ViolatedProperty(const char* wanted)  // NOLINT(google-explicit-constructor)
      : name(find_property(wanted)->name) {
    const std::string_view listed = find_property(wanted)->kind;
    if (listed == "determinism") kind = ViolationKind::nondeterminism;
    using enum ViolationKind;
    for (const ViolationKind each : {mistake, liveness, linearizability, assertion}) {
      if (listed == name_of(each)) kind = each;
    }
  }
  consteval ViolatedProperty(const char* wanted, ViolationKind other)
      : name(find_property(wanted)->name), kind(other) {}

  std::string_view name;
  ViolationKind kind = ViolationKind::safety;
};

[[gnu::cold]] Violation violation_of(ViolatedProperty property, std::string message,
                                     std::string_view rule = {});

/// Empty if the paper has none.
std::string_view paper_rule_of(std::string_view property);
bool can_be_waived(std::string_view property);
/// The names of all these, with commas.
std::string waivable_properties();

}  // namespace snowflk::sim
