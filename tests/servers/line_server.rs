//! A durable key-value server on tokio, with the protocol of the starter's server.py.
//! With MISTAKE=one_read, it takes each read from the socket for one whole request.
use std::{collections::HashMap, env, io, sync::Arc};
use tokio::fs::{File, OpenOptions};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

struct Store {
    log: File,
    values: HashMap<String, String>,
}

impl Store {
    async fn open() -> io::Result<Store> {
        let mut options = OpenOptions::new();
        options.read(true).append(true).create(true);
        let mut log = options.open("values.log").await?;
        let mut text = String::new();
        log.read_to_string(&mut text).await?;
        text.truncate(text.rfind('\n').map_or(0, |end| end + 1));
        log.set_len(text.len() as u64).await?;
        log.sync_all().await?;
        let records = text.lines().filter_map(|line| line.split_once(' '));
        let values = records.map(|(k, v)| (k.into(), v.into())).collect();
        Ok(Store { log, values })
    }

    async fn execute(&mut self, request: &str) -> io::Result<String> {
        match request.split_whitespace().collect::<Vec<_>>()[..] {
            ["GET", key] => Ok(self.values.get(key).cloned().unwrap_or_default()),
            ["SET", key, value] => {
                let record = format!("{key} {value}\n");
                self.log.write_all(record.as_bytes()).await?;
                self.log.sync_all().await?;
                self.values.insert(key.into(), value.into());
                Ok("OK".into())
            }
            _ => Err(io::ErrorKind::InvalidInput.into()),
        }
    }
}

async fn serve(socket: TcpStream, store: Arc<Mutex<Store>>) -> io::Result<()> {
    let reads_once = env::var("MISTAKE").as_deref() == Ok("one_read");
    let mut socket = BufReader::new(socket);
    loop {
        let mut request = String::new();
        if reads_once {
            let mut bytes = [0; 1024];
            let size = socket.read(&mut bytes).await?;
            request = String::from_utf8_lossy(&bytes[..size]).into();
        } else if socket.read_line(&mut request).await? == 0 || !request.ends_with('\n') {
            return Ok(());
        }
        let reply = store.lock().await.execute(&request).await? + "\n";
        socket.write_all(reply.as_bytes()).await?;
    }
}

#[tokio::main]
async fn main() -> io::Result<()> {
    let store = Arc::new(Mutex::new(Store::open().await?));
    let listener = TcpListener::bind("0.0.0.0:7000").await?;
    loop {
        tokio::spawn(serve(listener.accept().await?.0, store.clone()));
    }
}
