//! The documents that visitors load, and what they show without a visitor token.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::response::Response;
use http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, CACHE_CONTROL, CONTENT_SECURITY_POLICY, ORIGIN, VARY};
use http::request::Parts;
use http::{HeaderMap, HeaderValue};
use serde_json::json;
use trunkline_channels_api::v1::GetCaseStatusRequest;
use trunkline_model::vocabulary::CompanyId;
use trunkline_proto::threads::v1::CaseStatus;

use super::{count, read_inbox, refusal};
use crate::json_body::fresh_json;
use crate::problem::Problem;
use crate::{Gateway, page};

/// Every page view of a client's site asks for the loader and the configuration.
const CACHED_BRIEFLY: &str = "public, max-age=300";
/// Pictures are fetched with the visitor's token, and shown from memory.
const FRAME_POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; \
                            img-src data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'self'";

pub(super) async fn loader(headers: HeaderMap) -> Response {
    let mut response = page::answer("chat.js", &headers, CACHED_BRIEFLY);
    response.headers_mut().insert("cross-origin-resource-policy", HeaderValue::from_static("cross-origin"));
    response
}

/// The chat frame, which only the inbox's origins and the portal's preview may embed.
pub(super) async fn frame(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let origins = read_inbox(&gateway, &inbox_id, |_, chat, _| chat.origins.join(" "))?;
    let policy = HeaderValue::try_from(format!("{FRAME_POLICY} {origins}").trim_end())
        .map_err(|_| Problem::nothing())?;
    let mut response = page::answer("chat.html", &headers, "no-cache");
    response.headers_mut().insert(CONTENT_SECURITY_POLICY, policy);
    Ok(response)
}

/// What the loader and the frame show. Scripts of the inbox's origins may read it.
pub(super) async fn config(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    read_inbox(&gateway, &inbox_id, |inbox, chat, company_name| {
        let limits = inbox.capabilities();
        let title = if chat.title.is_empty() { company_name } else { chat.title.as_str() };
        let config = json!({
            "title": title,
            "greeting": chat.greeting,
            "color": chat.color,
            "language": inbox.language,
            "mailAnswers": chat.offline_inbox_id.is_some(),
            "textLengthMax": limits.text_length_max,
            "fileBytesMax": limits.file_bytes_max,
        });
        let mut response = fresh_json(config.to_string());
        let head = response.headers_mut();
        head.insert(CACHE_CONTROL, HeaderValue::from_static(CACHED_BRIEFLY));
        head.insert(VARY, HeaderValue::from_static("origin"));
        let listed = |origin: &&HeaderValue| chat.origins.iter().any(|it| it.as_bytes() == origin.as_bytes());
        if let Some(origin) = headers.get(ORIGIN).filter(listed) {
            head.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
        }
        response
    })
}

/// The status page. It is the same document for every token.
pub(super) async fn case(headers: HeaderMap) -> Response {
    page::answer("case.html", &headers, "no-cache")
}

/// The status, its time and the text that was written for the page: nothing of the customer or the thread.
pub(super) async fn case_status(
    State(gateway): State<Arc<Gateway>>,
    Path(status_token): Path<String>,
    head: Parts,
) -> Result<Response, Problem> {
    count(&gateway, &head)?;
    let request = GetCaseStatusRequest { status_token };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.get_case_status(it).await });
    let case = asked.await.map_err(refusal)?;
    let (copy, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let company = CompanyId::parse(&case.company_id).ok().and_then(|it| copy.directory().company(&it, now));
    let company = company.ok_or_else(Problem::nothing)?;
    let status = match case.status() {
        CaseStatus::Unspecified | CaseStatus::Open => "open",
        CaseStatus::Waiting => "waiting",
        CaseStatus::Solved => "solved",
        CaseStatus::Closed => "closed",
    };
    let shown = json!({
        "companyName": company.name,
        "caseNumber": case.case_number.to_string(),
        "status": status,
        "changedAtMs": case.changed_at_ms,
        "text": case.public_text,
    });
    Ok(fresh_json(shown.to_string()))
}
