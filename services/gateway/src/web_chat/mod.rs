//! The routes for visitors of a client's site: the web chat, the status page of a case, and surveys. None needs a key or a cookie.
//!
//! The gateway limits visitors, and picks the fields that they see. Channels checks identities and decides everything else.

mod events;
mod limits;
mod pages;
mod surveys;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::CONTENT_LENGTH;
use http::request::Parts;
use http::{HeaderMap, Request, StatusCode};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use tokio::sync::OwnedSemaphorePermit;
use tonic::{Code, Status};
use trunkline_channels_api::v1::{
    DescribeChatRequest, FileUpload, GetVisitorFileRequest, SendVisitorMessageRequest, SignalVisitorRequest,
    Visitor,
};
use trunkline_model::facts::{Inbox, InboxTransport, WebChatInbox};
use trunkline_model::vocabulary::InboxId;
use trunkline_runtime::deadline;

pub(crate) use limits::VisitorLimits;

use crate::api::files::attachment_headers;
use crate::json_body::{fresh_json, receive_up_to, receive_within};
use crate::problem::Problem;
use crate::{Gateway, MESSAGE_WITH_FILES_BYTES_MAX};
use limits::Client;

const TOKEN_HEADER: &str = "x-visitor-token";
const IDENTITY_HEADER: &str = "x-visitor-identity";
/// The largest body without files: 4,000 characters, each escaped, and the other fields.
const TEXT_BYTES_MAX: usize = 64 * 1024;
/// Enough for the largest message at 1 Mbit/s.
const UPLOAD_TIME_MAX: Duration = Duration::from_secs(130);
const PAGE_URL_BYTES_MAX: usize = 500;

pub(crate) fn routes() -> Router<Arc<Gateway>> {
    Router::new()
        .route("/chat.js", get(pages::loader))
        .route("/chat/{inbox_id}", get(pages::frame))
        .route("/chat/{inbox_id}/config", get(pages::config))
        .route("/chat/{inbox_id}/availability", get(availability))
        .route("/chat/{inbox_id}/events", get(events::stream))
        .route("/chat/{inbox_id}/messages", post(send))
        .route("/chat/{inbox_id}/signals", post(signal))
        .route("/chat/{inbox_id}/files/{number}/{file_index}", get(file))
        .route("/case/{token}", get(pages::case))
        .route("/case/{token}/status", get(pages::case_status))
        .route("/rate/{token}", get(surveys::page).post(surveys::rate))
        .route("/rate/{token}/status", get(surveys::status))
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct PostedMessage {
    id: String,
    text: String,
    files: Vec<PostedFile>,
    name: String,
    email: String,
    page_url: String,
    offline: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct PostedFile {
    file_name: String,
    /// Base64.
    content: String,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct PostedSignal {
    typing: bool,
    read_number: u64,
    ended: bool,
}

/// A file on its way to a visitor. It counts against the gateway's memory for files until the last byte is sent.
struct Download {
    content: Vec<u8>,
    _memory: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Download {
    fn as_ref(&self) -> &[u8] {
        &self.content
    }
}

fn read_inbox<T>(
    gateway: &Gateway,
    inbox_id: &str,
    read: impl FnOnce(&Inbox, &WebChatInbox, &str) -> T,
) -> Result<T, Problem> {
    if !gateway.following.is_ready() {
        return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "NOT_READY", "the gateway is starting"));
    }
    let (copy, now) = (gateway.keys.read(), gateway.platform.clock.now());
    let inbox = InboxId::parse(inbox_id).ok().and_then(|it| copy.directory().inbox(&it, now));
    let inbox = inbox.ok_or_else(Problem::nothing)?;
    let company = copy.directory().company(&inbox.company_id, now).ok_or_else(Problem::nothing)?;
    match &inbox.transport {
        InboxTransport::WebChat(chat) => Ok(read(inbox, chat, &company.name)),
        _ => Err(Problem::nothing()),
    }
}

/// Counts a request against its address.
fn count(gateway: &Gateway, head: &Parts) -> Result<Client, Problem> {
    let client = Client::new(gateway.address(&head.extensions, &head.headers), gateway.platform.clock.now());
    gateway.visitor_limits.request(&client)?;
    Ok(client)
}

/// The visitor of a request to a web chat that exists.
fn admit(gateway: &Gateway, inbox_id: String, head: &Parts) -> Result<(Visitor, Client), Problem> {
    read_inbox(gateway, &inbox_id, |_, _, _| ())?;
    let client = count(gateway, head)?;
    let header = |name: &str| head.headers.get(name).and_then(|it| it.to_str().ok()).unwrap_or_default();
    let (token, identity) = (header(TOKEN_HEADER), header(IDENTITY_HEADER));
    if !(22..=128).contains(&token.len()) {
        let detail = "the header X-Visitor-Token must have 22 to 128 random characters";
        return Err(Problem::invalid("BAD_VISITOR_TOKEN", detail));
    }
    Ok((Visitor { inbox_id, visitor_token: token.to_owned(), identity_token: identity.to_owned() }, client))
}

fn refusal(status: Status) -> Problem {
    match status.code() {
        Code::Unauthenticated | Code::PermissionDenied => {
            Problem::new(StatusCode::UNAUTHORIZED, "IDENTITY_REFUSED", status.message())
        }
        _ => Problem::of("channels", &status),
    }
}

fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    serde_json::from_slice(body).map_err(|error| Problem::invalid("INVALID_ARGUMENT", error.to_string()))
}

/// Says whether to show the composer or the offline form.
async fn availability(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    head: Parts,
) -> Result<Response, Problem> {
    let (Visitor { inbox_id, .. }, _) = admit(&gateway, inbox_id, &head)?;
    let request = DescribeChatRequest { inbox_id };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.describe_chat(it).await });
    let chat = asked.await.map_err(refusal)?;
    Ok(fresh_json(
        json!({ "online": chat.open && chat.staffed, "offlineForm": chat.offline_form }).to_string(),
    ))
}

