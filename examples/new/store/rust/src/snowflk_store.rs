//! Connects a replicated store to `snowflk sim --node`. You need not change this file.
use serde_json::{json, Value};
use std::collections::BTreeMap;
use std::io::BufRead;

/// One node, from its start to its crash. `eprintln!` appears in the story.
///
/// Each input has "now" in microseconds, and "random". For determinism, use no other clock or
/// randomness, and no HashMap. The other fields depend on its "type":
///
/// - start: id, nodes, restarted, stored
/// - request: request, with id, operation, key, value, expected
/// - message: from, name, body
/// - timer: name
/// - written: number, which counts the writes and removals from 1 at each start
///
/// A call is one of these lists:
///
/// - ["send", TO, NAME, BODY], ["set_timer", NAME, AFTER], ["cancel_timer", NAME]
/// - ["write", NAME, VALUE], ["remove", NAME]: they become durable later, in order
/// - ["reply", ID, RESULT], ["not_done", ID, NODE]
/// - ["agree", NAME, VALUE], ["fail", TEXT], ["reached", NAME], ["show", LABEL, FIELDS]
/// - ["recovering", BOOLEAN]
pub trait Store: Default {
    fn step(&mut self, input: &Value, calls: &mut Vec<Value>);
}

pub fn serve<S: Store>(mut greeting: Value) {
    greeting["protocol"] = json!(1);
    greeting["kind"] = json!("store");
    println!("{greeting}");
    let mut nodes = BTreeMap::<u64, S>::new();
    for line in std::io::stdin().lock().lines() {
        let input: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let node = input["node"].as_u64().unwrap();
        if input["type"] == "stop" {
            nodes.remove(&node);
            continue;
        }
        let mut calls = Vec::new();
        nodes.entry(node).or_default().step(&input, &mut calls);
        println!("{}", json!({"step": input["step"], "do": calls}));
    }
}
