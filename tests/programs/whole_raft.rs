//! A whole Raft from Figure 2 of the paper, as src/main.rs of `snowflk sim new rust`.
mod snowflk_node;
use serde_json::{json, Value};
use snowflk_node::{serve, Entry, Node, Raft};
use std::collections::BTreeSet;

#[derive(Default)]
struct MyRaft {
    voters: BTreeSet<usize>,
    next: Vec<usize>, // nextIndex and matchIndex are indexed by node ID.
    matched: Vec<usize>,
}

fn number(body: &Value, key: &str) -> usize {
    body[key].as_u64().unwrap() as usize
}

fn peers(n: &Node) -> Vec<usize> {
    (1..=n.nodes).filter(|&id| id != n.id).collect()
}

fn term_at(n: &Node, index: usize) -> usize {
    n.log[..index].last().map_or(0, |entry| entry.0)
}

fn tell(n: &mut Node, to: usize, name: &str, mut body: Value) {
    body["term"] = json!(n.term);
    n.send(to, name, body);
}

fn answer_candidate(n: &mut Node, from: usize, body: &Value) -> Value {
    let mut ok = number(body, "term") == n.term && [0, from].contains(&n.vote);
    let theirs = (number(body, "last_term"), number(body, "last_index"));
    ok &= theirs >= (term_at(n, n.log.len()), n.log.len());
    if ok {
        n.vote = from;
        n.store_vote();
        n.wake_in(n.election_timeout);
    }
    json!({ "ok": ok })
}

fn answer_leader(n: &mut Node, from: usize, body: &Value) -> Value {
    let mut index = number(body, "prev_index");
    if number(body, "term") < n.term {
        return json!({"ok": false, "index": index});
    }
    (n.role, n.leader) = ("follower", from);
    n.wake_in(n.election_timeout);
    if index > n.log.len() || term_at(n, index) != number(body, "prev_term") {
        return json!({"ok": false, "index": n.commit});
    }
    for entry in serde_json::from_value::<Vec<Entry>>(body["entries"].clone()).unwrap() {
        index += 1;
        if index > n.log.len() || term_at(n, index) != entry.0 {
            n.log.truncate(index - 1);
            n.log.push(entry);
            n.store_log(index);
        }
    }
    n.commit = n.commit.max(number(body, "commit").min(index));
    json!({"ok": true, "index": index})
}

impl MyRaft {
    fn count_vote(&mut self, n: &mut Node, voter: usize) {
        self.voters.insert(voter);
        if self.voters.len() > n.nodes / 2 {
            (n.role, n.leader) = ("leader", n.id);
            self.next = vec![n.log.len() + 1; n.nodes + 1];
            self.matched = vec![0; n.nodes + 1];
            self.replicate(n);
        }
    }

    fn replicate(&self, n: &mut Node) {
        for peer in peers(n) {
            let prev = self.next[peer] - 1;
            let body = json!({"prev_index": prev, "prev_term": term_at(n, prev),
                "entries": n.log[prev..], "commit": n.commit});
            tell(n, peer, "append_entries", body);
        }
        n.wake_in(n.heartbeat);
    }

    fn count_replica(&mut self, n: &mut Node, id: usize, index: usize) {
        self.matched[id] = self.matched[id].max(index);
        self.next[id] = self.matched[id] + 1;
        let mut sorted = self.matched[1..].to_vec();
        sorted.sort_unstable();
        let agreed = sorted[(n.nodes - 1) / 2];
        if agreed > n.commit && term_at(n, agreed) == n.term {
            n.commit = agreed;
        }
    }
}

impl Raft for MyRaft {
    fn replication_progress(&self, n: &Node) -> Vec<(usize, usize, usize)> {
        let row = |id: usize| (id, self.next[id], self.matched[id]);
        peers(n).into_iter().map(row).collect()
    }

    fn on_start(&mut self, n: &mut Node) {
        n.wake_in(n.election_timeout);
    }

    fn on_timeout(&mut self, n: &mut Node) {
        if n.role == "leader" {
            return self.replicate(n);
        }
        (n.role, n.term, n.vote, n.leader) = ("candidate", n.term + 1, n.id, 0);
        n.store_vote();
        n.wake_in(n.election_timeout);
        for peer in peers(n) {
            let body = json!({"last_index": n.log.len(), "last_term": term_at(n, n.log.len())});
            tell(n, peer, "request_vote", body);
        }
        self.voters.clear();
        self.count_vote(n, n.id);
    }

    fn on_message(&mut self, n: &mut Node, from: usize, name: &str, body: &Value) {
        let term = number(body, "term");
        if term > n.term {
            if n.role == "leader" {
                n.wake_in(n.election_timeout);
            }
            (n.role, n.term, n.vote, n.leader) = ("follower", term, 0, 0);
            n.store_vote();
        }
        let ok = body["ok"] == true;
        match (name, n.role) {
            ("request_vote", _) => {
                let reply = answer_candidate(n, from, body);
                tell(n, from, "request_vote_reply", reply);
            }
            ("append_entries", _) => {
                let reply = answer_leader(n, from, body);
                tell(n, from, "append_entries_reply", reply);
            }
            _ if term < n.term => {}
            ("request_vote_reply", "candidate") if ok => self.count_vote(n, from),
            ("append_entries_reply", "leader") if ok => {
                self.count_replica(n, from, number(body, "index"));
            }
            ("append_entries_reply", "leader") => {
                self.next[from] = self.next[from].min(number(body, "index") + 1);
            }
            _ => {}
        }
    }

    fn on_proposal(&mut self, n: &mut Node, command: &str) {
        n.log.push((n.term, command.to_owned()));
        n.store_log(n.log.len());
        self.count_replica(n, n.id, n.log.len());
        self.replicate(n);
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
