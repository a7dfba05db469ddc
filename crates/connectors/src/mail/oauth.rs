//! Access tokens for XOAUTH2 (RFC 6749 §4.4 and §6).

use std::time::Duration;

use http::Request;
use serde_json::Value;

use crate::dialer::{REQUEST_TIMEOUT, RESPONSE_BYTES_MAX};
use crate::{Dialer, ProviderError};

pub struct TokenRequest<'a> {
    pub token_url: &'a str,
    pub client_id: &'a str,
    pub client_secret: &'a str,
    /// The scope; may be empty.
    pub scope: &'a str,
    /// The mailbox's refresh token. Without one, the application's own credentials are the grant.
    pub refresh_token: Option<&'a str>,
}

pub struct AccessToken {
    pub token: String,
    pub lifetime: Duration,
    /// The refresh token that replaces the one of the request.
    pub refresh_token: Option<String>,
}

impl TokenRequest<'_> {
    pub async fn send(&self, dialer: &Dialer) -> Result<AccessToken, ProviderError> {
        let fields = [
            ("grant_type", if self.refresh_token.is_some() { "refresh_token" } else { "client_credentials" }),
            ("refresh_token", self.refresh_token.unwrap_or_default()),
            ("client_id", self.client_id),
            ("client_secret", self.client_secret),
            ("scope", self.scope),
        ];
        let stated = fields.into_iter().filter(|(_, value)| !value.is_empty());
        let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(stated).finish();
        let request =
            Request::post(self.token_url).header("content-type", "application/x-www-form-urlencoded");
        let response = dialer.request(request, form, REQUEST_TIMEOUT, RESPONSE_BYTES_MAX).await;
        // Asking for a token twice does no harm, so a lost answer is no doubt about the mail.
        let response =
            response.map_err(|error| ProviderError::unavailable(format!("no OAuth token: {error}")))?;
        let body: Value = serde_json::from_slice(response.body()).unwrap_or_default();
        let Some(token) = body["access_token"].as_str().filter(|_| response.status().is_success()) else {
            let code: String = body["error"]
                .as_str()
                .unwrap_or_default()
                .chars()
                .take(40)
                .filter(char::is_ascii_graphic)
                .collect();
            let description = format!("the OAuth server answered {} {code}", response.status().as_u16());
            return Err(match response.status().is_client_error() {
                true => ProviderError::misconfigured(description),
                false => ProviderError::unavailable(description),
            });
        };
        let seconds = body["expires_in"].as_u64().or_else(|| body["expires_in"].as_str()?.parse().ok());
        Ok(AccessToken {
            token: token.to_owned(),
            lifetime: Duration::from_secs(seconds.unwrap_or(3_600).min(86_400)),
            refresh_token: body["refresh_token"].as_str().map(str::to_owned),
        })
    }
}
