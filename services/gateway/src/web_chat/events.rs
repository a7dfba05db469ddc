//! A visitor's thread as server-sent events. Each event has the whole state and the new messages, so a stream resumes at any
//! gateway from the thread's id and the last message number.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::response::Response;
use futures::stream::poll_fn;
use http::request::Parts;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use trunkline_channels_api::v1::{
    FileInfo, Message, ThreadState, WatchVisitorThreadRequest, WatchVisitorThreadResponse,
};
use trunkline_proto::threads::v1::MessageKind;

use super::{admit, refusal};
use crate::Gateway;
use crate::api::events::event_stream;
use crate::problem::Problem;

/// A visitor that is further behind is disconnected, and resumes. Waiting for it would use up the flow-control window of
/// the connection to channels.
const BACKLOG_COUNT_MAX: usize = 64;

/// What the frame already shows.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Resume {
    thread: String,
    after: u64,
}

pub(super) async fn stream(
    State(gateway): State<Arc<Gateway>>,
    Path(inbox_id): Path<String>,
    Query(Resume { thread, after }): Query<Resume>,
    head: Parts,
) -> Result<Response, Problem> {
    let (visitor, client) = admit(&gateway, inbox_id, &head)?;
    let slot = gateway.visitor_limits.stream(&client)?;
    let request =
        WatchVisitorThreadRequest { visitor: Some(visitor), thread_id: thread, after_number: after };
    let asked =
        gateway.upstreams.for_visitor(request, |mut to, it| async move { to.watch_visitor_thread(it).await });
    let mut updates = asked.await.map_err(refusal)?;
    let (sender, mut events) = mpsc::channel(BACKLOG_COUNT_MAX);
    let shutdown = gateway.shutdown.clone();
    gateway.shutdown.spawn("gateway/visitor", async move {
        loop {
            let update = tokio::select! {
                biased;
                () = shutdown.begun() => return,
                () = sender.closed() => return,
                update = updates.message() => update,
            };
            // After a failure the frame reconnects, and that request gets the reason.
            let Ok(Some(update)) = update else { return };
            if sender.try_send(Ok::<_, !>(format!("data: {}\n\n", event(&update)))).is_err() {
                return;
            }
        }
    });
    Ok(event_stream(Body::from_stream(poll_fn(move |context| {
        // The stream counts for as long as its response lives.
        let _slot = &slot;
        events.poll_recv(context)
    }))))
}

fn event(update: &WatchVisitorThreadResponse) -> Value {
    let state = match update.state() {
        ThreadState::Unspecified | ThreadState::Erased => "none",
        ThreadState::Bot => "bot",
        ThreadState::Waiting => "waiting",
        ThreadState::Active => "active",
        ThreadState::Finished => "finished",
    };
    json!({
        "threadId": update.thread_id,
        "state": state,
        "messages": update.messages.iter().filter_map(message).collect::<Vec<_>>(),
        "agentName": update.agent_name,
        "agentTyping": update.agent_typing,
        "place": update.place,
        "answersByMail": update.answers_by_mail,
        "survey": update.survey.as_ref().map(|it| {
            json!({ "token": it.survey_token, "question": it.question, "rating": it.rating_number, "expired": it.expired })
        }),
    })
}

/// The fields that a visitor may see; `None` for what is not meant for the visitor.
fn message(message: &Message) -> Option<Value> {
    let content = message.content.as_ref()?;
    let (from, id) = match message.kind() {
        MessageKind::Customer | MessageKind::Spam => ("visitor", content.external_id.as_str()),
        MessageKind::Agent => ("agent", ""),
        MessageKind::Bot | MessageKind::Receipt => ("automatic", ""),
        MessageKind::Note
        | MessageKind::Automatic
        | MessageKind::Bulk
        | MessageKind::Forward
        | MessageKind::Copy
        | MessageKind::Imported
        | MessageKind::ImportedReply
        | MessageKind::Unspecified => {
            return None;
        }
    };
    let file = |it: &FileInfo| json!({ "name": it.file_name, "mediaType": it.media_type, "byteCount": it.byte_count });
    Some(json!({
        "number": message.number,
        "from": from,
        "id": id,
        "name": content.sender_name,
        "atMs": message.added_at_ms,
        "text": content.text,
        "files": content.files.iter().map(file).collect::<Vec<_>>(),
    }))
}

#[cfg(test)]
mod tests {
    use trunkline_channels_api::v1::MessageContent;

    use super::*;

    #[test]
    fn a_visitor_gets_neither_notes_nor_agent_ids_even_if_the_service_sends_them() {
        let of = |number, kind: MessageKind, text: &str| Message {
            number,
            kind: kind.into(),
            agent_id: "agt_anna".to_owned(),
            content: Some(MessageContent { text: text.to_owned(), ..Default::default() }),
            ..Default::default()
        };
        let messages =
            vec![of(1, MessageKind::Note, "difficult"), of(2, MessageKind::Agent, "one\n\ndata: two")];
        let shown = event(&WatchVisitorThreadResponse { messages, ..Default::default() });
        assert_eq!(shown["messages"].as_array().map(Vec::len), Some(1));
        assert_eq!(shown["messages"][0]["text"], "one\n\ndata: two");
        for hidden in ["difficult", "agt_", "\n"] {
            assert!(!shown.to_string().contains(hidden), "{shown}");
        }
    }
}
