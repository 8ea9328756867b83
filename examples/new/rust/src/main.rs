//! Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step.
//! HashMap iteration order is random, so use a BTreeMap. Print with eprintln!.
#![allow(unused_variables)]
mod snowflk_node;
use serde_json::Value;
use snowflk_node::{serve, Node, Raft};

/// Your server's own state. The state that the simulator checks is in Node.
#[derive(Default)]
struct MyRaft {}

impl Raft for MyRaft {
    fn on_start(&mut self, n: &mut Node) {
        n.wake_in(n.election_timeout);
    }

    fn on_timeout(&mut self, n: &mut Node) {
        eprintln!("the timer has fired, and nothing happens yet");
        // Exercise (stage "elections"): A follower or candidate increments its term, votes for
        // itself, resets its timer, and sends request_vote to all. A single node wins at once.
        // Exercise (stage "elections"): A leader sends append_entries to all, and sets its timer to
        // the heartbeat interval. To send a message: n.send(peer, "request_vote",
        // serde_json::json!({"term": 1}))
    }

    fn on_message(&mut self, n: &mut Node, from: usize, name: &str, body: &Value) {
        // Exercise (stage "elections"): If the message has a higher term, adopt it, clear the vote,
        // and become a follower with an election timer.
        // Exercise (stage "crashes"): Whenever the term or vote changes, call n.store_vote().
        match name {
            "request_vote" => {
                // Exercise (stage "elections"): Reject a stale term. Grant at most one vote per
                // term, and reset the timer when granting it.
                // Exercise (stage "replication"): Reject a candidate whose log is less up-to-date
                // than yours.
            }
            "request_vote_reply" => {
                // Exercise (stage "elections"): Count each voter of this term once. With a
                // majority, become leader and send heartbeats.
                // Exercise (stage "replication"): A new leader reinitializes nextIndex and
                // matchIndex.
            }
            "append_entries" => {
                // Exercise (stage "elections"): Reject a stale term. Otherwise follow the sender,
                // and reset the timer.
                // Exercise (stage "replication"): Reject unless prevLogIndex and prevLogTerm match
                // your log. Truncate at the first conflicting entry, append the new ones, and adopt
                // the leader's commit index up to the last new entry.
            }
            _ => {
                // Exercise (stage "replication"): Update nextIndex and matchIndex. Commit an entry
                // of this term once a majority stores it.
                // Exercise (stage "everything"): Messages may be delayed or duplicated.
            }
        }
    }

    fn on_proposal(&mut self, n: &mut Node, command: &str) {
        // Exercise (stage "replication"): Append the command, and send it. A single node commits it
        // at once.
        // Exercise (stage "crashes"): Whenever the log changes, call n.store_log() with the first
        // index that has changed.
    }
}

fn main() {
    serve::<MyRaft>(&[
        "request_vote",
        "request_vote_reply",
        "append_entries",
        "append_entries_reply",
    ]);
}
