//! The Telegram Bot API. The token is part of every URL, so no URL leaves this module.

mod update;

use std::time::Duration;

use bytes::Bytes;
use hmac::{Hmac, KeyInit as _, Mac as _};
use http::{Request, Response};
use serde_json::{Value, json};
use sha2::Sha256;
use trunkline_channels_rules::SendPermit;

use self::update::UPDATE_TYPES;
use crate::dialer::{DOWNLOAD_TIMEOUT, FILE_BYTES_MAX, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX, UPLOAD_TIMEOUT};
use crate::{Dialer, FailureKind, ProviderError, ProviderEvent, files};

const API_URL: &str = "https://api.telegram.org";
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
    /// As a webhook request would have it.
    pub body: Vec<u8>,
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
                body: update.to_string().into_bytes(),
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

    /// The message of an update; `None` for other updates.
    pub fn read_update(&self, body: &[u8]) -> Option<ProviderEvent> {
        update::read(self.token.split(':').next().unwrap_or_default(), body)
    }

    /// Sends a text as it is, without markup.
    pub async fn send_text(&self, permit: &SendPermit, text: &str) -> Result<(), ProviderError> {
        let request = |chat_id: &str| {
            (
                "application/json".to_owned(),
                json!({"chat_id": chat_id, "text": text}).to_string().into_bytes(),
            )
        };
        self.send("sendMessage", permit.recipient(), request, REQUEST_TIMEOUT).await
    }

    pub async fn send_file(
        &self,
        permit: &SendPermit,
        name: &str,
        content: &[u8],
    ) -> Result<(), ProviderError> {
        let file = (name, files::media_type(content));
        let request = |chat_id: &str| files::form_data(&[("chat_id", chat_id)], "document", file, content);
        self.send("sendDocument", permit.recipient(), request, UPLOAD_TIMEOUT).await
    }

    /// A group gets a new id when it becomes a supergroup, and Telegram names that in its refusal.
    async fn send(
        &self,
        method: &str,
        chat_id: &str,
        request: impl Fn(&str) -> (String, Vec<u8>),
        timeout: Duration,
    ) -> Result<(), ProviderError> {
        let mut response = self.post(method, request(chat_id), timeout).await?;
        let answer: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        if let Some(chat_id) = answer["parameters"]["migrate_to_chat_id"].as_i64() {
            response = self.post(method, request(&chat_id.to_string()), timeout).await?;
        }
        result_of(&response).map(drop)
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
            Err(ProviderError::of_response(&response))
        }
    }

    async fn call(&self, method: &str, request: &Value, timeout: Duration) -> Result<Value, ProviderError> {
        let request = ("application/json".to_owned(), request.to_string().into_bytes());
        result_of(&self.post(method, request, timeout).await?)
    }

    async fn post(
        &self,
        method: &str,
        (content_type, body): (String, Vec<u8>),
        timeout: Duration,
    ) -> Result<Response<Bytes>, ProviderError> {
        let request = Request::post(format!("{}/bot{}/{method}", self.api_url, self.token))
            .header("content-type", content_type);
        self.dialer.request(request, body, timeout, RESPONSE_BYTES_MAX).await
    }
}

fn result_of(response: &Response<Bytes>) -> Result<Value, ProviderError> {
    let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
    let mut error = match response.status().as_u16() {
        200 if body["ok"] == true => return Ok(body["result"].clone()),
        200 => ProviderError::unconfirmed("Telegram's answer could not be read"),
        401 | 404 => ProviderError::misconfigured("Telegram refused the token"),
        403 => ProviderError::rejected("blocked"),
        409 => {
            ProviderError::new(FailureKind::Transient, "conflict", "another program reads this bot's updates")
        }
        400 if body["description"].as_str().is_some_and(|it| it.contains("too big")) => {
            ProviderError::rejected("file_too_large")
        }
        400 if body["description"].as_str().is_some_and(|it| it.contains("temporarily unavailable")) => {
            ProviderError::unavailable("Telegram cannot hand out the file now")
        }
        _ => ProviderError::of_response(response),
    };
    // Telegram limits the messages of each chat.
    if let Some(seconds) = body["parameters"]["retry_after"].as_u64() {
        (error.retry_after, error.of_recipient) = (Some(Duration::from_secs(seconds)), true);
    }
    Err(error)
}
