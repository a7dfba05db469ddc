//! Authenticates to the brokers with `OAUTHBEARER`. The token is in a file that is refreshed externally, such as a Kubernetes
//! pod's token.

use std::error::Error;
use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use rdkafka::client::OAuthToken;
use serde::Deserialize;

/// The setting that names the file. Not one of librdkafka's.
pub const FILE: &str = "sasl.oauthbearer.token.file";

/// After this time a token without an expiry is read again.
const READ_AGAIN: Duration = Duration::from_secs(300);

/// A file with a token.
#[derive(Debug, Clone)]
pub struct TokenFile(PathBuf);

/// The claims of a JSON Web Token that are used here.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Claims {
    sub: String,
    /// In seconds since 1970.
    exp: Option<f64>,
}

impl TokenFile {
    pub fn new(path: &str) -> Self {
        Self(path.into())
    }

    /// The token that the file holds now.
    pub fn read(file: Option<&Self>) -> Result<OAuthToken, Box<dyn Error>> {
        let path = &file.ok_or("no file with a token is named")?.0;
        let text = std::fs::read_to_string(path)
            .map_err(|error| format!("could not read the token in {}: {error}", path.display()))?;
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis();
        parse(text.trim(), i64::try_from(now_ms)?)
            .ok_or_else(|| format!("the token in {} has expired", path.display()).into())
    }
}

/// `None` for a token that has expired.
fn parse(token: &str, now_ms: i64) -> Option<OAuthToken> {
    let claims = token.split('.').nth(1).and_then(|part| URL_SAFE_NO_PAD.decode(part).ok());
    // A token may be of any form: only the brokers must understand it.
    let claims: Claims = claims.and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default();
    let lifetime_ms = match claims.exp {
        Some(seconds) => (seconds * 1000.0) as i64,
        None => now_ms + READ_AGAIN.as_millis() as i64,
    };
    let principal_name = if claims.sub.is_empty() { "trunkline".to_owned() } else { claims.sub };
    (lifetime_ms > now_ms).then(|| OAuthToken { token: token.to_owned(), principal_name, lifetime_ms })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_tells_its_end_and_its_owner_or_is_read_again_soon() {
        let claims = |json: &str| format!("e30.{}.", URL_SAFE_NO_PAD.encode(json));
        let read = |token: &str| parse(token, 5_000).map(|it| (it.principal_name, it.lifetime_ms));
        assert_eq!(read(&claims(r#"{"sub":"media","exp":6}"#)), Some(("media".to_owned(), 6_000)));
        assert_eq!(read(&claims(r#"{"sub":"media","exp":5}"#)), None, "expired");
        assert_eq!(read("opaque"), Some(("trunkline".to_owned(), 305_000)));
    }
}
