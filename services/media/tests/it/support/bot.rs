//! A voice bot whose messages a test writes itself.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::handshake::server::{Request, Response};
use tokio_tungstenite::tungstenite::http::HeaderMap;

use super::PATIENCE;

/// Accepts streams in the background, so that a test that blocks does not keep the node waiting.
pub struct BotServer {
    pub url: String,
    accepted: UnboundedReceiver<Bot>,
}

/// One stream. Dropping it ends the connection without a close frame, as when the bot's process is killed.
pub struct Bot {
    pub headers: HeaderMap,
    received: UnboundedReceiver<Value>,
    /// `None` makes the bot hang.
    commands: UnboundedSender<Option<Message>>,
}

impl BotServer {
    pub async fn new() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (url, (bots, accepted)) =
            (format!("ws://{}/bot", listener.local_addr().unwrap()), unbounded_channel());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, bots.clone()));
            }
        });
        Self { url, accepted }
    }

    pub async fn accept(&mut self) -> Bot {
        tokio::time::timeout(PATIENCE, self.accepted.recv()).await.expect("a stream in time").unwrap()
    }
}

async fn serve(stream: TcpStream, bots: UnboundedSender<Bot>) {
    let mut headers = HeaderMap::new();
    #[allow(clippy::result_large_err, reason = "the library chooses the type")]
    let keep_headers = |request: &Request, response: Response| {
        headers = request.headers().clone();
        Ok(response)
    };
    let mut socket = tokio_tungstenite::accept_hdr_async(stream, keep_headers).await.unwrap();
    let ((inbound, received), (commands, mut outbound)) = (unbounded_channel(), unbounded_channel());
    drop(bots.send(Bot { headers, received, commands }));
    loop {
        tokio::select! {
            biased;
            command = outbound.recv() => match command {
                Some(Some(message)) => drop(socket.send(message).await),
                Some(None) => return while outbound.recv().await.is_some() {},
                None => return,
            },
            message = socket.next() => match message {
                Some(Ok(Message::Text(text))) => drop(inbound.send(serde_json::from_str(&text).unwrap())),
                Some(Ok(_)) => {}
                _ => return,
            },
        }
    }
}

impl Bot {
    /// The next message of this event. Others before it are skipped.
    pub async fn next(&mut self, event: &str) -> Value {
        let found = async {
            loop {
                let message =
                    self.received.recv().await.unwrap_or_else(|| panic!("the stream ended before `{event}`"));
                if message["event"] == event {
                    return message;
                }
            }
        };
        tokio::time::timeout(PATIENCE, found).await.unwrap_or_else(|_| panic!("no `{event}` in time"))
    }

    /// Waits for a frame of the caller that has only this µ-law code.
    pub async fn hears(&mut self, code: u8) {
        for _ in 0..PATIENCE.as_millis() / 20 {
            if self.next("media").await["media"]["payload"] == STANDARD.encode([code; 160]) {
                return;
            }
        }
        panic!("the bot did not hear {code:#x}");
    }

    pub fn send_frame(&self, message: Message) {
        drop(self.commands.send(Some(message)));
    }

    pub fn send(&self, event: &str, fields: Value) {
        self.send_frame(Message::text(json!({"event": event, event: fields}).to_string()));
    }

    /// Queues audio of one µ-law code.
    pub fn say(&self, code: u8, ms: usize) {
        self.send("media", json!({"payload": STANDARD.encode(vec![code; ms * 8])}));
    }

    /// Waits until the caller has heard all that is queued.
    pub async fn played(&mut self) {
        self.send("mark", json!({"name": "played"}));
        assert_eq!(self.next("mark").await["mark"]["name"], "played");
    }

    /// Stops reading and writing, and keeps the connection open.
    pub fn hang(&self) {
        drop(self.commands.send(None));
    }
}
