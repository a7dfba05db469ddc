//! Streams answers over HTTP as server-sent events (WHATWG HTML, section 9.2), one JSON message each.
//!
//! A message with an index or a position has it as its event id. A client that reconnects sends the id back in
//! `Last-Event-ID`, as browsers do by themselves, and receives what it missed.

use std::sync::Arc;

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use futures::stream::unfold;
use http::header::{CACHE_CONTROL, CONTENT_TYPE};
use http::{HeaderMap, HeaderValue};
use prost_reflect::{DynamicMessage, Kind, ReflectMessage, Value};

use crate::Gateway;
use crate::api::stream_guard::StreamItem;
use crate::api::{stream_guard, transcode};
use crate::auth::principal::Principal;
use crate::problem::Problem;
use crate::surface::Route;
use crate::upstream::Messages;

const LAST_EVENT_ID: &str = "last-event-id";
/// The request field that the event id fills, and the response field that it comes from.
const PLACES: [(&str, &str); 2] = [("after_index", "raft_index"), ("after_position", "position")];

/// Resumes a request after the last event that its client has seen, unless the request names a start itself.
///
/// # Errors
/// When that is no index.
pub(crate) fn resume(message: &mut DynamicMessage, headers: &HeaderMap) -> Result<(), Problem> {
    let Some(last) = headers.get(LAST_EVENT_ID) else { return Ok(()) };
    let descriptor = message.descriptor();
    let field = PLACES.iter().find_map(|(after, _)| descriptor.get_field_by_name(after));
    let Some(field) = field.filter(|field| !message.has_field(field)) else { return Ok(()) };
    let text = last.to_str().ok().map(str::trim);
    let place = match field.kind() {
        // A string position is opaque here; the service that issued it interprets it.
        Kind::String => text.map(|text| Value::String(text.to_owned())),
        _ => text.and_then(|text| text.parse().ok()).map(Value::U64),
    };
    let place = place.ok_or_else(|| {
        Problem::invalid("INVALID_ARGUMENT", "Last-Event-ID is no index that was sent from here")
    })?;
    message.set_field(&field, place);
    Ok(())
}

/// A response that streams for as long as the service sends and the client listens. It ends when the gateway stops, or when the
/// service ends it: the last event then is `problem`.
pub(crate) fn response(
    gateway: &Arc<Gateway>,
    route: &Route,
    visitor: Principal,
    messages: Messages,
) -> Response {
    let (service, visitor) = (route.service.name(), Arc::new(visitor));
    let gateway = Arc::clone(gateway);
    let events = unfold(Some(messages), move |messages| {
        let (gateway, visitor) = (Arc::clone(&gateway), Arc::clone(&visitor));
        async move {
            let mut messages = messages?;
            let (text, rest) = match stream_guard::next(&gateway, &visitor, &mut messages).await {
                StreamItem::Message(message) => (event(&message), Some(messages)),
                StreamItem::End => return None,
                StreamItem::SignedOut => (problem(&Problem::signed_out()), None),
                StreamItem::Failed(status) => (problem(&Problem::of(service, &status)), None),
            };
            Some((Ok::<_, !>(Bytes::from(text)), rest))
        }
    });
    event_stream(Body::from_stream(events))
}

pub(crate) fn event_stream(body: Body) -> Response {
    let mut response = Response::new(body);
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/event-stream"));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    // Else a proxy in front collects events before it passes them on.
    headers.insert("x-accel-buffering", HeaderValue::from_static("no"));
    response
}

fn problem(problem: &Problem) -> String {
    format!("event: problem\ndata: {}\n\n", problem.json())
}

fn event(message: &DynamicMessage) -> String {
    let place = PLACES.iter().find_map(|(_, place)| message.get_field_by_name(place));
    let place = place.and_then(|value| match &*value {
        Value::U64(index) => (*index > 0).then(|| index.to_string()),
        Value::String(position) => (!position.is_empty()).then(|| position.clone()),
        _ => None,
    });
    let id = place.map(|place| format!("id: {place}\n")).unwrap_or_default();
    match transcode::json(message) {
        Ok(json) => format!("{id}data: {json}\n\n"),
        Err(error) => {
            tracing::error!(%error, "could not put a message into JSON");
            String::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use prost_reflect::DescriptorPool;

    use super::*;

    fn message(name: &str) -> DynamicMessage {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        DynamicMessage::new(pool.get_message_by_name(&format!("trunkline.{name}")).unwrap())
    }

    /// An index of agent-state or a position of routing goes back into its matching request field.
    #[test]
    fn what_an_event_was_called_is_where_its_client_goes_on() {
        for (service, what, place, after, sent) in [
            ("agent_state", "Agents", "raft_index", "after_index", Value::U64(7)),
            ("routing", "Queues", "position", "after_position", Value::String("41-7".to_owned())),
        ] {
            let mut told = message(&format!("{service}.v1.Watch{what}Response"));
            assert!(event(&told).starts_with("data: "), "{what}: more of the same instant follow");
            told.set_field_by_name(place, sent.clone());
            let text = event(&told);
            let id = text.strip_prefix("id: ").and_then(|text| text.split_once('\n')).unwrap().0;
            let mut headers = HeaderMap::new();
            headers.insert(LAST_EVENT_ID, HeaderValue::from_str(id).unwrap());
            let mut again = message(&format!("{service}.v1.Watch{what}Request"));
            resume(&mut again, &headers).unwrap();
            assert_eq!(*again.get_field_by_name(after).unwrap(), sent);
        }
    }
}
