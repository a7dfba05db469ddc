//! Reads the JSON body of a request, and marks that of a response.

use std::time::Duration;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use http::header::{CACHE_CONTROL, CONTENT_LENGTH, CONTENT_TYPE};
use http::{HeaderMap, HeaderValue, StatusCode};

use crate::problem::Problem;
use crate::{BODY_BYTES_MAX, Gateway};
use trunkline_runtime::deadline;

/// The body, whole, which must be JSON.
pub(crate) async fn receive(gateway: &Gateway, headers: &HeaderMap, body: Body) -> Result<Bytes, Problem> {
    receive_up_to(BODY_BYTES_MAX, gateway, headers, body).await
}

pub(crate) async fn receive_up_to(
    bytes_max: usize,
    gateway: &Gateway,
    headers: &HeaderMap,
    body: Body,
) -> Result<Bytes, Problem> {
    receive_within(bytes_max, gateway.receive_time_max, headers, body).await
}

pub(crate) async fn receive_within(
    bytes_max: usize,
    time_max: Duration,
    headers: &HeaderMap,
    body: Body,
) -> Result<Bytes, Problem> {
    let bytes = receive_bytes(bytes_max, time_max, headers, body).await?;
    let kind = headers.get(CONTENT_TYPE).map(|kind| kind.to_str().unwrap_or_default());
    let json = kind.is_some_and(|kind| {
        kind.split(';').next().is_some_and(|kind| kind.trim().eq_ignore_ascii_case("application/json"))
    });
    if !bytes.is_empty() && !json {
        let detail = "the body must be application/json";
        return Err(Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "NOT_JSON", detail));
    }
    Ok(bytes)
}

/// The body, whole, of whatever type.
pub(crate) async fn receive_bytes(
    bytes_max: usize,
    time_max: Duration,
    headers: &HeaderMap,
    body: Body,
) -> Result<Bytes, Problem> {
    let too_large = || {
        let detail = format!("the body is larger than {bytes_max} bytes");
        Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "BODY_TOO_LARGE", detail)
    };
    let length = headers.get(CONTENT_LENGTH).and_then(|length| length.to_str().ok()?.parse::<u64>().ok());
    if length.is_some_and(|length| length > bytes_max as u64) {
        return Err(too_large());
    }
    match deadline::timeout(time_max, axum::body::to_bytes(body, bytes_max)).await {
        Ok(Ok(bytes)) => Ok(bytes),
        // The two ways this fails are the limit and a client that went away; the second never sees the answer.
        Ok(Err(_)) => Err(too_large()),
        Err(_) => {
            let detail = "the body did not arrive in time";
            Err(Problem::new(StatusCode::REQUEST_TIMEOUT, "BODY_TOO_SLOW", detail))
        }
    }
}

pub(crate) fn fresh_json(content: impl IntoResponse) -> Response {
    let mut response = content.into_response();
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}
