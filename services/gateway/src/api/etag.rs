//! Entity tags, which tell a client that its cached response is still current.

use axum::response::{IntoResponse, Response};
use http::header::{ETAG, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue, StatusCode};
use sha2::{Digest, Sha256};

/// The answer with its tag, or 304 without a body for a client that has it.
pub(crate) fn answer(headers: &HeaderMap, content: &[u8], response: impl FnOnce() -> Response) -> Response {
    let tag = hex::encode(&Sha256::digest(content)[..12]);
    let mut response =
        if known(headers, &tag) { StatusCode::NOT_MODIFIED.into_response() } else { response() };
    // Weak, because the same answer may also be sent compressed.
    if let Ok(tag) = HeaderValue::try_from(format!("W/\"{tag}\"")) {
        response.headers_mut().insert(ETAG, tag);
    }
    response
}

/// Whether a client names this tag, perhaps among others.
fn known(headers: &HeaderMap, tag: &str) -> bool {
    let tags = headers.get_all(IF_NONE_MATCH).iter().filter_map(|it| it.to_str().ok());
    tags.flat_map(|it| it.split(',')).any(|it| {
        let it = it.trim();
        it == "*" || it.trim_start_matches("W/").trim_matches('"') == tag
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_that_has_the_answer_gets_no_body() {
        let status = |known: &'static str| {
            let headers = HeaderMap::from_iter([(IF_NONE_MATCH, HeaderValue::from_static(known))]);
            answer(&headers, b"{}", || "{}".into_response()).status()
        };
        let tag = "44136fa355b3678a1146ad16";
        assert_eq!(
            answer(&HeaderMap::new(), b"{}", || "{}".into_response()).headers()[ETAG],
            format!("W/\"{tag}\"")
        );
        assert_eq!(status("W/\"44136fa355b3678a1146ad16\""), StatusCode::NOT_MODIFIED);
        assert_eq!(status("\"other\", \"44136fa355b3678a1146ad16\""), StatusCode::NOT_MODIFIED);
        assert_eq!(status("*"), StatusCode::NOT_MODIFIED);
        assert_eq!(status("\"other\""), StatusCode::OK);
    }
}
