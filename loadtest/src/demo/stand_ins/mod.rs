//! Loopback stand-ins for the servers around a centre: mail, speech-to-text, Telegram's Bot API, and a CRM that takes webhooks.
//!
//! The cluster reaches them as it reaches real ones, by its settings and its document.

mod mail_server;
mod speech_server;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use trunkline_rig::http::{int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

pub use self::mail_server::MailServer;
use super::AURORA;
use crate::plan::OPERATOR_KEY;

const WEBHOOK: &str = "whk_aurora-crm";
const BOT_TOKEN: &str = "1:demo";
const SECRETS: [(&str, &str); 3] = [
    ("inb_aurora-mail.password", "demo-password"),
    ("inb_aurora-telegram.token", BOT_TOKEN),
    ("whk_aurora-crm.secret", "whsec_ZGVtby1kZW1vLWRlbW8tZGVtby1kZW1v"),
];
/// How long a poll for Telegram's updates is held when there is none.
const POLL_TIME: Duration = Duration::from_secs(3);

/// The servers run until the program ends.
#[derive(Debug)]
pub struct StandIns {
    pub mail: Arc<MailServer>,
    pub telegram: Arc<TelegramChat>,
    http: SocketAddr,
}

/// The one conversation of the Telegram bot.
#[derive(Debug, Default)]
pub struct TelegramChat {
    pub question: OnceLock<&'static str>,
    pub answered: AtomicBool,
}

impl StandIns {
    pub async fn start() -> Result<Self, Failure> {
        let (listener, telegram) = (TcpListener::bind("127.0.0.1:0").await?, Arc::<TelegramChat>::default());
        let http = listener.local_addr()?;
        let routes = Router::new()
            .route("/v1/audio/transcriptions", post(speech_server::transcribe))
            .route("/events", post(receive_event).with_state(Arc::default()))
            .route(&format!("/bot{BOT_TOKEN}/{{method}}"), post(bot_api).with_state(telegram.clone()));
        tokio::spawn(axum::serve(listener, routes).into_future());
        Ok(Self { mail: MailServer::start().await?, telegram, http })
    }

    /// Adds the servers to a document that has the chats and the e-mail queue.
    pub fn add_to(&self, document: &str) -> String {
        let (anchor, http, MailServer { imap, smtp, .. }) = ("    inboxes:\n", self.http, &*self.mail);
        let keys = format!(
            r#"    speech:
      transcribe: true
      language: en
      phrases: [{{ name: Promise, forbidden: true, texts: [I guarantee] }}]
    webhooks:
      - {{ id: {WEBHOOK}, name: Sample CRM, url: "http://{http}/events", events: [contact.ended, case.changed] }}
{anchor}      - id: inb_aurora-mail
        name: Sample mailbox
        queue: que_aurora-mail
        email: {{ address: help@aurora.example, sender_name: Aurora Travel, imap: "imap://{imap}", smtp: "smtp://{smtp}" }}
      - {{ id: inb_aurora-telegram, name: Sample Telegram bot, queue: que_aurora-chat, telegram: {{ api_url: "http://{http}" }} }}
"#
        );
        document.replacen(anchor, &keys, 1)
    }

    /// Gives a cluster that has not started the settings for the servers, and writes their secrets into `secret_dir`.
    pub fn configure(&self, cluster: &mut Cluster, secret_dir: &Path) -> Result<(), Failure> {
        std::fs::create_dir(secret_dir)?;
        for (name, value) in SECRETS {
            std::fs::write(secret_dir.join(name), value)?;
        }
        if cluster.shape.brokers > 0 {
            cluster.add_stores()?;
        }
        for (service, setting) in [
            ("channels", "allowed_networks=127.0.0.1/32".to_owned()),
            ("channels", format!("secret_dir={}", secret_dir.canonicalize()?.display())),
            ("quality", format!("speech.url=http://{}/v1/audio/transcriptions", self.http)),
            ("quality", "speech.model=sample-text".to_owned()),
        ] {
            for process in cluster.processes.iter_mut().filter(|it| it.runs(service)) {
                process.settings.push(format!("{service}.{setting}"));
            }
        }
        Ok(())
    }
}

/// Waits until the CRM has taken an event and refused another.
pub async fn await_deliveries(cluster: &Cluster) -> Result<(), Failure> {
    until("the webhook's deliveries", async || {
        let all = cluster.rest(OPERATOR_KEY).get(&format!("/v1/companies/{AURORA}/webhooks")).await?;
        let shown = |it: &Value| text(it, "state") == "failing" && int(it, "delivered_at_ms") > 0;
        list(&all, "webhooks").iter().any(shown).then_some(()).ok_or_else(|| Failure::new(&all))
    })
    .await
}

/// Refuses every attempt of the first event, so that the delivery log has a failure to show.
async fn receive_event(State(first): State<Arc<OnceLock<String>>>, Json(event): Json<Value>) -> StatusCode {
    let id = text(&event, "id");
    if first.get_or_init(|| id.to_owned()) == id { StatusCode::INTERNAL_SERVER_ERROR } else { StatusCode::OK }
}

async fn bot_api(
    State(chat): State<Arc<TelegramChat>>,
    axum::extract::Path(method): axum::extract::Path<String>,
    body: axum::body::Bytes,
) -> Json<Value> {
    let request: Value = serde_json::from_slice(&body).unwrap_or_default();
    let mut updates = Vec::new();
    match (method.as_str(), chat.question.get()) {
        ("getUpdates", Some(question)) if int(&request, "offset") <= 1 => {
            let from = json!({"id": 1, "first_name": "Mateo", "last_name": "Silva"});
            let message = json!({"message_id": 1, "date": unix_ms() / 1_000, "chat": {"id": 1}, "from": from, "text": question});
            updates.push(json!({"update_id": 1, "message": message}));
        }
        ("getUpdates", _) => tokio::time::sleep(POLL_TIME).await,
        ("sendMessage", _) => chat.answered.store(true, Ordering::Relaxed),
        _ => {}
    }
    Json(json!({"ok": true, "result": updates}))
}
