//! Identity providers: the authorization code flow of OpenID Connect, with PKCE (RFC 7636).

mod claims;
mod config;
mod id_token;

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use http::{Request, Uri, request};
use parking_lot::Mutex;
use ring::rand::{SecureRandom, SystemRandom};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};
use trunkline_https::HttpClient;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::error_chain;

pub(crate) use self::claims::{Claims, email_unverified, groups_left_out, person, subject};
pub use self::config::ProviderConfig;
use self::id_token::{Expected, JsonWebKey, TokenError};

/// For one request to a provider. A person waits for it.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The largest response of a provider.
const RESPONSE_BYTES_MAX: usize = 1 << 20;

#[derive(Debug, thiserror::Error)]
pub(crate) enum ProviderError {
    #[error("the identity provider does not answer: {0}")]
    Away(String),
    #[error("the identity provider's answer is not accepted: {0}")]
    Refused(String),
}

/// The state of a pending sign-in, kept in the person's browser until the provider redirects back.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct PendingSignIn {
    pub(crate) provider: String,
    pub(crate) state: String,
    nonce: String,
    verifier: String,
    /// The view that the person asked for.
    pub(crate) to: String,
    pub(crate) expires_at_ms: i64,
}

/// An identity provider, and its last discovery document.
pub(crate) struct Provider {
    pub(crate) config: ProviderConfig,
    redirect_uri: String,
    https: HttpClient,
    metadata: Mutex<Option<Arc<Metadata>>>,
}

/// A discovery document (OpenID Connect Discovery §3), with the keys at its `jwks_uri`.
#[derive(Deserialize)]
struct Metadata {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    userinfo_endpoint: Option<String>,
    end_session_endpoint: Option<String>,
    jwks_uri: String,
    id_token_signing_alg_values_supported: Vec<String>,
    #[serde(skip)]
    keys: Vec<JsonWebKey>,
}

#[derive(Deserialize)]
struct KeySet {
    keys: Vec<Value>,
}

#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    id_token: Option<String>,
}

impl Provider {
    /// `address` is that of the portal, as people see it.
    pub(crate) fn new(config: ProviderConfig, address: &str) -> Result<Self, String> {
        let redirect_uri = format!("{address}/session/callback");
        redirect_uri.parse::<Uri>().map_err(|error| format!("address: {error}"))?;
        let https = HttpClient::new().map_err(|error| format!("providers: {error}"))?;
        Ok(Self { config, redirect_uri, https, metadata: Mutex::default() })
    }

