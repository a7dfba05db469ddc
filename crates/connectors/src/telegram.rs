//! The Telegram Bot API. The token is part of every URL, so no URL leaves this module.

use std::time::Duration;

use bytes::Bytes;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::Request;
use serde_json::{Value, json};
use sha2::Sha256;

use crate::dialer::{DOWNLOAD_TIMEOUT, FILE_BYTES_MAX, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX, UPLOAD_TIMEOUT};
use crate::{Dialer, FailureKind, Notice, ProviderError, ProviderMessage, RemoteFile, files};

const API_URL: &str = "https://api.telegram.org";
const UPDATE_TYPES: [&str; 2] = ["message", "edited_message"];
/// How long Telegram holds a poll without updates.
const POLL_SECONDS: u64 = 25;

pub struct TelegramBot {
    dialer: Dialer,
    api_url: String,
    token: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TelegramUpdate {
    /// The offset of the next poll, which acknowledges this update. Offsets restart after a quiet week, so none is stored.
    pub next_offset: i64,
    /// The customer's message; `None` for other updates.
    pub message: Option<ProviderMessage>,
}

impl TelegramBot {
    /// A client for the server at `api_url`, or for Telegram's if it is empty.
    pub fn new(dialer: &Dialer, api_url: &str, token: &str) -> Self {
        let api_url = if api_url.is_empty() { API_URL } else { api_url.trim_end_matches('/') };
        Self { dialer: dialer.clone(), api_url: api_url.to_owned(), token: token.to_owned() }
    }

    /// Waits for updates, and acknowledges those before `offset`.
    pub async fn poll(&self, offset: Option<i64>) -> Result<Vec<TelegramUpdate>, ProviderError> {
        let request = json!({"offset": offset.unwrap_or(0), "timeout": POLL_SECONDS, "limit": 50, "allowed_updates": UPDATE_TYPES});
        let result =
            self.call("getUpdates", &request, Duration::from_secs(POLL_SECONDS) + REQUEST_TIMEOUT).await?;
        let updates = result.as_array().into_iter().flatten().filter_map(|update| {
            Some(TelegramUpdate {
                next_offset: update["update_id"].as_i64()?.saturating_add(1),
                message: self.message_of(update),
            })
        });
        Ok(updates.collect())
    }

    /// Tells Telegram where to post updates. An empty URL removes the webhook, which polling requires.
    pub async fn set_webhook(&self, url: &str) -> Result<(), ProviderError> {
        let secret = hex::encode(&self.webhook_mac().finalize().into_bytes()[..]);
        let (method, request) = match url {
            "" => ("deleteWebhook", json!({})),
            _ => ("setWebhook", json!({"url": url, "secret_token": secret, "allowed_updates": UPDATE_TYPES})),
        };
        self.call(method, &request, REQUEST_TIMEOUT).await.map(drop)
    }

    /// Whether a webhook request has the secret that [`Self::set_webhook`] gave Telegram.
    pub fn is_authentic(&self, secret_header: &str) -> bool {
        hex::decode(secret_header).is_ok_and(|it| self.webhook_mac().verify_slice(&it).is_ok())
    }

    /// The secret is derived from the token, so the operator has no second one to keep.
    fn webhook_mac(&self) -> Hmac<Sha256> {
        let mut mac =
            Hmac::<Sha256>::new_from_slice(self.token.as_bytes()).expect("HMAC takes a key of any length");
        mac.update(b"trunkline webhook");
        mac
    }

    /// The customer's message in the body of a webhook request.
    pub fn read_webhook(&self, body: &[u8]) -> Option<ProviderMessage> {
        self.message_of(&serde_json::from_slice(body).ok()?)
    }

    /// Sends a text as it is, without markup.
    pub async fn send_text(&self, chat_id: &str, text: &str) -> Result<(), ProviderError> {
        self.call("sendMessage", &json!({"chat_id": chat_id, "text": text}), REQUEST_TIMEOUT).await.map(drop)
    }

    pub async fn send_file(&self, chat_id: &str, name: &str, content: &[u8]) -> Result<(), ProviderError> {
        let (content_type, body) = files::form_data(&[("chat_id", chat_id)], "document", name, content);
        self.post("sendDocument", &content_type, body, UPLOAD_TIMEOUT).await.map(drop)
    }

