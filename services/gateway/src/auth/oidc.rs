//! OpenID Connect sign-in: redirects people to an identity provider, and handles its callback.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Query, State};
use axum::response::{IntoResponse, Response};
use http::header::{CACHE_CONTROL, LOCATION, REFERRER_POLICY, SET_COOKIE};
use http::{Extensions, HeaderMap, HeaderValue, StatusCode};
use serde::Deserialize;
use trunkline_directory_api::v1::AdmitPersonRequest;
use trunkline_model::vocabulary::Millis;
use trunkline_runtime::deadline;

use crate::Gateway;
use crate::auth::audit::Actor;
use crate::auth::principal::cookie_named;
use crate::auth::providers::{
    Claims, PendingSignIn, Provider, ProviderError, email_unverified, groups_left_out, person, subject,
};
use crate::auth::session;
use crate::problem::Problem;

/// The cookie that holds a pending sign-in until the provider redirects back.
const COOKIE_NAME: &str = "trunkline_referral";
/// How long a sign-in at the provider may take.
const AWAY_MAX: Millis = Millis(600_000);
/// How often and how long the gateway polls its copy of the directory for a person that was just admitted.
const HEARD_EVERY: Duration = Duration::from_millis(5);
const HEARD_WITHIN: Duration = Duration::from_secs(2);

#[derive(Deserialize)]
pub(crate) struct SignInQuery {
    provider: String,
    #[serde(default)]
    to: String,
}

#[derive(Deserialize)]
pub(crate) struct CallbackQuery {
    #[serde(default)]
    state: String,
    #[serde(default)]
    code: String,
    #[serde(default)]
    error: String,
    /// The provider, if it says so (RFC 9207).
    #[serde(default)]
    iss: String,
}

/// Why a person is not signed in. Part of the contract with the sign-in page.
#[derive(Debug, Clone, Copy)]
enum SignInError {
    Away,
    Refused,
    Unknown,
    Expired,
    EmailUnverified,
    TooManyGroups,
}

impl SignInError {
    const fn reason(self) -> &'static str {
        match self {
            Self::Away => "PROVIDER_AWAY",
            Self::Refused => "PROVIDER_REFUSED",
            Self::Unknown => "PERSON_UNKNOWN",
            Self::Expired => "SIGN_IN_EXPIRED",
            Self::EmailUnverified => "EMAIL_UNVERIFIED",
            Self::TooManyGroups => "TOO_MANY_GROUPS",
        }
    }
}

impl From<ProviderError> for SignInError {
    fn from(error: ProviderError) -> Self {
        tracing::warn!(%error, "a sign-in through an identity provider failed");
        match error {
            ProviderError::Away(_) => Self::Away,
            ProviderError::Refused(_) => Self::Refused,
        }
    }
}

pub(crate) async fn start(State(gateway): State<Arc<Gateway>>, Query(start): Query<SignInQuery>) -> Response {
    let Some(provider) = gateway.provider(&start.provider) else { return Problem::nothing().into_response() };
    let (to, until) = (view(&start.to), gateway.platform.clock.now() + AWAY_MAX);
    match provider.begin(to, until).await {
        Ok((address, begun)) => {
            let text = serde_json::to_vec(&begun).map(hex::encode).unwrap_or_default();
            lead(&gateway, &address, Some((&text, AWAY_MAX)))
        }
        Err(error) => lead(&gateway, &with_error(to, error.into()), None),
    }
}

/// Handles the provider's callback: signs the person in, and redirects to the requested view.
pub(crate) async fn back(
    State(gateway): State<Arc<Gateway>>,
    extensions: Extensions,
    headers: HeaderMap,
    Query(back): Query<CallbackQuery>,
) -> Response {
    let begun = cookie_named(&headers, COOKIE_NAME).and_then(|text| hex::decode(text).ok());
    let begun = begun.and_then(|bytes| serde_json::from_slice::<PendingSignIn>(&bytes).ok());
    let to = begun.as_ref().map_or("/", |it| view(&it.to)).to_owned();
    let address = gateway.address(&extensions, &headers);
    let signed_in = match begun {
        Some(begun) => sign_in(&gateway, &begun, &back).await,
        None => Err(SignInError::Expired),
    };
    let mut response = match &signed_in {
        Ok(_) => lead(&gateway, &to, Some(("", Millis::ZERO))),
        Err(error) => lead(&gateway, &with_error(&to, *error), Some(("", Millis::ZERO))),
    };
    let entered = signed_in.and_then(|(login, id_token)| {
        session::keep_id_token(&gateway, &mut response, &id_token);
        session::enter(&gateway, &headers, &login, address, &mut response).map_err(|_| SignInError::Unknown)
    });
    if let Err(error) = entered {
        gateway.audit.action("sign_in_refused", &Actor::person("", "", address));
        let place = HeaderValue::try_from(with_error(&to, error)).unwrap_or(HeaderValue::from_static("/"));
        response.headers_mut().insert(LOCATION, place);
    }
    response
}

