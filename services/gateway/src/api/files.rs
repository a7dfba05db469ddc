//! Streams a file over HTTP: the parts that a service sends are the body, as they come.
//!
//! An RPC says so with `response_body`, which names the field that has the next bytes. Its first message may also have the
//! fields `content_type` or `media_type`, `file_name` and `byte_count`.

use std::io;
use std::sync::Arc;

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use futures::stream::unfold;
use http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_LENGTH, CONTENT_SECURITY_POLICY, CONTENT_TYPE,
    X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderName, HeaderValue, StatusCode};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use prost_reflect::{DynamicMessage, FieldDescriptor, Value};
use tonic::Status;
use trunkline_runtime::deadline;

use crate::Gateway;
use crate::problem::Problem;
use crate::surface::Route;
use crate::upstream::Messages;

/// The answer with a file. A file that breaks off is shorter than its `Content-Length`, so that no client takes it for whole.
pub(crate) async fn response(
    gateway: &Arc<Gateway>,
    route: &Route,
    content: &FieldDescriptor,
    mut messages: Messages,
) -> Result<Response, Problem> {
    let service = route.service.name();
    let first = deadline::timeout(gateway.upstreams.time_max(route.long_running), messages.message()).await;
    let first = first.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer in time")));
    let first = first.map_err(|status| Problem::of(service, &status))?.ok_or_else(|| {
        Problem::new(StatusCode::BAD_GATEWAY, "INTERNAL", format!("{service} sent no file"))
    })?;
    let headers = headers(&first);

    let (content, shutdown) = (content.clone(), gateway.shutdown.clone());
    let parts = unfold((Some(first), messages), move |(ahead, mut messages)| {
        let (content, shutdown) = (content.clone(), shutdown.clone());
        async move {
            if let Some(first) = ahead {
                return Some((Ok(bytes(&first, &content)), (None, messages)));
            }
            let next = tokio::select! {
                biased;
                () = shutdown.begun() => Err(Status::unavailable("the gateway is shutting down")),
                next = messages.message() => next,
            };
            match next {
                Ok(next) => next.map(|message| (Ok(bytes(&message, &content)), (None, messages))),
                Err(status) => {
                    tracing::warn!(service, code = ?status.code(), "file broke off");
                    Some((Err(io::Error::other("the file broke off")), (None, messages)))
                }
            }
        }
    });
    let mut response = Response::new(Body::from_stream(parts));
    response.headers_mut().extend(headers);
    Ok(response)
}

fn bytes(message: &DynamicMessage, content: &FieldDescriptor) -> Bytes {
    message.get_field(content).as_bytes().cloned().unwrap_or_default()
}

/// The headers from the first message.
fn headers(first: &DynamicMessage) -> Vec<(HeaderName, HeaderValue)> {
    let field = |name: &str| first.get_field_by_name(name).map(std::borrow::Cow::into_owned);
    let text = |name: &str| match field(name) {
        Some(Value::String(text)) => text,
        _ => String::new(),
    };
    // A message has one of the two fields.
    let mut headers = attachment_headers(&text("file_name"), &(text("content_type") + &text("media_type")));
    if let Some(Value::U64(length)) = field("byte_count") {
        headers.push((CONTENT_LENGTH, HeaderValue::from(length)));
    }
    headers
}

/// A file is always an attachment, never shown inline: it may hold anything.
pub(crate) fn attachment_headers(file_name: &str, media_type: &str) -> Vec<(HeaderName, HeaderValue)> {
    // No character that could end the name, or the header.
    let plain = |it: char| it.is_ascii_alphanumeric() || matches!(it, '.' | '-' | '_');
    let name: String = file_name.chars().map(|it| if plain(it) { it } else { '_' }).collect();
    let mut disposition = format!("attachment; filename=\"{name}\"");
    if !file_name.is_ascii() {
        // RFC 8187.
        disposition += &format!("; filename*=UTF-8''{}", utf8_percent_encode(file_name, NON_ALPHANUMERIC));
    }
    let kind = HeaderValue::from_str(media_type).ok().filter(|kind| !kind.is_empty());
    vec![
        (CACHE_CONTROL, HeaderValue::from_static("no-store")),
        (
            CONTENT_DISPOSITION,
            HeaderValue::try_from(disposition).unwrap_or(HeaderValue::from_static("attachment")),
        ),
        (CONTENT_SECURITY_POLICY, HeaderValue::from_static("default-src 'none'; sandbox")),
        (CONTENT_TYPE, kind.unwrap_or(HeaderValue::from_static("application/octet-stream"))),
        (X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff")),
    ]
}

#[cfg(test)]
mod tests {
    use prost_reflect::DescriptorPool;

    use super::*;

    #[test]
    fn what_a_service_says_of_a_file_cannot_become_another_header() {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let message = pool.get_message_by_name("trunkline.reporting.v1.GetExportFileResponse").unwrap();
        let said = |name: &str, kind: &str| {
            let mut first = DynamicMessage::new(message.clone());
            first.set_field_by_name("file_name", Value::String(name.to_owned()));
            first.set_field_by_name("content_type", Value::String(kind.to_owned()));
            let headers = headers(&first);
            let header = |name: &HeaderName| {
                let found = headers.iter().find(|(it, _)| it == name).unwrap();
                found.1.to_str().unwrap().to_owned()
            };
            (header(&CONTENT_DISPOSITION), header(&CONTENT_TYPE))
        };
        let expected = |name: &str, kind: &str| (format!("attachment; filename=\"{name}\""), kind.to_owned());
        assert_eq!(said("a-2026-12.csv", "text/csv"), expected("a-2026-12.csv", "text/csv"));
        assert_eq!(said("я.pdf", "").0, "attachment; filename=\"_.pdf\"; filename*=UTF-8''%D1%8F%2Epdf");
        assert_eq!(
            said("a\"; x=\"/../b\r\nSet-Cookie: c", "text/html\r\nX: y"),
            expected("a___x___.._b__Set-Cookie__c", "application/octet-stream")
        );
    }
}
