//! Middleware for responses: the cluster's time, compression, and CORS for pages of other origins that use an API key.

use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::response::Response;
use http::header::{AUTHORIZATION, CONTENT_TYPE, ETAG, IF_NONE_MATCH, RETRY_AFTER};
use http::{Extensions, HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Version};
use tower_http::compression::CompressionLayer;
use tower_http::compression::predicate::{Predicate, SizeAbove};
use tower_http::cors::CorsLayer;
use trunkline_runtime::clock::Clock;

use crate::api::recording_masking::MASKING;

/// Smaller responses, in bytes, fit one packet uncompressed.
const PACKED_FROM: u64 = 1_024;
/// How long a browser caches a CORS preflight.
const ALLOWED_FOR: Duration = Duration::from_secs(3_600);

/// Additional request headers that CORS allows: the last event id, and those of gRPC-Web.
const ASKED: [&str; 4] = ["last-event-id", "x-grpc-web", "x-user-agent", "grpc-timeout"];
/// Additional response headers that CORS exposes: the result of gRPC-Web when there is no body.
const TOLD: [&str; 3] = ["grpc-status", "grpc-message", "grpc-status-details-bin"];

/// Adds the Unix time in ms, by which the portal corrects the browser's clock. `Date` has whole seconds, and proxies replace it.
pub(crate) async fn with_time(State(clock): State<Clock>, mut response: Response) -> Response {
    response.headers_mut().insert("x-trunkline-time", HeaderValue::from(clock.now().0));
    response
}

/// Compresses large JSON for clients that accept gzip, and allows CORS from these origins. Files are not compressed, so that a
/// client can check their length; nor are events, so that they arrive one by one.
pub(crate) fn around(router: Router, origins: Vec<HeaderValue>) -> Router {
    let router = router.layer(CompressionLayer::new().compress_when(SizeAbove::new(PACKED_FROM).and(json)));
    if origins.is_empty() {
        return router;
    }
    // Without credentials: cookies stay with the portal's own pages.
    let cors = CorsLayer::new()
        .allow_origin(origins)
        .allow_methods([Method::GET, Method::POST, Method::PUT, Method::DELETE])
        .allow_headers(
            [AUTHORIZATION, CONTENT_TYPE, IF_NONE_MATCH]
                .into_iter()
                .chain(ASKED.map(HeaderName::from_static))
                .collect::<Vec<_>>(),
        )
        .expose_headers(
            [ETAG, RETRY_AFTER, MASKING]
                .into_iter()
                .chain(TOLD.map(HeaderName::from_static))
                .collect::<Vec<_>>(),
        )
        .max_age(ALLOWED_FOR);
    router.layer(cors)
}

fn json(_: StatusCode, _: Version, headers: &HeaderMap, _: &Extensions) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/json"))
}

/// An origin as browsers name it.
pub(crate) fn origin(text: &str) -> Result<HeaderValue, String> {
    let wrong = || format!("`{text}` is not an origin such as https://reports.example");
    let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://")).ok_or_else(wrong)?;
    if host.is_empty() || host.contains(['/', ' ', '*', '@']) {
        return Err(wrong());
    }
    HeaderValue::try_from(text).map_err(|_| wrong())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_origin_has_a_scheme_and_a_host_and_nothing_behind() {
        for (text, is_one) in [
            ("https://reports.example", true),
            ("http://localhost:3000", true),
            ("https://reports.example/", false),
            ("reports.example", false),
            ("https://*.example", false),
            ("*", false),
            ("https://", false),
        ] {
            assert_eq!(origin(text).is_ok(), is_one, "{text}");
        }
    }
}
