//! The route of agents' calendar feeds. Calendar programs send no key, so the token in the path is the credential.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use http::header::{CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use tonic::Code;

use crate::Gateway;
use crate::problem::Problem;

/// The hex digits of a token.
const TOKEN_LEN: usize = 32;

pub(crate) async fn get(
    State(gateway): State<Arc<Gateway>>,
    Path(token): Path<String>,
) -> Result<Response, Problem> {
    if token.len() != TOKEN_LEN {
        return Err(Problem::nothing());
    }
    let headers = [
        (CONTENT_TYPE, "text/calendar; charset=utf-8"),
        (CACHE_CONTROL, "no-store"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    match gateway.upstreams.shift_feed(&token).await {
        Ok(feed) => Ok((headers, feed).into_response()),
        Err(status) if status.code() == Code::NotFound => Err(Problem::nothing()),
        Err(status) => Err(Problem::of("workforce", &status)),
    }
}