    /// # Errors
    /// With the code `file_too_large` above 20 MB, and when Telegram cannot be reached or refuses.
    pub async fn download(&self, file_id: &str) -> Result<Bytes, ProviderError> {
        let file = self.call("getFile", &json!({"file_id": file_id}), DOWNLOAD_TIMEOUT).await?;
        let path = file["file_path"].as_str().ok_or_else(|| ProviderError::rejected("file_unavailable"))?;
        let request = Request::get(format!("{}/file/bot{}/{path}", self.api_url, self.token));
        let response = self.dialer.request(request, Bytes::new(), DOWNLOAD_TIMEOUT, FILE_BYTES_MAX).await?;
        if response.status().is_success() {
            Ok(response.into_body())
        } else {
            Err(ProviderError::of_status(response.status()))
        }
    }

    async fn call(&self, method: &str, request: &Value, timeout: Duration) -> Result<Value, ProviderError> {
        self.post(method, "application/json", request.to_string().into_bytes(), timeout).await
    }

    async fn post(
        &self,
        method: &str,
        content_type: &str,
        body: Vec<u8>,
        timeout: Duration,
    ) -> Result<Value, ProviderError> {
        let request = Request::post(format!("{}/bot{}/{method}", self.api_url, self.token))
            .header("content-type", content_type);
        let response = self.dialer.request(request, body, timeout, RESPONSE_BYTES_MAX).await?;
        let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        let mut error = match response.status().as_u16() {
            200 if body["ok"] == true => return Ok(body["result"].clone()),
            200 => ProviderError::unconfirmed("Telegram's answer could not be read"),
            401 | 404 => ProviderError::misconfigured("Telegram refused the token"),
            403 => ProviderError::rejected("blocked"),
            409 => ProviderError::new(
                FailureKind::Transient,
                "conflict",
                "another program reads this bot's updates",
            ),
            400 if body["description"].as_str().is_some_and(|it| it.contains("too big")) => {
                ProviderError::rejected("file_too_large")
            }
            _ => ProviderError::of_status(response.status()),
        };
        error.retry_after = body["parameters"]["retry_after"].as_u64().map(Duration::from_secs);
        // Telegram limits the messages of each chat.
        error.of_recipient = error.retry_after.is_some();
        Err(error)
    }

    fn message_of(&self, update: &Value) -> Option<ProviderMessage> {
        let message = UPDATE_TYPES.iter().find_map(|it| update.get(it))?;
        let (chat_id, from) = (message["chat"]["id"].as_i64()?, &message["from"]);
        if from["is_bot"] == true {
            return None;
        }
        let edited_at = message["edit_date"].as_i64();
        let words =
            |values: [&Value; 3]| values.iter().filter_map(|it| it.as_str()).collect::<Vec<_>>().join(" ");
        let (contact, location) = (&message["contact"], &message["location"]);
        let text = match message["text"]
            .as_str()
            .or(message["caption"].as_str())
            .or(message["sticker"]["emoji"].as_str())
        {
            Some(text) => text.to_owned(),
            // A live location is edited every few seconds.
            None if location.is_object() && edited_at.is_some() => return None,
            None if location.is_object() => format!("geo:{},{}", location["latitude"], location["longitude"]),
            None => words([&contact["first_name"], &contact["last_name"], &contact["phone_number"]]),
        };
        let largest_photo = message["photo"].as_array().and_then(|sizes| sizes.last());
        let other_file = ["document", "video", "audio", "voice", "video_note", "animation"]
            .iter()
            .find_map(|it| message.get(it));
        let file = largest_photo.or(other_file).filter(|_| edited_at.is_none()).and_then(|it| {
            Some(RemoteFile {
                id: it["file_id"].as_str()?.to_owned(),
                name: it["file_name"].as_str().unwrap_or_default().to_owned(),
            })
        });
        // Telegram vouches for a shared number only if it is the sender's own.
        let own_number = contact["phone_number"].as_str().filter(|_| contact["user_id"] == from["id"]);
        let bot_id = self.token.split(':').next().unwrap_or_default();
        Some(ProviderMessage {
            id: format!("{bot_id}:{chat_id}:{}:{}", message["message_id"].as_i64()?, edited_at.unwrap_or(0)),
            address: chat_id.to_string(),
            name: words([&from["first_name"], &from["last_name"], &Value::Null]),
            aliases: (own_number.map(|it| format!("+{}", it.trim_start_matches('+'))).into_iter())
                .chain(from["username"].as_str().map(|it| format!("@{it}")))
                .collect(),
            sent_at_s: edited_at.or(message["date"].as_i64()),
            notice: (text.is_empty() && file.is_none()).then_some(Notice::Unsupported),
            text,
            files: file.into_iter().collect(),
            edited: edited_at.is_some(),
        })
    }
}
