//! What the clients of the speech-to-text server and of the language model share.

use http::header::AUTHORIZATION;
use http::{HeaderValue, Request, Uri, request};
use trunkline_https::HttpClient;
use trunkline_runtime::config::Secret;

/// Checks the settings that name a server with one of OpenAI's routes. The error begins with the wrong setting.
pub(crate) fn check(url: &str, route: &str, model: &str, api_key: &Secret) -> Result<(), String> {
    let whole = |it: Uri| matches!(it.scheme_str(), Some("http" | "https")) && it.path() != "/";
    if !url.is_empty() && !url.parse().is_ok_and(whole) {
        return Err(format!("url: expected a whole address, as http://HOST:PORT{route}"));
    }
    if model.is_empty() || model.contains(char::is_control) {
        return Err("model: expected the name of a model".to_owned());
    }
    HeaderValue::from_str(api_key.reveal().trim())
        .map(drop)
        .map_err(|_| "api_key: expected one line".to_owned())
}

/// A client that sends nothing during a rehearsal of a restore. `None` after an error, which is logged.
pub(crate) fn client() -> Option<HttpClient> {
    HttpClient::restricted(|_| trunkline_runtime::rehearsal::check())
        .inspect_err(|error| tracing::error!(%error, "could not set up TLS"))
        .ok()
}

pub(crate) fn post(url: &str, api_key: &Secret) -> request::Builder {
    match api_key.reveal().trim() {
        "" => Request::post(url),
        key => Request::post(url).header(AUTHORIZATION, format!("Bearer {key}")),
    }
}
