// Every property, declared once. Reports, `snowflk help checks` and the reference read this table.
// A property's family says which systems run its checker. The checker refers to it by name, which
// the compiler verifies. Each system orders its checkers, because the first violation is reported.
#pragma once

#include <algorithm>
#include <array>

#include "sim/base/features.hpp"
#include "sim/base/property_spec.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::sim {

// clang-format off
inline constexpr auto kProperties = [] {
  using enum SkipReason;
  return std::to_array<PropertySpec>({
    {"election_safety", PropertyGroup::raft, "safety",
     "A term has at most one leader.",
     {PropertyFamily::raft, 90},
     {1, "Election Safety (Figure 3, section 5.2): a term has at most one leader"}},
    {"leader_append_only", PropertyGroup::raft, "safety",
     "A leader never overwrites or deletes entries of its log.",
     {PropertyFamily::raft, 90},
     {8, "Leader Append-Only (Figure 3, section 5.3): a leader never changes its own entries"}},
    {"log_matching", PropertyGroup::raft, "safety",
     "If two logs have an entry with the same index and term, they are identical up to that index.",
     {PropertyFamily::raft, 90},
     {9, "Log Matching (Figure 3, section 5.3): a follower appends entries only if it has the "
         "preceding entry"}},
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
     "Each state change of a node is one that the Raft specification allows. A node computes "
     "quorums from the latest configuration in its log. A leader makes one membership change at a "
     "time, and only after committing an entry in its own term.",
     {PropertyFamily::core_raft, 90}},
    {"election_restriction", PropertyGroup::raft, "safety",
     "A node votes only for a candidate whose log is at least as up-to-date as its own.",
     {PropertyFamily::raft, 60},
     {4, "Figure 2, RequestVote, step 2 (section 5.4.1): a voter rejects a candidate whose log is "
         "behind its own, comparing the last term and then the length"}},
    {"commit_restriction", PropertyGroup::raft, "safety",
     "A leader commits an entry by counting its replicas only if the entry is from the leader's "
     "current term.",
     {PropertyFamily::raft, 90},
     {12, "Figure 8 (section 5.4.2): a leader counts replicas only for entries of its own term"}},
    {"committed_is_stored", PropertyGroup::raft, "safety",
     "An entry is committed only after a majority of nodes has stored it. The exhaustive search "
     "checks this, and so does each run of a user's Raft.",
     {PropertyFamily::user_raft, 90},
     {11, "Figure 2, Leaders (section 5.3): a majority stores an entry before it is committed; "
          "matchIndex starts at 0 in each term, and counts only replies of that term"}},
    {"elected_by_majority", PropertyGroup::raft, "safety",
     "A node becomes leader only if a majority has voted for it in that term. This is checked for "
     "a user's Raft.",
     {PropertyFamily::user_raft, 90},
     {2, "Figure 2, Candidates (section 5.2): a candidate needs a majority of votes of its own "
         "term"}},
    {"only_conflicts_removed", PropertyGroup::raft, "safety",
     "A follower never truncates an entry that matches its leader's log. This is checked for a "
     "user's Raft.",
     {PropertyFamily::user_raft, 10},
     {10, "Figure 2, AppendEntries, step 3 (section 5.3): a follower removes entries only from "
          "the first conflict on, even for a delayed message"}},
    {"replication_progress", PropertyGroup::raft, "safety",
     "A leader's next and match indexes lie within its log, and each follower has the entry at its "
     "match index. This is checked for a user's Raft that reports them."},
    {"vote_once", PropertyGroup::raft, "safety",
     "A node votes for at most one candidate per term, even across crashes, and makes the vote "
     "durable before sending it.",
     {PropertyFamily::raft, 60},
     {3, "Figure 2, votedFor (section 5.2): a node votes once in a term, and stores the vote "
         "before it answers"}},
    {"acknowledged_entries", PropertyGroup::raft, "safety",
     "A node keeps the log entries that it has acknowledged, even across crashes.",
     {PropertyFamily::core_raft, 40}},
    {"echoes_own_term", PropertyGroup::raft, "safety",
     "A node confirms leadership only for its current term, so a deposed leader cannot serve "
     "reads.",
     {PropertyFamily::core_raft, 60}},
    {"fresh_read_ids", PropertyGroup::raft, "safety",
     "A node's ReadIndex request ids increase, even across restarts.",
     {PropertyFamily::full, 60}},
    {"fresh_reads", PropertyGroup::raft, "safety",
     "A lagging node does not serve stale reads. The probe sends a read to a copy of the node, "
     "then delivers the in-flight messages.",
     {PropertyFamily::full, 40, with::kv_store}},
    {"true_beliefs", PropertyGroup::raft, "safety",
     "A node's bookkeeping about its peers and its own disk matches their actual state.",
     {PropertyFamily::core_raft, 60, with::any, skip_reason_mask(damaged_disk)}},
    {"answers_match_questions", PropertyGroup::raft, "safety",
     "No node answers a request that was never made.",
     {PropertyFamily::core_raft, 60}},
    {"terms_count_elections", PropertyGroup::raft, "safety",
     "No message has a term that is too high for the number of elections so far.",
     {PropertyFamily::core_raft, 60}},
    {"contradictions", PropertyGroup::raft, "safety",
     "A node rejects exactly those messages that no correct server can send. Only the option "
     "`impossible` injects such messages. The exhaustive search reports this name; a run reports "
     "`election_safety`, `leader_completeness`, `answers_match_questions` or "
     "`terms_count_elections`.",
     {PropertyFamily::core_raft, 20, with::forged_messages}, {}, "answers_match_questions"},
    {"exclusive_lease", PropertyGroup::raft, "safety",
     "While a leader has a lease, no node leads a later term or knows of more committed entries.",
     {PropertyFamily::full, 60, with::leases}},
    {"promised_lease", PropertyGroup::raft, "safety",
     "While clock drift is within its bound, each voter honors a lease for as long as the leader "
     "relies on it.",
     {PropertyFamily::full, 60, with::leases, skip_reason_mask(beyond_bounds)}},
    {"true_removal", PropertyGroup::raft, "safety",
     "A current member never concludes that it was removed from the cluster.",
     {PropertyFamily::full, 20, with::changes}},
    {"orderly_transfers", PropertyGroup::raft, "liveness",
     "During a leadership transfer, the leader accepts no writes, sends TimeoutNow only to a fully "
     "caught-up voter, and aborts the transfer after an election timeout.",
     {PropertyFamily::full, 40, with::transfers}},
    {"removed_stays_out", PropertyGroup::raft, "liveness",
     "Neither a learner nor a node that knows it was removed from the cluster requests votes.",
     {PropertyFamily::full, 90}},
    {"stands_at_timeout", PropertyGroup::raft, "liveness",
     "A voting follower starts an election when its election timer fires or its leader transfers "
     "leadership to it, unless it is shutting down, is honoring a lease, or has a full or busy "
     "disk. This holds even while its removal is uncommitted.",
     {PropertyFamily::core_raft, 90, with::any, skip_reason_mask(busy_node)}},
    {"undisturbed_leader", PropertyGroup::raft, "liveness",
     "A delayed vote request does not depose a leader that is in contact with a majority.",
     {PropertyFamily::core_raft, 2, with::stickiness}},
    {"election_patience", PropertyGroup::raft, "liveness",
     "A node starts no election before the election timeout has passed.",
     {PropertyFamily::core_raft, 40}},
    {"pre_vote_first", PropertyGroup::raft, "liveness",
     "A node starts an election only after TimeoutNow, or when a majority has granted its latest "
     "request for pre-votes.",
     {PropertyFamily::core_raft, 90}},
    {"no_promise_by_a_leader", PropertyGroup::raft, "liveness",
     "A leader grants no pre-vote.",
     {PropertyFamily::core_raft, 60, with::stickiness}},
    {"promise_changes_nothing", PropertyGroup::raft, "liveness",
     "Granting a pre-vote does not postpone the voter's own election timeout.",
     {PropertyFamily::core_raft, 60}},
    {"match_index_rises", PropertyGroup::raft, "liveness",
     "A leader's match index for a follower never decreases.",
     {PropertyFamily::core_raft, 90}},
    {"whole_terms_skipped", PropertyGroup::raft, "liveness",
     "When a follower's log conflicts, the leader backtracks a whole term at a time, not one entry "
     "at a time.",
     {PropertyFamily::core_raft, 40}},
    {"clean_stops", PropertyGroup::raft, "liveness",
     "On graceful shutdown, a node answers the requests that it has accepted, commits its entries "
     "if it is the leader, and exits within four times `election_timeout_max`. In a rolling "
     "restart without other faults, no client gets `outcome unknown` or a rejection from a former "
     "leader, and a former leader stays up briefly after learning of its successor.",
     {PropertyFamily::full, 60, with::graceful_stops}},
    {"leader_has_room", PropertyGroup::raft, "liveness",
     "A leader steps down if it has no disk space for another entry.",
     {PropertyFamily::full, 10, with::full_disks}},
    {"stable_leader", PropertyGroup::in_memory_nodes, "liveness",
     "Once faults have stopped and the cluster has converged, the leader does not change for four "
     "election timeouts. The check is skipped if a message or sync from the fault phase is still "
     "in flight, or if a node is permanently unable to receive messages.",
     {PropertyFamily::in_memory_raft, 10, with::any, skip_reason_mask(other_faults)},
     {6, "Figure 2, Followers and Leaders (section 5.2): a leader sends heartbeats, and each "
         "one resets the election timer"}},
    {"message_storm", PropertyGroup::in_memory_nodes, "liveness",
     "At most 100,000 messages are in flight at once. This is checked for a user's nodes. In "
     "one second, a Maelstrom node may send at most 5,000 messages more than it receives; "
     "with `-w`, 20 more for each request so far and each peer.",
     {PropertyFamily::user_code, 10}, {22}},
    {"terms_rise", PropertyGroup::in_memory_nodes, "safety",
     "A running node's current term never decreases, and neither do the terms of successive "
     "entries in its log. This is checked for a user's Raft.",
     {PropertyFamily::user_raft, 10},
     {5, "Figure 2, currentTerm (section 5.1): terms never decrease"}},
    {"commit_index_rises", PropertyGroup::in_memory_nodes, "safety",
     "A running node's commit index never decreases. Otherwise it could apply an entry twice. "
     "This is checked for a user's Raft.",
     {PropertyFamily::user_raft, 10},
     {23, "Figure 2, commitIndex: it increases monotonically"}},
    {"one_answer", PropertyGroup::in_memory_nodes, "safety",
     "A user's store never answers both that a write took effect and that it did not.",
     {PropertyFamily::user_store, 10}, {24}},
    {"interface", PropertyGroup::in_memory_nodes, "safety",
     "A user's node calls the simulator's API with valid arguments and, if it is a Raft, reports a "
     "consistent status and log entries that are empty or hold a complete command.",
     {PropertyFamily::user_code, 10}, {19}},
    {"no_exception", PropertyGroup::in_memory_nodes, "safety",
     "A user's node throws no exception. No exception or panic ends a thread or task of a "
     "Maelstrom node.",
     {PropertyFamily::user_code, 10}, {20}},
    {"agreement", PropertyGroup::in_memory_nodes, "safety",
     "All nodes of a user's store that call `agree` with the same name pass the same value.",
     {PropertyFamily::user_store, 10}, {17}},
    {"echo", PropertyGroup::maelstrom, "safety",
     "The reply to an `echo` request repeats its text.", {}, {26}},
    {"unique_ids", PropertyGroup::maelstrom, "safety",
     "No two `generate` requests get the same id.", {}, {27}},
    {"set_contents", PropertyGroup::maelstrom, "safety",
     "In the end every node has every acknowledged element, and no read returns an element that "
     "no client has sent. This is checked for `broadcast` and `g-set`.", {}, {28}},
    {"counter_bounds", PropertyGroup::maelstrom, "safety",
     "Each read of a counter is within the sums that the additions so far allow, and each final "
     "read is the sum of all acknowledged additions and some of the unanswered ones.", {}, {29}},
    {"kafka_log", PropertyGroup::maelstrom, "safety",
     "Each offset of a key has one message, each acknowledged message has one offset and is never "
     "lost, and a poll returns the messages from the requested offset on, in order and without a "
     "gap.", {}, {30}},
    {"committed_offsets", PropertyGroup::maelstrom, "safety",
     "A committed offset is one that a client has committed for that key, and in the end every "
     "node reports a commit that no later one has replaced.", {}, {31}},
    {"isolation", PropertyGroup::maelstrom, "safety",
     "The transactions have no anomaly that the model of `--consistency-models` forbids.",
     {}, {32}},
    {"replicas_agree", PropertyGroup::maelstrom, "safety",
     "Once the faults and the clients have stopped, all nodes return the same values within 10 s, "
     "and these include the acknowledged writes.", {}, {33}},
    {"availability", PropertyGroup::maelstrom, "liveness",
     "The share of requests that succeed is at least that of `--availability`, each kind of "
     "request succeeds at least once, and every `echo` is answered.", {}, {34}},
    {"server_exit", PropertyGroup::clients, "safety",
     "A server neither exits nor crashes by itself. It may after a disk error or on a full disk, "
     "and is then started again. This is checked with `--server`.",
     {PropertyFamily::server, 10}, {25}},
    {"client_exit", PropertyGroup::clients, "safety",
     "The command of `--client` exits with status 0."},
    {"valid_reply", PropertyGroup::clients, "safety",
     "A server sends the built-in client of `--server` one RESP reply to each request."},
    {"keydir_matches_map", PropertyGroup::storage, "safety",
     "A node's keys and values equal those of a reference map that applied the committed log. A "
     "key is marked as corrupt only after corruption of this disk, or of the disk of the "
     "cluster's only initial member.",
     {PropertyFamily::full, 90, with::kv_store}},
    {"model_agrees", PropertyGroup::storage, "safety",
     "Throughout the log, the nodes agree with a reference model on keys, values, expiry times, "
     "sessions and watches.",
     {PropertyFamily::full, 90, with::kv_store, skip_reason_mask(lost_value, tampered)}},
    {"comes_back", PropertyGroup::storage, "safety",
     "After a power failure, a node recovers everything that it has acknowledged, even if it "
     "crashes again during recovery. If its disk is damaged, it may refuse to participate instead. "
     "The check runs on a copy of the node.",
     {PropertyFamily::full, 90, with::crash_probes,
      skip_reason_mask(beyond_bounds, older_release, tampered)}},
    {"damage_is_noticed", PropertyGroup::storage, "safety",
     "A node that starts with a corrupt file either refuses to participate or retains everything "
     "that it has acknowledged. If the file has an intact redundant copy, the node starts and "
     "repairs it. The check runs on a copy of the node.",
     {PropertyFamily::full, 50, with::crash_probes,
      skip_reason_mask(beyond_bounds, damaged_disk, older_release, tampered)}},
    {"log_end_recorded", PropertyGroup::storage, "safety",
     "The file `LOG_END` names each batch as soon as that is durable. "
     "It is synced within a second, and once the node is idle or has shut down.",
     {PropertyFamily::full, 90, with::any,
      skip_reason_mask(beyond_bounds, damaged_disk, disk_errors)}},
    {"ends_in_time", PropertyGroup::storage, "liveness",
     "If its peers and its disk stopped responding, a node would still answer all requests, step "
     "down, and shut down on request.",
     {PropertyFamily::full, 30, with::crash_probes}},
    {"equal_states", PropertyGroup::storage, "safety",
     "Replicas of a user-defined state machine are equal at the same applied index, and match "
     "a replay of the log.",
     {PropertyFamily::full, 10, with::type}},
    {"rebuilt_state", PropertyGroup::storage, "safety",
     "A user-defined state machine gives the same replies after it is serialized and restored.",
     {PropertyFamily::full, 10, with::type}},
    {"invariant", PropertyGroup::storage, "safety",
     "The `check()` of a user's type accepts the state after each committed entry.",
     {PropertyFamily::full, 10, with::user_invariant}},
    {"errors_change_nothing", PropertyGroup::storage, "safety",
     "A command of a user's type that throws an exception leaves the state unchanged.",
     {PropertyFamily::full, 10, with::type}},
    {"your_property", PropertyGroup::storage, "safety",
     "A property that a user's test defines holds after each event."},
    {"state_digest", PropertyGroup::storage, "safety",
     "Nodes that applied the same index have the same state. Checking stops once a single-node "
     "cluster has to apply an entry that reads a corrupt value.",
     {PropertyFamily::full, 90, with::any, skip_reason_mask(lost_value)}},
    {"divergence_contained", PropertyGroup::storage, "safety",
     "A node that knows that its state differs from a majority's stops serving. A node whose state "
     "may have diverged sends no snapshot. It remembers the suspicion across restarts, unless the "
     "operator trusts it. A divergence is resolved only after all keys have been compared.",
     {PropertyFamily::full, 20, with::divergence}},
    {"keeps_intact_values", PropertyGroup::storage, "safety",
     "A node that has the value of a key installs no snapshot in which that value is lost.",
     {PropertyFamily::full, 5, with::any}},
    {"true_alarms", PropertyGroup::storage, "liveness",
     "A node halts, or reports corruption, state divergence, or a member's directory or version as "
     "wrong, only if the simulator injected a fault that explains it. A corrupt value on a sole "
     "voter with learners also explains divergence. A node falls back to a hint file's copy only "
     "after an injected disk fault, so repairs cannot mask a node that corrupts its own files. It "
     "halts only in a step in which its disk has failed.",
     {PropertyFamily::full, 90}},
    {"stamps_never_fall", PropertyGroup::storage, "safety",
     "Timestamps in the committed log never decrease, whatever the nodes' clocks do.",
     {PropertyFamily::full, 90}},
    {"no_early_expiry", PropertyGroup::storage, "safety",
     "No key expires earlier than its TTL and the tolerance in docs/run/KEYS.md allow. The check "
     "uses the true time and the measured clock errors.",
     {PropertyFamily::full, 30, with::key_expiry}},
    {"stamp_pace", PropertyGroup::storage, "safety",
     "Entry timestamps advance with the leader's monotonic clock, jump ahead only to a time that a "
     "majority of wall clocks has reached, and are never earlier than all wall clocks for a "
     "command. Scripted advances of one node's clock are "
     "allowed for.",
     {PropertyFamily::full, 90, with::any}},
    {"metadata_in_turn", PropertyGroup::storage, "safety",
     "A node writes a new version of its metadata only after the previous version is durable.",
     {PropertyFamily::full, 90, with::any, skip_reason_mask(damaged_disk)}},
    {"patch_restores", PropertyGroup::storage, "safety",
     "A repair changes only bytes that the simulator has damaged, or that a crash has left "
     "blank.",
     {PropertyFamily::full, 20, with::damage}},
    {"whole_snapshot", PropertyGroup::storage, "safety",
     "Each snapshot suffices for recovery after a power failure: its hint files are durable, "
     "cover all keys and list no record twice, and each key points to durable bytes in a file "
     "that the manifest lists. Corrupted disks are not checked.",
     {PropertyFamily::full, 60, with::any, skip_reason_mask(damaged_disk)}},
    {"install_keeps_log", PropertyGroup::storage, "safety",
     "A follower does not install a snapshot whose last entry is already in its log.",
     {PropertyFamily::full, 10, with::any}},
    {"rebuilt_up_to_date", PropertyGroup::storage, "safety",
     "A leader does not offer a snapshot to a corrupted node that has a higher term.",
     {PropertyFamily::full, 10, with::damage}},
    {"log_as_listed", PropertyGroup::storage, "liveness",
     "After a snapshot, the log contains no segment that the manifest records as compacted.",
     {PropertyFamily::full, 60, with::any}},
    {"log_kept_for_repairs", PropertyGroup::storage, "liveness",
     "A node that has seen no leader since it started keeps three sealed log segments for repairs, "
     "unless its disk is full or a merge is requested.",
     {PropertyFamily::full, 20, with::any}},
    {"log_kept_for_followers", PropertyGroup::storage, "liveness",
     "A leader retains the entries that a responsive follower lacks, up to eight segments plus "
     "those written during a snapshot transfer, unless either node is short of disk space.",
     {PropertyFamily::full, 40, with::any, skip_reason_mask(little_room)}},
    {"kept_for_others", PropertyGroup::storage, "liveness",
     "The log segments and obsolete files that a leader retains for followers stay within the "
     "limits in docs/run/STORAGE.md. The log is not checked in a step that writes a batch, or "
     "while a node with `repairs` knows no leader.",
     {PropertyFamily::full, 90, with::any}},
    {"space_for_startup", PropertyGroup::storage, "liveness",
     "A node that lacks the disk space to start first removes the files that it no longer needs.",
     {PropertyFamily::full, 1, with::small_disks, skip_reason_mask(disk_errors)}},
    {"drop_leaves_majority", PropertyGroup::storage, "safety",
     "A node discards its data to free disk space only if a majority still holds its committed "
     "entries. A leader permits this only while that majority is responsive.",
     {PropertyFamily::full, 10, with::weak_disks}},
    {"hint_copy_is_used", PropertyGroup::storage, "liveness",
     "A node tries the redundant copy of a corrupt hint file before it refuses to participate.",
     {PropertyFamily::full, 5, with::damage}},
    {"acknowledged_survives", PropertyGroup::storage, "safety",
     "Every acknowledged write is in the committed log, and every applied command is one that a "
     "client sent.",
     {PropertyFamily::raft, 90},
     {16, "section 5.3: a committed entry is durable"}},
    {"refusal_without_rot", PropertyGroup::storage, "liveness",
     "A node refuses to participate only if it has discarded its data to free disk space, or if "
     "the simulator injected the corruption that it reports. A single-node "
     "cluster must keep serving despite a corrupt value outside the log.",
     {PropertyFamily::full, 90}},
    {"damaged_frame", PropertyGroup::storage, "safety",
     "A node rejects a message in which a bit was flipped in transit.",
     {PropertyFamily::core_raft, 5, with::bit_flips}},
    {"foreign_frame", PropertyGroup::storage, "safety, liveness",
     "A node skips messages of unknown types, accepts peers whose protocol version differs by at "
     "most one, and rejects all other peers.",
     {PropertyFamily::full, 50, with::upgrades}},
    {"bounded_steps", PropertyGroup::storage, "safety, liveness",
     "A node does a bounded amount of work per step, and requests a wake-up for the remaining "
     "work.",
     {PropertyFamily::full, 90}},
    {"within_limits", PropertyGroup::storage, "safety",
     "The reads and replies that wait for a node's disk, and a leader's uncommitted entries, stay "
     "within their limits.",
     {PropertyFamily::full, 90}},
    {"true_deadline", PropertyGroup::storage, "liveness",
     "A node with pending work requests an immediate wake-up. After about one "
     "step in 128, a copy of a node that requested none is woken, and must do nothing.",
     {PropertyFamily::full, 90}},
    {"spinning_node", PropertyGroup::storage, "liveness",
     "A node does not busy-loop: it neither keeps setting its timer to a time in the past nor "
     "processes 100,000 inputs in 10 ms. In any period, a user's node processes at most 20,000 "
     "inputs, plus 2,500 per second and 100 per answer to a client. With `-w`, each earlier answer "
     "adds 20.",
     {PropertyFamily::any, 90}, {21}},
    {"linearizability", PropertyGroup::clients, "linearizability",
     "The client history is linearizable: some total order of the operations is consistent with "
     "all replies and with real time. A violation lists a small set of operations that cannot be "
     "linearized.",
     {PropertyFamily::any, 90, with::any, skip_reason_mask(search_limit)},
     {15, "section 8: each command takes effect once, before its answer"}},
    {"history_search", PropertyGroup::clients, "",
     "linearizability",
     {PropertyFamily::raft, 90, with::kv_store, skip_reason_mask(search_limit)}},
    {"exactly_once", PropertyGroup::clients, "linearizability",
     "A call in a client session executes at most once, and all its retries get the same reply. "
     "`linearizability` treats them as one operation, so a call that executes twice violates it. A "
     "reference model of sessions determines which entries execute.",
     {PropertyFamily::full, 50, with::sessions}},
    {"client_order", PropertyGroup::clients, "safety",
     "A client's pipelined writes take effect in the order in which it sent them.",
     {PropertyFamily::raft, 90, with::pipelines}, {18}},
    {"explained_errors", PropertyGroup::clients, "liveness",
     "Each error reply, report of a full disk, step-down and aborted snapshot transfer has a "
     "cause: an injected fault, an operator's action, a change of leader, an expired timeout, or a "
     "limit that is reached.",
     {PropertyFamily::full, 50}},
    {"on_time", PropertyGroup::clients, "liveness",
     "Even during faults, a node answers each request within three times the sum of "
     "`request_timeout` and `park_timeout`. An idle leader expires a key at most 50 ms late. Time "
     "for which the node was woken late does not count.",
     {PropertyFamily::full, 90}},
    {"operator_model", PropertyGroup::clients, "safety",
     "The members change only as a RAFT.CHANGE command asks, by a model that is independent of the "
     "core, and no node id is used twice. An upgrade leaves out only members that RAFT.GIVEUP has "
     "named. The replies to these commands and to RAFT.TRANSFER agree with the model.",
     {PropertyFamily::full, 50, with::changes}},
    {"convergence", PropertyGroup::after_faults, "liveness",
     "Within `converge_within` after faults stop, the cluster has one leader, identical logs and "
     "no waiting clients. Any membership change has completed, and removed nodes know of their "
     "removal. With `repairs` and `compacts`, corrupted nodes must have recovered too. Injected "
     "state divergence must have been detected and resolved, with the simulator acting as the "
     "operator. If no state has a majority, all nodes must report that and keep serving.",
     {PropertyFamily::any, 90, with::any, skip_reason_mask(beyond_bounds, no_majority)},
     {7, "Figure 2, Rules for Servers (sections 5.2, 5.3): elections repeat after random "
         "timeouts, and a leader sends entries until each follower has them"}},
    {"type_switch", PropertyGroup::after_faults, "liveness",
     "A healthy cluster activates the newest version of a user-defined state machine once all "
     "members support it. This catches an `upgrade()` that throws.",
     {PropertyFamily::full, 10, with::type_versions}},
    {"serving", PropertyGroup::after_faults, "liveness",
     "After the cluster has converged, every healthy node accepts a write and answers reads.",
     {PropertyFamily::full, 90, with::any, skip_reason_mask(no_majority)}},
    {"rest", PropertyGroup::after_faults, "liveness",
     "A quiescent cluster stays within the limits in docs/test/CHECKS.md on files, messages, disk "
     "operations and response times.",
     {PropertyFamily::full, 50, with::any, kNotQuiescentReasons}},
    {"space_at_rest", PropertyGroup::after_faults, "",
     "rest",
     {PropertyFamily::full, 30, with::any,
      kNotQuiescentReasons | skip_reason_mask(disk_errors)}},
    {"same_knowledge", PropertyGroup::after_faults, "safety",
     "All nodes of a quiescent cluster agree on the replicated state, and a node recovers that "
     "state from its own disk after a power failure. The check compares the state machine's state, "
     "the digest, the number and size of keys, the version, the sessions, the configuration and "
     "the directory ids. One node is then isolated and loses power. It must recover all of this, "
     "as well as its vote, log, snapshot and values.",
     {PropertyFamily::full, 50, with::any, kNotQuiescentReasons}},
    {"repair_in_place", PropertyGroup::after_faults, "liveness",
     "A follower in a quiescent cluster repairs a flipped bit in place, with a peer's copy of the "
     "data. The check flips a bit in a recent entry or an older value. A rebuild from a snapshot "
     "does not count, because it would mask a broken in-place repair.",
     {PropertyFamily::full, 20, with::any,
      kNotQuiescentReasons | skip_reason_mask(too_few_members)}},
    {"memory", PropertyGroup::after_faults, "liveness",
     "In a quiescent cluster, no part of a node's state is larger than docs/test/CHECKS.md "
     "allows.",
     {PropertyFamily::full, 50, with::any, kNotQuiescentReasons}},
    {"little_room", PropertyGroup::after_faults, "liveness",
     "With nearly full disks, each node still runs the merges that fit, and mass deletions do not "
     "block the cluster. The check fills the disks of the quiescent cluster if the run set "
     "`capacity_bytes` or `weak_capacity_bytes`. A follower that fell behind "
     "with a full disk catches up once the keys are deleted.",
     {PropertyFamily::full, 50, with::small_disks, kNotQuiescentReasons}},
    {"timely_expiry", PropertyGroup::after_faults, "liveness",
     "In a quiescent cluster, a key's TTL counts down, and the key expires on time without "
     "further writes and is erased on all nodes. Restarting all nodes "
     "extends a TTL by at most a second, and log timestamps then catch up with the wall clocks.",
     {PropertyFamily::full, 50, with::key_expiry,
      kNotQuiescentReasons | skip_reason_mask(no_answer)}},
    {"whole_scan", PropertyGroup::after_faults, "safety",
     "In a quiescent cluster, a full SCAN returns every key exactly once, even if each call goes "
     "to a different member.",
     {PropertyFamily::full, 50, with::key_expiry,
      kNotQuiescentReasons | skip_reason_mask(no_answer)}},
    {"connection_order", PropertyGroup::after_faults, "safety",
     "Connections that pipeline WATCH, MULTI, EXEC and WAIT under the server's ordering rules "
     "lose no updates, abort only on conflict, read their own writes, and get an accurate count "
     "from WAIT.",
     {PropertyFamily::full, 20, with::connections,
      skip_reason_mask(no_answer, other_faults)}, {}, "whole_scan"},
    {"expectation", PropertyGroup::simulator, "safety",
     "Each `expect` of the scenario holds."},
    {"until", PropertyGroup::simulator, "liveness",
     "Each `until` condition of the scenario is met before its timeout."},
    {"verdict", PropertyGroup::simulator, "safety",
     "A scenario that expects a violation (a negative control) ends in that violation."},
    {"script", PropertyGroup::simulator, "mistake",
     "Each step of the scenario can be executed."},
    {"first_operation", PropertyGroup::simulator, "mistake",
     "With `--server`, an operation succeeds before the first fault, and no program fails before "
     "that."},
    {"workload", PropertyGroup::simulator, "mistake",
     "A Maelstrom node knows the requests of the workload, and a history of `kafka` or of "
     "transactions gives a key each value at most once."},
    {"client_output", PropertyGroup::simulator, "mistake",
     "The command of `--client` prints a history, with one event in each line."},
    {"simulator_limit", PropertyGroup::simulator, "limit",
     "The programs of `--server` do nothing that the simulator cannot control. Otherwise the run "
     "has no verdict."},
    {"determinism", PropertyGroup::simulator, "determinism",
     "Two runs of the same seed produce the same events, and so the same digest."},
    {"world_as_value", PropertyGroup::simulator, "determinism",
     "A run resumed from a copy of the simulator's state has the same result as the original."},
    {"journal", PropertyGroup::simulator, "safety",
     "A node that replays a journal behaves as it did when the journal was recorded."},
    {"assertion", PropertyGroup::simulator, "assertion",
     "No assertion fails. When several seeds run, a step of a node that hangs for 15 to 30 CPU "
     "seconds counts as a failed assertion."},
  });
}();
// clang-format on