    /// Where to send a person who wants to sign in, and what to remember meanwhile.
    ///
    /// # Errors
    /// When the provider has not been discovered yet and does not answer.
    pub(crate) async fn begin(
        &self,
        to: &str,
        until: Timestamp,
    ) -> Result<(String, PendingSignIn), ProviderError> {
        let metadata = self.metadata().await?;
        let pending = PendingSignIn {
            provider: self.config.id.clone(),
            state: random_token::<16>(),
            nonce: random_token::<16>(),
            verifier: random_token::<32>(),
            to: to.to_owned(),
            expires_at_ms: until.0,
        };
        let scopes: Vec<&str> =
            ["openid"].into_iter().chain(self.config.scopes.iter().map(String::as_str)).collect();
        let address = with_query(
            &metadata.authorization_endpoint,
            &[
                ("response_type", "code"),
                ("client_id", &self.config.client_id),
                ("state", &pending.state),
                ("code_challenge", &BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(&pending.verifier))),
                ("code_challenge_method", "S256"),
                ("redirect_uri", &self.redirect_uri),
                ("scope", &scopes.join(" ")),
                ("nonce", &pending.nonce),
            ],
        );
        Ok((address, pending))
    }

    /// The claims about the person who came back with a code, and the ID token.
    ///
    /// # Errors
    /// When the provider does not answer, or its token is not for this gateway and this sign-in.
    pub(crate) async fn finish(
        &self,
        pending: &PendingSignIn,
        code: &str,
        now: Timestamp,
    ) -> Result<(Claims, String), ProviderError> {
        let metadata = self.metadata().await?;
        let tokens = self.exchange(&metadata, pending, code).await?;
        let token =
            tokens.id_token.ok_or_else(|| ProviderError::Refused("it sent no ID token".to_owned()))?;
        let validate = |metadata: &Metadata| {
            let expected = Expected {
                issuer: &metadata.issuer,
                algorithms: &metadata.id_token_signing_alg_values_supported,
                keys: &metadata.keys,
                client_id: &self.config.client_id,
                client_secret: self.config.client_secret.reveal(),
                nonce: &pending.nonce,
                now,
            };
            id_token::validate(&token, &expected)
        };
        let claims = match validate(&metadata) {
            // The provider may have rotated its keys.
            Err(TokenError::UnknownKey) => validate(&*self.discover().await?),
            claims => claims,
        };
        let mut claims = claims.map_err(|error| ProviderError::Refused(error.to_string()))?;
        // Many providers have groups and addresses only in the user information, and some have no such endpoint.
        if let Some(endpoint) = &metadata.userinfo_endpoint {
            match self.user_info(endpoint, &tokens.access_token, &claims).await {
                Ok(user_info) => claims::merge(&mut claims, user_info),
                Err(error) => {
                    let provider = &self.config.id;
                    tracing::warn!(provider, %error, "no user information; only the ID token's claims are used");
                }
            }
        }
        // Cognito writes booleans as strings.
        if let Some(verified) = claims.get_mut("email_verified")
            && let Some(text) = verified.as_str()
        {
            *verified = Value::Bool(text == "true");
        }
        Ok((claims, token))
    }

    /// Where a person ends the session at the provider too, if it says so; the person comes back to `address`.
    pub(crate) async fn sign_out_at(&self, address: &str, id_token: Option<&str>) -> Option<String> {
        // The sign-in may have gone through another gateway, so this one may not have run discovery yet.
        let metadata = self.metadata().await;
        let metadata = metadata
            .inspect_err(|error| tracing::warn!(%error, "no sign-out at the identity provider"))
            .ok()?;
        let back = format!("{address}/");
        let mut pairs =
            vec![("client_id", self.config.client_id.as_str()), (&self.config.logout_parameter, &back)];
        pairs.extend(id_token.map(|it| ("id_token_hint", it)));
        Some(with_query(metadata.end_session_endpoint.as_ref()?, &pairs))
    }

    /// Exchanges the authorization code for tokens (RFC 6749 §4.1.3).
    async fn exchange(
        &self,
        metadata: &Metadata,
        pending: &PendingSignIn,
        code: &str,
    ) -> Result<TokenResponse, ProviderError> {
        let mut request =
            Request::post(&metadata.token_endpoint).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        let mut pairs = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", &pending.verifier),
            ("redirect_uri", &self.redirect_uri),
        ];
        match self.config.client_secret.reveal() {
            "" => pairs.push(("client_id", &self.config.client_id)),
            secret => {
                // RFC 6749 §2.3.1: both are form-encoded before they are joined.
                let encode =
                    |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
                let credentials =
                    BASE64_STANDARD.encode(format!("{}:{}", encode(&self.config.client_id), encode(secret)));
                request = request.header(AUTHORIZATION, format!("Basic {credentials}"));
            }
        }
        self.json(request, form(&pairs).into_bytes()).await
    }

    async fn user_info(
        &self,
        endpoint: &str,
        access_token: &str,
        claims: &Claims,
    ) -> Result<Claims, ProviderError> {
        let request = Request::get(endpoint).header(AUTHORIZATION, format!("Bearer {access_token}"));
        let user_info: Claims = self.json(request, Vec::new()).await?;
        // OpenID Connect Core §5.3.2.
        if user_info.get("sub") != claims.get("sub") {
            return Err(ProviderError::Refused("the user information is about another subject".to_owned()));
        }
        Ok(user_info)
    }

    async fn metadata(&self) -> Result<Arc<Metadata>, ProviderError> {
        let known = self.metadata.lock().clone();
        match known {
            Some(known) => Ok(known),
            None => self.discover().await,
        }
    }

    /// Asks the provider for its addresses and keys.
    async fn discover(&self) -> Result<Arc<Metadata>, ProviderError> {
        // The person can do nothing about a wrong discovery document but try again later.
        let away = |(ProviderError::Away(why) | ProviderError::Refused(why))| ProviderError::Away(why);
        let address =
            format!("{}/.well-known/openid-configuration", self.config.issuer.trim_end_matches('/'));
        let mut metadata: Metadata = self.json(Request::get(address), Vec::new()).await.map_err(away)?;
        if metadata.issuer != self.config.issuer {
            return Err(ProviderError::Away(format!(
                "its issuer is {}, not {}",
                metadata.issuer, self.config.issuer
            )));
        }
        let set: KeySet = self.json(Request::get(&metadata.jwks_uri), Vec::new()).await.map_err(away)?;
        // RFC 7517 §5: keys that are not understood are ignored.
        metadata.keys = set.keys.into_iter().filter_map(|key| serde_json::from_value(key).ok()).collect();
        let metadata = Arc::new(metadata);
        *self.metadata.lock() = Some(Arc::clone(&metadata));
        Ok(metadata)
    }

    async fn json<T: DeserializeOwned>(
        &self,
        request: request::Builder,
        body: Vec<u8>,
    ) -> Result<T, ProviderError> {
        let request = request.header(ACCEPT, "application/json").body(bytes::Bytes::from(body));
        let request = request.map_err(|error| ProviderError::Refused(error.to_string()))?;
        let response = self.https.send(request, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX).await;
        let response = response.map_err(|error| ProviderError::Away(error_chain(&error)))?;
        if !response.status().is_success() {
            // RFC 6749 §5.2 names the cause in `error`.
            let problem: Value = serde_json::from_slice(response.body()).unwrap_or_default();
            let cause = problem["error"].as_str().unwrap_or("no cause");
            return Err(ProviderError::Refused(format!("status {}, {cause}", response.status().as_u16())));
        }
        serde_json::from_slice(response.body()).map_err(|error| ProviderError::Refused(error.to_string()))
    }
}

fn random_token<const BYTES: usize>() -> String {
    let mut bytes = [0; BYTES];
    SystemRandom::new()
        .fill(&mut bytes)
        .expect("the operating system gave random bytes for the ids of this process");
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

fn form(pairs: &[(&str, &str)]) -> String {
    form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish()
}

/// An endpoint may have a query of its own (RFC 6749 §3.1), as those of Azure AD B2C do.
fn with_query(endpoint: &str, pairs: &[(&str, &str)]) -> String {
    format!("{endpoint}{}{}", if endpoint.contains('?') { '&' } else { '?' }, form(pairs))
}
