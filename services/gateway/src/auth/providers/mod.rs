//! Identity providers: the authorization code flow of OpenID Connect, with PKCE.

mod claims;
mod config;
mod https;

use std::pin::Pin;
use std::sync::Arc;

use openidconnect::core::{
    CoreAuthDisplay, CoreAuthPrompt, CoreAuthenticationFlow, CoreErrorResponseType, CoreGenderClaim,
    CoreJsonWebKey, CoreJweContentEncryptionAlgorithm, CoreJwsSigningAlgorithm, CoreRevocableToken,
    CoreRevocationErrorResponse, CoreTokenIntrospectionResponse, CoreTokenType,
};
use openidconnect::{
    AdditionalClaims, AuthorizationCode, ClaimsVerificationError, Client, ClientId, ClientSecret, CsrfToken,
    EmptyExtraTokenFields, EndpointMaybeSet, EndpointNotSet, EndpointSet, HttpRequest, IdTokenFields,
    IssuerUrl, Nonce, OAuth2TokenResponse, PkceCodeChallenge, PkceCodeVerifier, ProviderMetadataWithLogout,
    RedirectUrl, Scope, SignatureVerificationError, StandardErrorResponse, StandardTokenResponse,
    TokenResponse, UserInfoClaims,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::error_chain;

pub(crate) use self::claims::{Claims, email_unverified, groups_left_out, person, subject};
pub use self::config::ProviderConfig;
use self::https::Https;

/// By so much the clocks of provider and gateway may differ.
const CLOCKS_DIFFER_MAX: Millis = Millis(60_000);

/// Claims beyond those of the standard, as they came.
#[derive(Debug, Clone, Serialize, Deserialize)]
struct ExtraClaims {
    #[serde(flatten)]
    all: Map<String, Value>,
}

impl AdditionalClaims for ExtraClaims {}

type Fields = IdTokenFields<
    ExtraClaims,
    EmptyExtraTokenFields,
    CoreGenderClaim,
    CoreJweContentEncryptionAlgorithm,
    CoreJwsSigningAlgorithm,
>;
type Party = Client<
    ExtraClaims,
    CoreAuthDisplay,
    CoreGenderClaim,
    CoreJweContentEncryptionAlgorithm,
    CoreJsonWebKey,
    CoreAuthPrompt,
    StandardErrorResponse<CoreErrorResponseType>,
    StandardTokenResponse<Fields, CoreTokenType>,
    CoreTokenIntrospectionResponse,
    CoreRevocableToken,
    CoreRevocationErrorResponse,
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointMaybeSet,
    EndpointMaybeSet,
>;

/// Why an identity provider cannot sign users in at the moment.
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

/// An identity provider, and what it last said of itself.
pub(crate) struct Provider {
    pub(crate) config: ProviderConfig,
    /// Where it sends people back to.
    redirect: RedirectUrl,
    https: Arc<Https>,
    metadata: Mutex<Option<ProviderMetadataWithLogout>>,
}

/// The future of a provider's HTTP response.
type Answer = Pin<Box<dyn Future<Output = Result<http::Response<Vec<u8>>, https::HttpsError>> + Send>>;

impl Provider {
    /// `address` is that of the portal, as people see it.
    ///
    /// # Errors
    /// One sentence about what cannot be used.
    pub(crate) fn new(config: ProviderConfig, address: &str) -> Result<Self, String> {
        let redirect = RedirectUrl::new(format!("{address}/session/callback"));
        let redirect = redirect.map_err(|error| format!("address: {error}"))?;
        let https = Arc::new(Https::new().map_err(|error| format!("providers: {error}"))?);
        Ok(Self { config, redirect, https, metadata: Mutex::default() })
    }

    /// Where to send a person who wants to sign in, and what to remember meanwhile.
    ///
    /// # Errors
    /// When the provider was never heard of and does not answer.
    pub(crate) async fn begin(
        &self,
        to: &str,
        until: Timestamp,
    ) -> Result<(String, PendingSignIn), ProviderError> {
        let party = self.party(self.metadata().await?);
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let flow = CoreAuthenticationFlow::AuthorizationCode;
        let mut asked = party.authorize_url(flow, CsrfToken::new_random, Nonce::new_random);
        for scope in &self.config.scopes {
            asked = asked.add_scope(Scope::new(scope.clone()));
        }
        let (address, state, nonce) = asked.set_pkce_challenge(challenge).url();
        let begun = PendingSignIn {
            provider: self.config.id.clone(),
            state: state.secret().clone(),
            nonce: nonce.secret().clone(),
            verifier: verifier.secret().clone(),
            to: to.to_owned(),
            expires_at_ms: until.0,
        };
        Ok((address.to_string(), begun))
    }

    /// What the provider says of the person who came back with a code, and the ID token.
    ///
    /// # Errors
    /// When it does not answer, or says something that is not for this gateway and this person now.
    pub(crate) async fn finish(
        &self,
        begun: &PendingSignIn,
        code: &str,
        now: Timestamp,
    ) -> Result<(Claims, String), ProviderError> {
        let party = self.party(self.metadata().await?);
        let refused = |error: &dyn std::error::Error| ProviderError::Refused(error_chain(error));
        let asked = party.exchange_code(AuthorizationCode::new(code.to_owned()));
        let asked = asked.map_err(|error| refused(&error))?;
        let asked = asked.set_pkce_verifier(PkceCodeVerifier::new(begun.verifier.clone()));
        let send = self.sender();
        let told = asked.request_async(&send).await.map_err(|error| match error {
            openidconnect::RequestTokenError::Request(error) => ProviderError::Away(error_chain(&error)),
            error => refused(&error),
        })?;
        let token =
            told.id_token().ok_or_else(|| ProviderError::Refused("it sent no ID token".to_owned()))?;
        let nonce = Nonce::new(begun.nonce.clone());
        let read = |party: &Party| {
            let verifier = party.id_token_verifier().set_time_fn(move || clock(now));
            // Other audiences are checked below, together with `azp`.
            let verifier = verifier.set_other_audience_verifier_fn(|_| true);
            token.claims(&verifier, &nonce).cloned()
        };
        let claims = match read(&party) {
            // It signs with a new key by now.
            Err(ClaimsVerificationError::SignatureVerification(
                SignatureVerificationError::NoMatchingKey,
            )) => read(&self.party(self.discover().await?)),
            read => read,
        };
        let claims = claims.map_err(|error| refused(&error))?;
        // OpenID Connect Core §3.1.3.7: a token with several audiences names the party that it was issued to.
        let ours = |party: &str| party == self.config.client_id;
        let issued_to_us = match claims.authorized_party() {
            Some(party) => ours(party.as_str()),
            None => claims.audiences().iter().all(|it| ours(it.as_str())),
        };
        if !issued_to_us {
            return Err(ProviderError::Refused("the ID token was issued to another client".to_owned()));
        }
        let mut all = object(&claims);
        // Many providers have groups and addresses only in the user information, and some have no such endpoint.
        if let Ok(asked) = party.user_info(told.access_token().clone(), Some(claims.subject().clone())) {
            let asked: Result<UserInfoClaims<ExtraClaims, CoreGenderClaim>, _> =
                asked.request_async(&send).await;
            match asked {
                Ok(user_info) => claims::merge(&mut all, object(&user_info)),
                Err(error) => {
                    let (provider, error) = (&self.config.id, error_chain(&error));
                    tracing::warn!(
                        provider,
                        error,
                        "no user information; only the ID token's claims are used"
                    );
                }
            }
        }
        Ok((all, token.to_string()))
    }

    /// Where a person ends the session at the provider too, if it says so; the person comes back to `address`.
    pub(crate) async fn sign_out_at(&self, address: &str, id_token: Option<&str>) -> Option<String> {
        // The sign-in may have gone through another gateway, so that this one has yet to ask.
        let metadata = self
            .metadata()
            .await
            .inspect_err(|error| tracing::warn!(%error, "no sign-out at the identity provider"));
        let mut url = metadata.ok()?.additional_metadata().end_session_endpoint.as_ref()?.url().clone();
        url.query_pairs_mut()
            .append_pair("client_id", &self.config.client_id)
            .append_pair(&self.config.logout_parameter, &format!("{address}/"))
            .extend_pairs(id_token.map(|it| ("id_token_hint", it)));
        Some(url.to_string())
    }

    /// Sends a request to the provider. It borrows nothing, so that the compiler can tell that a handler's future may change threads.
    fn sender(&self) -> impl Fn(HttpRequest) -> Answer + Send + Sync + 'static {
        let https = Arc::clone(&self.https);
        move |request| {
            let https = Arc::clone(&https);
            Box::pin(async move { https.send(request).await })
        }
    }

    async fn metadata(&self) -> Result<ProviderMetadataWithLogout, ProviderError> {
        let known = self.metadata.lock().clone();
        match known {
            Some(known) => Ok(known),
            None => self.discover().await,
        }
    }

    /// Asks the provider for its addresses and keys.
    async fn discover(&self) -> Result<ProviderMetadataWithLogout, ProviderError> {
        let issuer = IssuerUrl::new(self.config.issuer.clone());
        let issuer = issuer.map_err(|error| ProviderError::Away(error_chain(&error)))?;
        let send = self.sender();
        let found = ProviderMetadataWithLogout::discover_async(issuer, &send).await;
        let found = found.map_err(|error| ProviderError::Away(error_chain(&error)))?;
        *self.metadata.lock() = Some(found.clone());
        Ok(found)
    }

    fn party(&self, metadata: ProviderMetadataWithLogout) -> Party {
        let secret = Some(self.config.client_secret.reveal()).filter(|it| !it.is_empty());
        let secret = secret.map(|it| ClientSecret::new(it.to_owned()));
        let party =
            Client::from_provider_metadata(metadata, ClientId::new(self.config.client_id.clone()), secret);
        party.set_redirect_uri(self.redirect.clone())
    }
}

fn object(claims: &impl Serialize) -> Claims {
    match serde_json::to_value(claims) {
        Ok(Value::Object(claims)) => claims,
        _ => Map::new(),
    }
}

/// The time by which a token may have expired, for a provider whose clock is behind.
fn clock(now: Timestamp) -> chrono::DateTime<chrono::Utc> {
    chrono::DateTime::from_timestamp_millis((now - CLOCKS_DIFFER_MAX).0).unwrap_or_default()
}
