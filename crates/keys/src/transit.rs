//! The client of the transit secrets engine of Vault and OpenBao.

use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::LOCATION;
use http::{HeaderValue, Request, StatusCode};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use trunkline_https::HttpClient;
use trunkline_runtime::config::Secret;
use trunkline_runtime::error_chain;

use super::KeyStoreError;

/// How both servers begin a ciphertext.
pub(super) const CIPHERTEXT_PREFIX: &[u8] = b"vault:v";
const REQUEST_TIME_MAX: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 64 << 10;
const RENEW: &str = "auth/token/renew-self";
/// The longest pause between two renewals. A file may get a token with a shorter life at any time.
const RENEW_PAUSE_MAX: Duration = Duration::from_secs(300);
/// The pause after a renewal that failed.
const RENEW_RETRY: Duration = Duration::from_secs(10);

pub(super) struct Transit {
    pub client: HttpClient,
    /// As `https://vault:8200`.
    pub address: String,
    /// Empty for none.
    pub namespace: String,
    pub mount: String,
    pub key: String,
    pub token: TokenSource,
}

/// Files are read at each use, because an agent or the kubelet replaces them.
pub(super) enum TokenSource {
    Setting(Secret),
    File(PathBuf),
    /// The Kubernetes or JWT auth method at `mount`. `session` has the token of the last sign-in.
    SignIn {
        mount: String,
        role: String,
        jwt_file: PathBuf,
        session: Mutex<Option<String>>,
    },
}

struct Answer {
    status: StatusCode,
    body: Value,
    /// The status and the server's first error.
    reason: String,
}

impl Transit {
    pub async fn encrypt(&self, plain: &[u8]) -> Result<Vec<u8>, KeyStoreError> {
        let answer = self.use_key("encrypt", json!({ "plaintext": STANDARD.encode(plain) })).await?;
        let data = answer.map_err(|reason| self.refused(&reason))?;
        let ciphertext =
            data["ciphertext"].as_str().map(str::as_bytes).filter(|it| it.starts_with(CIPHERTEXT_PREFIX));
        ciphertext.map(<[u8]>::to_vec).ok_or_else(|| self.away("its answer has no ciphertext"))
    }

    /// Decrypts the object at `path`.
    pub async fn decrypt(&self, path: &str, ciphertext: &[u8]) -> Result<Vec<u8>, KeyStoreError> {
        let request = json!({ "ciphertext": String::from_utf8_lossy(ciphertext) });
        let answer = self.use_key("decrypt", request).await?;
        let data = answer.map_err(|reason| KeyStoreError::Rejected { path: path.to_owned(), reason })?;
        let plain = data["plaintext"].as_str().and_then(|it| STANDARD.decode(it).ok());
        plain.ok_or_else(|| self.away("its answer has no plaintext"))
    }

    /// Renews the token after each third of its life. Failures are not reported: the check of the master key finds a token that has
    /// expired.
    pub async fn keep_token(&self) -> ! {
        loop {
            let pause = match self.renew().await {
                Ok(Some(life)) => (life / 3).min(RENEW_PAUSE_MAX),
                Ok(None) => RENEW_PAUSE_MAX,
                Err(_) => RENEW_RETRY,
            };
            tokio::time::sleep(pause).await;
        }
    }

    /// The token's life from now; `None` for one that cannot be renewed or needs no renewal.
    pub async fn renew(&self) -> Result<Option<Duration>, KeyStoreError> {
        let Answer { status, body, reason } = self.request(RENEW, &json!({})).await?;
        match status {
            StatusCode::OK | StatusCode::BAD_REQUEST => {
                Ok(body["auth"]["lease_duration"].as_u64().filter(|it| *it > 0).map(Duration::from_secs))
            }
            _ => Err(self.away(&reason)),
        }
    }

    /// The `data` of the answer, or why the engine rejects the input.
    async fn use_key(&self, operation: &str, body: Value) -> Result<Result<Value, String>, KeyStoreError> {
        let Answer { status, mut body, reason } =
            self.request(&format!("{}/{operation}/{}", self.mount, self.key), &body).await?;
        match status {
            StatusCode::OK => Ok(Ok(body.get_mut("data").map(Value::take).unwrap_or_default())),
            StatusCode::BAD_REQUEST => Ok(Err(reason)),
            StatusCode::NOT_FOUND => Err(self.refused(&reason)),
            // It says nothing about the key, and calls need neither.
            StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => Err(self
                .away(&format!("{reason}; the token has expired, or its policy lacks the key {}", self.key))),
            // Also a sealed server, a standby and a rate limit.
            _ => Err(self.away(&reason)),
        }
    }

