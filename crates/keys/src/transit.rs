//! The client of the transit secrets engine of Vault and OpenBao.

use std::path::PathBuf;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::{HeaderValue, Request, StatusCode};
use serde_json::{Value, json};
use trunkline_https::HttpClient;
use trunkline_runtime::config::Secret;
use trunkline_runtime::error_chain;

use super::KeyStoreError;
use super::master::unusable;

/// How both servers begin a ciphertext.
pub(super) const CIPHERTEXT_PREFIX: &[u8] = b"vault:v";
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 64 << 10;

pub(super) struct Transit {
    pub client: HttpClient,
    /// As `https://vault:8200/v1/transit`.
    pub mount_url: String,
    pub key: String,
    pub token: Secret,
    /// Replaces `token` unless it is empty. It is read for each request, because an agent renews it.
    pub token_file: PathBuf,
}

impl Transit {
    pub async fn encrypt(&self, plain: &[u8]) -> Result<Vec<u8>, KeyStoreError> {
        let answer = self.post("encrypt", json!({ "plaintext": STANDARD.encode(plain) })).await?;
        let data = answer.map_err(|reason| self.refused(&reason))?;
        let ciphertext =
            data["ciphertext"].as_str().map(str::as_bytes).filter(|it| it.starts_with(CIPHERTEXT_PREFIX));
        ciphertext.map(<[u8]>::to_vec).ok_or_else(|| self.away("its answer has no ciphertext"))
    }

    /// `None` when the key does not open it.
    pub async fn decrypt(&self, ciphertext: &[u8]) -> Result<Option<Vec<u8>>, KeyStoreError> {
        let request = json!({ "ciphertext": String::from_utf8_lossy(ciphertext) });
        let Ok(data) = self.post("decrypt", request).await? else { return Ok(None) };
        let plain = data["plaintext"].as_str().and_then(|it| STANDARD.decode(it).ok());
        plain.map(Some).ok_or_else(|| self.away("its answer has no plaintext"))
    }

    /// The `data` of the answer, or why the engine rejects the input.
    async fn post(&self, operation: &str, body: Value) -> Result<Result<Value, String>, KeyStoreError> {
        let request = Request::post(format!("{}/{operation}/{}", self.mount_url, self.key))
            .header("x-vault-token", self.token()?)
            .header("content-type", "application/json")
            .body(Bytes::from(body.to_string()))
            .map_err(|error| self.refused(&error.to_string()))?;
        let response = Box::pin(self.client.send(request, REQUEST_TIME_MAX, RESPONSE_BYTES_MAX)).await;
        let response = response.map_err(|error| self.away(&error_chain(&error)))?;
        let answer: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        let words: Vec<&str> = answer["errors"][0].as_str().unwrap_or_default().split_whitespace().collect();
        let reason = format!("{} {}", response.status().as_u16(), words.join(" "));
        match response.status() {
            StatusCode::OK => Ok(Ok(answer["data"].clone())),
            StatusCode::BAD_REQUEST => Ok(Err(reason)),
            StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN | StatusCode::NOT_FOUND => {
                Err(self.refused(&reason))
            }
            // Also a sealed server, a standby and a rate limit.
            _ => Err(self.away(&reason)),
        }
    }

    fn token(&self) -> Result<HeaderValue, KeyStoreError> {
        let text = match self.token_file.as_os_str().is_empty() {
            true => self.token.reveal().to_owned(),
            false => std::fs::read_to_string(&self.token_file)
                .map_err(|it| unusable("read", &self.token_file, &it))?,
        };
        let mut token = HeaderValue::from_str(text.trim())
            .map_err(|_| self.refused("the token is not one line of text"))?;
        token.set_sensitive(true);
        Ok(token)
    }

    fn refused(&self, reason: &str) -> KeyStoreError {
        KeyStoreError::MasterKey(format!(
            "could not use the transit key {} at {}: {reason}",
            self.key, self.mount_url
        ))
    }

    fn away(&self, reason: &str) -> KeyStoreError {
        KeyStoreError::Unavailable(format!("{}: {reason}", self.mount_url))
    }
}