inline constexpr auto kCoverageTrackedProperties = [] {
  std::array<const PropertySpec*,
             std::ranges::count_if(kProperties, &PropertySpec::is_coverage_tracked)>
      specs{};
  std::size_t count = 0;
  for (const PropertySpec& spec : kProperties) {
    if (spec.is_coverage_tracked()) specs[count++] = &spec;
  }
  return specs;
}();

/// Returns null if no property has this name.
constexpr const PropertySpec* find_property(std::string_view name) {
  for (const PropertySpec& spec : kProperties) {
    if (spec.name == name) return &spec;
  }
  return nullptr;
}

/// A property name and violation kind, by default the first kind declared for the property. An
/// undeclared name does not compile.
struct ViolatedProperty {
  consteval ViolatedProperty(const char* property_name)  // NOLINT(google-explicit-constructor)
      : name(find_property(property_name)->name) {
    const std::string_view declared_kind = find_property(property_name)->kind;
    if (declared_kind == "determinism") kind = ViolationKind::nondeterminism;
    using enum ViolationKind;
    for (const ViolationKind each : {mistake, liveness, linearizability, assertion}) {
      if (declared_kind == name_of(each)) kind = each;
    }
  }
  consteval ViolatedProperty(const char* property_name, ViolationKind other)
      : name(find_property(property_name)->name), kind(other) {}

  std::string_view name;
  ViolationKind kind = ViolationKind::safety;
};

[[gnu::cold]] Violation violation_of(ViolatedProperty property, std::string message,
                                     std::string_view rule = {});

/// The matching rule of the Raft paper, or empty if there is none.
std::string_view paper_rule_of(std::string_view property);
bool can_be_waived(std::string_view property);
/// A comma-separated list of the properties that can be waived.
std::string waivable_properties();

}  // namespace snowflk::sim