    /// Sends a request with the token. Signs in first when there is no session, or it has ended.
    async fn request(&self, path: &str, body: &Value) -> Result<Answer, KeyStoreError> {
        let (mount, role, jwt_file, session) = match &self.token {
            TokenSource::Setting(token) => return self.post(path, Some(token.reveal()), body).await,
            TokenSource::File(file) => return self.post(path, Some(&self.read(file)?), body).await,
            TokenSource::SignIn { mount, role, jwt_file, session } => (mount, role, jwt_file, session),
        };
        let used = session.lock().await.clone();
        if let Some(token) = &used {
            let answer = self.post(path, Some(token), body).await?;
            // A policy that lacks the key gets the same status, and must not cost a new token each time.
            if answer.status != StatusCode::FORBIDDEN
                || self.post(RENEW, Some(token), &json!({})).await?.status != StatusCode::FORBIDDEN
            {
                return Ok(answer);
            }
        }
        let token = {
            let mut session = session.lock().await;
            // Another request may have signed in meanwhile.
            if *session == used {
                let login = json!({ "role": role, "jwt": self.read(jwt_file)? });
                let Answer { body, reason, .. } =
                    self.post(&format!("auth/{mount}/login"), None, &login).await?;
                let token = body["auth"]["client_token"].as_str();
                *session = Some(
                    token
                        .ok_or_else(|| self.away(&format!("could not sign in as {role}: {reason}")))?
                        .to_owned(),
                );
            }
            session.clone()
        };
        self.post(path, token.as_deref(), body).await
    }

    async fn post(&self, path: &str, token: Option<&str>, body: &Value) -> Result<Answer, KeyStoreError> {
        let mut request =
            Request::post(format!("{}/v1/{path}", self.address)).header("content-type", "application/json");
        if let Some(token) = token {
            let mut token = HeaderValue::from_str(token.trim())
                .map_err(|_| self.away("the token is not one line of text"))?;
            token.set_sensitive(true);
            request = request.header("x-vault-token", token);
        }
        if !self.namespace.is_empty() {
            request = request.header("x-vault-namespace", &self.namespace);
        }
        let request =
            request.body(Bytes::from(body.to_string())).map_err(|error| self.refused(&error.to_string()))?;
        let response = Box::pin(self.client.send(request, REQUEST_TIME_MAX, RESPONSE_BYTES_MAX)).await;
        let response = response.map_err(|error| self.away(&error_chain(&error)))?;
        let (status, body) =
            (response.status(), serde_json::from_slice::<Value>(response.body()).unwrap_or_default());
        let error = match response.headers().get(LOCATION).and_then(|it| it.to_str().ok()) {
            // The token goes to no server but the named one.
            Some(active) => {
                format!("redirect to {active}; name the active server, or let standbys forward requests")
            }
            None => body["errors"][0]
                .as_str()
                .unwrap_or_default()
                .split_whitespace()
                .collect::<Vec<_>>()
                .join(" "),
        };
        Ok(Answer { status, body, reason: format!("{} {error}", status.as_u16()) })
    }

    /// An agent writes its file only once the server is unsealed.
    fn read(&self, file: &Path) -> Result<String, KeyStoreError> {
        let text = std::fs::read_to_string(file).map(|it| it.trim().to_owned());
        let text = text
            .and_then(|it| if it.is_empty() { Err(std::io::Error::other("it is empty")) } else { Ok(it) });
        text.map_err(|error| self.away(&format!("could not read the token in {}: {error}", file.display())))
    }

    fn refused(&self, reason: &str) -> KeyStoreError {
        KeyStoreError::MasterKey(format!(
            "could not use the transit key {} at {}/v1/{}: {reason}",
            self.key, self.address, self.mount
        ))
    }

    fn away(&self, reason: &str) -> KeyStoreError {
        KeyStoreError::Unavailable(format!("{}: {reason}", self.address))
    }
}
