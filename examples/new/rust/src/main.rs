//! Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step.
//! A HashMap gives its keys in a random order, so use a BTreeMap. Print with eprintln!.
#![allow(unused_variables)]
mod snowflk_node;
use serde_json::Value;
use snowflk_node::{serve, Node, Raft};

/// What a server needs besides the fields of Node, which the simulator judges.
#[derive(Default)]
struct MyRaft {}

impl Raft for MyRaft {
    fn on_start(&mut self, n: &mut Node) {
        n.wake_in(n.election_timeout);
    }

    fn on_timeout(&mut self, n: &mut Node) {
        eprintln!("the timer has fired, and nothing happens yet");
        // To do for elections: A follower or candidate begins the next term, votes for
        // itself, resets its timer, and sends request_vote to all. A single node wins at
        // once.
        // To do for elections: A leader sends append_entries to all, and wakes after a
        // heartbeat interval.
        // A message goes like this: n.send(peer, "request_vote", serde_json::json!({"term": 1}))
    }

    fn on_message(&mut self, n: &mut Node, from: usize, name: &str, body: &Value) {
        // To do for elections: If the message has a later term, take that term, forget the
        // vote, and become a follower with an election timer.
        // To do for crashes: After each change of the term or the vote, call
        // n.store_vote().
        match name {
            "request_vote" => {
                // To do for elections: Refuse an earlier term. Grant one vote in a term,
                // and then reset the timer.
                // To do for replication: Refuse a candidate whose log is behind yours.
            }
            "request_vote_reply" => {
                // To do for elections: Count each voter of this term once. With a majority,
                // lead and send heartbeats.
                // To do for replication: A new leader sets nextIndex and matchIndex anew.
            }
            "append_entries" => {
                // To do for elections: Refuse an earlier term. Otherwise follow the sender,
                // and reset the timer.
                // To do for replication: Refuse if you lack the entry before the new ones.
                // Remove entries from a conflict on, append the new ones, and take the
                // leader's commit index up to the last new entry.
            }
            _ => {
                // To do for replication: Move nextIndex and matchIndex. Commit an entry of
                // this term that a majority has.
                // To do for everything: A message may come late, or twice.
            }
        }
    }

    fn on_proposal(&mut self, n: &mut Node, command: &str) {
        // To do for replication: Append the command, and send it. A single node commits it
        // at once.
        // To do for crashes: After each change of the log, call n.store_log() with the
        // first index that has changed.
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
