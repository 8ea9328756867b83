//! Connects a Raft to `snowflk sim --node`. You need not change this file.
#![allow(dead_code)]
use serde_json::{json, Value};
use std::collections::HashMap;

/// A term and a command. A no-op has the command "".
pub type Entry = (usize, String);

/// One server, from its start to its crash. Times are microseconds. Ids and indexes begin at 1.
#[derive(Default)]
pub struct Node {
    pub id: usize,
    pub nodes: usize,
    pub heartbeat: usize,
    pub now: usize, // Set per input, like the next two fields. Use no other clock or randomness.
    pub random: usize,
    pub election_timeout: usize,
    pub role: &'static str, // follower, pre_candidate, candidate or leader
    pub term: usize,        // term, vote and log are loaded from storage.
    pub vote: usize,        // 0 if it has not voted
    pub log: Vec<Entry>,
    pub commit: usize,
    pub leader: usize,
    pub calls: Vec<Value>,
    timeouts: (usize, usize),
    shown: Vec<Entry>,
}

pub trait Raft: Default {
    /// The fault model as JSON, such as `r#"{"reordering": false}"#`.
    const SURVIVES: &'static str = "{}";
    fn on_start(&mut self, n: &mut Node);
    fn on_timeout(&mut self, n: &mut Node);
    fn on_message(&mut self, n: &mut Node, from: usize, name: &str, body: &Value);
    fn on_proposal(&mut self, n: &mut Node, command: &str);
    fn on_written(&mut self, _n: &mut Node, _number: usize) {}
    /// Override this to have a leader's (follower, next index, match index) rows checked.
    fn replication_progress(&self, _n: &Node) -> Vec<(usize, usize, usize)> {
        Vec::new()
    }
}

impl Node {
    pub fn wake_in(&mut self, span: usize) {
        self.calls.push(json!(["wake_at", self.now + span])); // Resets the node's single timer.
    }
    pub fn send(&mut self, to: usize, name: &str, body: Value) {
        self.calls.push(json!(["send", to, name, body]));
    }
    pub fn store_vote(&mut self) {
        self.calls.push(json!(["store_vote", self.term, self.vote]));
    }
    pub fn store_log(&mut self, first: usize) {
        let entries = &self.log[first - 1..];
        self.calls.push(json!(["store_entries", first, entries]));
    }
}

pub fn serve<R: Raft>(messages: &[&str]) {
    let survives: Value = serde_json::from_str(R::SURVIVES).expect("SURVIVES must be JSON");
    let greeting = json!({"protocol": 1, "messages": messages, "survives": survives});
    println!("{greeting}");
    let mut nodes: HashMap<usize, (R, Node)> = HashMap::new();
    for line in std::io::stdin().lines() {
        let input: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let number = |key: &str| input[key].as_u64().unwrap() as usize;
        let text = |key: &str| input[key].as_str().unwrap();
        if text("type") == "stop" {
            nodes.remove(&number("node"));
            continue;
        }
        let (raft, n) = nodes.entry(number("node")).or_default();
        if text("type") == "start" {
            (n.id, n.nodes, n.heartbeat) = (number("id"), number("nodes"), number("heartbeat"));
            (n.role, n.term, n.vote) = ("follower", number("term"), number("vote"));
            n.timeouts = (number("election_min"), number("election_max"));
            n.log = serde_json::from_value(input["log"].clone()).unwrap();
        }
        (n.now, n.random) = (number("now"), number("random"));
        n.election_timeout = n.timeouts.0 + n.random % (n.timeouts.1 - n.timeouts.0 + 1);
        match text("type") {
            "start" => raft.on_start(n),
            "timeout" => raft.on_timeout(n),
            "message" => raft.on_message(n, number("from"), text("name"), &input["body"]),
            "proposal" => raft.on_proposal(n, text("command")),
            _ => raft.on_written(n, number("number")),
        }
        let pairs = n.log.iter().zip(&n.shown);
        let kept = pairs.take_while(|(now, before)| now == before).count();
        n.shown.splice(kept.., n.log[kept..].iter().cloned());
        let mut answer = json!({"step": input["step"], "do": std::mem::take(&mut n.calls),
            "role": n.role, "term": n.term, "vote": n.vote, "commit": n.commit, "leader": n.leader,
            "log": [kept + 1, n.log[kept..]]});
        if n.role == "leader" {
            answer["progress"] = json!(raft.replication_progress(n));
        }
        println!("{answer}");
    }
}
