//! Node 1 accepts all writes and replicates them to the others. This is not yet linearizable.
mod snowflk_store;

use serde_json::{json, Value};
use snowflk_store::{serve, Store};

#[derive(Default)]
struct MyStore {
    id: u64,
    nodes: u64,
    values: Value,
}

impl MyStore {
    fn on_request(&mut self, request: &Value, calls: &mut Vec<Value>) {
        let (id, key) = (&request["id"], request["key"].as_str().unwrap());
        if self.id != 1 && request["operation"] == "write" {
            calls.push(json!(["not_done", id, 1]));
        } else if request["operation"] == "read" {
            calls.push(json!(["reply", id, self.values[key]]));
        } else {
            self.keep(request, calls);
            calls.extend((2..=self.nodes).map(|backup| json!(["send", backup, "copy", request])));
            calls.push(json!(["reply", id, true]));
        }
    }

    fn keep(&mut self, write: &Value, calls: &mut Vec<Value>) {
        self.values[write["key"].as_str().unwrap()] = write["value"].clone();
        calls.push(json!(["write", write["key"], write["value"]]));
    }
}

impl Store for MyStore {
    fn step(&mut self, input: &Value, calls: &mut Vec<Value>) {
        match input["type"].as_str().unwrap() {
            "start" => {
                self.id = input["id"].as_u64().unwrap();
                self.nodes = input["nodes"].as_u64().unwrap();
                self.values = input["stored"].clone();
            }
            "request" => self.on_request(&input["request"], calls),
            "message" => self.keep(&input["body"], calls),
            _ => {}
        }
    }
}

fn main() {
    serve::<MyStore>(json!({
        "messages": ["copy"],
        "operations": ["read", "write"],
        "survives": {"down_for_good": 0}, // There is no failover from node 1.
    }));
}