/// Passes a message on. The limits apply before its body is read.
async fn send(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    request: Request<Body>,
) -> Result<Response, Problem> {
    let (head, body) = request.into_parts();
    let (visitor, client) = admit(&gateway, inbox_id, &head)?;
    let byte_count = declared_length(&head.headers).clamp(TEXT_BYTES_MAX, MESSAGE_WITH_FILES_BYTES_MAX);
    gateway.visitor_limits.message(&client, &visitor, byte_count)?;
    let (_memory, time_max) = match byte_count {
        TEXT_BYTES_MAX => (None, gateway.receive_time_max),
        _ => (Some(gateway.visitor_limits.memory(byte_count)?), UPLOAD_TIME_MAX),
    };
    let posted: PostedMessage = parse(&receive_within(byte_count, time_max, &head.headers, body).await?)?;
    let decode = |PostedFile { file_name, content }: PostedFile| match STANDARD.decode(content) {
        Ok(content) => Ok(FileUpload { file_name, content: content.into() }),
        Err(_) => Err(Problem::invalid("INVALID_ARGUMENT", "the content of a file is not base64")),
    };
    let request = SendVisitorMessageRequest {
        visitor: Some(visitor),
        client_message_id: posted.id,
        text: posted.text,
        files: posted.files.into_iter().map(decode).collect::<Result<_, _>>()?,
        name: posted.name,
        email: posted.email,
        // A long address of the page is no reason to refuse the message.
        page_url: Some(posted.page_url).filter(|it| it.len() <= PAGE_URL_BYTES_MAX).unwrap_or_default(),
        offline: posted.offline,
    };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.send_visitor_message(it).await });
    let number = asked.await.map_err(refusal)?.number;
    Ok(fresh_json(json!({ "number": number }).to_string()))
}

fn declared_length(headers: &HeaderMap) -> usize {
    headers.get(CONTENT_LENGTH).and_then(|it| it.to_str().ok()?.parse().ok()).unwrap_or(0)
}

async fn signal(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    request: Request<Body>,
) -> Result<StatusCode, Problem> {
    let (head, body) = request.into_parts();
    let (visitor, _) = admit(&gateway, inbox_id, &head)?;
    let PostedSignal { typing, read_number, ended } =
        parse(&receive_up_to(TEXT_BYTES_MAX, &gateway, &head.headers, body).await?)?;
    let request = SignalVisitorRequest { visitor: Some(visitor), typing, read_number, ended };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.signal_visitor(it).await });
    asked.await.map_err(refusal)?;
    Ok(StatusCode::NO_CONTENT)
}

/// Downloads a file. It is read whole first: a visitor that stops reading would otherwise use up the flow-control window
/// of the connection to channels, which the agents share.
async fn file(
    State(gateway): State<Arc<Gateway>>,
    Path((inbox_id, number, file_index)): Path<(String, u64, u32)>,
    head: Parts,
) -> Result<Response, Problem> {
    let (visitor, client) = admit(&gateway, inbox_id, &head)?;
    let request = GetVisitorFileRequest { visitor: Some(visitor), number, file_index };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.get_visitor_file(it).await });
    let mut parts = asked.await.map_err(refusal)?;
    let read = async {
        let first = parts.message().await.map_err(refusal)?.ok_or_else(Problem::nothing)?;
        let byte_count = usize::try_from(first.byte_count).unwrap_or(usize::MAX);
        gateway.visitor_limits.download(&client, byte_count)?;
        let mut download =
            Download { _memory: gateway.visitor_limits.memory(byte_count)?, content: first.content.to_vec() };
        while let Some(part) = parts.message().await.map_err(refusal)? {
            download.content.extend_from_slice(&part.content);
        }
        let mut response = Bytes::from_owner(download).into_response();
        response.headers_mut().extend(attachment_headers(&first.file_name, &first.media_type));
        Ok::<_, Problem>(response)
    };
    let read = deadline::timeout(gateway.upstreams.time_max(true), read).await;
    read.unwrap_or_else(|_| Err(refusal(Status::deadline_exceeded("no answer in time"))))
}
