// A tokio task for each request, on the multi-threaded runtime.
use serde_json::{json, Value};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::io::{stdin, AsyncBufReadExt, BufReader};
use tokio::sync::Mutex;

type Data = HashMap<String, Value>;

fn send(source: &Value, destination: &Value, body: Value) {
    let message = json!({"src": source, "dest": destination, "body": body});
    println!("{message}");
}

fn reply(request: &Value, mut body: Value) {
    body["in_reply_to"] = request["body"]["msg_id"].clone();
    send(&request["dest"], &request["src"], body);
}

fn execute(data: &mut Data, body: &Value) -> Value {
    let key = body["key"].to_string();
    if body["type"] == "write" {
        data.insert(key, body["value"].clone());
        return json!({"type": "write_ok"});
    }
    match data.get_mut(&key) {
        None => json!({"type": "error", "code": 20}),
        Some(value) if body["type"] == "read" => json!({"type": "read_ok", "value": value}),
        Some(value) if *value != body["from"] => json!({"type": "error", "code": 22}),
        Some(value) => {
            *value = body["to"].clone();
            json!({"type": "cas_ok"})
        }
    }
}

async fn gossip(name: &Value) {
    loop {
        // The order of a new hash map is random.
        let pauses: HashMap<u64, ()> = (50..100).map(|pause| (pause, ())).collect();
        let pause = *pauses.keys().next().unwrap();
        tokio::time::sleep(Duration::from_millis(pause)).await;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
        let body = json!({"type": "gossip", "now": now.as_micros() as u64});
        send(name, &json!("n1"), body);
    }
}

async fn handle(data: Arc<Mutex<Data>>, message: Value) {
    let body = &message["body"];
    if body["type"] == "init" {
        reply(&message, json!({"type": "init_ok"}));
        gossip(&message["dest"]).await;
    } else if body["type"] == "gossip" {
    } else if message["dest"] == "n1" {
        reply(&message, execute(&mut *data.lock().await, body));
    } else {
        send(&message["src"], &json!("n1"), body.clone());
    }
}

#[tokio::main]
async fn main() {
    let data = Arc::new(Mutex::new(Data::new()));
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await.unwrap() {
        tokio::spawn(handle(data.clone(), serde_json::from_str(&line).unwrap()));
    }
}
