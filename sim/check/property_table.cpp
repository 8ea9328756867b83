#include "sim/check/property_table.hpp"

#include <array>
#include <span>

namespace snowflk::sim {
namespace {

constexpr auto kRaftProperties = std::to_array<PropertyRow>({
    {"election_safety", "safety", "A term has at most one leader."},
    {"leader_append_only", "safety", "A leader never overwrites or deletes entries of its log."},
    {"log_matching", "safety",
     "Two logs that have the same entry at an index are equal up to that index."},
    {"leader_completeness", "safety",
     "A leader has all entries that were committed in earlier terms."},
    {"state_machine_safety", "safety", "No two nodes apply different entries at the same index."},
    {"refinement", "safety",
     "Each step of a node is an action of the specification of Raft. A node uses the latest "
     "configuration in its log, and counts majorities by it. A leader changes it one step at a "
     "time, and only after a commit in its own term."},
    {"election_restriction", "safety",
     "A node votes only for a candidate whose log is at least as up-to-date as its own."},
    {"commit_restriction", "safety", "A leader counts replicas only for entries of its own term."},
    {"committed_is_stored", "safety",
     "An entry is stored on a majority when it is committed. The exhaustive search checks this, "
     "and so does each run of a user's Raft."},
    {"elected_by_majority", "safety",
     "A user's Raft leads a term only if a majority has voted for it in that term."},
    {"only_conflicts_removed", "safety",
     "A follower of a user's Raft removes no entry that its leader has too."},
    {"vote_once", "safety",
     "A node votes once in a term, also after a crash. A vote is durable before it is sent."},
    {"acknowledged_entries", "safety",
     "A node still has the entries that it acknowledged, also after a crash."},
    {"echoes_own_term", "safety",
     "A node confirms only the leader of its own term, so no deposed leader answers a read."},
    {"fresh_read_ids", "safety",
     "The ids under which a node asks for read indexes rise, also across restarts."},
    {"fresh_reads", "safety",
     "A node that lacks an applied entry would answer no read now. A copy of it gets a read, and "
     "then the messages that are under way."},
    {"true_beliefs", "safety", "What a node believes of another node or of its own disk is true."},
    {"contradictions", "safety",
     "A node refuses messages that no correct server sends, and no others. Only the option "
     "`impossible` brings such messages. The exhaustive search reports this name; a run reports "
     "`election_safety`, `leader_completeness`, `answers_match_questions` or "
     "`terms_count_elections`."},
    {"answers_match_questions", "safety", "No node answers a request that was never made."},
    {"terms_count_elections", "safety",
     "No message has a higher term than the elections so far can have reached."},
    {"exclusive_lease", "safety",
     "While a leader has a lease, no node leads a later term or knows of more committed entries."},
    {"promised_lease", "safety",
     "While clocks are within their bound, each voter's promise lasts as long as the leader counts "
     "on it."},
    {"true_removal", "safety", "A member never believes that it was removed."},
    {"orderly_transfers", "liveness",
     "A leader sends TimeoutNow only to a voter that has its whole log, and takes no write while "
     "it hands over. It gives up after an election timeout."},
    {"removed_stays_out", "liveness",
     "A learner asks for no votes, and neither does a node that knows of its removal."},
    {"stands_at_timeout", "liveness",
     "A voting follower starts an election when its timer ends, also while its removal is not "
     "committed. A stop, a promise for a lease, and a full or busy disk excuse it."},
    {"undisturbed_leader", "liveness",
     "A late request for a vote does not depose a leader that serves its majority."},
    {"election_patience", "liveness",
     "A node starts no election before the election timeout has passed."},
    {"pre_vote_first", "liveness",
     "A node starts an election only after TimeoutNow, or when a majority has granted its latest "
     "request for pre-votes."},
    {"no_promise_by_a_leader", "liveness", "A leader grants no pre-vote."},
    {"promise_changes_nothing", "liveness", "A pre-vote does not delay the voter's own election."},
    {"match_index_rises", "liveness", "A leader does not forget what a follower has acknowledged."},
    {"whole_terms_skipped", "liveness",
     "A leader looks for the last common entry term by term, not entry by entry."},
    {"clean_stops", "liveness",
     "A node that is told to stop first answers the requests that it has accepted, and a leader "
     "first commits its entries. In any phase it ends within four `election_timeout_max`. "
     "Where nodes are only stopped and started one by one, no client "
     "gets `outcome unknown` or the refusal of a former leader, and a former leader stays for a "
     "moment after it has heard of the next."},
    {"leader_has_room", "liveness", "A leader whose log has no room for another entry steps down."},
});

constexpr auto kProtocolProperties = std::to_array<PropertyRow>({
    {"stable_leader", "liveness",
     "After the cluster has converged, its leader stays for four election timeouts. The check is "
     "skipped if a message or a sync from before the healing is still under way, or if a node was "
     "left deaf."},
    {"message_storm", "liveness", "A user's nodes have at most 100,000 messages under way."},
    {"terms_rise", "safety",
     "The term of a user's Raft does not fall while it runs, and the terms in its log do not "
     "fall."},
    {"interface", "safety",
     "A user's node calls its host with valid arguments. A Raft reports a status that can exist. "
     "Each "
     "entry is empty or has a whole command."},
    {"no_exception", "safety", "A user's node throws no exception."},
    {"agreement", "safety",
     "All nodes of a user's store that call `agree` with one name give one value."},
});

constexpr auto kStorageProperties = std::to_array<PropertyRow>({
    {"keydir_matches_map", "safety",
     "The keys and values of a node are those of a plain map that carried out the committed log. A "
     "key is marked as damaged only after damage to this disk, or to the disk of the single node "
     "that began the cluster."},
    {"model_agrees", "safety",
     "Along the whole log, a plain model agrees with the nodes on keys, values, deadlines, "
     "sessions and watches."},
    {"comes_back", "safety",
     "A node would come back from a power cut now, and from further crashes during that start, "
     "with all that it has promised."},
    {"damage_is_noticed", "safety",
     "A node that started now with a damaged file would refuse, or keep all that it has promised. "
     "If the file has an intact twin, the node would start and mend it."},
    {"log_end_recorded", "safety",
     "With `records_log_end`, the file `LOG_END` covers each durable batch within a second, and "
     "all of them once the node is idle or has shut down."},
    {"ends_in_time", "liveness",
     "If its peers and its disk fell silent now, a node would still answer all requests, "
     "step down, and stop when asked."},
    {"equal_states", "safety",
     "Replicas of a user's type that applied the same index have equal fields, which are those of "
     "a replay of the log."},
    {"rebuilt_state", "safety",
     "A state of a user's type that was rebuilt from its encoding gives the same replies."},
    {"invariant", "safety",
     "The `check()` of a user's type accepts the state after each committed entry."},
    {"your_property", "safety", "A property that a user's test defines holds after each event."},
    {"state_digest", "safety",
     "Nodes that applied the same index have the same state. The check ends when a single node has "
     "to apply an entry whose input value is damaged."},
    {"true_alarms", "liveness",
     "A node reports that states differ, or that its directory is an older copy, only if the "
     "simulator has done that, or has damaged a value of a single voter with learners. It finds "
     "damage, or turns to the copy of a hint, only if its disk "
     "was damaged or has failed. So no repair hides a node that damages its own files. It halts "
     "only in a step in which its disk has failed."},
    {"stamps_never_fall", "safety",
     "The time stamps of the committed log never fall, whatever the nodes' clocks do."},
    {"no_early_expiry", "safety",
     "From snowflk 0.3 on, the time of the log shortens no span by more than KEYS.md allows. The "
     "check uses the true time, and the measured errors of the clocks."},
    {"stamp_pace", "safety",
     "With `agrees_on_time`, stamps keep pace with the leader's monotonic clock. They jump ahead "
     "only to a time that the wall clocks of a majority have shown. No command has a stamp that is "
     "earlier than all wall clocks. Time that a script lets pass on one node may be added."},
    {"metadata_in_turn", "safety",
     "A node writes a generation of its metadata only when the previous one is durable."},
    {"id_stored_twice", "liveness",
     "An upgraded node takes part only when it has both files with ids."},
    {"patch_restores", "safety",
     "A repair changes only bytes that the simulator has damaged, or that a crash has left blank."},
    {"whole_snapshot", "safety",
     "Each snapshot is enough for a start after a power cut: its hints are durable and have all "
     "keys, they name no record twice, and each key points to durable bytes in a file that the "
     "manifest lists. Damaged disks are not judged."},
    {"install_keeps_log", "safety", "A follower takes no snapshot whose last entry is in its log."},
    {"rebuilt_up_to_date", "safety",
     "A leader offers no snapshot to a damaged node of a later term."},
    {"log_as_listed", "liveness",
     "After a snapshot, the log has no segment that the manifest has compacted."},
    {"log_kept_for_repairs", "liveness",
     "A node that has known no leader since its start keeps three sealed segments, unless its disk "
     "is full or it is told to merge."},
    {"log_kept_for_followers", "liveness",
     "A leader keeps the entries that an answering follower lacks, up to eight segments besides "
     "those that were written during an install, unless one of the two lacks room."},
    {"kept_for_others", "liveness",
     "The log and the emptied files that a leader keeps for followers stay within the bounds of "
     "docs/run/STORAGE.md. The log is not judged in a step that writes a batch, nor while a node "
     "that repairs knows no leader."},
    {"drop_leaves_majority", "safety",
     "A node drops its data for room only if a majority that has not dropped theirs holds its "
     "committed entries. A leader allows that only while such a majority answers it."},
    {"hint_copy_is_used", "liveness",
     "A node tries the copy of a damaged hint before it refuses to take part."},
    {"acknowledged_survives", "safety", "Every applied entry is a command that a client sent."},
    {"refusal_without_rot", "liveness",
     "A node refuses to take part only if it has dropped its data for room, or if the simulator "
     "did the damage that the node names. From snowflk 0.2 on, a damaged value outside the log "
     "does not excuse a single node."},
    {"damaged_frame", "safety", "A node refuses a frame in which a bit was flipped."},
    {"foreign_frame", "safety, liveness",
     "A node skips frames of unknown kinds, works with versions that differ by one, and refuses "
     "others."},
    {"bounded_steps", "safety, liveness",
     "One step does a bounded amount of work, and the node asks to be called again for the rest."},
    {"true_deadline", "liveness",
     "A node that has work ready asks to be woken at once. After about one step in 128, a copy of "
     "a node that has not asked is woken, and must do nothing."},
    {"spinning_node", "liveness",
     "A node does not ask again and again for a deadline that has passed, and does not take "
     "100,000 inputs in 10 ms."},
});

constexpr auto kClientProperties = std::to_array<PropertyRow>({
    {"linearizability", "linearizability",
     "One order of all operations explains every answer and respects real time. A violation names "
     "the few operations that no order explains."},
    {"exactly_once", "linearizability",
     "All attempts of a call in a session get the same reply. For `linearizability` they are one "
     "operation, so a call that ran twice breaks that. A model of sessions says which entries "
     "run."},
    {"client_order", "safety",
     "Writes that a client sends at once take effect in the order in which it sent them."},
});

constexpr auto kHealedProperties = std::to_array<PropertyRow>({
    {"convergence", "liveness",
     "When the faults have stopped, the cluster comes to one leader, equal logs and answered "
     "clients within `converge_within`. A change of the members is finished, and removed nodes "
     "know of their removal. With `repairs` and `compacts`, damaged nodes must be back too. A "
     "state that the simulator has changed must have been found, and all nodes must agree again; "
     "the simulator plays the operator for that. If no state is that of a majority, all nodes must "
     "say so and go on serving."},
    {"type_switch", "liveness",
     "A healthy cluster whose members all have the newest version of a user's type uses it. So an "
     "`upgrade()` that throws is reported."},
    {"serving", "liveness",
     "After the cluster has converged, every healthy node takes a write and answers reads."},
    {"rest", "liveness",
     "A cluster at rest stays within the bounds of docs/test/CHECKS.md on files, messages, disk "
     "operations and response times."},
    {"same_knowledge", "safety",
     "At rest, all nodes agree on the state of the type, the digest, the number and size of the "
     "keys, the version, the sessions, the configuration, and the members' directories. One node "
     "is then cut off and loses power. It must come back with all this, with its vote, its log and "
     "its snapshot, and with the right values."},
    {"repair_in_place", "liveness",
     "At rest, one bit flips on a follower, in a recent entry or in an older value. The node must "
     "restore that byte with a peer's copy. A rebuild from a snapshot does not count: it would "
     "hide a repair that never works."},
    {"memory", "liveness",
     "At rest, no part of a node's state is larger than docs/test/CHECKS.md allows."},
    {"little_room", "liveness",
     "If the run had a `capacity_bytes` or a `weak_capacity_bytes`, the disks are made nearly full "
     "at rest. Each node still does the merges that fit, and many deletions do not stop the "
     "cluster. From snowflk 0.2 on, a follower that was full and fell behind comes back when the "
     "keys are deleted."},
    {"timely_expiry", "liveness",
     "At rest, a key counts down, expires in time without a write, and is erased on all nodes. "
     "From snowflk 0.3 on, a restart of all nodes gives it at most a second more, and the time "
     "of the log then reaches that of the clocks."},
    {"connection_order", "safety",
     "Connections that pipeline WATCH, MULTI, EXEC and WAIT by the server's rules lose no update, "
     "are not aborted without a conflict, read their own writes, and get a true count."},
    {"whole_scan", "safety",
     "At rest, a scan that asks one member after another returns each key exactly once."},
});

constexpr auto kSimulatorProperties = std::to_array<PropertyRow>({
    {"expectation", "safety", "Each `expect` of the scenario holds."},
    {"until", "liveness", "Each `until` of the scenario comes in time."},
    {"verdict", "safety", "A control ends in the violation that it names."},
    {"script", "mistake", "Each step of the scenario can be carried out."},
    {"determinism", "determinism", "A seed that runs twice gives the same digest."},
    {"world_as_value", "determinism",
     "A run that continues from a copy of its world ends like the run itself."},
    {"journal", "safety", "A node that repeats a journal does what it did when it was recorded."},
    {"assertion", "assertion",
     "No assertion fails. When several seeds run, a step of a node that hangs for 15 to 30 CPU "
     "seconds counts as a failed assertion."},
});

constexpr auto kPropertyGroups = std::to_array<PropertyGroup>({
    {"Raft", kRaftProperties},
    {"Protocol nodes", kProtocolProperties},
    {"Storage and state", kStorageProperties},
    {"Clients", kClientProperties},
    {"After the faults", kHealedProperties},
    {"Scenarios and the simulator", kSimulatorProperties},
});

}  // namespace

std::span<const PropertyGroup> property_groups() { return kPropertyGroups; }

}  // namespace snowflk::sim