/// The login of the person who came back, and the ID token.
async fn sign_in(
    gateway: &Gateway,
    begun: &PendingSignIn,
    back: &CallbackQuery,
) -> Result<(String, String), SignInError> {
    let now = gateway.platform.clock.now();
    if back.state != begun.state || begun.expires_at_ms <= now.0 {
        return Err(SignInError::Expired);
    }
    if !back.error.is_empty() || back.code.is_empty() {
        let error: String = back.error.chars().take(100).collect();
        tracing::info!(error, "an identity provider signed nobody in");
        return Err(SignInError::Refused);
    }
    let provider = gateway.provider(&begun.provider).ok_or(SignInError::Expired)?;
    if !back.iss.is_empty() && back.iss != provider.config.issuer {
        tracing::warn!("a person came back from another identity provider than was asked");
        return Err(SignInError::Refused);
    }
    let (claims, id_token) = provider.finish(begun, &back.code, now).await?;
    Ok((known(gateway, provider, &claims).await?, id_token))
}

/// Finds the person of the claims, or has the directory admit the person as they describe.
async fn known(gateway: &Gateway, provider: &Provider, claims: &Claims) -> Result<String, SignInError> {
    let config = &provider.config;
    if email_unverified(config, claims) {
        tracing::info!(provider = config.id, "sign-in refused: the subject is an unverified e-mail address");
        return Err(SignInError::EmailUnverified);
    }
    let subject = subject(config, claims).ok_or(SignInError::Refused)?;
    let found = || {
        let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
        keys.directory().people_by_subject(&subject, now).next().cloned()
    };
    let known = found();
    // The operator's document takes precedence over claims.
    if let Some(known) = known.as_ref().filter(|it| config.role_claim.is_empty() || !it.kept) {
        return Ok(known.login.clone());
    }
    let Some(described) = person(config, claims) else {
        if groups_left_out(config, claims) {
            tracing::warn!(
                provider = config.id,
                "sign-in refused: the person has more groups than fit in a token; use app roles"
            );
            return Err(SignInError::TooManyGroups);
        }
        tracing::info!(
            provider = config.id,
            "sign-in refused: the subject is not configured, and the claims give no role"
        );
        return Err(SignInError::Unknown);
    };
    if let Some(known) = known.filter(|it| same(it, &described)) {
        return Ok(known.login);
    }
    let word = {
        let (keys, now) = (gateway.keys.read(), gateway.platform.clock.now());
        keys.vouch(gateway.platform.mint.name(), now)
    };
    let word = word.and_then(|word| HeaderValue::try_from(word).ok()).ok_or(SignInError::Unknown)?;
    let login = gateway.upstreams.admit(&described, &word).await.map_err(|status| {
        tracing::warn!(code = ?status.code(), reason = status.message(), "the directory did not admit a person");
        SignInError::Unknown
    })?;
    // The change is in the log: wait for this gateway's copy to catch up.
    let heard = async {
        while !found().is_some_and(|it| same(&it, &described)) {
            tokio::time::sleep(HEARD_EVERY).await;
        }
    };
    let _ = deadline::timeout(HEARD_WITHIN, heard).await;
    Ok(login)
}

/// Whether the directory knows a person as its provider describes it.
fn same(known: &trunkline_model::facts::Person, described: &AdmitPersonRequest) -> bool {
    let companies = known.companies.iter().map(|it| it.as_str());
    trunkline_proto::convert::role_number(known.role) == described.role
        && known.name == described.name
        && companies.eq(described.companies.iter().map(String::as_str))
        && known.agent_id.as_ref().map_or("", |it| it.as_str()) == described.agent_id
}

/// Accepts only a view of the portal, never an external address.
fn view(to: &str) -> &str {
    let own = to.starts_with('/') && !to.starts_with("//") && !to.contains(['\\', '\r', '\n', '\t']);
    if own { to } else { "/" }
}

fn with_error(to: &str, error: SignInError) -> String {
    let sign = if to.contains('?') { '&' } else { '?' };
    format!("{to}{sign}signin={}", error.reason())
}

/// Redirects the browser, optionally setting a cookie with its lifetime.
fn lead(gateway: &Gateway, to: &str, cookie: Option<(&str, Millis)>) -> Response {
    let mut response = StatusCode::FOUND.into_response();
    let headers = response.headers_mut();
    headers.insert(LOCATION, HeaderValue::try_from(to).unwrap_or(HeaderValue::from_static("/")));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    // The URL contains the provider's authorization code.
    headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    let secure = if gateway.public_address.starts_with("https:") { "; Secure" } else { "" };
    let cookie = cookie.and_then(|(text, lasts)| {
        let seconds = lasts.0 / 1_000;
        // The provider redirects back from another site, so the browser would not send a strict cookie.
        let cookie =
            format!("{COOKIE_NAME}={text}; Max-Age={seconds}; HttpOnly; SameSite=Lax; Path=/session{secure}");
        HeaderValue::try_from(cookie).ok()
    });
    if let Some(cookie) = cookie {
        headers.append(SET_COOKIE, cookie);
    }
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_led_to_views_of_this_portal_alone() {
        for (to, led) in [
            ("/floor?queue=que_a", "/floor?queue=que_a"),
            ("", "/"),
            ("//evil.example/", "/"),
            ("https://evil.example/", "/"),
            ("/\\evil.example", "/"),
            ("/a\r\nSet-Cookie: b", "/"),
        ] {
            assert_eq!(view(to), led);
        }
        assert_eq!(with_error("/floor?a=b", SignInError::Away), "/floor?a=b&signin=PROVIDER_AWAY");
    }
}
